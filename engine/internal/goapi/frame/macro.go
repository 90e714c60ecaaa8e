package frame

import (
	"strings"
	"sync"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// contents is what the call of a function or a macro stands for.
type contents struct{ hasAggregate, hasWindow, hasSubquery bool }

// listedAggregates also has those that the binder makes of others.
var listedAggregates = sync.OnceValue(func() map[string]bool {
	all := map[string]bool{}
	for _, f := range sql.Functions() {
		if f.Class == "aggregate" && f.Name != "FILTER" { // a clause, and a function of lists
			all[f.Name] = true
		}
	}
	return all
})

// contentsOf returns the contents of a call. It reads macros only if there is an order to keep.
func (w *writer) contentsOf(name string) contents {
	name = strings.ToUpper(name)
	_, isScalar := function.Lookup(name)
	switch {
	case isAggregate(name), !isScalar && listedAggregates()[name]:
		return contents{hasAggregate: true}
	case isScalar, w.source == nil, !w.source.isOrdered, function.IsClosedToMacros(name):
		return contents{}
	}
	if _, known := w.macros[name]; !known {
		if w.macros == nil {
			w.macros = map[string]contents{}
		}
		w.macros[name] = contents{} // its statement has its own name
		w.macros[name] = w.readMacro(name)
	}
	return w.macros[name]
}

func (w *writer) readMacro(name string) contents {
	text, err := w.Macro(name)
	w.fail(err)
	if text == "" {
		return contents{}
	}
	for _, d := range []syntax.Dialect{w.Dialect, syntax.Standard, syntax.DuckDB, syntax.Postgres, syntax.MySQL} {
		o := d.Outline(text, nil)
		if len(o.Calls) == 0 { // the macro is of another dialect
			continue
		}
		c := contents{hasWindow: o.HasWindow, hasSubquery: len(o.Subqueries) > 0}
		for _, call := range o.Calls {
			inner := w.contentsOf(call.Name)
			c.hasAggregate = c.hasAggregate || inner.hasAggregate && !call.HasWindow
			c.hasWindow, c.hasSubquery = c.hasWindow || inner.hasWindow, c.hasSubquery || inner.hasSubquery
		}
		return c
	}
	return contents{hasSubquery: true} // a function with $1 has no outline
}
