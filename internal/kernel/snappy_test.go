package kernel

import (
	"bytes"
	"encoding/binary"
	"math/rand"
	"slices"
	"testing"

	"github.com/klauspost/compress/snappy"
)

// padded returns a copy of b with Padding, and no more.
func padded(b []byte) []byte { return append(make([]byte, 0, len(b)+Padding), b...) }

// repetitive returns about n bytes with literals and copies of all lengths and offsets.
func repetitive(r *rand.Rand, n int) (b []byte) {
	for len(b) < n {
		for range r.Intn(1 << r.Intn(9)) {
			b = append(b, byte(r.Intn(256)))
		}
		if offset := 1 + r.Intn(1<<r.Intn(16)); offset <= len(b) {
			for range r.Intn(1 << r.Intn(9)) {
				b = append(b, b[len(b)-offset])
			}
		}
	}
	return b
}

func TestSnappyGivesWhatWasCompressed(t *testing.T) {
	if !fast || neon {
		t.Skip("the decoder is only for amd64")
	}
	r := rand.New(rand.NewSource(1))
	for _, n := range append(slices.Repeat([]int{0, 1, 70, 300, 5000}, 40), 3*longest) {
		want := repetitive(r, n)
		got := padded(make([]byte, len(want)))
		wanted := min(r.Intn(4*len(want)+1), len(want))
		if !Snappy(got, padded(snappy.Encode(nil, want)), wanted) || !bytes.Equal(got[:wanted], want[:wanted]) {
			t.Fatalf("%d bytes differ", len(want))
		}
	}
}

// FuzzSnappy checks that Snappy accepts only what another decoder does, and stays in its slices.
func FuzzSnappy(f *testing.F) {
	r := rand.New(rand.NewSource(1))
	for range 200 {
		block := snappy.Encode(nil, repetitive(r, 200<<r.Intn(5)))
		block[r.Intn(len(block))] = byte(r.Intn(256))
		f.Add(block)
	}
	f.Fuzz(func(t *testing.T, block []byte) {
		n, err := snappy.DecodedLen(block)
		if err != nil || n > 1<<20 {
			return
		}
		const guard = 100
		all := make([]byte, guard+n+Padding+guard)
		got := all[guard : guard+n : guard+n+Padding]
		ok := Snappy(got, padded(block), n)
		if want, err := snappy.Decode(nil, block); ok && (err != nil || !bytes.Equal(got, want)) {
			t.Errorf("%q, not %q, %v", got, want, err)
		}
		if slices.Max(all[:guard])|slices.Max(all[len(all)-guard:]) != 0 {
			t.Error("it wrote outside of its slice")
		}
	})
}

func TestSnappyEndsAnywhereInAWindow(t *testing.T) {
	block, want := []byte{1 << 2, 'a', 'b'}, []byte("ab")
	for i := range 1000 {
		block, want = append(block, 1<<2, byte(i), 'x'), append(want, byte(i), 'x')
		got := padded(make([]byte, len(want)))
		if ok := Snappy(got, padded(append(binary.AppendUvarint(nil, uint64(len(want))), block...)), len(want)); fast && !neon && !(ok && bytes.Equal(got, want)) {
			t.Fatalf("%d bytes differ", len(want))
		}
	}
}

func TestSnappyPartsAreDecompressedAlone(t *testing.T) {
	if !fast || neon {
		t.Skip("the decoder is only for amd64")
	}
	r := rand.New(rand.NewSource(1))
	for range 100 {
		var parts [][]byte
		var src []byte
		for range 3 {
			part := repetitive(r, 1+r.Intn(1<<r.Intn(17)))
			block := snappy.Encode(nil, part)
			_, head := binary.Uvarint(block)
			parts, src = append(parts, part), append(src, block[head:]...)
		}
		for _, want := range parts {
			got := padded(make([]byte, len(want)))
			read, ok := SnappyPart(got, padded(src))
			if !ok || !bytes.Equal(got, want) {
				t.Fatalf("%d bytes differ", len(want))
			}
			if _, ok := SnappyPart(got, padded(src[:r.Intn(read)])); ok {
				t.Fatalf("%d bytes come from too few", len(want))
			}
			src = src[read:]
		}
	}
	for name, src := range map[string][]byte{"before": {0, 'a', 1, 2}, "across": {0, 'a', 1 | 1<<2, 1}} {
		if _, ok := SnappyPart(padded(make([]byte, 5)), padded(src)); ok {
			t.Errorf("a copy %s the part is accepted", name)
		}
	}
}
