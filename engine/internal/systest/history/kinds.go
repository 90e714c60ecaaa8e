package history

import "slices"

// writeKind is the place of a statement in the manual's table of who waits for whom.
type writeKind int

const (
	noKind writeKind = iota // a query, or a statement that the table lacks, such as VACUUM
	appendKind
	changeKind
	definitionKind
)

// waitsFor reports whether an arriving statement of kind k waits for an open one.
func (k writeKind) waitsFor(open writeKind) bool {
	if k == noKind || open == noKind {
		return false
	}
	bothChange := k == changeKind && open == changeKind
	return bothChange || k == definitionKind || open == definitionKind
}

func (s *step) isAppend() bool { return s.kind == appendKind }

// isRead reports whether s is a query, or an INSERT that reads a table.
func (s *step) isRead() bool { return s.source != "" || s.locks == "" && len(s.tables) > 0 }

// uses reports whether o reads or writes a table.
func (o *op) uses(table string) bool {
	return slices.ContainsFunc(o.steps, func(s *step) bool { return slices.Contains(s.tables, table) })
}

// locks reports whether o has asked for any lock on a table.
func (o *op) locks(table string) bool {
	return table != "" && slices.ContainsFunc(o.steps, func(s *step) bool { return s.locks == table })
}

// isAppend reports whether o has all the rights of an append: it is a lone one, or a transaction
// that only adds rows to one table and reads none.
func (o *op) isAppend() bool {
	steps := slices.DeleteFunc(slices.Clone(o.steps), func(s *step) bool { return s.locks == "" })
	reads := o.level != autocommit && slices.ContainsFunc(o.steps, (*step).isRead)
	return !reads && allOnOneTable(steps, (*step).isAppend)
}

// hasCountingReads reports whether o has reads on which its commit depends.
func (o *op) hasCountingReads() bool {
	return slices.ContainsFunc(o.steps, func(s *step) bool {
		return s.sourceCounts || o.level == serializable && s.isRead()
	})
}

// mayCommitAsAppend reports whether the rows of o may count as after a change that has missed them.
// Unlike isAppend, it overlooks what was undone, and the reads of READ COMMITTED.
func (h *history) mayCommitAsAppend(o *op) bool {
	steps := o.lockingSteps()
	switch {
	case o.plain && h.stale(o.last().end):
		return true
	case o.level == serializable:
		return !o.hasCountingReads() && allOnOneTable(steps, (*step).isAppend)
	}
	return len(steps) > 0 && !slices.ContainsFunc(steps, func(s *step) bool { return !s.isAppend() })
}

// checkWaits checks who has waited for a committed transaction. A fault may take its locks away.
func (c *checker) checkWaits(holder *op) {
	commit := holder.last()
	if holder.outcome != committed || holder.level == autocommit || c.stale(commit.end) {
		return
	}
	if o := holder.awaited; o != nil && o.last().end > commit.start {
		c.report(needlessWait, []*op{holder, o}, "op %d did not end while op %d was open", o.id, holder.id)
	}
	for _, held := range holder.lockingSteps() {
		if held.isAppend() && !holder.isAppend() { // it yields when it goes on to something else
			continue
		}
		for _, o := range c.ops {
			passes := func(s *step) bool {
				within := held.end < s.start && s.end < commit.start
				return within && s.locks == held.locks && s.kind.waitsFor(held.kind)
			}
			if o != holder && o.outcome == committed && slices.ContainsFunc(o.steps, passes) {
				c.report(missingWait, []*op{holder, o}, "op %d ran while op %d held %s", o.id, holder.id, held.locks)
			}
		}
	}
}
