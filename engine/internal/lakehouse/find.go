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

// Find does what objstore.Find does, and returns the current version if the path is the folder of
// a Delta table. For plain files it returns nil, with a warning if they are a part of a table. ctx
// must end.
func Find(ctx context.Context, address objstore.Address) (s *Snapshot, warnings []string, err error) {
	name := address.Path()
	_, missing := objstore.Find(ctx, address)
	if missing != nil && !errors.Is(missing, fs.ErrNotExist) || strings.HasPrefix(name, "http") && objstore.Is(name) {
		return nil, nil, missing // HTTP has no folders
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
		case err != nil && missing != nil: // what may not be listed is just not there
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

// mayBeTable reports whether a path with these files is a folder in which to look for metadata. At
// an address that costs requests.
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

// partOfTable returns a warning if some files lie in the folder of a table. checked is a folder
// that is known to be none.
func partOfTable(ctx context.Context, name, checked string, files []string) []string {
	seen := map[string]bool{checked: true}
	for _, file := range files {
		if fileformat.OfName(file) != fileformat.Parquet || strings.Contains(file, "_delta_log") || strings.Contains(file, "_change_data") {
			continue
		}
		for _, folder := range foldersAbove(file) {
			if seen[folder] {
				continue
			}
			seen[folder] = true
			format, _, _ := formatOf(ctx, folder) // the files may be all that the user may see
			if format == nil {
				continue
			}
			warning := fmt.Sprintf("%s: these are files of %s, and may have rows that were deleted or replaced", objstore.Name(name), format.What)
			if format == fileformat.Delta {
				warning += fmt.Sprintf("; '%s' is its current version", strings.ReplaceAll(objstore.Name(folder), "'", "''"))
			}
			return []string{warning}
		}
		if objstore.Is(file) { // each look costs requests
			break
		}
	}
	return nil
}

// foldersAbove returns the folders that may be the table of a file, the nearest first. At an
// address that is only where tables usually are: above the partitions, and above the data of
// Iceberg.
func foldersAbove(file string) (folders []string) {
	if objstore.Is(file) {
		parts := strings.Split(file, "/")
		n := len(parts) - 1
		for n > 3 && strings.Contains(parts[n-1], "=") {
			n--
		}
		if folders = []string{strings.Join(parts[:n], "/")}; n > 3 && parts[n-1] == "data" {
			folders = append(folders, strings.Join(parts[:n-1], "/"))
		}
		return folders
	}
	file, _ = filepath.Abs(file) // without a working folder there would be no file
	for folder := filepath.Dir(file); folder != file; file, folder = folder, filepath.Dir(folder) {
		folders = append(folders, folder)
	}
	return folders
}

// formatOf returns the format of the table in a folder and the files that show it, or nil.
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

// list returns the files in a folder whose names match a pattern. The folder need not exist.
func list(ctx context.Context, folder, pattern string) (files []string, err error) {
	if objstore.Is(folder) {
		var found string
		if found, err = objstore.Find(ctx, objstore.Parse(escape.Replace(folder)+"/"+pattern)); err == nil {
			files = sor.Files(found)
		}
	} else {
		var entries []os.DirEntry
		entries, err = os.ReadDir(folder)
		for _, e := range entries {
			if ok, _ := path.Match(pattern, e.Name()); ok && !e.IsDir() {
				files = append(files, folder+"/"+e.Name())
			}
		}
	}
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return files, err
}
