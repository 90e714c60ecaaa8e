package shapes

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Parser turns JSON texts into a nested array, from which a column.Formatter gives the same texts
// again. It begins with the structure of a type, and adapts that to the values. Only one goroutine
// may use it.
type Parser struct {
	root    part
	parts   int  // the number of parts in the tree
	changed bool // a part has got another form, so the rows so far must be parsed again
}

// form is what the values of a part are.
type form uint8

const (
	unknown form = iota // only NULLs so far
	bools
	ints
	floats
	texts
	anyJSON
	lists
	structs
	maps
)

const (
	maxParts  = 1 << 11
	maxPasses = 4
	// trialRows show most forms, and how much memory all rows need.
	trialRows = 256
)

// NewParser returns a Parser for values that mostly have the type t.
func NewParser(t sqltype.Type) *Parser {
	p := &Parser{}
	p.expect(&p.root, t)
	return p
}

// expect gives a new part what only a type can tell: which objects are maps, which numbers are
// FLOATs, and the order of members.
func (p *Parser) expect(b *part, t sqltype.Type) {
	switch {
	case t.IsList():
		p.become(b, lists)
		p.expect(b.elem, t.Elem())
	case t.IsMap():
		p.become(b, maps)
		p.expect(b.elem, t.Elem())
	case t.IsStruct():
		p.become(b, structs)
		for _, m := range t.Members() {
			if p.parts < maxParts {
				p.expect(p.addMember(b, m.Name), m.Type)
			}
		}
	case t.Storage == column.Float:
		p.become(b, floats)
	}
}

// become gives b another form.
func (p *Parser) become(b *part, f form) {
	p.changed = p.changed || b.form != unknown
	p.parts -= b.below()
	rows := b.n
	*b = part{form: f, name: b.name, index: b.index, prefix: b.prefix, next: b.next}
	if f == lists || f == maps {
		b.elem = &part{}
		p.parts++
	}
	if f == maps {
		b.keys = &part{form: texts}
		b.keys.reset()
	}
	b.reset()
	b.padTo(rows)
}

func (p *Parser) addMember(b *part, name string) *part {
	m := &part{name: strings.Clone(name), index: len(b.members)}
	if b.named == nil {
		b.named = map[string]*part{}
	}
	b.members, b.named[m.name] = append(b.members, m), m
	p.parts++
	return m
}

// Parse returns the texts of a as a nested array, which is valid until the next call. It returns
// nil if some text is no JSON, or if they are not all arrays or all objects.
func (p *Parser) Parse(a *column.Array) *column.Array {
	if a.N > 4*trialRows {
		p.root.reset()
		if !p.addRows(a, trialRows) {
			return nil
		}
		p.root.reserve(min(a.N/trialRows+1, int(a.Weight(0, a.N)/a.Weight(0, trialRows))+1))
	}
	for range maxPasses {
		p.root.reset()
		p.changed = false
		if !p.addRows(a, a.N) || p.root.form < lists {
			return nil
		}
		if !p.changed {
			return p.root.array()
		}
	}
	return nil
}

// addRows adds the first n rows of a.
func (p *Parser) addRows(a *column.Array, n int) bool {
	bytes := 0
	for row := range n {
		if a.IsNull(row) {
			p.root.padTo(row + 1)
			continue
		}
		s := textOf(a, row)
		lo := blanks(s, 0)
		if !jsontext.BeginsNested(s) || strings.Contains(s, column.Gap) {
			return false
		}
		hi := p.value(&p.root, s, lo, 0)
		if hi < 0 || blanks(s, hi) < len(s) || p.root.form < lists {
			return false
		}
		if lo > 0 || hi < len(s) {
			p.root.respell(s, lo, hi)
		}
		bytes += len(s)
		if row%256 == 255 || row == n-1 {
			p.limitNulls(bytes)
		}
	}
	return true
}

// limitNulls makes maps of the structs that lack most members, until the NULLs in their place are
// fewer than half of the bytes of text so far.
func (p *Parser) limitNulls(bytes int) {
	const free = 1 << 16
	for {
		all, most, sparsest := p.root.absent(p.root.n)
		if all <= free+bytes/2 || most == 0 {
			return
		}
		p.become(sparsest, maps)
	}
}

// value adds the value that begins at lo to b, and returns its end, or broken.
func (p *Parser) value(b *part, s string, lo, depth int) (hi int) {
	if lo >= len(s) {
		return broken
	}
	if hi = b.addUsual(s, lo); hi != 0 {
		return hi
	}
	c, f := s[lo], anyJSON
	switch {
	case c == 'n' && strings.HasPrefix(s[lo:], "null") && jsontext.End(s, lo) == lo+len("null"):
		b.padTo(b.n + 1)
		return lo + len("null")
	case b.form == anyJSON:
	case c == '"':
		f = texts
	case c != '[' && c != '{':
		return p.word(b, s, lo)
	case depth == maxDepth:
	case c == '[':
		f = lists
	case b.form == maps:
		f = maps
	default:
		f = structs
	}
	p.require(b, f)
	switch b.form {
	case texts:
		return b.addString(s, lo)
	case lists, maps:
		return p.elements(b, s, lo, depth+1)
	case structs:
		return p.object(b, s, lo, depth+1)
	}
	return b.addJSON(s, lo)
}

// require makes b take values of a form, as they are or as JSON.
func (p *Parser) require(b *part, f form) {
	switch {
	case b.form == f, b.form == floats && f == ints:
	case b.form == unknown, b.form == ints && f == floats:
		p.become(b, f)
	default:
		p.become(b, anyJSON)
	}
}

// word is value for one without quotes and brackets.
func (p *Parser) word(b *part, s string, lo int) (hi int) {
	n, hi, f := readNumber(s, lo)
	if f == anyJSON {
		if hi = jsontext.End(s, lo); hi < 0 {
			return broken
		}
		n, f = readWord(s[lo:hi])
	}
	p.require(b, f)
	switch b.form {
	case bools, ints:
		b.ints = append(b.ints, n.whole)
	case floats:
		b.addFloat(n, f == floats, s[lo:hi])
	default:
		return b.addJSON(s, lo)
	}
	b.n++
	return hi
}

// elements is value for a list or a map.
func (p *Parser) elements(b *part, s string, lo, depth int) int {
	closing, i := s[lo]+2, blanks(s, lo+1)
	if i < len(s) && s[i] == closing {
		b.endList(s[lo:i+1], i == lo+1)
		return i + 1
	}
	open, regular := s[lo:i], true
	var comma, colon string
	same := func(known *string, found string) {
		regular = regular && (*known == "" || *known == found)
		*known = found
	}
	for {
		if b.keys != nil {
			end := b.keys.addString(s, i)
			at := blanks(s, max(end, 0))
			if end < 0 || at == len(s) || s[at] != ':' {
				return broken
			}
			i = blanks(s, at+1)
			same(&colon, s[end:i])
		}
		end := p.value(b.elem, s, i, depth)
		at := blanks(s, max(end, 0))
		if end < 0 || at == len(s) || s[at] != ',' && s[at] != closing {
			return broken
		}
		if s[at] == ',' {
			i = blanks(s, at+1)
			same(&comma, s[end:i])
			continue
		}
		switch usual := len(open) == 1 && len(comma) <= 1 && len(colon) <= 1 && end == at; {
		case !regular:
			b.endList(s[lo:at+1], false)
		case usual:
			b.endList("", true)
		default:
			b.endList(b.listSpelling(open, colon, comma, s[end:at+1]), false)
		}
		return at + 1
	}
}

// object is value for a struct. Most objects have the keys of the one before, so it first compares
// the text with what followed last time.
func (p *Parser) object(b *part, s string, lo, depth int) int {
	i, unique := lo, true
	for expected, count := &b.first, 0; ; count++ {
		m := *expected
		if m == nil || !m.prefix.begins(s[i:]) || !m.precedesValue(s[i:], i == lo) {
			var end int
			if m, end = p.nextMember(b, s, i, i == lo); end < 0 {
				return broken
			} else if b.form != structs {
				return p.value(b, s, lo, depth-1)
			} else if m == nil {
				b.endStruct(s[lo:end], s[i:end], count, unique)
				return end
			}
			*expected, b.last.isValid = m, false
			m.prefix.set(s[i:end])
		}
		i += len(m.prefix.text)
		if m.n > b.n { // a duplicate key: paths take the first
			i, unique = jsontext.End(s, i), false
		} else {
			if m.n < b.n {
				m.padTo(b.n)
			}
			i = p.value(m, s, i, depth)
			b.present++
		}
		if i < 0 {
			return broken
		}
		expected = &m.next
	}
}

// nextMember reads from the bracket of an object, or from the end of a value in it, to the next
// value. It returns nil at the end of the object. b becomes a map if it has too many members.
func (p *Parser) nextMember(b *part, s string, i int, first bool) (m *part, end int) {
	if first {
		i++
	}
	switch i = blanks(s, i); {
	case i == len(s):
		return nil, broken
	case s[i] == '}':
		return nil, i + 1
	case first:
	case s[i] != ',':
		return nil, broken
	default:
		i = blanks(s, i+1)
	}
	end = jsontext.End(s, i)
	colon := blanks(s, max(end, 0))
	if end < 0 || s[i] != '"' || colon == len(s) || s[colon] != ':' {
		return nil, broken
	}
	name := jsontext.Text(s[i:end])
	switch m = b.named[name]; {
	case m != nil:
	case len(b.members) >= sqltype.MaxMembers || p.parts >= maxParts:
		p.become(b, maps)
	default:
		m = p.addMember(b, name)
	}
	return m, blanks(s, colon+1)
}
