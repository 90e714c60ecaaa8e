package sor

import (
	"bytes"
	"math/bits"
	"strings"

	"github.com/eau2db/eau2/internal/kernel"
)

// jsonKey is a key that scan expects.
type jsonKey struct {
	text   []byte // the key with its quotes, the colon, and the blanks around that
	head   [2]uint64
	masks  [2]uint64 // select the bytes of head that text has
	column int       // -1 if it has none
}

func newJSONKey(text []byte, column int) jsonKey {
	k := jsonKey{text: text, column: column}
	for i, c := range text[:min(len(text), 16)] {
		k.head[i/8] |= uint64(c) << (i % 8 * 8)
		k.masks[i/8] |= 0xff << (i % 8 * 8)
	}
	return k
}

// at reports whether the key is at a position of the text.
func (k *jsonKey) at(t text, buf []byte, place uint32) bool {
	return k.short(t, place) && (len(k.text) <= 16 || bytes.HasPrefix(buf[place:], k.text))
}

// short is at for a key whose text is not longer than head.
func (k *jsonKey) short(t text, place uint32) bool {
	return (t.load(place)^k.head[0])&k.masks[0]|(t.load(place+8)^k.head[1])&k.masks[1] == 0
}

// scan expects the keys of the first row of buf[lo:hi] in all others, in the same order and with
// the same blanks. Rows may leave out some of them. All other rows take the slow path, odd.
func (f *jsonText) scan(s *scanner, buf []byte, lo, hi int) bool {
	s.begin(buf, lo)
	f.brackets.to = 0
	f.expect(buf[lo:hi], s.width)
	for s.start < hi {
		end := s.start + bytes.IndexByte(buf[s.start:hi], '\n')
		more := true
		if end-s.start <= s.maxRow && f.row(s, end) {
			s.take(end)
			s.breaks++
			if s.n == s.limit {
				more = s.flush()
				s.escapes = false
			}
		} else {
			_, more = s.odd(hi)
		}
		if !more {
			return false
		}
	}
	return s.flush()
}

// expect makes the keys of the first row of text the expected ones. Those of other columns follow.
func (f *jsonText) expect(text []byte, width int) {
	line, _, _ := bytes.Cut(text, []byte{'\n'})
	f.expected, f.gap = f.expected[:0], 0
	found, colon := make([]bool, width), []byte{':'}
	// An error ends the first row, which is then odd.
	_ = members(line, max(bytes.IndexByte(line, '{'), 0), func(m member) error {
		colon = line[m.key.end+1 : m.at]
		if isBlank(line[m.key.start-2]) {
			f.gap = 1
		}
		j, _ := f.place(line[m.key.start:m.key.end])
		if j < 0 && f.only || j >= 0 && j < width && !found[j] {
			f.expected = append(f.expected, newJSONKey(line[m.key.start-1:m.at], j))
		}
		if j >= 0 && j < width {
			found[j] = true
		}
		return nil
	})
	for j, name := range f.names[:min(width, len(f.names))] {
		if found[j] {
			continue
		}
		text := append([]byte(`"`+name+`"`), colon...)
		if strings.IndexFunc(name, func(r rune) bool { return r < ' ' || r == '"' || r == '\\' }) >= 0 {
			text = []byte{'\n'} // never matches, so rows with this key are odd
		}
		f.expected = append(f.expected, newJSONKey(text, j))
	}
}

// row finds the fields of the row that begins at s.start and ends with the line break at end. It
// returns false if the row is odd.
func (f *jsonText) row(s *scanner, end int) bool {
	t, p, keys := textOf(s.buf), s.places(2*s.row + 1)[:2*s.width], f.expected
	at, stop := uint32(s.start), uint32(end)
	if t.byte(at) != '{' {
		return false
	}
	at++
	for next := 0; ; at += 1 + f.gap {
		if at >= stop {
			return false
		}
		k := next
		if k == len(keys) || len(keys[k].text) > 16 || !keys[k].short(t, at) {
			if k = f.find(t, s.buf, at, next); k < 0 {
				return false
			}
		}
		column := keys[k].column
		if k < next && column >= 0 && p[2*column+1] != pad { // a duplicate key
			return false
		}
		for ; next < k; next++ {
			missing(p, keys[next].column)
		}
		next = max(next, k+1)
		at += uint32(len(keys[k].text))
		start := at
		switch t.byte(at) {
		case '"':
			at++
			for {
				if at >= stop {
					return false
				}
				w := t.load(at)
				x, y := w^'"'*ones, w^'\\'*ones
				x = ((x-ones)&^x | (y-ones)&^y) & highs // the lowest set bit is right; others may not be
				at += uint32(bits.TrailingZeros64(x) >> 3)
				if x == 0 {
					continue
				}
				if t.byte(at) == '"' {
					break
				}
				s.escapes = true
				at += 2
			}
			at++
		case '{', '[':
			n := f.brackets.end(s.buf, int(at), end)
			if n < 0 {
				return false
			}
			at = uint32(n)
		default:
			for {
				if at >= stop {
					return false
				}
				w := t.load(at)
				x, y := w^','*ones, w^'}'*ones
				x = ((x-ones)&^x | (y-ones)&^y) & highs
				at += uint32(bits.TrailingZeros64(x) >> 3)
				if x != 0 {
					break
				}
			}
			switch c := t.byte(start); {
			case at == start || isBlank(t.byte(at-1)) || c == 'N':
				return false
			case c == 'n':
				if string(s.buf[start:at]) != "null" {
					return false
				}
				start = at
			case column < 0 && !isJSONWord(s.buf[start:at]):
				return false
			}
		}
		if column >= 0 {
			p[2*column], p[2*column+1] = start-2, at
		}
		switch t.byte(at) {
		case ',':
			if f.gap > 0 && !isBlank(t.byte(at+1)) {
				return false
			}
		case '}':
			if at+1 != stop && (at+2 != stop || t.byte(at+1) != '\r') {
				return false
			}
			for ; next < len(keys); next++ {
				missing(p, keys[next].column)
			}
			return true
		default:
			return false
		}
	}
}

// brackets has the masks of the text from one position to another, for nested values.
type brackets struct {
	from, to             int
	curly, square, slash [32]kernel.Masks
	slashes              bool // slash is set
}

// end is nestedEnd for the line that ends at stop.
func (b *brackets) end(buf []byte, start, stop int) int {
	depth, inside, escape := 0, uint64(0), false
	for at := start; at < stop; {
		if at < b.from || at >= b.to {
			n := min(len(b.curly), (len(buf)-at)/64)
			b.from, b.to = at, at+64*n
			kernel.FindMasks(b.curly[:n], buf[at:], '{', '}')
			kernel.FindMasks(b.square[:n], buf[at:], '[', ']')
			if b.slashes = bytes.IndexByte(buf[at:b.to], '\\') >= 0; b.slashes {
				kernel.FindMasks(b.slash[:n], buf[at:], '\\', '\\')
			}
		}
		i, skipped := uint(at-b.from)/64, uint(at-b.from)%64
		curly, square, live, slash := &b.curly[i], &b.square[i], ^uint64(0)<<skipped, uint64(0)
		if b.slashes {
			slash = b.slash[i].Open & live
		}
		in := kernel.PrefixXor(curly.Quote&live&^escaped(slash, &escape)) ^ inside
		if slash&^in != 0 { // a backslash escapes nothing outside a string
			return nestedEnd(buf[:stop], start)
		}
		base, open := at-int(skipped), curly.Open|square.Open
		for marks := (open | curly.Close | square.Close) & live &^ in; marks != 0; marks &= marks - 1 {
			bit := bits.TrailingZeros64(marks)
			if depth += 2*int(open>>bit&1) - 1; depth == 0 && base+bit < stop {
				return base + bit + 1
			}
		}
		at, inside = base+64, uint64(int64(in)>>63)
	}
	return -1
}

// missing makes a field of the row whose positions are p missing.
func missing(p []uint32, column int) {
	if column >= 0 {
		p[2*column], p[2*column+1] = pad-2, pad
	}
}

// find returns the expected key at a position of the text, or -1. It looks at the keys after next
// first, and then at those before it.
func (f *jsonText) find(t text, buf []byte, at uint32, next int) int {
	const most = 16 // a map is faster for more
	for k := next; k < min(next+most, len(f.expected)); k++ {
		if f.expected[k].at(t, buf, at) {
			return k
		}
	}
	for k := range min(next, most) {
		if f.expected[k].at(t, buf, at) {
			return k
		}
	}
	return -1
}
