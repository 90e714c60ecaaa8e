package spool

import (
	"errors"
	"slices"
	"strconv"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

func TestStringsAreCopiedAndOnlyUnmixedCodesStay(t *testing.T) {
	space := new(Space)
	space.Dir, space.Limit = t.TempDir(), 1<<20
	s, err := space.New([]column.Field{{Type: column.String}, {Type: column.String}}, 2)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	var many []string
	for i := range 2 * blockRows {
		many = append(many, strconv.Itoa(-i))
	}
	coded := column.NarrowCodes([]uint32{7}, nil, column.NewDict(many))
	w, text := s.Writer(1000), []byte(nil)
	var want, got [2][]string
	for i := range 300 {
		text = strconv.AppendInt(text[:0], int64(i), 10) // a cursor overwrites its text, too
		b, mixed := &vector.Batch{}, coded
		if i%100 > 70 {
			mixed = column.Texts([]int32{0, int32(len(text))}, text, nil)
		}
		b.SetWindow([]*column.Array{coded, mixed}, 0, 1)
		want[i%2] = append(want[i%2], mixed.Value(0).Str)
		err = errors.Join(err, w.Add(b, []uint8{uint8(i % 2)}))
	}
	err = errors.Join(err, w.Flush())
	for part := range got {
		for block := range s.Blocks(part) {
			err = errors.Join(err, s.ReadBlock(part, block, func(b *vector.Batch) error {
				if b.Col(0).Dict == nil || b.Col(1).Dict != nil {
					t.Errorf("block %d has codes in the wrong column", block)
				}
				got[part] = append(got[part], b.Col(1).Strings()...)
				return nil
			}))
		}
		if err != nil || !slices.Equal(got[part], want[part]) {
			t.Errorf("got %v and %v, want %v", got[part], err, want[part])
		}
	}
}
