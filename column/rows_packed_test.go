package column

import (
	"bytes"
	"errors"
	"math"
	"math/rand/v2"
	"testing"
)

// pricesAndKeys returns a frame with ascending keys, and prices of which a few are no decimals.
func pricesAndKeys(t testing.TB, n int) []byte {
	r, keys, prices := rand.New(rand.NewPCG(3, 4)), make([]int64, n), make([]float64, n)
	for i := range n {
		keys[i], prices[i] = 1<<30+int64(7*i+r.IntN(7)), float64(r.IntN(1e6))/100
	}
	prices[1], prices[2] = math.NaN(), math.Copysign(0, -1)
	frame, err := AppendRows(nil, []*Array{NarrowInts(keys, nil), Floats(prices, nil)})
	if err != nil {
		t.Fatal(err)
	}
	return frame
}

func TestPackedRowsGiveTheSameFrame(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	frames := [][]byte{pricesAndKeys(t, 5000)}
	for _, n := range []int{0, 1, 1023, 1024, 3001} {
		arrays, _ := rowsOf(n, r)
		for lo := range arrays {
			frame, err := AppendRows(nil, arrays[lo:lo+1+r.IntN(len(arrays)-lo)])
			if err != nil {
				t.Fatal(err)
			}
			frames = append(frames, frame)
		}
	}
	count := 0
	for i, frame := range frames {
		packed, ok := AppendPackedRows([]byte("x"), frame)
		if i == 0 && (!ok || len(packed) > len(frame)/3) || !ok && string(packed) != "x" {
			t.Fatalf("frame %d of %d bytes is packed into %d: %v", i, len(frame), len(packed), ok)
		}
		if !ok {
			continue
		}
		count++
		if got, err := UnpackRows(packed[1:], 5); err != nil || !bytes.Equal(got, frame) || cap(got) < len(frame)+5 {
			t.Errorf("frame %d differs: %v", i, err)
		}
		if _, err := UnpackRows(packed[1:len(packed)-1-r.IntN(len(packed)-1)], 0); !errors.Is(err, ErrCorrupt) {
			t.Errorf("frame %d, cut short: %v", i, err)
		}
	}
	if count < 20 {
		t.Errorf("only %d of %d frames are packed", count, len(frames))
	}
}

func FuzzUnpackRows(f *testing.F) {
	packed, _ := AppendPackedRows(nil, pricesAndKeys(f, 400))
	f.Add(packed)
	f.Fuzz(func(t *testing.T, b []byte) {
		if _, err := UnpackRows(b, 0); err != nil && !errors.Is(err, ErrCorrupt) {
			t.Fatalf("untyped error: %v", err)
		}
	})
}
