package scripts

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// `make test` skips a name in all packages, and `make test-slow` runs it only in those of the list.
func TestEachSlowTestExistsAndRunsSomewhere(t *testing.T) {
	list, err := os.ReadFile("slow-tests.txt")
	if err != nil {
		t.Fatal(err)
	}
	missing, isSlow, isListed := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for line := range strings.Lines(string(list)) {
		if dir, name, _ := strings.Cut(strings.TrimSpace(line), " "); dir != "#" {
			missing[dir+" "+name], isSlow[name], isListed[dir] = true, true, true
		}
	}
	declaration, root := regexp.MustCompile(`(?m)^func (Test\w+)\(`), os.DirFS("../../..")
	err = fs.WalkDir(root, ".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, "_test.go") {
			return err
		}
		text, err := fs.ReadFile(root, path)
		dir := "./" + filepath.ToSlash(filepath.Dir(path))
		for _, found := range declaration.FindAllSubmatch(text, -1) {
			name := string(found[1])
			delete(missing, dir+" "+name)
			if isSlow[name] && !isListed[dir] {
				t.Errorf("no target runs %s of %s", name, dir)
			}
		}
		return err
	})
	if err != nil || len(missing) > 0 {
		t.Errorf("the list has tests that do not exist: %v (error %v)", missing, err)
	}
}
