package catalog

import (
	"math"

	"github.com/eau2db/eau2/column"
)

// Sequence is the definition of a sequence, and how far its values are reserved.
type Sequence struct {
	Type                       string // smallint, integer or bigint
	Start, Increment, Min, Max int64
	Cycle                      bool
	Table, Column              string // the owning column, or ""; Table is a stored name

	// Last is the last value that was reserved. Unless Called is set it is the next one instead.
	Last   int64
	Called bool
	// Epoch changes whenever values that were reserved before must no longer be used.
	Epoch string
	// Peak is the furthest Last before a RESTART or SETVAL, if HasPeak is set.
	Peak    int64 `json:",omitempty"`
	HasPeak bool  `json:",omitempty"`
	// Monotonic means that the sequence never went back. Release 0.10 loses this, and Peak.
	Monotonic bool `json:",omitempty"`
}

// Encode implements Definition.
func (q Sequence) Encode() (string, []column.Field) { return encode(q) }

// DecodeSequence undoes Encode. ok is false for other texts, such as "".
func DecodeSequence(text string) (q Sequence, ok bool) { return decode[Sequence](text) }

// NewSequence returns a sequence that counts up from 1.
func NewSequence() Sequence {
	return Sequence{Type: "bigint", Start: 1, Increment: 1, Min: 1, Max: math.MaxInt64, Last: 1}
}

// Reserve reserves the next values, first, first + Increment and so on, and returns their number.
// That is at most n, and 0 if the sequence has reached its end.
func (q *Sequence) Reserve(n int64) (first, count int64) {
	switch {
	case !q.Called:
	case q.remaining() > 0:
		q.Last += q.Increment
	case !q.Cycle:
		return 0, 0
	case q.Increment > 0:
		q.Last = q.Min
	default:
		q.Last = q.Max
	}
	first, more := q.Last, int64(min(uint64(n-1), q.remaining()))
	q.Last, q.Called = first+more*q.Increment, true
	return first, more + 1
}

// AdvanceTo moves q forward to where another sequence is, unless it is further. It returns false if
// the two count in different directions, or if q would leave its range.
func (q *Sequence) AdvanceTo(other Sequence) bool {
	ascends := q.Increment > 0
	q.Monotonic = q.Monotonic && other.Monotonic
	switch {
	case ascends != (other.Increment > 0):
		return false
	case other.Last == q.Last:
		q.Called = q.Called || other.Called
	case ascends == (other.Last > q.Last):
		q.Last, q.Called = other.Last, other.Called
	}
	return q.Min <= q.Last && q.Last <= q.Max
}

// MoveTo sets the position of q, and remembers how far it has come.
func (q *Sequence) MoveTo(last int64, called bool) {
	if q.Called && (!q.HasPeak || q.Precedes(q.Peak, q.Last)) {
		q.Peak, q.HasPeak = q.Last, true
	}
	repeatsLast := last == q.Last && q.Called && !called
	if repeatsLast || q.Precedes(last, q.Last) {
		q.Monotonic = false
	}
	q.Last, q.Called = last, called
}

// Precedes reports whether q comes to a before b.
func (q *Sequence) Precedes(a, b int64) bool { return a != b && (a < b) == (q.Increment > 0) }

// Skip moves q past a value if that is still to come, and reports whether it was.
func (q *Sequence) Skip(value int64) bool {
	isToCome := q.Precedes(q.Last, value)
	if value == q.Last {
		isToCome = !q.Called
	}
	if !isToCome || value < q.Min || value > q.Max {
		return false
	}
	// Only whole steps keep the sequence to its own values, such as the odd ones.
	if q.Increment > 0 {
		q.Last = value - int64(uint64(value-q.Last)%uint64(q.Increment))
	} else {
		q.Last = value + int64(uint64(q.Last-value)%uint64(-q.Increment))
	}
	q.Called = true
	return true
}

// remaining returns the number of values between Last and the end.
func (q *Sequence) remaining() uint64 {
	if q.Increment > 0 {
		return uint64(q.Max-q.Last) / uint64(q.Increment)
	}
	return uint64(q.Last-q.Min) / uint64(-q.Increment)
}

// IdentitySequence returns the name of the sequence that stands for an identity column.
func IdentitySequence(table, column string) string { return table + "_" + column + "_seq" }
