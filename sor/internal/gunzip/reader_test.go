package gunzip

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"math/rand/v2"
	"testing"
	"testing/iotest"

	strict "github.com/klauspost/compress/gzip"
)

// text returns bytes of very different frequencies, with repetitions near and far.
func text(r *rand.Rand, n int) []byte {
	var b []byte
	for len(b) < n {
		if distance := 1 + r.IntN(1<<r.IntN(16)); r.IntN(8) == 0 && distance <= len(b) {
			for range 1 + r.IntN(1<<r.IntN(10)) {
				b = append(b, b[len(b)-distance])
			}
		} else {
			b = append(b, byte(r.ExpFloat64()*9))
		}
	}
	return b
}

func compress(text []byte, level int) []byte {
	var b bytes.Buffer
	w, _ := gzip.NewWriterLevel(&b, level)
	w.Name = "a.csv"
	w.Write(text[:len(text)/3])
	w.Flush()
	w.Write(text[len(text)/3:])
	w.Close()
	return b.Bytes()
}

// check compares the text of a file, and whether it has one, with that of the standard library.
func check(t *testing.T, file []byte, from io.Reader) {
	var got, want []byte
	z, err := NewReader(from)
	if err == nil {
		got, err = io.ReadAll(z)
	}
	std, stdErr := gzip.NewReader(bytes.NewReader(file))
	if stdErr == nil {
		want, stdErr = io.ReadAll(std)
	}
	if errors.Is(err, strict.ErrHeader) && stdErr == nil && bytes.Count(file, []byte("\x1f\x8b\x08\x08")) < 2 { // it also refuses reserved flags
		return
	}
	if (err == nil) != (stdErr == nil) || err == nil && !bytes.Equal(got, want) {
		t.Fatalf("%.40x: got %d bytes and %v, want %d and %v", file, len(got), err, len(want), stdErr)
	}
}

func TestReaderReadsWhatTheStandardLibraryReads(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	levels := []int{gzip.NoCompression, gzip.HuffmanOnly, gzip.BestSpeed, gzip.DefaultCompression}
	for _, level := range levels {
		for _, n := range []int{0, 1, 40, 3000, 500_000} {
			file := append(compress(text(r, n), level), compress(text(r, n/2), levels[r.IntN(4)])...)
			check(t, file, bytes.NewReader(file))
			check(t, file, iotest.OneByteReader(bytes.NewReader(file)))
			for i := 0; i < 40 && n <= 3000; i++ {
				cut, changed := file[:r.IntN(len(file))], bytes.Clone(file)
				changed[r.IntN(len(file))] ^= 1 << r.IntN(8)
				check(t, cut, bytes.NewReader(cut))
				check(t, changed, bytes.NewReader(changed))
			}
		}
	}
}

func FuzzReader(f *testing.F) {
	r := rand.New(rand.NewPCG(3, 4))
	for _, n := range []int{0, 20, 2000} {
		f.Add(compress(text(r, n), gzip.DefaultCompression))
	}
	f.Fuzz(func(t *testing.T, file []byte) { check(t, file, bytes.NewReader(file)) })
}
