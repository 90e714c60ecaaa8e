package column

import (
	"fmt"
	"testing"
)

func TestShortRunsOfUUIDsArePacked(t *testing.T) {
	const rows = 20_000
	b := NewBuilder(String, NewDictBuilder(0)).FindUUIDs()
	for i := range rows {
		if i%100 == 7 {
			b.AppendNull()
		} else {
			b.AppendString(fmt.Sprintf("%08x-0000-4000-8000-%012x", uint32(i/3)*2654435761, i/3))
		}
	}
	a := b.Finish()
	frame, err := a.AppendBytes(nil)
	if err != nil || a.Layout != UUIDs {
		t.Fatalf("layout %d, error %v", a.Layout, err)
	}
	for _, packed := range [][]byte{AppendPacked(nil, frame), AppendPaged(nil, frame)} {
		if len(packed) > len(frame)/2 {
			t.Errorf("%d of %d bytes", len(packed), len(frame))
		}
		for _, picks := range [][]int32{nil, {0, 7, 1023, 1024, rows - 1}} {
			want := a
			if picks != nil {
				want = a.Gather(picks)
			}
			got, err := new(Unpacker).Array(packed, picks)
			if err != nil || string(got.Data) != string(want.Data) || got.Stats.Nulls != want.Stats.Nulls {
				t.Errorf("rows %v differ; error %v", picks, err)
			}
		}
	}
}
