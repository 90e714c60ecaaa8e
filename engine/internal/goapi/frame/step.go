package frame

import (
	"fmt"
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan/share"
	"github.com/eau2db/eau2/engine/internal/sql"
)

// Step is a source of rows, or an operation on the rows of other steps. Its methods are those of
// engine.DataFrame. A nil Step is a mistake.
type Step struct {
	owner  any
	method string // errors name this method
	write  func(*writer)
	files  *fileSource // nil unless the step reads files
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
	return &Step{owner: s.Owner(), method: method, write: func(w *writer) {
		in := w.read(s)
		if w.err == nil {
			w.columns = in.columns
			write(w, in)
		}
	}}
}

// Select computes a column for each expression. Aggregates alone give one row.
func (s *Step) Select(items []Expr) *Step {
	return s.then("Select", func(w *writer, in *cte) {
		items := w.expand(items...)
		if w.traits.hasAggregate && !w.traits.isPerRow {
			w.group(in, nil, allIn(setting{isGrouped: true}, items))
		} else {
			w.project(items, w.prepare(in))
		}
	})
}

// With adds columns, or replaces the first one of the same name. A column that has only a default
// name, and that the expression does not use, is kept under another, after all others.
func (s *Step) With(added []Expr) *Step {
	return s.then("With", func(w *writer, in *cte) {
		added := w.expand(added...)
		names := freeNames{in: in.columns, last: map[string]int{}, suffixes: map[string]int{}}
		for i, e := range added {
			names.last[e.Name] = i
		}
		added, displaced := names.lastOfEach(added)
		w.displaced = append(w.displaced, namesOf(displaced)...)
		if !slices.ContainsFunc(namesOf(added), in.has) {
			w.extend(append(added, displaced...), w.prepare(in))
			return
		}
		items := in.all()
		for _, e := range added {
			switch i, ok := in.first[e.Name]; {
			case !ok:
				items = append(items, e)
			case e.isAlias || !w.defaults[e.Name] || slices.Contains(w.dryRun(e), i):
				items[i] = e
			default:
				kept := items[i].As(names.like(e.Name))
				displaced, w.displaced = append(displaced, kept), append(w.displaced, kept.Name)
				items[i] = e
			}
		}
		w.project(append(items, displaced...), w.prepare(in))
	})
}

// NoteDisplaced returns s as a step that sets *names to those under which With has kept a
// column that has lost its name.
func (s *Step) NoteDisplaced(names *[]string) *Step {
	return s.then("", func(w *writer, in *cte) { w.cte, *names = in, w.displaced })
}

// freeNames makes names for the columns that lose theirs in With.
type freeNames struct {
	in       columns
	last     map[string]int // the last expression of each name
	suffixes map[string]int
}

// lastOfEach returns the last expression of each name in the place of the first, and the other
// expressions with free names.
func (f freeNames) lastOfEach(all []Expr) (kept, displaced []Expr) {
	seen := map[string]bool{}
	for i, e := range all {
		last := f.last[e.Name]
		if !seen[e.Name] {
			seen[e.Name] = true
			kept = append(kept, all[last])
		}
		if i != last {
			e.Name = f.like(e.Name)
			displaced = append(displaced, e)
		}
	}
	return kept, displaced
}

func (f freeNames) like(name string) string {
	for {
		f.suffixes[name]++
		free := fmt.Sprint(name, "_", f.suffixes[name])
		if _, taken := f.last[free]; !taken && !f.in.has(free) {
			return free
		}
	}
}

// noteDefaults notes the names of new columns that the user has not chosen.
func (w *writer) noteDefaults(items []Expr) {
	for _, e := range items {
		if e.isAlias || e.form == isColumn || w.scope.has(e.Name) {
			continue
		}
		if w.defaults == nil {
			w.defaults = map[string]bool{}
		}
		w.defaults[e.Name] = true
	}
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
		w.project(items, w.sorted(in)) // positions would tie among the elements
		w.unsorted = nil
		found := w.describe()
		if w.err != nil {
			return
		}
		if made := found[i : i+1+len(found)-len(items)]; len(made) != 1 || quote(made[0]) != in.ids[i] {
			w.rename(slices.Concat(in.names[:i], made, in.names[i+1:]))
		}
	})
}

// FlatMap adds a column with the values that f makes of each row.
func (s *Step) FlatMap(f *function.Flat, name string) *Step {
	return s.then("FlatMap "+f.Name, func(w *writer, in *cte) {
		w.goTable(sql.FlatMap{Func: f, Columns: in.names, Name: name}, ", ", w.sorted(in))
		w.isOrdered = in.isOrdered
		w.rename(append(slices.Clip(in.names), name))
	})
}

// Fail is a step of a method that has met an error, which is reported when it runs.
func (s *Step) Fail(method string, err error) *Step {
	return s.then(method, func(w *writer, _ *cte) { w.fail(err) })
}

// Local keeps the rows from the chunks of this node.
func (s *Step) Local() *Step {
	return s.then("Local", func(w *writer, in *cte) {
		w.isLocal, w.order = true, in.order
		w.goTable(sql.Local{}, ", ", in)
	})
}

// Share keeps one of several shares of the rows.
func (s *Step) Share(index, count int) *Step {
	return &Step{owner: s.Owner(), method: "Share", write: func(w *writer) {
		if index < 0 || index >= count {
			w.fail(fmt.Errorf("there is no share %d of %d: the index must be from 0 to count - 1", index, count))
		}
		in := w.observed(w.readApart(s))
		if w.err != nil {
			return
		}
		w.columns, w.isLocal, w.isOrdered = in.columns, true, in.isOrdered
		if !in.isOrdered {
			w.hasOwnOrder()
		}
		w.goTable(share.Share{Index: index, Count: count}, ", ", in)
	}}
}

// readApart is read for a step whose input must have the same query, whatever the other steps need
// of its order. All shares must divide the same plan.
func (w *writer) readApart(s *Step) (in *cte) {
	done, keepsOrder, isStale := w.done, w.keepsOrder, w.isStale
	w.keepsOrder = map[*Step]bool{}
	for in == nil || w.isStale && w.err == nil {
		w.done, w.isStale = map[*Step]*cte{}, false
		in = w.read(s)
	}
	w.done, w.keepsOrder, w.isStale = done, keepsOrder, isStale
	return in
}

// goTable writes a query of GO_TABLE, whose first argument is v.
func (w *writer) goTable(v any, more ...any) {
	w.print("SELECT * FROM "+sql.GoTable+"(", code("", v), sequence(more...), ")")
}
