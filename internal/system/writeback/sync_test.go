package writeback

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestSyncHasTheErrorsOfAFile(t *testing.T) {
	file, errFile := os.Create(filepath.Join(t.TempDir(), "file"))
	closed, pipe, errPipe := os.Pipe()
	if err := errors.Join(errFile, errPipe, closed.Close()); err != nil {
		t.Fatal(err)
	}
	for _, f := range []*os.File{file, pipe, closed} {
		if got, want := Sync(f), f.Sync(); !errors.Is(got, errors.Unwrap(want)) {
			t.Errorf("%s: %v, want %v", f.Name(), got, want)
		}
		f.Close()
	}
}
