//go:build linux

package kernel

import (
	"bytes"
	"flag"
	"fmt"
	"math/rand"
	"os"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"unsafe"
)

// batch makes the operands for typical calls of the kernels, and passes each call to run. Every
// operand ends at a page that cannot be accessed, or with atStart begins after one.
type batch struct {
	*testing.T
	rows    int
	atStart bool
	run     func(name string, call func())
}

// guarded returns a copy of v beside a guard page.
func guarded[T any](b batch, v []T) []T {
	page, size := os.Getpagesize(), len(v)*int(unsafe.Sizeof(v[0]))
	all, err := syscall.Mmap(-1, 0, (size/page+3)*page, syscall.PROT_NONE, syscall.MAP_ANON|syscall.MAP_PRIVATE)
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = syscall.Munmap(all) })
	usable := all[page : len(all)-page]
	if err := syscall.Mprotect(usable, syscall.PROT_READ|syscall.PROT_WRITE); err != nil {
		b.Fatal(err)
	}
	if !b.atStart {
		usable = usable[len(usable)-size:]
	}
	return append(unsafe.Slice((*T)(unsafe.Pointer(&usable[0])), len(v))[:0], v...)
}

func output[T any](b batch) []T { return guarded(b, make([]T, b.rows)) }

func input[T any](b batch, value func(i int) T) []T {
	v := output[T](b)
	for i := range v {
		v[i] = value(i)
	}
	return v
}

// percents returns values from 1 to 100.
func percents[T number](b batch) []T { return input(b, func(i int) T { return T(1 + i*37%100) }) }

func (b batch) allRows() []uint64 { return guarded(b, slices.Repeat([]uint64{1<<64 - 1}, b.rows/64)) }

func (b batch) callAll() {
	b.callTexts()
	b.callDecoders()
	b.callFilters()
	b.callFloats()
	b.callArithmetic()
	callIntegers[int8](b)
	callIntegers[int16](b)
	callIntegers[int32](b)
	callIntegers[int64](b)
}

func (b batch) callTexts() {
	text := guarded(b, bytes.Repeat([]byte("12,\"some text\",\n"), b.rows/16))
	masks, m, digits := guarded(b, make([]Masks, b.rows/64)), b.allRows(), guarded(b, make([]byte, 2*b.rows))
	b.run("FindMasks", func() { FindMasks(masks, text, ',', '\r') })
	b.run("Hex", func() { Hex(digits, text) })
	for _, sample := range [][2]string{{"ASCII", "sixteen letters "}, {"Cyrillic", "это тест "}} {
		text = guarded(b, []byte(strings.Repeat(sample[1], b.rows/16)+"end"))
		b.run("ValidUTF8 "+sample[0], func() { ValidUTF8(text) })
	}
	b.run("Candidates", func() { Candidates(m, text, "word") })

	marker := Marker{Slots: guarded(b, make([]uint64, b.rows/4+MarkSlack))}
	text = guarded(b, bytes.Repeat([]byte("12,\"some text\",\n"), b.rows/16))
	b.run("Marker.CSV", func() { marker.CSV(text, ',') })
	if c := NewCounter(3); c != nil {
		rows := guarded(b, bytes.Repeat([]byte("<12><\"a text\">\r\n"), b.rows/16))
		b.run("Counter.CSV", func() { c.CSV(text, ',', []byte("a,b,c")) })
		b.run("Counter.SoR", func() { c.SoR(rows) })
	}
	text = guarded(b, bytes.Repeat([]byte("<12><\"a text\">\r\n"), b.rows/16))
	b.run("Marker.SoR", func() { marker.SoR(text) })

	bounds := make([]uint32, 2*b.rows+2)
	for i := range b.rows {
		bounds[2*i+1] = uint32(3 + i%10)
	}
	fields := Fields{guarded(b, []byte("><1234567890.12345")), guarded(b, bounds), 2}
	ints, floats, bad := output[int64](b), output[float64](b), guarded(b, make([]uint8, b.rows/8))
	b.run("Fields.ReadInts", func() { fields.ReadInts(ints, bad) })
	b.run("Fields.ReadFloats", func() { fields.ReadFloats(floats, bad) })
}

func (b batch) callDecoders() {
	const size, length = 11, 20
	packed, codes := guarded(b, make([]byte, b.rows*size/8+Padding)), output[uint32](b)
	b.run("Unpack", func() { Unpack(codes, packed, 0, size) })
	numbers, cents := BitPacked{packed, size, -7}, NewDivisor(100)
	bytes, ints, floats := output[int8](b), output[int64](b), output[float64](b)
	b.run("UnpackInts/int8", func() { UnpackInts(bytes, numbers) })
	b.run("UnpackInts/int64", func() { UnpackInts(ints, numbers) })
	b.run("UnpackScaled", func() { UnpackScaled(floats, numbers, &cents) })
	values, begins := guarded(b, make([]uint32, b.rows+8)), input(b, func(int) uint8 { return 0xff })
	b.run("PrefixSums", func() { PrefixSums(codes) })
	expanded := guarded(b, values)[:b.rows]
	b.run("ExpandRuns", func() { ExpandRuns(expanded, values, begins) })
	if !neon {
		long, runs := BitPacked{guarded(b, make([]byte, 7*b.rows+Padding)), 56, 0}, guarded(b, make([]int64, b.rows+8))
		b.run("UnpackInts/long", func() { UnpackInts(ints, long) })
		expanded := guarded(b, runs)[:b.rows]
		b.run("ExpandRuns/int64", func() { ExpandRuns(expanded, runs, begins) })
	}
	text := make([]byte, length*b.rows+Padding)
	dst, src, off := guarded(b, text), guarded(b, text), guarded(b, make([]int32, b.rows+1))
	starts := input(b, func(i int) uint32 { return uint32(length * i) })
	ends := input(b, func(i int) uint32 { return starts[i] + length })
	b.run("Concat", func() { Concat(dst[:length*b.rows], 0, off[1:], src, starts, ends) })
	b.run("Ascending", func() { Ascending(off) })
}

func callWithin[U Unsigned](b batch) {
	m, v := b.allRows(), percents[U](b)
	b.run(fmt.Sprintf("Within %T", v[0]), func() { Within(m, v, 10, 50, true) })
}

func (b batch) callFilters() {
	callWithin[uint8](b)
	callWithin[uint16](b)
	callWithin[uint32](b)
	callWithin[uint64](b)
	m, v, codes := b.allRows(), percents[float64](b), percents[uint8](b)
	b.run("WithinFloats", func() { WithinFloats(m, v, 10, 60, true) })
	m = b.allRows()
	table := [256]uint8{7: 1}
	b.run("Lookup8", func() { Lookup8(m, codes, &table) })
	copy(m, random64(rand.New(rand.NewSource(1)), len(m)))
	rows := guarded(b, make([]int32, CountBits(m)+RowsSlack))
	b.run("Rows", func() { Rows(rows, m) })
	b.run("Between", func() { Between(v, v, 46, 55) })
}

func (b batch) callFloats() {
	dst, v := output[float64](b), percents[float64](b)
	records, off := guarded(b, make([]uint64, 8*8)), input(b, func(i int) uint32 { return uint32(i % 8 * 8) })
	b.run("SumFloat", func() { SumFloat(v) })
	b.run("ScatterSums", func() { ScatterSums(records, off, [][]float64{v, v, v, v}) })
	b.run("SumProducts", func() { SumProducts(v, v) })
	b.run("MinMax float64", func() { MinMax(v) })
	b.run("AddFloats", func() { AddFloats(dst, v, v) })
	b.run("SubFloats", func() { SubFloats(dst, v, v) })
	b.run("MulFloats", func() { MulFloats(dst, v, v) })
	b.run("DivFloats", func() { DivFloats(dst, v, v) })
	b.run("Units", func() { Units(dst, v, 100, 1e15) })
	b.run("RoundHalfAway", func() { RoundHalfAway(dst, v, 100) })
}

func (b batch) callArithmetic() {
	dst, v, small := output[int64](b), percents[int64](b), percents[int8](b)
	shorts, off := output[int16](b), output[uint32](b)
	b.run("AddInts", func() { AddInts(dst, v, v) })
	b.run("SubInts", func() { SubInts(dst, v, v) })
	b.run("MulInts", func() { MulInts(dst, v, v) })
	b.run("DivideDown", func() { DivideDown(dst, v, 1, 100, 7) })
	b.run("MulInt8", func() { MulInt8(shorts, small, small) })
	b.run("Spread", func() { Spread(off, 8) })
}

func callIntegers[T Integer](b batch) {
	v, null, off, keys := percents[T](b), output[bool](b), output[uint32](b), output[uint64](b)
	ints, floats, of := output[int64](b), output[float64](b), fmt.Sprintf(" %T", v[0])
	b.run("Sum"+of, func() { Sum(v) })
	b.run("MinMax"+of, func() { MinMax(v) })
	b.run("Fill"+of, func() { Fill(v, v, null, 0) })
	b.run("Affine32"+of, func() { Affine32(off, v, 3, 1) })
	b.run("AffineAdd32"+of, func() { AffineAdd32(off, v, 3, 1) })
	b.run("Shift64"+of, func() { Shift64(keys, v, 3, 1) })
	b.run("ShiftAdd64"+of, func() { ShiftAdd64(keys, v, 3, 1) })
	b.run("Convert"+of+" to float64", func() { Convert(floats, v) })
	if sizeOf[T]() < 8 {
		b.run("Convert"+of+" to int64", func() { Convert(ints, v) })
		b.run("Convert int64 to"+of, func() { Convert(v, ints) })
	}
}

// An access beyond an operand ends the process.
func TestKernelsStayInTheirSlices(t *testing.T) {
	for _, rows := range []int{64, 192} {
		for _, atStart := range []bool{false, true} {
			b := batch{t, rows, atStart, func(_ string, call func()) { call() }}
			b.callAll()
			ExpandBits(output[bool](b), guarded(b, make([]byte, rows/8)), true)
		}
	}
}

var traced = flag.Bool("traced", false, "make the calls whose instructions engine/internal/systest/arm counts")

// traceMark shows in an emulator's trace where a call begins and ends.
//
//go:noinline
func traceMark() {}

// TestTracedCalls makes all calls in plain Go and then in assembly, and prints their names.
func TestTracedCalls(t *testing.T) {
	if !*traced {
		t.Skip("needs -traced")
	}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	for _, fast = range []bool{false, fast} {
		batch{T: t, rows: 2048, run: func(name string, call func()) {
			fmt.Println("call", name)
			traceMark()
			call()
			traceMark()
		}}.callAll()
	}
}
