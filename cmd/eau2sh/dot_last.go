package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cmd/eau2sh/internal/display"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/sqltext"
)

// traits is what the words of a statement with a result say about it. A view or a macro may hide
// more.
type traits struct {
	listing  bool // the statement describes plans or tables, so all of it is meant to be read
	changes  bool // the statement changes data, or moves a cursor
	volatile bool // each run may give another result
}

func (t traits) repeatable() bool { return !t.changes && !t.volatile }

// A statement is a listing if it begins with one of listingWords. It is volatile if it has one of
// volatileWords, or calls one of volatileCalls.
var (
	listingWords  = []string{"DESC", "DESCRIBE", "EXPLAIN", "SHOW", "SUMMARIZE"}
	changeWords   = []string{"DELETE", "INSERT", "MERGE", "UPDATE"}
	volatileWords = []string{"CURRENT_TIME", "CURRENT_TIMESTAMP", "LOCALTIME", "LOCALTIMESTAMP", "SYSDATE", "TABLESAMPLE", "UTC_TIMESTAMP"}
	volatileCalls = []string{
		"CLOCK_TIMESTAMP", "CURTIME", "GEN_RANDOM_UUID", "GETDATE", "NEWID", "NEXTVAL", "NOW", "RAND", "RANDOM",
		"SETVAL", "STATEMENT_TIMESTAMP", "TRANSACTION_TIMESTAMP", "UUID",
	}
)

func traitsOf(st statement) traits {
	t, previous := traits{listing: st.dot}, ""
	for kind, word := range sqltext.Pieces(st.text) {
		if kind != sqltext.Word && word != "(" && word != "," {
			continue
		}
		word = strings.ToUpper(word)
		t.listing = t.listing || previous == "" && slices.Contains(listingWords, word)
		if previous == "SHOW" && (word == "FUNCTIONS" || word == "CHUNKS") { // too many to read
			t.listing = false
		}
		t.changes = t.changes || word == "RETURNING" || previous == "" && (word == "FETCH" || word == "EXECUTE")
		t.changes = t.changes || t.listing && slices.Contains(changeWords, word) // EXPLAIN ANALYZE makes the change
		t.volatile = t.volatile || slices.Contains(volatileWords, word) || previous == "USING" && word == "SAMPLE" ||
			word == "(" && slices.Contains(volatileCalls, previous)
		previous = word
	}
	return t
}

// The prompt retains up to retainedBytes of a result for .last, or up to unrepeatableBytes if the
// statement must not run again. A value counts as valueBytes and its text.
const (
	retainedBytes     = 4 << 20
	unrepeatableBytes = 64 << 20
	valueBytes        = 48
)

// retained is what the prompt knows about the result of the last statement.
type retained struct {
	list           // the first rows; no columns if the rows were not recorded
	types []string // the logical ones
	room  int      // bytes that more rows may take

	ran        bool // the statement has given a result
	repeatable bool
	complete   bool        // list has all rows
	cut        bool        // the terminal did not show all of it
	mode       *outputMode // the output mode when the statement ran
}

// record returns rows that add themselves to k as they are read.
func (k *retained) record(rows result) result {
	k.columns, k.types, k.room = rows.Columns(), logicalTypes(rows), unrepeatableBytes
	if k.repeatable {
		k.room = retainedBytes
	}
	return recorder{rows, k}
}

type recorder struct {
	result
	to *retained
}

func (r recorder) Next() bool {
	more := r.result.Next()
	if more && r.to.room > 0 {
		row := display.CurrentRow(r)
		for _, v := range row {
			r.to.room -= valueBytes + len(v.Str)
		}
		r.to.add(row...)
	}
	return more
}

// replay is a retained result that is read again.
type replay struct {
	*engine.Rows
	types []string
}

func (r replay) LogicalType(i int) string { return r.types[i] }

// hint says what .last would do.
func (k *retained) hint() string {
	switch {
	case k.complete:
		return ".last shows all"
	case k.repeatable:
		return ".last runs it again and shows all"
	case len(k.rows) == 0:
		return ".maxrows 0 shows all of later results"
	}
	return ".last shows the first " + thousands(int64(len(k.rows)))
}

// dotLast shows all of the last result. It runs the statement again only if that does no harm, or
// if the user says so. For a statement without a result, .last can mean nothing else.
func (sh *shell) dotLast(ctx context.Context, args string) error {
	switch {
	case args != "" && args != "run":
		return fmt.Errorf(".last takes run or nothing, not %q", args)
	case sh.last.text == "":
		return errNoStatement
	}
	sh.whole = true
	defer func() { sh.whole = false }()
	k := sh.last.result
	if args == "run" || k == nil || !k.ran {
		return sh.execute(ctx, sh.last)
	}
	// Other modes and files may need the kinds of the columns, which retained rows lack.
	sameOutput := sh.once == "" && sh.output.terminal && sh.settings.mode == k.mode
	switch {
	case k.repeatable && !(k.cut && k.complete && sameOutput):
		return sh.execute(ctx, sh.last)
	case k.columns == nil:
		return errors.New("there is no result to show again: .last run repeats the statement")
	}
	// A single row that was cut is easier to read vertically.
	vertical := sh.last.vertical || k.cut && len(k.rows) == 1 && sh.drawsTable()
	_, err := sh.show(ctx, func() {}, replay{k.list.result(), k.types}, statement{vertical: vertical}, &progressBar{})
	if err == nil && !k.complete {
		sh.note("these are only the first rows: .last run repeats the statement and shows all")
	}
	return err
}
