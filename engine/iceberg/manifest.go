package iceberg

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/avro"
	"github.com/twmb/avro/ocf"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/lakehouse"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/sor"
)

// manifest is an entry of a manifest list.
type manifest struct {
	Path       string         `avro:"manifest_path"`
	Length     int64          `avro:"manifest_length"`
	SpecID     int32          `avro:"partition_spec_id"`
	Content    int32          `avro:"content"`
	Sequence   int64          `avro:"sequence_number"`
	Partitions []fieldSummary `avro:"partitions"`
	Key        []byte         `avro:"key_metadata"`

	Added    int32 `avro:"added_files_count"`
	Existing int32 `avro:"existing_files_count"`
	// Older writers have these names for them.
	AddedData    int32 `avro:"added_data_files_count"`
	ExistingData int32 `avro:"existing_data_files_count"`

	table *table
	spec  *partitionSpec // nil if only the header of the manifest tells
}

// fieldSummary has the values of a partition field in a manifest.
type fieldSummary struct {
	HasNull bool    `avro:"contains_null"`
	Lower   *[]byte `avro:"lower_bound"`
	Upper   *[]byte `avro:"upper_bound"`
}

// entry is a data file or a delete file in a manifest.
type entry struct {
	Status   int32    `avro:"status"`
	Sequence *int64   `avro:"sequence_number"` // never nil after it is read
	File     dataFile `avro:"data_file"`

	table     *table
	spec      *partitionSpec
	partition []datum // a value for each field of spec
}

type dataFile struct {
	Content   int32            `avro:"content"`
	Path      string           `avro:"file_path"`
	FileSize  int64            `avro:"file_size_in_bytes"`
	Format    string           `avro:"file_format"`
	Partition avro.ArrayRecord `avro:"partition"`
	Rows      int64            `avro:"record_count"`
	Key       []byte           `avro:"key_metadata"`

	Nulls metrics[int64]  `avro:"null_value_counts"`
	Lower metrics[[]byte] `avro:"lower_bounds"`
	Upper metrics[[]byte] `avro:"upper_bounds"`

	EqualityIDs []int32 `avro:"equality_ids"`
	Referenced  string  `avro:"referenced_data_file"`
	Offset      int64   `avro:"content_offset"`
	Size        int64   `avro:"content_size_in_bytes"`
}

// The contents of files. A manifest has data, or else deletes.
const (
	dataContent = iota
	positionDeletes
	equalityDeletes
)

// deletedStatus marks an entry that is no longer part of the snapshot.
const deletedStatus = 2

// metrics has a value for some field ids.
type metrics[T any] []struct {
	ID    int32 `avro:"key"`
	Value *T    `avro:"value"`
}

// of returns the value of a field, or nil.
func (all metrics[T]) of(id int32) *T {
	for _, m := range all {
		if m.ID == id {
			return m.Value
		}
	}
	return nil
}

func (t *table) readManifestList(ctx context.Context, s *snapshot) (all []*manifest, err error) {
	switch {
	case s.KeyID != "":
		return nil, errEncrypted
	case s.ManifestList == "" && s.Manifests == nil:
		return nil, fmt.Errorf("its snapshot %s has no manifest list", s.ID)
	case s.ManifestList == "":
		for i := 0; i < len(s.Manifests) && err == nil; i++ {
			all, err = append(all, &manifest{Path: s.Manifests[i], table: t}), t.charge(0)
		}
		return all, err
	}
	err = t.withAvro(s.ManifestList, 0, func(content sor.Source) error {
		return readAvro(ctx, content, func(*ocf.Reader) error { return nil }, func(m *manifest) (err error) {
			switch {
			case len(m.Key) > 0:
				return errEncrypted
			case m.Path == "":
				return errors.New("it is no manifest list")
			case m.Content != dataContent && m.Content != positionDeletes:
				return lakehouse.Unsupported(fmt.Sprintf("manifests with the content %d", m.Content))
			}
			if m.spec, err = t.findSpec(m.SpecID); err != nil {
				return err
			}
			m.table, all = t, append(all, m)
			return t.charge(m.size())
		})
	})
	return all, err
}

// count returns the number of live files, or 0 if the list does not tell.
func (m *manifest) count() int {
	return int(max(m.Added, m.AddedData, 0)) + int(max(m.Existing, m.ExistingData, 0))
}

// itemBytes is about the memory of an element of a list, without its bytes.
const itemBytes = 48

func sizeOf(b *[]byte) int {
	if b == nil {
		return itemBytes
	}
	return itemBytes + len(*b)
}

func (m *manifest) size() int {
	size := len(m.Path)
	for _, p := range m.Partitions {
		size += sizeOf(p.Lower) + sizeOf(p.Upper)
	}
	return size
}

func (e *entry) size() int {
	f := &e.File
	size := len(f.Path) + len(f.Format) + len(f.Referenced) + itemBytes*(len(f.Nulls)+len(f.EqualityIDs)+len(e.table.defaults))
	for _, bounds := range []metrics[[]byte]{f.Lower, f.Upper} {
		for _, b := range bounds {
			size += sizeOf(b.Value)
		}
	}
	for _, d := range e.partition {
		size += itemBytes + len(d)
	}
	return size
}

// readEntries returns the live entries.
func (m *manifest) readEntries(ctx context.Context) (entries []*entry, err error) {
	spec, order := m.spec, []int(nil)
	begin := func(r *ocf.Reader) (err error) {
		if spec == nil {
			id, _ := strconv.ParseInt(string(r.Metadata()["partition-spec-id"]), 10, 32) // 0 by default
			spec, err = m.table.findSpec(int32(id))
		}
		if err == nil && len(spec.Fields) > 0 {
			order, err = spec.order(fieldIDs(r.Schema().Root(), "data_file", "partition"))
		}
		return err
	}
	err = m.table.withAvro(m.Path, m.Length, func(content sor.Source) error {
		err := readAvro(ctx, content, begin, func(e *entry) error {
			e.table, e.spec = m.table, spec
			if e.Status != deletedStatus {
				if err := e.complete(m, order); err != nil {
					return err
				}
				entries = append(entries, e)
			}
			return m.table.charge(e.size())
		})
		if err == nil && len(entries) < m.count() { // Avro does not mark its end
			err = fmt.Errorf("it has %d files, and the manifest list says %d", len(entries), m.count())
		}
		return err
	})
	return entries, err
}

// complete checks an entry, and gives it its partition and what it inherits from its manifest.
func (e *entry) complete(m *manifest, order []int) (err error) {
	f := &e.File
	switch {
	case len(f.Key) > 0:
		return errEncrypted
	case f.Content < dataContent || f.Content > equalityDeletes || e.Status < 0 || e.Status > deletedStatus:
		return lakehouse.Unsupported(fmt.Sprintf("entries with the content %d and the status %d", f.Content, e.Status))
	case f.Path == "" || (f.Content == dataContent) != (m.Content == dataContent) || order != nil && slices.Max(order) >= len(f.Partition):
		return errors.New("an entry has no path, no partition, or another content than its manifest")
	case !strings.EqualFold(f.Format, "parquet") && !e.isVector():
		return lakehouse.Unsupported(fmt.Sprintf("files of the format %q", f.Format))
	case e.Sequence == nil:
		e.Sequence = &m.Sequence
	}
	e.partition = make([]datum, len(order))
	for i := 0; i < len(order) && err == nil; i++ {
		if order[i] >= 0 {
			e.partition[i], err = datumOf(f.Partition[order[i]])
		}
	}
	f.Partition = nil
	return err
}

func (e *entry) isVector() bool {
	return e.File.Content == positionDeletes && strings.EqualFold(e.File.Format, "puffin")
}

// readFiles returns the data files. The Summary of each is its entry.
func (m *manifest) readFiles(ctx context.Context) ([]*lakehouse.File, error) {
	entries, err := m.readEntries(ctx)
	if err != nil || len(entries) == 0 {
		return nil, err
	}
	var constants []int
	for col, f := range m.table.fields {
		if f.Default != "" || entries[0].spec.identity(f.ID) >= 0 {
			constants = append(constants, col)
		}
	}
	files := make([]*lakehouse.File, len(entries))
	for i, e := range entries {
		f := &lakehouse.File{Size: e.File.FileSize, Summary: e, Constants: make(map[int]column.Value, len(constants))}
		f.Path, f.Refusal = m.table.resolve(e.File.Path)
		for _, col := range constants {
			if f.Constants[col], err = e.constant(m.table.fields[col], m.table.columns); err != nil {
				return nil, lakehouse.InFile(m.Path, err)
			}
		}
		files[i] = f
	}
	return files, nil
}

// constant returns the value that a field of a schema has if the file lacks it.
func (e *entry) constant(f *parquet.Field, schema *columns) (column.Value, error) {
	if i := e.spec.identity(f.ID); i >= 0 {
		return e.partition[i].constant(f)
	}
	return schema.defaults[f.ID], nil
}
