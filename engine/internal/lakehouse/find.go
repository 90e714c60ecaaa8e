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

	"github.com/eau2db/eau2/internal/fileformat"
	"github.com/eau2db/eau2/internal/fileset"
	"github.com/eau2db/eau2/internal/objstore"
	"github.com/eau2db/eau2/internal/task"
	"github.com/eau2db/eau2/sor"
)

// Find does what objstore.Find does, and returns the current version if the path is the directory
// of a Delta table. For plain files it returns nil, with a warning if they are a part of a table.
// ctx must end.
func Find(ctx context.Context, address objstore.Address) (s *Snapshot, warnings []string, err error) {
	name := address.Path()
	_, missing := objstore.Find(ctx, address)
	if missing != nil && !errors.Is(missing, fs.ErrNotExist) || strings.HasPrefix(name, "http") && objstore.Is(name) {
		return nil, nil, missing // HTTP has no directories
	}
	files := sor.Files(name)
	if missing == nil && len(files) == 1 && files[0] == name {
		return nil, nil, nil
	}
	root := ""
	if mayBeTable(name, files) {
		root = strings.TrimSuffix(name, "/")
		format, metadata, err := formatOf(ctx, root)
		switch {
		case err != nil && missing != nil: // what may not be listed counts as missing
		case err != nil:
			return nil, nil, err
		case format == fileformat.Delta:
			if s, err = readDelta(ctx, root, metadata, files); err != nil {
				err = fmt.Errorf("read the Delta table %s: %w", objstore.Name(name), err)
			}
			return s, nil, err
		case format != nil:
			return nil, nil, fmt.Errorf("open %s: it is %s, which eau2 does not read: export it as plain Parquet with a program that does",
				objstore.Name(name), format.What)
		}
	}
	if missing != nil {
		return nil, nil, missing
	}
	return nil, partOfTable(ctx, name, root, files), nil
}

// mayBeTable reports whether a path with these files is a directory in which to look for metadata.
// At a URL that costs requests.
func mayBeTable(name string, files []string) bool {
	if !objstore.Is(name) {
		info, err := os.Stat(name)
		return err == nil && info.IsDir()
	}
	isText := func(file string) bool { return fileformat.OfName(file).Is(fileformat.Text) }
	switch {
	case len(files) == 0 || files[0] == name: // nothing was found
		return !strings.ContainsAny(name, fileset.Wildcards) && !isText(name)
	case !strings.HasPrefix(files[0], strings.TrimSuffix(name, "/")+"/"): // a pattern
		return false
	}
	return slices.ContainsFunc(files, func(f string) bool { return !isText(f) })
}

// partOfTable returns a warning if some files lie in the directory of a table. checked is a
// directory that is known not to be a table.
func partOfTable(ctx context.Context, name, checked string, files []string) []string {
	seen := map[string]bool{checked: true}
	for _, file := range files {
		if fileformat.OfName(file) != fileformat.Parquet || strings.Contains(file, "_delta_log") || strings.Contains(file, "_change_data") {
			continue
		}
		for _, dir := range parentDirs(file) {
			if seen[dir] {
				continue
			}
			seen[dir] = true
			format, _, _ := formatOf(ctx, dir) // the files may be all that the user may see
			if format == nil {
				continue
			}
			warning := fmt.Sprintf("%s: these are files of %s, and may have rows that were deleted or replaced", objstore.Name(name), format.What)
			if format == fileformat.Delta {
				warning += fmt.Sprintf("; '%s' is its current version", strings.ReplaceAll(objstore.Name(dir), "'", "''"))
			}
			return []string{warning}
		}
		if objstore.Is(file) { // each check costs requests
			break
		}
	}
	return nil
}

// parentDirs returns the directories that may be the table of a file, the nearest first. At a URL
// that is only where tables usually are: above the partitions, and above the data of Iceberg.
func parentDirs(file string) (dirs []string) {
	if objstore.Is(file) {
		parts := strings.Split(file, "/")
		n := len(parts) - 1
		for n > 3 && strings.Contains(parts[n-1], "=") {
			n--
		}
		dirs = []string{strings.Join(parts[:n], "/")}
		if n > 3 && parts[n-1] == "data" {
			dirs = append(dirs, strings.Join(parts[:n-1], "/"))
		}
		return dirs
	}
	file, _ = filepath.Abs(file) // without a working directory there would be no file
	for dir := filepath.Dir(file); dir != file; file, dir = dir, filepath.Dir(dir) {
		dirs = append(dirs, dir)
	}
	return dirs
}

// formatOf returns the format of the table in a directory and the files that show it, or nil.
func formatOf(ctx context.Context, root string) (*fileformat.TableFormat, []string, error) {
	formats := fileformat.TableFormats
	found, errs := make([][]string, len(formats)), make([]error, len(formats))
	g, _ := task.WithContext(ctx)
	for i, f := range formats {
		g.Go(func() error {
			found[i], errs[i] = list(ctx, root+"/"+f.Metadata, f.Mark)
			return nil
		})
	}
	if err := g.Wait(); err != nil {
		return nil, nil, err
	}
	for i, f := range formats {
		if len(found[i]) > 0 {
			return f, found[i], nil
		}
	}
	return nil, nil, errs[0] // only the log of Delta has a name that nothing else has
}

// escape makes a pattern that matches only the string itself.
var escape = strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`)

// list returns the files in a directory whose names match a pattern. The directory need not exist.
func list(ctx context.Context, dir, pattern string) (files []string, err error) {
	if objstore.Is(dir) {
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
