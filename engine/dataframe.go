package engine

import (
	"fmt"
	"slices"

	"github.com/eau2db/eau2/engine/internal/goapi/frame"
)

// DataFrame is a lazy pipeline over tables, files, queries or Go values. It runs as one SQL
// statement each time that Collect, Show, Save or another method with a context is called. The
// other methods return a new DataFrame and leave it as it is, so that DataFrames can be shared and
// built upon. A mistake, such as a column that does not exist or types that do not fit, is reported
// when the pipeline runs.
//
// As an argument of a statement of its Engine, a DataFrame stands for a table, and runs in the
// session of that statement:
//
//	eng.Exec(ctx, "INSERT INTO archive FROM ?", old)
type DataFrame struct {
	last     *frame.Step // the step's owner is a Querier
	standard bool        // the frame comes from Engine.Table, and ignores the session's dialect
}

// step returns the last step of d, or nil for an empty DataFrame.
func (d *DataFrame) step() *frame.Step {
	if d == nil {
		return nil
	}
	return d.last
}

func (d *DataFrame) isStandard() bool { return d != nil && d.standard }

// then returns the DataFrame of a step that reads d.
func (d *DataFrame) then(s *frame.Step) *DataFrame { return &DataFrame{s, d.isStandard()} }

// both returns the DataFrame of a step that reads d and o.
func (d *DataFrame) both(o *DataFrame, s *frame.Step) *DataFrame {
	return &DataFrame{s, d.isStandard() && o.isStandard()}
}

// Select computes a column for each expression. Name them with As; a plain column keeps its name.
func (d *DataFrame) Select(exprs ...Expr) *DataFrame { return d.then(d.step().Select(unwrap(exprs))) }

// With adds columns after the others, or replaces those of the same name. It loses no expression:
// the last one of a name keeps it, and the others get the suffix _1, _2 and so on. So does an
// earlier column, if both have only the default name of their function or operator. Columns
// with such a suffix come last.
func (d *DataFrame) With(exprs ...Expr) *DataFrame { return d.then(d.step().With(unwrap(exprs))) }

// Drop removes all columns with some names, which must exist.
func (d *DataFrame) Drop(names ...string) *DataFrame {
	return d.then(d.step().Drop(slices.Clone(names)))
}

// Rename gives a column another name, which must be free.
func (d *DataFrame) Rename(from, to string) *DataFrame { return d.then(d.step().Rename(from, to)) }

// Explode replaces a column of lists by their elements, with a row for each, as UNNEST does. A row
// whose list is empty or NULL is dropped. A column of structs becomes a column for each member.
func (d *DataFrame) Explode(name string) *DataFrame { return d.then(d.step().Explode(name)) }

// Filter keeps the rows for which cond is true.
func (d *DataFrame) Filter(cond Expr) *DataFrame { return d.then(d.step().Filter(cond.x)) }

// Order is an expression to order by; make one with Asc or Desc.
type Order struct {
	expr      Expr
	desc      bool
	nullsLast bool
}

// Asc orders by e, smallest first; NULLs come before everything.
func Asc(e Expr) Order { return Order{expr: e} }

// Desc orders by e, largest first; NULLs come last.
func Desc(e Expr) Order { return Order{expr: e, desc: true, nullsLast: true} }

// NullsFirst returns o with NULLs before all values.
func (o Order) NullsFirst() Order { return Order{o.expr, o.desc, false} }

// NullsLast returns o with NULLs after all values.
func (o Order) NullsLast() Order { return Order{o.expr, o.desc, true} }

// OrderBy sorts the rows. Rows that are equal in all of by keep their order. The new order holds
// through all steps until the next OrderBy or GroupBy.
func (d *DataFrame) OrderBy(by ...Order) *DataFrame { return d.then(d.step().OrderBy(sortKeys(by))) }

func sortKeys(by []Order) (keys []frame.Expr) {
	for _, o := range by {
		keys = append(keys, frame.SortKey(o.expr.x, o.desc, o.nullsLast))
	}
	return keys
}

// Limit keeps the first n rows.
func (d *DataFrame) Limit(n int64) *DataFrame { return d.then(d.step().Limit(n)) }

// Offset drops the first n rows.
func (d *DataFrame) Offset(n int64) *DataFrame { return d.then(d.step().Offset(n)) }

// Sample keeps n random rows, or all if there are fewer. The same rows and seed give the same
// sample, on any number of nodes.
func (d *DataFrame) Sample(n, seed int64) *DataFrame { return d.then(d.step().Sample(n, seed)) }

// DistinctOn keeps the first of the rows with the same keys, which are given as for GroupBy.
// Without any, it is Distinct.
func (d *DataFrame) DistinctOn(keys ...any) *DataFrame {
	return d.then(d.step().DistinctOn(keysOf("DistinctOn", keys)))
}

// Distinct keeps the first of equal rows.
func (d *DataFrame) Distinct() *DataFrame { return d.then(d.step().Distinct()) }

// Union returns the rows of d, then those of o, as UNION ALL does: columns match by their
// positions. Both must have the same Querier.
func (d *DataFrame) Union(o *DataFrame) *DataFrame { return d.both(o, d.step().Union(o.step())) }

// UnionByName is Union for columns that match by their names. Those that only o has come last. A
// column is NULL in the rows of a side that lacks it.
func (d *DataFrame) UnionByName(o *DataFrame) *DataFrame {
	return d.both(o, d.step().UnionByName(o.step()))
}

// Unpivot turns columns, which are given as for GroupBy, into rows, also where they are NULL. The
// result has the other columns, and then two new ones, with the name and the value.
func (d *DataFrame) Unpivot(name, value string, columns ...any) *DataFrame {
	return d.then(d.step().Unpivot(name, value, keysOf("Unpivot", columns)))
}

// Summarize returns a row for each column, as (SUMMARIZE …) does: column_name, column_type, min,
// max, approx_unique, avg, std, q25, q50, q75, count and null_percentage. It reads the rows even
// for Schema.
func (d *DataFrame) Summarize() *DataFrame { return d.then(d.step().Summarize()) }

// Grouped is a DataFrame with grouping columns, waiting for Agg.
type Grouped struct {
	rows *DataFrame
	keys []frame.Expr
}

// GroupBy groups the rows by columns, given as names, Exprs, or slices of either. Without any, all
// rows are one group.
func (d *DataFrame) GroupBy(keys ...any) *Grouped {
	return &Grouped{rows: d, keys: keysOf("GroupBy", keys)}
}

// keysOf returns the arguments of a method that takes names of columns and Exprs.
func keysOf(method string, keys []any) (exprs []frame.Expr) {
	for _, k := range flatKeys(keys) {
		switch k := k.(type) {
		case Expr:
			exprs = append(exprs, k.x)
		case string:
			exprs = append(exprs, frame.Column(k))
		default:
			err := fmt.Errorf("%s takes column names and Exprs, not %T", method, k)
			exprs = append(exprs, frame.Invalid(err))
		}
	}
	return exprs
}

// flatKeys returns keys with the elements of each slice in its place.
func flatKeys(keys []any) (flat []any) {
	for _, k := range keys {
		switch k := k.(type) {
		case []string:
			for _, name := range k {
				flat = append(flat, name)
			}
		case []Expr:
			for _, e := range k {
				flat = append(flat, e)
			}
		default:
			flat = append(flat, k)
		}
	}
	return flat
}

// Agg computes aggregates for each group: the result has the grouping columns, then one column for
// each of aggs.
func (g *Grouped) Agg(aggs ...Agg) *DataFrame {
	if g == nil {
		g = &Grouped{}
	}
	return g.rows.then(g.rows.step().Aggregate(g.keys, unwrapAggs(aggs)))
}

// Pivot is like Agg, with a column for each of some values of the column on. It has the name of the
// value, and the aggregate of the rows with that value. Lit(v).As(name) gives it another name.
//
//	sales.GroupBy("product").Pivot("region", engine.Sum(units), "north", "south")
//
// Without values it takes all but NULL, in their order, up to 500. To find them it reads the rows,
// even for Schema.
func (g *Grouped) Pivot(on string, a Agg, values ...any) *DataFrame {
	if g == nil {
		g = &Grouped{}
	}
	named := make([]Expr, len(values))
	for i, v := range values {
		switch v := v.(type) {
		case Expr:
			named[i] = v
		case nil:
			named[i] = Lit(v).As("NULL")
		default:
			named[i] = Lit(v)
		}
	}
	return g.rows.then(g.rows.step().Pivot(g.keys, on, a.call, unwrap(named)))
}

// Share returns share index of count, from 0. The shares have each row of d exactly once, whichever
// node computes which, and whatever steps follow. All must see the same tables, files and slices,
// and Go functions must depend only on their arguments. A share keeps the order of its rows.
//
//	mine := engine.FromFile(node.Engine(), "points.sor").Share(node.Index(), node.Size())
//
// If the steps of d treat each row by itself, the calling node reads only a range of each source.
// Of a join that is the preserved side, or else the left one. Groups and partitions of windows are
// divided by a hash of their keys, and other rows by a hash of their values. Rows that may differ
// from run to run, as after a Limit without an order, are all in share 0.
//
// A share of a large text file has the types of the first rows; see docs/applications.md.
func (d *DataFrame) Share(index, count int) *DataFrame { return d.then(d.step().Share(index, count)) }

// Local runs d on this node's chunks of its stored tables. Each chunk is assigned to one node that
// stores it, the table's home if there is one. In a Join, d is restricted and the other side is
// whole; in a RightJoin it is the other way round, and a FullJoin cannot be restricted. Outside a
// cluster, Local is all of d.
//
// The results of all nodes have each row of d once only if d reads such tables, its steps treat
// each row by itself, and no node joins or leaves in between. Files, slices and other sources are
// not divided: each node gets all that it finds there. Aggregates, Distinct, limits and windows see
// only this node's rows. In these cases Local warns. [DataFrame.Share] divides any DataFrame.
func (d *DataFrame) Local() *DataFrame { return d.then(d.step().Local()) }
