package fileset

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Tree is a hierarchy of files. The name of a directory is "" or ends with a slash.
type Tree interface {
	IsFile(name string) bool
	IsFolder(folder string) bool
	// Entries returns what is in a directory, sorted by name, or nothing if it cannot be read.
	Entries(folder string) []Entry
}

// Entry is a name in a directory.
type Entry struct {
	Name   string
	Folder bool // false for a link to one
}

// Disk is the Tree of the file system.
type Disk struct {
	Unreadable *Unreadable // may be nil
}

// Files is the function Files for a path of the system. One that is neither a directory nor a
// pattern stands for itself, even if it does not exist.
func (d Disk) Files(path string) []string {
	info, err := os.Stat(path)
	isFile := err == nil && !info.IsDir()
	isMissing := err != nil && !strings.ContainsAny(path, Wildcards)
	if path == "-" || isFile || isMissing {
		return []string{path}
	}
	paths := Files(d, filepath.ToSlash(path))
	for i, p := range paths {
		paths[i] = filepath.Clean(p)
	}
	return paths
}

// IsFile implements Tree.
func (d Disk) IsFile(name string) bool { return d.is(name, false) }

// IsFolder implements Tree.
func (d Disk) IsFolder(folder string) bool { return d.is(folder, true) }

func (d Disk) is(name string, dir bool) bool {
	info, err := os.Stat(name)
	if d.Unreadable != nil && errors.Is(err, fs.ErrPermission) {
		d.Unreadable.Add(visiblePart(name), err)
	}
	return err == nil && info.IsDir() == dir
}

// visiblePart returns a path up to the directory or link that the process may not pass.
func visiblePart(path string) string {
	for path != filepath.Dir(path) {
		if _, err := os.Lstat(path); err == nil {
			break
		}
		path = filepath.Dir(path)
	}
	return path
}

// Entries implements Tree.
func (d Disk) Entries(folder string) (entries []Entry) {
	if folder = cmp.Or(folder, "."); !d.IsFolder(folder) { // opening a pipe would block
		return nil
	}
	all, err := os.ReadDir(folder)
	d.Unreadable.Add(folder, err)
	for _, e := range all {
		entries = append(entries, Entry{e.Name(), e.IsDir()})
	}
	return entries
}

// Keys is the Tree of the keys of a bucket, which must be sorted.
type Keys []string

// IsFile implements Tree. A key that ends with a slash marks a directory.
func (k Keys) IsFile(name string) bool {
	_, found := slices.BinarySearch(k, name)
	return found && !strings.HasSuffix(name, "/")
}

// IsFolder implements Tree.
func (k Keys) IsFolder(folder string) bool {
	i, _ := slices.BinarySearch(k, folder)
	return i < len(k) && strings.HasPrefix(k[i], folder)
}

// Entries implements Tree.
func (k Keys) Entries(folder string) (entries []Entry) {
	folders := map[string]bool{}
	for i, _ := slices.BinarySearch(k, folder); i < len(k) && strings.HasPrefix(k[i], folder); i++ {
		name, _, below := strings.Cut(k[i][len(folder):], "/")
		folders[name] = folders[name] || below
	}
	for _, name := range slices.Sorted(maps.Keys(folders)) {
		entries = append(entries, Entry{name, folders[name]})
	}
	return entries
}
