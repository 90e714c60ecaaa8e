package format

import (
	"cmp"
	"encoding/binary"

	flatbuffers "github.com/google/flatbuffers/go"

	"github.com/eau2db/eau2/internal/files/prefetch"
	"github.com/eau2db/eau2/internal/sorting"
)

func (t *multiFile) AppendRanges(dst []prefetch.Range, chunk, col, rows int) []prefetch.Range {
	c := t.chunks[chunk]
	if from, _ := t.locate(c.file, col); from >= 0 {
		return t.readers[c.file].AppendRanges(dst, c.chunk, from, rows)
	}
	return dst
}

func (n numbered) AppendRanges(dst []prefetch.Range, chunk, col, rows int) []prefetch.Range {
	if col == n.col {
		return dst
	}
	return n.Reader.AppendRanges(dst, chunk, n.inFile(col), rows)
}

func (r *liveRows) AppendRanges(dst []prefetch.Range, chunk, col, rows int) []prefetch.Range {
	c := r.chunks[chunk]
	deleted := r.Reader.ChunkRows(c.stored) - c.rows
	return r.Reader.AppendRanges(dst, c.stored, col, rows+deleted)
}

// AppendRanges appends a whole record, and its dictionaries.
func (r *arrowReader) AppendRanges(dst []prefetch.Range, chunk, _, _ int) []prefetch.Range {
	m := r.records[r.chunks[chunk].record]
	for _, d := range r.dicts[:m.dicts] {
		dst = append(dst, prefetch.Range{File: r.source, At: d.at, N: d.size})
	}
	return append(dst, prefetch.Range{File: r.source, At: m.at, N: m.size})
}

// remoteHeaders returns the headers of the messages that the footer of a remote file lists, in
// order. Each would else cost a round trip. They are only hints, so a damaged footer lists none.
func (r *arrowReader) remoteHeaders() (headers []prefetch.Range) {
	const (
		tailBytes, maxFooter        = 4 + len("ARROW1"), 16 << 20 // the tail has the footer's length
		dictionaries, recordBatches = 8, 10                       // offsets of its fields
		blockBytes, maxHeader       = 24, 1 << 20                 // a block has an offset, and then a length
	)
	tail, end := make([]byte, tailBytes), r.source.Size()-int64(tailBytes)
	if !prefetch.IsRemote(r.source) {
		return nil
	} else if _, err := r.source.ReadAt(tail, end); err != nil {
		return nil
	}
	footer := make([]byte, min(binary.LittleEndian.Uint32(tail), maxFooter))
	if _, err := r.source.ReadAt(footer, end-int64(len(footer))); err != nil {
		return nil
	}
	_ = recovering(func() error {
		t := &flatbuffers.Table{Bytes: footer, Pos: flatbuffers.GetUOffsetT(footer)}
		for _, field := range []flatbuffers.VOffsetT{dictionaries, recordBatches} {
			for at, n := checkVector(t, field, blockBytes); n > 0; at, n = at+blockBytes, n-1 {
				if offset := t.GetInt64(at); 0 <= offset && offset < end {
					size := min(t.GetUint32(at+8), maxHeader)
					headers = append(headers, prefetch.Range{File: r.source, At: offset, N: int64(size)})
				}
			}
		}
		return nil
	})
	sorting.Sort(headers, func(a, b prefetch.Range) int { return cmp.Compare(a.At, b.At) })
	return headers
}
