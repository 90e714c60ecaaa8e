package frame

// The rows of slices and files have an order of their own, which the engine keeps through filters
// and projections. To keep it through a join or a window costs a number for each row and a sort, so
// a source counts as ordered only if a later step reads the order. That is known once the steps are
// written, and Generate then writes them again.

// orderReader is how a step reads the order of its rows.
type orderReader int

const (
	direct    orderReader = iota // the rows still come as from their source
	reordered                    // a step between may have changed their order
	ranking                      // the step also needs the keys of their sort, to know which rows tie
)

// readOrder notes that a step reads the order of c, so the steps below it must keep theirs.
func (g *generator) readOrder(c *cte, by orderReader) {
	if c.isGrouped || c.readBy > by {
		return
	}
	c.readBy = by + 1
	if c.isSort { // later steps keep its order, so only its ties depend on the earlier ones
		by = direct
	}
	if c.reorders {
		by = max(by, reordered)
	}
	needsMore := c.ordered != nil && (c.isCut && by == ranking || !c.isCut && by >= reordered)
	if needsMore && !g.keepsOrder[c.ordered] {
		g.keepsOrder[c.ordered], g.isStale = true, true
	}
	for _, p := range c.body {
		if p.input != nil {
			g.readOrder(p.input, by)
		}
	}
}

// hasOwnOrder marks the step of w as a source whose rows have an order.
func (w *writer) hasOwnOrder() { w.ordered, w.isOrdered = w.step, w.keepsOrder[w.step] }

// ranked returns in for a step that ranks its rows, and sets the keys in which peers are equal.
// Without those of a sort, each row has its own rank.
func (w *writer) ranked(in *cte) *cte {
	in = w.untied(in)
	if w.traits.seesOrder { // the rows must also come in their order
		own := w.over(in)
		own.order = in.order
		own.print("SELECT * FROM ", in)
		own.orderBy(in.keys())
		in = own.cte
	}
	in.observe()
	w.ties = in.keys()
	for i, p := range in.positions {
		if p.isKey {
			w.peers = w.ties[:i+1]
		}
	}
	if w.peers == nil {
		w.peers = w.ties
	}
	return in
}
