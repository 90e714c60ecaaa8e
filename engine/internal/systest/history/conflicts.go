package history

import (
	"slices"
	"strings"
)

// lockTimeout is in the message of a conflict that ends a deadlock, or another long wait.
const lockTimeout = "for more than"

// conflictExplained reports whether a rule of the manual and an operation beside o explain its
// conflict. A fault does so too, since it may take locks or new rows away.
func (c *checker) conflictExplained(o *op) bool {
	if c.stale(o.last().end) {
		return true
	}
	if o.level == autocommit && c.targetGone(o) {
		return true
	}
	timedOut := strings.Contains(o.failure.message, lockTimeout)
	return slices.ContainsFunc(c.ops, func(other *op) bool {
		switch {
		case other == o || !overlap(o, other):
			return false
		case timedOut:
			return mayBlock(other, o)
		case other.outcome == aborted:
			return false
		}
		return slices.ContainsFunc(other.lockingSteps(), func(s *step) bool {
			changed := !other.isAppend() && o.dependsOn(s.locks)
			skewed := s.sourceCounts && o.locks(s.source) && o.dependsOn(s.locks)
			return changed || skewed || o.discards(s.locks)
		})
	})
}

// targetGone reports whether the table of o, or a column that it names, may have gone meanwhile.
func (c *checker) targetGone(o *op) bool {
	return c.columnDropped(o) || c.tableReplaced(o) || c.tableAway(o)
}

// mayBlock reports whether waiter may have to wait for holder. The tables do not matter, since
// there is also a lock of the catalogue.
func mayBlock(holder, waiter *op) bool {
	locks := slices.ContainsFunc(holder.steps, func(s *step) bool { return s.locks != "" })
	return locks && !(holder.isAppend() && waiter.isAppend())
}

// dependsOn reports whether another's change of a table can make o conflict.
func (o *op) dependsOn(table string) bool {
	switch {
	case o.isAppend():
		return o.last().sourceCounts && o.last().source == table
	case o.level == readCommitted:
		return o.locks(table)
	}
	return o.uses(table)
}

// discards reports whether o drops or replaces a table, or drops one of its columns.
func (o *op) discards(table string) bool {
	return slices.ContainsFunc(o.steps, func(s *step) bool { return s.locks == table && (s.replaces || s.drops != "") })
}

// definedBeside reports whether the table that o writes to may have had a definition meanwhile.
func (c *checker) definedBeside(o *op) bool {
	defines := func(s *step) bool { return s.kind == definitionKind && o.locks(s.locks) }
	return slices.ContainsFunc(c.ops, func(other *op) bool {
		beside := other.start() < o.last().end && o.start() < other.end()
		return beside && other.outcome != aborted && slices.ContainsFunc(other.steps, defines)
	})
}
