package distribute

import (
	"context"
	"slices"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// silentNodes returns the ids of the members that have stopped answering.
func (r *Runner) silentNodes() map[string]bool {
	ids := map[string]bool{}
	for id := range r.Node.Liveness().Silent() {
		ids[id] = true
	}
	return ids
}

// without returns a copy of nodes without those that have some ids.
func without(nodes []cluster.Member, ids map[string]bool) []cluster.Member {
	return slices.DeleteFunc(slices.Clone(nodes), func(m cluster.Member) bool { return ids[m.ID] })
}

// isRepeatable reports whether nobody can notice if n runs twice.
func isRepeatable(n plan.Node) bool { return !slices.ContainsFunc(operators(n), hasEffects) }

// hasEffects reports whether an operator reads a stream, draws random values or runs a user's code.
func hasEffects(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Read:
		return true
	case *plan.Partial:
		return hasEffects(n.Aggregate)
	case *plan.Top:
		return hasEffects(&plan.Sort{Input: n.Input, Keys: n.Keys})
	}
	return plan.RunsUserCode(n) || slices.ContainsFunc(plan.Exprs(n), plan.VariesPerRow)
}

// outlasts reports whether a silence is long enough to discard the work since some time.
func outlasts(silence time.Duration, began time.Time) bool { return silence >= time.Since(began)/8 }

// watch calls f, which waits for other nodes. It returns a liveness.Error if the query should start
// again without one of them.
func (q *query) watch(f func(context.Context) error) error {
	return q.runner.Node.Liveness().Watch(q.ctx, q.givesUp, f)
}

// givesUp is the liveness.Policy of a query.
func (q *query) givesUp(id string, silence time.Duration) bool {
	node := q.number(id)
	if q.patient || node < 0 || !outlasts(silence, q.began) {
		return false
	}
	involved := false
	for _, s := range q.stages {
		if !isRepeatable(s.Plan) { // that of a deferred table
			return false
		}
		for scan, chunks := range s.Chunks {
			if !q.tables[idOf(scan)].canReplace(part{q.nodes[node], chunks[node]}) {
				return false
			}
		}
		involved = involved || s.asked[node].Load()
	}
	return involved
}

// watch calls f, which runs a part of n. It returns a liveness.Error if other replicas should.
func (r *replicas) watch(ctx context.Context, n plan.Node, p part, f func(context.Context) error) error {
	if n == nil || p.node.ID == r.node.ID() {
		return f(ctx)
	}
	began := time.Now()
	return r.node.Liveness().Watch(ctx, func(id string, silence time.Duration) bool {
		isLate := id == p.node.ID && outlasts(silence, began)
		return isLate && isRepeatable(n) && r.canReplace(p)
	}, f)
}

// canReplace reports whether other nodes that answer can read all chunks of a part.
func (r *replicas) canReplace(p part) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if _, ok := r.table.(File); ok {
		return r.lost[r.node.ID()] == nil
	}
	answers := func(m cluster.Member) bool { return m.ID != p.node.ID && r.lost[m.ID] == nil && !r.silent[m.ID] }
	return !slices.ContainsFunc(p.chunks, func(c int) bool { return !slices.ContainsFunc(r.holders[c], answers) })
}

// preferAnswering returns those of some nodes that are not silent, or else all. r.mu must be held.
func (r *replicas) preferAnswering(nodes []cluster.Member) []cluster.Member {
	if answering := without(nodes, r.silent); len(answering) > 0 {
		return answering
	}
	return nodes
}
