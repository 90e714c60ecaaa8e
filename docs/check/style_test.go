package check

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

// eachGoFile calls f with each Go file of the project, and its text.
func eachGoFile(t *testing.T, f func(files *token.FileSet, file *ast.File, text string)) {
	err := filepath.WalkDir("..", func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && (d.Name() == "node_modules" || d.Name() == ".git") {
			return filepath.SkipDir
		}
		if err != nil || !strings.HasSuffix(path, ".go") {
			return err
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		files := token.NewFileSet()
		file, err := parser.ParseFile(files, path, text, parser.SkipObjectResolution)
		if err == nil {
			f(files, file, string(text))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// The most that the code outside tests may have. Lower these as the counts fall; never raise them.
const (
	maxLongLines      = 1812 // of more than 120 characters
	maxLongConditions = 1182 // of four or more terms
)

func TestLongLinesAndConditionsDoNotIncrease(t *testing.T) {
	lines, conditions := 0, 0
	eachGoFile(t, func(files *token.FileSet, file *ast.File, text string) {
		if strings.HasSuffix(files.File(file.Pos()).Name(), "_test.go") {
			return
		}
		for line := range strings.SplitSeq(text, "\n") {
			if utf8.RuneCountInString(line) > 120 {
				lines++
			}
		}
		ast.Inspect(file, func(n ast.Node) bool {
			long := terms(n) >= 4
			if long {
				conditions++
			}
			return !long
		})
	})
	t.Logf("%d long lines, %d long conditions", lines, conditions)
	if lines > maxLongLines {
		t.Errorf("break %d lines of more than 120 characters", lines-maxLongLines)
	}
	if conditions > maxLongConditions {
		t.Errorf("name the parts of %d conditions of four or more terms", conditions-maxLongConditions)
	}
}

// terms counts the operands that && and || join in n.
func terms(n ast.Node) int {
	switch n := n.(type) {
	case *ast.ParenExpr:
		return terms(n.X)
	case *ast.UnaryExpr:
		return terms(n.X)
	case *ast.BinaryExpr:
		if n.Op == token.LAND || n.Op == token.LOR {
			return terms(n.X) + terms(n.Y)
		}
	}
	return 1
}

// constantType matches the constants of sqltype.Type and sqltype.Kind, as the code names them.
var constantType = regexp.MustCompile(`^\(?(sqltype\.(Type|Kind)\{.*|sqltype\.(ListOf|Decimal)\([^()]*\)|` +
	`(sqltype\.(AnyJSON|Unknown|Numeric|JSON|Date|Timestamp|TimeOfDay|Interval)|` +
	`(bool|int|float|string|wide|blob|uuid|zoned)Type)(\.Kind)?)$`)

// A field that sqltype.Kind gains would silently change such a comparison.
func TestNoTypeIsComparedWithAConstant(t *testing.T) {
	eachGoFile(t, func(files *token.FileSet, file *ast.File, _ string) {
		if strings.HasSuffix(files.File(file.Pos()).Name(), "_test.go") {
			return
		}
		for n := range ast.Preorder(file) {
			var operands []ast.Expr
			if e, ok := n.(*ast.BinaryExpr); ok {
				operands = []ast.Expr{e.X, e.Y}
			} else if c, ok := n.(*ast.CaseClause); ok {
				operands = c.List
			}
			for _, x := range operands {
				if text := types.ExprString(x); constantType.MatchString(text) {
					t.Errorf("%s: use a predicate of package sqltype for %s", files.Position(x.Pos()), text)
				}
			}
		}
	})
}

// TestTheHeaderOfAnIfHoldsWhatItTests looks for statements such as `if done = true; n > 0`.
func TestTheHeaderOfAnIfHoldsWhatItTests(t *testing.T) {
	eachGoFile(t, func(files *token.FileSet, file *ast.File, _ string) {
		for n := range ast.Preorder(file) {
			if s, ok := n.(*ast.IfStmt); ok && s.Init != nil && !isTested(s.Init, s.Cond) {
				t.Errorf("%s: the condition does not test what the header does: give that its own line", files.Position(s.Pos()))
			}
		}
	})
}

// isTested reports whether a condition uses what a statement sets: one of the variables that it
// declares or gets from a call, or all that it assigns separately.
func isTested(s ast.Stmt, cond ast.Expr) bool {
	uses := func(x ast.Expr) bool {
		for n := range ast.Preorder(cond) {
			if e, ok := n.(ast.Expr); ok && types.ExprString(e) == types.ExprString(x) {
				return true
			}
		}
		return false
	}
	switch s := s.(type) {
	case *ast.IncDecStmt:
		return uses(s.X)
	case *ast.AssignStmt:
		if s.Tok == token.DEFINE || len(s.Rhs) == 1 {
			return slices.ContainsFunc(s.Lhs, uses)
		}
		return !slices.ContainsFunc(s.Lhs, func(x ast.Expr) bool { return !uses(x) })
	}
	return false
}
