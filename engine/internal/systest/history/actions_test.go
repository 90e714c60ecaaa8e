//go:build unix

package history

import (
	"fmt"
	"slices"
	"time"
)

// action is one or a few operations of a session.
type action func(s *session)

func pick[T any](s *session, from []T) T { return from[s.rand.IntN(len(from))] }

// alone returns the action that runs a statement outside a transaction.
func alone(name string, run statement) action {
	return func(s *session) {
		s.remember(s.operation(name, autocommit, func() bool { return run(s, pick(s, s.defined)) }))
	}
}

// remember notes the rows that the session may delete later.
func (s *session) remember(o *op) {
	for _, st := range o.steps {
		for _, w := range st.writes {
			if o.outcome == committed && w.element != 0 && w.key >= firstFreshKey && !w.undone && !w.expired {
				s.inserted = append(s.inserted, w)
			}
		}
	}
}

// transaction returns the action that reads, runs a few of the statements, and reads again.
func transaction(level isolation, statements ...statement) action {
	return func(s *session) {
		s.remember(s.operation("transaction", level, func() bool {
			if !s.maybeRead() {
				return false
			}
			for _, t := range s.tablesToChange() {
				s.pause(15 * time.Millisecond)
				if !s.maybeUndone(t, pick(s, statements)) {
					return false
				}
			}
			return s.maybeRead() && s.rand.IntN(10) > 0
		}))
	}
}

// tablesToChange returns the table of each change of a transaction. They are in order, because
// a deadlock stops all writers for five seconds.
func (s *session) tablesToChange() (tables []*table) {
	at := s.rand.IntN(len(s.defined))
	for range 1 + s.rand.IntN(3) {
		tables = append(tables, s.defined[at])
		at += s.rand.IntN(len(s.defined) - at)
	}
	return tables
}

func (s *session) maybeRead() bool {
	switch s.rand.IntN(5) {
	case 0:
		return true
	case 1:
		return s.readAll(nil)
	}
	return s.read(pick(s, s.defined))
}

// maybeUndone runs a statement, and sometimes rolls it back to a savepoint.
func (s *session) maybeUndone(t *table, run statement) bool {
	if s.rand.IntN(12) > 0 {
		return run(s, t)
	}
	if !s.exec(&step{sql: "SAVEPOINT p"}) || !run(s, t) {
		return false
	}
	s.op.last().undone = true
	for _, w := range s.op.last().writes {
		w.undone = true
	}
	return s.exec(&step{sql: "ROLLBACK TO p"})
}

// readTwice is a transaction that only reads.
func readTwice(s *session) {
	s.operation("read twice", s.anyLevel(), func() bool {
		if !s.read(pick(s, s.defined)) {
			return false
		}
		s.pause(20 * time.Millisecond)
		return s.read(pick(s, s.defined))
	})
}

// parentThenChild inserts into the first table, and after the answer into the second.
func parentThenChild(s *session) {
	for _, t := range s.defined[:2] {
		if s.connect() {
			s.remember(s.operation("INSERT", autocommit, func() bool { return s.insert(t) }))
		}
	}
}

// changeChildren reads the first table, and later changes and reads the second, as a transaction
// does that deletes orphans.
func changeChildren(s *session) {
	parents, children := s.defined[0], s.defined[1]
	s.remember(s.operation("transaction", serializable, func() bool {
		if !s.read(parents) {
			return false
		}
		s.pause(60 * time.Millisecond)
		return pick(s, rowChanges)(s, children) && s.read(children)
	}))
}

// closeBooks reads the first table and updates the second, in either order. bookSale does the
// reverse, so one of the two must see the other.
func closeBooks(s *session) {
	sales, books := s.defined[0], s.defined[1]
	s.operation("transaction", serializable, func() bool {
		ok := (s.oneIn(2) || s.update(books)) && s.read(sales)
		s.pause(30 * time.Millisecond)
		return ok && s.update(books)
	})
}

// bookSale inserts into the first table what it has read in the second.
func bookSale(s *session) {
	level := pick(s, []isolation{autocommit, autocommit, s.anyLevel()})
	s.operation("INSERT … SELECT", level, func() bool { return s.insertFrom(s.defined[0], s.defined[1]) })
	s.pause(100 * time.Millisecond)
}

// deleteElsewhere inserts rows, and after the answer deletes one of them at any node.
func deleteElsewhere(s *session) {
	t, other := pick(s, s.defined), s.elsewhere()
	defer other.close()
	if other.connect() {
		other.remember(s.operation("INSERT", autocommit, func() bool { return s.insert(t) }))
		other.operation("DELETE", autocommit, func() bool { return other.deleteRow(t) })
	}
}

// dropAndCreate returns the action that makes a table again in a transaction.
func dropAndCreate(level isolation) action {
	return func(s *session) {
		s.operation("DROP and CREATE", level, func() bool { return s.recreate(pick(s, s.defined)) })
	}
}

// alter adds a column with ALTER TABLE. It drops the oldest added one if there are several, so that
// the others move.
func alter(s *session) {
	s.changeColumns("ALTER", pick(s, s.defined), func(t *table, drop, add string) *step {
		if drop == "" {
			return &step{sql: fmt.Sprintf("ALTER TABLE %s ADD %s bigint", t.name, add)}
		}
		return &step{sql: fmt.Sprintf("ALTER TABLE %s DROP %s, ADD %s bigint", t.name, drop, add), drops: drop}
	})
}

// replaceWithColumn is alter by CREATE OR REPLACE, for the first table, which has no key.
func replaceWithColumn(s *session) {
	s.changeColumns("replace with a column", s.defined[0], func(t *table, drop, add string) *step {
		kept := "*"
		if drop != "" {
			kept = "* EXCLUDE (" + drop + ")"
		}
		sql := fmt.Sprintf("CREATE OR REPLACE TABLE %s AS SELECT %s, NULL::bigint AS %s FROM %[1]s", t.name, kept, add)
		return &step{sql: sql, drops: drop, replaces: true}
	})
}

// changeColumns runs a statement that adds a column and may drop one, alone or after an INSERT of
// its transaction. It then tells the other sessions.
func (s *session) changeColumns(name string, t *table, change func(t *table, drop, add string) *step) {
	if !t.changing.TryLock() {
		return
	}
	defer t.changing.Unlock()
	added, drop, add := t.addedColumns(), "", fmt.Sprint("x", s.unique())
	if len(added) >= 2+s.rand.IntN(2) {
		drop, added = added[0], added[1:]
	}
	st := change(t, drop, add)
	st.locks, st.kind, st.alters = t.name, definitionKind, true
	if drop != "" {
		st.names = []string{drop}
	}
	level := pick(s, []isolation{autocommit, autocommit, autocommit, readCommitted, serializable})
	o := s.operation(name, level, func() bool {
		return (level == autocommit || s.insert(t)) && s.exec(st)
	})
	switch o.outcome {
	case committed:
		t.setAddedColumns(append(slices.Clone(added), add))
	case unknown: // neither column is named again
		t.setAddedColumns(added)
	}
}

// renameAndBack gives a table another name for a moment.
func renameAndBack(s *session) {
	s.awayAndBack("RENAME", "ALTER TABLE %s RENAME TO %[1]s"+awaySuffix, "ALTER TABLE %s"+awaySuffix+" RENAME TO %[1]s")
}

// awayAndBack runs a statement that takes the name from a table, and one that gives it back.
func (s *session) awayAndBack(name, awayFormat, backFormat string) {
	t := pick(s, s.defined)
	if !t.renaming.TryLock() {
		return
	}
	defer t.renaming.Unlock()
	away := &step{sql: fmt.Sprintf(awayFormat, t.name), locks: t.name, kind: definitionKind, rename: movesAway}
	o := s.operation(name, autocommit, func() bool { return s.exec(away) })
	if o.outcome == aborted && o.failure.code != noTable {
		return
	}
	if s.connect() { // else a later attempt finds the name gone, and comes here
		back := &step{sql: fmt.Sprintf(backFormat, t.name), locks: t.name, rename: movesBack}
		s.operation(name, autocommit, func() bool { return s.exec(back) })
	}
	s.pause(200 * time.Millisecond)
}
