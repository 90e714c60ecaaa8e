package history

import (
	"slices"
	"time"
)

// lockingSteps returns the statements of o that lock a table, without those that ROLLBACK TO undid.
func (o *op) lockingSteps() []*step {
	return slices.DeleteFunc(slices.Clone(o.steps), func(s *step) bool { return s.locks == "" || s.undone })
}

// allOnOneTable reports whether there are steps, and all lock the same table and are of a kind.
func allOnOneTable(steps []*step, kind func(*step) bool) bool {
	return len(steps) > 0 && !slices.ContainsFunc(steps, func(s *step) bool { return !kind(s) || s.locks != steps[0].locks })
}

// onlyReplaces reports whether o is a lone CREATE OR REPLACE of a table without a history.
func (o *op) onlyReplaces() bool {
	replaces := func(s *step) bool { return s.replaces }
	return o.level == autocommit && !o.logged && allOnOneTable(o.lockingSteps(), replaces)
}

// gossiped reports whether a cluster can commit o without a majority.
func (o *op) gossiped() bool {
	steps := o.lockingSteps()
	if len(steps) == 0 || o.logged {
		return len(steps) == 0
	}
	return allOnOneTable(steps, func(s *step) bool { return s.plain }) ||
		len(steps) == 1 && (o.onlyReplaces() || steps[0].rename != keepsName)
}

// isChange reports whether o must go through the commit log, whatever fails.
func (o *op) isChange() bool {
	steps := o.lockingSteps()
	writes := slices.ContainsFunc(steps, func(s *step) bool { return len(s.writes) > 0 || s.alters || s.replaces })
	return writes && !o.plain && !o.gossiped() && !o.onlyReplaces()
}

// indexForks finds the tables of which a lone CREATE OR REPLACE may have missed commits. That
// leaves a second table, so a table without one in the end has no fork.
func (c *checker) indexForks() {
	for _, o := range c.ops {
		if o.outcome == aborted || !o.onlyReplaces() || !c.stale(o.last().end) {
			continue
		}
		table, since := o.lockingSteps()[0].locks, max(o.start(), c.disturbed)
		if !c.forked(table, since) && !c.endsAlone(table) {
			c.forks[table] = since
		}
	}
}

// endsAlone reports whether a final read lists neither table@recovered nor table@node.
func (c *checker) endsAlone(table string) bool {
	return slices.ContainsFunc(c.ops, func(o *op) bool {
		listing := o.steps[0].listing
		return o.final && listing != nil && !slices.ContainsFunc(listing, func(name string) bool {
			base, suffix := parseName(name)
			return base == table && suffix != ""
		})
	})
}

// forked reports whether a table may have two lines of versions at a time.
func (c *checker) forked(table string, at time.Duration) bool {
	since, found := c.forks[table]
	return found && at >= since
}

// logged reports whether the commit log decides if a read that ends at a time has a write.
func (c *checker) logged(e effect, at time.Duration) bool {
	return c.changes[e.op] && !c.forked(e.table, at)
}

// indexSightings notes when a read has first shown each change of unknown outcome.
func (c *checker) indexSightings(reader *op, s *step) {
	_, elements := contents(s.reads...)
	for element := range elements {
		e, written := c.elements[element]
		if written && e.op.outcome == unknown && e.op != reader && c.logged(e, s.end) {
			c.sightings[e.op] = min(c.committedBy(e.op), s.end)
		}
	}
}

// committedBy returns when o was acknowledged, or else when a read showed that it is committed.
func (c *checker) committedBy(o *op) time.Duration {
	if at, seen := c.sightings[o]; seen {
		return at
	}
	return o.end()
}

// mayLag reports whether a read in a step may lack a write although that is committed. In a
// disturbed cluster, only committed changes must be up to date. For appends, see mustSee.
func (c *checker) mayLag(reader *op, step int, e effect) bool {
	switch {
	case reader.final || !c.stale(reader.steps[step].end):
		return false
	case !c.changes[reader] || reader.outcome != committed || c.appends[e.op]:
		return true
	}
	return reader.level == readCommitted && c.committedBy(e.op) >= caughtUp(reader, step, e.table)
}

// caughtUp returns the time up to which a step at READ COMMITTED must have the changes of a table.
// That level does not validate its reads, so they are mere queries until it takes a write lock.
func caughtUp(o *op, step int, table string) (at time.Duration) {
	for _, s := range o.steps[:step+1] {
		switch {
		case s.locks == "", s.plain, s.isAppend(), s.replaces:
		case s.locks == table:
			return s.start
		case at == 0:
			at = s.start
		}
	}
	return at
}
