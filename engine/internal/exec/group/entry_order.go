package group

import (
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/exec/radix"
)

// entryOrder is the memory in which a reader sorts the entries of a concat.
type entryOrder struct {
	runs    [][]uint64 // the runs of the list
	pieces  [][]uint64 // slices of runs whose entries stay together
	sorted  []radix.Entry
	keys    []radix.Key
	buffers []radix.Key // memory for keys
	sorter  radix.Sorter
	bytes   int // reserved
}

// sortedEntries returns the entries of the record whose state is at p, as runs in the order of the
// result. They are valid until the next call.
func (r *reader) sortedEntries(f *concat, p []uint64) ([][]uint64, error) {
	o, size := &r.order, f.entryWords()
	o.runs = o.runs[:0]
	if err := r.entries(p[f.at:][:listWords], size, func(run []uint64) { o.runs = append(o.runs, run) }); err != nil {
		return nil, err
	}
	if len(f.keys) == 0 {
		// The rows of a morsel are in order, unless DISTINCT or another node has moved them.
		err := r.sortPieces(f, true)
		if err != nil || inOrder(o.runs, size) {
			return o.runs, err
		}
	}
	err := r.sortPieces(f, false)
	return o.runs, err
}

// inOrder reports whether each run ends before the position at which the next begins.
func inOrder(runs [][]uint64, size int) bool {
	for i := 1; i < len(runs); i++ {
		if before := runs[i-1]; before[len(before)-size]&^nullEntry > runs[i][0]&^nullEntry {
			return false
		}
	}
	return true
}

// pieceLength returns the number of words of the first entry of a run, or with byMorsel, of all
// that ascend within its morsel.
func pieceLength(run []uint64, size int, byMorsel bool) int {
	n := size
	for ; byMorsel && n < len(run); n += size {
		before, position := run[n-size]&^nullEntry, run[n]&^nullEntry
		if position < before || position>>positionShift != before>>positionShift {
			break
		}
	}
	return n
}

// cutPieces cuts the runs into pieces, and reserves the memory to sort them.
func (r *reader) cutPieces(f *concat, byMorsel bool) error {
	const pieceBytes, keyBytes = 88, 17
	o, size := &r.order, f.entryWords()
	reserve := func(pieces int) error {
		more := pieces*(pieceBytes+keyBytes*len(f.keys)) - o.bytes
		if more <= 0 {
			return nil
		}
		o.bytes += more
		return r.memory.Use(int64(more))
	}
	known := 0
	for i := 0; i < len(o.runs) && !byMorsel; i++ {
		known += len(o.runs[i]) / size
	}
	if err := reserve(known); err != nil {
		return err
	}
	o.pieces = key.Resize(o.pieces, known)[:0]
	for _, run := range o.runs {
		for len(run) > 0 {
			length := pieceLength(run, size, byMorsel)
			o.pieces, run = append(o.pieces, run[:length]), run[length:]
		}
		if err := reserve(len(o.pieces)); err != nil {
			return err
		}
	}
	return nil
}

// sortPieces cuts the runs into pieces, and sorts these by their first entries.
func (r *reader) sortPieces(f *concat, byMorsel bool) error {
	if err := r.cutPieces(f, byMorsel); err != nil || len(r.order.pieces) < 2 {
		return err
	}
	o, n := &r.order, len(r.order.pieces)
	for len(o.buffers) <= len(f.keys) {
		o.buffers = append(o.buffers, radix.Key{})
	}
	o.keys = o.keys[:0]
	for k := range f.keys {
		o.keys = append(o.keys, r.entryKey(f, k))
	}
	positions := &o.buffers[len(f.keys)].Words
	*positions = key.Resize(*positions, n)
	for i, e := range o.pieces {
		(*positions)[i] = e[0] &^ nullEntry
	}
	o.keys = append(o.keys, radix.Key{Words: *positions})
	o.sorted, o.runs = radix.Numbered(o.sorted, n), key.Resize(o.runs, n)
	err := o.sorter.Sort(o.sorted, o.keys, r.ctx.Err)
	for i, e := range o.sorted {
		o.runs[i] = o.pieces[e.Row]
	}
	return err
}

// entryKey returns key k of the ORDER BY for the pieces.
func (r *reader) entryKey(f *concat, k int) radix.Key {
	entries, buffer, at := r.order.pieces, &r.order.buffers[k], 3+2*k
	buffer.Null = key.Resize(buffer.Null, len(entries))
	out, t := radix.Key{Desc: f.keys[k].Desc}, f.keys[k].Expr.Type()
	if t == column.String {
		buffer.Texts = key.Resize(buffer.Texts, len(entries))
		out.Texts = buffer.Texts
		clear(out.Texts)
	} else {
		buffer.Words = key.Resize(buffer.Words, len(entries))
		out.Words = buffer.Words
	}
	for i, e := range entries {
		buffer.Null[i] = e[at-1] != 1
		switch {
		case e[at-1] != 1:
			out.Null = buffer.Null
		case t == column.String:
			out.Texts[i] = r.a.text(f.order[k], e[at])
		case t == column.Float:
			out.Words[i] = key.FloatWord(math.Float64frombits(e[at]))
		default:
			out.Words[i] = e[at] ^ signBit
		}
	}
	return out
}
