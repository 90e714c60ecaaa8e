package readoptions

import (
	"context"
	"errors"

	"github.com/eau2db/eau2/column"
)

// Dealer lets other processes parse the parts of a text, in place of the threads of its reader. The
// reader still infers the schema, cuts the text and makes the report, but it emits no chunks.
type Dealer struct {
	Size     int64 // the size of the file, if its reader does not tell; or 0
	MinBytes int64 // the text that is worth a process; a shorter one than twice this is not dealt
	HaveFile bool  // the processes can read the input themselves
	// Hands returns the number of processes. It is called only for a large text.
	Hands func() int
	// Deal has all parts parsed. It is called again if the read restarts.
	Deal func(context.Context, DealtText) error
}

// ErrNotDealt is the error with which Dealer.Deal restarts the read without the Dealer.
var ErrNotDealt = errors.New("the other nodes could not parse the text")

// ErrNotSliced says that a text can only be read from its beginning.
var ErrNotSliced = errors.New("it cannot be read in slices, because it is compressed or a stream")

// DealtText is a text to deal. Only one goroutine at a time may call each of its functions.
type DealtText struct {
	Setup  []byte                // JSON for each Hand
	InFile bool                  // the parts are only ranges of the input, without their bytes
	Dicts  []*column.DictBuilder // must get the strings of all parts; nil for other columns
	// Next returns the next part, or io.EOF. It may wait until earlier ones are released.
	Next func(context.Context) (Part, error)
	// Account takes the tallies in the order of the parts. Its error ends the read.
	Account func(tally []byte) error
}

// Part is some consecutive rows of a text. The Dealer numbers the parts.
type Part struct {
	Number       int
	Offset, Size int64 // its range of the text
	Len          int   // the length of Bytes

	IsLong bool `json:",omitempty"` // it is one line that is too long, and has no Bytes
	IsOpen bool `json:",omitempty"` // the text lacks the last line break of Bytes
	IsLast bool `json:",omitempty"` // none of its rows goes on after it

	Bytes   []byte `json:"-"`
	Release func() `json:"-"` // lets the reader reuse Bytes
}

// Hand makes a reader parse the parts that a Dealer gives to it.
type Hand struct {
	Setup []byte
	// Next returns the next part, or io.EOF. It puts the bytes into a buffer from allocate.
	Next func(_ context.Context, allocate func(size int) ([]byte, error)) (Part, error)
	// Parsed is called for one part after the other, before its chunks are emitted.
	Parsed func(part, chunks int, tally []byte) error
}
