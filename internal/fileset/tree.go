package fileset

import (
	"cmp"
	"maps"
	"os"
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
type Disk struct{}

// IsFile implements Tree.
func (Disk) IsFile(name string) bool {
	info, err := os.Stat(name)
	return err == nil && !info.IsDir()
}

// IsFolder implements Tree.
func (Disk) IsFolder(folder string) bool {
	info, err := os.Stat(folder)
	return err == nil && info.IsDir()
}

// Entries implements Tree.
func (d Disk) Entries(folder string) (entries []Entry) {
	if folder = cmp.Or(folder, "."); !d.IsFolder(folder) { // opening a pipe would block
		return nil
	}
	all, _ := os.ReadDir(folder)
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
