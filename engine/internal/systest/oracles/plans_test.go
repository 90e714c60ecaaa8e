package oracles

import (
	"math"
	"math/rand/v2"
	"testing"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// TestEveryPlanGivesTheSameAnswer runs each random query by several plans: with the joins in a
// random order, with either side in memory, without keys, with and without conditions from joins on
// scans, in batches of few rows, and with all rows on disk.
func TestEveryPlanGivesTheSameAnswer(t *testing.T) {
	t.Parallel()
	s := newSeveral(t)
	for name, nodes := range map[string][]*Engine{"one node": {OpenEngine(t, Options{Threads: 3})}, "2 nodes": OpenNodes(t, 2, 1, Options{Threads: 2})} {
		ForcePlans(nodes)
		Core(nodes[0]).ChunkRows = 7
		s.load(nodes[0])
		s.run(func(q naiveQuery) {
			for trial := range uint64(4) {
				latest := vary(nodes, rand.New(rand.NewPCG(*seed, trial)))
				if err := checkQuery(t, nodes[0], q); err != nil {
					t.Errorf("%s, trial %d: %s\n%v\n%s", name, trial, q.sql, err, *latest)
					return
				}
			}
		})
	}
}

// vary makes nodes choose other plans, and run them in another way. It returns the latest plan.
func vary(nodes []*Engine, r *rand.Rand) *string {
	latest := ""
	keys := r.IntN(3) > 0
	trial := exec.Trial{BatchRows: []int{1, 3, 0}[r.IntN(3)], Useful: []float64{1e-9, 1e9, 0}[r.IntN(3)], Spill: []int{0, 0, 0, 0, 1, 2}[r.IntN(6)]}
	if trial.Spill == 0 {
		trial.Gradual = []int64{0, 1, 20 << 10}[r.IntN(3)]
	}
	for _, e := range nodes {
		Core(e).Trial = trial
		Core(e).Optimize = func(n plan.Node) plan.Node {
			n = plan.Transform(n, filtered)
			// Wrong estimates lead to any order of the joins.
			n = optimize.OptimizeWith(n, optimize.Options{Distort: func(rows float64) float64 { return rows * math.Exp(20*r.Float64()-10) }})
			n = plan.Transform(n, func(n plan.Node) plan.Node {
				j, ok := n.(*plan.Join)
				if !ok {
					return n
				}
				c := *j
				if j.Kind != plan.Mark && j.Kind != plan.Single {
					c.BuildLeft = r.IntN(2) == 0
				}
				if !keys {
					c.On = withoutKeys(j.On)
				}
				return &c
			})
			latest = plan.Format(n)
			return n
		}
	}
	return &latest
}

// filtered gives a scan a condition that is true for all rows, since the optimizer takes samples
// only if there is one.
func filtered(n plan.Node) plan.Node {
	s, ok := n.(*plan.Scan)
	if !ok {
		return n
	}
	x := plan.ColumnsOf(s)[0]
	return optimize.Narrow(s, plan.Or(&plan.IsNull{X: x}, &plan.IsNull{X: x, Negate: true}))
}

// withoutKeys returns a condition that is the same as on, but in which a join finds no keys.
func withoutKeys(on plan.Expr) plan.Expr {
	if on == nil {
		return nil
	}
	return &plan.Not{X: &plan.Not{X: on}}
}
