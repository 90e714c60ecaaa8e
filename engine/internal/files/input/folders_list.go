package input

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/eau2db/eau2/internal/files/fileset"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/system/errno"
	"github.com/eau2db/eau2/sor"
)

// Confine returns a context in which objstore.Find finds only files below the Folders, by the rules
// of Open, and the address under which it finds those of a file, directory or pattern.
func (f Folders) Confine(ctx context.Context, address objstore.Address) (context.Context, objstore.Address) {
	space := fmt.Sprintf("%.8x", sha256.Sum256([]byte(f.String())))
	if path := address.String(); !objstore.Is(path) {
		address = objstore.Local(space, filepath.ToSlash(filepath.Clean(path)))
	} else if slices.Contains(f, path) || slices.Contains(f, path+"/") {
		address = address.Join("/") // the directory, and not a key beside it
	}
	unreadable := new(fileset.Unreadable)
	return objstore.Confine(unreadable.Context(ctx), func(a objstore.Address) ([]objstore.Object, error) {
		if len(f) == 0 {
			return nil, errNoFolders
		}
		for _, folder := range f {
			if a.Below(objstore.Parse(folder)) {
				return nil, nil
			} else if _, ok := below(folder, a.String()); !ok {
				continue
			}
			if objects, err := listBelow(folder, a.String(), space, unreadable); err != nil {
				return nil, fmt.Errorf("open %s: below %s: %w", a, folder, reason(err))
			} else if objects != nil {
				return objects, nil
			}
		}
		return nil, f.refuse(a.String())
	}), address
}

// listBelow returns the files that a path stands for below a directory.
func listBelow(folder, path, space string, unreadable *fileset.Unreadable) (objects []objstore.Object, err error) {
	t := &tree{folder: folder, unreadable: unreadable}
	if t.root, err = os.OpenRoot(folder); err != nil {
		return nil, err
	}
	defer t.root.Close()
	for _, file := range fileset.Files(t, path) {
		name, _ := below(folder, file)
		info, err := t.root.Stat(name)
		if err != nil {
			return nil, err
		}
		stamp, err := sor.StampOf(filepath.Join(folder, name)) // the stamp must not be older than info
		if err != nil {
			return nil, err
		} else if !info.Mode().IsRegular() {
			return nil, fmt.Errorf("%s is not a plain file", file)
		}
		o := objstore.Object{Address: objstore.Local(space, file).Path(), Size: info.Size(), Version: stamp.Version(), Release: func() {}}
		o.OnDisk = filepath.Join(folder, name)
		if !stamp.Settled() {
			o.Version = rand.Text()
		}
		o.Read = func(_ context.Context, p []byte, at int64) error { return readBelow(folder, name, info, p, at) }
		objects = append(objects, o)
	}
	return objects, t.err
}

// whyNoFiles is fileset.WhyNoFiles for a local path below the Folders.
func (f Folders) whyNoFiles(path string) string {
	var trees []fileset.Tree
	for _, folder := range f {
		if _, ok := below(folder, path); !ok {
			continue
		}
		root, err := os.OpenRoot(folder)
		if err != nil {
			return folder + ": " + reason(err).Error()
		}
		defer root.Close()
		trees = append(trees, &tree{folder: folder, root: root})
	}
	return fileset.WhyNoFiles(path, trees...)
}

// readBelow fills p from the file that want describes. No file stays open, so there can be many.
func readBelow(folder, name string, want fs.FileInfo, p []byte, at int64) error {
	f, err := openBelow(folder, name)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = f.ReadAt(p, at)
	if now, _ := f.Stat(); now == nil || !os.SameFile(now, want) || now.Size() != want.Size() || !now.ModTime().Equal(want.ModTime()) {
		return objstore.ErrChanged
	}
	return err
}

// tree is the fileset.Tree of what is below a directory.
type tree struct {
	folder string
	root   *os.Root
	err    error // a file exists but may not be read, such as a link that leads out

	unreadable *fileset.Unreadable
}

func (t *tree) is(path string, dir bool) bool {
	name, ok := below(t.folder, path)
	if !ok {
		return false
	}
	info, err := t.root.Stat(name)
	if err != nil && !errno.Is(err, fs.ErrNotExist) && !errors.Is(err, syscall.ENOTDIR) {
		t.err = err
	}
	return err == nil && info.IsDir() == dir
}

func (t *tree) IsFile(name string) bool     { return t.is(name, false) }
func (t *tree) IsFolder(folder string) bool { return t.is(folder, true) }

func (t *tree) Entries(folder string) (entries []fileset.Entry) {
	name, _ := below(t.folder, folder)
	if t.IsFolder(folder) {
		all, err := fs.ReadDir(t.root.FS(), filepath.ToSlash(name))
		t.unreadable.Add(folder, err)
		for _, e := range all {
			entries = append(entries, fileset.Entry{Name: e.Name(), Folder: e.IsDir()})
		}
	}
	return entries
}
