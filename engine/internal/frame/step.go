package frame

import (
	"fmt"
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/sql"
)

// Step is a source of rows, or an operation on the rows of other steps. Its methods are those of
// engine.DataFrame. A nil Step is a mistake.
type Step struct {
	owner  any
	method string // errors name this method
	write  func(*writer)
}

// Owner returns what runs the first source of s, or nil. All its sources must have the same.
func (s *Step) Owner() any {
	if s == nil {
		return nil
	}
	return s.owner
}

// then returns a step that reads s. It has the same columns, unless write sets others.
func (s *Step) then(method string, write func(w *writer, in *cte)) *Step {
	return &Step{s.Owner(), method, func(w *writer) {
		in := w.read(s)
		if w.err == nil {
			w.columns = in.columns
			write(w, in)
		}
	}}
}

// Select computes a column for each expression.
func (s *Step) Select(items []Expr) *Step {
	return s.then("Select", func(w *writer, in *cte) { w.project(items, in) })
}

// With adds columns, or replaces the last one of the same name.
func (s *Step) With(added []Expr) *Step {
	return s.then("With", func(w *writer, in *cte) {
		var items []Expr
		write := w.extend
		if slices.ContainsFunc(namesOf(added), in.has) {
			items, write = in.all(), w.project
		}
		last := map[string]int{}
		for i, e := range items {
			last[e.Name] = i
		}
		for _, e := range added {
			if i, ok := last[e.Name]; ok {
				items[i] = e
			} else {
				last[e.Name] = len(items)
				items = append(items, e)
			}
		}
		write(items, in)
	})
}

// Drop removes all columns with some names.
func (s *Step) Drop(names []string) *Step {
	return s.then("Drop", func(w *writer, in *cte) {
		for _, name := range names {
			w.find(name)
		}
		w.project(slices.DeleteFunc(in.all(), func(e Expr) bool { return slices.Contains(names, e.Name) }), in)
	})
}

// Rename gives a column a name that no other has.
func (s *Step) Rename(from, to string) *Step {
	return s.then("Rename", func(w *writer, in *cte) {
		i, ok := w.find(from)
		if !ok {
			return
		} else if to != from && in.has(to) {
			w.fail(fmt.Errorf("there is a column %q already", to))
		}
		items := in.all()
		items[i].Name = to
		w.project(items, in)
	})
}

// Explode replaces a column by its UNNEST: rows for a list, and columns for a struct.
func (s *Step) Explode(name string) *Step {
	return s.then("Explode", func(w *writer, in *cte) {
		i, ok := w.find(name)
		if !ok {
			return
		}
		items := in.all()
		items[i] = Call("UNNEST", items[i]).As(name)
		w.project(items, in)
		found := w.describe()
		if w.err != nil {
			return
		}
		if made := found[i : i+1+len(found)-len(items)]; len(made) != 1 || quote(made[0]) != in.ids[i] {
			w.rename(slices.Concat(in.names[:i], made, in.names[i+1:]))
		}
	})
}

// Filter keeps the rows for which cond is true.
func (s *Step) Filter(cond Expr) *Step {
	return s.then("Filter", func(w *writer, in *cte) {
		w.print("SELECT * FROM ", in, " WHERE ", cond.condition("").whole())
	})
}

// SortKey returns a key for OrderBy or a Window. NULL is the smallest value in any dialect.
func SortKey(x Expr, descending bool) Expr {
	if descending {
		return sequence(x.whole(), " DESC NULLS LAST")
	}
	return sequence(x.whole(), " NULLS FIRST")
}

// OrderBy sorts the rows by results of SortKey.
func (s *Step) OrderBy(keys []Expr) *Step {
	if len(keys) == 0 {
		return s
	}
	return s.then("OrderBy", func(w *writer, in *cte) { w.print("SELECT * FROM ", in, " ORDER BY ", keys) })
}

// Limit keeps the first n rows.
func (s *Step) Limit(n int64) *Step {
	return s.then("Limit", func(w *writer, in *cte) { w.print("SELECT * FROM ", in, " LIMIT "+number(max(n, 0))) })
}

// Distinct drops duplicate rows.
func (s *Step) Distinct() *Step {
	return s.then("Distinct", func(w *writer, in *cte) { w.print("SELECT DISTINCT * FROM ", in) })
}

// Union returns the rows of s, and then those of o.
func (s *Step) Union(o *Step) *Step {
	return s.then("Union", func(w *writer, in *cte) {
		other := w.input(o)
		if len(in.names) != len(other.names) {
			w.fail(fmt.Errorf("%d columns and %d columns", len(in.names), len(other.names)))
		}
		w.print("SELECT * FROM ", in, " UNION ALL SELECT * FROM ", other)
	})
}

// FlatMap adds a column with the values that f makes of each row.
func (s *Step) FlatMap(f *function.Flat, name string) *Step {
	return s.then("FlatMap "+f.Name, func(w *writer, in *cte) {
		w.goTable(sql.FlatMap{Func: f, Columns: in.names, Name: name}, ", ", in)
		w.rename(append(slices.Clip(in.names), name))
	})
}

// Local keeps the rows from the chunks of this node.
func (s *Step) Local() *Step {
	return s.then("Local", func(w *writer, in *cte) {
		w.isLocal = true
		w.goTable(sql.Local{}, ", ", in)
	})
}

// goTable writes a query of GO_TABLE, whose first argument is v.
func (w *writer) goTable(v any, more ...any) {
	w.print("SELECT * FROM "+sql.GoTable+"(", code("", v), sequence(more...), ")")
}
