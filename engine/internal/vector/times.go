package vector

import (
	"slices"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/times"
)

// Times marks an INT vector as the numbers of a STRING column of dates or timestamps. The result of
// a plan has such columns. Batch.Col formats them, so only the callers of Batch.Native see them.
type Times struct {
	*times.Scale
	Codes []int8 // each row's form code; nil if the scale has only one form
	// Formatted, unless it is nil, is set when Batch.Col formats the column. The workers of the query
	// then format the later batches, in parallel.
	Formatted *atomic.Bool

	writer times.Writer
}

// timeBytes is about the memory that a formatted time takes.
const timeBytes = 40

// SetTimes makes v a copy of the numbers of some times. codes is nil if s has only one form. The
// forms must be those that a times.Reader reads, or verbatim.
func (v *Vec) SetTimes(s *times.Scale, numbers, codes *Vec) {
	v.Reset(column.Int, numbers.Len())
	copy(v.Int, numbers.Int)
	v.AddNulls(numbers.Null)
	v.Times = &Times{Scale: s}
	if codes != nil {
		v.AddNulls(codes.Null)
		v.Times.Codes = make([]int8, v.Len())
		for i, code := range codes.Int {
			if uint64(code) < uint64(len(s.Forms)) { // the code of a NULL is undefined
				v.Times.Codes[i] = int8(code)
			}
		}
	}
	for i, null := range v.Null {
		if null {
			v.Int[i] = 0
		}
	}
}

// withCodes returns t for other rows.
func (t *Times) withCodes(codes []int8) *Times {
	return &Times{Scale: t.Scale, Codes: codes, Formatted: t.Formatted}
}

// gather returns t for the rows sel.
func (t *Times) gather(sel []int32) *Times {
	if t.Codes == nil {
		return t.withCodes(nil)
	}
	codes := make([]int8, len(sel))
	kernel.Gather(codes, t.Codes, sel)
	return t.withCodes(codes)
}

// slice returns t for the rows lo to hi.
func (t *Times) slice(lo, hi int) *Times {
	if t.Codes == nil {
		return t.withCodes(nil)
	}
	return t.withCodes(t.Codes[lo:hi])
}

func (t *Times) code(row int) int {
	if t.Codes == nil {
		return 0
	}
	return int(t.Codes[row])
}

// Form returns the form of a row.
func (t *Times) Form(row int) *times.Form { return &t.Forms[t.code(row)] }

// IsInstant reports whether the number in row i of a vector with Times is all that its text means.
// The text of other rows must be read: n/a, infinity, or a rare spelling. The row must not be NULL.
func (v *Vec) IsInstant(i int) bool {
	t := v.Times
	return v.Int[i] >= t.Lo && v.Int[i] <= t.Hi && t.Form(i).Len != 0
}

// areInstants is a quick test that IsInstant holds for the rows lo to hi.
func (v *Vec) areInstants(lo, hi int) bool {
	least, greatest := kernel.MinMax(v.Int[lo:hi])
	isText := func(f times.Form) bool { return f.Len == 0 }
	return least >= v.Times.Lo && greatest <= v.Times.Hi && !slices.ContainsFunc(v.Times.Forms, isText)
}

// AppendTime appends the text of row i of a vector with Times. The row must not be NULL.
func (v *Vec) AppendTime(dst []byte, i int) []byte {
	t := v.Times
	return t.AppendText(dst, &t.writer, v.Int[i], t.code(i))
}

// TimeText returns what AppendTime appends.
func (v *Vec) TimeText(i int) string { return string(v.AppendTime(make([]byte, 0, timeBytes), i)) }

// format makes v the strings of a vector with Times.
func (v *Vec) format(numbers *Vec) {
	if formatted := numbers.Times.Formatted; formatted != nil {
		formatted.Store(true)
	}
	v.Reset(column.String, numbers.Len())
	v.AddNulls(numbers.Null)
	for i := range v.Str {
		if numbers.IsNull(i) {
			v.Str[i] = ""
		} else {
			v.SetTail(i, numbers.AppendTime(v.Tail(), i))
		}
	}
}

// appendTimesTo is AppendTo for a vector with Times.
func (v *Vec) appendTimesTo(b *column.Builder, lo, hi int) {
	a := &column.Array{Type: column.String, Layout: column.Int64, N: hi, I64: v.Int[:hi], Forms: v.Times.Codes}
	a.Stats.Times = &times.Notes{Unit: v.Times.Unit, Forms: v.Times.Forms}
	a.Valid = v.Valid()
	mayHaveTexts := lo < hi && !v.areInstants(lo, hi)
	for row := lo; row < hi && mayHaveTexts; row++ {
		if !v.IsNull(row) && !v.IsInstant(row) {
			b.AppendArray(a, lo, row)
			b.AppendString(v.TimeText(row))
			lo = row + 1
		}
	}
	b.AppendArray(a, lo, hi)
}

// hasTimes reports whether column i is a vector with Times.
func (b *Batch) hasTimes(i int) bool { return b.vecs != nil && hasTimes(b.vecs[i]) }

func hasTimes(v *Vec) bool { return v != nil && v.Times != nil }

// Native is Col for callers that can use the numbers of times: it returns a vector with Times if
// the column is one.
func (b *Batch) Native(i int) *Vec {
	if !b.hasTimes(i) {
		return b.Col(i)
	}
	in := &b.rows[b.sourceOf(i)]
	if in.rows == nil {
		return b.vecs[i]
	}
	if b.gathered == nil {
		b.gathered = make([]*Vec, b.Width())
	}
	if b.gathered[i] == nil {
		b.gathered[i] = &Vec{}
		b.gathered[i].Gather(b.vecs[i], in.rows)
		b.gathered[i].AddNulls(in.null)
	}
	return b.gathered[i]
}

// Columns returns the rows of b with its columns from first on, one for each of cols. A vector
// of numbers there replaces its column, and the others keep their forms. It changes cols, and b
// must not change afterwards.
func (b *Batch) Columns(first int, cols []*Vec) *Batch {
	from := make([]int, len(cols))
	for i := range cols {
		from[i] = first + i
		if cols[i] == nil && b.hasTimes(first+i) {
			cols[i] = b.Native(first + i)
		}
	}
	r := new(Batch)
	r.Project(b, cols, from)
	if b.textBounds != nil {
		r.textBounds, r.bytes = b.textBounds[first:][:len(cols)], b.bytes
	}
	return r
}

// lacksText reports whether v has numbers or children in place of its strings.
func lacksText(v *Vec) bool { return v != nil && (v.Times != nil || v.IsNested()) }

// unloadTexts leaves the vectors of a new batch that lack their text for Col to format.
func (b *Batch) unloadTexts() {
	if !slices.ContainsFunc(b.vecs, lacksText) {
		return
	}
	b.unload(len(b.vecs))
	for i, v := range b.vecs {
		if !lacksText(v) {
			b.cols[i] = v
		}
	}
}
