package exec

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/engine/internal/exec/window"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// window returns the plan for all spill partitions of n. If a window partition is too large, the
// rows are sorted and written to disk, and the calls read them from there.
func (p *spiller) window(n *plan.Window) (plan.Node, error) {
	width := len(n.Input.Fields())
	streams := window.Streams(n) && (keysOf(n) == nil || p.skewed() || width == 0)
	if !streams && p.prefix == 0 {
		return p.inAnyOrder(n, true)
	}
	run := p.stream
	if !streams {
		run = func(n plan.Node) (plan.Node, error) { return p.byKeys(n, true) }
	}
	all, err := run(n.WithInputs([]plan.Node{number(n.Input)}))
	if err != nil {
		return nil, err
	}
	cols := plan.ColumnsOf(all)
	own := slices.Concat(cols[:width], cols[len(cols)-len(n.Calls):])
	if p.prefix == 0 {
		return &plan.Project{Input: all, Exprs: own, Names: plan.NamesOf(n)}, nil
	}
	return p.sorted(all, own, cols[width:width+1], 0, total(p.spools[0]))
}

// stream returns a plan with the rows of a window in the order of its partitions. It has further
// columns before those of the calls.
func (p *spiller) stream(n plan.Node) (plan.Node, error) {
	n, columns := plan.OverColumns(n, plan.ColumnsOf(n.Inputs()[0]))
	w, in := n.(*plan.Window), plan.Node(columns)
	if keys := slices.Concat(plan.Ascending(w.Partition), w.Order, w.Ties); keys != nil {
		in = &plan.Sort{Input: in, Keys: keys, Limit: -1}
	}
	defer func(buffer int64) { p.buffer = buffer }(p.buffer)
	p.buffer = min(p.buffer/4, 2*blockSize) // each call keeps some blocks in memory
	whole, err := p.writeWhole(in, true)
	if err != nil {
		return nil, err
	}
	return streamed{w.WithInputs([]plan.Node{whole}).(*plan.Window)}, nil
}

// streamed is a window whose input is a spill partition with its sorted rows.
type streamed struct{ *plan.Window }

func (n streamed) feed(q *query, s sink) error {
	return q.run(n, streamSource{n.Window, q.partitionOf(n.Input), q.opt.Memory}, s)
}

type streamSource struct {
	node   *plan.Window
	rows   *partition
	memory *Memory
}

func (streamSource) morsels() int { return 1 }

func (s streamSource) read(ctx context.Context, _, _ int, push func(*vector.Batch) error) error {
	memory := s.memory.child()
	defer memory.close()
	return window.Stream(ctx, s.node, s.rows.Spool, memory, push)
}
