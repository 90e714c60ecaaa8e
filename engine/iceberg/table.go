package iceberg

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/engine/internal/files/lakehouse"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/sor"
)

// table is a snapshot of a table while a statement reads it.
type table struct {
	*metadata
	*columns
	*layout
	files   *lakehouse.Finder
	deletes []*manifest

	// These are the result of readDeletes.
	deletesOnce   sync.Once
	deleteEntries []*entry
	deletesErr    error

	entries, bytes atomic.Int64 // totals of the manifests read so far: see charge
}

// read is lakehouse.ReadIceberg. While it looks for the hint, it reads the file that this is likely
// to name.
func read(
	ctx context.Context, finder *lakehouse.Finder, root string, files []string, o readoptions.Table,
) (s *lakehouse.Snapshot, err error) {
	var file string
	var warnings []string
	var choice task.Group
	choice.Go(func() (err error) {
		file, warnings, err = chooseFile(finder, root, files, o.Metadata)
		return err
	})
	likely := ""
	if o.Metadata == "" {
		if likely = highestFile(files); likely != "" {
			s, err = readSnapshot(ctx, finder, root, likely, o)
		}
	}
	if err := choice.Wait(); err != nil {
		return nil, err
	}
	if file != likely {
		s, err = readSnapshot(ctx, finder, root, file, o)
	}
	if err != nil {
		return nil, err
	}
	s.Warnings = warnings
	return s, nil
}

// readSnapshot reads a metadata file of the table in root, and the manifest list that o chooses.
func readSnapshot(
	ctx context.Context, finder *lakehouse.Finder, root, file string, o readoptions.Table,
) (*lakehouse.Snapshot, error) {
	t := &table{files: finder}
	err := finder.WithWhole(lakehouse.Stored{Path: file}, func(s sor.Source) (err error) {
		t.metadata, err = readMetadata(s)
		return err
	})
	if err != nil {
		return nil, err
	}
	t.layout = newLayout(ctx, t.metadata, root, file, o)
	chosen, schemaID, err := t.choose(o)
	if err == nil {
		err = t.useSchema(schemaID)
	}
	if err != nil {
		return nil, err
	}
	s := &lakehouse.Snapshot{Commit: file, Fields: t.fields, Delete: t.delete, DeleteFiles: t.deleteFiles}
	if chosen == nil {
		return s, nil
	}
	s.ID = fmt.Sprint(chosen.ID, " ", schemaID, o.MovedPaths)
	manifests, err := t.readManifestList(ctx, chosen)
	for _, m := range slices.Backward(manifests) { // writers put the latest first
		if m.Content == dataContent {
			data := lakehouse.Manifest{Summary: m, Count: m.count(), Size: m.Length, Read: m.readFiles}
			s.Manifests = append(s.Manifests, data)
			continue
		}
		t.deletes = append(t.deletes, m)
		if file, err := t.stored(m.Path, m.Length); err == nil { // else reading it fails
			s.DeleteManifests = append(s.DeleteManifests, file)
		}
	}
	return s, err
}

func (t *table) useSchema(id int) error {
	i := slices.IndexFunc(t.Schemas, func(s schema) bool { return s.ID == id })
	if i < 0 {
		return fmt.Errorf("it has no schema %d", id)
	}
	names, err := parseNameMapping(t.Properties.NameMapping)
	if err == nil {
		t.columns, err = t.Schemas[i].parse(names)
	}
	return err
}

// stored returns a file that the metadata names. size is 0 if it does not tell.
func (t *table) stored(written string, size int64) (lakehouse.Stored, error) {
	file, err := t.resolve(written)
	return lakehouse.Stored{Path: file, Size: size}, err
}

// withAvro calls read with the content of a manifest or of their list.
func (t *table) withAvro(written string, size int64, read func(sor.Source) error) error {
	file, err := t.stored(written, size)
	if err != nil {
		return err
	}
	return t.files.WithWhole(file, read)
}

// withFile calls read with the content of a delete file.
func (t *table) withFile(f *dataFile, read func(sor.Source) error) error {
	file, err := t.stored(f.Path, f.FileSize)
	if err != nil {
		return err
	}
	return t.files.WithFile(file, read)
}

// maxManifestBytes limits the memory of the entries of all manifests that a statement reads.
const maxManifestBytes = 1 << 30

// charge counts an entry of a manifest or of their list, and the bytes that it takes.
func (t *table) charge(bytes int) error {
	if t.entries.Add(1) > lakehouse.MaxFiles || t.bytes.Add(int64(bytes)) > maxManifestBytes {
		return fmt.Errorf("the manifests that the query needs have more than %d entries or %d MB", lakehouse.MaxFiles, maxManifestBytes>>20)
	}
	return nil
}
