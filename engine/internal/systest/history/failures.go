package history

import (
	"slices"
	"strings"
)

// The SQLSTATEs that the manual allows in some situations.
const (
	resultChanged  = "0A000" // since the statement was prepared
	conflict       = "40001"
	unknownOutcome = "40003"
	tableExists    = "42P07"
	noTable        = "42P01"
	noColumn       = "42703"
	diskFull       = "53100"
	shuttingDown   = "57P01"
	unavailable    = "57P03"
)

// checkFailure checks that the manual allows the error of an operation.
func (c *checker) checkFailure(o *op) {
	if o.failure == nil || c.allowed(o) {
		return
	}
	kind := forbiddenError
	if o.failure.code == conflict {
		kind = needlessConflict
	}
	c.report(kind, append([]*op{o}, c.changesBeside(o)...), "%s: %s", o.failure.code, o.failure.message)
}

func (c *checker) allowed(o *op) bool {
	if slices.Contains(o.last().expected, o.failure.code) {
		return true
	}
	if o.last().fromGo && o.failure.code != noAnswer && c.definedBeside(o) {
		return true
	}
	end := o.last().end
	switch o.failure.code {
	case connectionLost:
		return end >= c.disturbed
	case diskFull:
		return len(c.fullDisks) > 0 && end >= c.fullDisks[0]
	case shuttingDown:
		since, leaves := c.leaves[o.node]
		return leaves && end >= since
	case unavailable:
		return c.stale(end) && (mayNeedMajority(o) || !strings.Contains(o.failure.message, "majority"))
	case unknownOutcome:
		return c.stale(end)
	case conflict:
		return c.conflictExplained(o)
	case noColumn:
		return c.columnDropped(o) || c.stale(end) && len(o.last().names) > 0
	case resultChanged:
		return c.stale(end) || c.tableAltered(o)
	case noTable:
		return c.tableAway(o)
	case tableExists: // an UNDROP after a DROP whose outcome is unknown
		return o.logged && o.last().rename == movesBack && end >= c.disturbed
	}
	return false
}

// mayNeedMajority reports whether o has tried more than a cluster can do by gossip.
func mayNeedMajority(o *op) bool {
	dependsOnReads := len(o.lockingSteps()) > 0 && o.hasCountingReads()
	changes := slices.ContainsFunc(o.steps, func(s *step) bool { return s.undone || s.kind == changeKind })
	return !o.gossiped() || dependsOnReads || changes
}

// columnDropped reports whether a column that o names may have been dropped before its end.
func (c *checker) columnDropped(o *op) bool {
	return slices.ContainsFunc(c.ops, func(other *op) bool {
		drops := slices.ContainsFunc(other.steps, func(s *step) bool { return slices.Contains(o.last().names, s.drops) })
		return drops && other.outcome != aborted && other.start() < o.last().end
	})
}

// tableReplaced reports whether the table that o writes to may have been replaced meanwhile.
func (c *checker) tableReplaced(o *op) bool {
	return len(c.replacementsBeside(o, o.last().locks)) > 0
}

// tableAltered reports whether a table that o uses may have got other columns meanwhile.
func (c *checker) tableAltered(o *op) bool {
	return slices.ContainsFunc(c.ops, func(other *op) bool {
		alters := slices.ContainsFunc(other.steps, func(s *step) bool { return s.alters && slices.Contains(o.last().tables, s.locks) })
		return alters && other.outcome != aborted && overlap(o, other)
	})
}

// tableAway reports whether a table that o uses may have had another name meanwhile. The renames
// of a table run one after the other.
func (c *checker) tableAway(o *op) bool {
	away := map[string]bool{}
	for _, other := range c.ops {
		s := other.last()
		if s.rename == keepsName || other.outcome == aborted || !o.uses(s.locks) || other.start() > o.last().end {
			continue
		}
		if s.rename == movesAway {
			away[s.locks] = true
		} else if other.end() < o.start() && !c.stale(o.last().end) {
			delete(away, s.locks)
		}
	}
	return len(away) > 0
}

// changesBeside returns a few operations other than plain INSERTs and reads that ran beside o.
func (c *checker) changesBeside(o *op) (ops []*op) {
	for _, other := range c.ops {
		locks := slices.ContainsFunc(other.steps, func(s *step) bool { return o.uses(s.locks) })
		beside := other.start() < o.last().end && o.start() < other.last().end
		if other != o && locks && beside && !other.plain && other.outcome != aborted {
			ops = append(ops, other)
		}
	}
	return ops[:min(3, len(ops))]
}
