package osfile

import (
	"errors"
	"io/fs"
	"os"
	"runtime"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// tempDir replaces TempDir, whose os.RemoveAll fails under Wine.
func tempDir(t *testing.T) string {
	dir, err := os.MkdirTemp("", "")
	must(t, err)
	t.Cleanup(func() { must(t, RemoveAll(dir)) })
	return dir
}

func TestFilesAndDirectoriesAreRemoved(t *testing.T) {
	t.Chdir(tempDir(t))
	must(t, errors.Join(os.MkdirAll("a/b", 0o700), os.WriteFile("a/b/c", nil, 0o400), os.WriteFile("d", nil, 0o600)))
	root, err := os.OpenRoot(".")
	must(t, err)
	defer root.Close()
	must(t, errors.Join(RemoveAll("a"), RemoveAll("a"), RemoveIn(root, "d")))
	if err := RemoveIn(root, "d"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a second time: %v", err)
	}
	if left, err := os.ReadDir("."); len(left) > 0 || err != nil {
		t.Errorf("%v are left: %v", left, err)
	}
}

func TestAFileThatCannotBeToldBySizeAndTimeHasAnotherState(t *testing.T) {
	t.Chdir(tempDir(t))
	for _, name := range []string{"a", "b"} {
		must(t, os.WriteFile(name, []byte(name), 0o600))
		must(t, os.Chtimes(name, time.Time{}, time.Unix(1e9, 0)))
	}
	f, err := Open("a", os.O_RDONLY, 0)
	must(t, err)
	defer f.Close()
	opened, errOpened := StateOf(f)
	before, errBefore := StateAt("a")
	must(t, Rename("b", "a"))
	after, errAfter := StateAt("a")
	must(t, errors.Join(errOpened, errBefore, errAfter))
	if opened != before || !before.Regular || after.Inode == before.Inode {
		t.Errorf("open %+v, by its path %+v, replaced %+v", opened, before, after)
	}
}

func TestAnUnnamedFileIsGoneWithItsLastMapping(t *testing.T) {
	dir := tempDir(t)
	f, name, err := CreateUnnamed(dir, "test-")
	must(t, err)
	_, err = f.WriteString("text")
	must(t, err)
	b, err := Map(f, 4, true)
	must(t, errors.Join(err, f.Close()))
	b[0] = 'n'
	Release(b)
	if string(b) != "next" {
		t.Errorf("the mapping has %q", b)
	}
	must(t, Unmap(b))
	if left, err := os.ReadDir(dir); name != "" || len(left) > 0 || err != nil {
		t.Errorf("%q and %v are left: %v", name, left, err)
	}
}

func TestOnlyADirectoryThatCannotBeSyncedIsNoError(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("Windows does not say what the errors mean")
	}
	dir := tempDir(t)
	for failure, want := range map[error]error{
		syscall.EINVAL: nil, syscall.ENOTSUP: nil, syscall.ENOSYS: nil, syscall.EBADF: nil, syscall.EACCES: nil,
		syscall.EIO: syscall.EIO, syscall.ENOSPC: syscall.ENOSPC,
	} {
		if err := SyncDir(dir, func(*os.File) error { return failure }); !errors.Is(err, want) {
			t.Errorf("%v: got %v", failure, err)
		}
	}
	if err := SyncDir(dir+"/missing", (*os.File).Sync); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("without a directory: %v", err)
	}
}
