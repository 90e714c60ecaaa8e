package check

import (
	"go/ast"
	"go/token"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// keyUse returns the context key that n sets or reads, or "".
func keyUse(t *testing.T, files *token.FileSet, n ast.Node) (key, verb string) {
	call, ok := n.(*ast.CallExpr)
	if !ok {
		return "", ""
	}
	var arg ast.Expr
	switch method, ok := call.Fun.(*ast.SelectorExpr); {
	case ok && method.Sel.Name == "WithValue" && len(call.Args) == 3:
		arg, verb = call.Args[1], "sets"
	case ok && method.Sel.Name == "Value" && len(call.Args) == 1:
		arg, verb = call.Args[0], "reads"
	}
	if literal, ok := arg.(*ast.CompositeLit); ok {
		if name, ok := literal.Type.(*ast.Ident); ok {
			return name.Name, verb
		}
	}
	if verb == "sets" {
		t.Errorf("%s: write the key as someKey{}", files.Position(n.Pos()))
	}
	return "", ""
}

func TestDesignListsWhoSetsAndReadsEachContextKey(t *testing.T) {
	inCode := map[string]bool{}
	eachGoFile(t, func(files *token.FileSet, file *ast.File, _ string) {
		if strings.HasSuffix(files.File(file.Pos()).Name(), "_test.go") {
			return
		}
		for _, decl := range file.Decls {
			user := "a variable"
			if f, ok := decl.(*ast.FuncDecl); ok {
				user = f.Name.Name
			}
			for n := range ast.Preorder(decl) {
				if key, verb := keyUse(t, files, n); key != "" {
					inCode[user+" "+verb+" "+file.Name.Name+"."+key] = true
				}
			}
		}
	})
	listed := listedKeyUses(t)
	for use := range inCode {
		if !slices.Contains(listed, use) {
			t.Errorf("design.md does not say that %s", use)
		}
	}
	for _, use := range listed {
		if !inCode[use] {
			t.Errorf("design.md wrongly says that %s", use)
		}
	}
}

func listedKeyUses(t *testing.T) (uses []string) {
	page, err := os.ReadFile("design.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n## Context keys\n")
	section, _, _ = strings.Cut(section, "\n## ")
	row := regexp.MustCompile(`(?m)^\| (\w+\.\w+) \| .+ \| (.+) \| (.+) \|$`)
	for _, cells := range row.FindAllStringSubmatch(section, -1) {
		for i, verb := range []string{"sets", "reads"} {
			for user := range strings.SplitSeq(cells[2+i], ", ") {
				uses = append(uses, user+" "+verb+" "+cells[1])
			}
		}
	}
	return uses
}
