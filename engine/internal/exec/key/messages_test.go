package key

import (
	"fmt"
	"slices"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// TestMessagesBetweenNodes fails when keys get other hashes than before. Nodes exchange rows by
// these hashes, so they must all compute the same. Read the comment at protocolVersion in
// cluster/protocol.go, and raise it.
func TestMessagesBetweenNodes(t *testing.T) {
	ints, texts, floats := vector.Make(column.Int, 3), vector.Make(column.String, 3), vector.Make(column.Float, 3)
	copy(ints.Int, []int64{1, -7, 0})
	copy(texts.Str, []string{"ash", "", "a rather long text, which is longer than a word"})
	copy(floats.Float, []float64{0.5, -2, 1e300})
	ints.SetNull(2)
	var got []string
	for _, keys := range [][]*vector.Vec{{ints}, {texts}, {floats}, {ints, texts}} {
		h := NewHasher(nil, "test")
		got = append(got, fmt.Sprintf("%x", h.Of(keys, 3)))
		h.Release()
	}
	want := []string{
		"[e58def9f41dd3fa5 3dd336d67f7c28d6 d28eea1d2a022d02]",
		"[bc77c684fd8191ba 9e9483f58ae8efa8 b75e135a7b6032fb]",
		"[73b6cc56cbfd2fa5 a2711ee7da4cb7ba 66149bf58e6252af]",
		"[baec87f3b8ba1017 25aec04b58c38d19 7d999cf4fb0cb1f6]",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
