package iceberg

import (
	"context"
	"fmt"
	"path"
	"path/filepath"
	"strings"

	"github.com/eau2db/eau2/engine/internal/files/lakehouse"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/files/readoptions"
)

// layout maps the paths in the metadata to where the files are now.
type layout struct {
	location, root string // root takes the place of the table's location
	// metadataDir takes the place of write.metadata.path. It is "" unless that is outside of the
	// location.
	metadataPath, metadataDir string
	movedPaths                bool

	named  string           // the directory that the user or the catalogue has named
	permit lakehouse.Permit // allows files outside of named; nil without a catalogue
}

// newLayout returns the layout of the table that was found in the directory named, and whose
// metadata m is from a file.
func newLayout(ctx context.Context, m *metadata, named, file string, o readoptions.Table) *layout {
	l := &layout{
		location: strings.TrimRight(m.Location, "/"), metadataPath: strings.TrimRight(m.Properties.MetadataPath, "/"),
		root: named, named: named, movedPaths: o.MovedPaths, permit: lakehouse.PermitOf(ctx),
	}
	if !objstore.Is(file) {
		file, _ = filepath.Abs(file) // cannot fail: the metadata was read from this path
	}
	if dir, name := path.Split(filepath.ToSlash(file)); name == o.Metadata {
		l.findRoot(strings.TrimSuffix(dir, "/"))
	}
	return l
}

// findRoot sets the root of a table that was named by a metadata file in dir.
func (l *layout) findRoot(dir string) {
	rest, within := lakehouse.Relative(l.location, l.metadataPath)
	if within && strings.HasSuffix("/"+pathInStore(dir), "/"+rest) {
		l.root = strings.TrimSuffix(dir, "/"+rest)
		if objstore.Name(dir) == rest { // a path relative to a folder of a node
			l.root += "/."
		}
		return
	}
	root, reachable := lakehouse.InSameStore(dir, l.location)
	inPlace := strings.HasSuffix("/"+objstore.UsualSpelling(l.metadataPath), "/"+objstore.Name(dir))
	registered := l.permit != nil && path.Base(dir) != "metadata" // a catalogue takes any file
	if reachable && (inPlace || registered) {
		l.root = root
	}
	if inPlace {
		l.metadataDir = dir
	}
}

// pathInStore returns a directory without its scheme and its bucket.
func pathInStore(dir string) string {
	dir = objstore.Name(dir)
	if objstore.Is(dir) {
		_, inBucket, _ := strings.Cut(dir, "://")
		_, dir, _ = strings.Cut(inBucket, "/")
	}
	return dir
}

// resolve returns where a file of the metadata is now, or an error if it may not be read.
func (l *layout) resolve(written string) (string, error) {
	file, ok := l.inTable(written)
	if !ok && l.permit != nil {
		file, ok = lakehouse.InSameStore(l.named, written)
	}
	switch {
	case !ok:
		return "", l.errOutside(written)
	case l.permit != nil && !strings.HasPrefix(file, l.named+"/"):
		if err := l.permit(objstore.Parse(file)); err != nil {
			return "", fmt.Errorf("it has files outside of its directory: %w", err)
		}
	}
	return file, nil
}

// inTable returns where a file is in the directories of the table, or false.
func (l *layout) inTable(written string) (string, bool) {
	if rest, ok := lakehouse.Relative(l.location, written); ok {
		return lakehouse.Below(l.root, "./"+rest)
	}
	if rest, ok := lakehouse.Relative(l.metadataPath, written); ok && l.metadataDir != "" {
		return lakehouse.Below(l.metadataDir, "./"+rest)
	}
	if file, ok := lakehouse.Below(l.root, written); ok && lakehouse.IsAbsolute(written) {
		return file, true
	}
	at := max(strings.LastIndex("/"+written, "/data/"), strings.LastIndex("/"+written, "/metadata/"))
	if at < 0 || !l.movedPaths {
		return "", false
	}
	return lakehouse.Below(l.root, "./"+written[at:])
}

func (l *layout) errOutside(written string) error {
	hint := ""
	switch _, within := lakehouse.Relative(l.location, written); {
	case within || l.movedPaths:
	case l.permit != nil:
		hint = ", and of its bucket or disk"
	default:
		hint = "; attach the table's catalogue, or if the file was moved there, " +
			"use iceberg_scan(…, allow_moved_paths = true)"
	}
	return fmt.Errorf("its file %s is outside of the table's location%s", objstore.Parse(written), hint)
}
