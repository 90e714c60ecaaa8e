package group

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// Partial is the first phase of a two-phase aggregation. Its Workers take the rows. After Finish,
// Read returns the state of the groups, as batches with the columns StateFields. PushState passes
// them to the Workers of an Aggregation of the same plan node.
//
// Positions must mean the same to all Partials of a plan. So the Seq of a batch must be the number
// of its morsel in the whole input, and less than 2^32. All rows with the same Seq must come to the
// same Worker, in order.
type Partial struct {
	*Aggregation
	morsels []stateMorsel
}

// stateMorsel is a morsel of groups, or of tuples of a DISTINCT aggregate.
type stateMorsel struct {
	of *Aggregation
	m  int
}

// NewPartial returns the partial aggregation of n. Its arguments are those of New.
func NewPartial(n *plan.Aggregate, threads int, budget column.Budget) (*Partial, error) {
	a, err := New(n, threads, budget)
	if err != nil {
		return nil, err
	}
	a.state()
	a.partial = true
	// The merge then finds the groups in the tuples, too. If a key is computed, that depends on its
	// warnings, of which this node may not know.
	isComputed := func(e plan.Expr) bool { return len(plan.Children(e)) > 0 }
	a.onlyDistinct = a.onlyDistinct && !slices.ContainsFunc(n.Keys, isComputed)
	for _, ph := range a.phases[1:] {
		ph.child.partial = true
	}
	return &Partial{Aggregation: a}, nil
}

// Finish must be called once, when all rows have been pushed.
func (p *Partial) Finish(ctx context.Context) error {
	for _, ph := range p.phases[1:] {
		if err := p.finish(ctx, ph.child); err != nil {
			return err
		}
	}
	return p.finish(ctx, p.Aggregation)
}

func (p *Partial) finish(ctx context.Context, a *Aggregation) error {
	if err := a.divide(ctx); err != nil {
		return err
	}
	for m := range a.morsels {
		p.morsels = append(p.morsels, stateMorsel{a, m})
	}
	return nil
}

// Morsels returns the number of morsels of the state.
func (p *Partial) Morsels() int { return len(p.morsels) }

// Read pushes the state in morsel m. w is the number of the reader. Each morsel can be read only
// once.
func (p *Partial) Read(ctx context.Context, w, m int, push func(*vector.Batch) error) error {
	return p.morsels[m].of.Read(ctx, w, p.morsels[m].m, push)
}

// stateWords is roughly the largest number of words of long state in a batch.
const stateWords = 1 << 18

// emitState pushes the state of the groups whose records start at r.off.
func (r *reader) emitState(l *layout, recs []uint64) error {
	f := r.a.form
	if len(f.long) == 0 {
		r.nth = nil
		return r.emitStateRows(l, recs, r.off)
	}
	r.many, r.manyNth = r.many[:0], r.manyNth[:0]
	weight := 0
	flush := func() error {
		r.nth = r.manyNth
		err := r.emitStateRows(l, recs, r.many)
		r.many, r.manyNth, weight = r.many[:0], r.manyNth[:0], 0
		return err
	}
	for _, o := range r.off {
		pieces, words := 1, 0
		for _, s := range f.long {
			n, size := s.size(recs[int(o)+l.Words:])
			pieces, words = max(pieces, n), words+size
		}
		for k := range pieces {
			if len(r.many) == vector.Size || len(r.many) > 0 && weight+words > stateWords {
				if err := flush(); err != nil {
					return err
				}
			}
			r.many, r.manyNth, weight = append(r.many, o), append(r.manyNth, k), weight+words
		}
	}
	if len(r.many) == 0 {
		return nil
	}
	return flush()
}

// emitStateRows pushes a row of state for each of the records at off. A record may be there several
// times, and r.nth has the number of each piece.
func (r *reader) emitStateRows(l *layout, recs []uint64, off []uint32) error {
	f := r.a.form
	r.makeVecs(len(f.fields))
	used := make([]bool, len(f.fields))
	for i, c := range f.keys {
		r.dec.Decode(l.Layout, i, recs, off, l.stride, r.first, r.vecs[c])
		used[c] = true
	}
	for i, s := range f.accumulators {
		var out []*vector.Vec
		for _, c := range f.cols[i] {
			out = append(out, r.vecs[c])
			used[c] = true
		}
		if err := s.write(r, recs[l.Words:], off, out); err != nil {
			return err
		}
		if _, ok := s.(longState); !ok {
			r.clearRepeated(out)
		}
	}
	for c, v := range r.vecs {
		if !used[c] {
			v.Fill(zeroOf(f.fields[c].Type), len(off))
		}
	}
	for i := range r.vecs[0].Int {
		r.vecs[0].Int[i] = int64(f.number)
	}
	r.vecs[0].Const = false
	r.batch.SetCols(len(off), r.vecs)
	return r.push(&r.batch)
}

func zeroOf(t column.Type) column.Value { return column.Value{Type: t, Valid: true} }

// clearRepeated clears the state in all rows but the first of a record, so that it counts only
// once.
func (r *reader) clearRepeated(out []*vector.Vec) {
	for i, n := range r.nth {
		if n == 0 {
			continue
		}
		for _, v := range out {
			if v.Type == column.Int {
				v.Int[i] = 0
			} else {
				setNull(v, i)
			}
		}
	}
}
