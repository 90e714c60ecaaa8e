package pgcatalog

import (
	"regexp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/tables/names"
)

// ownerColumns have the OID or name of the table to which their row belongs, or of one of its keys,
// or 0. So two rows with the same value in such columns belong to the same table.
var ownerColumns = strings.Fields("oid relname reltoastrelid attrelid adrelid indrelid indexrelid conrelid objoid " +
	"seqrelid tablename viewname matviewname table_name")

// narrowing collects what the conditions of a plan say about its virtual tables.
type narrowing struct {
	c       *Catalog
	scans   map[*Table]int
	only    map[*Table][]*relation
	follows [][2]*Table // the rows of the first count only if the second has rows of the same table
}

// Narrow lets the virtual tables of a plan leave out the tables of the engine that its conditions
// exclude, so that these are not opened. The plan must be as it was bound.
func (c *Catalog) Narrow(n plan.Node) {
	w := narrowing{c: c, scans: map[*Table]int{}, only: map[*Table][]*relation{}}
	w.walk(n, nil)
	for t, only := range w.only {
		w.limit(t, only)
	}
}

func (w *narrowing) limit(t *Table, only []*relation) {
	if t.only != nil || w.scans[t] > 1 { // each use of a WITH query has other conditions
		return
	}
	t.only = only
	for _, f := range w.follows {
		if f[1] == t {
			w.limit(f[0], only)
		}
	}
}

// walk returns the table of each column of n that is one of ownerColumns, and nil for the others.
// params is the same for the parameters of the subquery around n.
func (w *narrowing) walk(n plan.Node, params []*Table) []*Table {
	var in []*Table
	for _, input := range n.Inputs() {
		in = append(in, w.walk(input, params)...)
	}
	origin := func(e plan.Expr) *Table {
		switch e := e.(type) {
		case *plan.Column:
			if e.Index < len(in) {
				return in[e.Index]
			}
		case *plan.Param:
			if e.Index < len(params) {
				return params[e.Index]
			}
		}
		return nil
	}
	for _, e := range plan.Exprs(n) {
		plan.Walk(e, func(e plan.Expr) bool {
			if s, ok := e.(*plan.Subquery); ok {
				args := make([]*Table, len(s.Args))
				for i, a := range s.Args {
					args[i] = origin(a)
				}
				w.walk(s.Plan, args)
			}
			return true
		})
	}
	out := make([]*Table, len(n.Fields()))
	switch n := n.(type) {
	case *plan.Scan:
		if t, ok := n.Table.(*Table); ok && (t.rows >= tableRows || t.rows == noRows) {
			w.scans[t]++
			if t.rows == noRows { // nothing equals any of its columns
				w.only[t] = []*relation{}
			}
			for i, f := range n.Fields() {
				out[i] = choose(t.rows == noRows || slices.Contains(ownerColumns, f.Name), t, nil)
			}
		}
	case *plan.Project:
		for i, e := range n.Exprs {
			if c, ok := e.(*plan.Column); ok {
				out[i] = in[c.Index]
			}
		}
	case *plan.Filter:
		w.conditions(n.Cond, origin, 0)
		copy(out, in)
	case *plan.Join:
		if n.Kind == plan.Inner && !n.KeepRight {
			w.conditions(n.On, origin, choose(n.KeepLeft, len(n.Left.Fields()), 0))
			copy(out, in)
		}
	}
	return out
}

// conditions notes what cond says about the columns from first on, whose rows it removes.
func (w *narrowing) conditions(cond plan.Expr, origin func(plan.Expr) *Table, first int) {
	note := func(x, equal plan.Expr, values ...column.Value) {
		if c, ok := x.(*plan.Column); !ok || c.Index < first || origin(x) == nil {
			return
		}
		if other := origin(equal); other != nil {
			w.follows = append(w.follows, [2]*Table{origin(x), other})
		} else if k, ok := Unwrap(equal).(*plan.Const); ok {
			values = append(values, k.Value)
		}
		origin(x).admit(values)
		if only := w.owners(values); only != nil {
			w.only[origin(x)] = only
		}
	}
	for _, e := range plan.Conjuncts(cond) {
		switch e := e.(type) {
		case *plan.In:
			note(e.X, nil, e.List...)
		case *plan.Call:
			if e.Func.Name == "=" {
				note(e.Args[0], e.Args[1])
				note(e.Args[1], e.Args[0])
			} else if name, ok := onlyMatch(e); ok {
				note(e.Args[0], nil, column.StringValue(name))
			}
		}
	}
}

// admit lets pg_class list the virtual tables that a condition names. pgAdmin finds their OIDs so.
func (t *Table) admit(values []column.Value) {
	for _, v := range values {
		if l := layoutOf("", v.Str); l != nil && t.rows == classRows && !slices.Contains(t.admitted, l) {
			t.admitted = append(t.admitted, l)
		}
	}
}

// onlyMatch returns the name that a condition such as x ~ '^(name)$' asks for, as psql writes it.
func onlyMatch(e *plan.Call) (name string, ok bool) {
	if e.Func.Name != "REGEXP" || len(e.Args) != 2 {
		return "", false
	}
	pattern, ok := e.Args[1].(*plan.Const)
	if !ok {
		return "", false
	}
	name = strings.Trim(pattern.Value.Str, "^()$")
	return name, pattern.Value.Str == "^("+regexp.QuoteMeta(name)+")$"
}

// owners returns the tables with some OIDs or names, or nil if one of these is not of a table.
func (w *narrowing) owners(values []column.Value) (all []*relation) {
	for _, v := range values {
		found := w.c.named(v.Str)
		if r := w.c.owner(v.Int); v.Type == column.Int && r != nil && r.kind != names.Type {
			found = []*relation{r}
		}
		if found == nil {
			return nil
		}
		all = append(all, found...)
	}
	slices.SortFunc(all, func(a, b *relation) int { return strings.Compare(a.Name, b.Name) })
	return slices.Compact(all)
}
