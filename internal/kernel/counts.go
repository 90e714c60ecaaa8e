package kernel

import (
	"bytes"
)

// Counter counts the rows of a text of which no field is needed. It checks what a Marker does, and
// that each line has the usual number of marks, but it writes no marks.
type Counter struct {
	// phases has an element for each number of marks since the beginning of a line, up to those of a
	// line and a further block.
	phases []phase
}

type phase struct {
	ends uint64 // bit i is set if the next mark but i must be a line break
	next uint64 // twice the number of marks without those of whole lines
}

// NewCounter returns a Counter for lines with some marks, at least two. It returns nil unless the
// processor has AVX-512, since some of the others are slow at PEXT.
func NewCounter(marks int) *Counter {
	if !fast || width != avx512 {
		return nil
	}
	c := &Counter{make([]phase, marks+64)}
	for i := range c.phases {
		p := &c.phases[i]
		p.next = uint64(2 * (i % marks))
		for end := marks - 1 - i%marks; end < 64; end += marks {
			p.ends |= 1 << end
		}
	}
	return c
}

// SoR returns the length and the number of some first lines of a text, which must begin with a row.
// They are regular, as Marker.SoR defines that, and have at most a carriage return after the last
// field. None has a number with an exponent, or with more than 126 digits.
func (c *Counter) SoR(text []byte) (length, lines int) {
	n := blocks(len(text) - 1)
	if n <= 0 {
		return 0, 0
	}
	length, lines = countSoRBlocks(width&lightWidth, n, start(text), start(c.phases))
	return bytes.LastIndexByte(text[:length], '\n') + 1, lines
}

// CSV is SoR for Marker.CSV. None of the lines has a line break in quotes, or begins with the
// header, which may be empty.
func (c *Counter) CSV(text []byte, delimiter byte, header []byte) (length, lines int) {
	first, last, distance := uint64(0), uint64(1), 0 // no byte is both
	if len(header) > 0 {
		distance = len(header) - 1
		first, last = uint64(header[0]), uint64(header[distance])
	}
	n := blocks(len(text) - distance - 1)
	if n <= 0 || len(header) > 0 && bytes.HasPrefix(text, header) {
		return 0, 0
	}
	length, lines = countCSVBlocks(width&lightWidth, n, start(text), start(c.phases),
		uint64(delimiter), first, last, distance)
	return bytes.LastIndexByte(text[:length], '\n') + 1, lines
}
