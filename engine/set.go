package engine

import (
	"context"
	"errors"
	"fmt"
	"iter"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/goapi/frame"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/set"
)

// Set is a set of INTs, of any size: millions of members are a compressed bitmap. It is the right
// side of IN in a DataFrame (Expr.InSet) and in SQL (Query(ctx, "… WHERE author IN ?", s)), and
// is sent to the nodes that have the data. It must not change while a query that has it runs. The
// zero Set is empty.
type Set set.Set

// SetOf returns the set of some numbers.
func SetOf(members ...int64) *Set { return (*Set)(set.Of(members...)) }

func (s *Set) set() *set.Set { return (*set.Set)(s) }

// Add puts x into the set.
func (s *Set) Add(x int64) { s.set().Add(x) }

// Has reports whether x is in the set.
func (s *Set) Has(x int64) bool { return s.set().Has(x) }

// Len returns the number of members.
func (s *Set) Len() int64 { return s.set().Len() }

// All iterates over the members, smallest first.
func (s *Set) All() iter.Seq[int64] { return s.set().All() }

// Or adds the members of o.
func (s *Set) Or(o *Set) { s.set().Or(o.set()) }

// And drops the members that o does not have.
func (s *Set) And(o *Set) { s.set().And(o.set()) }

// AndNot drops the members of o.
func (s *Set) AndNot(o *Set) { s.set().AndNot(o.set()) }

// Equal reports whether both sets have the same members.
func (s *Set) Equal(o *Set) bool { return s.set().Equal(o.set()) }

// Clone returns a set with the same members.
func (s *Set) Clone() *Set { return (*Set)(s.set().Clone()) }

// MarshalBinary returns the set in the portable form of a 64-bit roaring bitmap.
func (s *Set) MarshalBinary() ([]byte, error) { return s.set().MarshalBinary() }

// UnmarshalBinary reads what MarshalBinary has written.
func (s *Set) UnmarshalBinary(b []byte) error { return s.set().UnmarshalBinary(b) }

// InSet is e IN s, for an INT or BOOL e; NULL where e is.
func (e Expr) InSet(s *Set) Expr {
	if s == nil {
		return Expr{frame.Invalid(errors.New("InSet: there is no set"))}
	}
	return e.In(s)
}

// CollectSet runs the pipeline and returns the distinct values of an INT or BOOL column, without
// NULL. Like a Fold it runs on the nodes that have the data.
func (d *DataFrame) CollectSet(ctx context.Context, name string) (*Set, error) {
	c, err := collectSets.run(ctx, d.Select(Col(name)), func(n plan.Node) (*bounds, error) {
		at := &bounds{0, 1}
		if t := n.Fields()[0].Type; t == Int {
			at.Lo, at.Hi = exec.IntBounds(n)
		} else if t != Bool {
			return nil, fmt.Errorf("CollectSet: %s is %s, and a set is of INTs", name, t)
		}
		return at, nil
	})
	if err != nil {
		return nil, err
	}
	return (*Set)(c.union()), nil
}

// bounds are those that most numbers lie between; none are known where Lo > Hi.
type bounds struct{ Lo, Hi int64 }

// collected is what a worker has collected, or several, or a node.
type collected struct {
	collectors []*set.Collector
	set        *set.Set
}

// collectSetName is the name of the only built-in fold. Nodes of different builds run it for each
// other, so its argument and its result belong to the protocol.
const collectSetName = "engine.CollectSet"

var collectSets = RegisterFold(collectSetName, func(at *bounds) (Fold[*collected], error) {
	return Fold[*collected]{
		Start: func() *collected {
			return &collected{collectors: []*set.Collector{set.NewCollector(at.Lo, at.Hi)}}
		},
		Step: func(c *collected, rows Batch) (*collected, error) {
			ints := rows.rows
			if rows.use.Columns[0].Type == Bool {
				ints = vector.NewBatch(rows.Len(), []*vector.Vec{rows.column(0, Int)})
			}
			exec.CollectInts(c.collectors[0], ints, 0)
			return c, nil
		},
		Merge: func(a, b *collected) (*collected, error) {
			a.collectors = append(a.collectors, b.collectors...)
			if a.set == nil {
				a.set = b.set
			} else if b.set != nil {
				a.set.Or(b.set)
			}
			return a, nil
		},
		Encode: func(c *collected) ([]byte, error) { return c.union().MarshalBinary() },
		Decode: func(b []byte) (*collected, error) {
			c := &collected{set: &set.Set{}}
			return c, c.set.UnmarshalBinary(b)
		},
	}, nil
})

// union returns all that was collected. c is not to be used any more.
func (c *collected) union() *set.Set {
	s := set.Union(c.collectors...)
	if c.set != nil {
		s.Or(c.set)
	}
	return s
}
