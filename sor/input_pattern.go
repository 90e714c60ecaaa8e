package sor

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/files/filepool"
	"github.com/eau2db/eau2/internal/files/fileset"
	"github.com/eau2db/eau2/internal/files/objstore"
)

// Files returns the paths of the files that path stands for: itself, the files that match a pattern
// such as 2024-*.csv or logs/**/*.csv, or those in a directory whose names end like .csv, .sor.gz
// or .parquet. The directory may have Hive partitions, such as year=2024. There may be no files.
func Files(path string) []string {
	var paths []string
	for _, o := range objstore.Found(path) {
		paths = append(paths, o.Address)
	}
	if paths != nil {
		return paths
	}
	return fileset.Disk{}.Files(path)
}

// errNoFiles returns the error for a path that stands for no files.
func errNoFiles(path string) error {
	what := "no file matches"
	if (fileset.Disk{}).IsFolder(path) {
		var names []string
		for _, e := range (fileset.Disk{}).Entries(filepath.ToSlash(path) + "/") {
			names = append(names, e.Name)
		}
		what = "it is a directory without files of data" + fileformat.Hint(names)
	}
	return fmt.Errorf("open %s: %s: %w", path, what, fs.ErrNotExist)
}

// OpenFiles opens some of the files that a path stands for, as Open does.
func OpenFiles(path string, paths []string) (*Input, error) {
	set := filepool.NewSet(len(paths))
	switch len(paths) {
	case 0:
		return nil, errNoFiles(path)
	case 1:
		return openOne(paths[0], set)
	}
	in := &Input{name: objstore.Name(path), again: true}
	in.close = func() (err error) {
		for _, f := range in.files {
			err = errors.Join(err, f.Close())
		}
		return err
	}
	objstore.Prefetch(paths)
	for _, p := range paths {
		f, err := openOne(p, set)
		if err != nil {
			return nil, errors.Join(err, in.Close())
		}
		f.copies = in.sharedCopies()
		in.files = append(in.files, f)
		in.again = in.again && (f.source != nil || f.again)
	}
	return in, nil
}

// IsUnreadable reports whether a file of the input has changed so that it can no longer be read.
// That happens only if the process reads more files than it keeps open, which is a quarter of those
// that the system allows. The others are opened again by their paths.
func (in *Input) IsUnreadable() bool {
	return slices.ContainsFunc(in.Files(), func(f *Input) bool { return f.pooled != nil && f.pooled.IsUnreadable() })
}
