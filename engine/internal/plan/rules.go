package plan

// Optimize returns a faster plan with the same result. It reads statistics but no data. It
// simplifies expressions, moves filters to the scans, chooses the order of joins, skips chunks that
// the statistics exclude, merges projections, turns ORDER BY with LIMIT into top-k, removes unused
// columns, and computes aggregates from statistics if possible.
func Optimize(n Node) Node { return OptimizeWith(n, nil) }

// OptimizeWith is Optimize with better estimates from s, which reads some data.
func OptimizeWith(n Node, s Sampler) Node { return OptimizeWithout(n, s, "") }

// OptimizeWithout is OptimizeWith without the rule of a name, for tests that look for the rule at
// fault. Subqueries that remain in expressions get all rules.
func OptimizeWithout(n Node, s Sampler, skipped string) Node {
	e := newEstimator(s)
	for _, r := range rules {
		if r.name != skipped {
			n = r.apply(e, n)
		}
	}
	return n
}

// rule is a step of the optimizer.
type rule struct {
	name  string
	apply func(*estimator, Node) Node
}

// rules has the steps of the optimizer, in their order. init sets it, because the first one refers
// to Optimize.
var rules []rule

func init() {
	plain := func(f func(Node) Node) func(*estimator, Node) Node {
		return func(_ *estimator, n Node) Node { return f(n) }
	}
	everywhere := func(f func(Node) Node) func(*estimator, Node) Node {
		return func(_ *estimator, n Node) Node { return Transform(n, f) }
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
		{"window to join", func(e *estimator, n Node) Node { return Transform(n, e.windowToJoin) }},
		{"order joins", (*estimator).order},
		{"prune ASOF rows", func(e *estimator, n Node) Node { return Transform(n, e.pruneAsOf) }},
		{"reduce groups", func(e *estimator, n Node) Node { return Transform(n, e.reduceGroups) }},
		{"split disjunctions", func(e *estimator, n Node) Node { return Transform(n, e.splitDisjunction) }},
		{"merge projects", plain(MergeProjects)},
		{"round once", plain(RoundOnce)},
		{"aggregate eagerly", (*estimator).aggregateEagerly},
		{"reduce aggregates", plain(ReduceAggregates)},
		{"split sums", plain(intSums.useWords)},
		{"push limits", plain(PushLimits)},
		{"prune chunks", plain(PruneChunks)},
		{"drop empty", plain(DropEmpty)},
		{"precompute", func(e *estimator, n Node) Node { return Transform(n, e.precompute) }},
		{"reuse Go calls", plain(reuseGoCalls)},
		{"prune columns", plain(PruneColumns)},
		{"merge pruned projects", plain(MergeProjects)},
		{"answer from statistics", plain(AnswerFromStats)},
		{"choose build sides", (*estimator).chooseBuildSides},
		{"break ties", plain(BreakTies)},
		{"drop null keys", everywhere(dropNullKeys)}, // BreakTies must first see the columns in the keys
		{"project Go operands", everywhere(projectGoOperands)},
		{"share subexpressions", everywhere(shareSubexpressions)},
		{"reuse guarded Go calls", everywhere(reuseGuardedCalls)},
		{"hoist invariants", func(e *estimator, n Node) Node { return Transform(n, e.hoistInvariants) }},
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

func optimizeSubqueries(n Node) Node {
	return Transform(n, func(n Node) Node {
		return MapExprs(n, func(e Expr) Expr {
			return Rewrite(e, func(e Expr) Expr {
				s, ok := e.(*Subquery)
				if !ok || s.Step != "" {
					return e
				}
				c := *s
				switch s.Kind {
				case Exists:
					c.Plan = &Limit{Input: s.Plan, Limit: 1}
				case Scalar:
					c.Plan = &Limit{Input: s.Plan, Limit: 2} // a second row is enough for the error
				}
				c.Plan = Optimize(c.Plan)
				return &c
			})
		})
	})
}

// Transform rebuilds a plan from the bottom up. It calls f with every operator after it has
// transformed the inputs, and replaces the operator by the result.
func Transform(n Node, f func(Node) Node) Node {
	return f(MapInputs(n, func(in Node) Node { return Transform(in, f) }))
}

// substitute returns e with each column replaced by its expression in exprs, the expressions of a
// Project.
func substitute(e Expr, exprs []Expr) Expr {
	return Rewrite(e, func(e Expr) Expr {
		if c, ok := e.(*Column); ok {
			return exprs[c.Index]
		}
		return e
	})
}

// remap returns e with new indexes for its columns: column i becomes column at[i].
func remap(e Expr, at []int) Expr {
	return Rewrite(e, func(e Expr) Expr {
		if c, ok := e.(*Column); ok && at[c.Index] != c.Index {
			return &Column{Index: at[c.Index], Name: c.Name, T: c.T, Kind: c.Kind}
		}
		return e
	})
}

// eachColumn calls f for every column in e.
func eachColumn(e Expr, f func(*Column)) {
	Walk(e, func(e Expr) bool {
		if c, ok := e.(*Column); ok {
			f(c)
		}
		return true
	})
}
