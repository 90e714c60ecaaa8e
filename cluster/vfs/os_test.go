//go:build unix

package vfs

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// A directory prepared by somebody else must not make us read or write elsewhere, or wait for ever.
func TestLinksAndPipesAreNotFollowed(t *testing.T) {
	dir := t.TempDir()
	mine := filepath.Join(dir, "mine")
	must(t, os.WriteFile(mine, []byte("precious"), 0o600))
	link, hard, pipe := filepath.Join(dir, "link"), filepath.Join(dir, "hard"), filepath.Join(dir, "pipe")
	must(t, os.Symlink(mine, link))
	must(t, unix.Mkfifo(pipe, 0o600))
	for _, name := range []string{link, pipe} {
		_, read := OS.ReadFile(name)
		_, mapped := OS.Map(name)
		_, locked := OS.Lock(name, "note")
		for what, err := range map[string]error{"read": read, "map": mapped, "lock": locked} {
			if !errors.Is(err, ErrNotRegular) || !strings.Contains(err.Error(), name) {
				t.Errorf("%s %s: error is %v", what, name, err)
			}
		}
	}
	must(t, os.Link(mine, hard))
	for _, name := range []string{link, hard, pipe} {
		f, err := OS.Create(name)
		must(t, err)
		_, err = f.WriteAt([]byte("other"), 0)
		must(t, errors.Join(err, f.Close()))
		if b, err := OS.ReadFile(name); err != nil || string(b) != "other" {
			t.Errorf("%s is %q, %v", name, b, err)
		}
	}
	if b, err := os.ReadFile(mine); err != nil || string(b) != "precious" {
		t.Errorf("the file behind the links is %q, %v", b, err)
	}
}

func TestChangedTellsOfEachChangeOfNames(t *testing.T) {
	dir := t.TempDir()
	a, b := filepath.Join(dir, "a"), filepath.Join(dir, "b")
	create := func(name string) error {
		f, err := OS.Create(name)
		if err != nil {
			return err
		}
		return f.Close()
	}
	for what, change := range []func() error{
		func() error { return create(a) }, func() error { return create(b) },
		func() error { return OS.Rename(a, b) }, func() error { return OS.Remove(b) },
	} {
		old := time.Unix(1e9, 0)
		must(t, os.Chtimes(dir, old, old))
		if got, err := OS.Changed(dir); err != nil || !got.Equal(old) {
			t.Errorf("before change %d: %v, %v", what, got, err)
		}
		must(t, change())
		if got, err := OS.Changed(dir); err != nil || time.Since(got) > time.Hour {
			t.Errorf("after change %d: %v, %v", what, got, err)
		}
	}
}

func TestADirectoryThatCannotBeSyncedIsNoError(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("needs /proc, which has no syncs")
	}
	must(t, OS.SyncDir("/proc/self"))
}

func TestFilesAreTheOwnersUnlessTheDirectoryIsShared(t *testing.T) {
	defer unix.Umask(unix.Umask(0o002))
	made := filepath.Join(t.TempDir(), "made")
	must(t, OS.Mkdir(made))
	open, shared := t.TempDir(), t.TempDir()
	must(t, os.Chmod(open, 0o755))
	must(t, os.Chmod(shared, 0o770))
	for dir, want := range map[string]os.FileMode{made: 0o600, open: 0o600, shared: 0o660} {
		before, err := os.Stat(dir)
		must(t, err)
		if dir == made && before.Mode().Perm() != 0o700 {
			t.Errorf("the directory has mode %v", before.Mode())
		}
		f, err := OS.Create(filepath.Join(dir, "f"))
		must(t, err)
		must(t, f.Close())
		l, err := OS.Lock(filepath.Join(dir, "lock"), "")
		must(t, err)
		must(t, l.Close())
		for _, name := range []string{"f", "lock"} {
			info, err := os.Stat(filepath.Join(dir, name))
			must(t, err)
			if info.Mode().Perm() != want {
				t.Errorf("%s in a directory of mode %v has %v, want %v", name, before.Mode(), info.Mode(), want)
			}
		}
		if after, err := os.Stat(dir); err != nil || after.Mode() != before.Mode() {
			t.Errorf("the directory's mode was %v, is %v, %v", before.Mode(), after.Mode(), err)
		}
	}
}
