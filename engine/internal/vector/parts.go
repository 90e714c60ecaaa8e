package vector

import (
	"math"

	"github.com/eau2db/eau2/column"
)

// A batch refers to its strings and lists, so one of a few kilobytes may stand for gigabytes, as
// when a join repeats a long text. Whoever copies rows therefore takes them in parts.

// InParts calls f for consecutive parts of b. Each is one row, or has up to about some bytes of
// strings and nested values. Dictionary codes do not count, and a constant counts once.
func (b *Batch) InParts(bytes int64, f func(*Batch) error) error {
	return b.inParts((*Batch).copiedText, bytes, f)
}

// InPlainParts is InParts for a copy in which codes and constants are written out: see TextBounds.
func (b *Batch) InPlainParts(bytes int64, f func(*Batch) error) error {
	return b.inParts((*Batch).plainText, bytes, f)
}

func (b *Batch) inParts(measure func(*Batch) int64, bytes int64, f func(*Batch) error) error {
	text := int64(0)
	if b.n > 1 {
		text = measure(b)
	}
	if b.n <= 1 || text <= bytes {
		if !b.fresh { // f may hand a fresh one to another goroutine, and copies nothing of it
			b.fits = bytes < math.MaxInt64
			defer func() { b.fits = false }()
		}
		return f(b)
	}
	rows := max(int(float64(b.n)*float64(bytes)/float64(text)), 1)
	for lo := 0; lo < b.n; lo += rows {
		if err := b.Part(lo, min(lo+rows, b.n)).inParts(measure, bytes, f); err != nil {
			return err
		}
	}
	return nil
}

// plainText returns the bytes that InPlainParts counts.
func (b *Batch) plainText() (bytes int64) {
	for _, bound := range b.TextBounds() {
		bytes += bound
	}
	return bytes
}

// copiedText returns the bytes that InParts counts. It loads no strings.
func (b *Batch) copiedText() (bytes int64) {
	for i := range b.cols {
		in := &b.rows[b.sourceOf(i)]
		stored := b.arrays != nil && b.arrays[i] != nil
		switch nested := b.IsNested(i); {
		case nested && stored && in.rows == nil: // no row repeats, so an estimate will do
			bytes += b.arrays[i].Size() * int64(b.n) / int64(b.arrays[i].N)
		case nested:
			bytes += b.Nested(i).Weight()
		case !stored:
			bytes += b.vecs[i].selectedText(in.rows)
		case b.arrays[i].Layout == column.Plain:
			bytes += textBound(b.arrays[i], in.lo, b.n, in.rows)
		}
	}
	return bytes
}

// selectedText is TextLen for some rows, or for all if that is nil.
func (v *Vec) selectedText(rows []int32) (bytes int64) {
	hasStrings := v.Type == column.String && v.Dict == nil
	if rows == nil || v.Const || !hasStrings {
		return v.TextLen()
	}
	for _, row := range rows {
		bytes += int64(len(v.Str[row]))
	}
	return bytes
}
