package main

import (
	"fmt"
	"math/bits"
)

type (
	unary  func(size int, d, a group)
	binary func(size int, d, a, b group)
)

// The opcodes are those of the A64 instruction set, with zeros for the registers and the size.
var (
	add   = sameSize("add", 0x4e208400)
	sub   = sameSize("sub", 0x6e208400)
	mul   = sameSize("mul", 0x4e209c00)
	mla   = sameSize("mla", 0x4e209400)   // d += a * b
	sqadd = sameSize("sqadd", 0x4e200c00) // sqadd, sqsub and uqsub saturate
	sqsub = sameSize("sqsub", 0x4e202c00)
	uqsub = sameSize("uqsub", 0x6e202c00)
	ushl  = sameSize("ushl", 0x6e204400) // shifts right if the lowest byte of b is negative
	smin  = sameSize("smin", 0x4e206c00)
	smax  = sameSize("smax", 0x4e206400)
	umin  = sameSize("umin", 0x6e206c00)
	umax  = sameSize("umax", 0x6e206400)
	cmeq  = sameSize("cmeq", 0x6e208c00)
	cmgt  = sameSize("cmgt", 0x4e203400)
	cmhi  = sameSize("cmhi", 0x6e203400)  // a > b, unsigned
	cmhs  = sameSize("cmhs", 0x6e203c00)  // a >= b, unsigned
	cmtst = sameSize("cmtst", 0x4e208c00) // a & b != 0
	addp  = sameSize("addp", 0x4e20bc00)  // adds adjacent lanes: those of a, then those of b
	umaxp = sameSize("umaxp", 0x6e20a400)
	uzp1  = sameSize("uzp1", 0x4e001800) // the even lanes of a, then those of b
	uzp2  = sameSize("uzp2", 0x4e005800) // the odd ones
	zip1  = sameSize("zip1", 0x4e003800) // interleaves the lower halves
	zip2  = sameSize("zip2", 0x4e007800) // the upper ones

	and = fixedSize("and", 0x4e201c00, 1)
	orr = fixedSize("orr", 0x4ea01c00, 1)
	eor = fixedSize("eor", 0x6e201c00, 1)
	bit = fixedSize("bit", 0x6ea01c00, 1) // d takes the bits of a where b has ones

	fadd  = fixedSize("fadd", 0x4e60d400, 8)
	fsub  = fixedSize("fsub", 0x4ee0d400, 8)
	fmul  = fixedSize("fmul", 0x6e60dc00, 8)
	fdiv  = fixedSize("fdiv", 0x6e60fc00, 8)
	fmin  = fixedSize("fmin", 0x4ee0f400, 8)
	fmax  = fixedSize("fmax", 0x4e60f400, 8)
	fcmeq = fixedSize("fcmeq", 0x4e60e400, 8)
	fcmge = fixedSize("fcmge", 0x6e60e400, 8)
	fcmgt = fixedSize("fcmgt", 0x6ee0e400, 8)

	cnt    = oneSource("cnt", 0x4e205800, 1)
	not    = oneSource("mvn", 0x6e205800, 1)
	fabs   = oneSource("fabs", 0x4ee0f800, 8)
	frintm = oneSource("frintm", 0x4e619800, 8) // rounds down
	fcvtms = oneSource("fcvtms", 0x4e61b800, 8) // rounds down, to an integer
	scvtf  = oneSource("scvtf", 0x4e61d800, 8)  // converts a signed integer to a float

	saddlp = pairwiseLong("saddlp", 0x4e202800)
	uaddlp = pairwiseLong("uaddlp", 0x6e202800)
	sadalp = pairwiseLong("sadalp", 0x4e206800) // sadalp and uadalp add to d
	uadalp = pairwiseLong("uadalp", 0x6e206800)

	sxtl  = extension("sxtl", 0x0f00a400)
	uxtl  = extension("uxtl", 0x2f00a400)
	smull = longProduct("smull", 0x0e20c000)
	umlal = longProduct("umlal", 0x2e208000) // adds to d

	sshr = rightShift("sshr", 0x4f000400)
	ushr = rightShift("ushr", 0x6f000400)
	sri  = rightShift("sri", 0x6f004400) // keeps the upper bits of d
)

var laneNames = map[int]string{1: "b", 2: "h", 4: "s", 8: "d"}

// lanes names a register with lanes of size bytes.
func lanes(r, size int) string { return fmt.Sprintf("v%d.%d%s", r, 16/size, laneNames[size]) }

// halfLanes names the source of an instruction that reads its lower (0) or upper (1) half.
func halfLanes(r, size, half int) string {
	return fmt.Sprintf("v%d.%d%s", r, 8<<half/size, laneNames[size])
}

func sizeField(size int) int { return bits.TrailingZeros(uint(size)) << 22 }

// at returns the source for register i of a destination.
func (g group) at(i int) int { return g[either(len(g) == 1, 0, i)] }

func encode(opcode, d, a, b int, format string, operands ...any) {
	emit("WORD $0x%08x // %s", opcode|b<<16|a<<5|d, fmt.Sprintf(format, operands...))
}

func fixedSize(name string, opcode, size int) func(d, a, b group) {
	return func(d, a, b group) {
		for i, r := range d {
			encode(opcode, r, a.at(i), b.at(i), "%s %s, %s, %s", name, lanes(r, size), lanes(a.at(i), size), lanes(b.at(i), size))
		}
	}
}

func sameSize(name string, opcode int) binary {
	return func(size int, d, a, b group) { fixedSize(name, opcode|sizeField(size), size)(d, a, b) }
}

func oneSource(name string, opcode, size int) func(d, a group) {
	return func(d, a group) {
		for i, r := range d {
			encode(opcode, r, a[i], 0, "%s %s, %s", name, lanes(r, size), lanes(a[i], size))
		}
	}
}

// pairwiseLong adds adjacent lanes, into lanes of twice their size.
func pairwiseLong(name string, opcode int) unary {
	return func(size int, d, a group) {
		for i, r := range d {
			encode(opcode|sizeField(size), r, a[i], 0, "%s %s, %s", name, lanes(r, 2*size), lanes(a[i], size))
		}
	}
}

// extension doubles the size of lanes. Each half of a source fills a register of d.
func extension(name string, opcode int) unary {
	return func(size int, d, a group) {
		for i, r := range d {
			half := i % 2
			encode(opcode|half<<30, r, a[i/2], 8*size, "%s %s, %s",
				either(half == 0, name, name+"2"), lanes(r, 2*size), halfLanes(a[i/2], size, half))
		}
	}
}

// longProduct has results of twice the size. Each half of the sources fills a register of d.
func longProduct(name string, opcode int) binary {
	return func(size int, d, a, b group) {
		for i, r := range d {
			half, x, y := i%2, a.at(i/2), b.at(i/2)
			encode(opcode|half<<30|sizeField(size), r, x, y, "%s %s, %s, %s",
				either(half == 0, name, name+"2"), lanes(r, 2*size), halfLanes(x, size, half), halfLanes(y, size, half))
		}
	}
}

func rightShift(name string, opcode int) func(size int, d, a group, by int) {
	return func(size int, d, a group, by int) {
		for i, r := range d {
			encode(opcode, r, a[i], 16*size-by, "%s %s, %s, #%d", name, lanes(r, size), lanes(a[i], size), by)
		}
	}
}

// shrn shifts the 16-bit lanes of one register to the right, and truncates them to bytes.
func shrn(d, a group, by int) {
	encode(0x0f008400, d[0], a[0], 16-by, "shrn %s, %s, #%d", halfLanes(d[0], 1, 0), lanes(a[0], 2), by)
}

// tbl looks up the bytes of index in all registers of table. Those beyond it give 0.
func tbl(d, table, index group) {
	for i, r := range d {
		emit("VTBL V%d.B16, %s, V%d.B16", index[i], table, r)
	}
}
