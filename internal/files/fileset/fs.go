package fileset

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/eau2db/eau2/internal/files/fileformat"
)

// InFS is Files for a file system of a program. It fails if there are no files, if a directory
// cannot be read, and for a lakehouse table, whose files may have deleted rows.
func InFS(fsys fs.FS, name string) ([]string, error) {
	t := &fsTree{fsys: fsys}
	name = path.Clean(name)
	for _, format := range fileformat.TableFormats {
		metadata := path.Join(name, format.Metadata) + "/"
		for _, e := range t.Entries(metadata) {
			if fileformat.TableWith(metadata+e.Name) != nil {
				return nil, fmt.Errorf("open %s: it is %s, which must be on a disk or on S3", name, format.What)
			}
		}
	}
	files := Files(t, name)
	if t.err != nil || len(files) == 0 {
		return nil, OpenError(name, cmp.Or(t.err, fs.ErrNotExist))
	}
	for i, file := range files {
		files[i] = path.Clean(file)
	}
	return files, nil
}

// fsTree is the Tree of an fs.FS.
type fsTree struct {
	fsys fs.FS
	err  error // the first sign that files may have been missed
}

// is reports whether a name is that of a directory, or of a file.
func (t *fsTree) is(name string, dir bool) bool {
	name = path.Clean(name)
	if !fs.ValidPath(name) {
		return false
	}
	info, err := fs.Stat(t.fsys, name)
	if err == nil {
		return info.IsDir() == dir
	}
	// File systems have errors of their own for a wildcard, and for a path below a file.
	isMissing := errors.Is(err, fs.ErrNotExist) || strings.ContainsAny(name, Wildcards)
	if !isMissing && (name == "." || t.IsFolder(path.Dir(name))) {
		t.err = cmp.Or(t.err, err)
	}
	return false
}

func (t *fsTree) IsFile(name string) bool     { return t.is(name, false) }
func (t *fsTree) IsFolder(folder string) bool { return t.is(folder, true) }

func (t *fsTree) Entries(folder string) (entries []Entry) {
	if !t.IsFolder(folder) {
		return nil
	}
	all, err := fs.ReadDir(t.fsys, path.Clean(folder))
	t.err = cmp.Or(t.err, err)
	for _, e := range all {
		entries = append(entries, Entry{e.Name(), e.IsDir()})
	}
	return entries
}
