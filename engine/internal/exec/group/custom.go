package group

import (
	"fmt"
	"reflect"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// custom is the accumulator of an aggregate with its own state type. Its word is 0 if there is no
// state. Otherwise it has the number of a store and, in the lower bits, the number of one of its
// states, from 1.
type custom struct {
	slot
	args  []int
	agg   *aggregate.Func
	param float64
	size  int64                // bytes of one state
	batch aggregate.BatchState // may be nil
	label *plan.Label          // nil unless it runs Go code in a DataFrame
}

func (f *custom) newState() aggregate.PortableState {
	return f.agg.NewState(f.param, "").(aggregate.PortableState)
}

func (p *program) custom(ph int, a *plan.Agg) result {
	f := &custom{agg: a.Func, param: a.Param, size: 32 + int64(reflect.Indirect(reflect.ValueOf(a.Func.New())).Type().Size())}
	if a.Func.User {
		f.label = a.Label
	} else {
		f.batch, _ = f.newState().(aggregate.BatchState)
	}
	for _, e := range a.Args {
		f.args = append(f.args, p.need(ph, p.operand(e))...)
	}
	if p.countsTuples(a) {
		f.args = append(f.args, p.need(ph, p.tupleCount())...)
	}
	return &customResult{share(p, ph, f), a.T}
}

func (*custom) words() int { return 1 }

func (f *custom) update(w *Worker, state []uint64, off []uint32) error {
	vs, off := w.args(f.args, off)
	for len(w.argBufs) < len(vs) {
		w.argBufs = append(w.argBufs, argBuffer{})
	}
	args := make([]*vector.Vec, len(vs))
	for k, v := range vs {
		args[k] = w.argBufs[k].vectorOf(v, w.operands[f.args[k]])
	}
	if f.agg.Ordered {
		w.wordBuf = key.Resize(w.wordBuf, len(off))
		w.allPositions(w.wordBuf, 0)
		args = append(args, &vector.Vec{Type: column.Int, Int: intBits(w.wordBuf)})
	}
	if f.batch != nil {
		return f.updateAll(w, state, off, args)
	}
	add := func(lo, hi int) error {
		for i, o := range off[lo:hi] {
			s, err := f.state(w, &state[f.at+int(o)])
			if err == nil {
				err = s.Add(args, lo+i)
			}
			if err == nil {
				err = f.charge(w, s)
			}
			if err != nil {
				return fmt.Errorf("%s: %w", f.agg.Name, err)
			}
		}
		return nil
	}
	if !f.agg.User {
		return add(0, len(off))
	}
	return f.label.Wrap(function.InBatches(len(off), w.batch.Stop, add))
}

// updateAll is update for a aggregate.BatchState.
func (f *custom) updateAll(w *Worker, state []uint64, off []uint32, args []*vector.Vec) (err error) {
	w.stateBuf = key.Resize(w.stateBuf, len(off))
	for i, o := range off {
		if word := &state[f.at+int(o)]; *word != 0 {
			w.stateBuf[i] = w.a.customState(*word)
		} else if w.stateBuf[i], err = f.state(w, word); err != nil {
			return fmt.Errorf("%s: %w", f.agg.Name, err)
		}
	}
	if err := w.memory.Use(f.batch.AddToEach(w.stateBuf, args)); err != nil {
		return fmt.Errorf("%s: %w", f.agg.Name, err)
	}
	return nil
}

// state returns the state for a word. If the word is 0, this is a new state of the worker.
func (f *custom) state(w *Worker, word *uint64) (aggregate.PortableState, error) {
	if *word == 0 {
		if err := w.memory.Use(f.size); err != nil {
			return nil, err
		}
		w.states = append(kernel.Doubled(w.states), f.newState())
		*word = uint64(w.number)<<storeShift | uint64(len(w.states))
	}
	return w.a.customState(*word), nil
}

// charge reserves memory for the growth of the state s.
func (f *custom) charge(w *Worker, s aggregate.PortableState) error {
	if s, ok := s.(aggregate.GrowingState); ok {
		if n := s.Grown(); n > 0 {
			return w.memory.Use(n)
		}
	}
	return nil
}

// customState returns the state for a word that is not 0.
func (a *Aggregation) customState(word uint64) aggregate.PortableState {
	return a.stores[word>>storeShift].states[word&(1<<storeShift-1)-1]
}

func (f *custom) merge(a *Aggregation, dst, src []uint64) {
	switch d, s := &dst[f.at], src[f.at]; {
	case s == 0:
	case *d == 0:
		*d = s
	default:
		a.customState(*d).Merge(a.customState(s))
	}
}

// argBuffer is the memory for an argument of a aggregate.State.
type argBuffer struct {
	ints   []int64
	floats []float64
	texts  []string
}

// vectorOf returns v, some values of o, as a vector. No value is NULL.
func (b *argBuffer) vectorOf(v *key.Values, o *key.Operand) *vector.Vec {
	t := o.Type
	out := &vector.Vec{Type: t, Borrowed: o.Borrowed}
	switch t {
	case column.Bool:
		out.Reset(t, v.N)
		for i, x := range v.U8 {
			out.Bool[i] = x != 0
		}
	case column.Int:
		out.Int = v.Ints(&b.ints)
	case column.Float:
		out.Float = v.Floats(&b.floats)
	default:
		out.Str = v.Texts(&b.texts)
	}
	return out
}

type customResult struct {
	of  *custom
	typ column.Type
}

func (s *customResult) emit(r *reader, state []uint64, off []uint32, out *vector.Vec) error {
	out.Reset(s.typ, len(off))
	for i, o := range off {
		word := state[s.of.at+int(o)]
		if word == 0 {
			setNull(out, i)
		} else if err := r.a.customState(word).Result(out, i); err != nil {
			return fmt.Errorf("%s: %w", s.of.agg.Name, err)
		}
	}
	return nil
}

func (f *custom) isEmpty(state []uint64) bool { return state[f.at] == 0 }

func (f *custom) appendState(a *Aggregation, b []byte, state []uint64) ([]byte, error) {
	return a.customState(state[f.at]).AppendBinary(b)
}

func (f *custom) mergeState(w *Worker, b []byte, state []uint64) error {
	came := f.newState()
	if err := came.UnmarshalBinary(b); err != nil {
		return err
	}
	here, err := f.state(w, &state[f.at])
	if err != nil {
		return err
	}
	here.Merge(came)
	return f.charge(w, here)
}
