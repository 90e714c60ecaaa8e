package cluster

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
)

// recoder gives the arrays that a cursor reads from a segment the codes of the merged dictionary,
// in memory that it reuses.
type recoder struct {
	merged *mergedDict
	c8     []uint8
	c16    []uint16
	c32    []uint32
}

// recode overwrites a, which is Reused and has some rows of an array of t.
func (r *recoder) recode(ctx context.Context, t *Table, chunk, col int, a *column.Array) (_ *column.Array, err error) {
	if r.merged == nil {
		merged, err := t.version.dict(ctx, col)
		if err != nil {
			return nil, err
		}
		r.merged = merged
	}
	to := r.merged.codes[t.version.source(chunk, col).piece]
	if to == nil || to.codes == nil || a.N == 0 {
		a.Dict = r.merged.dict
		return a, nil
	}
	r.c32 = slices.Grow(r.c32[:0], a.N)[:a.N]
	translate(r.c32, a.C8, to.codes)
	translate(r.c32, a.C16, to.codes)
	translate(r.c32, a.C32, to.codes)
	for i := 0; a.Valid != nil && i < a.N; i++ {
		r.c32[i] *= uint32(a.Valid[i/8] >> (i % 8) & 1)
	}
	_, top := kernel.MinMax(r.c32)
	if top == column.NoCode { // the merged dictionary is full
		return a.Recode(to.codes), nil
	}
	a.Dict, a.C8, a.C16, a.C32 = r.merged.dict, nil, nil, nil
	switch {
	case top < 1<<8:
		a.Layout, a.C8 = column.Code8, narrowed(&r.c8, r.c32)
	case top < 1<<16:
		a.Layout, a.C16 = column.Code16, narrowed(&r.c16, r.c32)
	default:
		a.Layout, a.C32 = column.Code32, r.c32
	}
	return a, nil
}

func translate[C uint8 | uint16 | uint32](dst []uint32, codes []C, to []uint32) {
	dst = dst[:len(codes)]
	for i, c := range codes {
		dst[i] = to[c]
	}
}

// narrowed returns codes in the memory of a buffer.
func narrowed[C uint8 | uint16](buffer *[]C, codes []uint32) []C {
	*buffer = slices.Grow((*buffer)[:0], len(codes))[:len(codes)]
	kernel.Convert(*buffer, codes)
	return *buffer
}
