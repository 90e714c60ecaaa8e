package column

import (
	"bytes"
	"math/rand/v2"
)

// often is the number of times that two symbols must be neighbours to become one.
const often = 3

// symbolLearner makes a symbol table. It encodes a sample, and makes a symbol of two that it has
// often seen side by side.
type symbolLearner struct {
	*symbolIndex
	seen [1 << 18]uint8 // counts of adjacent matches, by the hash of the pair
	uses [maxSymbols]int32
}

// learnSymbols returns the symbols for the strings text[off[i]:off[i+1]].
func learnSymbols(w *symbolWindow, off []int32, text []byte) *symbolIndex {
	const mostSample = 512 << 10
	l := &symbolLearner{symbolIndex: newSymbolIndex()}
	random := rand.New(rand.NewPCG(1, 2))
	for left := min(len(text)/4, mostSample); left > 0 && l.n < maxSymbols; {
		bounds := w.sample(random, off, text)
		w.encode(l.symbolIndex, &bounds)
		for i, at := range bounds[:lanes] {
			l.study(w.lane(i), w.text[at:])
		}
		left -= lanes + int(bounds[lanes])
	}
	var all, longer int32
	for code, n := range l.uses {
		all += n
		if l.table[code][maxSymbol] > maxShortSymbol {
			longer += n
		}
	}
	l.onlyShort = longer < all/200
	l.ratio = w.ratio(l.symbolIndex, off, text)
	return l.symbolIndex
}

// ratio estimates the bytes of codes that x needs for each byte of some strings.
func (w *symbolWindow) ratio(x *symbolIndex, off []int32, text []byte) float64 {
	random, size, codes := rand.New(rand.NewPCG(3, 4)), 1, 0
	for range 64 {
		bounds := w.sample(random, off, text)
		w.encode(x, &bounds)
		size += int(bounds[lanes])
		for _, n := range w.counts {
			codes += n
		}
	}
	return 1.5 * float64(codes) / float64(size)
}

// sample gives each lane a random string, or a piece of a long one, and returns their bounds.
func (w *symbolWindow) sample(random *rand.Rand, off []int32, text []byte) (bounds [lanes + 1]uint32) {
	const piece = 256
	var picked [lanes][]byte
	for i := range picked {
		row := random.IntN(len(off) - 1)
		picked[i] = text[off[row]:off[row+1]]
	}
	for i, s := range picked {
		if len(s) > piece { // a piece may overhang, so that the ends are sampled as often
			at := random.IntN(len(s)+piece) - piece
			s = s[max(at, 0):min(at+piece, len(s))]
		}
		bounds[i+1] = bounds[i] + uint32(copy(w.text[bounds[i]:], s))
	}
	clear(w.starts[:bounds[lanes]])
	return bounds
}

// study counts the neighbours among the matches of a string, with which text begins.
func (l *symbolLearner) study(matches []match, text []byte) {
	last, end := match(0), 0
	for _, m := range matches {
		before, size := last, last.size()+m.size()
		last, end = m, end+m.size()
		l.uses[m.code()]++
		if before == 0 || size > maxSymbol || l.n == maxSymbols {
			continue
		}
		seen := &l.seen[(uint32(before)<<16|uint32(m))*0x9e3779b1>>14]
		*seen++
		if *seen == often {
			*seen, last = 0, 0
			l.add(text[end-size : end])
		}
	}
}

// add makes a symbol of some bytes, unless the one with their prefix is of more use.
func (l *symbolLearner) add(text []byte) {
	var s symbol
	s[maxSymbol] = byte(copy(s[:], text))
	old := l.rival(&s)
	code := old.code()
	switch {
	case bytes.IndexByte(text[1:], barrier) >= 0:
		return
	case old.size() < 2:
		code, l.n = l.n, l.n+1
	case int(l.uses[code])*old.size() > 2*often*len(text):
		return
	}
	l.set(code, &s)
	l.uses[code] = 0
}
