package lakehouse

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/sor"
)

// Below returns the path of a file of the table in root, or false if it is not in this directory.
// Metadata must not make eau2 read other files than those that the user has named.
func Below(root, file string) (string, bool) {
	if IsAbsolute(file) {
		top := objstore.Name(root)
		if !objstore.Is(top) {
			top, _ = filepath.Abs(top) // fails only without a working directory, where no metadata is found
		}
		var ok bool
		if file, ok = Relative(filepath.ToSlash(top), file); !ok {
			return "", false
		}
	}
	return root + "/" + path.Clean(file), filepath.IsLocal(filepath.FromSlash(file))
}

// IsAbsolute reports whether a path in metadata begins with a slash or a scheme.
func IsAbsolute(file string) bool {
	first, _, _ := strings.Cut(filepath.ToSlash(file), "/")
	return first == "" || strings.HasSuffix(first, ":")
}

// Relative returns what follows a directory in the path of a file, however the two spell their
// scheme. The result may still have dots.
func Relative(dir, file string) (rest string, ok bool) {
	rest, ok = strings.CutPrefix(plainPath(file), strings.TrimRight(plainPath(dir), "/")+"/")
	return strings.TrimLeft(rest, "/"), ok
}

// plainPath returns a path without file:, and with slashes. Writers on Windows also use backslashes.
func plainPath(file string) string {
	if file = objstore.UsualSpelling(file); !objstore.Is(file) {
		file = filepath.ToSlash(file)
	}
	return strings.TrimPrefix(file, "./")
}

// lookUp finds the file at a URL. It accepts neither a pattern nor a directory.
func lookUp(ctx context.Context, file string) (objstore.Object, error) {
	found, err := objstore.Find(ctx, objstore.Parse(file))
	if err != nil {
		return objstore.Object{}, err
	}
	if objects := objstore.Found(found); len(objects) == 1 && objects[0].Address == found {
		return objects[0], nil
	}
	return objstore.Object{}, fmt.Errorf("open %s: %w", objstore.Name(file), fs.ErrNotExist)
}

// InFile adds the name of a file to an error, unless that is nil.
func InFile(file string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", path.Base(file), err)
}

// escape makes a pattern that matches only the string itself.
var escape = strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`)

// list is Finder.List before the format of a table is known.
func list(ctx context.Context, dir, pattern string) (files []string, err error) {
	if objstore.Is(dir) {
		if !isPattern(pattern) { // a missing name would cost a second request
			last := len(pattern) - 1
			pattern = pattern[:last] + "[" + pattern[last:] + "]"
		}
		var found string
		if found, err = objstore.Find(ctx, objstore.Parse(escape.Replace(dir)+"/"+pattern)); err == nil {
			files = sor.Files(found)
		}
	} else {
		var entries []os.DirEntry
		entries, err = os.ReadDir(dir)
		for _, e := range entries {
			if ok, _ := path.Match(pattern, e.Name()); ok && !e.IsDir() {
				files = append(files, dir+"/"+e.Name())
			}
		}
	}
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return files, err
}

// InSameStore returns the path of a file that metadata names, or false unless it is absolute and in
// the bucket of root, or on a disk as root is.
func InSameStore(root, file string) (string, bool) {
	file = objstore.UsualSpelling(file)
	name := objstore.Name(root)
	if objstore.Is(name) {
		scheme, rest, _ := strings.Cut(name, "://")
		bucket, _, _ := strings.Cut(rest, "/")
		return file, objstore.Parse(file + "/").Below(objstore.Parse(scheme + "://" + bucket))
	}
	confinement := strings.TrimSuffix(root, name) // see objstore.Local
	return confinement + file, filepath.IsAbs(file) && !slices.Contains(strings.Split(file, "/"), "..")
}

// Permit returns an error if a file outside of the directory of its table may not be read.
type Permit func(file objstore.Address) error

type permitKey struct{}

// FromCatalog returns a context for a table that a catalogue has named. Its files may be anywhere
// in the same store, as far as p allows.
func FromCatalog(ctx context.Context, p Permit) context.Context {
	return context.WithValue(ctx, permitKey{}, p)
}

// PermitOf returns what FromCatalog has added to ctx, or nil.
func PermitOf(ctx context.Context) Permit {
	p, _ := ctx.Value(permitKey{}).(Permit)
	return p
}
