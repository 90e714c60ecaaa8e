package load

import (
	"errors"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// A chunk is copied several times until it is stored, and the query that makes its rows needs
// memory meanwhile. So a chunk ends at a share of the budget, however much of that is free.

// maxText returns the bytes of strings and nested values, in all columns, at which a chunk is full.
// Strings with codes count as plain ones, since they may become those.
func (t *Writer) maxText() int64 { return max(t.memory.Limit()/16, min(t.memory.Limit()/8, 4<<20)) }

// maxBytes returns the size at which a chunk is full, with its numbers.
func (t *Writer) maxBytes() int64 {
	if t.verbatim { // a compaction leaves the memory to queries
		return t.memory.Limit() / 16
	}
	return t.memory.Limit() / 4
}

// stepText returns how much text is added before t checks whether the chunk is full. Even with the
// earlier strings of the chunk, and one more string, 32-bit offsets can reach that much.
func (t *Writer) stepText() int64 { return min(t.maxText()/4, column.ChunkText) }

// size returns the memory of the current chunk, and its text as maxText counts it.
func (t *Writer) size() (bytes, text int64) {
	const longestCoded = 1 << 10
	values := int64(t.builders[0].Len()) * int64(len(t.builders))
	for _, b := range t.builders {
		text += int64(b.TextLen()) + b.nested.weight
	}
	bytes = 8*values + text
	if text+longestCoded*values >= t.maxText() {
		for _, b := range t.builders {
			text += int64(b.CodedTextLen())
		}
	}
	return bytes, text
}

// isFull reports whether a column of the current chunk has enough rows or text.
func (t *Writer) isFull() bool {
	for _, b := range t.builders {
		hasMuchText := b.nested.weight >= column.ChunkText || t.chunkText > 0 && b.TextLen() >= t.chunkText
		if b.Full() || b.Len() >= t.ChunkRows() || hasMuchText {
			return true
		}
	}
	return false
}

// reserve takes memory for a chunk that has grown to some bytes, and reports whether it may grow
// further. The query and the dictionaries may have left none. The chunk then ends early, but not
// before it has one step. It is an error only for rows that are larger than a chunk should be, and
// for a compaction, which must not leave small chunks.
func (t *Writer) reserve(bytes int64) (hasRoom bool, err error) {
	if bytes <= t.rows {
		return true, nil
	}
	step := min(1<<20, t.memory.Limit()/16) // bytes to reserve at a time
	more := max(bytes-t.rows, step)
	if err = t.take(more); err == nil {
		t.rows += more
		return true, nil
	}
	_, isRefusal := errors.AsType[*exec.ErrMemory](err)
	if isRefusal && !t.verbatim && more <= 2*t.maxText() {
		return bytes < step, nil
	}
	return false, err
}

// textOf returns about the text of the first columns of b, as maxText counts it. bounds are their
// TextBounds, which are far too high for a small dictionary.
func textOf(b *vector.Batch, bounds []int64) (text int64) {
	for col, bound := range bounds {
		if a, _, _, ok := b.Array(col); ok && a.Dict != nil {
			_, all := a.Dict.Text()
			if bound == int64(b.Len())*int64(len(all)) {
				bound /= int64(max(a.Dict.Len(), 1))
			}
		}
		text += bound
	}
	return text
}
