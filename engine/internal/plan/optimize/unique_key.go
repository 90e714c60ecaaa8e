package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// UniqueKey is a unique key over rows that have the columns of a table first. Its values compare as
// with =, so one with a NULL equals no other.
type UniqueKey struct {
	Names   []string
	Columns []plan.Expr
	Exprs   []plan.Expr // the collation keys of Columns
}

// NewUniqueKey returns the key with some columns of n.
func NewUniqueKey(n plan.Node, cols []int) (k UniqueKey, err error) {
	all := plan.ColumnsOf(n)
	for _, i := range cols {
		keys, err := plan.Keys(false, all[i], all[i])
		if err != nil {
			return k, err
		}
		k.Names, k.Columns, k.Exprs = append(k.Names, all[i].(*plan.Column).Name), append(k.Columns, all[i]), append(k.Exprs, keys[0])
	}
	return k, nil
}

// notNull returns the condition that the key has no NULL.
func (k UniqueKey) notNull() (cond plan.Expr) {
	for _, c := range k.Columns {
		cond = plan.And(cond, &plan.IsNull{X: c, Negate: true})
	}
	return cond
}

// Repeated returns the values of the key that several rows of n have.
func (k UniqueKey) Repeated(n plan.Node) plan.Node {
	a := &plan.Aggregate{Input: &plan.Filter{Input: n, Cond: k.notNull()}, Keys: k.Exprs,
		Aggs: []plan.Agg{{Func: aggregate.Count, T: column.Int}}, Names: append(slices.Clone(k.Names), "rows")}
	count := &plan.Column{Index: len(k.Exprs), Name: "rows", T: column.Int}
	p := &plan.Project{Input: &plan.Filter{Input: a, Cond: plan.Operator(">", count, plan.IntConst(1))}, Names: k.Names}
	for i, c := range k.Columns {
		if c != k.Exprs[i] { // show it as it was written
			a.Aggs = append(a.Aggs, plan.Agg{Func: aggregate.AnyValue, Args: []plan.Expr{c}, T: c.Type()})
			i, a.Names = len(a.Names), append(a.Names, k.Names[i])
		}
		p.Exprs = append(p.Exprs, plan.ColumnFor(c, i, a.Names[i]))
	}
	return p
}

// OneEach returns the first or the last row of n for each value of the key, and those with a NULL
// in it. They may have further columns.
func (k UniqueKey) OneEach(n plan.Node, last bool) plan.Node {
	if plan.MaxRows(n) < 2 {
		return n
	}
	w, kept := &plan.Window{Input: n, Partition: k.Exprs}, plan.IntConst(1)
	if last {
		kept = addCount(w, aggregate.Count)
	}
	return &plan.Filter{Input: w, Cond: plan.Or(plan.Operator("=", addCount(w, aggregate.RowNumber), kept), &plan.Not{X: k.notNull()})}
}

// Shared returns n with a further column, and the condition that another row has the same key.
func (k UniqueKey) Shared(n plan.Node) (plan.Node, plan.Expr) {
	w := &plan.Window{Input: n, Partition: k.Exprs}
	return w, plan.And(plan.Operator(">", addCount(w, aggregate.Count), plan.IntConst(1)), k.notNull())
}

// addCount is Add for COUNT(*) or ROW_NUMBER().
func addCount(n *plan.Window, f *aggregate.Func) plan.Expr {
	return n.Add(plan.WindowCall{Agg: plan.Agg{Func: f, T: column.Int}, Frame: plan.DefaultFrame}, n.Result)
}

// Join joins the rows with the same key.
func (k UniqueKey) Join(kind plan.JoinKind, left, right plan.Node) *plan.Join {
	j := &plan.Join{Kind: kind, Left: left, Right: right}
	for _, x := range k.Exprs {
		j.On = plan.And(j.On, plan.Operator("=", x, plan.Shift(x, plan.WidthOf(left))))
	}
	return j
}

// Overlapping returns old without the chunks whose statistics exclude all keys of added.
func (k UniqueKey) Overlapping(old, added *plan.Scan) *plan.Scan {
	s, conds := *old, []plan.Expr{old.Filter}
	for i, c := range k.Columns {
		if b := plan.BoundsOf(added, c); c == k.Exprs[i] && b.Min.Valid && b.Max.Valid {
			conds = append(conds, plan.Operator(">=", c, &plan.Const{Value: b.Min}), plan.Operator("<=", c, &plan.Const{Value: b.Max}))
		}
	}
	s.Filter = plan.And(conds...)
	s = *Prune(&s)
	s.Filter = nil
	return &s
}

// maxListedKeys is the number of rows up to which Narrowed lists their keys.
const maxListedKeys = 1 << 12

// NarrowJoin returns a bound join of a large side with a small one, in which the keys of the small
// side filter the other. It does for strings, times and FLOATs what a runtime filter does for INTs.
func NarrowJoin(n *plan.Join) *plan.Join {
	j := *n
	keys, _ := n.Keys()
	for _, k := range keys {
		large, small, kept := &j.Left, n.Right, n.KeepLeft || n.Kind == plan.Anti
		if plan.MaxRows(small) > maxListedKeys {
			large, small, kept, k.Left, k.Right = &j.Right, n.Left, n.KeepRight, k.Right, k.Left
		}
		if !kept && !k.NullSafe && needsList(k.Left, k.Right) && plan.MaxRows(small) <= maxListedKeys && plan.MaxRows(*large) > maxListedKeys {
			list := &plan.Project{Input: small, Exprs: []plan.Expr{k.Right}, Names: []string{"key"}}
			values := &plan.Subquery{Kind: plan.InRows, X: k.Left, Plan: list, T: column.Bool}
			cond := plan.Expr(values)
			if plan.MaxRows(small) == 1 { // = is faster
				cond = plan.Operator("=", k.Left, &plan.Subquery{Plan: list, T: k.Left.Type()})
			}
			*large = &plan.Filter{Input: *large, Cond: cond}
		}
	}
	return &j
}

// needsList reports whether Narrowed lists the values for the two sides of a key.
func needsList(left, right plan.Expr) bool {
	_, leftIsColumn := left.(*plan.Column)
	_, rightIsColumn := right.(*plan.Column)
	return left.Type() == column.String || left.Type() == column.Float && leftIsColumn && rightIsColumn
}
