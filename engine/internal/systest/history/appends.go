package history

import "slices"

// beginsByChanging reports whether o takes the write lock of a table before it has a snapshot.
func (o *op) beginsByChanging(table string) bool {
	for _, s := range o.steps {
		if len(s.tables) > 0 {
			return s.locks == table && s.kind == changeKind && !s.plain
		}
	}
	return false
}

// mustSee reports whether an operation must see a row, whatever has failed: it is a committed
// change of the table, and the row was acknowledged before it without a warning. A transaction that
// begins with a query may have the snapshot of a node that lags.
func (c *checker) mustSee(o *op, e effect) bool {
	promised := e.op.outcome == committed && !e.op.warned && e.op.end() < o.start()
	changes := o.outcome == committed && o.beginsByChanging(e.table)
	return promised && changes && !c.mayBeRecovered(e.table, o)
}

// mayBeRecovered reports whether a replacement up to the end of o may have left a second table.
func (c *checker) mayBeRecovered(table string, o *op) bool {
	return c.mayExist(table, "recovered", o.last().end) && !c.endsAlone(table)
}

// checkDeletion checks that a DELETE which has not found its row was allowed to miss it.
func (c *checker) checkDeletion(o *op, s *step) {
	e, missed := c.elements[s.notFound]
	if missed && (!c.stale(s.end) || c.mustSee(o, e)) {
		c.reportMissed(o, e)
	}
}

func (c *checker) reportMissed(o *op, e effect) {
	c.report(missedAppend, []*op{e.op, o}, "a change lacks %s, which was acknowledged without a warning", e.write)
}

// indexSources notes what the INSERTs that made some rows have read.
func (c *checker) indexSources(r *read) {
	for _, row := range r.rows {
		if row.saw == 0 || len(row.list) == 0 {
			continue
		}
		if e, written := c.elements[row.list[0]]; written {
			c.saw[e.op.steps[e.step]] = row.saw
		}
	}
}

// missedBy returns the writers of the elements that its source got after an INSERT had read it.
func (c *checker) missedBy(insert *step) []*op {
	list := c.longest[tableKey{insert.source, 0}].list
	i := slices.Index(list, c.saw[insert])
	if i < 0 {
		return nil
	}
	return c.writers(list[i+1:])
}

// checkSource checks that an INSERT has read what was committed, and no less.
func (c *checker) checkSource(o *op, s *step) {
	e, known := c.elements[c.saw[s]]
	if !known || e.op == o {
		return
	}
	if e.op.outcome == aborted || e.undone {
		c.report(abortedRead, []*op{e.op, o}, "%s was read by an INSERT, but not committed", e.write)
	}
	for _, writer := range c.missedBy(s) {
		if writer.end() < o.start() && !c.stale(s.end) {
			c.report(staleRead, []*op{writer, o}, "an INSERT has read %s only up to %s", s.source, e.write)
		}
	}
}

// checkSkew checks that a committed transaction and an INSERT that it has missed have an order.
func (c *checker) checkSkew(o *op, missed effect) {
	insert := missed.op.steps[missed.step]
	counts := o.level == serializable && insert.sourceCounts
	promised := missed.op.outcome == committed && !missed.op.warned
	if !counts || !promised {
		return
	}
	if slices.Contains(c.missedBy(insert), o) && !c.mayBeRecovered(missed.table, missed.op) {
		c.report(skewedInsert, []*op{o, missed.op}, "op %d has read %s without op %d, which has read %s without it",
			o.id, missed.table, missed.op.id, insert.source)
	}
}
