package sor

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/eau2db/eau2/internal/kernel"
)

func naiveMasks(text []byte) (m kernel.Masks) {
	for i, c := range text {
		bit := uint64(1) << i
		switch {
		case c == '<':
			m.Open |= bit
		case c == '>':
			m.Close |= bit
		case c == '"':
			m.Quote |= bit
		case c <= ' ':
			m.Blank |= bit
			if c == '\n' {
				m.Line |= bit
			}
		}
	}
	return m
}

func TestMasks(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	text := make([]byte, 64*100)
	for i := range text {
		text[i] = byte(r.UintN(256))
		if r.IntN(2) == 0 {
			text[i] = "<>\"\n \t\r!?=;\x80\x8a\xbc\xff"[r.IntN(15)]
		}
	}
	var want []kernel.Masks
	for block := range slices.Chunk(text, 64) {
		want = append(want, naiveMasks(block))
	}
	for n := range len(want) + 1 {
		got := make([]kernel.Masks, n)
		kernel.FindMasks(got, text, '<', '>')
		if !slices.Equal(got, want[:n]) {
			t.Fatalf("masks of %d blocks differ", n)
		}
	}
}

func BenchmarkMasks(b *testing.B) {
	text := h2o(1000)
	m := make([]kernel.Masks, len(text)/64)
	b.SetBytes(int64(len(text)))
	for b.Loop() {
		kernel.FindMasks(m, text, '<', '>')
	}
}
