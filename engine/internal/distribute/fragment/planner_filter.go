package fragment

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
)

// maxSelectivity is the largest fraction of a column's values that a worthwhile filter lets pass.
const maxSelectivity = 0.7

// keyFilter says that a join drops the rows of a scan that have none of its build keys in a column.
// The join makes a runtime filter itself if it is in the same stage as the scan. An earlier stage
// gets the keys by a broadcast, if that costs less than it saves.
type keyFilter struct {
	scan        *plan.Scan
	column      int
	join        *joiner
	key         *plan.Column // a column of the build rows
	selectivity float64
	applied     bool
}

// addKeyFilters notes the filters of the join for the scans of its probe side, and returns them.
func (j *joiner) addKeyFilters(probe plan.Node) (added []*keyFilter) {
	for i := 0; i < len(j.buildKeys) && !j.node.PreservesProbe(); i++ {
		key, _ := j.buildKeys[i].(*plan.Column)
		to, _ := j.probeKeys[i].(*plan.Column)
		if key == nil || to == nil || j.nullSafe[i] || key.T != column.Int && key.T != column.String {
			continue
		}
		optimize.PushRuntimeFilter(probe, to.Index, func(s *plan.Scan, col int) {
			k := &keyFilter{scan: s, column: col, join: j, key: key}
			k.estimate()
			if j.prefer(k.selectivity <= maxSelectivity && j.build.rows()*costPerKey < float64(s.Rows())/j.nodes*(1-k.selectivity)*costPerRow) {
				j.filters[s], added = append(j.filters[s], k), append(added, k)
			}
		})
	}
	return added
}

// estimate sets the selectivity of k from what is known of the build rows.
func (k *keyFilter) estimate() {
	build := k.join.build
	values := max(min(build.rows(), optimize.Distinct(build.node, k.key)), 1)
	k.selectivity = min(values/optimize.Distinct(k.scan, plan.ColumnsOf(k.scan)[k.column]), 1)
}

// flow estimates the rows that f returns if it runs now, with its key filters.
func (p *planner) flow(f pending) float64 {
	rows := f.rows()
	for _, s := range plan.Leaves[*plan.Scan](f.node) {
		least := 1.0 // filters on several columns are rarely independent
		for _, k := range p.filters[s] {
			least = min(least, k.selectivity)
		}
		rows *= least
	}
	return rows
}

// withKeyFilters returns the plan of f with the key filters of its scans.
func (p *planner) withKeyFilters(f pending) plan.Node {
	if !f.spread {
		return f.node
	}
	return plan.Transform(f.node, func(n plan.Node) plan.Node {
		s, _ := n.(*plan.Scan)
		for _, k := range p.filters[s] {
			k.applied = true
			keys := k.allKeys()
			on, err := plan.NewCall("=", &plan.Column{Index: k.column, Name: s.Fields()[k.column].Name, T: k.key.T},
				&plan.Column{Index: len(s.Cols), Name: k.key.Name, T: k.key.T})
			p.fail(err)
			n = &plan.Join{Kind: plan.Semi, Left: n, Right: keys, On: on, OnlyFilters: true}
		}
		return n
	})
}

// allKeys returns a plan that has the keys on each node.
func (k *keyFilter) allKeys() plan.Node {
	j := k.join
	j.measureBuild()
	project := func(in plan.Node) plan.Node {
		return &plan.Project{Input: in, Exprs: []plan.Expr{k.key}, Names: []string{k.key.Name}}
	}
	switch {
	case j.replicated:
		return project(j.replicate(j.build.node).node)
	case !j.prefer(j.build.rows()*(moveCost(j.build.node)-moveCost(project(j.build.node))) > costPerStage):
		return project(readAll(again(j.build), "Broadcast"))
	}
	return readAll(j.materialize(pending{node: project(again(j.build).node), spread: true, rows: j.build.rows}, need{}), "Broadcast")
}
