package docs

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestTheHeaderOfAnIfHoldsWhatItTests looks for statements such as `if done = true; n > 0`.
func TestTheHeaderOfAnIfHoldsWhatItTests(t *testing.T) {
	err := filepath.WalkDir("..", func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && (d.Name() == "node_modules" || d.Name() == ".git") {
			return filepath.SkipDir
		}
		if err != nil || !strings.HasSuffix(path, ".go") {
			return err
		}
		files := token.NewFileSet()
		file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for n := range ast.Preorder(file) {
			if s, ok := n.(*ast.IfStmt); ok && s.Init != nil && !isTested(s.Init, s.Cond) {
				t.Errorf("%s: the condition does not test what the header does: give that its own line", files.Position(s.Pos()))
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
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
