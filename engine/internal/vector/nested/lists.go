package nested

import (
	"slices"
	"strings"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Lists says where the elements of a vector of lists are, or the entries of one of maps, whatever
// the form of the vector. The zero value is ready for Open.
type Lists struct {
	Elements, Keys *column.Array // Keys is nil for lists
	// Start and End have the rows of Elements for each row of the vector. A NULL has none.
	Start, End []int32
	// Wrong has the rows whose values are no whole lists. They have the elements before the error.
	Wrong []int32

	of   *column.Array // the parent of Elements
	rows []int32       // the vector's rows in that parent
	last string        // the only text that was parsed for it, or ""
	dict parsedDict

	separators vector.Vec // memory for OpenSplit
}

// Open finds the elements of the lists in v. It parses texts in the room of out, which may be nil.
func (l *Lists) Open(v, out *vector.Vec) error { return l.open(v, out, column.List) }

// OpenMaps is Open for maps. Other JSON objects count as maps, too.
func (l *Lists) OpenMaps(v, out *vector.Vec) error { return l.open(v, out, column.Map) }

// hasOnly reports whether all rows of v have a text, as after a join with one row.
func hasOnly(v *vector.Vec, text string) bool {
	if v.Len() == 0 || v.IsNested() {
		return false
	}
	for i := range v.Len() {
		if v.IsNull(i) || !isSame(v.Text(i), v.Text(0)) {
			return false
		} else if v.Const {
			break
		}
	}
	return v.Text(0) == text
}

func (l *Lists) open(v, out *vector.Vec, layout column.Layout) error {
	n := v.Len()
	l.Wrong = l.Wrong[:0]
	switch {
	case v.IsNested() && v.Nested.Layout == layout:
		l.of, l.rows, l.last = v.Nested.Array, append(l.rows[:0], v.Nested.Rows...), ""
	case l.last != "" && hasOnly(v, l.last):
		l.rows = append(l.rows[:0], make([]int32, n)...)
	case v.Dict != nil && l.dict.has(v, layout):
		l.of, l.rows, l.last = l.dict.values, slices.Grow(l.rows[:0], n)[:n], ""
		for i, code := range v.Code {
			l.rows[i] = int32(code)
		}
		vector.ZeroNulls(l.rows, v.Null)
	default:
		if err := l.parse(v, out, layout); err != nil {
			return err
		}
	}
	l.Elements, l.Keys = l.of.Children[len(l.of.Children)-1], nil
	if layout == column.Map {
		l.Keys = l.of.Children[0]
	}
	l.Start, l.End = slices.Grow(l.Start[:0], n)[:n], slices.Grow(l.End[:0], n)[:n]
	kernel.Gather(l.Start, l.of.Off, l.rows)
	kernel.Gather(l.End, l.of.Off[1:], l.rows)
	l.Skip(v.Null)
	return nil
}

// Skip takes the elements from the rows that are null, which may be nil.
func (l *Lists) Skip(null []bool) {
	for i, isNull := range null {
		if isNull {
			l.End[i] = l.Start[i]
		}
	}
}

// LoseWrong makes the rows of out NULL whose values are no lists, with a warning.
func (l *Lists) LoseWrong(out *vector.Vec) {
	for _, row := range l.Wrong {
		l.End[row] = l.Start[row]
		if !out.IsNull(int(row)) {
			out.Lose(int(row))
		}
	}
}

// Len returns the number of elements in a row.
func (l *Lists) Len(row int) int { return int(l.End[row] - l.Start[row]) }

// Adjacent reports whether there are elements, and each row begins where the one before it ends.
func (l *Lists) Adjacent() bool {
	n := len(l.Start)
	return n > 0 && l.Start[0] < l.End[n-1] && slices.Equal(l.Start[1:], l.End[:n-1])
}

func isSame(a, b string) bool {
	return len(a) == len(b) && unsafe.StringData(a) == unsafe.StringData(b)
}

// parsedBytes is about the memory for a byte of text that is parsed.
const parsedBytes = 4

// parse makes an array of the texts of v. A text that comes twice in a row is parsed once.
func (l *Lists) parse(v, out *vector.Vec, layout column.Layout) error {
	var distinct Texts
	last := ""
	l.rows, l.last = l.rows[:0], ""
	distinct.AddNull()
	for i, s := range v.Strings() {
		if v.IsNull(i) {
			l.rows = append(l.rows, 0)
			continue
		}
		if distinct.Len() == 1 || !isSame(s, last) {
			if out != nil {
				if err := out.TakeElements(parsedBytes * int64(len(s))); err != nil {
					return err
				}
			}
			distinct.Add(s)
		}
		l.rows, last = append(l.rows, int32(distinct.Len()-1)), s
	}
	texts := distinct.Child(false)
	if l.of = parseAs(texts, layout); l.of == nil {
		l.split(texts, layout)
	}
	if len(l.Wrong) == 0 && !v.IsNested() && texts.N == 2 {
		if !v.Const || v.Borrowed {
			last = strings.Clone(last)
		}
		l.of, l.last = l.of.Slice(1, 1), last
		clear(l.rows)
	}
	return nil
}

// parseAs returns texts as lists or maps, or nil if some are none.
func parseAs(texts *column.Array, layout column.Layout) *column.Array {
	hint := sqltype.ListOf(sqltype.AnyJSON)
	if layout == column.Map {
		hint = sqltype.MapOf(textType, sqltype.AnyJSON)
	}
	if a := shapes.NewParser(hint).Parse(texts); a != nil && a.Layout == layout {
		return a
	}
	return nil
}

// split is the part of parse for texts of which some are wrong. It takes apart only their outermost
// brackets.
func (l *Lists) split(texts *column.Array, layout column.Layout) {
	var keys, values Texts
	off, wrong := make([]int32, texts.N+1), make([]bool, texts.N)
	bracket := map[column.Layout]byte{column.List: '[', column.Map: '{'}[layout]
	for i := 1; i < texts.N; i++ {
		var c jsontext.Cursor
		if s := texts.Text(i); jsontext.First(s) == bracket {
			c = jsontext.NewCursor(s)
		}
		for key, value := c.Next(); value != ""; key, value = c.Next() {
			keys.Add(jsontext.Text(key))
			values.AddJSON(value)
		}
		off[i+1], wrong[i] = int32(values.Len()), !c.Complete()
	}
	l.of = column.NewList(off, nil, values.Child(true))
	if layout == column.Map {
		l.of = column.NewMap(off, nil, keys.Child(false), l.of.Children[0])
	}
	for i, row := range l.rows {
		if wrong[row] {
			l.Wrong = append(l.Wrong, int32(i))
		}
	}
}

// SetWith makes out lists like l that have other elements: a row for each of l.Elements.
func (l *Lists) SetWith(out *vector.Vec, elements *column.Array) {
	out.ReplaceByNested(column.NewList(l.of.Off, nil, elements), l.rows)
}

// Compact leaves only the elements that some row has, at least roughly. It takes their memory from
// the room of out.
func (l *Lists) Compact(out *vector.Vec) error {
	lo, hi, all := int32(l.Elements.N), int32(0), 0
	for i, start := range l.Start {
		if l.End[i] > start {
			lo, hi, all = min(lo, start), max(hi, l.End[i]), all+l.Len(i)
		}
	}
	lo = min(lo, hi)
	if int(hi-lo) <= 2*all {
		for i := range l.Start {
			l.Start[i], l.End[i] = l.Start[i]-lo, l.End[i]-lo
		}
		if int(hi-lo) < l.Elements.N {
			l.change(func(a *column.Array) *column.Array { return a.Slice(int(lo), int(hi-lo)) })
		}
		return out.TakeElements(l.Elements.Weight(0, l.Elements.N))
	}
	picks := make([]int32, 0, all)
	for i, start := range l.Start {
		first := int32(len(picks))
		picks = AppendRange(picks, start, l.End[i])
		l.Start[i], l.End[i] = first, int32(len(picks))
	}
	if err := out.TakeElements(vector.WeightOf(l.Elements, picks)); err != nil {
		return err
	}
	l.change(func(a *column.Array) *column.Array { return a.Gather(picks) })
	return nil
}

func (l *Lists) change(f func(*column.Array) *column.Array) {
	l.Elements = f(l.Elements)
	if l.Keys != nil {
		l.Keys = f(l.Keys)
	}
}

// AppendRange appends the numbers from lo up to hi.
func AppendRange(dst []int32, lo, hi int32) []int32 {
	for ; lo < hi; lo++ {
		dst = append(dst, lo)
	}
	return dst
}

// Maker makes a vector of lists, one row after the other. A row that is left out has no elements.
type Maker struct {
	// Picks is for lists whose elements are rows of an array. The caller appends these rows, which
	// may be -1 for NULL.
	Picks []int32

	out   *vector.Vec
	off   []int32
	taken int // the Picks for which out has taken memory
}

// Begin starts the lists of out.
func (m *Maker) Begin(out *vector.Vec) {
	m.out, m.off, m.Picks, m.taken = out, make([]int32, out.Len()+1), m.Picks[:0], 0
}

// Reserve takes the memory for n further Picks.
func (m *Maker) Reserve(n int) error {
	const step = 1 << 10
	more := len(m.Picks) + n - m.taken
	if more <= 0 {
		return nil
	}
	m.taken += more + step
	return m.out.TakeElements(4 * int64(more+step))
}

// End ends a row, whose elements are the Picks since the last one.
func (m *Maker) End(row int) { m.EndAt(row, len(m.Picks)) }

// EndAt ends a row, after which all rows so far have n elements.
func (m *Maker) EndAt(row, n int) { m.off[row+1] = int32(n) }

// Offsets returns those of all rows.
func (m *Maker) Offsets() []int32 {
	off, last := m.off, int32(0)
	for i, end := range off {
		last = max(last, end)
		off[i] = last
	}
	return m.off
}

// Picked returns the Picks of an array.
func (m *Maker) Picked(from *column.Array) (*column.Array, error) {
	if err := m.out.TakeElements(vector.WeightOf(from, m.Picks)); err != nil {
		return nil, err
	}
	if 2*len(m.Picks) > from.N && isRange(m.Picks) { // a smaller part would keep too much memory alive
		return from.Slice(int(m.Picks[0]), len(m.Picks)), nil
	}
	return shapes.Pick(from, m.Picks), nil
}

// isRange reports whether some picks, at least one, are consecutive rows.
func isRange(picks []int32) bool {
	first := picks[0]
	for i, row := range picks {
		if row != first+int32(i) {
			return false
		}
	}
	return first >= 0
}

// FinishPicked is Finish with the Picks of an array.
func (m *Maker) FinishPicked(from *column.Array) error {
	elements, err := m.Picked(from)
	if err == nil {
		m.Finish(elements)
	}
	return err
}

// Finish sets the lists, which have these elements. It returns their array.
func (m *Maker) Finish(elements *column.Array) *column.Array {
	a := column.NewList(m.Offsets(), nil, elements)
	m.out.ReplaceByNested(a, nil)
	return a
}

// WithComma gives the lists of a, which nobody else has yet, another text between their elements.
func WithComma(a *column.Array, comma string) {
	a.Spelling = &column.Array{Type: column.String, Layout: column.Code8, N: a.N, C8: make([]uint8, a.N)}
	a.Spelling.Dict = column.NewDict([]string{"[" + column.Gap + comma + column.Gap + "]"})
}
