package input

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/files/lakehouse"
	"github.com/eau2db/eau2/internal/files/fileset"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/loaded"
	"github.com/eau2db/eau2/sor"
)

// Listed is a file of a LOAD that reads its files one by one.
type Listed struct {
	Name     string // messages show this name
	ID       string // the absolute path without links, or the URL without secrets
	Version  loaded.Version
	IsMember bool   // a pattern or a directory has found it, so it may have partitions
	Path     string // under which package sor finds it; "" for the file of a client
	Err      error  // why it has no ID and no Version
}

// List returns the files that an address stands for. A pattern or a directory may have none,
// with a warning unless the folder is just empty. folders is as in Locate. ctx must end.
func List(ctx context.Context, folders *Folders, written string) (files []Listed, warnings []string, _ error) {
	address := objstore.Parse(written)
	shown := address.String()
	mayBeEmpty := strings.ContainsAny(shown, fileset.Wildcards) || objstore.Is(shown) && strings.HasSuffix(shown, "/")
	if folders != nil {
		info, err := folders.stat(shown)
		mayBeEmpty = mayBeEmpty || err == nil && info.IsDir()
		ctx, address = folders.Confine(ctx, address)
	} else if !objstore.IsHTTP(shown) { // a confined reader fails if its object gets another ETag
		ctx = objstore.Confine(ctx, func(objstore.Address) ([]objstore.Object, error) { return nil, nil })
	}
	table, warnings, err := lakehouse.Find(ctx, address, readoptions.Table{})
	switch {
	case table != nil:
		return nil, nil, errNotPlainFile(shown)
	case errors.Is(err, fs.ErrNotExist) && mayBeEmpty:
		return nil, warnOfNoFiles(warnings, folders, shown, err), nil
	case err != nil:
		return nil, nil, err
	}
	whole := address.Path()
	for _, path := range sor.Files(whole) {
		f := Listed{Name: objstore.Name(path), Path: path, IsMember: path != whole}
		f.ID, f.Version, f.Err = identify(path)
		files = append(files, f)
	}
	if files == nil {
		warnings = warnOfNoFiles(warnings, folders, shown, nil)
	}
	return files, warnings, nil
}

// warnOfNoFiles returns the warnings for a directory or pattern without files, given the warnings
// and the error of the search.
func warnOfNoFiles(warnings []string, folders *Folders, name string, err error) []string {
	why := ""
	switch e, isKnown := errors.AsType[*fileset.NoFilesError](err); {
	case isKnown:
		why = e.Reason
	case warnings != nil, objstore.Is(name):
	case folders != nil:
		why = folders.whyNoFiles(filepath.ToSlash(name))
	default:
		why = fileset.WhyNoFiles(filepath.ToSlash(name), fileset.Disk{})
	}
	if why == "" {
		return warnings
	}
	return append(warnings, name+": "+why)
}

// HasFileOf reports whether a record has a file that lay directly in a directory.
func HasFileOf(record loaded.Files, written string) bool {
	folder := objstore.Parse(written).String()
	if resolved, err := realPath(folder); err == nil {
		folder = filepath.ToSlash(resolved)
	}
	folder = strings.TrimSuffix(folder, "/") + "/"
	for id := range record.All() {
		if name, ok := strings.CutPrefix(filepath.ToSlash(id), folder); ok && !strings.Contains(name, "/") {
			return true
		}
	}
	return false
}

// Prefetch moves a window to the files with some indexes. It ignores those that files lacks.
func Prefetch(w *objstore.Window, files []Listed, indexes []int) {
	var paths []string
	for _, i := range indexes {
		if 0 <= i && i < len(files) {
			paths = append(paths, files[i].Path)
		}
	}
	w.Move(paths)
}

func errNotPlainFile(name string) error {
	return sqlstate.Errorf(sqlstate.FeatureNotSupported, "open %s: the options once and by_name need plain files", name)
}

// identify returns the ID and the present Version of the file at a path of package sor.
func identify(path string) (id string, v loaded.Version, err error) {
	name := objstore.Name(path)
	switch found := objstore.Found(path); {
	case path == "-":
		return "", v, errNotPlainFile("standard input")
	case found == nil:
	case found[0].OnDisk == "":
		return name, loaded.Version{Size: found[0].Size, ETag: found[0].ETag}, nil
	default:
		path = found[0].OnDisk
	}
	info, err := os.Stat(path)
	if err == nil && !info.Mode().IsRegular() {
		return "", v, errNotPlainFile(name)
	} else if err == nil {
		id, err = realPath(path)
	}
	if err != nil {
		return "", v, fileset.OpenError(name, err)
	}
	return id, loaded.Version{Size: info.Size(), Modified: info.ModTime().UnixMicro()}, nil
}

// realPath returns an absolute path without links. filepath.Abs would resolve .. before the links.
func realPath(path string) (string, error) {
	path, err := filepath.EvalSymlinks(path)
	if err != nil || filepath.IsAbs(path) {
		return path, err
	}
	dir, err := os.Getwd()
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir)
	}
	return filepath.Join(dir, path), err
}

// CheckUnchanged returns an error unless the file at f.Path is still the one that List has found.
func (f Listed) CheckUnchanged() error {
	id, version, err := identify(f.Path)
	if err == nil && (id != f.ID || version != f.Version) {
		return fileset.Wrap("read", f.Name, objstore.ErrChanged)
	}
	return err
}

// Checksum returns the loaded.File.Checksum of the file at f.Path.
func (f Listed) Checksum(ctx context.Context) (uint64, error) {
	if objstore.Is(f.ID) {
		return 0, nil
	}
	raw, err := sor.OpenRaw(f.Path)
	if err != nil {
		return 0, err
	}
	defer raw.Close()
	start := make([]byte, min(raw.Size, loaded.ChecksumBytes))
	_, err = io.ReadFull(raw.Reader(ctx), start)
	return xxh3.Hash(start), err
}

// Files returns the rows at f.Path.
func (f Listed) Files() Files {
	in := Files{Name: f.Name, path: f.Path, Open: func() (*sor.Input, error) { return sor.Open(f.Path) }}
	if f.IsMember {
		in.Partitions = format.PartitionsOf([]string{f.Name})
	}
	return in
}

// OpenAll returns the Files.Open for the rows at the Paths of several files.
func OpenAll(files []Listed) func() (*sor.Input, error) {
	var paths []string
	for _, f := range files {
		paths = append(paths, f.Path)
	}
	return func() (*sor.Input, error) { return sor.OpenFiles(paths[0], paths) }
}
