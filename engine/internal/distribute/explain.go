package distribute

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/plan"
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
	for _, p := range parts {
		name := p.node.String()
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
	slices.SortFunc(all, func(a, b nodeTotal) int { return strings.Compare(a.node, b.node) })
	return all
}

// Trace runs fragments as a Runner does, and records where they run, for EXPLAIN.
type Trace struct{ distributor }

// Trace returns a Trace for one plan.
func (r *Runner) Trace() Trace { return Trace{distributor{r, map[*plan.Remote]*fragmentRun{}}} }

// Planned returns where a fragment would run. It does not encode the fragment, which is not
// possible while it waits for the result of a step.
func (t Trace) Planned(ctx context.Context, n *plan.Remote) (string, error) {
	if _, err := t.units(ctx, n, n.Fragment, nil, nil, math.MaxInt); err != nil {
		return "", err
	}
	return t.runs[n].places(), nil
}

// Ran returns where a fragment has run, or "" if it has not.
func (t Trace) Ran(n *plan.Remote) string {
	if r := t.runs[n]; r != nil {
		return r.outcome()
	}
	return ""
}

// places returns the nodes that are planned for a fragment.
func (r *fragmentRun) places() string {
	parts := make([]doneUnit, len(r.planned))
	for i, p := range r.planned {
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
