package history

import (
	"fmt"
	"hash/fnv"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

// never is later than all that happens in a history.
const never = time.Duration(math.MaxInt64)

// history is what the clients of one round have sent and received. Times count from its start.
type history struct {
	ops     []*op
	tables  []string // those that must exist
	cluster bool     // there are several nodes
	// disturbed is when the first fault began, or a node was so slow that others gave up on it. It
	// is never if that did not happen.
	disturbed time.Duration
	fullDisks []time.Duration       // when disks were filled, in order
	leaves    map[int]time.Duration // when nodes began to leave
}

// stale reports whether a node may answer from the past at a time, because it has missed changes.
func (h *history) stale(at time.Duration) bool { return h.cluster && at >= h.disturbed }

// outcome is what a client knows about an operation.
type outcome string

const (
	committed outcome = "ok"
	aborted   outcome = "failed" // also after ROLLBACK
	unknown   outcome = "unknown"
)

// isolation is how the statements of an operation belong together.
type isolation string

const (
	autocommit    isolation = "autocommit"
	readCommitted isolation = "READ COMMITTED"
	serializable  isolation = "SERIALIZABLE"
)

// op is an operation: a transaction, or a statement outside of one.
type op struct {
	id      int
	action  string // its name in the workload
	session int
	node    int
	level   isolation
	steps   []*step
	outcome outcome
	failure *failure // of its last step, or nil
	// plain is set if it changes nothing but by plain INSERTs, which need no commit log.
	plain bool
	// warned is set if it was told that changes may miss its rows.
	warned bool
	// awaited is an operation that need not wait for this one, which has stayed open for it.
	awaited *op
	// logged is set if the tables have a history, so that all their writers go through the log.
	logged bool
	// final is set for a read after all sessions have ended, when the nodes agree.
	final bool
}

func (o *op) start() time.Duration { return o.steps[0].start }
func (o *op) last() *step          { return o.steps[len(o.steps)-1] }

// end returns a time after which o cannot take effect.
func (o *op) end() time.Duration {
	if o.outcome == unknown {
		return never
	}
	return o.last().end
}

// failure is the error of a statement.
type failure struct {
	code    string // a SQLSTATE, or one of the constants below
	message string
}

const (
	connectionLost = "connection lost"
	noAnswer       = "no answer"
)

// step is a statement.
type step struct {
	sql        string
	start, end time.Duration
	tables     []string // those that it reads or changes
	locks      string   // the table that it locks until the end of the transaction, or ""
	names      []string // the added columns that it names
	alters     bool     // it adds a column to the table that it locks
	drops      string   // the column that it drops, or ""
	replaces   bool     // it puts another table in the place of the one that it locks
	plain      bool     // it inserts new rows into a table without an enforced key or a history
	undone     bool     // by ROLLBACK TO
	expected   []string // SQLSTATEs that its session checks, instead of the checker
	rename     rename
	writes     []*write
	reads      []*read
	listing    []string // the names of all tables, if it has asked for them

	kind         writeKind
	source       string // the table that it reads to make new rows, or ""
	sourceCounts bool   // its commit depends on that read
	fromGo       bool   // it is a TableWriter, for which nobody waits
	notFound     int    // the element of an acknowledged row that it has tried to delete in vain
}

// rename is what a step does to the name of the table that it locks.
type rename int

const (
	keepsName rename = iota
	movesAway
	movesBack
)

// write appends an element to the list of a key, or deletes the row of a key. To insert a row is to
// append to a list that is empty. No key is written again after it was deleted.
type write struct {
	table   string
	key     int
	element int      // unique in the history; 0 for a deletion
	columns []string // the added columns that get a value
	expired bool     // retention may delete the row at any time
	undone  bool     // by ROLLBACK TO
}

func (w *write) String() string {
	if w.element == 0 {
		return fmt.Sprintf("the deletion of key %d of %s", w.key, w.table)
	}
	return fmt.Sprintf("element %d of key %d of %s", w.element, w.key, w.table)
}

// read is all rows of a table.
type read struct {
	table     string
	columns   []string // those of row.values
	rows      []row
	recovered bool // the rows are those of table@recovered or table@node
}

// row is a row of a table.
type row struct {
	key    int
	list   []int
	values []int // 0 for NULL
	saw    int   // the last element of key 0 in the source of its INSERT, or 0
}

// fixedColumns are the columns in which each row has a value. ALTER TABLE adds and drops others.
var fixedColumns = []string{"a", "b"}

// valueOf returns the only value that is ever written to a column of a key. It is not 0.
func valueOf(column string, key int) int {
	h := fnv.New32a()
	h.Write([]byte(column))
	return (key+1)*1_000_000 + int(h.Sum32()%1_000_000)
}

// String returns the operation with its statements, on several lines.
func (o *op) String() string { return o.format(false) }

// format is String. With rows, it has the keys and lists that were read.
func (o *op) format(rows bool) string {
	var b strings.Builder
	fmt.Fprintf(&b, "op %d (%s, %s) of session %d at n%d: %s", o.id, o.action, o.level, o.session, o.node+1, o.outcome)
	if o.failure != nil {
		fmt.Fprintf(&b, ": %s: %s", o.failure.code, o.failure.message)
	}
	if o.warned {
		b.WriteString(", with a warning")
	}
	for _, s := range o.steps {
		sql := s.sql
		if !rows && len(sql) > 250 {
			sql = sql[:250] + "…"
		}
		fmt.Fprintf(&b, "\n  %.4f-%.4f  %s", s.start.Seconds(), s.end.Seconds(), sql)
		if s.listing != nil {
			fmt.Fprintf(&b, "  => %s", s.listing)
		}
		for _, r := range s.reads {
			fmt.Fprintf(&b, "  => %d rows of %s", len(r.rows), r.table)
			if rows {
				b.WriteString(r.lists())
			}
		}
	}
	return b.String()
}

// lists returns the keys of r in their order, each with its list.
func (r *read) lists() string {
	byKey := map[int]string{}
	for _, row := range r.rows {
		byKey[row.key] += fmt.Sprint(row.list)
	}
	var b strings.Builder
	for _, key := range slices.Sorted(maps.Keys(byKey)) {
		b.WriteString(" " + strconv.Itoa(key) + byKey[key])
	}
	return b.String()
}
