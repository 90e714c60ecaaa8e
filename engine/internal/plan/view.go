package plan

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/tables/summary"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// View says how a Scan reads a column. The zero View reads its values.
type View struct {
	Scale *times.Scale // reads the numbers of its times, as INTs
	Codes bool         // reads the codes of their forms instead
}

// ScaleOf returns the scale of a STRING column, or nil if it has none.
func ScaleOf(t Table, col int) *times.Scale {
	cache, key := SummariesFor(t, t.Chunks()), summary.Key{Name: "time notes", Col: col}
	notes := summary.Fold(cache, key, summary.Chunks(t.Chunks()),
		func(chunks []int) []*times.Notes { return timeNotes(t, col, chunks) },
		func(a, b []*times.Notes) []*times.Notes { return times.Condense(slices.Concat(a, b)) })
	if slices.Contains(notes, nil) || t.Traits().OnlyTexts {
		return nil
	}
	return times.ScaleOf(notes)
}

// timeNotes returns the condensed notes of a column in some chunks. One is nil if a chunk with
// values has none.
func timeNotes(t Table, col int, chunks []int) (notes []*times.Notes) {
	for _, c := range chunks {
		s := t.ChunkStats(c, col)
		if s.Rows > 0 && s.Nulls == s.Rows {
			continue
		}
		if s.Times == nil {
			return []*times.Notes{nil}
		}
		notes = append(notes, s.Times)
	}
	return times.Condense(notes)
}

// stats returns the statistics of a chunk as v sees it.
func (v View) stats(s column.Stats) column.Stats {
	if v.Scale == nil {
		return s
	}
	n := sqltype.NotesOf(s)
	s.Min, s.Max, s.Time, s.Times = column.Null(column.Int), column.Null(column.Int), 0, nil
	switch {
	case v.Codes:
		s.Min, s.Max, s.Loose = column.IntValue(0), column.IntValue(int64(len(v.Scale.Forms)-1)), true
	case n != nil && n.Unit != 0 && (s.Rows == 0 || s.Nulls < s.Rows):
		lo, hi := v.Scale.Bounds(n)
		s.Min, s.Max = column.IntValue(lo), column.IntValue(hi)
	}
	return s
}

// array returns an array as v sees it. Most arrays keep their memory.
func (v View) array(a *column.Array) (*column.Array, error) {
	if v.Scale == nil && (a.Layout.IsNested() || a.Layout == column.UUIDs) {
		return a, nil
	}
	if v.Scale == nil {
		return a.Texts(), nil
	}
	n := sqltype.NotesOf(a.Stats)
	r := &column.Array{Type: column.Int, Layout: column.Int8, N: a.N, Valid: a.Valid, Stats: v.stats(a.Stats), Transient: a.Transient, Reused: a.Reused}
	switch {
	case a.Stats.Nulls == int64(a.N):
		r.I8 = make([]int8, a.N)
		return r, nil
	case !a.HasNumbers() || n.Unit%v.Scale.Unit != 0:
		return nil, fmt.Errorf("%w: a column has other values than the times that its statistics name", column.ErrCorrupt)
	case v.Codes:
		r.I8 = v.codes(a, n)
		return r, nil
	}
	r.Layout, r.I8, r.I16, r.I32, r.I64 = a.Layout, a.I8, a.I16, a.I32, a.I64
	odd := slices.ContainsFunc(n.Forms, times.Form.Verbatim)
	if n.Unit == v.Scale.Unit && !odd {
		return r, nil
	}
	switch lo, hi := r.Stats.Min.Int, r.Stats.Max.Int; {
	case n.Unit == v.Scale.Unit && a.Layout == column.Int16 && lo >= math.MinInt16 && hi <= math.MaxInt16:
		r.I16 = withVerbatim(slices.Clone(a.I16), a, v.Scale)
	case n.Unit == v.Scale.Unit && a.Layout == column.Int32 && lo >= math.MinInt32 && hi <= math.MaxInt32:
		r.I32 = withVerbatim(slices.Clone(a.I32), a, v.Scale)
	default:
		var wide vector.Vec
		vector.Load(&wide, r, 0, a.N, nil)
		for i, factor := 0, int64(n.Unit/v.Scale.Unit); i < a.N && factor > 1; i++ {
			wide.Int[i] *= factor
		}
		r.Layout, r.I8, r.I16, r.I32, r.I64 = column.Int64, nil, nil, nil, withVerbatim(wide.Int, a, v.Scale)
	}
	return r, nil
}

// withVerbatim sets the numbers of those rows of a whose form is verbatim.
func withVerbatim[T int16 | int32 | int64](numbers []T, a *column.Array, s *times.Scale) []T {
	codes := unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(a.Forms))), len(a.Forms))
	for code, f := range sqltype.NotesOf(a.Stats).Forms {
		n, _ := s.Number(f.Tail)
		for row := 0; row < a.N && f.Verbatim(); row++ {
			skipped := bytes.IndexByte(codes[min(row, len(codes)):], byte(code))
			if skipped < 0 && a.Forms != nil {
				break
			}
			if row += max(skipped, 0); !a.IsNull(row) {
				numbers[row] = T(n)
			}
		}
	}
	return numbers
}

// codes returns the code that the form of each row has in the scale.
func (v View) codes(a *column.Array, n *times.Notes) []int8 {
	if slices.Equal(n.Forms, v.Scale.Forms) && a.Forms != nil {
		return a.Forms
	}
	var in [256]int8
	for i, f := range n.Forms {
		in[i] = int8(max(0, slices.Index(v.Scale.Forms, f)))
	}
	codes := slices.Repeat(in[:1], a.N)
	for i, code := range a.Forms {
		codes[i] = in[uint8(code)]
	}
	for i := 0; i < a.N && a.Valid != nil; i++ {
		if a.IsNull(i) {
			codes[i] = 0
		}
	}
	return codes
}
