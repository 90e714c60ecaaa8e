package vector

import (
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
)

func TestPartsAreLimitedByTheirText(t *testing.T) {
	const most = 1000
	texts := &Vec{Type: column.String, Str: []string{"a", strings.Repeat("b", 300), strings.Repeat("c", 2*most)}}
	var rows []int32
	for i := range 500 {
		rows = append(rows, int32(i*i%7%3))
	}
	sources := map[string]*Batch{
		"a vector": NewRows(3, []*column.Array{nil}, []*Vec{texts}),
		"an array": NewRows(3, []*column.Array{texts.Array()}, []*Vec{nil}),
	}
	for name, source := range sources {
		var repeated Batch
		repeated.Sub(source, rows)
		var got []string
		err := repeated.InParts(most, func(part *Batch) error {
			if text := part.Col(0).TextLen(); text > most && part.Len() > 1 {
				t.Errorf("%s: a part has %d bytes", name, text)
			}
			got = append(got, part.Col(0).Str...)
			return nil
		})
		if err != nil || !slices.Equal(got, repeated.Col(0).Str) {
			t.Errorf("%s: %d rows that differ, %v", name, len(got), err)
		}
	}
}

func TestRoomKeepsTheSizeOfPartsThatFit(t *testing.T) {
	calls, done := 0, 0
	room := NewRoom(nil, func(b *Batch) error {
		calls++
		if err := b.room.Take(b.Len() * b.room.share / 10); err != nil {
			return err
		}
		done += b.Len()
		return nil
	})
	err := room.Run(NewBatch(Size, []*Vec{Make(column.Int, Size)}))
	if parts := Size / 8; err != nil || done != Size || calls > parts+10 {
		t.Errorf("%d calls for %d rows, %v", calls, done, err)
	}
}
