package frame

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
)

// Agg is a call of an aggregate or a window function, or an expression of such calls. The zero Agg
// is a mistake.
type Agg struct {
	Name        string // the name of the result column
	IsAlias     bool   // the user has given the Name
	Func        string
	Args        []Expr
	Distinct    bool
	IgnoreNulls bool

	formula *Expr // nil for a call
}

// Agg returns e, which has Aggs in it, as an Agg.
func (e Expr) Agg() Agg { return Agg{Name: e.Name, IsAlias: e.isAlias, formula: &e} }

// Expr returns a as an expression. Its setting says which rows it aggregates.
func (a Agg) Expr() Expr {
	e := Expr{write: a.write}
	if a.formula != nil {
		e = *a.formula
	}
	e.Name, e.isAlias = a.Name, a.IsAlias
	return e
}

func (a Agg) write(w *writer) {
	s := w.setting
	w.traits.calls++
	switch {
	case a.Func == "":
		w.fail(errors.New("an empty Agg: make one with Count, Sum and their like"))
	case s.isGrouped && s.inSubquery:
		w.fail(errors.New("a subquery cannot have an aggregate of the groups: name it in Agg, and use With"))
	case s.isGrouped && s.window == nil:
		a.writeOfGroups(w)
	case !s.isGrouped && (s.isNested || s.isShadowed):
		w.hoist(Expr{write: a.writeOfWindow})
	default:
		a.writeOfWindow(w)
	}
}

// mayKeepNulls has the functions for which IGNORE NULLS is neither the default nor an error.
var mayKeepNulls = []string{"LAG", "LEAD", "FIRST_VALUE", "LAST_VALUE", "NTH_VALUE", "FIRST", "LAST"}

// function returns the function of a, or nil if only the binder knows it.
func (a Agg) function() *aggregate.Func {
	name := strings.ToUpper(a.Func)
	if f, ok := function.LookupAggregate(name); ok {
		return f
	}
	return aggregate.LookupWindow(name)
}

func ordersPeers(f *aggregate.Func) bool { return f != nil && (f.Ordered || f.SplitsPeers) }

// seesOrder reports whether the result of a may depend on the order of its rows.
func (a Agg) seesOrder() bool {
	f := a.function()
	return f == nil || f.User || ordersPeers(f)
}

// writeCall writes a without the clauses after it, with its arguments in a setting.
func (a Agg) writeCall(w *writer, args setting) {
	name := strings.ToUpper(a.Func)
	opening, closing := quote(a.Func)+"(", ")"
	if a.Distinct {
		opening += "DISTINCT "
	}
	if a.IgnoreNulls && slices.Contains(mayKeepNulls, name) {
		closing = " IGNORE NULLS)"
	}
	args.function, args.isShadowed = cmp.Or(w.setting.function, a.Name, a.Func), w.setting.isShadowed
	w.printIn(args, operation(isClosed, opening, inOrder(a.Args), closing))
}

// needsWindow reports whether a is a function such as RANK.
func (a Agg) needsWindow() bool {
	return !isAggregate(a.Func) && aggregate.LookupWindow(strings.ToUpper(a.Func)) != nil
}

// writeOfGroups writes a as an aggregate of GROUP BY.
func (a Agg) writeOfGroups(w *writer) {
	name := strings.ToUpper(a.Func)
	if a.needsWindow() {
		w.fail(fmt.Errorf("%s is a window function: use Over", name))
	} else if _, isScalar := function.Lookup(name); isScalar && !isAggregate(name) {
		w.fail(fmt.Errorf("%s is no aggregate: use Call", name))
	}
	w.traits.hasAggregate = true
	if a.seesOrder() {
		w.traits.seesOrder, w.traits.readsOrder = true, true
	}
	a.writeCall(w, setting{keys: w.setting.keys, isNested: true})
	if filter := w.setting.filter; filter != nil {
		w.printIn(setting{isNested: true, isShadowed: w.setting.isShadowed}, " FILTER (WHERE ", *filter, ")")
	}
}

// Aggregate returns a row for each group, with its keys and its aggregates.
func (s *Step) Aggregate(keys []Expr, aggs []Agg) *Step {
	return s.then("GroupBy.Agg", func(w *writer, in *cte) {
		calls := make([]Expr, len(aggs))
		for i, a := range aggs {
			calls[i] = a.Expr()
		}
		w.group(in, w.groupKeys(keys), w.expand(allIn(setting{isGrouped: true, keys: keys}, calls)...))
	})
}

func (w *writer) groupKeys(keys []Expr) []Expr {
	return w.expand(allIn(setting{isNested: true}, inOrder(keys))...)
}

// group writes a query with GROUP BY, of expressions that have been expanded.
func (w *writer) group(in *cte, keys, calls []Expr) {
	in = w.prepare(in)
	w.selectInOrder(slices.Concat(keys, calls), order{})
	w.from(in)
	w.cte.isGrouped = true
	if len(keys) > 0 {
		w.print(" GROUP BY ")
	} else if !w.traits.hasAggregate {
		w.print(" HAVING COUNT(*) >= 0") // one group
	}
	for i := range keys {
		w.print(comma(i) + number(int64(i+1)))
	}
}

// Pivot returns a row for each group, with a column for each of the values of the column on. If
// there are none, it has those of the rows.
func (s *Step) Pivot(keys []Expr, on string, a Agg, values []Expr) *Step {
	cell := func(filter *Expr) Expr {
		ofCell := setting{isGrouped: true, keys: append(slices.Clip(keys), Column(on)), filter: filter}
		return allIn(ofCell, []Expr{a.Expr()})[0]
	}
	if len(values) == 0 {
		return s.pivotOnAll(keys, on, cell(nil))
	}
	return s.then("GroupBy.Pivot", func(w *writer, in *cte) {
		cells := make([]Expr, len(values))
		for i, v := range values {
			cells[i] = cell(new(Call("<=>", Column(on), v))).Alias(v.Name)
			w.dryRun(cells[i])
		}
		if w.traits.collapses {
			w.fail(errNoAgg)
		}
		w.group(in, w.groupKeys(keys), cells)
	})
}

// errNoAgg is for an expression whose aggregates would ignore a window or the cell of a Pivot.
var errNoAgg = errors.New("the expression needs Aggs as its aggregates: make them with Sum, CallAgg and their like")

func (s *Step) pivotOnAll(keys []Expr, on string, cell Expr) *Step {
	return s.then("GroupBy.Pivot", func(w *writer, in *cte) {
		groups := w.groupKeys(keys)
		if len(keys) == 0 { // PIVOT would group by all other columns
			groups = []Expr{sequence("0")}
		}
		w.dryRun(cell)
		w.extend(groups, w.prepare(in))
		withKeys := w.staged(w.subquery())
		w.scope = in.columns
		w.print("PIVOT ", withKeys, w.alias(), " ON ", Column(on), " USING ", cell.whole(),
			" GROUP BY "+strings.Join(withKeys.ids[len(in.ids):], ", "))
		w.cte.isGrouped = true
		names := w.describe()
		copy(names, namesOf(groups))
		w.rename(names)
		if len(keys) == 0 && w.err == nil {
			pivoted := w.subquery()
			w.project(pivoted.all()[1:], pivoted)
		}
	})
}
