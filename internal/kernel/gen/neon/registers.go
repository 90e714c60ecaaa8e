package main

import (
	"fmt"
	"math"
	"slices"
	"strings"
)

// scalar is a general register.
type scalar string

// scratch holds a value for a few instructions. The helpers of this file overwrite it.
const scratch scalar = "R15"

// scalars has the numbers of the others that are free. The linker and the platform own 16 to 18.
var scalars = []int{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 19, 20, 21, 22, 23, 24, 25}

func newScalar() scalar {
	usedScalars++
	return scalar(fmt.Sprint("R", scalars[usedScalars-1]))
}

func slot(name string) string { return fmt.Sprintf("%s+%d(FP)", name, 8*slices.Index(frame, name)) }

func argument(name string) scalar {
	r := newScalar()
	emit("MOVD %s, %s", slot(name), r)
	return r
}

func result(name string, r scalar) { emit("MOVD %s, %s", r, slot(name)) }

// group has the numbers of vector registers. Loads and stores take up to four consecutive ones.
type group []int

func vectors(n int) (g group) {
	for range n {
		g = append(g, usedVectors)
		usedVectors++
	}
	if usedVectors > 32 {
		panic("out of vector registers")
	}
	return g
}

// release frees g and all registers that were taken after it.
func release(g group) { usedVectors = g[0] }

func (g group) even() group { return group{g[0], g[2]} }
func (g group) odd() group  { return group{g[1], g[3]} }

// arranged names the first register in Go's syntax, with lanes of size bytes.
func (g group) arranged(size int) string {
	return fmt.Sprintf("V%d.%s%d", g[0], strings.ToUpper(laneNames[size]), 16/size)
}

func (g group) String() string {
	var names []string
	for _, r := range g {
		names = append(names, fmt.Sprintf("V%d.B16", r))
	}
	return "[" + strings.Join(names, ", ") + "]"
}

// load and store move their pointer past the bytes. peek does not.
func load(g group, p scalar)  { emit("VLD1.P %d(%s), %s", 16*len(g), p, g) }
func store(g group, p scalar) { emit("VST1.P %s, %d(%s)", g, 16*len(g), p) }
func peek(g group, p scalar)  { emit("VLD1 (%s), %s", p, g) }

// table returns n registers with the bytes that an argument points to.
func table(n int, name string) group {
	g := vectors(n)
	peek(g, argument(name))
	return g
}

// broadcast returns the lowest size bytes of an operand in every lane.
func broadcast(size int, operand string) group {
	g := vectors(1)
	emit("MOVD %s, %s", operand, scratch)
	emit("VDUP %s, %s", scratch, g.arranged(size))
	return g
}

func all(size int, name string) group   { return broadcast(size, slot(name)) }
func constant(size int, x uint64) group { return broadcast(size, fmt.Sprintf("$%#x", x)) }
func float(x float64) group             { return constant(8, math.Float64bits(x)) }

// powersOfTwo returns bytes of which each has the bit of its place among eight.
func powersOfTwo() group { return constant(8, 0x8040201008040201) }

func zeros(n int) group {
	g := vectors(n)
	for _, r := range g {
		emit("VMOVI $0, V%d.B16", r)
	}
	return g
}

// lowWord returns scratch, with the first eight bytes of g.
func lowWord(g group) scalar {
	emit("FMOVD F%d, %s", g[0], scratch)
	return scratch
}

// fold joins each eight bytes of the four registers x by a pairwise instruction. The results are
// the first eight bytes of x.
func fold(pairwise binary, x group) {
	pairwise(1, x[:2], x.even(), x.odd())
	pairwise(1, x[:1], x[:1], x[1:2])
	pairwise(1, x[:1], x[:1], x[:1])
}

// nonZero returns a word that is 0 only if the four registers x are. It overwrites them.
func nonZero(x group) scalar {
	fold(umaxp, x)
	return lowWord(x)
}

// widen extends the lanes of the four registers x, and calls use with four registers at a time.
func widen(x group, from, to int, signed bool, use func(x group)) {
	if from == to {
		use(x)
		return
	}
	wide := vectors(4)
	defer release(wide)
	for half := range slices.Chunk(x, 2) {
		either(signed, sxtl, uxtl)(from, wide, half)
		widen(wide, 2*from, to, signed, use)
	}
}

// narrow fills the four registers x with truncated lanes. next supplies four registers at a time.
func narrow(x group, from, to int, next func(x group)) {
	if from == to {
		next(x)
		return
	}
	wide := vectors(4)
	defer release(wide)
	for half := range slices.Chunk(x, 2) {
		narrow(wide, from, 2*to, next)
		uzp1(to, half, wide.even(), wide.odd())
	}
}

// each loops over the argument src. use gets four registers at a time, with lanes of size bytes.
func (v variant) each(size int, use func(x group)) {
	src, x, least := argument("src"), vectors(4), min(size, v.size)
	defer release(x)
	step := max(32, 64/least)
	loop(step, func() {
		for range step * least / 64 {
			narrow(x, v.size, least, func(x group) { load(x, src) })
			widen(x, least, size, v.signed, use)
		}
	})
}

// eachWord is each for values and lanes of eight bytes.
func eachWord(use func(x group)) { variant{size: 8}.each(8, use) }
