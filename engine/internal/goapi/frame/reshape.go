package frame

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// Union returns the rows of s, and then those of o.
func (s *Step) Union(o *Step) *Step {
	return s.then("Union", func(w *writer, in *cte) {
		other := w.input(o)
		if len(in.names) != len(other.names) {
			w.fail(fmt.Errorf("%d columns and %d columns", len(in.names), len(other.names)))
		}
		w.print("SELECT * FROM ", w.sorted(in), " UNION ALL SELECT * FROM ", w.sorted(other))
		w.isOrdered = in.isOrdered || other.isOrdered
	})
}

// UnionByName is Union for columns that match by their exact names. Those with a repeated name
// match in their order.
func (s *Step) UnionByName(o *Step) *Step {
	return s.then("UnionByName", func(w *writer, in *cte) {
		other, null, free := w.input(o), sequence("NULL"), map[string][]int{}
		for i, name := range in.names {
			free[name] = append(free[name], i)
		}
		upper, lower := in.all(), slices.Repeat([]Expr{null}, len(in.names))
		for _, e := range other.all() {
			if at := free[e.Name]; len(at) > 0 {
				lower[at[0]], free[e.Name] = e, at[1:]
			} else {
				upper, lower = append(upper, null.Alias(e.Name)), append(lower, e)
			}
		}
		w.project(upper, w.sorted(in))
		w.unsorted = nil
		w.print(" UNION ALL ")
		w.scope = other.columns
		w.selectAs(lower, w.columns)
		w.from(w.sorted(other))
		w.isOrdered = in.isOrdered || other.isOrdered
	})
}

// Unpivot makes a row of each of some expressions, with the columns that they do not use, and then
// its name and its value.
func (s *Step) Unpivot(name, value string, cells []Expr) *Step {
	return s.then("Unpivot", func(w *writer, in *cte) {
		if len(cells) == 0 {
			w.fail(errors.New("no columns to turn into rows"))
		}
		cells, kept := w.expand(cells...), in.all()
		for _, e := range cells {
			for _, i := range w.dryRun(e) {
				kept[i] = Expr{}
			}
		}
		kept = slices.DeleteFunc(kept, func(e Expr) bool { return e.write == nil })
		for _, taken := range []string{name, value} {
			if name == value || slices.Contains(namesOf(kept), taken) {
				w.fail(fmt.Errorf("there is a column %q already", taken))
			}
		}
		w.project(slices.Concat(kept, cells), w.prepare(in))
		wide := w.renumbered(w.subquery())
		nameID, valueID := w.hiddenID(), w.hiddenID()
		w.project(append(wide.all()[:len(kept)], sequence(nameID).Alias(name), sequence(valueID).Alias(value)), wide)
		w.print(" UNPIVOT INCLUDE NULLS (" + valueID + " FOR " + nameID + " IN (")
		for i, e := range cells {
			w.print(comma(i) + wide.ids[len(kept)+i] + " AS " + syntax.QuoteString(e.Name))
		}
		w.print("))")
		w.cte = w.sorted(w.cte) // the cells of a row tie, and only now come in their order
	})
}

// summaryNames are the columns of SUMMARIZE. To ask for them would read all rows once more.
const summaryNames = "column_name column_type min max approx_unique avg std q25 q50 q75 count null_percentage"

// Summarize returns a row of statistics for each column.
func (s *Step) Summarize() *Step {
	return s.then("Summarize", func(w *writer, in *cte) {
		if len(in.names) == 0 {
			w.fail(errors.New("the DataFrame has no columns"))
		}
		w.print("SELECT * FROM (SUMMARIZE SELECT ")
		for i, name := range in.names {
			w.print(comma(i) + in.ids[i] + " AS " + quote(name))
		}
		w.print(" FROM ", in, ")")
		w.rename(strings.Fields(summaryNames))
		w.cte.isGrouped = true
	})
}
