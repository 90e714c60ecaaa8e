package storage

import (
	"strconv"
	"strings"
)

// Mark is a value of Entry.View or TableState.View that is no query. Of two values of that field
// the greater one wins, so a mark reaches all nodes, even through those that do not know its kind.
type Mark struct {
	Kind MarkKind
	body string // decoded on demand, because most callers need only the kind
}

// MarkKind says what a Mark means. It is "" for a query. A later release may have further kinds.
type MarkKind string

// The kinds of marks, as they are stored. Those of a recovered segment are its greatest.
const (
	MarkCommit          MarkKind = "\x00commit "     // marks a segment; see CommitMark
	MarkOrigin          MarkKind = "\x00origin "     // marks a segment; see Origin
	MarkRecovered       MarkKind = "\x00recovered"   // marks a late segment whose rows are in another table
	MarkRecoveredOrigin MarkKind = "\x00recovered "  // the same with its Origin, since protocol 9
	MarkSuperseded      MarkKind = "\x00superseded " // marks a table; see Supersession
	MarkDropped         MarkKind = "\x00dropped"     // marks a TableState only; see TableState.Ended
)

// ParseMark returns the mark in a View, or the zero value if that is empty or a query.
func ParseMark(view string) Mark {
	if view == "" || view[0] != 0 {
		return Mark{}
	}
	_, body, _ := strings.Cut(view, " ")
	return Mark{MarkKind(view[:len(view)-len(body)]), body}
}

// String returns m as a View.
func (m Mark) String() string { return string(m.Kind) + m.body }

// IsRecovered reports whether m is that of a late segment whose rows are in another table.
func (m Mark) IsRecovered() bool { return m.Kind == MarkRecovered || m.Kind == MarkRecoveredOrigin }

// Recovered returns what becomes of the mark of a segment when that is recovered.
func (m Mark) Recovered() Mark {
	if m.Kind == MarkOrigin {
		return Mark{MarkRecoveredOrigin, m.body}
	}
	return Mark{Kind: MarkRecovered}
}

// CommitMark returns the mark of a segment that a transaction has written under the lock of its
// table, and that so is no plain append. Later commits to a table have greater numbers.
func CommitMark(number uint64) Mark { return Mark{MarkCommit, strconv.FormatUint(number, 10)} }

// Commit returns the number of a CommitMark, or else 0.
func (m Mark) Commit() uint64 {
	if m.Kind != MarkCommit {
		return 0
	}
	number, _ := strconv.ParseUint(m.body, 10, 64) // a garbled mark is none
	return number
}
