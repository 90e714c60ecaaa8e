package destination

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/eau2db/eau2/internal/system/osfile"
	"github.com/eau2db/eau2/internal/system/task"
)

// parallelSyncs is the number of syncs at a time. A file system commits them together.
const parallelSyncs = 32

// fsync is a variable for tests.
var fsync = (*os.File).Sync

// syncFile makes f durable, if its file system can do that.
func syncFile(f *os.File) error {
	err := fsync(f)
	if osfile.CannotSync(err) {
		return nil
	}
	return err
}

func syncPath(path string) error {
	f, err := os.OpenFile(path, syncFlag, 0)
	if err != nil {
		return err
	}
	return errors.Join(syncFile(f), f.Close())
}

// SyncDir is osfile.SyncDir, but does nothing if the directory has been moved.
func SyncDir(dir string) error {
	err := osfile.SyncDir(dir, fsync)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// MkdirAll is os.MkdirAll, and makes the new directories durable.
func MkdirAll(dir string, mode fs.FileMode) error {
	parent := filepath.Dir(dir)
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) || parent == dir {
		return os.MkdirAll(dir, mode)
	}
	if err := MkdirAll(parent, mode); err != nil {
		return err
	}
	if err := os.MkdirAll(dir, mode); err != nil {
		return err
	}
	return SyncDir(parent)
}

// Tree has the relative paths below a directory, and "." for itself. Directories are true.
type Tree map[string]bool

// ReadTree lists a directory. It follows no links within it.
func ReadTree(dir string) (Tree, error) {
	t := Tree{}
	return t, t.add(dir, ".")
}

// add does not use package fs, which refuses names that are not UTF-8.
func (t Tree) add(root, dir string) error {
	t[dir] = true
	entries, err := os.ReadDir(filepath.Join(root, dir))
	for i := 0; i < len(entries) && err == nil; i++ {
		name := filepath.Join(dir, entries[i].Name())
		t[name] = false
		if entries[i].IsDir() {
			err = t.add(root, name)
		}
	}
	return err
}

// names returns the paths of t, each after that of its directory.
func (t Tree) names() []string { return slices.Sorted(maps.Keys(t)) }

func (t Tree) sync(ctx context.Context, root string) error {
	names := t.names()
	return task.ForEach(ctx, parallelSyncs, len(names), func(_ context.Context, _, i int) error {
		path := filepath.Join(root, names[i])
		if t[names[i]] {
			return SyncDir(path)
		}
		return syncPath(path)
	})
}

// SyncTree makes all files and directories below dir durable.
func SyncTree(ctx context.Context, dir string) error {
	t, err := ReadTree(dir)
	if err != nil {
		return err
	}
	return t.sync(ctx, dir)
}

// Merge moves each file below one directory, which must be synced, to the same place below
// another. When that is durable, it durably removes what is left of old, a Tree of to or nil.
func Merge(from, to string, old Tree) error {
	added, err := ReadTree(from)
	if err != nil {
		return err
	}
	obstacles, outdated := old.without(added, from)
	if err := removeAll(to, obstacles); err != nil {
		return err
	}
	dirs := Tree{}
	for _, name := range added.names() {
		if added[name] {
			dirs[name] = true
			err = os.MkdirAll(filepath.Join(to, name), 0o777)
		} else {
			err = osfile.Rename(filepath.Join(from, name), filepath.Join(to, name))
		}
		if err != nil {
			return err
		}
	}
	if err := dirs.sync(context.Background(), to); err != nil {
		return err
	}
	return removeAll(to, outdated)
}

// without returns the topmost paths of t that added, the Tree of dir, does not replace. An obstacle
// has the place of an added path: it is of another type, or differs in a case that is ignored.
func (t Tree) without(added Tree, dir string) (obstacles, others []string) {
	for name, wasDir := range t {
		isDir, isAdded := added[name]
		if isAdded && isDir == wasDir || !added[filepath.Dir(name)] {
			continue
		}
		if _, err := os.Lstat(filepath.Join(dir, name)); err == nil {
			obstacles = append(obstacles, name)
		} else {
			others = append(others, name)
		}
	}
	return obstacles, others
}

// removeAll durably removes some paths below root.
func removeAll(root string, names []string) error {
	dirs := Tree{}
	for _, name := range names {
		if err := osfile.RemoveAll(filepath.Join(root, name)); err != nil {
			return err
		}
		dirs[filepath.Dir(name)] = true
	}
	return dirs.sync(context.Background(), root)
}
