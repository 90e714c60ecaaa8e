package input

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/optionerr"
	"github.com/eau2db/eau2/internal/system/errno"
	"github.com/eau2db/eau2/sor"
)

// Folders are the directories from which a node reads files for clients and for other nodes. If
// there are none, it reads no files for them.
type Folders []string

// NewFolders returns the absolute paths of directories, or an error if one of them does not exist.
func NewFolders(paths []string) (Folders, error) {
	var f Folders
	for _, path := range paths {
		path = objstore.Canonical(path)
		if objstore.Is(path) {
			f = append(f, path)
			continue
		}
		info, err := os.Stat(path)
		if err == nil && !info.IsDir() {
			err = errors.New("it is not a folder")
		}
		if err == nil {
			path, err = filepath.Abs(path)
		}
		if err != nil {
			return nil, fmt.Errorf("read files below %s: %w", path, err)
		}
		f = append(f, path)
	}
	return f, nil
}

// String lists the directories, without the secrets of URLs.
func (f Folders) String() string {
	names := make([]string, len(f))
	for i, folder := range f {
		names[i] = objstore.Parse(folder).Redacted()
	}
	return strings.Join(names, ", ")
}

var errNoFolders = optionerr.With(errors.New("this node reads none of its files for clients and other nodes"), "Files")

// Open opens a file below one of the Folders. It looks for a relative path in each directory in
// turn. It refuses every path that leads out of the directory, also through a link, and even if
// somebody changes the path meanwhile: the system resolves it, beginning at the directory.
func (f Folders) Open(ctx context.Context, address objstore.Address) (*sor.Input, error) {
	path := address.String()
	if len(f) == 0 {
		return nil, errNoFolders
	}
	for _, folder := range f {
		if address.Below(objstore.Parse(folder)) {
			return openURL(ctx, address)
		}
		name, ok := below(folder, path)
		if !ok {
			continue
		}
		file, err := openBelow(folder, name)
		if errno.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("open %s: below %s: %w", path, folder, reason(err))
		}
		return sor.FromFile(path, file)
	}
	return nil, f.refuse(path)
}

// Permit returns an error unless a file is below one of the Folders, by the rules of Open.
func (f Folders) Permit(file objstore.Address) error {
	if len(f) == 0 {
		return errNoFolders
	}
	if slices.ContainsFunc(f, func(folder string) bool { return file.Below(objstore.Parse(folder)) }) {
		return nil
	}
	_, err := f.stat(file.String())
	return err
}

// isOneFile reports whether an address can be neither a directory nor a pattern.
func (f Folders) isOneFile(address objstore.Address) bool {
	path := address.String()
	if path == "" || objstore.IsHTTP(path) {
		return true
	}
	info, err := f.stat(path)
	return err == nil && !info.IsDir()
}

// stat describes what Open would open at a local path.
func (f Folders) stat(path string) (fs.FileInfo, error) {
	for _, folder := range f {
		if name, ok := below(folder, path); ok {
			if info, err := statBelow(folder, name); !errno.Is(err, fs.ErrNotExist) {
				return info, err
			}
		}
	}
	return nil, f.refuse(path)
}

func statBelow(folder, name string) (fs.FileInfo, error) {
	root, err := os.OpenRoot(folder)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	return root.Stat(name)
}

// refuse returns the error for a path at which Open found no file.
func (f Folders) refuse(path string) error {
	for _, folder := range f {
		if _, ok := below(folder, path); ok {
			return fmt.Errorf("open %s: there is no such file below %s: %w", path, f, fs.ErrNotExist)
		}
	}
	return optionerr.With(fmt.Errorf("open %s: it is not below a folder from which this node reads files: %s",
		path, f), "Files")
}

// below returns a path relative to a directory, or false if the path is not below it. It does not
// look at the file.
func below(folder, path string) (string, bool) {
	if objstore.Is(folder) || objstore.Is(path) {
		return "", false
	}
	if !filepath.IsAbs(path) {
		path = filepath.Clean(path)
		return path, filepath.IsLocal(path)
	}
	bases := []string{folder}
	if real, err := filepath.EvalSymlinks(folder); err == nil {
		bases = append(bases, real)
	}
	for _, base := range bases {
		if rel, err := filepath.Rel(base, path); err == nil && filepath.IsLocal(rel) {
			return rel, true
		}
	}
	return "", false
}

func openBelow(folder, name string) (*os.File, error) {
	root, err := os.OpenRoot(folder)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	return root.OpenFile(name, sor.ReadFlags, 0) // see sor.FromFile
}

// reason returns an error without the path of the file.
func reason(err error) error {
	if at := (*fs.PathError)(nil); errors.As(err, &at) {
		return at.Err
	}
	return err
}

func openURL(ctx context.Context, address objstore.Address) (*sor.Input, error) {
	content, err := objstore.OpenDirect(ctx, address)
	if err != nil {
		return nil, err
	}
	name := objstore.Name(address.Path())
	if format.CompressionOf(name) != "" {
		return sor.FromReader(name, content), nil
	}
	return sor.FromSource(name, content), nil
}
