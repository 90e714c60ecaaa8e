package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// A relation such as (SELECT id, s::INTEGER FROM t WHERE n + 1 > 7) sees rows that the joins drop,
// unless a runtime filter or an empty build side happens to skip them. So its conditions and
// columns are checked like the conditions of the region. They stay where they are, and only
// CheckJoins moves them into the region.

// tableQuery is a relation that only filters the rows of one table and computes columns.
type tableQuery struct {
	table   plan.Node   // with those conditions of its scan that cannot fail
	conds   []plan.Expr // the other conditions; all expressions are over table
	values  []plan.Expr // those of all projections, the lowest first
	columns []plan.Expr
}

// failingTableQuery returns n as a tableQuery if it is one that can fail, and can run again.
func failingTableQuery(n plan.Node) (tableQuery, bool) {
	q, ok := asTableQuery(n, maxViewDepth)
	all := slices.Concat(q.conds, q.values)
	mayCheck := ok && slices.ContainsFunc(all, canFail) && !slices.ContainsFunc(all, mustFailAtOnce)
	return q, mayCheck && canRunAgain(n)
}

// mustFailAtOnce reports whether e calls a Go function, or has a part that fails for no row in
// particular.
func mustFailAtOnce(e plan.Expr) bool {
	isBadConstant := func(x plan.Expr) bool { return !hasColumn(x) && canFail(x) }
	return plan.CallsUser(e) || slices.ContainsFunc(partsOf(e), isBadConstant)
}

func asTableQuery(n plan.Node, depth int) (q tableQuery, ok bool) {
	switch n := n.(type) {
	case *plan.Values:
		return tableQuery{table: n, columns: plan.ColumnsOf(n)}, true
	case *plan.Scan:
		safe, failing := split(plan.Conjuncts(n.Filter), func(e plan.Expr) bool { return !canFail(e) })
		table := *n
		table.Filter = plan.And(safe...)
		return tableQuery{table: &table, conds: failing, columns: plan.ColumnsOf(n)}, true
	case *plan.Filter, *plan.Project:
		if depth > 0 {
			q, ok = asTableQuery(n.Inputs()[0], depth-1)
		}
	}
	isLarge := func(e plan.Expr) bool { return plan.ExprSize(e, q.columns, maxLiftedSize) > maxLiftedSize }
	if !ok || slices.ContainsFunc(plan.Exprs(n), isLarge) {
		return tableQuery{}, false
	}
	if f, isFilter := n.(*plan.Filter); isFilter {
		q.conds = append(q.conds, substituteAll(plan.Conjuncts(f.Cond), q.columns)...)
		return q, true
	}
	q.columns = substituteAll(plan.Exprs(n), q.columns)
	q.values = append(q.values, q.columns...)
	return q, true
}

// checkTableQueries makes those among the relations give NULL in place of their errors. joins is
// what r has flattened.
func (r *region) checkTableQueries(joins plan.Node) {
	for i, rel := range r.relations {
		mayLoseRows := r.isPart || r.dropping(r.all()) != 1<<i
		if _, ok := failingTableQuery(rel); !ok || !mayLoseRows || !r.isRepeatable(i) {
			continue
		}
		// Each value has a check of its own, which is gone with it if the query does not need it.
		count := 0
		r.relations[i] = plan.Transform(rel, func(n plan.Node) plan.Node {
			switch n := n.(type) {
			case *plan.Scan:
				s := *n
				s.Filter = r.checkedFilter(n, n.Filter)
				return &s
			case *plan.Filter:
				return &plan.Filter{Input: n.Input, Cond: r.checkedFilter(n.Input, n.Cond)}
			case *plan.Project:
				p := &plan.Project{Input: n.Input, Exprs: slices.Clone(n.Exprs), Names: n.Names}
				for k, e := range p.Exprs {
					count++
					if r.unlifted == nil && canFailIn(n.Input, e) { // CheckJoins lifts all views
						p.Exprs[k] = checkedBy(&plan.JoinCheck{Joins: joins, Relation: i, Value: count}, e)
					}
				}
				return p
			}
			return n
		})
	}
}

// checkedFilter returns cond, which is over n and may be nil, with NULL in place of its errors.
func (r *region) checkedFilter(n plan.Node, cond plan.Expr) plan.Expr {
	conds := slices.Clone(plan.Conjuncts(cond))
	for i, e := range conds {
		if canFailIn(n, e) {
			conds[i] = checkedBy(r.check, e)
		}
	}
	return plan.And(conds...)
}

// addTableQuery adds the table of q as a relation, and keeps the rest of q for CheckJoins. A join
// puts NULLs in place of its rows if isPadded is set.
func (r *region) addTableQuery(q tableQuery, isPadded bool) flattened {
	table := &plan.Project{
		Input: q.table,
		Exprs: append(plan.ColumnsOf(q.table), plan.BoolConst(true)),
		Names: append(slices.Clip(plan.NamesOf(q.table)), "exists"),
	}
	f := r.addRelation(table)
	exists := f.columns[len(f.columns)-1]
	lifted := func(es []plan.Expr) []plan.Expr {
		es = substituteAll(es, f.columns)
		for i, e := range es {
			if isPadded && isComputed(e) {
				null := &plan.Const{Value: column.Null(e.Type())}
				es[i] = &plan.Case{Whens: []plan.When{{Cond: exists, Then: e}}, Else: null, T: e.Type()}
			}
		}
		return es
	}
	r.tableQueries[f.all.first()] = tableQuery{conds: substituteAll(q.conds, f.columns), values: lifted(q.values)}
	return flattened{columns: lifted(q.columns), all: f.all}
}

// addTableConds makes the conditions of the tableQuery i those of its join.
func (r *region) addTableConds(i int) {
	d := r.joins[i]
	for _, e := range r.tableQueries[i].conds {
		if d == nil {
			r.conds = append(r.conds, regionCond{Expr: e, uses: 1 << i, checked: r.failingParts(e)})
			continue
		}
		d.on, d.checked = plan.And(d.on, e), append(d.checked, r.failingParts(e)...)
	}
}
