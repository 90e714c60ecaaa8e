package storage

import (
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

const MaxChunks = 999_999_999

// ChunkInfo is what the manifest will say about a chunk.
type ChunkInfo struct {
	Rows    int
	Bytes   int64 // the size of the arrays; 0 if another node wrote the chunk
	columns []columnInfo

	hasBinary bool
}

type columnInfo struct {
	typ   column.Type
	coded bool
	dict  *column.Dict
	stats column.Stats
}

func DescribeChunk(arrays []*column.Array) (*ChunkInfo, error) {
	c := &ChunkInfo{columns: make([]columnInfo, len(arrays))}
	for i, a := range arrays {
		if i == 0 {
			c.Rows = a.N
		}
		if a.N != c.Rows {
			return nil, fmt.Errorf("column %d has %d rows, column 0 has %d", i, a.N, c.Rows)
		}
		c.hasBinary = c.hasBinary || HasUUIDBytes(a) || a.Layout == column.Decimals
		c.Bytes += a.Size()
		s := a.Stats
		s.Rows, s.Min, s.Max = int64(a.N), bound(s.Min), bound(s.Max)
		s.Times = sqltype.NotesOf(s)
		c.columns[i] = columnInfo{typ: a.Type, coded: IsCoded(a.Layout), dict: a.Dict, stats: s}
	}
	return c, nil
}

// HasCodes reports whether some of the chunks have codes in a column.
func HasCodes(chunks map[int]*ChunkInfo, col int) bool {
	for _, c := range chunks {
		if col < len(c.columns) && c.columns[col].coded {
			return true
		}
	}
	return false
}

func (c *ChunkInfo) check(fields []column.Field, dicts []*column.Dict) error {
	if len(c.columns) != len(fields) {
		return fmt.Errorf("%d arrays for %d columns", len(c.columns), len(fields))
	}
	for i, a := range c.columns {
		switch {
		case a.typ != fields[i].Type:
			return fmt.Errorf("column %s is %v, its array %v", fields[i].Name, fields[i].Type, a.typ)
		case a.coded && c.Rows > 0 && dicts[i] == nil:
			return fmt.Errorf("column %s has codes, but no dictionary", fields[i].Name)
		case a.coded && a.dict != nil && a.dict != dicts[i]:
			return errors.New("column " + fields[i].Name + " has the codes of another dictionary")
		}
	}
	return nil
}

// HasUUIDBytes reports whether a, or a part of it, has the layout column.UUIDs.
func HasUUIDBytes(a *column.Array) bool {
	return a.Layout == column.UUIDs || slices.ContainsFunc(a.Children, HasUUIDBytes)
}

// ChunkInfo returns what m says about its i-th chunk.
func (m *Manifest) ChunkInfo(i int) *ChunkInfo {
	c := &ChunkInfo{Rows: m.Rows[i], columns: make([]columnInfo, len(m.Fields)), hasBinary: m.HasBinary}
	for col, f := range m.Fields {
		c.columns[col] = columnInfo{typ: f.Type, coded: m.HasDict[col], stats: m.Stats[col][i]}
	}
	return c
}
