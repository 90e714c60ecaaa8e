package column

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

// stringsOfSize returns plain strings of at least a total length.
func stringsOfSize(size int, value func(row int) string) *Array {
	b := NewBuilder(String, nil)
	for b.TextLen() < size {
		b.AppendString(value(b.Len()))
	}
	b.AppendNull()
	return b.Finish()
}

func TestPackerKeepsAwkwardStrings(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	parts := []string{"\x00\x00\x00\x00\x00\x00\x00\x00", "\x01", "\xff", "\xffand so on", "a", "the longest of them"}
	for name, value := range map[string]func(int) string{
		"barriers": func(int) string { return parts[r.IntN(6)] + parts[r.IntN(6)] + parts[r.IntN(6)] },
		"zeros":    func(i int) string { return strings.Repeat("\x00", i%40) },
		"sparse":   func(i int) string { return strings.Repeat("ab", i/packedBlock%2*(i%30)) },
		"long":     func(i int) string { return strings.Repeat(fmt.Sprint(i, " times"), windowBytes/3) },
		"hex":      func(int) string { return fmt.Sprintf("%x", r.Uint64()) },
		"unseen": func(i int) string {
			if i == 77 { // whole lanes of single bytes
				return strings.Repeat("\xff", 2*windowBytes) + strings.Repeat("\x00", 15) + "\x01" + parts[0]
			}
			return "one and the same"
		},
	} {
		a := stringsOfSize(300<<10, value)
		frame, err := new(Packer).AppendArray(nil, a)
		if err != nil || !IsPacked(frame) {
			t.Fatalf("%s is not packed: %v", name, err)
		}
		got, err := AppendUnpacked(nil, frame)
		if want, _ := a.AppendBytes(nil); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s has changed: %v", name, err)
		}
		rows := []int32{1, int32(a.N / 2), int32(a.N - 2)}
		if some, err := new(Unpacker).Array(frame, rows); err != nil || !bytes.Equal(some.Data, a.Gather(rows).Data) {
			t.Errorf("some rows of %s have changed: %v", name, err)
		}
	}
}

func TestPackerLearnsAgainOnlyForOtherStrings(t *testing.T) {
	var p Packer
	r := rand.New(rand.NewPCG(1, 2))
	symbols := func(format string) *symbolIndex {
		a := stringsOfSize(1<<20, func(int) string { return fmt.Sprintf(format, r.Uint64()) })
		return p.symbolsFor(a.Off, a.Data)
	}
	if a, b, c := symbols("order %d"), symbols("order %d"), symbols("INVOICE %X"); a != b || b == c {
		t.Errorf("the tables are %p, %p and %p", a, b, c)
	}
}
