package lakehouse

import (
	"context"
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/files/fileset"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/system/task"
)

// directory is what a search for the metadata of a table has found.
type directory struct {
	format   *fileformat.TableFormat // nil if it is no table
	metadata []string                // the files that show the format
	err      error
}

// formatOf looks for the metadata of all formats in a directory.
func formatOf(ctx context.Context, root string) directory {
	formats := fileformat.TableFormats
	found, errs := make([][]string, len(formats)), make([]error, len(formats))
	var g task.Group
	for i, f := range formats {
		g.Go(func() error {
			found[i], errs[i] = list(ctx, root+"/"+f.Metadata, f.Mark)
			return nil
		})
	}
	if err := g.Wait(); err != nil {
		return directory{err: err}
	}
	for i, f := range formats {
		if len(found[i]) > 0 {
			return directory{format: f, metadata: found[i]}
		}
	}
	return directory{err: errs[0]} // only the log of Delta has a name that nothing else has
}

// directories has those that were searched, by their paths.
type directories map[string]*directory

func (all directories) get(ctx context.Context, dir string) *directory {
	if all[dir] == nil {
		all[dir] = new(formatOf(ctx, dir))
	}
	return all[dir]
}

// find is objstore.Find. Meanwhile it searches the directories of a bucket that are likely to
// matter. If the address is that of a table, it gives up listing its files.
func (all directories) find(ctx context.Context, address objstore.Address) error {
	name := address.Path()
	dirs := likelyDirs(name)
	if len(dirs) == 0 {
		_, missing := objstore.Find(ctx, address)
		return missing
	}
	var g task.Group
	listing, stop := context.WithCancel(ctx)
	defer stop()
	for _, dir := range dirs {
		d := &directory{}
		all[dir] = d
		g.Go(func() error {
			*d = formatOf(ctx, dir)
			if d.format != nil && dir == strings.TrimSuffix(name, "/") {
				stop()
			}
			return nil
		})
	}
	_, missing := objstore.FindWhile(ctx, listing, address)
	if err := g.Wait(); err != nil {
		return err
	}
	return missing
}

// likelyDirs returns the directories that findAny will search, as far as an address in a bucket
// tells: itself, or those above a pattern for Parquet files.
func likelyDirs(name string) []string {
	switch {
	case MayBeRemoteTable(name):
		return []string{strings.TrimSuffix(name, "/")}
	case isPattern(name) && objstore.CanAssume(name) && fileformat.OfName(name) == fileformat.Parquet:
		return slices.DeleteFunc(parentDirs(name), isPattern)
	}
	return nil
}

// MayBeRemoteTable reports whether a path is in a bucket, and is named neither like a file nor like
// a pattern. Listing it may then be in vain.
func MayBeRemoteTable(path string) bool {
	return objstore.Is(path) && objstore.CanAssume(path) && !isPattern(path) && fileformat.OfName(path) == nil
}

func isPattern(path string) bool { return strings.ContainsAny(path, fileset.Wildcards) }
