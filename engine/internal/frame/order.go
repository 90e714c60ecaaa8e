package frame

import "slices"

// order says how the rows of a CTE are ordered.
type order struct {
	isOrdered bool
	// positions are the ids of hidden columns, after all others, by which the rows must be sorted.
	// Without any, the rows come in their order.
	positions []string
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
	return sequence(x.whole(), direction+nulls)
}

// OrderBy sorts the rows by results of SortKey.
func (s *Step) OrderBy(keys []Expr) *Step {
	if len(keys) == 0 {
		return s
	}
	return s.then("OrderBy", func(w *writer, in *cte) {
		keys := w.expand(keys...)
		w.sort(w.prepare(in), keys)
	})
}

// sort writes a query that sorts in by some keys, and then by its positions, which it drops.
func (w *writer) sort(in *cte, keys []Expr) {
	w.selectVisible(in)
	if len(in.names) > 0 {
		w.isOrdered = true
		w.unlessObserved(slices.Clip(w.body))
	}
	for _, id := range in.positions {
		keys = append(keys, SortKey(sequence(id), false, true)) // an outer join adds NULLs
	}
	w.print(" ORDER BY ", keys)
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
	own, id := w.over(in), w.hiddenID()
	own.order = order{true, []string{id}}
	own.print("SELECT *, ROW_NUMBER() OVER () AS "+id+" FROM ", in)
	own.unlessObserved([]piece{{text: "SELECT *, 0 AS " + id + " FROM "}, {input: in}})
	return own.cte
}

// renumbered is numbered with a single position, in which no rows tie.
func (w *writer) renumbered(in *cte) *cte { return w.numbered(w.sorted(in)) }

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
	body []piece
}

func (w *writer) unlessObserved(body []piece) {
	w.shortcuts = append(w.shortcuts, shortcut{w.cte, body})
}

// result returns the query of the last step, and removes the sorts that nothing observes.
func (w *writer) result(last *Step) *cte {
	in := w.observed(w.read(last))
	for _, s := range w.shortcuts {
		if !s.of.isObserved {
			s.of.body = s.body
		}
	}
	return in
}
