package column

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

// packable returns the frame of n values. With nulls, some are NULL, also at the start of blocks.
func packable(t testing.TB, n int, nulls bool, value func(i int) Value) []byte {
	b := NewBuilder(value(0).Type, nil).FindTimes(NoKind)
	for i := range n {
		v := value(i)
		if nulls && (i%7 == 0 || i%3000 < 1100) {
			b.Append(Null(v.Type))
		} else {
			b.Append(v)
		}
	}
	frame, err := b.Finish().AppendBytes(nil)
	if err != nil {
		t.Fatal(err)
	}
	return frame
}

// checkPacked checks that the packed form of a frame has the same bytes in it, and returns it.
func checkPacked(t testing.TB, frame []byte) []byte {
	t.Helper()
	packed := AppendPacked([]byte("before"), frame)[len("before"):]
	again := packed
	if IsPacked(packed) {
		var err error
		if again, err = AppendUnpacked(nil, packed); err != nil {
			t.Fatal(err)
		}
	}
	if !bytes.Equal(again, frame) {
		t.Errorf("a frame of %d bytes is another after it was packed to %d", len(frame), len(packed))
	}
	return packed
}

func TestPackedValuesStayTheSameToTheLastBit(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	odd := []float64{math.Copysign(0, -1), 1e300, 0.1 + 0.2, math.SmallestNonzeroFloat64, 1 << 53, -1.0 / 3}
	for name, c := range map[string]struct {
		value func(i int) Value
		bits  float64 // of a row at most, without NULLs
	}{
		"the same":    {func(int) Value { return IntValue(1 << 40) }, 0.5},
		"ascending":   {func(i int) Value { return IntValue(1<<50 + 1000*int64(i) + r.Int64N(4)) }, 3.5},
		"overflowing": {func(i int) Value { return IntValue(math.MaxInt64 - 5000 + int64(i)) }, 0.5},
		"runs":        {func(i int) Value { return IntValue(int64(i / 11 * 7919 % 100003)) }, 3},
		"cents":       {func(int) Value { return FloatValue(float64(r.IntN(100_000)-500) / 100) }, 17.5},
		"odd cents": {func(i int) Value {
			if i%200 == 5 {
				return FloatValue(odd[r.IntN(len(odd))])
			}
			return FloatValue(float64(r.IntN(1000)) / 100)
		}, 11},
		"fractions": {func(int) Value { return FloatValue(r.NormFloat64()) }, 65},
		"days":      {func(int) Value { return StringValue(fmt.Sprintf("2024-03-%02d", 1+r.IntN(28))) }, 5.6},
		"two forms": {func(i int) Value { return StringValue(fmt.Sprintf("2024-03-01%c10:00:%02d", "T "[i%2], i%60)) }, 8},
		"text":      {func(i int) Value { return StringValue(fmt.Sprintf("a note on order %d \xff", i)) }, 40},
	} {
		for _, n := range []int{1, 1023, 1025, 20_001} {
			checkPacked(t, packable(t, n, true, c.value))
			packed := checkPacked(t, packable(t, n, false, c.value))
			if bits := 8 * float64(len(packed)) / float64(n); n > 20_000 && bits > c.bits {
				t.Errorf("%s: %.1f bits a row, want %v at most", name, bits, c.bits)
			}
		}
	}
	for width := range 65 {
		checkPacked(t, packable(t, 2500, width%2 == 0, func(i int) Value {
			return IntValue(math.MinInt64 + int64(r.Uint64()>>(64-width))*int64(min(i/1024, 1)))
		}))
	}
}

func TestPackedCodesAndDictionaries(t *testing.T) {
	strs, codes := make([]string, 3000), make([]uint32, 9000)
	for i := range strs {
		strs[i], codes[3*i] = fmt.Sprint("customer ", i*7919%3001), uint32(i)
	}
	frame, _ := NewDict(strs).AppendBytes(nil)
	packed := checkPacked(t, frame)
	d, err := ReadDict(packed)
	if err != nil || !IsPacked(packed) || !slices.Equal(d.Strings(), strs) {
		t.Fatal("the dictionary is another, or is not packed:", err)
	}
	frame, _ = NarrowCodes(codes, nil, d).AppendBytes(nil)
	packed = checkPacked(t, frame)
	if a, err := ReadArray(packed, d); err != nil || !IsPacked(packed) || a.Value(30).Str != strs[10] {
		t.Error("the codes are others, or are not packed:", err)
	}
	if _, err := ReadArray(packed, NewDict(strs[:10])); !errors.Is(err, ErrCorrupt) {
		t.Errorf("codes beyond the dictionary: %v", err)
	}
}

// FuzzReadPacked reads any payload with a right checksum. An array that is accepted must be whole.
func FuzzReadPacked(f *testing.F) {
	for _, value := range []func(i int) Value{
		func(i int) Value { return IntValue(1<<40 + int64(i)) },
		func(i int) Value { return IntValue(1<<40 + int64(i/9*7919%1009)) },
		func(i int) Value { return FloatValue(float64(i%4) / 10) },
		func(i int) Value { return StringValue(fmt.Sprint("text ", i%3)) },
	} {
		f.Add(checkPacked(f, packable(f, 1200, false, value))[FrameHeader:])
		f.Add(checkPacked(f, packable(f, 1200, true, value))[FrameHeader:])
	}
	d := NewDict([]string{"a", "b", "c"})
	f.Fuzz(func(t *testing.T, payload []byte) {
		frame := append(make([]byte, FrameHeader), payload...)
		endFrameOf(frame, KindArray, packedVersion)
		a, err := ReadArray(frame, d)
		if err != nil && !errors.Is(err, ErrCorrupt) {
			t.Fatalf("untyped error: %v", err)
		}
		for i := 0; err == nil && i < a.N; i++ {
			a.Value(i)
		}
	})
}
