package storage

import (
	"encoding/binary"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Columns returns the Fields without the leaves.
func (m *Manifest) Columns() []column.Field {
	n := len(m.Fields) - len(m.Leaves)
	return m.Fields[:n:n]
}

// appendLeaves appends what follows the kinds if there are leaves: the number of all columns, which
// no column has, that of the leaves, and of each its column, path, type, Length and Unused.
func (m *Manifest) appendLeaves(b []byte) []byte {
	if len(m.Leaves) == 0 {
		return b
	}
	b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(len(m.Fields))), uint64(len(m.Leaves)))
	for _, l := range m.Leaves {
		b = codec.AppendText(codec.AppendText(binary.AppendUvarint(b, uint64(l.Col)), l.Path), l.Type.Encode())
		b = codec.AppendFlag(codec.AppendFlag(b, l.Length), l.Unused)
	}
	return b
}

// leaves reads what appendLeaves wrote after its first number.
func (r *manifestReader) leaves(m *Manifest) {
	first := len(m.Fields) - r.Count(len(m.Fields))
	for col := first; col < len(m.Fields) && r.Err == nil; col++ {
		l := shapes.Leaf{Col: r.Count(first), Path: r.Text()}
		t, err := sqltype.DecodeType(r.Text())
		l.Type, l.Length, l.Unused = t, r.Flag(), r.Flag()
		if err != nil || l.Col == first || l.Path == "" || t.Storage != m.Fields[col].Type {
			r.Failf("column %d is a wrong leaf", col)
		}
		m.Leaves = append(m.Leaves, l)
	}
}
