package format

import "github.com/eau2db/eau2/internal/files/prefetch"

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
