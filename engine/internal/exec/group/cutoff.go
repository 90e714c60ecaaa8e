package group

import (
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/internal/kernel"
)

// Cutoff is what a top-k above an aggregation knows about the groups that it still needs. The other
// columns of a group are computed only if it passes.
type Cutoff struct {
	Column int             // an index into the result's columns
	Passes *eval.Evaluator // a condition on a batch with only this column; nil is true
}

// cut removes the groups that fail the cutoff from r.off.
func (r *reader) cut(l *layout, recs []uint64) error {
	if r.cutoff.Passes == nil || !r.a.small {
		return nil
	}
	col, keys := r.cutoff.Column, len(r.a.keys)
	if col < keys {
		r.dec.Decode(l.Layout, col, recs, r.off, l.stride, r.first, r.vecs[col])
	}
	for i, res := range r.a.results {
		if keys+i != col && !mayFail(res) {
			continue
		}
		if err := res.emit(r, recs[l.Words:], r.off, r.vecs[keys+i]); err != nil {
			return r.a.labels[i].Wrap(err)
		}
	}
	r.batch.SetCols(len(r.off), r.vecs[col:col+1])
	sel, err := r.cutoff.Passes.Filter(&r.batch)
	r.some = append(r.some[:0], r.off...)
	r.off = r.off[:len(sel)]
	kernel.Gather(r.off, r.some, sel)
	return err
}

// mayFail reports whether a result can be out of range, which is an error for any group.
func mayFail(res result) bool {
	switch res := res.(type) {
	case *countResult, *extremeResult, *stringResult, *anyResult, *sumWordResult:
		return false
	case *sumResult:
		return res.sum.kind != intSum
	case *avgResult:
		return res.sum.kind == floatSum
	}
	return true
}
