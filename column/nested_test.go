package column

import (
	"errors"
	"runtime"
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

const longLists, longListLength = 256, 1000

// newLongLists returns lists of numbers that have more digits in later rows.
func newLongLists() *Array {
	off, numbers := []int32{0}, []int64(nil)
	for row := range int64(longLists) {
		for i := range int64(longListLength) {
			numbers = append(numbers, row*row*1000+i)
		}
		off = append(off, int32(len(numbers)))
	}
	return NewList(off, nil, Ints(numbers, nil))
}

// allocatedBy returns the bytes that f allocates.
func allocatedBy(f func()) int64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return int64(after.TotalAlloc - before.TotalAlloc)
}

func TestTextsOfLongListsAreAllocatedOnce(t *testing.T) {
	lists := newLongLists()
	var texts *Array
	if bytes := allocatedBy(func() { texts = lists.Texts() }); bytes > texts.Size()*3/2 {
		t.Errorf("%d bytes are allocated for texts of %d", bytes, texts.Size())
	}
}

func TestReadingSomeLongListsLeavesLittleGarbage(t *testing.T) {
	frame, err := newLongLists().AppendBytes(nil)
	if err != nil {
		t.Fatal(err)
	}
	rows := make([]int32, longLists/2)
	for i := range rows {
		rows[i] = int32(i)
	}
	var a *Array
	bytes := allocatedBy(func() { a, err = new(Unpacker).Array(frame, rows) })
	if err != nil {
		t.Fatal(err)
	}
	if bytes > 2*a.Size() {
		t.Errorf("%d bytes are allocated for lists of %d", bytes, a.Size())
	}
}
