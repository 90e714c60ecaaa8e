package sqltest

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// TestAdvice runs the examples of testdata/advice: statements that fail, and after each, further to
// the right, what its hint says to write. In these, {} stands for what the hint has after "write".
// Each hint that proposes SQL needs an example. Run with -rewrite to write what comes out.
func TestAdvice(t *testing.T) {
	runScripts(t, scriptsOf(t, "advice"), SuiteEngines[0].Open)
	examples, err := os.ReadFile("testdata/advice/examples.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(examples)) {
		if strings.HasPrefix(line, misled) {
			t.Error(line)
		}
	}
	h := hintsOf(t, "../../sql")
	for _, text := range slices.Sorted(maps.Keys(h.texts)) {
		for _, part := range formatted.Split(text, -1) {
			if proposesSQL.MatchString(part) && !strings.Contains(string(examples), strings.TrimSpace(part)) {
				t.Errorf("%s: no example in testdata/advice has this hint: %q", h.texts[text], text)
			}
		}
	}
}

// misled begins the output of an example that the hint does not help.
const misled = "  ERROR "

// follow runs examples of advice. It returns the hint of each statement that fails, and the rows of
// those that follow it.
func (s *suite) follow(t *testing.T, input string) string {
	t.Helper()
	var out strings.Builder
	hint := ""
	for line := range strings.Lines(input) {
		stmt := strings.TrimSpace(line)
		_, proposed, _ := strings.Cut(hint, "write ")
		rows, err := s.engine.Query(t.Context(), strings.ReplaceAll(stmt, "{}", proposed))
		var all [][]Value
		if err == nil {
			all, err = allRows(rows)
		}
		e := (*Error)(nil)
		switch advised := strings.HasPrefix(line, " "); {
		case advised && err != nil:
			fmt.Fprintf(&out, "%s%s: %v\n", misled, stmt, err)
		case advised:
			cells := make([]string, len(all))
			for i, row := range all {
				cells[i] = strings.Join(Cells(row), ", ")
			}
			fmt.Fprintf(&out, "  %s\n", strings.Join(cells, " | "))
		case !errors.As(err, &e) || e.Hint == "":
			fmt.Fprintf(&out, "%s%s: no hint in %v\n", misled, stmt, err)
		default:
			hint = e.Hint
			out.WriteString(hint + "\n")
		}
	}
	return out.String()
}

// allRows returns the remaining rows.
func allRows(rows *Rows) (all [][]Value, err error) {
	defer rows.Close()
	for row := range rows.All() {
		all = append(all, row)
	}
	return all, rows.Err()
}

// hints finds the strings in the source of a package from which hints are made: those that are the
// argument for the hint of an error, and those that reach it by a name.
type hints struct {
	names map[string][]ast.Node // what is declared with a name
	seen  map[string]bool
	texts map[string]string // and their places
	files *token.FileSet
}

// hintArgument has the functions and types of package sql that take a hint, and where.
var hintArgument = map[string]int{"Errorf": 1, "errorAfter": 1, "Wrap": 1, "NewError": 3, "errAt": 2}

func hintsOf(t *testing.T, dir string) *hints {
	t.Helper()
	h := &hints{names: map[string][]ast.Node{}, seen: map[string]bool{}, texts: map[string]string{}, files: token.NewFileSet()}
	names, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil {
		t.Fatal(err)
	}
	ofParser, _ := filepath.Glob(filepath.Join(dir, "syntax", "*.go"))
	var files []*ast.File
	for _, name := range append(names, ofParser...) {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		f, err := parser.ParseFile(h.files, name, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, f)
		for _, d := range f.Decls {
			if g, ok := d.(*ast.GenDecl); ok {
				ast.Inspect(g, h.declare)
			}
		}
	}
	for _, visit := range []func(ast.Node) bool{h.assigned, h.find} {
		for _, f := range files {
			ast.Inspect(f, visit)
		}
	}
	return h
}

// declare notes what the name of a constant or variable of the package stands for.
func (h *hints) declare(n ast.Node) bool {
	if v, ok := n.(*ast.ValueSpec); ok {
		for i, x := range v.Values {
			h.names[v.Names[i].Name] = append(h.names[v.Names[i].Name], x)
		}
	}
	return true
}

// assigned notes what variables called hint and functions called …Hint stand for.
func (h *hints) assigned(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.AssignStmt:
		for i, l := range n.Lhs {
			if id, ok := l.(*ast.Ident); ok && id.Name == "hint" {
				h.names["hint"] = append(h.names["hint"], n.Rhs[min(i, len(n.Rhs)-1)])
			}
		}
	case *ast.FuncDecl:
		if strings.HasSuffix(n.Name.Name, "Hint") {
			h.names[n.Name.Name] = append(h.names[n.Name.Name], n.Body)
		}
	}
	return true
}

// find looks for hints in calls and composite literals.
func (h *hints) find(n ast.Node) bool {
	var name ast.Expr
	var args []ast.Expr
	switch n := n.(type) {
	case *ast.CallExpr:
		name, args = n.Fun, n.Args
	case *ast.CompositeLit:
		name, args = n.Type, n.Elts
	}
	if s, ok := name.(*ast.SelectorExpr); ok {
		if of, ok := s.X.(*ast.Ident); ok && (of.Name == "fmt" || of.Name == "sqlstate") {
			return true // their Errorf has no hint
		}
		name = s.Sel
	}
	if id, ok := name.(*ast.Ident); ok {
		if at, ok := hintArgument[id.Name]; ok && at < len(args) {
			h.reach(args[at])
		}
	}
	return true
}

// reach adds the strings in an expression, and in what its names stand for.
func (h *hints) reach(x ast.Node) {
	ast.Inspect(x, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr: // its own hint is found elsewhere
			if s, ok := n.Fun.(*ast.SelectorExpr); ok && hintArgument[s.Sel.Name] > 0 {
				return false
			}
		case *ast.IndexExpr: // the key is no hint
			h.reach(n.X)
			return false
		case *ast.KeyValueExpr:
			h.reach(n.Value)
			return false
		case *ast.BasicLit:
			if s, err := strconv.Unquote(n.Value); err == nil && n.Kind == token.STRING {
				h.texts[s] = h.files.Position(n.Pos()).String()
			}
		case *ast.Ident:
			if !h.seen[n.Name] {
				h.seen[n.Name] = true
				for _, v := range h.names[n.Name] {
					h.reach(v)
				}
			}
		}
		return true
	})
}

// proposesSQL matches a text with SQL in it.
var proposesSQL = regexp.MustCompile(`\bwrite .|\b[A-Z]{2,}[ (]`)

// formatted matches what Sprintf replaces.
var formatted = regexp.MustCompile(`%(\[\d\])?[sdqv]`)
