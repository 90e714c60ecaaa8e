package shapes

import (
	"bytes"
	"math"
	"slices"
	"strconv"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// part collects the values that a Parser finds at one path.
type part struct {
	form  form
	n     int
	nulls []int32 // the rows that are NULL

	ints   []int64 // INTs and BOOLs
	floats []float64
	off    []int32 // into text, or into the rows of elem
	text   []byte

	elem, keys *part // keys is nil for a list
	members    []*part
	named      map[string]*part
	present    int // the values of all members

	// As a member of a struct.
	name        string
	index       int
	prefix      literal // what came last time between the value before and its own
	first, next *part   // the member that came first in the last object, and the one after this

	spellings
	scratch []byte
}

// spellings has the rows of a part that are written in a way of their own.
type spellings struct {
	rows  []int32
	codes []uint32 // the spelling code of each of rows
	all   []string // spellings by code
	known map[string]uint32
	last  lastObject
}

// lastObject describes the spelling of the latest struct.
type lastObject struct {
	isValid bool // no member has got another place or prefix since
	members int
	code    uint32
	closing string
}

// add notes the spelling of a row, which comes after those so far.
func (s *spellings) add(row int, spelling string) {
	var code uint32
	if n := len(s.codes); n > 0 && s.all[s.codes[n-1]] == spelling {
		code = s.codes[n-1]
	} else if known, ok := s.known[spelling]; ok {
		code = known
	} else {
		if s.known == nil {
			s.known = map[string]uint32{}
		}
		code, s.all = uint32(len(s.all)), append(s.all, string([]byte(spelling)))
		s.known[s.all[code]] = code
	}
	s.rows, s.codes = append(s.rows, int32(row)), append(s.codes, code)
}

// array returns the Spelling of n rows, or nil. Rows that are spelled as usual get none.
func (s *spellings) array(n int, usual string) *column.Array {
	skipped, hasUsual := s.known[usual]
	if len(s.rows) == 0 || hasUsual && len(s.all) == 1 {
		return nil
	}
	codes, valid := make([]uint32, n), make([]byte, (n+7)/8)
	for i, row := range s.rows {
		if !hasUsual || s.codes[i] != skipped {
			codes[row] = s.codes[i]
			valid[row>>3] |= 1 << (row & 7)
		}
	}
	return column.NarrowCodes(codes, valid, column.NewDict(s.all))
}

// reset removes all rows, and keeps the forms and the memory.
func (b *part) reset() {
	b.n, b.present, b.nulls, b.ints, b.floats = 0, 0, b.nulls[:0], b.ints[:0], b.floats[:0]
	b.off, b.text = append(b.off[:0], 0), b.text[:0]
	b.spellings = spellings{rows: b.rows[:0], codes: b.codes[:0]}
	for _, inner := range append([]*part{b.elem, b.keys}, b.members...) {
		if inner != nil {
			inner.reset()
		}
	}
}

// reserve makes room for a multiple of the values so far.
func (b *part) reserve(times int) {
	b.ints, b.floats = slices.Grow(b.ints, times*len(b.ints)), slices.Grow(b.floats, times*len(b.floats))
	b.off, b.text = slices.Grow(b.off, times*len(b.off)), slices.Grow(b.text, times*len(b.text))
	b.rows, b.codes = slices.Grow(b.rows, times*len(b.rows)), slices.Grow(b.codes, times*len(b.codes))
	for _, inner := range append([]*part{b.elem, b.keys}, b.members...) {
		if inner != nil {
			inner.reserve(times)
		}
	}
}

// below returns the number of the parts in b.
func (b *part) below() (n int) {
	if b.elem != nil {
		return 1 + b.elem.below()
	}
	for _, m := range b.members {
		n += 1 + m.below()
	}
	return n
}

// absent returns how many members the structs in b lack once b has a number of rows, and the one
// that lacks the most.
func (b *part) absent(rows int) (all, most int, sparsest *part) {
	if b.elem != nil {
		return b.elem.absent(b.elem.n)
	}
	most, sparsest = max(0, rows*len(b.members)-b.present), b
	all = most
	for _, m := range b.members {
		sum, own, of := m.absent(rows)
		all += sum
		if own > most {
			most, sparsest = own, of
		}
	}
	return all, most, sparsest
}

// padTo adds NULLs until b has n rows. Those of members are added when these need them.
func (b *part) padTo(n int) {
	for ; b.n < n; b.n++ {
		b.nulls = append(b.nulls, int32(b.n))
		switch b.form {
		case unknown, structs:
		case bools, ints:
			b.ints = append(b.ints, 0)
		case floats:
			b.floats = append(b.floats, 0)
		default:
			b.off = append(b.off, b.off[len(b.off)-1])
		}
	}
}

// addUsual adds the value that begins at lo if it is a short one of the form of b, and returns its
// end. It returns 0 for all others.
func (b *part) addUsual(s string, lo int) (hi int) {
	switch b.form {
	case ints:
		n, end := shortDigits(s, lo)
		if end == lo || !endsValue(s[end]) || hasLeadingZero(s, lo, end) {
			return 0
		}
		b.ints, hi = append(b.ints, int64(n)), end
	case bools:
		n, end := readBool(s, lo)
		if end == lo {
			return 0
		}
		b.ints, hi = append(b.ints, n), end
	case floats:
		x, end := shortFloat(s, lo)
		if end == lo {
			return 0
		}
		b.floats, hi = append(b.floats, x), end
	case texts:
		return max(b.addString(s, lo), 0)
	default:
		return 0
	}
	b.n++
	return hi
}

// addString adds the string that begins at lo, and returns its end.
func (b *part) addString(s string, lo int) (hi int) {
	if lo >= len(s) || s[lo] != '"' {
		return broken
	}
	if hi = jsontext.PlainEnd(s, lo+1); hi < len(s) && s[hi] == '"' {
		b.addText(s[lo+1 : hi])
		return hi + 1
	}
	if hi = jsontext.StringEnd(s, lo); hi < 0 {
		return broken
	}
	text := jsontext.Text(s[lo:hi])
	if b.scratch = jsontext.AppendBytes(b.scratch[:0], text); string(b.scratch) != s[lo:hi] {
		b.add(b.n, s[lo:hi])
	}
	b.addText(text)
	return hi
}

// addJSON is addString for any value, as it is written.
func (b *part) addJSON(s string, lo int) (hi int) {
	if hi = jsontext.End(s, lo); hi >= 0 {
		b.addText(s[lo:hi])
	}
	return hi
}

func (b *part) addText(text string) {
	b.text = append(b.text, text...)
	b.off = append(b.off, int32(len(b.text)))
	b.n++
}

// number is the value of a word.
type number struct {
	whole int64
	float float64
	usual bool // a FLOAT is surely written like this
}

// readNumber reads a number of up to 15 digits, without an exponent. It returns anyJSON for all
// other words.
func readNumber(s string, lo int) (n number, hi int, f form) {
	first := lo
	if s[lo] == '-' {
		first++
	}
	point := 0
	for hi = first; hi < len(s); hi++ {
		if d := s[hi] - '0'; d <= 9 {
			n.whole = 10*n.whole + int64(d)
		} else if s[hi] == '.' && point == 0 && hi > first {
			point = hi
		} else {
			break
		}
	}
	ends := hi < len(s) && endsValue(s[hi])
	if !ends || hi == first || hi-first > 15 || point == hi-1 || s[first] == '0' && hi > first+1 && point != first+1 || n.whole == 0 && first > lo {
		return n, hi, anyJSON
	}
	if first > lo {
		n.whole = -n.whole
	}
	if point == 0 {
		n.float = float64(n.whole)
		return n, hi, ints
	}
	n.float = float64(n.whole) / math.Pow10(hi-point-1)
	n.usual = (s[hi-1] != '0' || hi == point+2) && math.Abs(n.float) >= 1e-4
	return n, hi, floats
}

// readWord is readNumber for any word.
func readWord(word string) (n number, f form) {
	switch {
	case word == "true":
		return number{whole: 1}, bools
	case word == "false":
		return number{}, bools
	case !jsontext.IsNumber(word):
		return n, anyJSON
	}
	var err error
	if !bytes.ContainsAny(unsafe.Slice(unsafe.StringData(word), len(word)), ".eE") && word != "-0" {
		n.whole, err = strconv.ParseInt(word, 10, 64)
		n.float, f = float64(n.whole), ints
	} else {
		n.float, err = strconv.ParseFloat(word, 64)
		f = floats
	}
	if err != nil {
		return n, anyJSON
	}
	return n, f
}

// addFloat adds the value of a word. It does not count the row.
func (b *part) addFloat(n number, mayBeUsual bool, word string) {
	b.floats = append(b.floats, n.float)
	if mayBeUsual && !n.usual {
		b.scratch = column.AppendFloat(b.scratch[:0], n.float)
		n.usual = string(b.scratch) == word
	}
	if !n.usual {
		b.add(b.n, word)
	}
}

// endList ends a list or a map, which has a spelling unless that is the usual one.
func (b *part) endList(spelling string, usual bool) {
	if !usual {
		b.add(b.n, spelling)
	}
	b.off = append(b.off, int32(b.elem.n))
	b.n++
}

// listSpelling returns the spelling of a list or a map. It is valid until the next call.
func (b *part) listSpelling(open, colon, comma, closing string) string {
	b.scratch = append(append(b.scratch[:0], open...), column.Gap...)
	if b.keys != nil {
		b.scratch = append(append(b.scratch, colon...), column.Gap...)
	}
	b.scratch = append(append(append(b.scratch, comma...), column.Gap...), closing...)
	return unsafe.String(&b.scratch[0], len(b.scratch))
}

// endStruct ends a struct whose text has some members, and then closing. One with duplicate keys is
// its own spelling.
func (b *part) endStruct(text, closing string, members int, unique bool) {
	switch last := &b.last; {
	case !unique:
		b.add(b.n, text)
	case last.isValid && last.members == members && last.closing == closing:
		b.rows, b.codes = append(b.rows, int32(b.n)), append(b.codes, last.code)
	default:
		b.scratch = b.scratch[:0]
		for m, left := b.first, members; left > 0; m, left = m.next, left-1 {
			b.scratch = append(append(b.scratch, m.prefix.text...), column.Gap[0], byte(m.index), byte(m.index>>8))
		}
		b.scratch = append(b.scratch, closing...)
		b.add(b.n, unsafe.String(&b.scratch[0], len(b.scratch)))
		code := b.codes[len(b.codes)-1]
		*last = lastObject{true, members, code, b.all[code][len(b.scratch)-len(closing):]}
	}
	b.n++
}

// respell gives the last row, whose value is text[lo:hi], the blanks around that.
func (b *part) respell(text string, lo, hi int) {
	if last := len(b.rows) - 1; last >= 0 && int(b.rows[last]) == b.n-1 {
		b.scratch = append(append(append(b.scratch[:0], text[:lo]...), b.all[b.codes[last]]...), text[hi:]...)
		text, b.rows, b.codes = unsafe.String(&b.scratch[0], len(b.scratch)), b.rows[:last], b.codes[:last]
	}
	b.add(b.n-1, text)
}

// array returns the rows of b in its own memory.
func (b *part) array() (a *column.Array) {
	var valid []byte
	if len(b.nulls) > 0 {
		valid = bytes.Repeat([]byte{0xff}, (b.n+7)/8)
		valid[len(valid)-1] >>= -b.n & 7
		for _, row := range b.nulls {
			valid[row>>3] &^= 1 << (row & 7)
		}
	}
	usual := ""
	switch b.form {
	case unknown:
		return column.NewNulls(b.n)
	case bools:
		values := make([]bool, b.n)
		for i, x := range b.ints {
			values[i] = x != 0
		}
		a = column.Bools(values, valid)
	case ints:
		a = column.Ints(b.ints, valid)
	case floats:
		a = column.Floats(b.floats, valid)
	case texts, anyJSON:
		a = column.Texts(b.off, b.text, valid)
		a.JSON = b.form == anyJSON
	case lists:
		a = column.NewList(slices.Clone(b.off), valid, b.elem.array())
	case maps:
		a = column.NewMap(slices.Clone(b.off), valid, b.keys.array(), b.elem.array())
	case structs:
		a, usual = b.structArray(valid)
	}
	a.Spelling = b.spellings.array(b.n, usual)
	return a
}

// structArray also returns the spelling that a Formatter gives to a struct without one.
func (b *part) structArray(valid []byte) (a *column.Array, usual string) {
	a, spelling := column.NewStruct(b.n, valid, nil, nil), []byte{'{'}
	for k, m := range b.members {
		m.padTo(b.n)
		a.Names, a.Children = append(a.Names, m.name), append(a.Children, m.array())
		spelling = append(spelling, ","[:min(k, 1)]...)
		spelling = append(jsontext.AppendBytes(spelling, m.name), ':', column.Gap[0], byte(k), byte(k>>8))
	}
	return a, string(append(spelling, '}'))
}

// precedesValue reports whether the prefix of m, with which s begins, is in its place, and is all
// that comes before a value.
func (m *part) precedesValue(s string, first bool) bool {
	n := len(m.prefix.text)
	return n < len(s) && s[n] > ' ' && first == (s[0] == '{')
}
