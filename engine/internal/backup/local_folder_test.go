package backup

import (
	"os"
	"testing"
)

// Backups that run at once read and write the same files.
func TestAFileCanBePutAgainWhileItIsRead(t *testing.T) {
	root, err := os.OpenRoot(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	f, content := localFolder{root}, []byte("a column")
	defer f.Close()
	if err := f.Put(t.Context(), "columns/a", content); err != nil {
		t.Fatal(err)
	}
	in, err := root.Open("columns/a")
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	if err := f.Put(t.Context(), "columns/a", content); err != nil {
		t.Error(err)
	}
	if names, err := f.Names(t.Context(), "columns"); err != nil || len(names) != 1 {
		t.Errorf("the folder has %v: %v", names, err)
	}
}
