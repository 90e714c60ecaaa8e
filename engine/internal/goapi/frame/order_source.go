package frame

// The rows of slices and files have an order of their own, which the engine keeps through filters
// and projections. To keep it through a join or a window costs a number for each row and a sort, so
// a source counts as ordered only if a later step reads the order. Likewise, the steps after a sort
// keep its keys only for a rank. Both are known once the steps are written, and Generate then
// writes them again.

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
	needsKeys, needsOrder := by == ranking && c.isOrdered, by >= reordered && c.isSource
	needsMore := needsKeys || needsOrder
	if needsMore && c.step != nil && !g.keepsOrder[c.step] {
		g.keepsOrder[c.step], g.isStale = true, true
	}
	for _, p := range c.body {
		if p.input != nil {
			g.readOrder(p.input, by)
		}
	}
}

// hasOwnOrder marks the step of w as a source whose rows have an order.
func (w *writer) hasOwnOrder() { w.isSource, w.isOrdered = true, w.keepsOrder[w.current] }

// withKeys is prepare for an input that must keep its positions, since the step ranks its rows or a
// later one does.
func (w *writer) withKeys(in *cte) *cte {
	t := &w.traits
	if t.seesOrder || t.takesPositions {
		in = w.untied(in)
	} else {
		in = w.numbered(in)
	}
	if t.seesOrder { // the rows must also come in their order
		own := w.over(in)
		own.order = in.order
		own.print("SELECT * FROM ", in)
		own.orderBy(in.keys())
		in = own.cte
	}
	in.observe()
	w.ties, w.sortsStage = in.keys(), t.seesOrder && t.hasNestedSubquery
	t.needsStage = t.needsStage || w.sortsStage
	for i, p := range in.positions {
		if p.isKey {
			w.peers = w.ties[:i+1]
		}
	}
	if t.ranks && w.peers == nil {
		w.peers, w.warning = w.ties, w.method+": no rows tie in a rank, since it has no keys of an OrderBy: "+
			"give it a window, as in Rank().Over(Window{}.OrderBy(…))"
	}
	return w.staged(in)
}
