package cluster

import (
	"encoding/binary"
	"fmt"
	"math/bits"

	"github.com/eau2db/eau2/internal/codec"
)

// Encode returns a set of rows of t, for AddEncoded on another node. It is for package engine.
func (s *RowSet) Encode(t *Table) []byte {
	b := binary.AppendUvarint(nil, uint64(len(s.chunks)))
	for chunk, set := range s.chunks {
		if countBits(set) == t.ChunkRows(chunk) {
			set = nil
		}
		b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(chunk)), uint64(len(set)))
		for _, word := range set {
			b = binary.AppendUvarint(b, word)
		}
	}
	return b
}

// AddEncoded adds a result of Encode for the same version of a table. It stops if the set has one
// of the rows already, and reports that. Add must not be called afterwards.
func (s *RowSet) AddEncoded(t *Table, encoded []byte) (repeated bool, err error) {
	s.Add(nil)
	r := codec.Reader{B: encoded}
	for n := r.Count(t.Chunks()); n > 0 && r.Err == nil; n-- {
		chunk := r.Count(t.Chunks() - 1)
		set := readRowBits(&r, t.ChunkRows(chunk))
		if r.Err == nil && s.addBits(chunk, set, t.ChunkRows(chunk)) {
			return true, nil
		}
	}
	if err := r.End(); err != nil {
		return false, fmt.Errorf("%w: a set of rows: %w", ErrGarbled, err)
	}
	return false, nil
}

// readRowBits reads a bit for each of some rows of a chunk. It returns nil for all rows.
func readRowBits(r *codec.Reader, rows int) (set []uint64) {
	for range r.Count((rows + 63) / 64) {
		set = append(set, r.Uvarint())
	}
	if last := len(set) - 1; last >= 0 && (set[last] == 0 || 64*last+bits.Len64(set[last]) > rows) {
		r.Failf("a wrong last row")
	}
	return set
}

// addBits adds a result of readRowBits, unless s has one of its rows.
func (s *RowSet) addBits(chunk int, set []uint64, rows int) (repeated bool) {
	old, known := s.chunks[chunk]
	if known && (old == nil || set == nil) {
		return true
	}
	if set != nil {
		rows = countBits(set)
	}
	set = append(set, make([]uint64, max(0, len(old)-len(set)))...)
	for i, word := range old {
		if set[i]&word != 0 {
			return true
		}
		set[i] |= word
	}
	s.chunks[chunk], s.n = set, s.n+int64(rows)
	return false
}

func countBits(words []uint64) (n int) {
	for _, word := range words {
		n += bits.OnesCount64(word)
	}
	return n
}
