package format

import (
	"context"
	"encoding/binary"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	flatbuffers "github.com/google/flatbuffers/go"

	"github.com/eau2db/eau2/engine/internal/files/buffers"
)

const (
	// These are the offsets of further fields of a record, and the bytes of a node or a buffer there.
	recordNodes, recordBuffers, recordCompression, pairBytes = 6, 8, 10, 16

	arrowValueBytes = 8       // a value in an array, besides its text
	longArrowString = 64      // the mean length from which a dictionary may expand to very much text
	mostArrowChunks = 1 << 20 // the number at which chunks are no longer cut

	// Compression makes a buffer smaller by these factors. The latter is the limit of zstd.
	usualArrowRatio, mostArrowRatio = 4.0, 1 << 15
)

// arrowContent is what the metadata of a record or a dictionary says about its size.
type arrowContent struct {
	rows   int64
	values int64 // those of all columns and their children
	bytes  int64 // all buffers, uncompressed
	most   int64 // the largest buffer

	loaded int64      // the memory for reading the message
	packed [][2]int64 // the offset and length of each compressed buffer, until limit has read them
}

// describe sets the content of m from the metadata of its record. body is the offset of its body.
func (m *arrowMessage) describe(record *flatbuffers.Table, body int64) {
	inFile := func(at flatbuffers.UOffsetT) int64 { return min(max(record.GetInt64(at), 0), m.size) }
	m.rows, m.loaded = record.GetInt64Slot(recordLength, 0), m.size+arrowAlignment
	for at, n := checkVector(record, recordNodes, pairBytes); n > 0; at, n = at+pairBytes, n-1 {
		m.values += min(max(record.GetInt64(at), 0), 1<<31)
	}
	for at, n := checkVector(record, recordBuffers, pairBytes); n > 0; at, n = at+pairBytes, n-1 {
		size := inFile(at + 8)
		if record.Offset(recordCompression) == 0 {
			m.bytes, m.most = m.bytes+size, max(m.most, size)
		} else if size >= 8 {
			m.packed = append(m.packed, [2]int64{body + inFile(at), size})
		}
	}
}

// completeContents adds the uncompressed buffers to the contents of the messages. Each buffer
// begins with its length, which is estimated if it costs a request or cannot matter.
func (r *arrowReader) completeContents(messages []arrowMessage) {
	ratio, isKnown := usualArrowRatio, !r.limits.IsTight()
	for i := range messages {
		m := &messages[i]
		isSmall := m.size <= r.limits.Large()/mostArrowRatio
		isEstimated := isSmall || r.limits.Remote && isKnown
		for _, b := range m.packed {
			size := int64(float64(b[1]) * ratio)
			if !isEstimated {
				var prefix [8]byte
				_, _ = r.source.ReadAt(prefix[:], b[0]) // a later read reports the error
				size = int64(binary.LittleEndian.Uint64(prefix[:]))
			}
			size = min(max(size, b[1]), r.mostBuffer()) // -1 says that it is not compressed
			m.bytes, m.most, m.loaded = m.bytes+size, max(m.most, size), m.loaded+size+arrowAlignment
		}
		if !isEstimated && m.packed != nil {
			ratio, isKnown = float64(m.bytes)/float64(m.size), true
		}
		m.packed, m.loaded = nil, min(m.loaded, m.size+4*r.mostBuffer()) // the lengths may be wrong
	}
}

// limit cuts the chunks into smaller ones where they exceed l, and finds the types that depend on
// the values.
func (r *arrowReader) limit(ctx context.Context, l buffers.Limits) error {
	r.limits = l
	r.completeContents(r.dicts)
	r.completeContents(r.records)
	before := r.chunks
	r.chunks, r.sizes = nil, make([]int64, len(r.fields))
	for _, c := range before {
		if err := r.cutChunk(ctx, c); err != nil {
			return err
		}
	}
	return recovering(func() error { return r.widen(ctx) })
}

// IsCut reports whether the limits have changed the chunks.
func (r *arrowReader) IsCut() bool { return r.isCut }

// cutChunk adds c or its parts to the chunks, and notes their sizes.
func (r *arrowReader) cutChunk(ctx context.Context, c arrowChunk) error {
	m, sizes, first := r.records[c.record], make([]int64, len(r.fields)), len(r.chunks)
	if size := r.sizeOf(c.record); size <= r.limits.Large() {
		r.recordSize = max(r.recordSize, size)
	}
	cut := func(measure func(lo, hi int) []int64) bool {
		r.chunks = r.chunks[:first]
		return r.limits.Cut(c.lo, c.lo+c.n, measure, func(lo, hi int) bool {
			for i, size := range sizes {
				r.sizes[i] = max(r.sizes[i], size)
			}
			r.chunks = append(r.chunks, arrowChunk{c.record, lo, hi - lo})
			return len(r.chunks) < mostArrowChunks
		})
	}
	isDone := false
	if r.mayBeUneven(c.record) {
		_ = recovering(func() error { // a later read reports the error
			return r.withRecord(ctx, c.record, func(record arrow.RecordBatch) {
				isDone = cut(func(lo, hi int) []int64 {
					for i := range sizes {
						sizes[i] = decodedBytes(record.Column(i), lo, hi)
					}
					return sizes
				})
			})
		})
	}
	isDone = isDone || cut(func(lo, hi int) []int64 {
		r.estimate(sizes, m, hi-lo)
		return sizes
	})
	if !isDone {
		r.chunks = append(r.chunks[:first], c)
	}
	r.isCut = r.isCut || len(r.chunks) > first+1
	return ctx.Err()
}

// mayBeUneven reports whether some rows of a record may take far more than its metadata suggests.
func (r *arrowReader) mayBeUneven(record int) bool {
	m := r.records[record]
	isLong := func(d arrowMessage) bool {
		return d.bytes > longArrowString*d.rows && d.bytes/max(d.rows, 1)*m.rows > r.limits.Large()/4
	}
	hasRuns := func(f arrow.Field) bool {
		return f.Type.ID() == arrow.RUN_END_ENCODED && !arrow.IsPrimitive(valuesOf(f.Type).ID())
	}
	// Views can refer to the same text. Most do not, so the first record decides about the others.
	mayShareText := r.views[nil] > 0 && (record == 0 || r.isCut)
	mayRepeat := mayShareText && !r.limits.Remote || slices.ContainsFunc(r.schema.Fields(), hasRuns)
	isLarge := m.most > r.limits.Large() && !r.limits.Remote
	needsValues := isLarge || mayRepeat && r.limits.IsTight()
	return needsValues || slices.ContainsFunc(r.dicts[:m.dicts], isLong)
}

// estimate sets the bytes of each column in some rows of a record. Those whose values have no fixed
// width get equal shares of what the others leave.
func (r *arrowReader) estimate(sizes []int64, m arrowMessage, rows int) {
	isFixed := func(col int) bool { return arrow.IsPrimitive(r.schema.Field(col).Type.ID()) }
	rest, others := max(m.bytes, arrowValueBytes*m.values), int64(0)
	for col := range sizes {
		if isFixed(col) {
			rest -= arrowValueBytes * m.rows
		} else {
			others++
		}
	}
	for col := range sizes {
		sizes[col] = arrowValueBytes * int64(rows)
		if !isFixed(col) {
			sizes[col] = max(sizes[col], int64(float64(rest/others)*float64(rows)/float64(m.rows)))
		}
	}
}

// decodedBytes returns about the bytes that the rows lo to hi of a take in eau2.
func decodedBytes(a arrow.Array, lo, hi int) int64 {
	bytes := arrowValueBytes * int64(hi-lo)
	eachRow := func(size func(row int) int64) int64 {
		for row := lo; row < hi; row++ {
			if a.IsValid(row) {
				bytes += size(row)
			}
		}
		return bytes
	}
	if lo >= hi {
		return 0
	}
	switch a := a.(type) {
	case array.ExtensionArray:
		return decodedBytes(a.Storage(), lo, hi)
	case *array.Dictionary:
		return eachRow(func(row int) int64 { return decodedValue(a.Dictionary(), a.GetValueIndex(row)) })
	case *array.RunEndEncoded:
		return eachRow(func(row int) int64 { return decodedValue(a.Values(), a.GetPhysicalIndex(row)) })
	case *array.Struct:
		for i := range a.NumField() {
			bytes += decodedBytes(a.Field(i), lo, hi)
		}
	case array.ListLike:
		return eachRow(func(row int) int64 {
			from, to := a.ValueOffsets(row)
			return decodedBytes(a.ListValues(), int(from), int(to))
		})
	case array.BinaryLike:
		return bytes + a.ValueOffset64(hi-1) + int64(a.ValueLen(hi-1)) - a.ValueOffset64(lo)
	case interface{ ValueLen(row int) int }:
		return eachRow(func(row int) int64 { return int64(a.ValueLen(row)) })
	case *array.FixedSizeBinary:
		bytes += int64(hi-lo) * int64(a.DataType().(*arrow.FixedSizeBinaryType).ByteWidth)
	}
	return bytes
}

func decodedValue(a arrow.Array, row int) int64 { return decodedBytes(a, row, row+1) }

// ColumnSize counts the builder and its array, and the record with all columns.
func (r *arrowReader) ColumnSize(col int) buffers.Size {
	if col >= len(r.fields) {
		col = r.leaves[col-len(r.fields)].Col
	}
	return buffers.Size{Array: r.sizes[col], Scratch: 2*r.sizes[col] + r.recordSize, Whole: true}
}
