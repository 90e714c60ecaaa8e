package match

import (
	"encoding/binary"
	"regexp/syntax"
	"strings"
	"unicode"
	"unicode/utf8"
)

// backtracker runs the program of a regular expression on bytes. It takes a literal, or a run such
// as [^/]+, in one step, which makes it several times as fast as package regexp. It has a budget of
// steps instead of a set of visited states, and gives up when that is spent.
type backtracker struct {
	ops      []op
	start    int
	anchored bool // matches begin at the start of the string
	first    *firstSet

	s      string
	groups []int // submatch offsets, as in regexp.FindStringSubmatchIndex
	steps  int   // left; negative if the result is void
	stack  []choice
}

// choice is what to do when the rest of the program fails: take the other branch at a position,
// shorten a run that ends there, or give a group this former position.
type choice struct {
	pc    int
	at    int
	least int // the end of the shortest run
}

// op is an instruction of a program.
type op struct {
	syntax.Inst
	kind        opKind
	next, other *op // what follows; other is the second choice of a branch
	pc          int
	lit         string    // the text of consecutive InstRune1; Out follows them
	word, mask  uint64    // the first eight bytes of lit
	class       *class    // what any other one-character instruction matches
	run         *class    // what an InstAlt repeats greedily; Arg follows the run
	after       *firstSet // how next can begin, for a run or a branch
	final       bool      // no other choice of the run or branch can match where after allows next
}

type opKind uint8

const (
	opFail opKind = iota
	opLiteral
	opClass
	opStar // a run
	opPlus // a run of at least one character
	opBranch
	opCapture
	opBegin
	opEnd
	opEmptyWidth // other than these two
	opNop
	opMatch
)

// firstSet says how a match of a program can begin.
type firstSet struct {
	bytes [256]bool
	empty bool // the match may be empty
}

// allows reports whether a match can begin at a position.
func (f *firstSet) allows(s string, at int) bool { return at < len(s) && f.bytes[s[at]] || f.empty }

// excludes reports whether no position is allowed by both sets.
func (f *firstSet) excludes(g *firstSet) bool {
	for i, member := range f.bytes {
		if member && g.bytes[i] {
			return false
		}
	}
	return !f.empty && !g.empty
}

// class is a set of characters.
type class struct {
	inst  *syntax.Inst
	bytes [256]bool // whether the ASCII characters are members; the other bytes too, if all others are
	mixed bool      // only some characters beyond ASCII are members
	stop  int       // the only byte that is no member, or -1
}

const (
	maxOps   = 500  // the largest program that a backtracker runs
	maxDepth = 1000 // the most entries on the stack
)

// newBacktracker returns nil if the program is large or odd.
func newBacktracker(prog *syntax.Prog, groups int) *backtracker {
	if len(prog.Inst) > maxOps || groups > maxOps { // each attempt resets all groups
		return nil
	}
	b := &backtracker{ops: make([]op, len(prog.Inst)), start: prog.Start, groups: make([]int, 2+2*groups)}
	b.anchored = prog.StartCond()&syntax.EmptyBeginText != 0
	for pc := range prog.Inst {
		o, in := &b.ops[pc], &prog.Inst[pc]
		o.Inst = *in
		if len(o.Rune) == 1 && !utf8.ValidRune(o.Rune[0]) {
			return nil // package regexp takes it for U+FFFD in some places
		}
		for ; in.Op == syntax.InstRune1 && in.Rune[0] != utf8.RuneError; in = &prog.Inst[in.Out] {
			o.lit, o.Out = o.lit+string(in.Rune[0]), in.Out
		}
		if o.lit == "" && len(o.Rune) > 0 {
			o.class = newClass(in)
		}
	}
	for pc := range b.ops {
		b.link(pc)
	}
	for pc := range b.ops {
		if o := &b.ops[pc]; o.kind == opClass && o.next.kind == opStar && o.next.run == o.class {
			star := o.next
			o.kind, o.run, o.next, o.after, o.final = opPlus, star.run, star.next, star.after, star.final
		}
	}
	b.first = b.firstAt(uint32(b.start))
	return b
}

// link sets the kind of an instruction, and what follows it.
func (b *backtracker) link(pc int) {
	o := &b.ops[pc]
	o.pc, o.next = pc, &b.ops[o.Out]
	switch {
	case o.lit != "":
		var word [8]byte
		n := copy(word[:], o.lit)
		o.kind, o.word, o.mask = opLiteral, binary.LittleEndian.Uint64(word[:]), 1<<(8*n)-1
	case o.class != nil:
		o.kind = opClass
	case o.Op == syntax.InstAlt && int(o.next.Out) == pc && o.next.class != nil:
		o.kind, o.run, o.next, o.after = opStar, o.next.class, &b.ops[o.Arg], b.firstAt(o.Arg)
		o.final = o.after.excludes(b.firstAt(o.Out))
	case o.Op == syntax.InstAlt:
		o.kind, o.other, o.after = opBranch, &b.ops[o.Arg], b.firstAt(o.Out)
		o.final = o.after.excludes(b.firstAt(o.Arg))
	case o.Op == syntax.InstCapture:
		o.kind = opCapture
	case o.Op == syntax.InstEmptyWidth && syntax.EmptyOp(o.Arg) == syntax.EmptyBeginText:
		o.kind = opBegin
	case o.Op == syntax.InstEmptyWidth && syntax.EmptyOp(o.Arg) == syntax.EmptyEndText:
		o.kind = opEnd
	case o.Op == syntax.InstEmptyWidth:
		o.kind = opEmptyWidth
	case o.Op == syntax.InstNop:
		o.kind = opNop
	case o.Op == syntax.InstMatch:
		o.kind = opMatch
	}
}

// firstAt returns how the program can go on at pc.
func (b *backtracker) firstAt(pc uint32) *firstSet {
	first := new(firstSet)
	b.addFirst(first, int(pc), make([]bool, len(b.ops)))
	return first
}

func newClass(in *syntax.Inst) *class {
	c, r, others := &class{inst: in, stop: -1}, in.Rune, 0
	last := r[len(r)-1]
	all := len(r) > 1 && r[len(r)-2] <= utf8.RuneSelf && last == unicode.MaxRune
	c.mixed = !all && (last >= utf8.RuneSelf || len(r) == 1) // other cases of a letter may be beyond ASCII
	for i := range c.bytes {
		if c.bytes[i] = i >= utf8.RuneSelf && all || i < utf8.RuneSelf && in.MatchRune(rune(i)); !c.bytes[i] {
			c.stop, others = i, others+1
		}
	}
	if others != 1 {
		c.stop = -1
	}
	return c
}

// width returns the length of the first character of s if that is a member, and otherwise 0.
func (c *class) width(s string) int {
	switch {
	case s == "" || !c.bytes[s[0]] && (s[0] < utf8.RuneSelf || !c.mixed):
		return 0
	case s[0] < utf8.RuneSelf:
		return 1
	}
	if r, w := utf8.DecodeRuneInString(s); !c.mixed || c.inst.MatchRune(r) {
		return w
	}
	return 0
}

// span returns the length of the run of members with which s begins.
func (c *class) span(s string) (n int) {
	if c.stop >= 0 {
		if n = strings.IndexByte(s, byte(c.stop)); n < 0 {
			return len(s)
		}
		return n
	}
	for w := 1; w > 0; n += w {
		for n < len(s) && c.bytes[s[n]] {
			n++
		}
		w = c.width(s[n:])
	}
	return n
}

// addFirst adds to first the bytes with which the program can go on at pc.
func (b *backtracker) addFirst(first *firstSet, pc int, seen []bool) {
	o := &b.ops[pc]
	switch {
	case seen[pc] || o.Op == syntax.InstFail:
	case o.lit != "":
		first.bytes[o.lit[0]] = true
	case o.class != nil:
		for i, member := range o.class.bytes {
			first.bytes[i] = first.bytes[i] || member || i >= utf8.RuneSelf && o.class.mixed
		}
	case o.Op == syntax.InstMatch:
		first.empty = true
	default:
		seen[pc] = true
		b.addFirst(first, int(o.Out), seen)
		if o.Op == syntax.InstAlt {
			b.addFirst(first, int(o.Arg), seen)
		}
	}
}

// begin prepares searches in s. Their budget keeps the time linear in its length.
func (b *backtracker) begin(s string) { b.s, b.steps = s, 256+8*len(s) }

// find sets groups to the leftmost match from at on. The result is void if the budget is spent.
func (b *backtracker) find(at int) bool {
	for s := b.s; at <= len(s) && b.steps >= 0 && (at == 0 || !b.anchored); {
		if b.first.allows(s, at) && b.try(at) {
			return true
		}
		if at++; at <= len(s) && s[at-1] >= utf8.RuneSelf {
			_, w := utf8.DecodeRuneInString(s[at-1:])
			at += w - 1
		}
	}
	return false
}

// try reports whether the program matches at a position.
func (b *backtracker) try(at int) bool {
	for i := 2; i < len(b.groups); i++ {
		b.groups[i] = -1
	}
	b.groups[0], b.stack = at, b.stack[:0]
	for o := &b.ops[b.start]; o != nil; o, at = b.retreat() {
		if b.advance(o, at) {
			return true
		}
	}
	return false
}

// advance runs the program from o on with the first choices, and pushes the others.
func (b *backtracker) advance(o *op, at int) bool {
	for s := b.s; ; {
		b.steps--
		switch o.kind {
		case opLiteral:
			if len(o.lit) <= 8 && at+8 <= len(s) {
				if binary.LittleEndian.Uint64([]byte(s[at:at+8]))&o.mask != o.word {
					return false
				}
			} else if !strings.HasPrefix(s[at:], o.lit) {
				return false
			}
			at += len(o.lit)
		case opClass:
			w := o.class.width(s[at:])
			if w == 0 {
				return false
			}
			at += w
		case opStar, opPlus:
			least, n := at+int(o.kind-opStar), o.run.span(s[at:])
			at, b.steps = at+n, b.steps-n>>2
			if !o.final && at > least {
				b.stack = append(b.stack, choice{o.pc, at, least})
			}
			if at < least || !o.after.allows(s, at) {
				return false
			}
		case opBranch: // each loop passes one
			if b.steps < 0 || len(b.stack) > maxDepth {
				b.steps = -1
				return false
			}
			if !o.after.allows(s, at) {
				o = o.other
				continue
			}
			if !o.final {
				b.stack = append(b.stack, choice{pc: o.pc, at: at})
			}
		case opCapture:
			if len(b.stack) > 0 {
				b.stack = append(b.stack, choice{pc: o.pc, at: b.groups[o.Arg]})
			}
			b.groups[o.Arg] = at
		case opBegin:
			if at > 0 {
				return false
			}
		case opEnd:
			if at < len(s) {
				return false
			}
		case opEmptyWidth:
			if !o.holdsAt(s, at) {
				return false
			}
		case opNop:
		case opMatch:
			b.groups[1] = at
			return true
		case opFail:
			return false
		}
		o = o.next
	}
}

// retreat returns where the latest choice goes on, or nil if there is none.
func (b *backtracker) retreat() (_ *op, at int) {
	for s := b.s; len(b.stack) > 0 && b.steps >= 0; b.stack = b.stack[:len(b.stack)-1] {
		c := &b.stack[len(b.stack)-1]
		switch o := &b.ops[c.pc]; o.kind {
		case opCapture:
			b.groups[o.Arg] = c.at
		case opBranch:
			b.stack = b.stack[:len(b.stack)-1]
			return o.other, c.at
		default:
			for end := c.at; end > c.least; {
				end--
				if s[end] >= utf8.RuneSelf {
					_, w := utf8.DecodeLastRuneInString(s[:end+1])
					end -= w - 1
				}
				if end >= c.least && o.after.allows(s, end) {
					c.at = end
					return o.next, end
				}
			}
		}
	}
	return nil, 0
}

// holdsAt reports whether the condition of an InstEmptyWidth holds at a position.
func (o *op) holdsAt(s string, at int) bool {
	before, after := rune(-1), rune(-1) // only ASCII characters matter
	if at > 0 {
		before = rune(s[at-1])
	}
	if at < len(s) {
		after = rune(s[at])
	}
	return o.MatchEmptyWidth(before, after)
}
