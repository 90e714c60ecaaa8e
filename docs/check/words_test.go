package check

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestTheLibraryKnowsNoFlags looks for the shell and its flags in the texts of the packages for
// programs. Their errors name options, and the shell adds its flags: see flagAdvice.
func TestTheLibraryKnowsNoFlags(t *testing.T) {
	flags := regexp.MustCompile(`--[a-z]|eau2sh`)
	const ofAWS = "aws configure export-credentials --format env" // a flag of another program
	for _, root := range []string{"../engine", "../cluster", "../column", "../sor", "../internal"} {
		err := filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
			if path == "../internal/tools" || path == "../engine/internal/bench" { // programs that run the shell
				return filepath.SkipDir
			}
			if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") ||
				path == "../engine/app/main.go" || path == "../internal/nodeflags/flags.go" { // these define flags
				return err
			}
			files := token.NewFileSet()
			file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
			if err != nil {
				return err
			}
			ast.Inspect(file, func(n ast.Node) bool {
				if text, ok := n.(*ast.BasicLit); ok && text.Kind == token.STRING && flags.MatchString(strings.ReplaceAll(text.Value, ofAWS, "")) {
					t.Errorf("%s: %s", files.Position(text.Pos()), text.Value)
				}
				return true
			})
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}
