package lakehouse

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/files/fileset"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/system/errno"
	"github.com/eau2db/eau2/sor"
)

// ReadIceberg returns a snapshot of the table in root, given its metadata files. Package
// engine/iceberg sets it when the program starts.
var ReadIceberg func(
	ctx context.Context, files *Finder, root string, metadata []string, o readoptions.Table,
) (*Snapshot, error)

// Find does what objstore.Find does, and returns a snapshot if the path is the directory of a
// table, or a metadata file of Iceberg that o asks for. For plain files it returns nil, with a
// warning if they are a part of a table. ctx must end.
func Find(ctx context.Context, address objstore.Address, o readoptions.Table) (s *Snapshot, warnings []string, err error) {
	if o.Format != "" {
		s, err = findAs(ctx, address.Path(), o)
	} else {
		s, warnings, err = findAny(ctx, address, o)
	}
	if s != nil {
		warnings = s.Warnings
	} else if err == nil && o != (readoptions.Table{}) {
		err = fmt.Errorf("open %s: AT is for Iceberg and Delta tables", address)
	}
	return s, warnings, err
}

// findAs is Find for a table of a known format. It lists no data files.
func findAs(ctx context.Context, name string, o readoptions.Table) (*Snapshot, error) {
	format, root := fileformat.Delta, strings.TrimSuffix(name, "/")
	if o.Format == fileformat.Iceberg.Name {
		format = fileformat.Iceberg
	}
	if objstore.IsHTTP(name) {
		return nil, errReading(format, root, errors.New("HTTP has no directories: it must be on a disk or on S3"))
	}
	if dir, file := path.Split(filepath.ToSlash(name)); format == fileformat.Iceberg && strings.HasSuffix(strings.TrimSuffix(file, ".gz"), ".json") {
		if path.Base(dir) == format.Metadata {
			dir = strings.TrimSuffix(dir, format.Metadata+"/")
		}
		o.Metadata = cmp.Or(o.Metadata, file)
		root = strings.TrimSuffix(cmp.Or(dir, "."), "/")
		if objstore.Is(name) {
			if _, err := lookUp(ctx, name); err != nil {
				return nil, errReading(format, root, err)
			}
		}
		return read(ctx, format, root, []string{name}, o)
	}
	metadata, err := list(ctx, root+"/"+format.Metadata, format.Mark)
	if err == nil && metadata == nil {
		err = fmt.Errorf("it has no directory %s with the files of such a table: %w", format.Metadata, fs.ErrNotExist)
		if format == fileformat.Iceberg {
			err = fmt.Errorf("%w; iceberg_scan also takes the path of a metadata file", err)
		}
	}
	if err != nil {
		return nil, errReading(format, root, err)
	}
	return read(ctx, format, root, metadata, o)
}

// findAny is Find for a path that may be anything.
func findAny(ctx context.Context, address objstore.Address, o readoptions.Table) (*Snapshot, []string, error) {
	name := address.Path()
	dirs := directories{}
	missing := dirs.find(ctx, address)
	if d := dirs[strings.TrimSuffix(name, "/")]; d != nil && d.format != nil {
		s, err := read(ctx, d.format, strings.TrimSuffix(name, "/"), d.metadata, o)
		return s, nil, err
	}
	if missing != nil && !errno.Is(missing, fs.ErrNotExist) || objstore.IsHTTP(name) {
		return nil, nil, missing // HTTP has no directories
	}
	files, unreadable := PlainFiles(ctx, name)
	if missing == nil && len(files) == 1 && files[0] == name {
		return nil, nil, nil
	}
	if mayBeTable(name, files) {
		root := strings.TrimSuffix(name, "/")
		switch d := dirs.get(ctx, root); {
		case d.err != nil && missing != nil: // what may not be listed counts as missing
		case errors.Is(d.err, fs.ErrPermission) && files == nil && unreadable != nil:
			return nil, nil, fileset.OpenError(objstore.Name(name), fs.ErrPermission)
		case d.err != nil:
			return nil, nil, d.err
		case d.format != nil:
			s, err := read(ctx, d.format, root, d.metadata, o)
			if err == nil {
				slices.Sort(files)
				s.found = files
			}
			return s, nil, err
		}
	}
	if missing != nil {
		return nil, unreadable, missing
	}
	return nil, append(unreadable, partOfTable(ctx, name, dirs, files)...), nil
}

// PlainFiles is sor.Files with a warning of the directories that cannot be read. ctx is that of
// objstore.Find.
func PlainFiles(ctx context.Context, name string) (files, warnings []string) {
	if objstore.Is(name) {
		return sor.Files(name), fileset.UnreadableOf(ctx).Warnings()
	}
	disk := fileset.Disk{Unreadable: new(fileset.Unreadable)}
	files = disk.Files(name)
	return files, disk.Unreadable.Warnings()
}

// IsTable reports whether an address is the directory of a table. ctx must end.
func IsTable(ctx context.Context, address objstore.Address) bool {
	name := address.Path()
	if objstore.IsHTTP(name) || !mayBeTable(name, nil) {
		return false
	}
	return formatOf(ctx, strings.TrimSuffix(name, "/")).format != nil // Find reports the error
}

// read returns a snapshot of the table in root, given the files that show its format. The statement
// must have found these.
func read(ctx context.Context, format *fileformat.TableFormat, root string, metadata []string, o readoptions.Table) (s *Snapshot, err error) {
	files := newFinder(ctx, root)
	files.noteListed(metadata)
	switch {
	case format == fileformat.Delta:
		s, err = readDelta(ctx, files, root, metadata, o)
	case format != fileformat.Iceberg:
		return nil, fmt.Errorf("open %s: it is %s, which eau2 does not read: export it as plain Parquet with a program that does",
			objstore.Name(root), format.What)
	case ReadIceberg == nil:
		return nil, fmt.Errorf("open %s: it is %s, and a program must import github.com/eau2db/eau2/engine/iceberg to read it",
			objstore.Name(root), format.What)
	default:
		s, err = ReadIceberg(ctx, files, root, metadata, o)
	}
	if err != nil {
		return nil, errReading(format, root, err)
	}
	s.Format, s.Root, s.finder = format, root, files
	return s, nil
}

func errReading(format *fileformat.TableFormat, root string, err error) error {
	return fmt.Errorf("read the %s table %s: %w", format.Name, objstore.Name(root), err)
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

// partOfTable returns a warning if some files lie in the directory of a table.
func partOfTable(ctx context.Context, name string, dirs directories, files []string) []string {
	for _, file := range files {
		if fileformat.OfName(file) != fileformat.Parquet || strings.Contains(file, "_delta_log") || strings.Contains(file, "_change_data") {
			continue
		}
		for _, dir := range parentDirs(file) {
			format := dirs.get(ctx, dir).format // the files may be all that the user may see
			if format == nil {
				continue
			}
			warning := fmt.Sprintf("%s: these are files of %s, and may have rows that were deleted or replaced", objstore.Name(name), format.What)
			if format == fileformat.Delta || format == fileformat.Iceberg {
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
	file, _ = filepath.Abs(file) // fails only without a working directory, where no file is found
	for dir := filepath.Dir(file); dir != file; file, dir = dir, filepath.Dir(dir) {
		dirs = append(dirs, dir)
	}
	return dirs
}
