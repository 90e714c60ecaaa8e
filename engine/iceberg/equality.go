package iceberg

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"math/bits"
	"slices"
	"sync"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/buffers"
	"github.com/eau2db/eau2/engine/internal/files/lakehouse"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/sor"
)

// keySet has the rows of the equality deletes with the same columns and the same partition.
type keySet struct {
	scope   string
	columns []keyColumn
	fields  []*parquet.Field // the projection: structs have only the members that lead to columns
	latest  int64            // the highest sequence number

	mu     sync.Mutex       // guards keys and hashes while they are added
	keys   map[string]int64 // the highest sequence number that deletes each
	hashes []uint64         // the hash of each key
	filter []uint64         // a Bloom filter of them, which spares most rows their keys
}

// keyColumn is a column or a member that equality deletes compare. It may have been dropped.
type keyColumn struct {
	*parquet.Field
	schema  *columns
	indexes []int // the path to it in keySet.fields
}

const (
	maxKeyColumns = 1024
	maxKeyText    = 64 << 20 // bytes of a default value, summed over the rows of a chunk
	keyBytes      = 80       // about the memory of an entry of keySet.keys, without its bytes
)

// deleteEqual applies files of equality deletes.
func (d *deleter) deleteEqual(ctx context.Context, entries []*entry) (err error) {
	byName, sets := map[string]*keySet{}, make([]*keySet, len(entries))
	for i, e := range entries {
		ids, scope := slices.Compact(slices.Sorted(slices.Values(e.File.EqualityIDs))), d.scopeOf(e)
		name := fmt.Sprint(ids, scope)
		if byName[name] == nil {
			if byName[name], err = d.newKeySet(scope, ids); err != nil {
				return lakehouse.InFile(e.File.Path, err)
			}
		}
		sets[i] = byName[name]
		sets[i].latest = max(sets[i].latest, *e.Sequence)
	}
	err = lakehouse.InParallel(ctx, len(entries), func(i int) error {
		return d.withFile(&entries[i].File, func(s sor.Source) error { return sets[i].add(ctx, entries[i], s, d.reserve) })
	})
	if err != nil {
		return err
	}
	byScope, all := map[string][]*keySet{}, d.byPartition[allPartitions]
	for _, set := range byName {
		set.makeFilter()
		byScope[set.scope] = append(byScope[set.scope], set)
	}
	return lakehouse.InParallel(ctx, len(all), func(i int) error {
		for _, set := range slices.Concat(byScope[allPartitions], byScope[all[i].scope]) {
			if err := set.apply(ctx, all[i]); err != nil {
				return lakehouse.InFile(all[i].File.Path, err)
			}
		}
		return nil
	})
}

func (d *deleter) newKeySet(scope string, ids []int32) (*keySet, error) {
	if len(ids) == 0 || len(ids) > maxKeyColumns {
		return nil, fmt.Errorf("equality deletes must compare 1 to %d columns", maxKeyColumns)
	}
	s := &keySet{scope: scope, keys: map[string]int64{}}
	for _, id := range ids {
		path, schema := d.findField(id)
		if path == nil {
			return nil, fmt.Errorf("it compares the field %d, which is no column in any schema", id)
		}
		c := keyColumn{Field: path[len(path)-1], schema: schema}
		if c.Type.IsNested() || hasNaN(c.Field) { // the specification rules them out
			return nil, lakehouse.Unsupported(fmt.Sprintf("equality deletes by the column %s, which is %v", c.Name, c.Type))
		}
		siblings := &s.fields
		for _, f := range path {
			at := slices.IndexFunc(*siblings, func(other *parquet.Field) bool { return other.ID == f.ID })
			if at < 0 {
				own := *f
				own.Children = nil
				at, *siblings = len(*siblings), append(*siblings, &own)
			}
			c.indexes, siblings = append(c.indexes, at), &(*siblings)[at].Children
			if f != c.Field && f.Default != "" {
				return nil, lakehouse.Unsupported("equality deletes by a member of a struct that has a default")
			}
		}
		s.columns = append(s.columns, c)
	}
	return s, nil
}

// add adds the rows of a delete file.
func (s *keySet) add(ctx context.Context, e *entry, content sor.Source, reserve func(int64) error) error {
	return s.eachBatch(ctx, e, content, func(b *keyBatch) error {
		s.mu.Lock()
		defer s.mu.Unlock()
		size := 0
		for i, hash := range b.hashes {
			key := b.key(i)
			before, known := s.keys[string(key)]
			s.keys[string(key)] = max(before, *e.Sequence)
			if !known {
				s.hashes, size = append(s.hashes, hash), size+keyBytes+len(key)
			}
		}
		return reserve(int64(size))
	})
}

func (s *keySet) makeFilter() {
	s.filter = make([]uint64, len(s.hashes)/4+1)
	for _, hash := range s.hashes {
		word, mask := s.bitsOf(hash)
		*word |= mask
	}
}

// bitsOf returns the two bits that a hash has in the filter.
func (s *keySet) bitsOf(hash uint64) (word *uint64, mask uint64) {
	i, _ := bits.Mul64(hash, uint64(len(s.filter)))
	return &s.filter[i], 1<<(hash&63) | 1<<(hash>>6&63)
}

// apply marks the rows of a data file that later deletes have.
func (s *keySet) apply(ctx context.Context, to *target) error {
	if *to.Sequence >= s.latest {
		return nil
	}
	var deleted []int64
	return s.eachBatch(ctx, to.entry, to.open.Content, func(b *keyBatch) error {
		deleted = deleted[:0]
		for i, hash := range b.hashes {
			if word, mask := s.bitsOf(hash); *word&mask != mask {
				continue
			}
			if sequence, ok := s.keys[string(b.key(i))]; ok && sequence > *to.Sequence {
				deleted = append(deleted, b.first+int64(i))
			}
		}
		return to.open.Delete(deleted)
	})
}

// keyBatch has the compared columns of some rows.
type keyBatch struct {
	first   int64 // the position of the first row in its file
	columns []vector.Vec
	hashes  []uint64
	buffer  []byte
}

const batchRows = 2048

// key returns the key of a row. It is valid until the next call.
func (b *keyBatch) key(row int) []byte {
	b.buffer = b.buffer[:0]
	for i := range b.columns {
		b.buffer = appendKey(b.buffer, b.columns[i].Value(row))
	}
	return b.buffer
}

// load makes n rows of some arrays from lo on the next batch.
func (b *keyBatch) load(arrays []*column.Array, lo, n int) {
	b.first, b.hashes = b.first+int64(len(b.hashes)), b.hashes[:n]
	clear(b.hashes)
	for col, a := range arrays {
		v := &b.columns[col]
		vector.Load(v, a, lo, n, nil)
		for i, hash := range b.hashes {
			switch {
			case v.IsNull(i):
			case v.Type == column.Int:
				hash ^= uint64(v.Int[i])
			case v.Type == column.String:
				hash ^= xxh3.HashString(v.Text(i))
			}
			high, low := bits.Mul64(hash, 0x9e3779b97f4a7c15)
			b.hashes[i] = high ^ low
		}
	}
}

// eachBatch calls use with the rows of a data file or a delete file.
func (s *keySet) eachBatch(ctx context.Context, e *entry, content sor.Source, use func(*keyBatch) error) error {
	f, found, err := parquet.OpenAs(ctx, content, content.Size(), s.fields, buffers.Limits{})
	if err != nil {
		return err
	}
	if e.File.Content == equalityDeletes && slices.Contains(found, -1) {
		return errors.New("it lacks a column that its deletes compare")
	}
	b := &keyBatch{columns: make([]vector.Vec, len(s.columns)), hashes: make([]uint64, 0, batchRows)}
	keys := make([]*column.Array, len(s.columns))
	return eachChunk(ctx, f, func(n int, arrays []*column.Array) (err error) {
		for i, c := range s.columns {
			if col := found[c.indexes[0]]; col >= 0 {
				keys[i], err = c.stored(arrays[col])
			} else {
				keys[i], err = c.absent(e, n)
			}
			if err != nil {
				return err
			}
		}
		for lo := 0; lo < n && err == nil; lo += batchRows {
			b.load(keys, lo, min(batchRows, n-lo))
			err = use(b)
		}
		return err
	})
}

// absent returns n rows of c in a file that lacks its column.
func (c keyColumn) absent(e *entry, n int) (*column.Array, error) {
	v, err := e.constant(c.Field, c.schema)
	if err != nil || !v.Valid || len(c.indexes) > 1 {
		return column.NewNulls(n), err
	}
	return c.arrayOf(n, func(int) column.Value { return v })
}

// stored returns the rows of c, given those of its column.
func (c keyColumn) stored(a *column.Array) (*column.Array, error) {
	for _, i := range c.indexes[1:] {
		if a.Layout == column.Struct { // else it is all NULL
			a = a.Children[i]
		}
	}
	if !a.JSON && a.Type == c.Type.Storage && c.Type.Of != column.Decimal {
		return a.Texts(), nil
	}
	return c.arrayOf(a.N, func(row int) column.Value {
		v := a.Value(row)
		if v.Valid && a.JSON { // the default of a member, or a wide decimal
			v, _ = lakehouse.ParseValue(jsontext.Text(v.Str), c.Type) // eau2 has written it
		}
		return v
	})
}

// arrayOf returns n canonical values.
func (c keyColumn) arrayOf(n int, value func(row int) column.Value) (*column.Array, error) {
	typ := c.Type.Storage
	if c.Type.Of == column.Decimal {
		typ = column.String
	}
	b, size := column.NewBuilder(typ, nil), 0
	for row := range n {
		v := c.canonical(value(row))
		size += len(v.Str)
		switch {
		case !v.Valid:
			v = column.Null(typ)
		case v.Type != typ:
			return nil, fmt.Errorf("its column %s does not have the type that the table has for it", c.Name)
		case size > maxKeyText:
			return nil, column.ErrTooMuchText
		}
		b.Append(v)
	}
	return b.Finish().Texts(), nil
}

// canonical returns a value as it is in all files. The storage of a decimal depends on the others
// in its file.
func (c keyColumn) canonical(v column.Value) column.Value {
	if c.Type.Of != column.Decimal || !v.Valid {
		return v
	}
	n, _, _ := decimal.Parse(v.String())
	return column.StringValue(string(n.AppendFixed(nil, int(c.Type.Scale))))
}

// appendKey appends bytes that are the same only for equal values. NULL equals NULL.
func appendKey(key []byte, v column.Value) []byte {
	switch {
	case !v.Valid:
		return append(key, 0)
	case v.Type == column.String:
		return append(binary.AppendUvarint(append(key, 1), uint64(len(v.Str))), v.Str...)
	case v.Type == column.Float:
		return binary.AppendUvarint(append(key, 2), math.Float64bits(v.Float))
	}
	return binary.AppendVarint(append(key, 3), v.Int)
}
