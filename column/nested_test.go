package column

import (
	"errors"
	"testing"
)

// FuzzReadNested changes one byte of the frame of a nested array, and mends its checksum.
func FuzzReadNested(f *testing.F) {
	off := []int32{0, 2, 2, 3}
	words := Texts([]int32{0, 1, 3, 3}, []byte("abc"), nil)
	numbers := NewList(off, []byte{0b101}, Ints([]int64{1, 0, 300}, []byte{0b101}))
	whole := NewStruct(3, nil, []string{"l", "m"}, []*Array{numbers, NewMap(off, nil, words, numbers)})
	frame, err := whole.AppendBytes(nil)
	if err != nil {
		f.Fatal(err)
	}
	a, err := ReadArray(frame, nil)
	if want := `{"l":[1,null],"m":{"a":[1,null],"bc":null}}`; err != nil || a.Value(0).Str != want {
		f.Fatalf("the first row is not %s: %v", want, err)
	}
	for at := range len(frame) - FrameHeader {
		f.Add(uint(at), byte(1<<(at%8)))
	}
	f.Fuzz(func(t *testing.T, at uint, flipped byte) {
		b := append([]byte{}, frame...)
		b[FrameHeader+int(at%uint(len(b)-FrameHeader))] ^= flipped
		endFrameOf(b, KindArray, nestedVersion)
		a, err := ReadArray(b, nil)
		if err != nil && !errors.Is(err, ErrCorrupt) && !errors.Is(err, ErrVersion) {
			t.Fatalf("untyped error: %v", err)
		}
		for i := 0; err == nil && i < a.N; i++ {
			a.Value(i)
		}
	})
}
