package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Reasons says why an operator with several readers should run once.
type Reasons struct {
	Must      bool // it may return other rows each time, which its readers would notice
	SavesTime bool // it has groups, windows, joins or recursions
	CallsGo   bool // see SavesGoCalls
}

// Shared returns an operator of n that is used in several places, and should be materialized once,
// or nil. It returns the innermost first, and none of those in skip. It looks at subqueries, too,
// but not for operators that use the outer query. SavesTime counts only if costly is set.
func Shared(n plan.Node, costly bool, skip []plan.Node) (part plan.Node, why Reasons) {
	s := sharing{uses: map[plan.Node]*use{}}
	s.visit(n)
	for _, part := range s.order {
		u := s.uses[part]
		if u.runsForEachReader() || u.readers == 1 || slices.Contains(skip, part) {
			continue
		}
		savesTime := u.costly || u.recursive && !mayStopEarly(n, part, false)
		why = Reasons{Must: u.nondeterministic, SavesTime: costly && savesTime, CallsGo: u.callsGo}
		if why != (Reasons{}) {
			return part, why
		}
	}
	return nil, Reasons{}
}

// MayUnshare reports whether the readers of a Shared operator can compute it each by themselves.
// Its size is limited, since that can double with each WITH query.
func MayUnshare(part plan.Node) bool {
	return plan.Size(part) <= maxSplitSize && canRunAgain(part) && !plan.Has[*plan.Read](part)
}

// mayStopEarly reports whether n may need only the first rows of part. limited says that of n.
func mayStopEarly(n, part plan.Node, limited bool) bool {
	if n == part {
		return limited
	}
	switch n.(type) {
	case *plan.Limit:
		limited = true
	case *plan.Sort, *plan.Aggregate:
		limited = false
	}
	inSubquery := func(q *plan.Subquery) bool { return mayStopEarly(q.Plan, part, q.Kind == plan.Exists) }
	return slices.ContainsFunc(n.Inputs(), func(in plan.Node) bool { return mayStopEarly(in, part, limited) }) ||
		slices.ContainsFunc(plan.Subqueries(n), inSubquery)
}

// OnlyGroups reports whether all rows of n are groups of aggregates.
func OnlyGroups(n plan.Node) bool {
	switch n.(type) {
	case *plan.Filter, *plan.Project, *plan.Window, *plan.Sort, *plan.Union:
		return !slices.ContainsFunc(n.Inputs(), func(in plan.Node) bool { return !OnlyGroups(in) })
	}
	_, groups := n.(*plan.Aggregate)
	return groups
}

// use describes an operator and all below it.
type use struct {
	readers                  int
	correlated               bool // the plan has a Param of an outer query, or reads a round of a recursion
	nondeterministic, costly bool
	callsGo                  bool
	recursive                bool // the plan has a recursion that takes longer than storing its rows
	isCrossJoin              bool
}

// runsForEachReader reports whether the operator cannot run first, or should not. The readers of a
// cross join may have conditions for it, or need only one side.
func (u *use) runsForEachReader() bool { return u.correlated || u.isCrossJoin }

type sharing struct {
	uses  map[plan.Node]*use
	order []plan.Node // each after its inputs
}

func (s *sharing) visit(n plan.Node) *use {
	u := s.uses[n]
	if u != nil {
		if u.readers++; u.runsForEachReader() && u.readers == 2 { // so its inputs run again
			s.below(n, u)
		}
		return u
	}
	u = &use{readers: 1, nondeterministic: nondeterministic(n), callsGo: callsGo(n)}
	s.below(n, u)
	switch n := n.(type) {
	case *plan.Aggregate, *plan.Window:
		u.costly = true
	case *plan.Join:
		u.costly, u.isCrossJoin = true, isCrossJoin(n)
	case *plan.Working:
		u.correlated = true
	case *plan.Recursion: // a recursion may need the LIMIT of its reader to end, so is not costly
		u.correlated, u.costly = plan.ReadsWorking(n) || plan.HasParams(n), false
		u.recursive = !slices.ContainsFunc(plan.Kinds(n), sqltype.Kind.IsNested) || plan.Has[*plan.Aggregate](n.Inputs()[1])
	}
	s.uses[n], s.order = u, append(s.order, n)
	return u
}

// below visits the inputs and the subqueries of n.
func (s *sharing) below(n plan.Node, u *use) {
	add := func(v *use) {
		u.nondeterministic, u.costly = u.nondeterministic || v.nondeterministic, u.costly || v.costly
		u.recursive, u.callsGo = u.recursive || v.recursive, u.callsGo || v.callsGo
	}
	for _, in := range n.Inputs() {
		v := s.visit(in)
		add(v)
		u.correlated = u.correlated || v.correlated
	}
	u.correlated = u.correlated || slices.ContainsFunc(plan.Exprs(n), plan.HasParam)
	for _, q := range plan.Subqueries(n) {
		v := s.visit(q.Plan)
		if q.Kind == plan.AnyRow && v.recursive { // NULLs take further joins: see splitDisjunction
			v.readers++
		}
		add(v)
		u.correlated = u.correlated || q.PerRound
	}
}

// OrderMatters reports whether a sort, a window or an aggregate in n would notice if the rows of
// part came in another order.
func OrderMatters(n, part plan.Node) bool {
	seen := map[bool]map[plan.Node]bool{false: {}, true: {}}
	var visit func(n plan.Node, matters bool) bool
	visit = func(n plan.Node, matters bool) bool {
		if n == part || seen[matters][n] {
			return n == part && matters
		}
		seen[matters][n] = true
		switch n := n.(type) {
		case *plan.Sort, *plan.Window:
			matters = true
		case *plan.Aggregate:
			matters = ordered(n)
		}
		return slices.ContainsFunc(n.Inputs(), func(in plan.Node) bool { return visit(in, matters) }) ||
			slices.ContainsFunc(plan.Subqueries(n), func(s *plan.Subquery) bool { return visit(s.Plan, false) })
	}
	return visit(n, false)
}

// Needed returns the rows and columns of part, an operator of n, that some of its readers need. as
// returns an operator with the columns of part for one that has them. fold folds constants.
func Needed(n, part plan.Node, fold func(plan.Node) plan.Node) (needed plan.Node, as func(plan.Node) plan.Node) {
	t := &plan.Pending{Schema: part.Fields(), Estimate: 1}
	all, used := plan.ColumnsOf(part), make([]bool, plan.WidthOf(part))
	var conds []plan.Expr
	eachScan(fold(plan.Replace(n, part, plan.NewScan(t))), t, func(s *plan.Scan) {
		for _, c := range s.Cols {
			used[c] = true
		}
		plain, _ := split(plan.Conjuncts(s.Filter), func(e plan.Expr) bool { return plan.FilterCost(e) == 0 })
		conds = append(conds, plan.Remap(plan.And(append(plain, plan.BoolConst(true))...), s.Cols))
	})
	if len(conds) > maxReaders {
		conds = nil
	}
	// The OR of the readers' conditions, and what follows for single columns, which can be pushed
	// further down.
	wanted := []plan.Expr{plan.Or(conds...)}
	for i := range all {
		wanted = append(wanted, impliedByOr(wanted[0], func(c int) bool { return c == i }))
	}
	p := &plan.Project{Input: filter(part, wanted)}
	used[0] = used[0] || !slices.Contains(used, true)
	for i, c := range all {
		if used[i] {
			p.Exprs, p.Names = append(p.Exprs, c), append(p.Names, c.String())
		}
	}
	return p, func(rows plan.Node) plan.Node {
		out := &plan.Project{Input: rows, Exprs: nulls(part), Names: plan.NamesOf(part)}
		for i, at := range prunedIndexes(used) {
			if used[i] {
				out.Exprs[i] = plan.ColumnFor(all[i], at, out.Names[i])
			}
		}
		return out
	}
}

// Stored returns an optimized plan with numbers in place of the strings of its times, and the
// columns of n as expressions over those of that plan.
func Stored(n plan.Node) (plan.Node, []plan.Expr) {
	if p, ok := n.(*plan.Project); ok {
		if m, columns := projectScales(p); columns != nil {
			return m, columns
		}
	}
	return n, plan.ColumnsOf(n)
}

// maxReaders is the largest number of readers whose conditions Needed combines.
const maxReaders = 32

// nondeterministic reports whether n may return other rows for the same input.
func nondeterministic(n plan.Node) bool {
	switch n := n.(type) {
	case *plan.Limit, *plan.Window:
		return true
	case *plan.Aggregate:
		for _, a := range n.Aggs {
			// The last digits of a sum depend on the order in which the workers add.
			if a.Func.Ordered || a.T == column.Float && a.Func.Extreme == 0 {
				return true
			}
		}
	}
	return slices.ContainsFunc(plan.Exprs(n), plan.VariesPerRow)
}
