package frame

import (
	"slices"
	"strings"
	"sync"
)

// order says how the rows of a CTE are ordered.
type order struct {
	isOrdered bool
	// positions are hidden columns, after all others, by which the rows must be sorted. Without any,
	// the rows come in their order.
	positions []position
}

// position is the number of a row, or a key of a sort that has been deferred.
type position struct {
	id, direction string
	isKey         bool // it is a key of the last sort
}

// byNumber is the direction of row numbers, to which an outer join adds NULLs.
const byNumber = " NULLS LAST"

// maxPositions keeps a chain of sorts and joins from making its rows ever wider.
const maxPositions = 8

func (o order) keys() []Expr {
	keys := make([]Expr, len(o.positions))
	for i, p := range o.positions {
		keys[i] = sequence(p.id)
		keys[i].direction = p.direction
	}
	return keys
}

// moreItems returns the positions as the end of a SELECT list.
func (o order) moreItems() (text string) {
	for _, p := range o.positions {
		text += ", " + p.id
	}
	return text
}

// SortKey returns a key for OrderBy or a Window, which means the same in any dialect.
func SortKey(x Expr, descending, nullsLast bool) Expr {
	direction, nulls := "", " NULLS FIRST"
	if descending {
		direction = " DESC"
	}
	if nullsLast {
		nulls = " NULLS LAST"
	}
	key := sequence(x.whole())
	key.direction = direction + nulls
	return key
}

// orderBy writes an ORDER BY, and returns the text of each key without its direction.
func (w *writer) orderBy(keys []Expr) [][]piece {
	w.print(" ORDER BY ")
	texts := make([][]piece, len(keys))
	for i, key := range keys {
		w.print(comma(i))
		from := len(w.body)
		w.print(key)
		texts[i] = w.body[from:]
		w.print(key.direction)
	}
	return texts
}

// OrderBy sorts the rows by results of SortKey.
func (s *Step) OrderBy(keys []Expr) *Step {
	if len(keys) == 0 {
		return s
	}
	return s.then("OrderBy", func(w *writer, in *cte) {
		keys := w.expand(keys...)
		if in.unsorted != nil && w.canDeferSort() { // one sort by the keys of both
			in = in.unsorted()
		}
		w.sort(w.prepare(in), keys)
		w.isSort = true
	})
}

// canDeferSort reports whether the keys of the step can be columns. SQL text may be the number of
// one.
func (w *writer) canDeferSort() bool { return w.traits.isRepeatable() && !w.hasSQL }

// sort writes a query that sorts in by some keys, and then by its positions, which it drops.
func (w *writer) sort(in *cte, keys []Expr) {
	w.selectVisible(in)
	texts := w.orderBy(slices.Concat(keys, in.keys()))
	if len(in.names) == 0 {
		return
	}
	withKeys := sync.OnceValue(func() *cte {
		own := w.over(in)
		own.print("SELECT *")
		for i, key := range keys {
			p := position{w.hiddenID(), key.direction, true}
			own.print(", ")
			own.body = append(own.body, texts[i]...)
			own.print(" AS " + p.id)
			own.positions = append(own.positions, p)
		}
		own.print(" FROM ", in, w.alias())
		for _, p := range in.positions {
			own.positions = append(own.positions, position{p.id, p.direction, false})
		}
		own.isOrdered, own.isSort = true, len(keys) > 0
		return own.cte
	})
	w.isOrdered = true
	if len(keys) > 0 && w.canDeferSort() && len(in.positions) < maxPositions {
		w.unsorted = withKeys
	}
	// The binder still checks the keys, and the optimizer drops them.
	w.unlessObserved(func() []piece { return w.unordered(withKeys()).body })
}

// keepUnsorted gives the query of w an unsorted form, if its input has one. The query must treat
// each row by itself. Its SELECT list ends before piece listEnd, which is 0 if that has a star.
func (w *writer) keepUnsorted(from *cte, listEnd int) {
	if from.unsorted == nil || !w.isOrdered || !w.traits.isRepeatable() {
		return
	}
	c := w.cte
	c.unsorted = sync.OnceValue(func() *cte {
		in := from.unsorted()
		own := &cte{columns: c.columns, method: c.method, body: slices.Clone(c.body), order: in.order}
		for i, p := range own.body {
			if p.input == from {
				own.body[i].input = in
			}
		}
		if listEnd > 0 {
			own.body = slices.Insert(own.body, listEnd, piece{text: in.moreItems()})
		}
		return own
	})
}

// selectVisible writes a query of in without its hidden columns.
func (w *writer) selectVisible(in *cte) {
	if w.hasHidden(in) {
		w.selectAs(in.all(), in.columns)
	} else {
		w.print("SELECT *")
	}
	w.from(in)
}

// sorted returns in without positions, so that its rows come in their order.
func (w *writer) sorted(in *cte) *cte {
	if len(in.positions) == 0 {
		return in
	}
	own := w.over(in)
	own.sort(in, nil)
	return own.cte
}

// numbered returns in with positions, if it has an order, for an operator that would lose that.
func (w *writer) numbered(in *cte) *cte {
	if !in.isOrdered || len(in.positions) > 0 {
		return in
	}
	if in.unsorted == nil {
		return w.renumbered(in)
	}
	return w.withNumber(in.unsorted(), stableWindow)
}

// stableWindow numbers rows as a sort orders its ties: groups by their keys, others as they come.
const stableWindow = "ORDER BY TRUE"

// bounded is numbered for a step that adds further positions.
func (w *writer) bounded(in *cte) *cte {
	if len(in.positions) >= maxPositions {
		return w.renumbered(in)
	}
	return w.numbered(in)
}

// untied is bounded with positions in which no rows tie.
func (w *writer) untied(in *cte) *cte {
	if n := len(in.positions); n > 0 && n < maxPositions {
		return w.withNumber(in, stableWindow)
	}
	return w.bounded(in)
}

// beforePadding returns in with positions that are less than the NULLs which an outer join adds.
func (w *writer) beforePadding(in *cte) *cte {
	if len(in.positions) == 0 {
		return in
	}
	own, id := w.over(in), w.hiddenID()
	own.order = order{true, append([]position{{id, byNumber, false}}, in.positions...)}
	own.print("SELECT "+strings.Join(in.ids, ", ")+", 0 AS "+id+in.moreItems()+" FROM ", in)
	return own.cte
}

// renumbered is numbered with a single position, in which no rows tie. The rows come in its order.
func (w *writer) renumbered(in *cte) *cte {
	if !in.isOrdered {
		return in
	}
	return w.withNumber(w.sorted(in), "")
}

// withNumber returns in with the numbers of its rows in a window as its last position.
func (w *writer) withNumber(in *cte, window string) *cte {
	own, id := w.over(in), w.hiddenID()
	own.order = order{true, append(slices.Clip(in.positions), position{id, byNumber, false})}
	list := "SELECT *"
	if len(in.positions) > 0 {
		list = "SELECT " + strings.Join(in.ids, ", ") + in.moreItems()
	}
	own.print(list+", ROW_NUMBER() OVER ("+window+") AS "+id+" FROM ", in)
	own.unlessObserved(func() []piece { return []piece{{text: list + ", 0 AS " + id + " FROM "}, {input: in}} })
	return own.cte
}

// unordered returns in without its order.
func (w *writer) unordered(in *cte) *cte {
	if !in.isOrdered {
		return in
	}
	own := w.over(in)
	own.selectVisible(in)
	return own.cte
}

// observed is sorted for a reader whose rows depend on the order.
func (w *writer) observed(in *cte) *cte {
	in = w.sorted(in)
	in.observe()
	return in
}

func (c *cte) observe() {
	if !c.isOrdered || c.isObserved {
		return
	}
	c.isObserved = true
	for _, p := range c.body {
		if p.input != nil {
			p.input.observe()
		}
	}
}

// shortcut is a cheaper body for a CTE, which gives the same rows in any order.
type shortcut struct {
	of   *cte
	body func() []piece
}

func (w *writer) unlessObserved(body func() []piece) {
	w.shortcuts = append(w.shortcuts, shortcut{w.cte, body})
}

// result returns the query of the last step, and removes the sorts that nothing observes.
func (w *writer) result(last *Step) *cte {
	in := w.observed(w.read(last))
	for _, s := range w.shortcuts {
		if w.err == nil && !s.of.isObserved {
			s.of.body = s.body()
		}
	}
	return in
}
