package group

import (
	"fmt"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// product is the accumulator and the result of PRODUCT. Its first word is 1 if there was a row, and
// the others are then a aggregate.Factor.
type product struct {
	slot
	args []int
}

func (*product) words() int { return 4 }

// factor returns the factor in the state of a record, which is no longer empty afterwards.
func (f *product) factor(state []uint64) *aggregate.Factor {
	rec := (*[4]uint64)(state[f.at:])
	s := (*aggregate.Factor)(unsafe.Pointer(&rec[1]))
	if rec[0] == 0 {
		rec[0], *s = 1, aggregate.One()
	}
	return s
}

func (f *product) update(w *Worker, state []uint64, off []uint32) error {
	vs, off := w.args(f.args, off)
	v := vs[0].Floats(&w.floatBuf[0])
	prefetch(state[f.at+3:], off)
	for i, o := range off {
		f.factor(state[o:]).Times(v[i : i+1])
	}
	return nil
}

func (f *product) updateOne(w *Worker, rec []uint64) {
	if vs, _ := w.args(f.args, nil); vs[0].N > 0 {
		f.factor(rec).Times(vs[0].Floats(&w.floatBuf[0]))
	}
}

func (f *product) merge(_ *Aggregation, dst, src []uint64) {
	if !f.isEmpty(src) {
		f.factor(dst).Merge(f.factor(src))
	}
}

func (f *product) emit(_ *reader, state []uint64, off []uint32, out *vector.Vec) error {
	out.Reset(column.Float, len(off))
	for i, o := range off {
		if f.isEmpty(state[o:]) {
			setNull(out, i)
		} else if err := f.factor(state[o:]).Result(out, i); err != nil {
			return fmt.Errorf("%s: %w", aggregate.Product.Name, err)
		}
	}
	return nil
}

func (f *product) isEmpty(state []uint64) bool { return state[f.at] == 0 }

func (f *product) appendState(_ *Aggregation, b []byte, state []uint64) ([]byte, error) {
	return f.factor(state).AppendBinary(b)
}

func (f *product) mergeState(_ *Worker, b []byte, state []uint64) error {
	var came aggregate.Factor
	err := came.UnmarshalBinary(b)
	f.factor(state).Merge(&came)
	return err
}
