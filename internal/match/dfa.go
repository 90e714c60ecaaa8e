package match

import (
	"math"
	"regexp/syntax"
	"slices"
	"unicode"
	"unicode/utf8"
)

// dfa finds out whether a string has a match, with one look-up for each character. It is a
// deterministic automaton whose states are made when a string first reaches them.
type dfa struct {
	prog       *syntax.Prog
	anchored   bool // matches begin at the start of the string
	assertions bool // the program looks at the characters around a position

	// Characters that the program does not tell apart form a class.
	classOf  [256]uint8  // each byte's class; multibyte beyond ASCII
	starts   []rune      // the first character of each range with a single class
	classes  []uint8     // the class of each range
	examples []rune      // a member of each class
	recent   [256]uint32 // caches a character and its class, by the character's low byte

	// A state is known by the index of its row in next, which has a column for each class.
	next   []int32
	states []dfaState // the state of each row of next
	known  map[dfaState]int32
}

// dfaState is where the threads of the program are after some characters.
type dfaState struct {
	threads string // a bit for each instruction
	before  rune   // stands for the last character; -1 at the start
}

// The columns of dfa.next that are no class.
const (
	multibyte = iota // always unknown
	endOfText
)

// The entries of dfa.next that are no state.
const (
	unknown = -iota
	matched
	failed
	tooLarge
)

// These limit a dfa to about half a MiB.
const (
	maxDFAOps      = 2000
	maxStates      = 1000
	maxTransitions = 1 << 16
)

// newDFA returns nil if the program is large or odd.
func newDFA(prog *syntax.Prog) *dfa {
	if len(prog.Inst) > maxDFAOps {
		return nil
	}
	d := &dfa{prog: prog, anchored: prog.StartCond()&syntax.EmptyBeginText != 0, known: map[dfaState]int32{}}
	var sets []*syntax.Inst // one instruction for each distinct character set
	for pc := range prog.Inst {
		in := &prog.Inst[pc]
		if len(in.Rune) == 1 && !utf8.ValidRune(in.Rune[0]) {
			return nil // package regexp takes it for U+FFFD in some places
		}
		d.assertions = d.assertions || in.Op == syntax.InstEmptyWidth
		same := func(other *syntax.Inst) bool { return other.Arg == in.Arg && slices.Equal(other.Rune, in.Rune) }
		if len(in.Rune) > 0 && !slices.ContainsFunc(sets, same) {
			sets = append(sets, in)
		}
	}
	if len(sets) > math.MaxUint8 || !d.findClasses(sets) {
		return nil
	}
	d.add(dfaState{}) // row 0 stands for unknown
	d.add(dfaState{before: -1})
	return d
}

// rangeStarts returns all ASCII characters, and the others at which one of the sets begins or ends.
func rangeStarts(sets []*syntax.Inst) (starts []rune) {
	for r := range rune(utf8.RuneSelf + 1) {
		starts = append(starts, r)
	}
	for _, in := range sets {
		for i, r := range in.Rune {
			starts = append(starts, r+rune(i%2))
		}
		if len(in.Rune) == 1 {
			r := in.Rune[0]
			starts = append(starts, r+1)
			for other := unicode.SimpleFold(r); other != r; other = unicode.SimpleFold(other) {
				starts = append(starts, other, other+1)
			}
		}
	}
	slices.Sort(starts)
	return slices.Compact(starts)
}

// findClasses returns false if there are too many.
func (d *dfa) findClasses(sets []*syntax.Inst) bool {
	d.starts = rangeStarts(sets)
	d.examples = []rune{multibyte: 0, endOfText: -1}
	known := map[string]uint8{}
	var key []byte
	for _, r := range d.starts {
		key = append(key[:0], byte(d.context(r)))
		for i, in := range sets {
			if in.MatchRune(r) {
				key = append(key, byte(i))
			}
		}
		class, ok := known[string(key)]
		if !ok {
			class = uint8(len(d.examples))
			known[string(key)] = class
			d.examples = append(d.examples, r)
		}
		d.classes = append(d.classes, class)
	}
	copy(d.classOf[:utf8.RuneSelf], d.classes)
	return len(d.examples) <= math.MaxUint8
}

// context returns a character that no assertion tells from r.
func (d *dfa) context(r rune) rune {
	switch {
	case d.assertions && r == '\n':
		return r
	case d.assertions && syntax.IsWordChar(r):
		return 'a'
	}
	return ' '
}

// add returns the index of a state, or tooLarge.
func (d *dfa) add(s dfaState) int32 {
	if at, ok := d.known[s]; ok {
		return at
	}
	if len(d.states) >= maxStates || len(d.next) >= maxTransitions {
		return tooLarge
	}
	at := int32(len(d.next))
	d.known[s] = at
	d.states = append(d.states, s)
	d.next = append(d.next, make([]int32, len(d.examples))...)
	return at
}

// step returns what follows a state after a character, or after -1 for the end of the string.
func (d *dfa) step(from dfaState, r rune) int32 {
	todo := []uint32{uint32(d.prog.Start)}
	for pc := range uint32(8 * len(from.threads)) {
		if from.threads[pc/8]>>(pc%8)&1 != 0 {
			todo = append(todo, pc)
		}
	}
	seen, threads, alive := make([]bool, len(d.prog.Inst)), make([]byte, len(d.prog.Inst)/8+1), !d.anchored
	for i := 0; i < len(todo); i++ {
		switch in := &d.prog.Inst[todo[i]]; {
		case seen[todo[i]]:
		case in.Op == syntax.InstMatch:
			return matched
		case in.Op == syntax.InstAlt:
			todo = append(todo, in.Out, in.Arg)
		case in.Op == syntax.InstNop, in.Op == syntax.InstCapture, in.Op == syntax.InstEmptyWidth && in.MatchEmptyWidth(from.before, r):
			todo = append(todo, in.Out)
		case r >= 0 && in.MatchRune(r):
			threads[in.Out/8] |= 1 << (in.Out % 8)
			alive = true
		}
		seen[todo[i]] = true
	}
	if r < 0 || !alive {
		return failed
	}
	return d.add(dfaState{string(threads), d.context(r)})
}

func (d *dfa) class(r rune) uint8 {
	recent := &d.recent[uint8(r)]
	if *recent == 0 || rune(*recent>>8) != r {
		after, _ := slices.BinarySearch(d.starts, r+1)
		*recent = uint32(r)<<8 | uint32(d.classes[after-1])
	}
	return uint8(*recent)
}

// follow takes the known transitions for the ASCII characters of s from i on.
func (d *dfa) follow(state int32, s string, i int) (_ int32, end int) {
	next, row := d.next, int(state)
	for ; i < len(s); i++ {
		to := int(next[row+int(d.classOf[s[i]])])
		if to <= unknown {
			break
		}
		row = to
	}
	return int32(row), i
}

// run returns matched, failed or tooLarge.
func (d *dfa) run(s string) int32 {
	state := int32(len(d.examples))
	for i := 0; state > unknown; {
		state, i = d.follow(state, s, i)
		class := uint8(endOfText)
		if i < len(s) {
			r, w := utf8.DecodeRuneInString(s[i:])
			class = d.class(r)
			i += w
		}
		at := state + int32(class)
		if d.next[at] == unknown {
			to := d.step(d.states[int(state)/len(d.examples)], d.examples[class])
			d.next[at] = to
		}
		state = d.next[at]
	}
	return state
}
