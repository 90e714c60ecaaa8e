package destination

import (
	"bufio"
	"io"
)

// blockBytes is the size of the writes of a Buffer. At multiples of it, Linux caches a file in
// large pieces, which takes two thirds of the time.
const blockBytes = 256 << 10

// Buffer is a bufio.Writer for a new file. All its writes but the last are whole blocks.
type Buffer struct{ b *bufio.Writer }

// NewBuffer returns a Buffer that writes to w.
func NewBuffer(w io.Writer) Buffer { return Buffer{bufio.NewWriterSize(w, blockBytes)} }

// Write appends b.
func (w Buffer) Write(b []byte) (n int, err error) {
	// Whole blocks bypass the empty buffer, and so would the rest with them.
	rest := min((w.b.Buffered()+len(b))%blockBytes, len(b))
	if n, err = w.b.Write(b[:len(b)-rest]); err != nil {
		return n, err
	}
	more, err := w.b.Write(b[n:])
	return n + more, err
}

// Flush writes what is left.
func (w Buffer) Flush() error { return w.b.Flush() }
