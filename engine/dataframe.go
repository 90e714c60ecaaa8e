package engine

import (
	"context"
	"errors"
	"fmt"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// DataFrame is a table, or a lazy pipeline over one that runs when Collect, Save or one of the
// batch functions is called. Its methods return a new DataFrame and leave it as it is, so that
// DataFrames can be shared and built upon. A mistake, such as a column that does not exist or
// types that do not fit, is reported when the pipeline runs.
type DataFrame struct {
	engine *Engine
	// build makes the plan over the tables as they are when the pipeline runs.
	build statement.Build
}

var errNoFrame = errors.New("an empty DataFrame: Table and what makes tables return one")

// plan is build, also of an empty DataFrame.
func (d *DataFrame) plan(ctx context.Context, tables *statement.Tables) (plan.Node, error) {
	if d == nil || d.build == nil {
		return nil, errNoFrame
	}
	return d.build(ctx, tables)
}

// home returns the engine that d belongs to, or nil for an empty DataFrame.
func (d *DataFrame) home() *Engine {
	if d == nil {
		return nil
	}
	return d.engine
}

// Table returns the table called name. Whether it exists is checked when the DataFrame runs.
func (e *Engine) Table(name string) *DataFrame {
	return &DataFrame{engine: e, build: func(ctx context.Context, tables *statement.Tables) (plan.Node, error) {
		t, err := tables.Table(ctx, name)
		if errors.Is(err, sql.ErrNoTable) {
			return nil, syntax.NewCodedError(sqlstate.UndefinedTable, "", -1, "unknown table "+name,
				syntax.DidYouMean(name, tables.Names()), err)
		}
		if err != nil {
			return nil, err
		}
		return tables.Scan(ctx, t)
	}}
}

// then returns d followed by one step.
func (d *DataFrame) then(step func(in plan.Node) (plan.Node, error)) *DataFrame {
	return &DataFrame{engine: d.home(), build: func(ctx context.Context, tables *statement.Tables) (plan.Node, error) {
		in, err := d.plan(ctx, tables)
		if err != nil {
			return nil, err
		}
		return step(in)
	}}
}

// both returns d and o followed by one step. method is its name for errors.
func (d *DataFrame) both(method string, o *DataFrame, step func(l, r plan.Node) (plan.Node, error)) *DataFrame {
	return &DataFrame{engine: d.home(), build: func(ctx context.Context, tables *statement.Tables) (plan.Node, error) {
		if e := o.home(); e != nil && e != d.home() {
			return nil, fmt.Errorf("%s: the DataFrames are of two engines; FromRows copies the rows of one into a table of the other", method)
		}
		l, err := d.plan(ctx, tables)
		if err != nil {
			return nil, err
		}
		r, err := o.plan(ctx, tables)
		if err != nil {
			return nil, err
		}
		return step(l, r)
	}}
}

// Select computes a column for each expression. Name them with As; a plain column keeps its name.
func (d *DataFrame) Select(exprs ...Expr) *DataFrame {
	return d.then(func(in plan.Node) (plan.Node, error) {
		bound, err := bindAll(exprs, columnsOf(in))
		if err != nil {
			return nil, fmt.Errorf("Select: %w", err)
		}
		return &plan.Project{Input: in, Exprs: bound, Names: namesOf(exprs)}, nil
	})
}

// With adds columns after the others, or replaces those of the same name.
func (d *DataFrame) With(exprs ...Expr) *DataFrame {
	return d.then(func(in plan.Node) (plan.Node, error) {
		p := &plan.Project{Input: in, Exprs: plan.ColumnsOf(in), Names: plan.NamesOf(in)}
		for _, e := range exprs {
			b, err := e.to(columnsOf(in))
			if err != nil {
				return nil, fmt.Errorf("With: %w", err)
			}
			at := len(p.Names)
			for i, n := range p.Names {
				if n == e.name {
					at = i
				}
			}
			if at < len(p.Names) {
				p.Exprs[at] = b
				continue
			}
			p.Exprs, p.Names = append(p.Exprs, b), append(p.Names, e.name)
		}
		return p, nil
	})
}

// Filter keeps the rows for which cond is true.
func (d *DataFrame) Filter(cond Expr) *DataFrame {
	return d.then(func(in plan.Node) (plan.Node, error) {
		c, err := cond.to(columnsOf(in))
		if err != nil {
			return nil, fmt.Errorf("Filter: %w", err)
		}
		if c.Type() != column.Bool {
			return nil, fmt.Errorf("Filter: %s is %s, not a condition", c, c.Type())
		}
		return &plan.Filter{Input: in, Cond: c}, nil
	})
}

// Order is an expression to order by; make one with Asc or Desc.
type Order struct {
	expr Expr
	desc bool
}

// Asc orders by e, smallest first; NULLs come before everything.
func Asc(e Expr) Order { return Order{expr: e} }

// Desc orders by e, largest first; NULLs come last.
func Desc(e Expr) Order { return Order{expr: e, desc: true} }

// OrderBy sorts the rows. Rows that are equal in all of by keep their order.
func (d *DataFrame) OrderBy(by ...Order) *DataFrame {
	return d.then(func(in plan.Node) (plan.Node, error) {
		keys, err := sortKeys(by, in)
		if err != nil {
			return nil, fmt.Errorf("OrderBy: %w", err)
		}
		return &plan.Sort{Input: in, Keys: keys, Limit: -1}, nil
	})
}

func sortKeys(by []Order, in plan.Node) (keys []plan.SortKey, err error) {
	for _, o := range by {
		e, err := o.expr.to(columnsOf(in))
		if err != nil {
			return nil, err
		}
		keys = append(keys, plan.SortKey{Expr: plan.KeyOf(e), Desc: o.desc})
	}
	return keys, nil
}

// Limit keeps the first n rows.
func (d *DataFrame) Limit(n int64) *DataFrame {
	return d.then(func(in plan.Node) (plan.Node, error) {
		return &plan.Limit{Input: in, Limit: max(n, 0)}, nil
	})
}

// Distinct drops duplicate rows. The order of the result is not defined.
func (d *DataFrame) Distinct() *DataFrame {
	return d.then(func(in plan.Node) (plan.Node, error) {
		return plan.DistinctRows(in), nil
	})
}

// Union returns the rows of d, then those of o, whose columns must have the same types. Both must
// belong to the same Engine.
func (d *DataFrame) Union(o *DataFrame) *DataFrame {
	return d.both("Union", o, func(l, r plan.Node) (plan.Node, error) {
		lf, rf := l.Fields(), r.Fields()
		if len(lf) != len(rf) {
			return nil, fmt.Errorf("Union: %d columns and %d columns", len(lf), len(rf))
		}
		sides := [2]*plan.Project{{Input: l, Exprs: plan.ColumnsOf(l), Names: plan.NamesOf(l)}, {Input: r, Exprs: plan.ColumnsOf(r), Names: plan.NamesOf(r)}}
		for i := range lf {
			x, y := &sides[0].Exprs[i], &sides[1].Exprs[i]
			if lf[i].Type != rf[i].Type {
				*x, *y = plan.AsNumber(*x), plan.AsNumber(*y)
			}
			if (*x).Type() != (*y).Type() {
				return nil, fmt.Errorf("Union: column %s is %s, %s is %s", lf[i].Name, lf[i].Type, rf[i].Name, rf[i].Type)
			}
		}
		return &plan.Union{Ins: []plan.Node{sides[0], sides[1]}}, nil
	})
}

// Grouped is a DataFrame with grouping columns, waiting for Agg.
type Grouped struct {
	frame *DataFrame
	keys  []Expr
}

// GroupBy groups the rows by columns, given as names or Exprs. Without any, all rows are one group.
func (d *DataFrame) GroupBy(keys ...any) *Grouped {
	return &Grouped{frame: d, keys: keysOf("GroupBy", keys)}
}

// keysOf returns the arguments of a method that takes names of columns and Exprs.
func keysOf(method string, keys []any) (exprs []Expr) {
	for _, k := range keys {
		switch k := k.(type) {
		case Expr:
			exprs = append(exprs, k)
		case string:
			exprs = append(exprs, Col(k))
		default:
			err := fmt.Errorf("%s takes column names and Exprs, not %T", method, k)
			exprs = append(exprs, Expr{bind: func([]plan.Column) (plan.Expr, error) { return nil, err }})
		}
	}
	return exprs
}

// Agg computes aggregates for each group: the result has the grouping columns, then one column for
// each of aggs.
func (g *Grouped) Agg(aggs ...Agg) *DataFrame {
	if g == nil {
		g = &Grouped{}
	}
	return g.frame.then(func(in plan.Node) (plan.Node, error) {
		keys, err := bindAll(g.keys, columnsOf(in))
		if err != nil {
			return nil, fmt.Errorf("GroupBy: %w", err)
		}
		n := &plan.Aggregate{Input: in, Keys: keys, Names: namesOf(g.keys)}
		several := 0 // aggregates that give several rows a group
		for _, a := range aggs {
			b, err := a.to(columnsOf(in))
			if err != nil {
				return nil, fmt.Errorf("Agg: %w", err)
			}
			if b.Func.WindowOnly() {
				return nil, fmt.Errorf("Agg: %s is a window function: use Over", b.Func.Name)
			}
			if b.Func.Param == function.RowLimit {
				several++
			}
			if several > 1 {
				return nil, errors.New("Agg: only one of LARGEST and SMALLEST is possible, as they give several rows a group")
			}
			n.Aggs = append(n.Aggs, b)
			n.Names = append(n.Names, a.name)
		}
		return plan.Grouped(n), nil
	})
}

func namesOf(es []Expr) []string {
	n := make([]string, len(es))
	for i, e := range es {
		n[i] = e.name
	}
	return n
}

// Local restricts d to the chunks that are assigned to this node, which stores them. Each chunk is
// assigned to one node, the table's home if there is one. So the Local pipelines of all nodes
// together return each row of d once, as long as no node joins or leaves in between. In a Join, d
// is restricted and the other side is whole; in a RightJoin it is the other way round, and a
// FullJoin cannot be restricted. Local runs on this node alone. Outside a cluster it is all of d.
func (d *DataFrame) Local() *DataFrame {
	return &DataFrame{engine: d.home(), build: func(ctx context.Context, tables *statement.Tables) (plan.Node, error) {
		n, err := d.plan(ctx, tables)
		if err != nil {
			return nil, err
		}
		return d.engine.core.Runner.Local(ctx, n)
	}}
}

// Collect runs the pipeline and returns its rows. Close them.
func (d *DataFrame) Collect(ctx context.Context) (*Rows, error) {
	r, err := d.home().inside().Collect(ctx, d.plan)
	if err != nil {
		return nil, asError(err)
	}
	return &Rows{result: r}, nil
}

// run calls f with the pipeline's plan, which is not yet split into fragments.
func (d *DataFrame) run(ctx context.Context, f func(ctx context.Context, n plan.Node, kinds collate.Kinds) error) error {
	return asError(d.home().inside().Do(ctx, d.plan, f))
}

// Save runs the pipeline and stores its rows as a new table, which it returns.
func (d *DataFrame) Save(ctx context.Context, name string) (*DataFrame, error) {
	if err := d.home().inside().Save(ctx, name, d.plan); err != nil {
		return nil, asError(err)
	}
	return d.engine.Table(name), nil
}
