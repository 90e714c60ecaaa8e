package distribute

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/eau2db/eau2/engine/internal/distribute/fragment"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/sorting"
)

// nodeTotal adds up the parts of a fragment that one node ran.
type nodeTotal struct {
	node        string
	parts       int
	chunks      int
	rows, bytes int64
	failures    int // parts that failed on the node
}

// totalsOf returns the totals of all nodes that ran parts.
func totalsOf(parts []doneUnit) []nodeTotal {
	var all []nodeTotal
	firstID, isShared := map[string]string{}, map[string]bool{} // by name
	for _, p := range parts {
		firstID[p.node.Name] = cmp.Or(firstID[p.node.Name], p.node.ID)
		isShared[p.node.Name] = isShared[p.node.Name] || firstID[p.node.Name] != p.node.ID
	}
	for _, p := range parts {
		name := p.node.String()
		if isShared[p.node.Name] { // as nodes on one host are by default
			name += " at " + p.node.Addr
		}
		i := slices.IndexFunc(all, func(s nodeTotal) bool { return s.node == name })
		if i < 0 {
			i = len(all)
			all = append(all, nodeTotal{node: name})
		}
		s := &all[i]
		if p.failed {
			s.failures++
			continue
		}
		s.parts++
		s.chunks += len(p.chunks)
		s.rows += p.rows
		s.bytes += p.bytes
	}
	sorting.Sort(all, func(a, b nodeTotal) int { return strings.Compare(a.node, b.node) })
	return all
}

// Trace runs one plan as a Runner does, and records where its parts run, for EXPLAIN.
type Trace struct {
	*distributor
	// Plan is what the coordinator has run, or would. Its Exchanges lead to the stages. It is nil if
	// the plan was not distributed.
	Plan plan.Node

	mu     sync.Mutex
	runs   map[*plan.Remote]*fragmentRun
	stages []*stageRun
}

// Trace returns a Trace for one plan.
func (r *Runner) Trace() *Trace {
	t := &Trace{runs: map[*plan.Remote]*fragmentRun{}}
	t.distributor = &distributor{runner: r, trace: t}
	return t
}

func (t *Trace) addRun(n *plan.Remote, r *fragmentRun) {
	if t != nil {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.runs[n] = r
	}
}

// Estimate sets Plan to what would run for n if the estimates of its rows were right.
func (t *Trace) Estimate(ctx context.Context, n plan.Node) (err error) {
	if members := t.runner.Node.Members(); len(members) > 1 {
		q := t.newQuery(ctx, t.runner.workerOptions(ctx))
		q.dry, q.nodes = true, members
		t.Plan, err = fragment.Split(n, q.options())
		t.stages = q.stages
	}
	return err
}

// Planned returns where n would run, if it reads the rows of other nodes. It encodes nothing, which
// is not possible while a fragment waits for the result of a step.
func (t *Trace) Planned(ctx context.Context, n plan.Node) (string, error) {
	switch n := n.(type) {
	case *plan.Exchange:
		if !n.Shows() {
			return t.Ran(n), nil
		}
		s := t.stages[n.Stage-1]
		return fmt.Sprintf("; stage %d%s", s.Number, places(s.parts)), nil
	case *plan.Remote:
		if _, err := t.units(ctx, n, &fragmentRun{node: n.Fragment}, math.MaxInt); err != nil {
			return "", err
		}
		return places(t.runs[n].planned), nil
	}
	return "", nil
}

// Ran returns what other nodes have done for n, or "".
func (t *Trace) Ran(n plan.Node) string {
	switch n := n.(type) {
	case *plan.Exchange:
		if !n.Shows() {
			return fmt.Sprint(" from stage ", n.Stage)
		}
		return t.stages[n.Stage-1].outcome()
	case *plan.Remote:
		if r := t.runs[n]; r != nil {
			return r.outcome()
		}
	}
	return ""
}

// outcome returns the size and the cost of a stage.
func (s *stageRun) outcome() string {
	var longest, all time.Duration
	var spilled int64
	times, moved := map[int]time.Duration{}, 0
	for _, p := range s.runs {
		times[p.node] += p.reply.CPU
		longest, all, spilled = max(longest, times[p.node]), all+p.reply.CPU, spilled+p.reply.Spilled
		if p.output != "" {
			moved += len(p.chunks)
		}
	}
	nodes := len(times)
	most := ""
	if s.HasKeys() && s.Parts != nil {
		most = fmt.Sprintf(", %d for one node", slices.Max(s.Parts))
	}
	text := fmt.Sprintf("; stage %d: %s%s, %d bytes sent, %.1f ms on the busiest of %s, %.1f ms on all", s.Number,
		plan.Plural(s.Rows, "row"), most, s.sent.Load(), longest.Seconds()*1e3, plan.Plural(int64(nodes), "node"), all.Seconds()*1e3)
	if moved > 0 {
		text += fmt.Sprintf(", %s handed over", plan.Plural(int64(moved), "chunk"))
	}
	if spilled > 0 {
		text += fmt.Sprintf(", %.1f MB to disk", float64(spilled)/1e6)
	}
	return text
}

// operatorStats are the statistics of an operator on a worker.
type operatorStats struct{ Rows, Busy, Memory, Spilled int64 }

// operators returns n and all operators below it in its stage.
func operators(n plan.Node) []plan.Node {
	all := []plan.Node{n}
	for _, in := range n.Inputs() {
		all = append(all, operators(in)...)
	}
	return all
}

// statsOf returns the statistics of the operators of n.
func statsOf(stats *exec.Stats, n plan.Node) (all []operatorStats) {
	for _, n := range operators(n) {
		s := stats.Node(n)
		all = append(all, operatorStats{s.Rows.Load(), s.Busy.Load(), s.Memory.Load(), s.Spilled.Load()})
	}
	return all
}

// addStats adds the result of statsOf on one node to the statistics of all. Memory is that of the
// node that needs most.
func addStats(stats *exec.Stats, n plan.Node, of []operatorStats) {
	for i, n := range operators(n) {
		s := stats.Node(n)
		if i < len(of) {
			s.Rows.Add(of[i].Rows)
			s.Busy.Add(of[i].Busy)
			s.Spilled.Add(of[i].Spilled)
			s.Memory.Store(max(s.Memory.Load(), of[i].Memory))
		}
	}
}

// places returns the nodes that are planned for some parts.
func places(planned []part) string {
	parts := make([]doneUnit, len(planned))
	for i, p := range planned {
		parts[i].part = p
	}
	var b strings.Builder
	for _, s := range totalsOf(parts) {
		fmt.Fprintf(&b, "; %s: %s", s.node, plan.Plural(int64(s.chunks), "chunk"))
	}
	return b.String()
}

// outcome returns the nodes that ran a fragment, and what each has done.
func (r *fragmentRun) outcome() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	var b strings.Builder
	for _, s := range totalsOf(r.done) {
		fmt.Fprintf(&b, "; %s: %s, %s, %d bytes sent", s.node, plan.Plural(int64(s.chunks), "chunk"), plan.Plural(s.rows, "row"), s.bytes)
		if s.failures > 0 {
			fmt.Fprintf(&b, ", %s failed and ran elsewhere", plan.Plural(int64(s.failures), "part"))
		}
	}
	return b.String()
}
