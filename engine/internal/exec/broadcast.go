package exec

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/join"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// resolveFragment returns a fragment as it is sent to the data nodes: with the rows of each
// plan.Broadcast, and with the runtime filters of its scan.
func (q *query) resolveFragment(n plan.Node) (plan.Node, error) {
	switch n := n.(type) {
	case *plan.Scan:
		return q.withRuntimeFilters(n), nil
	case *plan.Join:
		kept, passing := join.Sides(n)
		if _, ok := kept.(*plan.Broadcast); !ok {
			break // both sides are shuffled
		}
		broadcast, err := q.runBroadcast(n)
		if err != nil {
			return nil, err
		}
		in, err := q.resolveFragment(passing)
		if n.BuildLeft {
			return n.WithInputs([]plan.Node{broadcast, in}), err
		}
		return n.WithInputs([]plan.Node{in, broadcast}), err
	}
	ins := slices.Clone(n.Inputs())
	for i, in := range ins {
		var err error
		if ins[i], err = q.resolveFragment(in); err != nil {
			return nil, err
		}
	}
	return n.WithInputs(ins), nil
}

// runBroadcast runs the side of n that is a plan.Broadcast, and returns it with its rows.
func (q *query) runBroadcast(n *plan.Join) (*plan.Broadcast, error) {
	memory := q.memory(n)
	j := join.New(n, q.threads, memory)
	defer j.Release()
	kept, passing := join.Sides(n)
	if err := q.feed(kept, q.observe(kept, n, buildSink{j: j})); err != nil {
		return nil, err
	}
	q.addRuntimeFilters(j, kept, passing, memory) // until the end of the query
	rows, _ := j.Needed()
	s := *kept.(*plan.Broadcast)
	s.Input, s.Count = nil, rows.Len()
	size := int64(0)
	for i, f := range s.Schema {
		a, _, _, encoded := rows.Array(i)
		if !encoded || f.Type == column.String {
			a = coded(rows.Col(i)).Encode()
		}
		if a.Dict != nil {
			_, text := a.Dict.Text()
			size += int64(len(text))
		}
		s.Columns, size = append(s.Columns, a), size+a.Size()
	}
	return &s, memory.Grow(2*size, "a join") // the rows, and the fragment with them
}

// coded returns v, which has STRINGs, with a dictionary of only these.
func coded(v *vector.Vec) *vector.Vec {
	numbers, strs := map[string]uint32{}, []string{}
	c := &vector.Vec{Type: v.Type, Null: v.Null}
	for _, s := range v.Strings() {
		n, ok := numbers[s]
		if !ok {
			n = uint32(len(strs))
			numbers[s], strs = n, append(strs, s)
		}
		c.Code = append(c.Code, n)
	}
	c.Dict = column.NewDict(strs)
	return c
}

// broadcast is the source of a plan.Broadcast that has its rows.
type broadcast struct{ *plan.Broadcast }

func (s broadcast) morsels() int { return (s.Count + morselRows - 1) / morselRows }

func (s broadcast) read(_ context.Context, _, m int, push func(*vector.Batch) error) error {
	run := WindowRun(0, s.Columns, m*morselRows, min(morselRows, s.Count-m*morselRows))
	return run.Read(push)
}
