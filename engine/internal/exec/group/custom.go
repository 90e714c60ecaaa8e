package group

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// custom is the accumulator of an aggregate with its own state type. Its word is 0 if there is no
// state. Otherwise it has the number of a worker and, in the lower bits, the number of one of its
// states, from 1.
type custom struct {
	slot
	args  []int
	agg   *function.Aggregate
	param float64
	size  int64               // of a state
	batch function.BatchState // or nil
}

func (f *custom) newState() function.PortableState {
	return f.agg.NewState(f.param, "").(function.PortableState)
}

func (p *program) custom(ph int, a *plan.Agg) result {
	f := &custom{agg: a.Func, param: a.Param, size: 32 + int64(reflect.Indirect(reflect.ValueOf(a.Func.New())).Type().Size())}
	if !a.Func.User {
		f.batch, _ = f.newState().(function.BatchState)
	}
	for _, e := range a.Args {
		f.args = append(f.args, p.need(ph, p.operand(e))...)
	}
	return &customResult{share(p, ph, f), a.T}
}

func (*custom) words() int { return 1 }

func (f *custom) update(w *Worker, state []uint64, off []uint32) error {
	vs, off := w.args(f.args, off)
	args := make([]*vector.Vec, len(vs))
	for k, v := range vs {
		args[k] = vectorOf(v, w.a.exprs[f.args[k]].Type())
	}
	if f.agg.Ordered {
		at := vector.Make(column.Int, len(off))
		for i := range at.Int {
			at.Int[i] = int64(w.position(i))
		}
		args = append(args, at)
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
	return function.InBatches(len(off), w.batch.Stop, add)
}

// updateAll is update for a function.BatchState.
func (f *custom) updateAll(w *Worker, state []uint64, off []uint32, args []*vector.Vec) (err error) {
	w.stateBuf = key.Resize(w.stateBuf, len(off))
	for i, o := range off {
		if w.stateBuf[i], err = f.state(w, &state[f.at+int(o)]); err != nil {
			return fmt.Errorf("%s: %w", f.agg.Name, err)
		}
	}
	f.batch.AddToEach(w.stateBuf, args)
	if !slices.ContainsFunc(args, func(v *vector.Vec) bool { return v.Type == column.String }) {
		return nil
	}
	for _, s := range w.stateBuf {
		if err := f.charge(w, s); err != nil {
			return fmt.Errorf("%s: %w", f.agg.Name, err)
		}
	}
	return nil
}

// state returns the state for a word. If the word is 0, this is a new state of the worker.
func (f *custom) state(w *Worker, word *uint64) (function.PortableState, error) {
	if *word == 0 {
		if err := w.memory.Use(f.size); err != nil {
			return nil, err
		}
		w.states = append(w.states, f.newState())
		*word = uint64(w.number)<<workerShift | uint64(len(w.states))
	}
	return w.a.customState(*word), nil
}

// charge reserves memory for the growth of the state s.
func (f *custom) charge(w *Worker, s function.PortableState) error {
	if s, ok := s.(function.GrowingState); ok {
		if n := s.Grown(); n > 0 {
			return w.memory.Use(n)
		}
	}
	return nil
}

// customState returns the state for a word that is not 0.
func (a *Aggregation) customState(word uint64) function.PortableState {
	return a.workers[word>>workerShift].states[word&(1<<workerShift-1)-1]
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

// vectorOf returns v as a vector of type t. No value is NULL.
func vectorOf(v *key.Values, t column.Type) *vector.Vec {
	out := &vector.Vec{Type: t}
	switch t {
	case column.Bool:
		out.Reset(t, v.N)
		for i, b := range v.U8 {
			out.Bool[i] = b != 0
		}
	case column.Int:
		out.Int = v.Ints(new([]int64))
	case column.Float:
		out.Float = v.Floats(new([]float64))
	default:
		out.Str = v.Texts(new([]string))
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

// customBytes serializes a state as the bytes from its AppendBinary.
type customBytes struct{ of *custom }

func (customBytes) types() []column.Type { return []column.Type{column.String} }

func (s customBytes) write(r *reader, state []uint64, off []uint32, out []*vector.Vec) error {
	out[0].Reset(column.String, len(off))
	for i, o := range off {
		word := state[s.of.at+int(o)]
		if word == 0 {
			setNull(out[0], i)
			continue
		}
		b, err := r.a.customState(word).AppendBinary(nil)
		if err != nil {
			return fmt.Errorf("%s: %w", s.of.agg.Name, err)
		}
		out[0].Str[i] = string(b)
	}
	return nil
}

func (s customBytes) read(w *Worker, cols []*vector.Vec, state []uint64, off []uint32) error {
	for i, text := range cols[0].Strings() {
		if cols[0].IsNull(i) {
			continue
		}
		came := s.of.newState()
		if err := came.UnmarshalBinary([]byte(text)); err != nil {
			return fmt.Errorf("%s: %w", s.of.agg.Name, err)
		}
		here, err := s.of.state(w, &state[s.of.at+int(off[i])])
		if err != nil {
			return err
		}
		here.Merge(came)
		if err := s.of.charge(w, here); err != nil {
			return fmt.Errorf("%s: %w", s.of.agg.Name, err)
		}
	}
	return nil
}
