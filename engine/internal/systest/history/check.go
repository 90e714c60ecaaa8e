package history

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// anomaly is a kind of finding.
type anomaly string

const (
	lostWrite         anomaly = "lost write"
	staleRead         anomaly = "stale read"
	abortedRead       anomaly = "aborted read"
	dirtyRead         anomaly = "dirty read"
	fracturedRead     anomaly = "fractured read"
	tornSnapshot      anomaly = "torn snapshot"
	ownWrite          anomaly = "own write not seen"
	unwrittenElement  anomaly = "element that nobody wrote"
	duplicateElement  anomaly = "duplicate element"
	duplicateKey      anomaly = "duplicate key"
	wrongColumn       anomaly = "value in the wrong column"
	incompatibleOrder anomaly = "incompatible orders"
	dependencyCycle   anomaly = "dependency cycle"
	wrongTables       anomaly = "wrong tables"
	forbiddenError    anomaly = "forbidden error"
	needlessConflict  anomaly = "needless conflict"
	needlessWait      anomaly = "needless wait"
	missingWait       anomaly = "missing wait"
	missedAppend      anomaly = "missed append"
	skewedInsert      anomaly = "write skew"
)

// finding is a promise that was not kept.
type finding struct {
	kind  anomaly
	text  string
	ops   []*op
	count int // of findings of this kind; only the first is described
}

func (f *finding) String() string {
	text := fmt.Sprintf("%s: %s", f.kind, f.text)
	if f.count > 1 {
		text += fmt.Sprintf(" (and %d more)", f.count-1)
	}
	for _, o := range f.ops {
		text += "\n" + o.String()
	}
	return text
}

// effect is a write with its place in the history.
type effect struct {
	*write
	op   *op
	step int
}

// tableKey names a list.
type tableKey struct {
	table string
	key   int
}

// checker has the indexes of a history, and what was found in it.
type checker struct {
	*history
	effects   map[string][]effect // by table
	elements  map[int]effect
	deletions map[tableKey][]effect
	changes   map[*op]bool             // see op.isChange
	forks     map[string]time.Duration // by table; see forked
	sightings map[*op]time.Duration    // see committedBy
	appends   map[*op]bool             // see mayCommitAsAppend
	saw       map[*step]int            // see row.saw
	longest   map[tableKey]version     // see checkOrders
	graph     *graph
	findings  []*finding
}

// check returns the first finding of each kind. Its time is proportional to the number of reads
// times the number of writes.
func check(h *history) []*finding {
	c := newChecker(h)
	c.checkOrders()
	for _, o := range h.ops {
		for _, s := range o.steps {
			c.checkListing(o, s)
			c.checkDeletion(o, s)
			c.checkSource(o, s)
			for _, r := range s.reads {
				c.checkRows(o, r)
			}
		}
		c.checkSnapshots(o)
		c.checkFailure(o)
		c.checkWaits(o)
	}
	c.orderByTime()
	c.checkCycles()
	return c.findings
}

func newChecker(h *history) *checker {
	c := &checker{
		history: h, effects: map[string][]effect{}, elements: map[int]effect{}, deletions: map[tableKey][]effect{},
		changes: map[*op]bool{}, forks: map[string]time.Duration{}, sightings: map[*op]time.Duration{}, graph: newGraph(),
		appends: map[*op]bool{}, saw: map[*step]int{}, longest: map[tableKey]version{},
	}
	for _, o := range h.ops {
		c.index(o)
	}
	c.indexForks()
	for _, o := range h.ops {
		for _, s := range o.steps {
			c.indexSightings(o, s)
			for _, r := range s.reads {
				c.indexSources(r)
			}
		}
	}
	return c
}

func (c *checker) index(o *op) {
	c.changes[o] = o.isChange()
	c.appends[o] = c.mayCommitAsAppend(o)
	for i, s := range o.steps {
		for _, w := range s.writes {
			e := effect{write: w, op: o, step: i}
			c.effects[w.table] = append(c.effects[w.table], e)
			if w.element != 0 {
				c.elements[w.element] = e
			} else {
				list := tableKey{w.table, w.key}
				c.deletions[list] = append(c.deletions[list], e)
			}
		}
	}
}

// variant tells findings of one kind apart, by their first operation.
func variant(kind anomaly, o *op) string {
	switch kind {
	case forbiddenError:
		return o.failure.code
	case needlessConflict:
		return o.action
	}
	return ""
}

// report notes a finding, or counts it if there is one of its kind and variant.
func (c *checker) report(kind anomaly, ops []*op, format string, args ...any) {
	for _, f := range c.findings {
		if f.kind == kind && variant(kind, f.ops[0]) == variant(kind, ops[0]) {
			f.count++
			return
		}
	}
	c.findings = append(c.findings, &finding{kind: kind, text: fmt.Sprintf(format, args...), ops: slices.Compact(ops), count: 1})
}

// checkRows checks what holds for each row at any time and level.
func (c *checker) checkRows(reader *op, r *read) {
	lists := map[int][]int{}
	for _, row := range r.rows {
		other, twice := lists[row.key]
		lists[row.key] = row.list
		if twice && !r.recovered {
			ops := append(c.writers(other[:min(1, len(other))], row.list[:min(1, len(row.list))]), reader)
			c.report(duplicateKey, ops, "key %d of %s has two rows, with the lists %v and %v", row.key, r.table, other, row.list)
		}
		if c.checkList(reader, r.table, row) {
			c.checkValues(reader, r, row)
		}
	}
}

// checkList reports whether a row has a list whose elements were all written to it.
func (c *checker) checkList(reader *op, table string, row row) bool {
	for i, element := range row.list {
		e, written := c.elements[element]
		if !written || e.table != table || e.key != row.key {
			c.report(unwrittenElement, []*op{reader}, "key %d of %s has the element %d", row.key, table, element)
			return false
		}
		if slices.Contains(row.list[:i], element) {
			c.report(duplicateElement, []*op{e.op, reader}, "%s is twice in %v", e.write, row.list)
		}
	}
	if len(row.list) == 0 {
		c.report(unwrittenElement, []*op{reader}, "key %d of %s has no list", row.key, table)
	}
	return len(row.list) > 0
}

// checkValues checks that a row has values in the columns that its INSERT named, and in no others.
func (c *checker) checkValues(reader *op, r *read, row row) {
	inserted := c.elements[row.list[0]]
	for i, column := range r.columns {
		want := 0
		if slices.Contains(fixedColumns, column) || slices.Contains(inserted.columns, column) {
			want = valueOf(column, row.key)
		}
		if row.values[i] != want {
			c.report(wrongColumn, []*op{inserted.op, reader}, "column %s of key %d of %s has %s instead of %s",
				column, row.key, r.table, describeValue(row.values[i], inserted), describeValue(want, inserted))
		}
	}
}

// describeValue says for which column an INSERT meant a value.
func describeValue(value int, inserted effect) string {
	if value == 0 {
		return "NULL"
	}
	for _, column := range slices.Concat(fixedColumns, inserted.columns) {
		if value == valueOf(column, inserted.key) {
			return fmt.Sprintf("%d (written to %s)", value, column)
		}
	}
	return fmt.Sprint(value)
}

// writers returns the operations that have written the elements.
func (c *checker) writers(lists ...[]int) (ops []*op) {
	for _, element := range slices.Concat(lists...) {
		if e, written := c.elements[element]; written {
			ops = append(ops, e.op)
		}
	}
	return ops
}

// awaySuffix ends the name of a table that is renamed for a moment.
const awaySuffix = "_away"

// parseName returns the table that a listed name stands for, and what follows its "@": the name of
// a node, or "recovered" and perhaps a number.
func parseName(name string) (table, suffix string) {
	table, suffix, _ = strings.Cut(name, "@")
	return strings.TrimSuffix(table, awaySuffix), suffix
}

// mayExist reports whether a replacement explains table@suffix at a time. The workload's ALTERs
// only add and drop columns, so they explain none.
func (c *checker) mayExist(table, suffix string, at time.Duration) bool {
	if !strings.HasPrefix(suffix, "recovered") {
		return c.forked(table, at)
	}
	return c.stale(at) && slices.ContainsFunc(c.ops, func(o *op) bool {
		return o.outcome != aborted && slices.ContainsFunc(o.lockingSteps(), func(s *step) bool { return s.replaces && s.locks == table })
	})
}

// checkListing checks that each table exists under one name, and that there is no other.
func (c *checker) checkListing(o *op, s *step) {
	if s.listing == nil || c.stale(s.end) && !o.final {
		return
	}
	var found []string
	for _, name := range s.listing {
		if table, suffix := parseName(name); suffix == "" {
			found = append(found, table)
		} else if !c.mayExist(table, suffix, s.end) {
			found = append(found, name)
		}
	}
	slices.Sort(found)
	if !slices.Equal(found, slices.Sorted(slices.Values(c.tables))) {
		c.report(wrongTables, append(c.uncertainReplacements(s.end), o), "the tables are %v instead of %v", s.listing, c.tables)
	}
}

// uncertainReplacements returns the last few replacements of tables whose outcome is unknown.
func (c *checker) uncertainReplacements(before time.Duration) (ops []*op) {
	for _, o := range c.ops {
		if o.outcome == unknown && o.start() < before && slices.ContainsFunc(o.steps, func(s *step) bool { return s.replaces }) {
			ops = append(ops, o)
		}
	}
	return ops[max(0, len(ops)-3):]
}
