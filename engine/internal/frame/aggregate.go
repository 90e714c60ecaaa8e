package frame

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
)

// Agg is a call of an aggregate or a window function. The zero Agg is a mistake.
type Agg struct {
	Name        string // the name of the result column
	Func        string
	Args        []Expr
	Distinct    bool
	IgnoreNulls bool
}

// mayKeepNulls has the functions for which IGNORE NULLS is neither the default nor an error.
var mayKeepNulls = []string{"LAG", "LEAD", "FIRST_VALUE", "LAST_VALUE", "NTH_VALUE", "FIRST", "LAST"}

// call returns a, followed by some clauses.
func (a Agg) call(clauses ...any) Expr {
	if a.Func == "" {
		return Invalid(errors.New("an empty Agg: make one with Count, Sum and their like"))
	}
	opening, closing := quote(a.Func)+"(", ")"
	if a.Distinct {
		opening += "DISTINCT "
	}
	if a.IgnoreNulls && slices.Contains(mayKeepNulls, strings.ToUpper(a.Func)) {
		closing = " IGNORE NULLS)"
	}
	return operation(isClosed, opening, a.Args, closing, sequence(clauses...)).As(a.Name)
}

// ofGroups is call where there is no window.
func (a Agg) ofGroups(clauses ...any) Expr {
	name := strings.ToUpper(a.Func)
	_, isAggregate := function.LookupAggregate(name)
	_, isScalar := function.Lookup(name)
	switch {
	case isAggregate:
	case aggregate.LookupWindow(name) != nil:
		return Invalid(fmt.Errorf("%s is a window function: use Over", name))
	case isScalar:
		return Invalid(fmt.Errorf("%s is no aggregate: use Call", name))
	}
	return a.call(clauses...)
}

// Aggregate returns a row for each group, with its keys and its aggregates.
func (s *Step) Aggregate(keys []Expr, aggs []Agg) *Step {
	calls := make([]Expr, len(aggs))
	for i, a := range aggs {
		calls[i] = a.ofGroups()
	}
	return s.grouped("Agg", keys, calls)
}

func (s *Step) grouped(method string, keys, calls []Expr) *Step {
	return s.then("GroupBy."+method, func(w *writer, in *cte) {
		w.project(slices.Concat(keys, calls), in)
		if len(keys) > 0 {
			w.print(" GROUP BY ")
		} else if len(calls) == 0 {
			w.print(" HAVING COUNT(*) >= 0") // one group
		}
		for i := range keys {
			w.print(comma(i) + number(int64(i+1)))
		}
	})
}

// Pivot returns a row for each group, with a column for each of the values of the column on. If
// there are none, it has those of the rows.
func (s *Step) Pivot(keys []Expr, on string, a Agg, values []Expr) *Step {
	if len(values) == 0 {
		return s.pivotOnAll(keys, on, a)
	}
	cells := make([]Expr, len(values))
	for i, v := range values {
		cells[i] = a.ofGroups(" FILTER (WHERE ", Call("<=>", Column(on), v), ")").As(v.Name)
	}
	return s.grouped("Pivot", keys, cells)
}

func (s *Step) pivotOnAll(keys []Expr, on string, a Agg) *Step {
	groups := keys
	if len(keys) == 0 { // PIVOT would group by all other columns
		groups = []Expr{sequence("0")}
	}
	return s.then("GroupBy.Pivot", func(w *writer, in *cte) {
		w.extend(groups, in)
		withKeys := w.subquery()
		w.scope = in.columns
		w.print("PIVOT ", withKeys, " ON ", Column(on), " USING ", a.ofGroups(),
			" GROUP BY "+strings.Join(withKeys.ids[len(in.ids):], ", "))
		names := w.describe()
		copy(names, namesOf(groups))
		w.rename(names)
		if len(keys) == 0 && w.err == nil {
			pivoted := w.subquery()
			w.project(pivoted.all()[1:], pivoted)
		}
	})
}
