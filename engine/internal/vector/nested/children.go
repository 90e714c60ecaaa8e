package nested

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Load makes out the rows lo+sel[k] of a child, or the n rows from lo on if sel is nil, as values
// of the type t. It gives what Decode gives for their texts, but out may have the nested form.
func Load(out *vector.Vec, a *column.Array, lo, n int, sel []int32, t *sqltype.Type) {
	if sel != nil {
		n = len(sel)
	}
	isText := a.Type == column.String && !a.Layout.IsNested()
	switch {
	case t.IsNested() && a.Layout.IsNested():
		out.SetNested(a, lo, n, sel)
	case a.Layout.IsNested() || t.Sub == sqltype.Blob:
		Decode(out, partsOf(a, lo, n, sel), t)
	case a.HasNumbers() && t.Storage == column.String && !t.IsNested():
		vector.Load(out, pick(a, lo, n, sel).Texts(), 0, n, nil)
	case a.Type == t.Storage && (!isText || a.JSON == t.IsNested()):
		vector.Load(out, a, lo, n, sel)
	case a.Type == column.Int && t.Storage == column.Float:
		vector.Load(out, a, lo, n, sel)
		out.Type, out.Float = column.Float, slices.Grow(out.Float[:0], n)[:n]
		kernel.Convert(out.Float, out.Int)
	default:
		Decode(out, partsOf(a, lo, n, sel), t)
	}
}

func pick(a *column.Array, lo, n int, sel []int32) *column.Array {
	switch {
	case sel == nil:
		return a.Slice(lo, n)
	case lo > 0:
		return a.Slice(lo, a.N-lo).Gather(sel)
	}
	return a.Gather(sel)
}

// partsOf returns the JSON texts of some rows of a child. That of a NULL is "" or null.
func partsOf(a *column.Array, lo, n int, sel []int32) []string {
	var texts vector.Vec
	if a.JSON {
		vector.Load(&texts, a, lo, n, sel)
		return slices.Clone(texts.Owned().Strings())
	}
	texts.Reset(column.String, n)
	f := column.NewFormatter(a)
	for i := range texts.Str {
		row := lo + i
		if sel != nil {
			row = lo + int(sel[i])
		}
		texts.SetTail(i, f.Append(texts.Tail(), row))
	}
	return texts.Str
}

// Child returns a copy of the values of v, which have the type t, as a child. It is the inverse of
// Load, and has the texts that Append gives. It takes its memory from the room of out. v may
// have Times.
func Child(out, v *vector.Vec, t *sqltype.Type) (*column.Array, error) {
	if err := out.TakeElements(weightOf(v)); err != nil {
		return nil, err
	}
	if v.IsNested() && (t.IsNested() || t.Of == column.JSON) {
		return v.Compact(), nil
	}
	var a *column.Array
	valid := v.Valid()
	switch {
	case v.Times != nil:
		b := column.NewBuilder(column.String, nil).FindTimes(column.Timestamp)
		b.Brief()
		v.AppendTo(b, 0, v.Len())
		a = b.Finish()
	case v.Type == column.Bool:
		a = column.Bools(vector.ZeroNulls(slices.Clone(v.Bool), v.Null), valid)
	case v.Type == column.Int:
		a = column.Ints(vector.ZeroNulls(slices.Clone(v.Int), v.Null), valid)
	case v.Type == column.Float:
		a = column.Floats(vector.ZeroNulls(slices.Clone(v.Float), v.Null), valid)
	case (t.IsNested() || t.Of == column.JSON) && v.Const && v.Len() > 1 && v.Null == nil:
		return repeatedChild(v, t), nil
	case t.IsNested() && hasDictOfValues(v, t):
		a = column.NarrowCodes(vector.ZeroNulls(slices.Clone(v.Code), v.Null), valid, v.Dict)
		a.JSON = true
	case t.IsNested() || t.Of == column.JSON:
		return jsonChild(v, t), nil
	case t.Sub == sqltype.Blob:
		a = BlobChild(v)
	case v.Dict != nil:
		a = column.NarrowCodes(vector.ZeroNulls(slices.Clone(v.Code), v.Null), valid, v.Dict)
	default:
		a = textChild(v, func(dst []byte, s string) []byte { return append(dst, s...) })
	}
	a.Transient = true
	return a, nil
}

// hasDictOfValues reports whether v has a small dictionary whose texts a child can have as they
// are, such as that of a CASE with constant lists.
func hasDictOfValues(v *vector.Vec, t *sqltype.Type) bool {
	needsChange := func(s string) bool { return s == "null" || !isValue(s, t.Kind) }
	if v.Dict == nil || v.Dict.Len() == 0 || v.Dict.Len() > v.Len()/2 {
		return false
	}
	return !slices.ContainsFunc(v.Dict.Strings(), needsChange)
}

// weightOf returns the column.Array.Weight that the values of v have as a child.
func weightOf(v *vector.Vec) int64 {
	if v.IsNested() {
		return vector.WeightOf(v.Nested.Array, v.Nested.Rows)
	}
	weight := 8 * int64(v.Len())
	if v.Dict != nil {
		off, _ := v.Dict.Text()
		for i, code := range v.Code {
			if !v.IsNull(i) {
				weight += int64(off[code+1] - off[code])
			}
		}
	} else if v.Type == column.String {
		for i, s := range v.Str {
			if !v.IsNull(i) {
				weight += int64(len(s))
			}
		}
	}
	return weight
}

// textChild returns what appendText makes of the strings of v.
func textChild(v *vector.Vec, appendText func(dst []byte, s string) []byte) *column.Array {
	off, text := make([]int32, v.Len()+1), make([]byte, 0, v.TextLen())
	for i, s := range v.Strings() {
		if !v.IsNull(i) {
			text = appendText(text, s)
		}
		off[i+1] = int32(len(text))
	}
	return column.Texts(off, text, v.Valid())
}

// BlobChild returns the texts of some BLOBs as a child.
func BlobChild(v *vector.Vec) *column.Array {
	a := textChild(v, func(dst []byte, s string) []byte { return append(dst, sqltype.BlobText(s)...) })
	a.Transient = true
	return a
}

// AsKeys returns the keys of a map for the values of a child: strings as they are, and else their
// JSON texts.
func AsKeys(a *column.Array) *column.Array {
	if a.Type == column.String && !a.Layout.IsNested() && !a.JSON && a.Valid == nil {
		return a.Texts()
	}
	var keys Texts
	var text []byte
	f := column.NewFormatter(a)
	for i := range a.N {
		text = f.Append(text[:0], i)
		keys.Add(jsontext.Text(string(text)))
	}
	return keys.Child(false)
}

// UnquotedKeys is the inverse of AsKeys for some keys that are no strings. One that spells no JSON
// value stays a string.
func UnquotedKeys(keys *column.Array, rows []int32) *column.Array {
	var parts Texts
	for _, row := range rows {
		key := keys.Text(int(row))
		if key == "" || !jsontext.IsValue(key) {
			key = string(jsontext.AppendBytes(nil, key))
		}
		parts.AddJSON(key)
	}
	return parts.Child(true)
}

// jsonChild is Child for the texts of nested values.
func jsonChild(v *vector.Vec, t *sqltype.Type) *column.Array {
	parts := Texts{ends: make([]int32, 1, v.Len()+1), text: make([]byte, 0, v.TextLen())}
	var buf []byte
	for i, s := range v.Strings() {
		if v.IsNull(i) {
			parts.AddNull()
		} else if isValue(s, t.Kind) {
			parts.AddJSON(s)
		} else {
			buf = jsontext.AppendBytes(buf[:0], s)
			parts.AddJSON(string(buf))
		}
	}
	return parts.Child(true)
}

// repeatedChild is jsonChild for a constant, whose text it has only once.
func repeatedChild(v *vector.Vec, t *sqltype.Type) *column.Array {
	text := string(Append(nil, v, 0, t))
	if text == "null" {
		return column.NewNulls(v.Len())
	}
	a := column.NarrowCodes(make([]uint32, v.Len()), nil, column.NewDict([]string{text}))
	a.JSON, a.Transient = true, true
	return a
}

// Texts collects the strings of a child. The zero value has none.
type Texts struct {
	ends  []int32
	text  []byte
	valid []byte
}

// Len returns the number of strings so far.
func (t *Texts) Len() int { return max(len(t.ends)-1, 0) }

// Weight returns the column.Array.Weight of the strings so far.
func (t *Texts) Weight() int64 { return int64(8*t.Len() + len(t.text)) }

// Add adds a string.
func (t *Texts) Add(s string) {
	t.text = append(t.text, s...)
	t.AddNull()
	row := t.Len() - 1
	t.valid[row>>3] |= 1 << (row & 7)
}

// AddNull adds a NULL.
func (t *Texts) AddNull() {
	if t.ends == nil {
		t.ends = []int32{0}
	}
	if t.Len()%8 == 0 {
		t.valid = append(t.valid, 0)
	}
	t.ends = append(t.ends, int32(len(t.text)))
}

// AddJSON adds the text of a JSON value, or a NULL for null.
func (t *Texts) AddJSON(s string) {
	if s == "null" {
		t.AddNull()
	} else {
		t.Add(s)
	}
}

// Child returns the strings, which are JSON texts if isJSON is set. t must not be used afterwards.
func (t *Texts) Child(isJSON bool) *column.Array {
	if t.ends == nil {
		t.ends = []int32{0}
	}
	a := column.Texts(t.ends, t.text, t.valid)
	a.JSON, a.Transient = isJSON, true
	return a
}
