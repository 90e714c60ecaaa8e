package iceberg

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/lakehouse"
	"github.com/eau2db/eau2/engine/internal/parquet"
	"github.com/eau2db/eau2/internal/decimal"
	"github.com/eau2db/eau2/internal/jsontext"
	"github.com/eau2db/eau2/sor"
)

// keySet has the rows of the equality deletes with the same columns and the same partition.
type keySet struct {
	scope   string
	columns []keyColumn
	fields  []*parquet.Field // to read them: the structs have only the members that lead to them
	latest  int64            // the highest sequence number

	mu   sync.Mutex       // guards keys while they are added
	keys map[string]int64 // the highest sequence number that deletes each
}

// keyColumn is a column or a member that equality deletes compare. It may have been dropped.
type keyColumn struct {
	*parquet.Field
	schema  *columns
	indexes []int // the path to it in keySet.fields
}

const (
	maxKeyColumns = 1024
	keyBytes      = 64 // about the memory of an entry of keySet.keys, without its bytes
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
		return d.withFile(ctx, entries[i].File.Path, func(s sor.Source) error { return sets[i].add(ctx, entries[i], s, d.reserve) })
	})
	if err != nil {
		return err
	}
	byScope, all := map[string][]*keySet{}, d.byPartition[allPartitions]
	for _, set := range byName {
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
	return s.eachKey(ctx, e, content, func(_ int64, key []byte) error {
		s.mu.Lock()
		defer s.mu.Unlock()
		before, known := s.keys[string(key)]
		s.keys[string(key)] = max(before, *e.Sequence)
		if known {
			return nil
		}
		return reserve(int64(keyBytes + len(key)))
	})
}

// apply marks the rows of a data file that later deletes have.
func (s *keySet) apply(ctx context.Context, to *target) error {
	if *to.Sequence >= s.latest {
		return nil
	}
	return s.eachKey(ctx, to.entry, to.open.Content, func(row int64, key []byte) error {
		if sequence, ok := s.keys[string(key)]; ok && sequence > *to.Sequence {
			return to.open.Delete([]int64{row})
		}
		return nil
	})
}

// eachKey calls use with the key of each row of a data file or a delete file.
func (s *keySet) eachKey(ctx context.Context, e *entry, content sor.Source, use func(row int64, key []byte) error) error {
	f, found, err := parquet.OpenAs(content, content.Size(), s.fields)
	if err != nil {
		return err
	}
	if e.File.Content == equalityDeletes && slices.Contains(found, -1) {
		return errors.New("it lacks a column that its deletes compare")
	}
	row, key := int64(0), []byte(nil)
	values := make([]func(row int) column.Value, len(s.columns))
	return eachChunk(ctx, f, func(n int, arrays []*column.Array) (err error) {
		for i, c := range s.columns {
			if values[i], err = c.values(e, arrays, found[c.indexes[0]]); err != nil {
				return err
			}
		}
		for i := 0; i < n && err == nil; i++ {
			key = key[:0]
			for col, value := range values {
				key = appendKey(key, s.columns[col].canonical(value(i)))
			}
			err = use(row, key)
			row++
		}
		return err
	})
}

// values returns the rows of c in a chunk. col is the array that has it, or -1.
func (c keyColumn) values(e *entry, arrays []*column.Array, col int) (func(row int) column.Value, error) {
	if col < 0 && len(c.indexes) > 1 {
		return func(int) column.Value { return column.Value{} }, nil
	} else if col < 0 {
		v, err := e.constant(c.Field, c.schema)
		return func(int) column.Value { return v }, err
	}
	a := arrays[col]
	for _, i := range c.indexes[1:] {
		if a.Layout == column.Struct { // else it is all NULL
			a = a.Children[i]
		}
	}
	if !a.JSON {
		return a.Value, nil
	}
	return func(row int) column.Value { // the default of a member, or a wide decimal
		v := a.Value(row)
		if v.Valid {
			v, _ = lakehouse.ParseValue(jsontext.Text(v.Str), c.Type) // eau2 has written it
		}
		return v
	}, nil
}

// canonical returns a value as it is in all files. The storage of a decimal depends on the others
// in its file.
func (c *keyColumn) canonical(v column.Value) column.Value {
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
