package sor

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/elsewhere"
	"github.com/eau2db/eau2/internal/fileformat"
)

// Files returns the paths of the files that path stands for: itself, the files that match a pattern
// such as 2024-*.csv or logs/**/*.csv, or those in a folder whose names end like .csv, .sor.gz or
// .parquet. The folder may have others that are named by a value, such as year=2024. There may be
// no files.
func Files(path string) []string {
	var paths []string
	for _, o := range elsewhere.Found(path) {
		paths = append(paths, o.Address)
	}
	if paths != nil {
		return paths
	}
	info, err := os.Stat(path)
	folder := err == nil && info.IsDir()
	switch {
	case path == "-" || err == nil && !folder || err != nil && !strings.ContainsAny(path, "*?["):
		return []string{path}
	case folder:
		paths = inFolder(path)
	default:
		paths = glob(path)
	}
	return slices.DeleteFunc(paths, func(p string) bool {
		info, err := os.Stat(p)
		return err != nil || info.IsDir() || folder && (!fileformat.IsData(p) || isHidden(p))
	})
}

func isFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// errNoFiles returns the error for a path that stands for no files.
func errNoFiles(path string) error {
	what := "no file matches"
	if isFolder(path) {
		what = "it is a directory without files of data"
	}
	return fmt.Errorf("open %s: %s: %w", path, what, fs.ErrNotExist)
}

// escapePattern returns a pattern that matches only path.
func escapePattern(path string) string {
	return strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`).Replace(path)
}

// OpenFiles opens some of the files that a path stands for, as Open does.
func OpenFiles(path string, paths []string) (*Input, error) {
	switch len(paths) {
	case 0:
		return nil, errNoFiles(path)
	case 1:
		return openOne(paths[0])
	}
	in := &Input{name: path, again: true}
	in.close = func() (err error) {
		for _, f := range in.files {
			err = errors.Join(err, f.Close())
		}
		return err
	}
	for _, p := range paths {
		f, err := openOne(p)
		if err != nil {
			return nil, errors.Join(err, in.Close())
		}
		in.files = append(in.files, f)
		in.again = in.again && (f.source != nil || f.again)
	}
	return in, nil
}

// glob returns the paths that match a pattern, in order. It does what filepath.Glob does, and **
// stands for any number of folders. Then the pattern matches nothing that is hidden.
func glob(pattern string) (paths []string) {
	before, after, deep := cutAny(filepath.ToSlash(pattern))
	if !deep {
		paths, _ = filepath.Glob(pattern) // sorted; a malformed pattern matches nothing
		return paths
	}
	tops := []string{before}
	if before != "." {
		tops, _ = filepath.Glob(before)
	}
	for _, top := range tops {
		// A folder that cannot be read has no files for this process, as for filepath.Glob.
		_ = filepath.WalkDir(top, func(path string, d fs.DirEntry, err error) error {
			switch {
			case err != nil || !d.IsDir():
				return nil
			case path != top && isHidden(path):
				return fs.SkipDir
			}
			paths = append(paths, glob(filepath.Join(escapePattern(path), after))...)
			return nil
		})
	}
	slices.Sort(paths)
	return slices.DeleteFunc(slices.Compact(paths), isHidden)
}

// cutAny cuts a pattern around its first **.
func cutAny(pattern string) (before, after string, found bool) {
	parts := strings.Split(pattern, "/")
	i := slices.Index(parts, "**")
	if i < 0 {
		return pattern, "", false
	}
	if after = strings.Join(parts[i+1:], "/"); after == "" {
		after = "*"
	}
	switch before = strings.Join(parts[:i], "/"); {
	case i == 0:
		before = "."
	case before == "":
		before = "/"
	}
	return before, after, true
}

func isHidden(path string) bool { return strings.HasPrefix(filepath.Base(path), ".") }

// inFolder returns what is in a folder, and in the folders below it that are named by a value, such
// as year=2024.
func inFolder(path string) []string {
	paths, _ := filepath.Glob(filepath.Join(escapePattern(path), "*"))
	var all []string
	for _, p := range paths {
		if strings.Index(filepath.Base(p), "=") > 0 && isFolder(p) {
			all = append(all, inFolder(p)...)
		} else {
			all = append(all, p)
		}
	}
	return all
}
