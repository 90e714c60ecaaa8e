package distribute

import (
	"bytes"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// FuzzPush checks that a push is refused, or else has what its encoding has again.
func FuzzPush(f *testing.F) {
	f.Add(slices.Concat(encodePush(pushKey{"stage", 1, "node"}, [][]byte{[]byte("one"), []byte("12345678")})...))
	f.Add(slices.Concat(encodePush(pushKey{"stage", 0, "node"}, nil)...))
	f.Fuzz(func(t *testing.T, request []byte) {
		key, blocks, err := decodePush(request)
		if err != nil {
			return
		}
		again, same, err := decodePush(slices.Concat(encodePush(key, blocks)...))
		if err != nil || again != key || !slices.EqualFunc(same, blocks, bytes.Equal) {
			t.Errorf("%v and %q come back as %v and %q: %v", key, blocks, again, same, err)
		}
	})
}

func TestAnInboxHoldsPushesWithinItsLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var all inboxes
		blocks := [][]byte{[]byte("rows")}
		early, late, large := pushKey{"s", 0, "early"}, pushKey{"s", 0, "late"}, pushKey{"s", 1, "large"}
		all.deliver(early, blocks, 4)
		all.deliver(early, nil, 4)
		all.deliver(large, blocks, maxInboxBytes)
		time.AfterFunc(pushWait/2, func() { all.deliver(late, blocks, 4) })
		began := time.Now()
		got, want := all.collect(t.Context(), "s", 3), map[pushKey][][]byte{early: blocks, late: blocks, large: nil}
		if !reflect.DeepEqual(got, want) || time.Since(began) != pushWait/2 {
			t.Errorf("after %v the stage has %v", time.Since(began), got)
		}
		if got := all.collect(t.Context(), "lost", 1); len(got) > 0 {
			t.Errorf("a stage without pushes has %v", got)
		}
		all.deliver(pushKey{"lost", 0, "late"}, blocks, 4)
		time.Sleep(inboxTTL)
		synctest.Wait()
		if len(all.byStage) > 0 || all.bytes != 0 {
			t.Errorf("%d inboxes with %d bytes are left", len(all.byStage), all.bytes)
		}
	})
}
