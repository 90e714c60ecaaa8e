package history

import (
	"slices"
	"time"
)

// snapshot is what was read at one moment: by a statement, or by a serializable transaction.
type snapshot struct {
	reader *op
	start  time.Duration // it was taken after this time
	seen   []effect
	missed []effect // without those that the reader may miss whatever else it sees
	behind []effect // the changes that it lacks, and may lack because its node lags
}

// checkSnapshots compares the reads of an operation with all writes.
func (c *checker) checkSnapshots(o *op) {
	current := &snapshot{reader: o, start: o.start()}
	for i, s := range o.steps {
		if o.level == readCommitted {
			c.checkSnapshot(current)
			current = &snapshot{reader: o, start: s.start}
		}
		for _, r := range s.reads {
			if r.recovered {
				c.checkRecovered(o, r)
			} else {
				c.observe(current, i, r)
			}
		}
	}
	c.checkSnapshot(current)
}

// checkRecovered checks that table@recovered or table@node has nothing that was rolled back.
func (c *checker) checkRecovered(reader *op, r *read) {
	_, elements := contents(r)
	for _, e := range c.effects[r.table] {
		if elements[e.element] && (e.op.outcome == aborted || e.undone) {
			c.report(abortedRead, []*op{e.op, reader}, "%s was recovered, but not committed", e.write)
		}
	}
}

// observe sorts the writes to a table into those that a read of a step has seen and missed.
func (c *checker) observe(s *snapshot, step int, r *read) {
	reader, end := s.reader, s.reader.steps[step].end
	keys, elements := contents(r)
	others := recoveredRows(reader, r.table)
	_, recovered := contents(others...)
	locked := lockedSince(reader, step, r.table)
	disturbedChange := c.changes[reader] && c.stale(end)
	for _, e := range c.effects[r.table] {
		seen := elements[e.element]
		if !keys[e.key] && (e.element == 0 || e.expired || c.mayBeDeleted(e, reader, end)) {
			continue // the read may be from before the row or from after it
		}
		switch {
		case e.op == reader:
			if !seen && !e.undone && e.step < step {
				c.report(ownWrite, []*op{reader}, "statement %d lacks %s", step+1, e.write)
			}
		case seen && (e.op.outcome == aborted || e.undone):
			c.report(abortedRead, []*op{e.op, reader}, "%s was read, but not committed", e.write)
		case seen && end < e.op.last().start:
			c.report(dirtyRead, []*op{e.op, reader}, "%s was read before its COMMIT", e.write)
		case e.op.outcome == aborted || e.undone:
		case !seen && disturbedChange && c.mustSee(reader, e):
			c.reportMissed(reader, e)
		case !c.counts(reader, end, e):
		case seen:
			s.seen = append(s.seen, e)
		case recovered[e.element] && !c.logged(e, end):
		case e.element == 0 && c.forked(e.table, end) && anyLacks(others, e.key):
		case c.mayLag(reader, step, e):
			s.behind = append(s.behind, e)
		case c.appends[e.op] && e.op.end() > locked: // it may miss these in a table that it has locked
		default:
			s.missed = append(s.missed, e)
		}
	}
}

// counts reports whether it means anything that a read which ended at a time has seen or missed a
// write. It always does for the commit log. Gossip reaches a node that was away late and in any
// order. And a gossiped write without an answer may have been seen at its node, and then have given
// way to what the others did without that node.
func (c *checker) counts(reader *op, end time.Duration, e effect) bool {
	if c.logged(e, end) {
		return true
	}
	if e.op.outcome == unknown && c.cluster {
		return false
	}
	return reader.final || !c.stale(end)
}

// contents returns the keys and the elements that were read.
func contents(reads ...*read) (keys, elements map[int]bool) {
	keys, elements = map[int]bool{}, map[int]bool{}
	for _, r := range reads {
		for _, row := range r.rows {
			keys[row.key] = true
			for _, element := range row.list {
				elements[element] = true
			}
		}
	}
	return keys, elements
}

// anyLacks reports whether one of the reads has no row of a key.
func anyLacks(reads []*read, key int) bool {
	return slices.ContainsFunc(reads, func(r *read) bool {
		return !slices.ContainsFunc(r.rows, func(row row) bool { return row.key == key })
	})
}

// recoveredRows returns what an operation has read of table@recovered and table@node.
func recoveredRows(o *op, table string) (reads []*read) {
	for _, s := range o.steps {
		for _, r := range s.reads {
			if r.recovered && r.table == table {
				reads = append(reads, r)
			}
		}
	}
	return reads
}

// lockedSince returns when a READ COMMITTED transaction began to lock a table, up to a step.
func lockedSince(o *op, step int, table string) time.Duration {
	for _, s := range o.steps[:step+1] {
		if o.level == readCommitted && s.locks == table {
			return s.start
		}
	}
	return never
}

// mayBeDeleted reports whether a deletion can explain that a read up to a time lacks a row.
func (c *checker) mayBeDeleted(e effect, reader *op, end time.Duration) bool {
	return slices.ContainsFunc(c.deletions[tableKey{e.table, e.key}], func(d effect) bool {
		return d.op == reader || d.op.start() < end && d.op.outcome != aborted && !d.undone
	})
}

// checkSnapshot checks that a snapshot has all that was acknowledged before it, and is of one
// moment. It adds its dependencies to the graph.
func (c *checker) checkSnapshot(s *snapshot) {
	reader := s.reader
	for _, e := range s.missed {
		switch {
		case c.committedBy(e.op) >= s.start:
		case reader.final:
			c.report(lostWrite, slices.Concat([]*op{e.op}, c.replacementsBeside(e.op, e.table), []*op{reader}),
				"%s was acknowledged or read, and is missing in the end", e.write)
		default:
			c.report(staleRead, []*op{e.op, reader}, "%s was acknowledged or read before a read that lacks it", e.write)
		}
	}
	if reader.outcome != committed { // a conflict may be how it was kept from using what it saw
		return
	}
	c.checkOneMoment(s)
	// A node that lags has an earlier state of the commit log, but still one state.
	changes := slices.DeleteFunc(slices.Clone(s.seen), func(e effect) bool { return !c.changes[e.op] })
	c.checkOneMoment(&snapshot{reader: reader, seen: changes, missed: s.behind})
	for _, e := range s.seen {
		c.graph.add(e.op, reader, writeRead)
	}
	// In a cluster, only a transaction that changes a table is ordered against all other nodes.
	writes := slices.ContainsFunc(reader.lockingSteps(), func(s *step) bool { return len(s.writes) > 0 })
	ordered := !c.cluster || c.changes[reader] || !c.appends[reader] && writes
	for _, e := range s.missed {
		c.checkSkew(reader, e)
		if reader.level != readCommitted && ordered && !c.appends[e.op] && !reader.final {
			c.graph.add(reader, e.op, readWrite)
		}
	}
}

// checkOneMoment checks that a snapshot has all of an operation or nothing, and nothing that began
// after an operation which it lacks was acknowledged: no child without its parent.
func (c *checker) checkOneMoment(s *snapshot) {
	if len(s.seen) == 0 {
		return
	}
	seen, latest := map[*op]effect{}, s.seen[0]
	for _, e := range s.seen {
		seen[e.op] = e
		if e.op.start() > latest.op.start() {
			latest = e
		}
	}
	for _, e := range s.missed {
		part, partly := seen[e.op]
		switch {
		case e.op.end() < s.start: // it is reported as lost or stale
		case partly:
			c.report(fracturedRead, []*op{e.op, s.reader}, "one snapshot has %s, and lacks %s of the same operation", part.write, e.write)
		case e.op.end() < latest.op.start():
			c.report(tornSnapshot, []*op{e.op, latest.op, s.reader},
				"one snapshot has %s, and lacks %s, which was acknowledged before that was sent", latest.write, e.write)
		}
	}
}

// replacementsBeside returns the last few replacements of a table that ran at the same time as a
// writer.
func (c *checker) replacementsBeside(writer *op, table string) (ops []*op) {
	for _, o := range c.ops {
		replaces := slices.ContainsFunc(o.steps, func(s *step) bool { return s.replaces && s.locks == table })
		if replaces && o.outcome != aborted && overlap(o, writer) {
			ops = append(ops, o)
		}
	}
	return ops[max(0, len(ops)-3):]
}

func overlap(a, b *op) bool { return a.start() <= b.end() && b.start() <= a.end() }
