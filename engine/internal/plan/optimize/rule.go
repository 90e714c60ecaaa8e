package optimize

import "github.com/eau2db/eau2/engine/internal/plan"

// Optimize returns a faster plan with the same result. It reads statistics but no data. It
// simplifies expressions, moves filters to the scans, chooses the order of joins, skips chunks that
// the statistics exclude, merges projections, turns ORDER BY with LIMIT into top-k, removes unused
// columns, and computes aggregates from statistics if possible.
func Optimize(n plan.Node) plan.Node { return OptimizeWith(n, Options{}) }

// Options let the optimizer read some data. The zero value reads none.
type Options struct {
	Sample Sampler
	// Together, if not nil, calls sample in parallel for scans of files. It may leave some out.
	Together func(scans []*plan.Scan, sample func(i int))
	// Read runs the plans that find unique columns and frequent values. The same plan gives the
	// same rows each time, so it may cache them.
	Read Reader
	// KeepsGroups says that the caller passes the result to Tiebreakers, which must see its
	// aggregates.
	KeepsGroups bool

	// The other fields are for tests.

	// Distort changes each estimate, so that any valid plan may be chosen.
	Distort func(rows float64) float64
	// Skip names a rule to leave out. Subqueries that remain in expressions get all rules.
	Skip string
}

// Sampler estimates the selectivity of a scan's filter from a sample of its rows. It returns false
// if it cannot tell.
type Sampler func(*plan.Scan) (part float64, ok bool)

// OptimizeWith is Optimize with options.
func OptimizeWith(n plan.Node, o Options) plan.Node {
	e := newEstimator(o)
	for _, r := range rules {
		if r.name != o.Skip {
			n = r.apply(e, n)
		}
	}
	return n
}

// rule is a step of the optimizer.
type rule struct {
	name  string
	apply func(*estimator, plan.Node) plan.Node
}

// rules has the steps of the optimizer, in their order. init sets it, because the first one refers
// to Optimize.
var rules []rule

func init() {
	plain := func(f func(plan.Node) plan.Node) func(*estimator, plan.Node) plan.Node {
		return func(_ *estimator, n plan.Node) plan.Node { return f(n) }
	}
	everywhere := func(f func(plan.Node) plan.Node) func(*estimator, plan.Node) plan.Node {
		return func(_ *estimator, n plan.Node) plan.Node { return plan.Transform(n, f) }
	}
	estimated := func(f func(*estimator, plan.Node) plan.Node) func(*estimator, plan.Node) plan.Node {
		return func(e *estimator, n plan.Node) plan.Node {
			return plan.Transform(n, func(n plan.Node) plan.Node { return f(e, n) })
		}
	}
	rules = []rule{
		{"optimize subqueries", plain(optimizeSubqueries)},
		{"drop skips", everywhere(dropSkips)},
		{"count dates", everywhere(countDates)},
		{"split struct keys", everywhere(splitStructKeys)},
		{"use leaves", plain(UseLeaves)},
		{"use units", plain(unitsLeaves.useWords)},
		{"use scales", plain(UseScales)},
		{"simplify", plain(SimplifyAll)},
		{"push filters", plain(PushFilters)},
		{"window to join", estimated((*estimator).windowToJoin)},
		{"push limits", plain(PushLimits)},
		{"drop unread joins", (*estimator).dropUnreadJoins},
		{"join on elements", estimated((*estimator).joinOnElements)},
		{"push top-k", estimated((*estimator).pushTopK)},
		{"reduce by top-k", everywhere(reduceByTopK)},
		{"order joins", (*estimator).orderJoins},
		{"prune ASOF rows", estimated((*estimator).pruneAsOf)},
		{"reduce groups", estimated((*estimator).reduceGroups)},
		{"split disjunctions", estimated((*estimator).splitDisjunction)},
		{"join distinct values", (*estimator).joinDistinctValues},
		{"merge projects", plain(MergeProjects)},
		{"round once", plain(RoundOnce)},
		{"aggregate eagerly", estimated((*estimator).aggregateEagerly)},
		{"drop unique groups", (*estimator).dropUniqueGroups},
		{"merge ungrouped projects", plain(MergeProjects)},
		{"push top-k of groups", estimated((*estimator).pushTopK)},
		{"reduce aggregates", plain(ReduceAggregates)},
		{"split sums", plain(intSums.useWords)},
		{"push new limits", plain(PushLimits)},
		{"prune chunks", plain(PruneChunks)},
		{"drop empty", plain(DropEmpty)},
		{"precompute", estimated((*estimator).precompute)},
		{"reuse Go calls", plain(reuseGoCalls)},
		{"prune columns", plain(PruneColumns)},
		{"merge pruned projects", plain(MergeProjects)},
		{"answer from statistics", plain(AnswerFromStats)},
		{"choose build sides", (*estimator).chooseBuildSides},
		{"break ties", (*estimator).breakAllTies},
		{"unmark rechecks", everywhere(unmarkRechecks)},
		{"drop null keys", everywhere(dropNullKeys)}, // breakTies must first see the columns in the keys
		{"project Go operands", everywhere(projectGoOperands)},
		{"share subexpressions", everywhere(shareSubexpressions)},
		{"reuse guarded Go calls", everywhere(reuseGuardedCalls)},
		{"check marked calls", plain(checkMarkedCalls)},
		{"hoist invariants", estimated((*estimator).hoistInvariants)},
		{"unshare", plain(Unshare)},
	}
}

// RuleNames returns the names of the rules, in the order in which they run.
func RuleNames() []string {
	names := make([]string, len(rules))
	for i, r := range rules {
		names[i] = r.name
	}
	return names
}

func optimizeSubqueries(n plan.Node) plan.Node {
	return plan.Transform(n, func(n plan.Node) plan.Node {
		return plan.MapExprs(n, func(e plan.Expr) plan.Expr {
			return plan.Rewrite(e, func(e plan.Expr) plan.Expr {
				s, ok := e.(*plan.Subquery)
				if !ok || s.Step != "" {
					return e
				}
				c := *s
				switch s.Kind {
				case plan.Exists:
					c.Plan = &plan.Limit{Input: s.Plan, Limit: 1}
				case plan.Scalar:
					c.Plan = &plan.Limit{Input: s.Plan, Limit: 2} // a second row is enough for the error
				}
				c.Plan = Optimize(c.Plan)
				return &c
			})
		})
	})
}

// substitute returns e with each column replaced by its expression in exprs, the expressions of a
// Project.
func substitute(e plan.Expr, exprs []plan.Expr) plan.Expr {
	return plan.Rewrite(e, func(e plan.Expr) plan.Expr {
		if c, ok := e.(*plan.Column); ok {
			return exprs[c.Index]
		}
		return e
	})
}
