//go:build unix

package destination

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// withFiles changes to a new directory. Each of its files has its own path as content.
func withFiles(t *testing.T, paths ...string) {
	t.Chdir(t.TempDir())
	t.Cleanup(func() { fsync = (*os.File).Sync })
	for _, path := range paths {
		must(t, os.MkdirAll(filepath.Dir(path), 0o777))
		must(t, os.WriteFile(path, []byte(path), 0o666))
	}
}

// expectSyncs compares what run syncs, in any order: the contents of files, and directories with
// the names that they have at that time.
func expectSyncs(t *testing.T, run func() error, want ...string) {
	t.Helper()
	var mu sync.Mutex
	var got []string
	fsync = func(f *os.File) error {
		mu.Lock()
		defer mu.Unlock()
		if content, err := os.ReadFile(f.Name()); err == nil {
			got = append(got, string(content))
			return nil
		}
		names, err := f.Readdirnames(0)
		slices.Sort(names)
		got = append(got, f.Name()+": "+strings.Join(names, " "))
		return err
	}
	must(t, run())
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("synced %q, want %q", got, want)
	}
}

func TestCommitSyncsAFileAndItsName(t *testing.T) {
	for _, open := range []func(context.Context, string) (*File, error){Create, Open} {
		withFiles(t)
		f, err := open(t.Context(), "out")
		must(t, err)
		_, err = f.Write([]byte("rows"))
		must(t, err)
		expectSyncs(t, f.Commit, "rows", ".: out")
	}
}

func TestEachLevelOfDirectoriesIsSynced(t *testing.T) {
	withFiles(t, "a/b/f")
	expectSyncs(t, func() error { return SyncTree(t.Context(), "a") }, "a: b", "a/b: f", "a/b/f")
	expectSyncs(t, func() error { return MkdirAll("a/c/d", 0o777) }, "a: b c", "a/c: d")
}

func TestMergeRemovesOldFilesAfterTheNewAreDurable(t *testing.T) {
	withFiles(t, "new/a/0", "new/c/0", "out/a/0", "out/a/1", "out/b/0")
	old, err := ReadTree("out")
	must(t, err)
	expectSyncs(t, func() error { return Merge("new", "out", old) },
		"out: a b c", "out/a: 0 1", "out/c: 0", "out: a c", "out/a: 0")
}

func TestMergeReplacesPathsOfAnotherType(t *testing.T) {
	withFiles(t, "new/a/0", "new/b", "new/link/0", "out/a", "out/b/0", "other/0")
	must(t, os.Symlink("../other", "out/link"))
	old, err := ReadTree("out")
	must(t, err)
	must(t, Merge("new", "out", old))
	for _, path := range []string{"out/a/0", "out/b", "out/link/0", "other/0"} {
		if got, err := os.ReadFile(path); string(got) != strings.Replace(path, "out", "new", 1) {
			t.Errorf("%s has %q, %v", path, got, err)
		}
	}
}

func TestAFailedSyncKeepsOldFilesUnlessItIsUnsupported(t *testing.T) {
	for failure, want := range map[error]error{syscall.EIO: syscall.EIO, syscall.EINVAL: nil} {
		withFiles(t, "new/a", "out/b")
		fsync = func(*os.File) error { return failure }
		err := Merge("new", "out", Tree{"b": false})
		_, gone := os.Stat("out/b")
		if !errors.Is(err, want) || (gone != nil) != (want == nil) {
			t.Errorf("%v: got %v, and for the old file %v", failure, err, gone)
		}
	}
}
