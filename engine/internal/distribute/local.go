package distribute

import (
	"context"
	"errors"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// Local changes a plan so that it runs on this node alone, over this node's part of the tables.
// Each chunk belongs to one of the nodes that have it: the table's home, if there is one, or
// another that all nodes agree on. Of a join, the preserved side is restricted to this node's part,
// or else the left one. The other side stays whole, because the matches may be anywhere.
func (r *Runner) Local(ctx context.Context, n plan.Node) (plan.Node, error) {
	if s, ok := n.(*plan.Scan); ok && hasOwners(s) {
		return r.local(ctx, s)
	}
	in, whole := slices.Clone(n.Inputs()), -1
	if len(in) == 0 {
		return n, nil
	}
	if j, ok := n.(*plan.Join); ok {
		if j.KeepLeft && j.KeepRight {
			return nil, errors.New("Local: a full join has no parts, because its rows without a match need all rows of both sides")
		}
		whole = wholeSide(j)
	}
	for i := range in {
		if i == whole {
			continue
		}
		part, err := r.Local(ctx, in[i])
		if err != nil {
			return nil, err
		}
		in[i] = part
	}
	return n.WithInputs(in), nil
}

// hasOwners reports whether Local divides the chunks of a scan.
func hasOwners(s *plan.Scan) bool { return shared(s) && !s.Table.(*cluster.Table).Uncommitted() }

// Undivided says why the results of Local on all nodes do not together have each row once. It takes
// this node's result, and returns "" if they do.
func (r *Runner) Undivided(n plan.Node) string {
	if len(r.Node.Members()) < 2 {
		return ""
	}
	const allRows, ownRows = "each node gets all rows of ", " sees only the rows of this node"
	in := n.Inputs()
	switch n := n.(type) {
	case *plan.Scan:
		if _, ok := n.Table.(localTable); !ok {
			return allRows + "a file or a table that is not spread over the nodes"
		}
	case *plan.Read, *plan.Values, *plan.Working:
		return allRows + "a source that is no stored table"
	case *plan.Aggregate:
		return "an aggregate or Distinct" + ownRows
	case *plan.Window:
		return "a window" + ownRows
	case *plan.Limit:
		return "a limit" + ownRows
	case *plan.Sort:
		if n.Limit >= 0 {
			return "a limit" + ownRows
		}
	case *plan.Recursion:
		return "a recursion" + ownRows
	case *plan.Join:
		in = in[1-wholeSide(n):][:1]
	}
	for _, input := range in {
		if why := r.Undivided(input); why != "" {
			return why
		}
	}
	return ""
}

// wholeSide returns the input of a join that Local does not restrict.
func wholeSide(j *plan.Join) int {
	if j.KeepRight {
		return 0
	}
	return 1
}

// OnThisNode returns t as a table that this node scans by itself, wherever its chunks are.
func OnThisNode(t *cluster.Table) plan.Table { return localTable{t} }

// localTable is a table of which this node reads its own part only. Split does not cut plans over
// it.
type localTable struct{ *cluster.Table }

// local returns a scan of the chunks that belong to this node.
func (r *Runner) local(ctx context.Context, s *plan.Scan) (*plan.Scan, error) {
	t := s.Table.(*cluster.Table)
	holders, err := t.Holders(ctx)
	if err != nil {
		return nil, err
	}
	local := *s
	local.Table, local.Chunks = localTable{t}, []int{}
	owners := ownersOf(holders, t.Home())
	for _, c := range s.ChunkList() {
		if len(holders[c]) == 0 {
			return nil, errNoHolder(t, c)
		}
		if owners[c] == r.Node.ID() {
			local.Chunks = append(local.Chunks, c)
		}
	}
	return &local, nil
}

// ownersOf returns one of the holders of each chunk: home, or else the one with the fewest of the
// chunks before it. So appended chunks change no owner.
func ownersOf(holders [][]cluster.Member, home string) []string {
	owners, owned := make([]string, len(holders)), map[string]int{}
	for c, members := range holders {
		var ids []string
		for _, m := range members {
			ids = append(ids, m.ID)
		}
		slices.Sort(ids)
		switch {
		case len(ids) == 0:
		case slices.Contains(ids, home):
			owners[c] = home
		default:
			owners[c] = slices.MinFunc(ids, func(a, b string) int { return owned[a] - owned[b] })
		}
		owned[owners[c]]++
	}
	return owners
}
