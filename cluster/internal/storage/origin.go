package storage

import (
	"encoding/base64"
	"math"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/internal/codec"
)

// Origin says which appended rows a segment has, and for which schema they were written. The entry
// of a segment carries it as a mark if the node that made it may have peers. A nil Origin is that
// of a segment without a mark, which is a stream of its own and has the present schema.
type Origin struct {
	Rows          []RowRange // the ranges in the order of the segment
	SchemaVersion uint64
	Columns       []int // the id of each column; nil means 1, 2, …
	Final         bool  // the segment is too large to be merged, so the log may refer to its files
}

// Mark returns o as the mark of an entry.
func (o *Origin) Mark() Mark {
	b := codec.AppendFlag(appendNumbers(appendRanges(nil, o.Rows), o.SchemaVersion), o.Final)
	return Mark{MarkOrigin, base64.RawURLEncoding.EncodeToString(appendList(b, o.Columns, appendCount))}
}

// Origin reads what Origin.Mark wrote. It returns nil for any other mark.
func (m Mark) Origin() *Origin {
	if m.Kind != MarkOrigin && m.Kind != MarkRecoveredOrigin {
		return nil
	}
	b, err := base64.RawURLEncoding.DecodeString(m.body)
	r := manifestReader{codec.Reader{B: b}}
	o := &Origin{Rows: readRanges(&r.Reader), SchemaVersion: r.Uvarint(), Final: r.Flag(), Columns: readList(&r.Reader, r.number)}
	if err != nil || r.End() != nil {
		return nil
	}
	return o
}

// Ranges returns the rows of the segment with this origin, an id and a number of rows.
func (o *Origin) Ranges(id string, rows int64) []RowRange {
	if o == nil {
		return []RowRange{{xxh3.HashString(id), 0, rows}}
	}
	return o.Rows
}

// Len returns the number of rows.
func (o *Origin) Len() (rows int64) {
	for _, r := range o.Rows {
		rows += min(r.Hi-r.Lo, math.MaxInt64-rows)
	}
	return rows
}

// Append adds rows at the end.
func (o *Origin) Append(ranges ...RowRange) {
	for _, r := range ranges {
		if last := len(o.Rows) - 1; last >= 0 && o.Rows[last].Stream == r.Stream && o.Rows[last].Hi == r.Lo {
			o.Rows[last].Hi = r.Hi
		} else if r.Lo < r.Hi {
			o.Rows = append(o.Rows, r)
		}
	}
}

// SegmentStatus is what a segment means to a version of its table.
type SegmentStatus int

// The statuses of a segment.
const (
	SegmentVisible SegmentStatus = iota // the rows that are not adopted follow those of the log
	SegmentAdopted                      // the log accounts for all its rows, so it is obsolete
	SegmentEarly                        // the segment has a schema that this node has not heard of yet
	SegmentLate                         // the rows no longer fit the table, and must be recovered
)

// StatusOf returns the status of the segment with an entry and its origin. t is nil if the table is
// not in the log.
func (t *TableState) StatusOf(e Entry, o *Origin) SegmentStatus {
	switch {
	case t == nil && (o == nil || o.SchemaVersion == 0):
		return SegmentVisible
	case t == nil:
		return SegmentEarly
	case o == nil && e.Made.Count <= t.Adopted, t.HasAdopted(e.ID, o):
		return SegmentAdopted
	case t.HasEnded(), o != nil && o.SchemaVersion < t.OldestSchema:
		return SegmentLate
	case o != nil && o.SchemaVersion > t.SchemaVersion:
		return SegmentEarly
	}
	return SegmentVisible
}

// HasAdopted reports whether AdoptedRows has all rows of a segment.
func (t *TableState) HasAdopted(segment string, o *Origin) bool {
	return t.AdoptedRows.ContainsAll(o.Ranges(segment, 1))
}
