package storage

import (
	"encoding/binary"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

func (m *Manifest) Declaration(col int) sqltype.Declaration {
	if col < len(m.Declared) {
		return m.Declared[col]
	}
	return sqltype.Declaration{}
}

// Typed reports whether m has what releases before format 7 cannot read.
func (m *Manifest) Typed() bool {
	for col, f := range m.Fields {
		if !sqltype.NewType(f.Type, m.Declaration(col).Kind).FitsByte() {
			return true
		}
	}
	return len(m.Leaves) > 0 || m.Schema != nil
}

// appendKinds appends the end of a manifest: of each STRING column its declaration, and the Notes
// of each chunk. From format 7 on, the number and the encoded type follow of each column whose kind
// does not fit a byte.
func (m *Manifest) appendKinds(b []byte) []byte {
	for col, f := range m.Fields {
		if f.Type != column.String || m.Legacy && m.Schema == nil {
			continue
		}
		b = codec.AppendFlag(append(b, m.Declaration(col).Byte()), m.Declaration(col).Given)
		for _, s := range m.Stats[col] {
			b = s.Times.Append(b)
		}
	}
	for col, f := range m.Fields {
		if t := sqltype.NewType(f.Type, m.Declaration(col).Kind); !t.FitsByte() {
			b = codec.AppendText(binary.AppendUvarint(b, uint64(col)), t.Encode())
		}
	}
	return b
}

// kinds reads what appendKinds wrote.
func (r *manifestReader) kinds(m *Manifest) {
	for col, f := range m.Fields {
		if f.Type != column.String || r.Err != nil {
			continue
		}
		if m.Declared == nil && len(r.B) == 0 {
			m.makeLegacy()
			return
		}
		if m.Declared == nil {
			m.Declared = make([]sqltype.Declaration, len(m.Fields))
		}
		m.Declared[col] = sqltype.Declaration{Kind: sqltype.OfByte(r.Byte()), Given: r.Flag()}
		for i := range m.Stats[col] {
			m.Stats[col][i].Times = times.ReadNotes(&r.Reader)
		}
	}
	for next := 0; len(r.B) > 0 && r.Err == nil; {
		col := r.Count(len(m.Fields) + 2)
		if col == len(m.Fields)+2 {
			r.fields(m)
			return
		}
		if m.Schema != nil {
			r.Failf("only fields may follow the schema")
			return
		}
		if col == len(m.Fields)+1 {
			m.Schema = r.schema()
			continue
		}
		if col == len(m.Fields) {
			if next > col {
				r.Failf("leaves come twice")
			}
			r.leaves(m)
			next = col + 1
			continue
		}
		t, err := sqltype.DecodeType(r.Text())
		if err != nil || col < next || t.FitsByte() || t.HasDetails() || t.Storage != m.Fields[col].Type {
			r.Failf("column %d has a wrong type", col)
			return
		}
		if m.Declared == nil {
			m.Declared = make([]sqltype.Declaration, len(m.Fields))
		}
		m.Declared[col].Kind, next = t.Kind, col+1
	}
}

// makeLegacy makes m a manifest of format 3, whose statistics alone tell where times are.
func (m *Manifest) makeLegacy() {
	m.Legacy, m.Declared = true, nil
	for col, f := range m.Fields {
		if f.Type != column.String {
			continue
		}
		form := m.timeForm(col)
		for i := range m.Stats[col] {
			m.Stats[col][i].Time, m.Stats[col][i].Times = form, nil
		}
		sqltype.NoteOld(m.Stats[col])
	}
}
