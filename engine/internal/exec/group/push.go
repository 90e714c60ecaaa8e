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
	switch {
	case phase == 0:
		return w.addState(b)
	case 0 < phase && phase <= int64(len(w.children)):
		return w.children[phase-1].addState(b)
	}
	return errPhase
}

// statePhase is the phase number of batches with state.
const statePhase = -1

// addState adds a batch whose rows all belong to the phase of w.
func (w *Worker) addState(b *vector.Batch) error {
	f := w.a.form
	if w.stateOps == nil {
		w.stateOps = make([]*key.Operand, len(w.a.exprs))
		for i, k := range w.a.keys {
			w.stateOps[k] = key.ColumnOperand(w.a.exprs[k].Type(), f.keys[i])
		}
	}
	w.a.merging.Store(true)
	ops, phase, current := w.operands, w.phase, w.current
	w.operands, w.enc.Operands, w.phase, w.current = w.stateOps, w.stateOps, statePhase, &f.reader
	w.enc.CopyStrings = true
	err := w.add(b)
	w.enc.CopyStrings = false
	w.operands, w.enc.Operands, w.phase, w.current = ops, ops, phase, current
	return err
}
