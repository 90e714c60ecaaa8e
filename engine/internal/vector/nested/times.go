package nested

import (
	"fmt"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

var textType = sqltype.Type{Storage: column.String}

// LoadTimes makes out the parts as the packed numbers of a scale: see times.Scale.Pack.
func (f *Finder) LoadTimes(out *vector.Vec, s *times.Scale) error {
	if f.rest != nil || !LoadTimes(out, f.a, 0, 0, nonNil(f.rows), s) {
		f.Load(&f.part, &textType)
		return ParseTimes(out, &f.part, s)
	}
	if slices.Contains(f.missing, true) {
		out.AddNulls(f.missing)
	}
	return nil
}

// LoadTimes is Load for these numbers. It returns false unless the child has numbers in the forms
// of s.
func LoadTimes(out *vector.Vec, a *column.Array, lo, n int, sel []int32, s *times.Scale) bool {
	notes := sqltype.NotesOf(a.Stats)
	if !a.HasNumbers() || notes == nil || notes.Unit%s.Unit != 0 {
		return false
	}
	var byForm [256]struct{ factor, offset int64 }
	for i, form := range notes.Forms {
		number, code, ok := int64(0), slices.Index(s.Forms, form), true
		if form.Verbatim() {
			number, code, ok = s.Find(form.Tail)
		} else {
			byForm[i].factor = int64(notes.Unit/s.Unit) << s.CodeBits()
		}
		if !ok || code < 0 {
			return false
		}
		byForm[i].offset = s.Pack(number, code)
	}
	ints := *a
	ints.Type = column.Int
	vector.Load(out, &ints, lo, n, sel)
	if a.Forms == nil && byForm[0].factor == 1 {
		return true
	}
	for i, x := range out.Int {
		form := &byForm[0]
		if a.Forms != nil && sel != nil {
			form = &byForm[uint8(a.Forms[lo+int(sel[i])])]
		} else if a.Forms != nil {
			form = &byForm[uint8(a.Forms[lo+i])]
		}
		out.Int[i] = x*form.factor + form.offset
	}
	return true
}

// AsNumbers returns a child, which may be nil, as INTs if these are its packed numbers already. It
// returns nil otherwise.
func AsNumbers(a *column.Array, s *times.Scale) *column.Array {
	if a == nil || !a.HasNumbers() || len(s.Forms) > 1 {
		return nil
	}
	if n := sqltype.NotesOf(a.Stats); n == nil || n.Unit != s.Unit || !slices.Equal(n.Forms, s.Forms) {
		return nil
	}
	ints, none := *a, column.Null(column.Int)
	ints.Type, ints.Stats = column.Int, column.Stats{Rows: a.Stats.Rows, Nulls: a.Stats.Nulls, Min: none, Max: none}
	return &ints
}

// ParseTimes makes out the packed numbers of some texts, all of which s must have.
func ParseTimes(out, texts *vector.Vec, s *times.Scale) error {
	out.Reset(column.Int, texts.Len())
	out.AddNulls(texts.Null)
	for i, text := range texts.Strings() {
		n, code, ok := s.Find(text)
		if !ok && !out.IsNull(i) {
			return fmt.Errorf("%w: a list has other times than when the query was planned", column.ErrCorrupt)
		}
		out.Int[i] = s.Pack(n, code)
	}
	return nil
}
