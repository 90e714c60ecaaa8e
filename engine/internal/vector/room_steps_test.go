package vector

import "testing"

// usedBytes is a column.Budget without a limit.
type usedBytes int64

func (u *usedBytes) Grow(n int64, _ string) error {
	*u += usedBytes(n)
	return nil
}

func (u *usedBytes) Shrink(n int64) { *u -= usedBytes(n) }

// An expression keeps such a room for each dictionary, until its query ends.
func TestARoomThatIsKeptReservesLittleMoreThanItHolds(t *testing.T) {
	var used usedBytes
	var b Batch
	b.Within(NewRoom(&used, nil))
	r := RoomLike(&b, 32<<20)
	for held := 100; held < 4<<20; held += 100 {
		if err := r.Take(100); err != nil || int(used) < held || int(used) > max(2*held, freeRoom) {
			t.Fatalf("%d bytes are reserved for %d: %v", used, held, err)
		}
	}
}
