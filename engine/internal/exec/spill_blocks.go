package exec

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// A join without keys has nothing to partition both sides by. So it cuts one side into blocks that
// fit in memory, and probes each with all of the other side. That must be the side whose rows need
// to know whether they have a match.

// spillsByBlocks reports whether n is such a join.
func spillsByBlocks(n *plan.Join) bool {
	return keysOf(n) == nil && n.On != nil && n.Test == nil && !plan.VariesPerRow(n.On) && plan.WidthOf(n.Left) > 0 && plan.WidthOf(n.Right) > 0
}

// partitionJoin writes both sides of n to disk, and returns a plan for its rows.
func (p *spiller) partitionJoin(n *plan.Join, ordered bool) (plan.Node, error) {
	if keysOf(n) != nil && ordered {
		return p.byKeys(n, true)
	} else if keysOf(n) != nil {
		return p.inAnyOrder(n, false)
	}
	j := *n
	j.BuildLeft = n.Kind != plan.Inner || n.KeepLeft || n.BuildLeft && !n.KeepRight
	j.KeepRight = n.KeepRight && !j.BuildLeft
	left, err := p.writeBlocks(n.Left, j.BuildLeft)
	if err != nil {
		return nil, err
	}
	right, err := p.writeBlocks(n.Right, !j.BuildLeft)
	if err != nil {
		return nil, err
	}
	all := &plan.Union{}
	for _, j.Left = range left {
		for _, j.Right = range right {
			all.Ins = append(all.Ins, blockJoins(j)...)
		}
	}
	if n.KeepRight && n.KeepLeft {
		j.Left = &plan.Union{Ins: left}
		all.Ins = append(all.Ins, optimize.UnmatchedRight(&j, n.On))
	}
	return p.counted(all), nil
}

// writeBlocks writes the rows of in to disk, and cuts them into blocks if they are a build side.
func (p *spiller) writeBlocks(in plan.Node, build bool) ([]plan.Node, error) {
	blocks := 1
	if build {
		const indexBytes, columnBytes, fewest = 100, 24, 4
		bytes := float64(optimize.Rows(in) * float64(indexBytes+columnBytes*len(in.Fields())))
		blocks = int(min(max(2*bytes/float64(p.opt.Memory.available()), fewest), float64(p.parts)))
	}
	inTurn := func(*Memory) router {
		next := 0
		return func(_ []*vector.Vec, parts []uint8) error {
			for i := range parts {
				parts[i] = uint8((next + i) % blocks)
			}
			next += len(parts)
			return nil
		}
	}
	rows, err := p.write(in, routing{nil, blocks, inTurn}, false)
	if err != nil {
		return nil, err
	}
	return rows.each(), nil
}

// blockJoins returns plans for the rows of j, also if its kind cannot have BuildLeft.
func blockJoins(j plan.Join) []plan.Node {
	cols, names := plan.ColumnsOf(&j), plan.NamesOf(&j)
	switch {
	case j.Kind == plan.Mark:
		semi, anti := j, j
		semi.Kind, anti.Kind = plan.Semi, plan.Anti
		return []plan.Node{withFlag(&semi, j.Name, true), withFlag(&anti, j.Name, false)}
	case j.Kind == plan.Single && !j.KeepLeft:
		j.KeepLeft, j.Right = true, withFlag(j.Right, "match", true)
		matched := &plan.Filter{Input: &j, Cond: plan.ColumnsOf(&j)[len(cols)]}
		return []plan.Node{&plan.Project{Input: matched, Exprs: cols, Names: names}}
	}
	return []plan.Node{&j}
}

// withFlag returns n with a constant BOOL as a further column.
func withFlag(n plan.Node, name string, value bool) plan.Node {
	return &plan.Project{Input: n, Exprs: append(plan.ColumnsOf(n), &plan.Const{Value: column.BoolValue(value)}), Names: append(plan.NamesOf(n), name)}
}
