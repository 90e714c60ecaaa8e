package match

import (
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
	first    firstSet

	s      string
	groups []int // as in regexp.FindStringSubmatchIndex
	steps  int   // left; negative if the result is void
}

// op is an instruction of a program.
type op struct {
	syntax.Inst
	lit   string    // of several InstRune1, which Out follows
	class *class    // of the other instructions for one character
	run   *class    // of an InstAlt that repeats one character greedily; Arg follows the run
	after *firstSet // of what follows the run
}

// firstSet says how a match of a program can begin.
type firstSet struct {
	bytes [256]bool
	empty bool // it may have no bytes
}

// allows reports whether a match can begin at a position.
func (f *firstSet) allows(s string, at int) bool { return at < len(s) && f.bytes[s[at]] || f.empty }

// class is a set of characters.
type class struct {
	inst  *syntax.Inst
	bytes [256]bool // whether the ASCII characters are members; the other bytes too, if all others are
	mixed bool      // only some characters beyond ASCII are members
	stop  int       // the only byte that is no member, or -1
}

const (
	maxOps   = 500 // of a program that a backtracker runs
	maxDepth = 1000
)

// newBacktracker returns nil if the program is large or odd.
func newBacktracker(prog *syntax.Prog, groups int) *backtracker {
	if len(prog.Inst) > maxOps {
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
		if o := &b.ops[pc]; o.Op == syntax.InstAlt && int(b.ops[o.Out].Out) == pc && b.ops[o.Out].class != nil {
			o.run, o.after = b.ops[o.Out].class, new(firstSet)
			b.addFirst(o.after, int(o.Arg), make([]bool, len(b.ops)))
		}
	}
	b.addFirst(&b.first, b.start, make([]bool, len(b.ops)))
	return b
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
	for i := range b.groups {
		b.groups[i] = -1
	}
	for s := b.s; at <= len(s) && b.steps >= 0 && (at == 0 || !b.anchored); {
		if b.first.allows(s, at) {
			b.groups[0] = at
			if b.try(b.start, at, 0) {
				return true
			}
		}
		if at++; at <= len(s) && s[at-1] >= utf8.RuneSelf {
			_, w := utf8.DecodeRuneInString(s[at-1:])
			at += w - 1
		}
	}
	return false
}

// try reports whether the program from pc on matches at a position. If not, groups stay as they
// are.
func (b *backtracker) try(pc, at, depth int) bool {
	if depth > maxDepth {
		b.steps = -1
	}
	for s := b.s; ; {
		if b.steps--; b.steps < 0 {
			return false
		}
		o := &b.ops[pc]
		pc = int(o.Out)
		switch {
		case o.lit != "":
			if len(s)-at < len(o.lit) || s[at] != o.lit[0] || len(o.lit) > 1 && s[at:at+len(o.lit)] != o.lit {
				return false
			}
			at += len(o.lit)
		case o.class != nil:
			w := o.class.width(s[at:])
			at += w
			if w == 0 {
				return false
			}
		case o.run != nil:
			end := at + o.run.span(s[at:])
			for b.steps -= (end - at) / 4; end > at && b.steps >= 0; {
				if o.after.allows(s, end) && b.try(int(o.Arg), end, depth+1) {
					return true
				}
				if end--; s[end] >= utf8.RuneSelf {
					_, w := utf8.DecodeLastRuneInString(s[at : end+1])
					end -= w - 1
				}
			}
			if !o.after.allows(s, at) {
				return false
			}
			pc = int(o.Arg)
		case o.Op == syntax.InstAlt:
			if b.try(pc, at, depth+1) {
				return true
			}
			pc = int(o.Arg)
		case o.Op == syntax.InstCapture:
			old := b.groups[o.Arg]
			b.groups[o.Arg] = at
			if b.try(pc, at, depth+1) {
				return true
			}
			b.groups[o.Arg] = old
			return false
		case o.Op == syntax.InstEmptyWidth:
			before, after := rune(-1), rune(-1) // only ASCII characters matter
			if at > 0 {
				before = rune(s[at-1])
			}
			if at < len(s) {
				after = rune(s[at])
			}
			if !o.MatchEmptyWidth(before, after) {
				return false
			}
		case o.Op == syntax.InstMatch:
			b.groups[1] = at
			return true
		case o.Op != syntax.InstNop:
			return false
		}
	}
}
