package kernel

import (
	"math"
	"math/rand"
	"reflect"
	"slices"
	"testing"
)

// agree checks that f returns the same in plain Go and with all instructions that the processor
// has, for the same random input of many lengths.
func agree(t *testing.T, name string, f func(r *rand.Rand, n int) []any) {
	t.Helper()
	has, widest := detect()
	if !has {
		t.Skip("there is only plain Go")
	}
	defer func() { fast, width = has, widest }()
	for seed, n := range append(slices.Repeat([]int{1, 63, 64, 65, 128, 191, 512, 2051}, 12), longest+70) {
		fast = false
		want := f(rand.New(rand.NewSource(int64(seed))), n)
		for _, width = range slices.Compact([]int{0, widest}) {
			fast = true
			if !reflect.DeepEqual(f(rand.New(rand.NewSource(int64(seed))), n), want) {
				t.Fatalf("%s of %d values differs in %s, with seed %d", name, n, Instructions(), seed)
			}
		}
	}
}

// mixed returns n values of all sizes and both signs, with zeros as NULLs have them.
func mixed[T number](r *rand.Rand, n int) []T {
	v := make([]T, n+1)[1:] // not aligned
	for i := range v {
		v[i] = T(int64(r.Uint64()) >> max(0, r.Intn(80)-10))
	}
	return v
}

func randomBitmap(r *rand.Rand, n int) []uint64 {
	m := mixed[uint64](r, (n+63)/64)
	m[len(m)-1] >>= -n & 63
	return m
}

func converted[D Integer | float64, S Integer](v []S) []D {
	dst := make([]D, len(v)+8) // the last must stay 0
	Convert(dst, v)
	return dst
}

func ofIntegers[T Integer](r *rand.Rand, n int) []any {
	v, a, b := mixed[T](r, n), mixed[uint32](r, n+8), mixed[uint64](r, n+8)
	Affine32(a[:n], v, r.Uint32(), r.Uint32())
	AffineAdd32(a[:n], v, r.Uint32(), r.Uint32())
	Spread(a[:n], r.Uint32())
	Shift64(b[:n], v, uint(r.Intn(64)), r.Uint64())
	ShiftAdd64(b[:n], v, uint(r.Intn(64)), r.Uint64())
	null := make([]bool, n)
	for i := range null {
		null[i] = r.Intn(7) == 0
	}
	Fill(v, v, null, T(r.Uint64()))
	lo, hi := MinMax(v)
	return []any{a, b, lo, hi, Sum(v), converted[int8](v), converted[uint16](v), converted[int32](v), converted[int64](v), converted[float64](v)}
}

func ofMembers[T int16 | int32](r *rand.Rand, n int) []any {
	m, v := randomBitmap(r, n), mixed[T](r, n)
	for i := range n / 64 {
		m[i] |= r.Uint64() | r.Uint64()
	}
	for i := 1; i < n; i++ {
		if i/200%2 == 0 { // ascending, for the path without a gather
			v[i] = v[i-1] + T(r.Intn(40))
		}
	}
	Member(m, v, mixed[uint64](r, 1+r.Intn(40)), int64(v[r.Intn(n)])-r.Int63n(200))
	return []any{m}
}

func ofRanges[U Unsigned](r *rand.Rand, n int) []any {
	m, v, rows := randomBitmap(r, n), mixed[U](r, n), make([]int32, n+64+RowsSlack)
	lo := v[r.Intn(n)]
	Within(m, v, lo, v[r.Intn(n)]-lo, r.Intn(2) == 0)
	return []any{m, rows[:Rows(rows, m)]}
}

func TestIntegersAgree(t *testing.T) {
	for name, f := range map[string]func(*rand.Rand, int) []any{
		"int8": ofIntegers[int8], "int16": ofIntegers[int16], "int32": ofIntegers[int32], "int64": ofIntegers[int64],
		"uint8": ofIntegers[uint8], "uint16": ofIntegers[uint16], "uint32": ofIntegers[uint32],
		"member 16": ofMembers[int16], "member 32": ofMembers[int32],
		"range 8": ofRanges[uint8], "range 16": ofRanges[uint16], "range 32": ofRanges[uint32], "range 64": ofRanges[uint64],
	} {
		agree(t, name, f)
	}
	agree(t, "bytes", func(r *rand.Rand, n int) []any {
		var table [256]uint8
		for i := range table {
			table[i] = uint8(r.Intn(2))
		}
		m, products, off := randomBitmap(r, n), make([]int16, n), make([]int32, n+1)
		Lookup8(m, mixed[uint8](r, n), &table)
		MulInt8(products, mixed[int8](r, n), mixed[int8](r, n))
		off[1+r.Intn(n)] = int32(r.Intn(3) - 1)
		return []any{m, products, Ascending(off)}
	})
}

func TestFloatsAgree(t *testing.T) {
	agree(t, "floats", func(r *rand.Rand, n int) []any {
		m, v := randomBitmap(r, n), mixed[float64](r, n)
		from, to := v[r.Intn(n)], v[r.Intn(n)]
		WithinFloats(m, v, from, to, r.Intn(2) == 0)
		lo, hi := MinMax(v)
		s, c := SumFloat(v) // integers, so nothing is lost
		kept, below := Between(v, v, from, to)
		return []any{m, lo, hi, s + c, v[:kept], below}
	})
}

func TestSpecialFloatsAgree(t *testing.T) {
	special := []float64{0, math.Copysign(0, -1), 5e-324, math.Inf(1), math.Inf(-1), math.NaN(), -math.NaN()}
	agree(t, "special floats", func(r *rand.Rand, n int) []any {
		m, v := randomBitmap(r, n), make([]float64, n)
		for range 3 {
			v[r.Intn(n)] = special[r.Intn(len(special))]
		}
		WithinFloats(m, v, 0, 1, r.Intn(2) == 0)
		lo, hi := MinMax(v)
		kept, below := Between(v, v, 0, 1)
		return []any{m, math.Float64bits(lo), math.Float64bits(hi), v[:kept], below}
	})
}

// ofOperator gives an operator small values, and one pair of the edges.
func ofOperator[T int64 | float64](op func(r, a, b []T) bool, edges ...T) func(*rand.Rand, int) []any {
	return func(r *rand.Rand, n int) []any {
		dst, a, b := make([]T, n), make([]T, n), make([]T, n)
		for i := range n {
			a[i], b[i] = T(int32(r.Uint32())), T(int32(r.Uint32()|1))
		}
		i := r.Intn(n)
		a[i], b[i] = edges[r.Intn(len(edges))], edges[r.Intn(len(edges))]
		if !op(dst, a, b) {
			return nil
		}
		return []any{dst}
	}
}

func TestOperatorsAgree(t *testing.T) {
	for name, op := range map[string]func(r, a, b []int64) bool{"+": AddInts, "-": SubInts, "*": MulInts} {
		agree(t, "INT "+name, ofOperator(op, -1, math.MinInt32, math.MaxInt32, 1<<31, math.MaxInt64, math.MinInt64))
	}
	for name, op := range map[string]func(r, a, b []float64) bool{"+": AddFloats, "-": SubFloats, "*": MulFloats, "/": DivFloats} {
		agree(t, "FLOAT "+name, ofOperator(op, 0, .1, math.MaxFloat64, -math.MaxFloat64))
	}
}

func TestDivisionIsExactBesideMultiples(t *testing.T) {
	agree(t, "DivideDown", func(r *rand.Rand, n int) []any {
		by := []int64{2, 3, 60, 1000, 86400, 3600e6, 86400e9}[r.Intn(7)]
		lo, span := r.Int63n(1<<61)-1<<60, int64(1)<<(30+r.Intn(30))
		src, dst := make([]int64, n), make([]int64, n)
		for i := range src {
			src[i] = min(max((lo+r.Int63n(span))/by*by+r.Int63n(3)-1, lo), lo+span)
		}
		DivideDown(dst, src, lo, lo+span, by)
		for i, x := range src {
			if rest := x - dst[i]*by; rest < 0 || rest >= by {
				t.Fatalf("%d / %d is %d in %s", x, by, dst[i], Instructions())
			}
		}
		return []any{dst}
	})
}

func TestTextsAgree(t *testing.T) {
	agree(t, "texts", func(r *rand.Rand, n int) []any {
		m := make([]Masks, n/64)
		FindMasks(m, mixed[byte](r, n), byte(r.Intn(256)), '>')
		return []any{m}
	})
}

func TestExpandedBitsAreThoseOfTheBitmap(t *testing.T) {
	r := rand.New(rand.NewSource(1))
	for size := 1; size < 300; size += 7 {
		bitmap, dst, invert := mixed[uint8](r, size/8+1), make([]bool, size), size%2 == 0
		n := ExpandBits(dst, bitmap, invert)
		for i, got := range dst {
			if want := i < n && bitmap[i/8]>>(i%8)&1 == 1 != invert; got != want {
				t.Fatalf("bit %d of %d is %v", i, size, got)
			}
		}
	}
}
