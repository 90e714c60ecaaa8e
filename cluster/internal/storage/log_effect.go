package storage

import (
	"encoding/binary"

	"github.com/eau2db/eau2/internal/codec"
)

// tagEffect has an Edit.Effect. Without it a commit counts as a change, which is always safe.
const tagEffect tag = 22<<1 | ignorable

// Effect says what a commit does to a table, for the transactions that are open meanwhile. The zero
// value is a change that has read no other table.
type Effect struct {
	Reads []string // the ids of the other tables on which the commit depends, or AnyTable

	// KeepsOrder means that the commit does nothing to the rows of TableState.Chunks but the
	// following, in this order. That holds for appends, retention, and compactions that do not sort.
	KeepsOrder bool
	Adopted    []AppendedRows // the rows of segments that go to the end
	Appended   int64          // the number of new rows after these
	// Expired has the deleted rows by their distance from the last row. If it has MaxExpired ranges,
	// rows before all of them may be deleted, too.
	Expired RowRanges
}

// AnyTable stands for the ids of too many tables.
const AnyTable = "*"

// The limits of an Effect.
const (
	MaxReads   = 64
	MaxExpired = 4096
)

// AppendedRows are some rows of a segment.
type AppendedRows struct {
	RowRange
	Stamp uint64 // its Made.Count if TableState.Adopted stands for it, and else 0
}

func (e Effect) fields() []field {
	if !e.KeepsOrder && len(e.Reads) == 0 {
		return nil
	}
	b := codec.AppendFlag(appendList(nil, e.Reads, codec.AppendText), e.KeepsOrder)
	b = appendList(b, e.Adopted, func(b []byte, rows AppendedRows) []byte {
		return binary.AppendUvarint(appendRange(b, rows.RowRange), rows.Stamp)
	})
	return []field{{tagEffect, appendRanges(appendNumbers(b, uint64(e.Appended)), e.Expired)}}
}

func readEffect(r *codec.Reader) Effect {
	e := Effect{Reads: readList(r, r.Text), KeepsOrder: r.Flag()}
	e.Adopted = readList(r, func() AppendedRows { return AppendedRows{readRange(r), r.Uvarint()} })
	e.Appended = r.Size()
	e.Expired = e.Expired.With(readRanges(r)...)
	return e
}
