package optimize

import (
	"maps"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// sharedSubquery is a subquery that is used under several guards, as in (a, s) IN (…), which has a
// use for each tuple. One join serves them all.
type sharedSubquery struct {
	of     *plan.Subquery
	guards []guard   // of the uses; they may have subqueries
	guard  guard     // for the rows that reach any use
	value  plan.Expr // nil until the subquery is joined
}

// sharedSubqueries returns the shared subqueries of exprs, by their uses.
func sharedSubqueries(exprs []plan.Expr) map[*plan.Subquery]*sharedSubquery {
	var all []*sharedSubquery
	byUse := map[*plan.Subquery]*sharedSubquery{}
	var note subqueryMapper = func(s *plan.Subquery, g guard) plan.Expr {
		i := slices.IndexFunc(all, func(other *sharedSubquery) bool { return isSameSubquery(other.of, s) })
		if i < 0 {
			i, all = len(all), append(all, &sharedSubquery{of: s})
		}
		byUse[s] = all[i]
		all[i].add(g)
		return s
	}
	for _, e := range exprs {
		note.apply(e, nil)
	}
	for _, s := range all {
		if plan.VariesPerRow(s.of) || plan.CallsUser(s.of) {
			return nil // a guard has lost a condition that it keeps with the value of s
		}
	}
	canShare := map[*sharedSubquery]bool{}
	for _, s := range all {
		canShare[s] = s.mergeGuards()
	}
	maps.DeleteFunc(byUse, func(_ *plan.Subquery, s *sharedSubquery) bool { return !canShare[s] })
	return byUse
}

// add notes a use. The uses that a guard covers follow it directly.
func (s *sharedSubquery) add(g guard) {
	if len(s.guards) == 0 || !s.guards[len(s.guards)-1].covers(g) {
		s.guards = append(s.guards, g)
	}
}

// mergeGuards sets s.guard. It returns false if the first use covers the others, or if a guard
// needs another subquery.
//
// Where a guard has s itself, NULL will do. Its value matters only to rows that have reached an
// earlier use.
func (s *sharedSubquery) mergeGuards() bool {
	if len(s.guards) < 2 {
		return false
	}
	withoutItself := func(e plan.Expr) plan.Expr {
		if q, ok := e.(*plan.Subquery); ok && isSameSubquery(q, s.of) {
			return &plan.Const{Value: column.Null(q.Type())}
		}
		return e
	}
	for _, cond := range anyGuard(s.guards) {
		s.guard = append(s.guard, plan.Rewrite(cond, withoutItself))
	}
	return !slices.ContainsFunc(s.guard, hasCorrelated)
}

// anyGuard returns a guard for the rows that pass one of guards. Neighbours begin with the same
// conditions, and each half has these only once. So the n branches of a CASE need n log n
// conditions, which are nested log n deep.
func anyGuard(guards []guard) guard {
	if len(guards) == 1 {
		return guards[0]
	}
	a, b := anyGuard(guards[:len(guards)/2]), anyGuard(guards[len(guards)/2:])
	common := 0
	for common < min(len(a), len(b)) && a[common] == b[common] {
		common++
	}
	both := slices.Clip(a[:common])
	if common == min(len(a), len(b)) {
		return both
	}
	return append(both, plan.Or(orFalse(plan.And(a[common:]...)), orFalse(plan.And(b[common:]...))))
}
