package iceberg

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/buffers"
	"github.com/eau2db/eau2/engine/internal/files/lakehouse"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// target is a data file to which deletes may apply.
type target struct {
	*entry
	open      *lakehouse.OpenFile
	scope     string // the key of its partition
	hasVector bool   // a deletion vector replaces the file's position deletes
}

// deleter marks the deleted rows in the data files of a query, by the rules of "Scan Planning" in
// the specification. It reads no delete file that cannot apply to them.
type deleter struct {
	*table
	reserve     func(bytes int64) error
	byPath      map[string]*target   // keyed by the path as the metadata spells it
	byPartition map[string][]*target // all are also in allPartitions
	older       []*columns           // the other schemas, as far as they were needed
}

const allPartitions = ""

// delete is lakehouse.Snapshot.Delete.
func (t *table) delete(ctx context.Context, files []*lakehouse.OpenFile, reserve func(int64) error) error {
	if t.deletes == nil {
		return nil
	}
	data := make([]*lakehouse.File, len(files))
	for i, f := range files {
		data[i] = f.File
	}
	d, entries, err := t.planDeletes(ctx, data)
	if err != nil {
		return err
	}
	d.reserve = reserve
	for i, to := range d.byPartition[allPartitions] {
		to.open = files[i]
	}
	return d.apply(ctx, entries)
}

// deleteFiles is lakehouse.Snapshot.DeleteFiles. Its errors recur in delete.
func (t *table) deleteFiles(ctx context.Context, files []*lakehouse.File) (all []lakehouse.Stored) {
	if t.deletes == nil {
		return nil
	}
	_, entries, _ := t.planDeletes(ctx, files)
	seen := map[string]bool{}
	for _, e := range entries {
		if file, err := t.stored(e.File.Path, e.File.FileSize); err == nil && !seen[file.Path] {
			seen[file.Path] = true
			all = append(all, file)
		}
	}
	return all
}

// planDeletes returns a deleter for some files, and the delete files that it must read.
func (t *table) planDeletes(ctx context.Context, files []*lakehouse.File) (*deleter, []*entry, error) {
	d := &deleter{table: t, byPath: map[string]*target{}, byPartition: map[string][]*target{}}
	oldest := int64(math.MaxInt64)
	for _, f := range files {
		to := &target{entry: f.Summary.(*entry)}
		if d.byPath[to.File.Path] != nil {
			return nil, nil, lakehouse.InFile(f.Path, errors.New("the snapshot has it twice"))
		}
		d.byPath[to.File.Path], oldest = to, min(oldest, *to.Sequence)
		to.scope = d.partitionKey(to.entry)
		for _, key := range []string{allPartitions, to.scope} {
			d.byPartition[key] = append(d.byPartition[key], to)
		}
	}
	entries, err := t.readDeletes(ctx)
	if err != nil {
		return nil, nil, err
	}
	entries = slices.DeleteFunc(slices.Clone(entries), func(e *entry) bool { return *e.Sequence < oldest })
	for _, e := range entries {
		if e.isVector() && e.File.Referenced == "" {
			return nil, nil, lakehouse.InFile(e.File.Path, errors.New("a deletion vector does not name its data file"))
		}
		if to := d.targetOf(e, e.File.Referenced); to != nil && e.isVector() {
			to.hasVector = true
		}
	}
	return d, slices.DeleteFunc(entries, func(e *entry) bool { return !d.mayApply(e) }), nil
}

// readDeletes returns the entries of all delete manifests. It reads them once.
func (t *table) readDeletes(ctx context.Context) ([]*entry, error) {
	t.deletesOnce.Do(func() {
		size := func(i int) int64 { return t.deletes[i].Length }
		read := func(ctx context.Context, i int) ([]*entry, error) { return t.deletes[i].readEntries(ctx) }
		ahead := task.NewAhead(ctx, t.files.Limits(), len(t.deletes), size, read)
		defer ahead.Close()
		for i := 0; i < len(t.deletes) && t.deletesErr == nil; i++ {
			var entries []*entry
			entries, t.deletesErr = ahead.Next()
			t.deleteEntries = append(t.deleteEntries, entries...)
		}
	})
	return t.deleteEntries, t.deletesErr
}

// apply reads delete files, and marks their rows.
func (d *deleter) apply(ctx context.Context, entries []*entry) error {
	var vectors []lakehouse.Vector
	var positions, equalities []*entry
	for _, e := range entries {
		switch f := &e.File; {
		case e.isVector():
			file, err := d.stored(f.Path, f.FileSize)
			if err != nil {
				return err
			}
			vectors = append(vectors, lakehouse.Vector{
				Of: d.byPath[f.Referenced].open, File: file, Offset: f.Offset, Size: f.Size, Cardinality: f.Rows,
			})
		case f.Content == positionDeletes:
			positions = append(positions, e)
		default:
			equalities = append(equalities, e)
		}
	}
	if err := d.files.DeleteVectors(vectors); err != nil {
		return err
	}
	err := lakehouse.InParallel(ctx, len(positions), func(i int) error {
		e := positions[i]
		return d.withFile(&e.File, func(s sor.Source) error { return d.deletePositions(ctx, e, s) })
	})
	if err != nil {
		return err
	}
	return d.deleteEqual(ctx, equalities)
}

// targetOf returns the data file with a path if the positions in e apply to it, and else nil.
func (d *deleter) targetOf(e *entry, path string) *target {
	to := d.byPath[path]
	if to == nil || *to.Sequence > *e.Sequence || to.hasVector && !e.isVector() || e.File.Referenced != "" && e.File.Referenced != path {
		return nil
	}
	return to
}

// mayApply reports whether a delete file must be read.
func (d *deleter) mayApply(e *entry) bool {
	if e.File.Content == equalityDeletes {
		return slices.ContainsFunc(d.byPartition[d.scopeOf(e)], func(to *target) bool { return *to.Sequence < *e.Sequence })
	}
	if e.File.Referenced != "" {
		return d.targetOf(e, e.File.Referenced) != nil
	}
	if lo, hi := optional(e.File.Lower.of(pathID)), optional(e.File.Upper.of(pathID)); len(lo) > 0 && string(lo) == string(hi) {
		return d.targetOf(e, string(lo)) != nil
	}
	return d.byPartition[d.scopeOf(e)] != nil
}

// scopeOf returns the key of the partition to which a delete file applies.
func (d *deleter) scopeOf(e *entry) string {
	if e.spec.isUnpartitioned() {
		return allPartitions
	}
	return d.partitionKey(e)
}

// partitionKey is the same for the files of one partition, also if a column has been promoted
// between them.
func (d *deleter) partitionKey(e *entry) string {
	key := fmt.Append(nil, e.spec.ID)
	for i, p := range e.spec.Fields {
		value := column.StringValue(string(e.partition[i]))
		value.Valid = e.partition[i] != nil
		if p.Source != nil && (p.Transform.name == "identity" || p.Transform.name == "truncate") {
			if path, _ := d.findField(*p.Source); path != nil {
				if v, err := e.partition[i].constant(path[len(path)-1]); err == nil && v.Valid {
					value = v
				}
			}
		}
		key = appendKey(key, value)
	}
	return string(key)
}

// findField returns the path to a field, and the latest schema that has it. Both are nil if none
// has.
func (d *deleter) findField(id int32) ([]*parquet.Field, *columns) {
	if path := d.paths[id]; path != nil {
		return path, d.columns
	}
	for i := range d.Schemas {
		if i == len(d.older) {
			c, _ := d.Schemas[len(d.Schemas)-1-i].parse(d.names) // another may have the field
			d.older = append(d.older, c)
		}
		if c := d.older[i]; c != nil && c.paths[id] != nil {
			return c.paths[id], c
		}
	}
	return nil, nil
}

// The field ids of the columns of position deletes.
const pathID, positionID = 2147483546, 2147483545

func (d *deleter) deletePositions(ctx context.Context, e *entry, s sor.Source) error {
	f, _, err := parquet.OpenAs(ctx, s, s.Size(), []*parquet.Field{
		{Name: "file_path", ID: pathID, HasID: true, Stored: []string{"file_path"}, Type: sqltype.Type{Storage: column.String}},
		{Name: "pos", ID: positionID, HasID: true, Stored: []string{"pos"}, Type: sqltype.Type{Storage: column.Int}},
	}, buffers.Limits{})
	if err != nil {
		return err
	}
	if fields := f.Fields(); len(fields) != 2 || fields[0].Type != column.String || fields[1].Type != column.Int {
		return errors.New("it lacks the columns of position deletes")
	}
	var paths, positions vector.Vec
	return eachChunk(ctx, f, func(n int, arrays []*column.Array) error {
		if arrays[0].Stats.Nulls+arrays[1].Stats.Nulls > 0 {
			return errors.New("a position delete is NULL")
		}
		vector.Load(&paths, arrays[0].Texts(), 0, n, nil)
		vector.Load(&positions, arrays[1], 0, n, nil)
		for lo, hi := 0, 0; lo < n; lo = hi {
			path := paths.Text(lo)
			for hi < n && paths.Text(hi) == path {
				hi++
			}
			if to := d.targetOf(e, path); to != nil {
				if err := to.open.Delete(positions.Int[lo:hi]); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// eachChunk calls use with the number of rows and the columns of each chunk of a file.
func eachChunk(ctx context.Context, f *parquet.File, use func(rows int, arrays []*column.Array) error) (err error) {
	arrays, decoders := make([]*column.Array, len(f.Fields())), make([]*parquet.Decoder, len(f.Fields()))
	for col := range decoders {
		decoders[col] = parquet.NewDecoder()
		defer decoders[col].Close()
	}
	for chunk := range f.Chunks() {
		for col, decoder := range decoders {
			if arrays[col], err = f.Decode(ctx, decoder, chunk, col, nil); err != nil {
				return err
			}
		}
		if err := cmp.Or(ctx.Err(), use(f.ChunkRows(chunk), arrays)); err != nil {
			return err
		}
	}
	return nil
}
