package group

import (
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/internal/kernel"
)

// Estimate is the cardinality estimate of an aggregation.
type Estimate struct {
	Rows   float64 // maximum number of input rows
	Groups float64
	Grows  bool // the state of a group grows with its rows
	Order  bool // a result depends on the order of the rows
}

// EstimateOf estimates n from statistics. Without statistics, it assumes few groups.
func EstimateOf(n *plan.Aggregate) Estimate {
	e := Estimate{Rows: float64(plan.MaxRows(n.Input)), Groups: 1, Order: ordered(n)}
	for _, k := range n.Keys {
		e.Groups = min(e.Rows, e.Groups*optimize.Distinct(n.Input, k))
	}
	for _, a := range n.Aggs {
		e.Grows = e.Grows || a.Func.Grows || a.Distinct
	}
	return e
}

func ordered(n *plan.Aggregate) bool {
	return slices.ContainsFunc(n.Aggs, func(a plan.Agg) bool { return a.Func.Ordered })
}

// Ordered reports whether a result depends on the order of the rows.
func (a *Aggregation) Ordered() bool { return ordered(a.node) }

// MayBeDense reports whether n has only INTs and BOOLs as keys, with ranges that are small enough
// for a dense layout. In that, its groups come in the order of their keys.
func MayBeDense(n *plan.Aggregate) bool {
	slots := 1.0
	for _, k := range n.Keys {
		b := plan.BoundsOf(n.Input, k)
		if !b.Min.Valid || k.Type() > column.Int {
			return false
		}
		slots *= float64(uint64(b.Max.Int-b.Min.Int)) + 1
	}
	return len(n.Keys) > 0 && slots <= maxDenseWords
}

// ArraySize estimates the state of the groups of an aggregate, or of its DISTINCT tuples.
type ArraySize struct {
	Slots        float64 // 0 if the groups travel as rows
	Groups       float64
	Words, Bytes float64 // what travels for a group, beside its bit
	Counted      bool    // the merge only counts these tuples
}

// ArraySizes returns the sizes of the phases of n after UseArrays. It returns nil unless all
// DISTINCT tuples, or else the groups, travel as arrays that the rows of n can fill.
func ArraySizes(n *plan.Aggregate, domains []plan.KeyDomain) (sizes []ArraySize) {
	a, err := New(n, 1, nil)
	if err != nil {
		return nil
	}
	defer a.Release()
	a.UseArrays(domains)
	for i, of := range a.withChildren() {
		s := ArraySize{Groups: EstimateOf(of.node).Groups}
		if of.fixed != nil && fitsDense(of.fixed, of.allWords(), a.rows) {
			l := key.DenseLayout(of.fixed)
			run, _ := l.LastCodes()
			s.Slots, s.Groups = float64(l.Slots), min(s.Groups, float64(l.Slots))
			s.Counted = i > 0 && run >= minCountedRun && a.counting(&a.phases[i]) != nil
		} else if len(of.phases) == 1 {
			return nil
		}
		for _, f := range of.phases[0].accumulators {
			if f != of.rowCount || of.useRows {
				s.Words, s.Bytes = s.Words+float64(f.words()), s.Bytes+float64(float64(of.packedBits(f))/8)
			}
		}
		sizes = append(sizes, s)
	}
	return sizes
}

// packedBits estimates how many bits of f differ between the groups of a page.
func (p *program) packedBits(f accumulator) int {
	const countBits = 6
	switch f := f.(type) {
	case *countRows, *countValues:
		return countBits
	case *sumInt:
		return countBits + bits.Len64(p.magnitude(f.args[0]))
	case *extreme:
		if !p.isFloat(f.args[0]) {
			return bits.Len64(p.magnitude(f.args[0]))
		}
	case *sumFloat:
		if p.hotFloat(f) { // it has no correction
			return kernel.MaxPackedBits
		}
	}
	return 64 * f.words()
}
