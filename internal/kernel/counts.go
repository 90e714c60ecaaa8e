package kernel

import (
	"bytes"
	"strings"
	"sync"

	"golang.org/x/sys/cpu"
)

// Counter counts the rows of a text of which no field is needed. It checks what a Marker does, and
// that each line has the usual number of marks, but it writes no marks. It is for one goroutine.
type Counter struct {
	// phases has an element for each number of marks since the beginning of a line, up to those of a
	// line and a further block.
	phases []phase

	pairs     *badPairs // those of the last CSV, or nil
	delimiter byte      // likewise
}

// badPairs says which two bytes must not follow each other outside of quotes: those whose entries
// have a bit in common. A first quote is one that closes, and a second one opens. The last entry of
// each table is that of all further bytes, too.
type badPairs [2][128]byte

// newBadPairs returns the pairs in which, for one of up to eight rules, each byte is in its set. A
// set lists its bytes, or after ^ those that it lacks.
func newBadPairs(rules ...[2]string) *badPairs {
	p := new(badPairs)
	for bit, rule := range rules {
		for i, set := range rule {
			set, lacks := strings.CutPrefix(set, "^")
			for c := range p[i] {
				if strings.IndexByte(set, byte(c)) >= 0 != lacks {
					p[i][c] |= 1 << bit
				}
			}
		}
	}
	return p
}

// allowsRow reports whether a row may begin with c.
func (p *badPairs) allowsRow(c byte) bool { return p[0]['\n']&p[1][min(c, 127)] == 0 }

var sorPairs = sync.OnceValue(func() *badPairs {
	var low []byte
	for c := range byte('9' + 1) {
		if c != '\n' && c != '\r' {
			low = append(low, c)
		}
	}
	blanks, _, _ := strings.Cut(string(low), "!")
	return newBadPairs([][2]string{
		{">\n", "^<\n\r"}, {"^>\n\r", "<\n\r"}, {"\r", "^\n"}, {blanks, "^"},
		{"^<", `"`}, {`"`, "^>"}, {string(low), "eE"},
	}...)
})

func csvPairs(delimiter byte) *badPairs {
	others := "^\n\"" + string([]byte{delimiter})
	return newBadPairs([][2]string{{others, `"`}, {`"`, others + "\r"}, {"\r", "^\n"}}...)
}

type phase struct {
	ends uint64 // bit i is set if the next mark but i must be a line break
	next uint64 // twice the number of marks without those of whole lines
}

// NewCounter returns a Counter for lines with some marks, at least two. It returns nil unless the
// processor is fast at PEXT. Those of AMD are since Zen 3, which is also their first with ERMS.
func NewCounter(marks int) *Counter {
	if !fast || width != avx512 && !cpu.X86.HasERMS {
		return nil
	}
	c := &Counter{phases: make([]phase, marks+64)}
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
	n, p := blocks(len(text)-1), sorPairs()
	if n <= 0 || !p.allowsRow(text[0]) {
		return 0, 0
	}
	length, lines = countSoRBlocks(width&lightWidth, n, start(text), start(c.phases), &p[0][0])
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
	if c.pairs == nil || c.delimiter != delimiter {
		c.pairs, c.delimiter = csvPairs(delimiter), delimiter
	}
	variant := width & lightWidth
	if delimiter >= 127 { // it has no entry of its own
		variant = 0
	}
	length, lines = countCSVBlocks(variant, n, start(text), start(c.phases), &c.pairs[0][0],
		uint64(delimiter), first, last, distance)
	return bytes.LastIndexByte(text[:length], '\n') + 1, lines
}
