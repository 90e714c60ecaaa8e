package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
)

// UniqueKey is a unique key over rows that have the columns of a table first. Its values compare as
// with =, so one with a NULL equals no other.
type UniqueKey struct {
	Names   []string
	Columns []Expr
	Exprs   []Expr // the collation keys of Columns
}

// NewUniqueKey returns the key with some columns of n.
func NewUniqueKey(n Node, cols []int) (k UniqueKey, err error) {
	all := ColumnsOf(n)
	for _, i := range cols {
		keys, err := Keys(false, all[i], all[i])
		if err != nil {
			return k, err
		}
		k.Names, k.Columns, k.Exprs = append(k.Names, all[i].(*Column).Name), append(k.Columns, all[i]), append(k.Exprs, keys[0])
	}
	return k, nil
}

// notNull returns the condition that the key has no NULL.
func (k UniqueKey) notNull() (cond Expr) {
	for _, c := range k.Columns {
		cond = And(cond, &IsNull{X: c, Negate: true})
	}
	return cond
}

// Repeated returns the values of the key that several rows of n have.
func (k UniqueKey) Repeated(n Node) Node {
	a := &Aggregate{Input: &Filter{Input: n, Cond: k.notNull()}, Keys: k.Exprs, Aggs: []Agg{{Func: aggregate.Count, T: column.Int}}, Names: append(slices.Clone(k.Names), "rows")}
	count := &Column{Index: len(k.Exprs), Name: "rows", T: column.Int}
	p := &Project{Input: &Filter{Input: a, Cond: Operator(">", count, IntConst(1))}, Names: k.Names}
	for i, c := range k.Columns {
		if c != k.Exprs[i] { // show it as it was written
			a.Aggs = append(a.Aggs, Agg{Func: aggregate.AnyValue, Args: []Expr{c}, T: c.Type()})
			i, a.Names = len(a.Names), append(a.Names, k.Names[i])
		}
		p.Exprs = append(p.Exprs, ColumnFor(c, i, a.Names[i]))
	}
	return p
}

// OneEach returns the first or the last row of n for each value of the key, and those with a NULL
// in it. They may have further columns.
func (k UniqueKey) OneEach(n Node, last bool) Node {
	if MaxRows(n) < 2 {
		return n
	}
	w, kept := &Window{Input: n, Partition: k.Exprs}, IntConst(1)
	if last {
		kept = w.addCount(aggregate.Count)
	}
	return &Filter{Input: w, Cond: Or(Operator("=", w.addCount(aggregate.RowNumber), kept), &Not{X: k.notNull()})}
}

// Shared returns n with a further column, and the condition that another row has the same key.
func (k UniqueKey) Shared(n Node) (Node, Expr) {
	w := &Window{Input: n, Partition: k.Exprs}
	return w, And(Operator(">", w.addCount(aggregate.Count), IntConst(1)), k.notNull())
}

// addCount is Add for COUNT(*) or ROW_NUMBER().
func (n *Window) addCount(f *aggregate.Func) Expr {
	return n.Add(WindowCall{Agg: Agg{Func: f, T: column.Int}, Frame: DefaultFrame}, n.Result)
}

// Join joins the rows with the same key.
func (k UniqueKey) Join(kind JoinKind, left, right Node) *Join {
	j := &Join{Kind: kind, Left: left, Right: right}
	for _, x := range k.Exprs {
		j.On = And(j.On, Operator("=", x, shift(x, WidthOf(left))))
	}
	return j
}

// Overlapping returns old without the chunks whose statistics exclude all keys of added.
func (k UniqueKey) Overlapping(old, added *Scan) *Scan {
	s, conds := *old, []Expr{old.Filter}
	for i, c := range k.Columns {
		if b := BoundsOf(added, c); c == k.Exprs[i] && b.Min.Valid && b.Max.Valid {
			conds = append(conds, Operator(">=", c, &Const{Value: b.Min}), Operator("<=", c, &Const{Value: b.Max}))
		}
	}
	s.Filter = And(conds...)
	s = *Prune(&s)
	s.Filter = nil
	return &s
}

// maxListedKeys is the number of rows up to which Narrowed lists their keys.
const maxListedKeys = 1 << 12

// Narrowed returns a bound join of a large side with a small one, in which the keys of the small
// side filter the other. It does for strings, times and FLOATs what a runtime filter does for INTs.
func (n *Join) Narrowed() *Join {
	j := *n
	keys, _ := n.Keys()
	for _, k := range keys {
		large, small, kept := &j.Left, n.Right, n.KeepLeft || n.Kind == Anti
		if MaxRows(small) > maxListedKeys {
			large, small, kept, k.Left, k.Right = &j.Right, n.Left, n.KeepRight, k.Right, k.Left
		}
		if !kept && !k.NullSafe && needsList(k.Left, k.Right) && MaxRows(small) <= maxListedKeys && MaxRows(*large) > maxListedKeys {
			list := &Project{Input: small, Exprs: []Expr{k.Right}, Names: []string{"key"}}
			values := &Subquery{Kind: InRows, X: k.Left, Plan: list, T: column.Bool}
			cond := Expr(values)
			if MaxRows(small) == 1 { // = is faster
				cond = Operator("=", k.Left, &Subquery{Plan: list, T: k.Left.Type()})
			}
			*large = &Filter{Input: *large, Cond: cond}
		}
	}
	return &j
}

// needsList reports whether Narrowed lists the values for the two sides of a key.
func needsList(left, right Expr) bool {
	_, leftIsColumn := left.(*Column)
	_, rightIsColumn := right.(*Column)
	return left.Type() == column.String || left.Type() == column.Float && leftIsColumn && rightIsColumn
}
