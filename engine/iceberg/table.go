package iceberg

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/eau2db/eau2/engine/internal/files/lakehouse"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/sor"
)

// table is a snapshot of a table while a statement reads it.
type table struct {
	*metadata
	*columns
	*layout
	deletes []*manifest

	entries, bytes atomic.Int64 // totals of the manifests read so far: see charge
}

// read is lakehouse.ReadIceberg.
func read(ctx context.Context, root string, files []string, o readoptions.Table) (*lakehouse.Snapshot, error) {
	file, warnings, err := chooseFile(ctx, root, files, o.Metadata)
	if err != nil {
		return nil, err
	}
	t := &table{}
	err = lakehouse.WithFile(ctx, file, func(s sor.Source) (err error) {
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
	s := &lakehouse.Snapshot{Commit: file, Fields: t.fields, Delete: t.delete, Warnings: warnings}
	if chosen == nil {
		return s, nil
	}
	s.ID = fmt.Sprint(chosen.ID, " ", schemaID, o.MovedPaths)
	manifests, err := t.readManifestList(ctx, chosen)
	for _, m := range slices.Backward(manifests) { // writers put the latest first
		if m.Content != dataContent {
			t.deletes = append(t.deletes, m)
		} else {
			s.Manifests = append(s.Manifests, lakehouse.Manifest{Summary: m, Count: m.count(), Read: m.readFiles})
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

// withFile calls read with the content of a file that the metadata names.
func (t *table) withFile(ctx context.Context, written string, read func(sor.Source) error) error {
	file, err := t.resolve(written)
	if err != nil {
		return err
	}
	return lakehouse.WithFile(ctx, file, read)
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
