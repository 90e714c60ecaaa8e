package history

import (
	"slices"
	"strings"
	"testing"
	"time"
)

// The helpers make small histories. Times are numbers without a unit.

// at returns a committed operation whose steps are spread evenly from start to end.
func at(start, end time.Duration, level isolation, steps ...*step) *op {
	if level != autocommit {
		steps = append(steps, &step{sql: "COMMIT"})
	}
	each := (end - start) * 100 / time.Duration(len(steps))
	for i, s := range steps {
		s.start = start*100 + time.Duration(i)*each
		s.end = s.start + each - 1
	}
	return &op{level: level, steps: steps, outcome: committed}
}

// once is a statement outside a transaction.
func once(start, end time.Duration, s *step) *op { return at(start, end, autocommit, s) }

func appends(table string, key, element int) *step {
	return &step{tables: []string{table}, locks: table, writes: []*write{{table: table, key: key, element: element}}}
}

func deletes(table string, key int) *step { return appends(table, key, 0) }

func replaces(table string) *step { return &step{locks: table, replaces: true} }

// plainInsert inserts a row whose key is its element.
func plainInsert(start, end time.Duration, table string, element int) *op {
	o := once(start, end, appends(table, element, element))
	o.plain, o.last().plain = true, true
	o.last().kind = appendKind
	return o
}

// sees reads a table. Each list begins with its key.
func sees(table string, lists ...[]int) *step {
	r := &read{table: table}
	for _, list := range lists {
		r.rows = append(r.rows, row{key: list[0], list: list[1:]})
	}
	return &step{tables: []string{table}, reads: []*read{r}}
}

func seesValues(columns []string, values ...int) *step {
	s := sees("t", []int{1, 1})
	s.reads[0].columns, s.reads[0].rows[0].values = columns, values
	return s
}

func lists(names ...string) *step { return &step{listing: names} }

func with[T any](v *T, change func(*T)) *T {
	change(v)
	return v
}

func final(o *op) *op { return with(o, func(o *op) { o.final = true }) }

func fails(o *op, code string) *op {
	o.outcome, o.failure = aborted, &failure{code: code}
	if code == connectionLost || code == unknownOutcome {
		o.outcome = unknown
	}
	return o
}

func rolledBack(o *op) *op { return with(o, func(o *op) { o.outcome = aborted }) }

func renames(start, end time.Duration, r rename) *op {
	return once(start, end, &step{locks: "t", rename: r})
}

func writeSkew(level isolation) []*op {
	return []*op{
		at(1, 5, level, sees("u"), appends("t", 1, 1)),
		at(1, 5, level, sees("t"), appends("u", 1, 2)),
		final(at(6, 7, autocommit, sees("t", []int{1, 1}), sees("u", []int{1, 2}))),
	}
}

func longFork() []*op {
	return []*op{
		once(1, 9, appends("t", 1, 1)), once(1, 9, appends("u", 1, 2)),
		at(2, 5, serializable, sees("t", []int{1, 1}), sees("u")),
		at(2, 5, serializable, sees("t"), sees("u", []int{1, 2})),
	}
}

func childWithoutParent(level isolation) []*op {
	return []*op{plainInsert(2, 3, "t", 1), plainInsert(4, 5, "u", 2), at(1, 20, level, sees("t"), sees("u", []int{2, 2}))}
}

func inRecovered() []*op {
	recovered := sees("t", []int{1, 1})
	recovered.reads[0].recovered = true
	return []*op{plainInsert(1, 2, "t", 1), once(3, 4, replaces("t")), final(at(8, 9, autocommit, lists("t", "t@recovered", "u"), sees("t"), recovered))}
}

func insertsInto(columns ...string) *op {
	return with(plainInsert(1, 4, "t", 1), func(o *op) { o.last().names, o.last().writes[0].columns = columns, columns })
}

func TestCheckFindsEachAnomalyAndNothingElse(t *testing.T) {
	row1 := []int{1, 1}
	a, x := valueOf("a", 1), valueOf("x", 1)
	undone := with(appends("t", 1, 1), func(s *step) { s.writes[0].undone = true })
	expired := with(plainInsert(1, 2, "t", 1), func(o *op) { o.last().writes[0].expired = true })
	for _, c := range []struct {
		name    string
		cluster bool
		killed  time.Duration // 0 for never
		ops     []*op
		want    anomaly
	}{
		{name: "one after the other", ops: []*op{
			once(1, 2, appends("t", 1, 1)),
			at(3, 4, serializable, sees("t", row1), appends("t", 1, 2), sees("t", []int{1, 1, 2})),
			plainInsert(5, 6, "t", 3), once(7, 8, deletes("t", 3)),
			final(at(9, 10, autocommit, lists("t", "u"), sees("t", []int{1, 1, 2}))),
		}},

		{name: "a row is lost", want: lostWrite, ops: []*op{plainInsert(1, 2, "t", 1), final(once(3, 4, sees("t")))}},
		{name: "an update is lost", want: lostWrite, ops: []*op{
			once(1, 2, appends("t", 1, 1)), once(1, 2, appends("t", 1, 2)), final(once(3, 4, sees("t", row1))),
		}},
		{name: "a deleted row is back", want: lostWrite, ops: []*op{
			plainInsert(1, 2, "t", 1), once(3, 4, deletes("t", 1)), final(once(5, 6, sees("t", row1))),
		}},
		{name: "a failed deletion explains no loss", want: lostWrite, ops: []*op{
			plainInsert(1, 2, "t", 1), fails(once(3, 4, deletes("t", 1)), conflict), final(once(5, 6, sees("t"))),
		}},
		{name: "retention deletes an old row", ops: []*op{expired, final(once(3, 4, sees("t")))}},
		{name: "a write without an answer may come late", killed: 1, ops: []*op{
			fails(plainInsert(1, 2, "t", 1), connectionLost), once(3, 4, sees("t")), final(once(5, 6, sees("t", row1))),
		}},
		{name: "rows are recovered after a kill", cluster: true, killed: 1, ops: inRecovered()},
		{name: "rows are recovered without a kill", cluster: true, want: wrongTables, ops: inRecovered()},

		{name: "a read is stale", want: staleRead, ops: []*op{plainInsert(1, 2, "t", 1), once(3, 4, sees("t"))}},
		{name: "a single node is stale after a kill", killed: 1, want: staleRead, ops: []*op{plainInsert(1, 2, "t", 1), once(3, 4, sees("t"))}},
		{name: "a cluster is stale after a kill", cluster: true, killed: 1, ops: []*op{plainInsert(1, 2, "t", 1), once(3, 4, sees("t"))}},
		{name: "READ COMMITTED keeps its snapshot", want: staleRead, ops: []*op{
			plainInsert(2, 3, "t", 1), at(1, 20, readCommitted, sees("t"), sees("t")),
		}},
		{name: "READ COMMITTED misses a plain INSERT in a locked table", ops: []*op{
			plainInsert(2, 3, "t", 1), at(1, 20, readCommitted, appends("t", 2, 2), sees("t", []int{2, 2})),
		}},
		{name: "a transaction misses its own write", want: ownWrite, ops: []*op{at(1, 2, serializable, appends("t", 1, 1), sees("t"))}},

		{name: "a failed write is read", want: abortedRead, ops: []*op{
			rolledBack(at(1, 2, serializable, appends("t", 1, 1))), once(3, 4, sees("t", row1)),
		}},
		{name: "a write that ROLLBACK TO undid is read", want: abortedRead, ops: []*op{at(1, 2, serializable, undone), once(3, 4, sees("t", row1))}},
		{name: "a write is read before its COMMIT", want: dirtyRead, ops: []*op{
			at(1, 20, serializable, appends("t", 1, 1)), once(3, 4, sees("t", row1)),
		}},
		{name: "an intermediate list is read", want: fracturedRead, cluster: true, ops: []*op{
			at(1, 4, readCommitted, appends("t", 1, 1), appends("t", 1, 2)), once(3, 5, sees("t", row1)),
		}},
		{name: "a child without its parent", want: tornSnapshot, ops: childWithoutParent(serializable)},
		{name: "a child without its parent at READ COMMITTED", ops: childWithoutParent(readCommitted)},

		{name: "nobody wrote an element", want: unwrittenElement, ops: []*op{once(1, 2, sees("t", row1))}},
		{name: "an element is twice in a list", want: duplicateElement, ops: []*op{
			once(1, 2, appends("t", 1, 1)), once(3, 4, sees("t", []int{1, 1, 1})),
		}},
		{name: "a key has two rows", want: duplicateKey, ops: []*op{plainInsert(1, 2, "t", 1), once(3, 4, sees("t", row1, row1))}},
		{name: "values are in their columns", ops: []*op{insertsInto("x"), once(5, 6, seesValues([]string{"z", "x", "a"}, 0, x, a))}},
		{name: "a value is in another column", want: wrongColumn, ops: []*op{insertsInto("x"), once(5, 6, seesValues([]string{"a", "z"}, a, x))}},
		{name: "a value is missing", want: wrongColumn, ops: []*op{insertsInto("x"), once(5, 6, seesValues([]string{"a", "x"}, a, 0))}},

		{name: "two orders of a list", want: incompatibleOrder, ops: []*op{
			once(1, 2, appends("t", 1, 1)), once(1, 2, appends("t", 1, 2)),
			once(3, 4, sees("t", []int{1, 1, 2})), once(3, 4, sees("t", []int{1, 2, 1})),
		}},
		{name: "writes in opposite orders at READ COMMITTED", want: dependencyCycle, ops: []*op{
			at(1, 2, readCommitted, appends("t", 1, 1), appends("t", 2, 2)),
			at(1, 2, readCommitted, appends("t", 1, 3), appends("t", 2, 4)),
			once(3, 4, sees("t", []int{1, 1, 3}, []int{2, 4, 2})),
		}},
		{name: "write skew", want: dependencyCycle, ops: writeSkew(serializable)},
		{name: "write skew in a cluster", cluster: true, want: dependencyCycle, ops: writeSkew(serializable)},
		{name: "write skew at READ COMMITTED", ops: writeSkew(readCommitted)},
		{name: "readers disagree on the order of changes", want: dependencyCycle, ops: longFork()},
		{name: "readers in a cluster disagree on the order of changes", cluster: true, ops: longFork()},
		{name: "a plain INSERT counts as after a transaction", ops: []*op{
			at(1, 20, serializable, sees("t"), appends("u", 1, 1)), plainInsert(2, 3, "t", 2),
			at(4, 5, serializable, sees("t", []int{2, 2}), sees("u")),
		}},

		{name: "a crash leaves a table", killed: 1, want: wrongTables, ops: []*op{once(2, 3, lists("t", "t@n1", "u"))}},
		{name: "a table is missing", want: wrongTables, ops: []*op{once(2, 3, lists("t"))}},
		{name: "a table has both its names", want: wrongTables, ops: []*op{once(2, 3, lists("t", "t_away", "u"))}},

		{name: "a transaction has a conflict", want: needlessConflict, ops: []*op{fails(at(1, 2, serializable, appends("t", 1, 1)), conflict)}},
		{name: "a plain INSERT has a conflict", want: needlessConflict, ops: []*op{fails(insertsInto("x"), conflict)}},
		{name: "a named column is dropped", ops: []*op{fails(insertsInto("x"), noColumn), once(2, 3, &step{locks: "t", drops: "x"})}},
		{name: "another column is dropped", want: forbiddenError, ops: []*op{
			fails(insertsInto("x"), noColumn), once(2, 3, &step{locks: "t", drops: "y"}),
		}},
		{name: "the columns of a prepared query change", ops: []*op{
			fails(once(1, 4, sees("t")), resultChanged), once(2, 3, &step{locks: "t", alters: true}),
		}},
		{name: "the columns of a prepared query stay", want: forbiddenError, ops: []*op{fails(once(1, 4, sees("t")), resultChanged)}},
		{name: "an existing table is unknown", want: forbiddenError, ops: []*op{fails(insertsInto(), noTable)}},
		{name: "a renamed table is unknown", ops: []*op{renames(1, 2, movesAway), fails(once(3, 4, appends("t", 1, 1)), noTable)}},
		{name: "a table is unknown after it is back", want: forbiddenError, ops: []*op{
			renames(1, 2, movesAway), renames(3, 4, movesBack), fails(once(5, 6, appends("t", 1, 1)), noTable),
		}},
		{name: "a cluster refuses after a kill", cluster: true, killed: 2, ops: []*op{fails(insertsInto(), unavailable)}},
		{name: "a cluster refuses before a kill", cluster: true, killed: 9, want: forbiddenError, ops: []*op{fails(insertsInto(), unavailable)}},
		{name: "a connection is lost without a kill", want: forbiddenError, ops: []*op{fails(insertsInto(), connectionLost)}},
		{name: "an internal error", killed: 1, want: forbiddenError, ops: []*op{fails(insertsInto(), "XX000")}},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := &history{ops: c.ops, tables: []string{"t", "u"}, cluster: c.cluster, disturbed: never}
			if c.killed > 0 {
				h.disturbed = c.killed * 100
			}
			expect(t, h, c.want)
		})
	}
}

// expect checks that a history has a finding of a kind, or none at all if that is "".
func expect(t *testing.T, h *history, want anomaly) {
	t.Helper()
	for i, o := range h.ops {
		o.id = i + 1
	}
	found := check(h)
	wanted := slices.ContainsFunc(found, func(f *finding) bool { return f.kind == want })
	if !wanted && (want != "" || len(found) > 0) {
		t.Errorf("found %v, want %q", found, want)
	}
}

// endsWith is a final read of t, and of a second table that stands for t.
func endsWith(t *step, name string, second *step) *op {
	second.reads[0].recovered = true
	return final(at(20, 21, autocommit, lists("t", name, "u"), t, second))
}

func noMajority(o *op) *op {
	return with(fails(o, unavailable), func(o *op) { o.failure.message = "no majority" })
}

func TestADisturbedClusterKeepsChangesStrictlySerializable(t *testing.T) {
	row1 := []int{1, 1}
	change := func() *op { return once(1, 2, appends("t", 1, 1)) }
	uncertain := func() *op { return fails(change(), unknownOutcome) }
	replacement := func() *op { return once(3, 4, replaces("t")) }
	missesT := func(level isolation) *op { return at(5, 6, level, sees("t"), appends("u", 2, 2)) }
	for _, c := range []struct {
		name string
		want anomaly
		ops  []*op
	}{
		{"a change misses a change", staleRead, []*op{change(), missesT(serializable)}},
		{"a change misses a deletion", staleRead, []*op{
			change(), once(3, 4, deletes("t", 1)), at(5, 6, serializable, sees("t", row1), appends("u", 2, 2)),
		}},
		{"a change misses a plain INSERT", "", []*op{plainInsert(1, 2, "t", 1), missesT(serializable)}},
		{"a query misses a change", "", []*op{change(), once(3, 4, sees("t"))}},
		{"a failed change misses a change", "", []*op{change(), fails(missesT(serializable), conflict)}},
		{"an undone change misses a change", "", []*op{change(), with(missesT(serializable), func(o *op) { o.steps[1].undone = true })}},
		{"a transaction of plain INSERTs misses a change", "", []*op{
			change(), with(missesT(serializable), func(o *op) { o.steps[1].plain = true }),
		}},
		{"READ COMMITTED misses a change before its lock", "", []*op{change(), missesT(readCommitted)}},
		{"READ COMMITTED misses a change after its lock", staleRead, []*op{change(), at(5, 6, readCommitted, appends("u", 2, 2), sees("t"))}},
		{"write skew", dependencyCycle, writeSkew(serializable)},
		{"changes are ordered against real time", dependencyCycle, []*op{
			change(), once(3, 4, appends("u", 1, 3)), once(5, 6, appends("t", 1, 2)), once(7, 8, sees("t", []int{1, 2, 1})),
		}},
		{"two leaders append", incompatibleOrder, []*op{
			change(), once(1, 2, appends("t", 1, 2)), once(3, 4, sees("t", row1)), once(3, 4, sees("t", []int{1, 2})),
		}},
		{"a query has a part of a change", fracturedRead, []*op{
			at(1, 2, serializable, appends("t", 1, 1), appends("u", 2, 2)), at(3, 4, serializable, sees("t", row1), sees("u")),
		}},
		{"a query skips a change", tornSnapshot, []*op{change(), once(3, 4, appends("t", 2, 2)), once(5, 6, sees("t", []int{2, 2}))}},

		{"an uncertain change never shows", "", []*op{uncertain(), missesT(serializable), final(once(7, 8, sees("t")))}},
		{"an uncertain change shows late", "", []*op{uncertain(), missesT(serializable), final(once(7, 8, sees("t", row1)))}},
		{"an uncertain change shows and goes", lostWrite, []*op{uncertain(), once(3, 4, sees("t", row1)), final(once(7, 8, sees("t")))}},
		{"a refused change shows", abortedRead, []*op{noMajority(change()), once(3, 4, sees("t", row1))}},

		{"a lone replacement misses a change", "", []*op{
			change(), replacement(), missesT(serializable), endsWith(sees("t"), "t@recovered2", sees("t", row1)),
		}},
		{"a lone replacement misses a deletion", "", []*op{
			change(), once(2, 3, deletes("t", 1)), replacement(), endsWith(sees("t", row1), "t@recovered", sees("t")),
		}},
		{"a lone replacement loses a change", lostWrite, []*op{change(), replacement(), endsWith(sees("t"), "t@recovered", sees("t"))}},
		{"a replacement that missed nothing excuses nothing", staleRead, []*op{
			change(), replacement(), missesT(serializable), final(once(7, 8, lists("t", "u"))),
		}},
		{"a replacement excuses no other table", staleRead, []*op{change(), once(3, 4, replaces("u")), missesT(serializable)}},
		{"a replacement excuses no earlier read", staleRead, []*op{change(), missesT(serializable), once(7, 8, replaces("t"))}},
		{"a replacement within a change misses a change", lostWrite, []*op{
			change(), at(3, 4, serializable, appends("u", 2, 2), replaces("t")), endsWith(sees("t"), "t@recovered", sees("t", row1)),
		}},
		{"a refused change is recovered", abortedRead, []*op{
			noMajority(change()), replacement(), endsWith(sees("t"), "t@recovered", sees("t", row1)),
		}},
		{"both sides replace", "", []*op{change(), replacement(), replacement(), endsWith(sees("t"), "t@n2", sees("t", row1))}},
		{"a second table without a replacement", wrongTables, []*op{endsWith(sees("t"), "t@n2", sees("t"))}},
		{"rows are recovered after ADD COLUMN", wrongTables, []*op{
			plainInsert(1, 2, "t", 1), once(3, 4, &step{locks: "t", alters: true}), endsWith(sees("t"), "t@recovered", sees("t", row1)),
		}},

		{"a change needs a majority", "", []*op{noMajority(change())}},
		{"a query needs a majority", forbiddenError, []*op{noMajority(once(1, 2, sees("t")))}},
		{"a plain INSERT needs a majority", forbiddenError, []*op{noMajority(insertsInto())}},
		{"a replacement in a transaction needs one", "", []*op{noMajority(with(replacement(), func(o *op) { o.level = serializable }))}},
		{"a lone replacement needs a majority", forbiddenError, []*op{noMajority(replacement())}},
		{"a disk is full", "", []*op{fails(replacement(), diskFull)}},
		{"no disk is full yet", forbiddenError, []*op{fails(change(), diskFull)}},
		{"a node leaves", "", []*op{fails(replacement(), shuttingDown)}},
		{"no node leaves yet", forbiddenError, []*op{fails(change(), shuttingDown)}},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := &history{ops: c.ops, tables: []string{"t", "u"}, cluster: true, disturbed: 0}
			h.fullDisks, h.leaves = []time.Duration{300}, map[int]time.Duration{0: 300}
			expect(t, h, c.want)
		})
	}
}

func TestAFindingNamesTheOperationsOfTheShortestCycle(t *testing.T) {
	ops := writeSkew(serializable)
	for i, o := range ops {
		o.id = i + 1
	}
	found := check(&history{ops: ops, disturbed: never})
	const want = "dependency cycle: op 1 did not see op 2, op 2 did not see op 1\nop 1 "
	if len(found) != 1 || !strings.HasPrefix(found[0].String(), want) || !slices.Equal(found[0].ops, ops[:2]) {
		t.Errorf("found %v, want %q", found, want)
	}
}
