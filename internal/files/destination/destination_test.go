//go:build unix

package destination

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// write writes text to a destination.
func write(t *testing.T, path, text string) {
	t.Helper()
	f, err := Create(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.WriteString(text); err != nil {
		t.Fatal(err)
	}
	if err := f.Commit(); err != nil {
		t.Fatal(err)
	}
}

// check compares the content of a file, and the number of files in its directory.
func check(t *testing.T, path, want string, files int) {
	t.Helper()
	got, err := os.ReadFile(path)
	if err != nil || string(got) != want {
		t.Errorf("%s has %q, %v; want %q", path, got, err, want)
	}
	if in, err := os.ReadDir(filepath.Dir(path)); err != nil || len(in) != files {
		t.Errorf("beside %s: %v, %v; want %d files", path, in, err, files)
	}
}

func TestAFileIsReplacedInOneStepAndKeepsItsRights(t *testing.T) {
	path := filepath.Join(t.TempDir(), "f")
	write(t, path, "old")
	if err := os.Chmod(path, 0o640); err != nil {
		t.Fatal(err)
	}
	f, err := Create(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	f.WriteString("part")
	check(t, path, "old", 2)
	f.Abort()
	check(t, path, "old", 1)
	write(t, path, "new")
	check(t, path, "new", 1)
	if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o640 {
		t.Errorf("%v, %v", info.Mode(), err)
	}
}

func TestAnOpenOutputCanBeReadWhileItGrows(t *testing.T) {
	path := filepath.Join(t.TempDir(), "f")
	write(t, path, "old")
	f, err := Open(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	f.WriteString("new")
	check(t, path, "new", 1)
	f.Abort()
	check(t, path, "new", 1)
}

func TestTheTargetOfLinksIsReplaced(t *testing.T) {
	dir := t.TempDir()
	for _, folder := range []string{"data", "links"} {
		if err := os.Mkdir(filepath.Join(dir, folder), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	for link, to := range map[string]string{"links/a": "b", "links/b": "../data/f", "links/loop": "loop"} {
		if err := os.Symlink(to, filepath.Join(dir, link)); err != nil {
			t.Fatal(err)
		}
	}
	for _, text := range []string{"first", "second"} { // at first, there is no such file
		write(t, filepath.Join(dir, "links/a"), text)
		check(t, filepath.Join(dir, "data/f"), text, 1)
	}
	if to, err := os.Readlink(filepath.Join(dir, "links/b")); to != "../data/f" {
		t.Error(to, err)
	}
	for _, path := range []string{"links/loop", "data", "none/f"} {
		if _, err := Create(t.Context(), filepath.Join(dir, path)); err == nil {
			t.Errorf("%s was opened", path)
		}
	}
}

func TestOpenFilesAreWrittenWhereTheyAre(t *testing.T) {
	dir := t.TempDir()
	path, link := filepath.Join(dir, "f"), filepath.Join(dir, "link")
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	f.WriteString("1 ")
	if err := os.Symlink(fmt.Sprintf("/dev/fd/%d", f.Fd()), link); err != nil {
		t.Fatal(err)
	}
	write(t, link, "2 ")
	write(t, fmt.Sprintf("/dev/fd/%d", f.Fd()), "3 ")
	f.WriteString("4")
	check(t, path, "1 2 3 4", 2)
}

func TestPipesAndDevicesAreWrittenInto(t *testing.T) {
	path := filepath.Join(t.TempDir(), "pipe")
	if err := syscall.Mkfifo(path, 0o600); err != nil {
		t.Fatal(err)
	}
	read := make(chan string)
	go func() {
		f, err := os.Open(path)
		if err != nil {
			read <- err.Error()
			return
		}
		text, _ := io.ReadAll(f)
		f.Close() // first, because the pipe must have no reader below
		read <- string(text)
	}()
	write(t, path, "text")
	if got := <-read; got != "text" {
		t.Errorf("got %q", got)
	}
	write(t, os.DevNull, "text")
	for _, path := range []string{path, os.DevNull} {
		if info, err := os.Lstat(path); err != nil || info.Mode().IsRegular() {
			t.Errorf("%s is now %v, %v", path, info.Mode(), err)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Create(ctx, path); !errors.Is(err, context.Canceled) {
		t.Errorf("without a reader: %v", err)
	}
}
