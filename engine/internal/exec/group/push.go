package group

import (
	"errors"
	"fmt"

	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// PushState adds a batch of state, from a Partial of the same plan node, to the groups of w. It
// keeps nothing of b but dictionaries. Rows may be pushed to the same Aggregation, too, before and
// after.
func (w *Worker) PushState(b *vector.Batch) error {
	f := w.a.state()
	if b.Width() != len(f.fields) {
		return fmt.Errorf("the state of %s has %d columns, not %d", w.a.node, b.Width(), len(f.fields))
	}
	for i, c := range f.fields {
		if t := b.Col(i).Type; t != c.Type {
			return fmt.Errorf("the state of %s has a column %s of type %s, not %s", w.a.node, c.Name, t, c.Type)
		}
	}
	phases := b.Col(0).Int
	for lo := 0; lo < len(phases); {
		hi := lo + 1
		for hi < len(phases) && phases[hi] == phases[lo] {
			hi++
		}
		part := b
		if hi-lo < len(phases) {
			part = &w.stateSub
			part.Sub(b, vector.Range(lo, hi))
		}
		if err := w.pushPhase(phases[lo], part); err != nil {
			return err
		}
		lo = hi
	}
	return nil
}

var errPhase = errors.New("a row of state has an unknown phase")

func (w *Worker) pushPhase(phase int64, b *vector.Batch) error {
	add := (*Worker).add
	if phase < 0 {
		phase, add = ^phase, (*Worker).addArrays
	}
	if phase > int64(len(w.children)) {
		return errPhase
	}
	if phase > 0 {
		w = w.children[phase-1]
	}
	return w.addState(&w.a.form.reader, b, add)
}

// statePhase is the phase number of batches with state.
const statePhase = -1

// addState calls add for a batch of state whose rows all belong to w. ph reads their columns.
func (w *Worker) addState(ph *phase, b *vector.Batch, add func(*Worker, *vector.Batch) error) error {
	if w.stateOps == nil {
		w.stateOps = make([]*key.Operand, len(w.a.exprs))
		for i, k := range w.a.keys {
			col := 1 + i
			if f := w.a.form; f != nil {
				col = f.keys[i]
			}
			w.stateOps[k] = key.ColumnOperand(w.a.exprs[k].Type(), col)
		}
	}
	w.a.merging.Store(true)
	ops, phase, current := w.operands, w.phase, w.current
	w.operands, w.enc.Operands, w.phase, w.current = w.stateOps, w.stateOps, statePhase, ph
	w.enc.CopyStrings = true
	err := add(w, b)
	w.enc.CopyStrings = false
	w.operands, w.enc.Operands, w.phase, w.current = ops, ops, phase, current
	return err
}
