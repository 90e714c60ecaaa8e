package column

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
)

var packedValues = map[string]func(i int) Value{
	"differences": func(i int) Value { return IntValue(1<<40 + int64(i)) },
	"runs":        func(i int) Value { return IntValue(int64(i / 9 * 7919 % 1009)) },
	"decimals":    func(i int) Value { return FloatValue([]float64{float64(i) / 10, 1.0 / 3}[i%211/210]) },
	"strings":     func(i int) Value { return StringValue(strings.Repeat(fmt.Sprint(i), i%5)) },
	"times":       func(i int) Value { return StringValue(fmt.Sprintf("2024-01-%02d%c10:00:00", 1+i%28, "T "[i%2])) },
}

func checkRange(t *testing.T, got, whole *Array, lo, n int) {
	t.Helper()
	nulls := int64(0)
	for i := range n {
		if want := whole.Value(lo + i); got.N != n || got.Value(i) != want {
			t.Fatalf("row %d of %d from %d is %v instead of %v", i, n, lo, got.Value(i), want)
		} else if !want.Valid {
			nulls++
		}
	}
	if s := got.Stats; s.Nulls != nulls || s.Rows != int64(n) || !s.Loose || (got.Valid == nil) != (nulls == 0) {
		t.Errorf("%d rows from %d with %d NULLs have %+v", n, lo, nulls, s)
	}
}

func TestRangesOfAnArrayAreItsRows(t *testing.T) {
	const rows = 4500
	for name, value := range packedValues {
		for _, nulls := range []bool{false, true} {
			frame := checkPacked(t, packable(t, rows, nulls, value))
			whole, err := ReadArray(frame, nil)
			p, err2 := OpenPacked(frame)
			if err := errors.Join(err, err2); err != nil {
				t.Fatal(name, err)
			}
			if size := UnpackedSize(frame); size > whole.Size() || size < whole.Size()-8 {
				t.Errorf("%s: %d bytes instead of %d", name, size, whole.Size())
			}
			for _, r := range [][2]int{{0, 1}, {3, 1021}, {1024, 1024}, {2049, 2}, {4499, 1}, {1101, 3}, {7, 4493}} {
				a, err := p.Array(r[0], r[1], nil, p)
				if err != nil {
					t.Fatal(name, r, err)
				}
				checkRange(t, a, whole, r[0], r[1])
				checkRange(t, whole.Slice(r[0], r[1]), whole, r[0], r[1])
			}
			p.Close()
		}
	}
	flags := FromBools([]bool{9: true, 12: true, 20: false}, nil)
	checkRange(t, flags.Slice(5, 14), flags, 5, 14)
}

func TestPackedDictionaryCanUseACopyOfItsText(t *testing.T) {
	strs := make([]string, 2000)
	for i := range strs {
		strs[i] = fmt.Sprint("string number ", i)
	}
	frame, _ := NewDict(strs).AppendBytes(nil)
	p, err := OpenPacked(checkPacked(t, frame))
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(io.NewSectionReader(p, 0, p.TextOffset(p.Len())))
	d, err2 := p.Dict(text)
	if err := errors.Join(err, err2); err != nil || !slices.Equal(d.Strings(), strs) {
		t.Errorf("other strings: %v", err)
	}
}

// FuzzPackedRange reads a range of any payload with a right checksum.
func FuzzPackedRange(f *testing.F) {
	for _, value := range packedValues {
		f.Add(checkPacked(f, packable(f, 2500, true, value))[FrameHeader:], uint16(1000), uint16(100))
	}
	d := NewDict([]string{"a", "b", "c"})
	f.Fuzz(func(t *testing.T, payload []byte, from, count uint16) {
		frame := append(make([]byte, FrameHeader), payload...)
		endFrameOf(frame, KindArray, packedVersion)
		UnpackedSize(frame)
		var a *Array
		p, err := OpenPacked(frame)
		if err == nil {
			defer p.Close()
			lo := int(from) % p.Len()
			a, err = p.Array(lo, 1+int(count)%(p.Len()-lo), d, p)
		}
		if err != nil && !errors.Is(err, ErrCorrupt) {
			t.Fatalf("untyped error: %v", err)
		}
		for i := 0; err == nil && i < a.N; i++ {
			a.Value(i)
		}
	})
}
