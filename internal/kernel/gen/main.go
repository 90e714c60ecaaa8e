package main

import (
	"flag"
	"fmt"

	. "github.com/mmcloughlin/avo/build"
	. "github.com/mmcloughlin/avo/operand"
	"github.com/mmcloughlin/avo/reg"
)

// The bits of a variant, as in package kernel. The lowest four are the size of a value.
const (
	signed = 16
	avx512 = 32
	option = 64 // multiples of it mean what the function says
)

var (
	integers = []int{1 | signed, 2 | signed, 4 | signed, 8 | signed, 1, 2, 4}
	only     = []int{0}
)

func main() {
	flag.CommandLine.Parse([]string{"-out", "../blocks_amd64.s", "-stubs", "../blocks_amd64.go", "-pkg", "kernel"})
	ConstraintExpr("amd64,!purego")
	conversions()
	arithmetic()
	reductions()
	logarithms()
	filters()
	texts()
	marks()
	counts()
	fields()
	snappy()
	unpacking()
	Generate()
}

// variant is the code for one type of values and one width of registers.
type variant struct {
	name         string
	size, option int
	signed, wide bool
	bytes        int           // the size of a register
	i            reg.GPVirtual // index of the first value of this turn
}

type vec = reg.VecVirtual

// function writes a function with a variant for each of kinds and each of its options. It takes
// n values, a multiple of 64 above 0.
func function(name, signature string, kinds []int, options int, body func(v *variant)) {
	TEXT(name+"Blocks", NOSPLIT, "func(variant, n int, "+signature)
	Pragma("noescape")
	chosen := argument("variant")
	var all []*variant
	for o := range options {
		for _, kind := range kinds {
			for w := range 2 {
				code := kind | w*avx512 | o*option
				v := &variant{fmt.Sprint("variant", code), kind & 15, o, kind&signed != 0, w == 1, 32 << w, GP64()}
				CMPQ(chosen, U32(code))
				JEQ(LabelRef(v.name))
				all = append(all, v)
			}
		}
	}
	UD2()
	for _, v := range all {
		Label(v.name)
		XORQ(v.i, v.i)
		body(v)
		VZEROUPPER()
		RET()
	}
}

func argument(name string) reg.Register { return Load(Param(name), GP64()) }

func number(x uint64) reg.GPVirtual {
	r := GP64()
	MOVQ(U64(x), r)
	return r
}

// either returns the instruction, or whatever else, for the width of v.
func either[T any](v *variant, narrow, wide T) T {
	if v.wide {
		return wide
	}
	return narrow
}

// values returns the place of value i of an argument, whose values have size bytes.
func (v *variant) values(name string, size int) Mem {
	return Mem{Base: argument(name), Index: v.i, Scale: uint8(size)}
}

// loop repeats body, which takes step values.
func (v *variant) loop(step int, body func()) {
	n := argument("n")
	Label(v.name + "_loop")
	body()
	ADDQ(U32(step), v.i)
	CMPQ(v.i, n)
	JLT(LabelRef(v.name + "_loop"))
}

// wordLoop repeats body, which returns a bit for each of step values. merge gets the bits of 64
// values, and their word in the argument m.
func (v *variant) wordLoop(step int, body func() reg.Register, merge func(bits, word Op)) {
	n, m, w := argument("n"), argument("m"), GP64()
	Label(v.name + "_word")
	XORQ(w, w)
	Label(v.name + "_loop")
	ORQ(body(), w)
	ADDQ(U32(step), v.i)
	if step < 64 {
		RORQ(U8(step), w)
		TESTQ(U32(63), v.i)
		JNE(LabelRef(v.name + "_loop"))
	}
	merge(w, Mem{Base: m})
	ADDQ(U8(8), m)
	CMPQ(v.i, n)
	JLT(LabelRef(v.name + "_word"))
}

// do returns a new register with the result of an instruction. As everywhere in Go's assembly, the
// operands are in reverse order: VPSUBQ of a and b is b-a.
func (v *variant) do(instruction func(...Op), operands ...Op) vec {
	r := either(v, YMM, ZMM)()
	instruction(append(operands, r)...)
	return r
}

// three adapts an instruction that has one form to do.
func three(instruction func(a, b, c Op)) func(...Op) {
	return func(o ...Op) { instruction(o[0], o[1], o[2]) }
}

func (v *variant) and(o ...Op) { either(v, three(VPAND), VPANDQ)(o...) }
func (v *variant) or(o ...Op)  { either(v, three(VPOR), VPORQ)(o...) }
func (v *variant) xor(o ...Op) { either(v, three(VPXOR), VPXORQ)(o...) }

func (v *variant) load(m Op) vec { return v.do(VMOVUPS, m) }

// sized returns the instruction for values of size bytes.
func sized(size int, b, w, d, q func(...Op)) func(...Op) {
	return map[int]func(...Op){1: b, 2: w, 4: d, 8: q}[size]
}

// all returns the lowest size bytes of r in every lane.
func (v *variant) all(size int, r reg.Register) vec {
	x := XMM()
	VMOVQ(r, x)
	return v.do(sized(size, VPBROADCASTB, VPBROADCASTW, VPBROADCASTD, VPBROADCASTQ), x)
}

func (v *variant) constant(size int, x uint64) vec { return v.all(size, number(x)) }

// compare returns a bit for each lane of size bytes in which a comparison is true.
func (v *variant) compare(size int, instruction func(...Op), operands ...Op) reg.GPVirtual {
	r := GP64()
	if v.wide {
		k := K()
		instruction(append(operands, k)...)
		KMOVQ(k, r)
		return r
	}
	switch x := v.do(instruction, operands...); size {
	case 1:
		VPMOVMSKB(x, r.As32())
	case 2:
		high := XMM()
		VEXTRACTI128(U8(1), x, high)
		VPACKSSWB(high, x.AsX(), high)
		VPMOVMSKB(high, r.As32())
	case 4:
		VMOVMSKPS(x, r.As32())
	case 8:
		VMOVMSKPD(x, r.As32())
	}
	return r
}

func (v *variant) equal(size int, a, b Op) reg.GPVirtual {
	return v.compare(size, sized(size, VPCMPEQB, VPCMPEQW, VPCMPEQD, VPCMPEQQ), a, b)
}

// nonZero returns a bit for each word of x that is not 0.
func (v *variant) nonZero(x, zero vec) reg.GPVirtual {
	r := v.equal(8, x, zero)
	XORQ(U32(1<<(v.bytes/8)-1), r)
	return r
}

// Predicates of VCMPPD. They are false for NaN.
const (
	less    = U8(0x11)
	atMost  = U8(0x12)
	atLeast = U8(0x1d)
)
