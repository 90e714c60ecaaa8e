package history

import (
	"testing"
	"time"
)

// does is a statement of a kind that writes no element.
func does(kind writeKind, table string) *step {
	return &step{tables: []string{table}, locks: table, kind: kind}
}

// adds appends a row whose key is its element, through the log.
func adds(table string, element int) *step {
	return with(appends(table, element, element), func(s *step) { s.kind = appendKind })
}

// addsFrom is adds for an INSERT that reads a table.
func addsFrom(table string, element int, source string, counts bool) *step {
	s := adds(table, element)
	s.tables, s.source, s.sourceCounts = append(s.tables, source), source, counts
	return s
}

func warned(o *op) *op { return with(o, func(o *op) { o.warned = true }) }

type ruleCase struct {
	name string
	want anomaly
	ops  []*op
}

func expectInCluster(t *testing.T, disturbed time.Duration, cases []ruleCase) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			expect(t, &history{ops: c.ops, tables: []string{"t", "u"}, cluster: true, disturbed: disturbed}, c.want)
		})
	}
}

func TestAConflictNeedsARuleAndAnOperation(t *testing.T) {
	loser := func(level isolation, steps ...*step) *op { return fails(at(3, 9, level, steps...), conflict) }
	reader := func(level isolation) *op { return loser(level, sees("t"), does(changeKind, "u")) }
	beside := func(s *step) *op { return once(4, 5, s) }
	timedOut := func(s *step) *op {
		return with(loser(serializable, s), func(o *op) { o.failure.message = "has held table t for more than 5s" })
	}
	change := func() *step { return does(changeKind, "t") }
	alters := func() *step { return does(definitionKind, "t") }
	dropsColumn := with(alters(), func(s *step) { s.drops = "x" })
	goWriter := func() *op { return loser(autocommit, with(adds("t", 1), func(s *step) { s.fromGo = true })) }
	expectInCluster(t, never, []ruleCase{
		{"a change", "", []*op{reader(serializable), beside(change())}},
		{"an earlier change", needlessConflict, []*op{reader(serializable), once(1, 2, change())}},
		{"a failed change", needlessConflict, []*op{reader(serializable), rolledBack(beside(change()))}},
		{"a change of another table", needlessConflict, []*op{reader(serializable), beside(does(changeKind, "w"))}},
		{"a read of READ COMMITTED", needlessConflict, []*op{reader(readCommitted), beside(change())}},
		{"an append", needlessConflict, []*op{reader(serializable), beside(adds("t", 1))}},
		{"an append after BEGIN", needlessConflict, []*op{reader(serializable), at(4, 5, serializable, adds("t", 1))}},
		{"an insert after a read", "", []*op{reader(serializable), at(4, 5, serializable, sees("w"), adds("t", 1))}},
		{"an append suffers none", needlessConflict, []*op{loser(serializable, adds("t", 1)), beside(alters())}},

		{"each reads what the other writes", "", []*op{reader(serializable), beside(addsFrom("t", 1, "u", true))}},
		{"the INSERT loses", "", []*op{loser(autocommit, addsFrom("u", 1, "t", true)), beside(change())}},
		{"its read does not count", needlessConflict, []*op{reader(serializable), beside(addsFrom("t", 1, "u", false))}},
		{"it reads a third table", needlessConflict, []*op{reader(serializable), beside(addsFrom("t", 1, "w", true))}},

		{"new rows would be replaced", "", []*op{loser(readCommitted, replaces("t")), beside(adds("t", 1))}},
		{"new rows would lose a column", "", []*op{loser(serializable, dropsColumn), beside(adds("t", 1))}},
		{"new rows fit a migration", needlessConflict, []*op{loser(serializable, change(), alters()), beside(adds("t", 1))}},

		{"a wait for one that fails", "", []*op{timedOut(change()), rolledBack(beside(change()))}},
		{"a wait for nobody", needlessConflict, []*op{timedOut(change()), beside(sees("t"))}},
		{"a wait among appends", needlessConflict, []*op{timedOut(adds("t", 1)), beside(adds("t", 2))}},
		{"a Go writer and a definition", "", []*op{goWriter(), beside(alters())}},
		{"a Go writer and a change", needlessConflict, []*op{goWriter(), beside(change())}},
	})
	expectInCluster(t, 0, []ruleCase{{"a fault", "", []*op{reader(serializable)}}})
}

func TestWaitsAreJudgedByOrder(t *testing.T) {
	holder := func(steps ...*step) *op {
		return with(at(1, 2, readCommitted, steps...), func(o *op) { o.last().start, o.last().end = 800, 900 })
	}
	pair := func(open, arriving writeKind, end time.Duration) []*op {
		return []*op{holder(does(open, "t")), once(3, end, does(arriving, "t"))}
	}
	awaited := func(ops []*op) []*op {
		ops[0].awaited = ops[1]
		return ops
	}
	expectInCluster(t, never, []ruleCase{
		{"an append passes an append", "", pair(appendKind, appendKind, 4)},
		{"an append passes a change", "", awaited(pair(changeKind, appendKind, 4))},
		{"an append waits for a change", needlessWait, awaited(pair(changeKind, appendKind, 9))},
		{"an append passes a definition", missingWait, pair(definitionKind, appendKind, 4)},
		{"a change passes an append", "", pair(appendKind, changeKind, 4)},
		{"a change passes a change", missingWait, pair(changeKind, changeKind, 4)},
		{"a change waits for a change", "", pair(changeKind, changeKind, 9)},
		{"a definition passes an append", missingWait, pair(appendKind, definitionKind, 4)},
		{"an inserter yields", "", []*op{holder(adds("t", 1), sees("u")), once(3, 4, does(definitionKind, "t"))}},
		{"another table", "", []*op{holder(does(definitionKind, "t")), once(3, 4, does(definitionKind, "u"))}},
	})
	expectInCluster(t, 0, []ruleCase{{"a fault takes a lock", "", pair(definitionKind, appendKind, 4)}})
}

func TestTheReadOfAnInsertIsChecked(t *testing.T) {
	// The transaction misses the row of the INSERT, which has read u up to an element.
	books := func(level isolation, insert *op, saw int) []*op {
		sales := with(sees("t", []int{3, 3}), func(s *step) { s.reads[0].rows[0].saw = saw })
		return []*op{
			once(1, 2, appends("u", 0, 1)), at(3, 6, level, sees("t"), appends("u", 0, 2)), insert,
			final(at(10, 11, autocommit, sales, sees("u", []int{0, 1, 2}))),
		}
	}
	sale := func(start time.Duration, counts bool) *op { return once(start, 9, addsFrom("t", 3, "u", counts)) }
	dirty := append(books(serializable, sale(4, true), 4), rolledBack(once(3, 6, appends("u", 0, 4))))
	expectInCluster(t, never, []ruleCase{
		{"each misses the other", skewedInsert, books(serializable, sale(4, true), 1)},
		{"the INSERT comes second", "", books(serializable, sale(4, true), 2)},
		{"its read does not count", "", books(serializable, sale(4, false), 1)},
		{"it has warned", "", books(serializable, warned(sale(4, true)), 1)},
		{"READ COMMITTED", "", books(readCommitted, sale(4, true), 1)},
		{"it reads the past", staleRead, books(serializable, sale(7, false), 1)},
		{"it reads what was rolled back", abortedRead, dirty},
	})
}

func TestAThirdPartyMaySeeAnAppendBeforeTheChangeThatMissedIt(t *testing.T) {
	missed := func(steps ...*step) *history {
		return &history{disturbed: never, ops: []*op{
			at(1, 20, serializable, sees("t"), appends("u", 1, 1)), at(2, 3, serializable, steps...),
			at(4, 5, serializable, sees("t", []int{2, 2}), sees("u")),
		}}
	}
	expect(t, missed(adds("t", 2)), "")
	expect(t, missed(sees("w"), adds("t", 2)), dependencyCycle)
}

func TestAChangeMissesOnlyAppendsThatWarned(t *testing.T) {
	row := func() *op { return plainInsert(1, 2, "t", 1) }
	inVain := func() *op { return once(5, 6, with(does(changeKind, "t"), func(s *step) { s.notFound = 1 })) }
	updates := func() *step { return with(appends("t", 2, 2), func(s *step) { s.kind = changeKind }) }
	reader := func() *op { return at(5, 6, serializable, updates(), sees("t", []int{2, 2})) }
	expectInCluster(t, 0, []ruleCase{
		{"a DELETE", missedAppend, []*op{row(), inVain()}},
		{"a DELETE after a warning", "", []*op{warned(row()), inVain()}},
		{"a DELETE that is not committed", "", []*op{row(), rolledBack(inVain())}},
		{"a DELETE of a recovered row", "", append(inRecovered(), inVain())},
		{"a read under the lock", missedAppend, []*op{row(), reader()}},
		{"a read after a warning", "", []*op{warned(row()), reader()}},
		{"a read beside the append", "", []*op{plainInsert(1, 6, "t", 1), reader()}},
		{"a read before the lock", "", []*op{once(1, 2, adds("t", 1)), at(5, 6, serializable, sees("t"), updates())}},
	})
	expectInCluster(t, never, []ruleCase{{"any DELETE without a fault", missedAppend, []*op{row(), rolledBack(inVain())}}})
}
