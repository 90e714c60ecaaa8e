package sql

import (
	"context"
	"errors"
	"math/rand"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// statements returns the statements in testdata.
func statements(t testing.TB) (texts []string) {
	files, err := filepath.Glob("testdata/*")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range files {
		data, err := os.ReadFile(name)
		if err != nil {
			continue // the folder of the fuzzer
		}
		for _, block := range strings.Split(string(data), "\n\n") {
			_, text, _ := strings.Cut(block, "\n")
			text, _, _ = strings.Cut(text, "\n----")
			texts = append(texts, text)
		}
	}
	return texts
}

// addSeeds adds the statements of testdata and hostile ones to a fuzz target.
func addSeeds(f *testing.F) {
	for _, text := range statements(f) {
		f.Add(text)
	}
	for _, h := range hostile {
		if len(h.text) < 1000 {
			f.Add(h.text)
		}
	}
	f.Add(strings.Repeat("(", 200) + "1")
	f.Add("SELECT " + strings.Repeat("~", 60) + "1")
}

// FuzzSplit checks that Split drops only white space, comments and semicolons, and that a statement
// does not split again.
func FuzzSplit(f *testing.F) {
	addSeeds(f)
	f.Fuzz(func(t *testing.T, script string) {
		stmts, rest := syntax.Split(script)
		for _, s := range stmts {
			if !strings.Contains(script, s) {
				t.Errorf("%q is not in the script", s)
			}
			if n := new(syntax.Splitter).Next(s, true); n != 0 {
				t.Errorf("%q splits again after %q", s, s[:n])
			}
		}
		if again, left := syntax.Split(rest); len(again) != 0 || left != rest {
			t.Errorf("the rest %q splits into %q and %q", rest, again, left)
		}
	})
}

// FuzzParse checks that parsing and binding return a statement, or an error with a place in the
// text, and never panic.
func FuzzParse(f *testing.F) {
	addSeeds(f)
	f.Fuzz(func(t *testing.T, text string) { checkText(t, text) })
}

// Statements that combine pieces of others reach more of the binder than random bytes.
func TestShuffledStatements(t *testing.T) {
	var pieces []string
	var sources [][]string
	token := regexp.MustCompile(`\w?('[^']*')+|"[^"]*"|\x60[^\x60]*\x60|\d+\.\d+|[:$]?[\pL\w]+|-?[<=>!|&:]+|\S`)
	for _, text := range statements(t) {
		if s := token.FindAllString(text, -1); s != nil && syntax.KeywordIn(s[0], "select", "with") {
			sources, pieces = append(sources, s), append(pieces, s...)
		}
	}
	r, bound := rand.New(rand.NewSource(1)), 0
	rounds := testsize.Of(200, 3000, 3000)
	for range rounds {
		s := sources[r.Intn(len(sources))]
		var words []string
		for _, word := range s {
			switch r.Intn(20 + 2*len(s)) {
			case 0: // skip it
			case 1:
				words = append(words, word, word)
			case 2, 3:
				words = append(words, pieces[r.Intn(len(pieces))])
			case 4:
				words = append(words, "(", word, ")")
			default:
				words = append(words, word)
			}
		}
		if checkText(t, strings.Join(words, " ")) {
			bound++
		}
	}
	if bound < rounds/20 {
		t.Errorf("only %d statements were bound", bound)
	}
}

var fuzzTables = newCatalogue("t a INT, b INT, f FLOAT, s STRING, flag BOOL\nx a INT")

// checkText parses, binds and optimises a statement, and checks the result. It reports whether
// there is a plan.
func checkText(t *testing.T, text string) bool {
	st, err := Parse(text)
	if err == nil {
		sel, ok := st.(*syntax.Select)
		if !ok {
			return false
		}
		var b *Bound
		if b, err = Bind(context.Background(), sel.Query, fuzzTables, args(sel.Query)); err == nil {
			check(t, b.Plan)
			check(t, optimize.Optimize(b.Plan))
			return true
		}
	}
	var e *syntax.Error
	if !errors.As(err, &e) {
		t.Fatalf("%q: not an *Error: %v", text, err)
	}
	if strings.Contains(e.Msg, "internal error") {
		t.Errorf("%q: %v", text, err)
	}
	if e.Pos > len(text) || e.Line > 0 && (e.Pos < 0 || e.Col < 1) {
		t.Errorf("%q: a place outside the text: %d", text, e.Pos)
	}
	if d := e.Detail(); !utf8.ValidString(d) || strings.ContainsRune(d, '\x1b') {
		t.Errorf("%q: the error is not clean: %q", text, d)
	}
	if e.Line == 0 && strings.TrimSpace(text) != "" && len(text) < 1000 && !strings.Contains(e.Msg, "empty") && !strings.Contains(e.Msg, ":name") {
		t.Errorf("%q: no place in %v", text, err)
	}
	return false
}

// args returns a value for every parameter of a query.
func args(q *syntax.Query) []syntax.Arg {
	var a []syntax.Arg
	names, _ := q.Dialect.Params(q.Source)
	for _, name := range names {
		a = append(a, syntax.Arg{Name: name, Value: column.IntValue(1)})
	}
	return a
}

// check checks that every column in a plan exists in its input and has the right type.
func check(t *testing.T, n plan.Node) {
	t.Helper()
	var in []column.Field
	switch n := n.(type) {
	case *plan.Scan:
		in = n.Fields()
	case *plan.Join:
		check(t, n.Left)
		check(t, n.Right)
		in = slices.Concat(n.Left.Fields(), n.Right.Fields())
	default:
		for _, i := range n.Inputs() {
			check(t, i)
			if in == nil {
				in = i.Fields()
			}
		}
	}
	for _, e := range plan.Exprs(n) {
		plan.Walk(e, func(e plan.Expr) bool {
			switch e := e.(type) {
			case *plan.Column:
				if e.Index < 0 || e.Index >= len(in) || in[e.Index].Type != e.T {
					t.Fatalf("column %d %s %s is not in the input %v of\n%s", e.Index, e.Name, e.T, in, plan.Format(n))
				}
			case *plan.Logic:
				for _, a := range e.Args {
					if a.Type() != column.Bool {
						t.Fatalf("%s is no condition in %s", a, e)
					}
				}
			case *plan.Subquery:
				check(t, e.Plan)
			case *aggRef:
				t.Fatalf("an aggregate was not lifted: %s", e)
			}
			return true
		})
	}
	if u, ok := n.(*plan.Union); ok {
		for _, i := range u.Ins {
			f := i.Fields()
			for j := range f {
				if f[j].Type != in[j].Type {
					t.Fatalf("the inputs of a union differ in column %d:\n%s", j, plan.Format(n))
				}
			}
		}
	}
}
