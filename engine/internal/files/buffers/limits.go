package buffers

import (
	"context"
	"math"
	"math/bits"

	"golang.org/x/sync/semaphore"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/prefetch"
	"github.com/eau2db/eau2/internal/system/schedule"
)

// Limits are those for the files of one table. The zero value has none.
type Limits struct {
	// IsLoad says that the chunks become those of a table. They are then copied and packed, and
	// each row may take the bytes of its string, also if the file has that only once.
	IsLoad bool
	// Remote says that each read of a file is a request to a server.
	Remote bool

	budget int64
	mapped *mappings
	room   *semaphore.Weighted // see AwaitRoom
}

// NewLimits returns the limits for a budget.
func NewLimits(budget int64) Limits {
	l := Limits{budget: budget, mapped: &mappings{all: map[Key]*Mapped{}, recent: map[int][]*Mapped{}}}
	l.room = semaphore.NewWeighted(min(l.share(8, prefetch.DefaultAhead), 8*prefetch.DefaultAhead))
	return l
}

// AwaitRoom waits until a remote file that is being opened may read some bytes of its values, or
// until ctx ends. Many files are opened at a time, and no budget counts what their plans fetch.
func (l Limits) AwaitRoom(ctx context.Context, bytes int64) (release func()) {
	bytes = min(max(bytes, 0), prefetch.DefaultAhead)
	if !l.Remote || !l.IsSet() || l.room.Acquire(ctx, bytes) != nil {
		return func() {}
	}
	return func() { l.room.Release(bytes) }
}

// IsSet reports whether there are limits.
func (l Limits) IsSet() bool { return l.budget > 0 }

// IsTight reports whether the budget is so small that values should be read in advance, if only
// they show how long they are. With a larger one, COUNT(*) and LIMIT 1 must not pay for that.
func (l Limits) IsTight() bool { return l.IsSet() && l.budget < 1<<30 }

// share returns a part of the budget, but at least some bytes, for which the overhead of a process
// has room. The budget is rounded down, so that similar nodes cut a file in the same way.
func (l Limits) share(divisor, least int64) int64 {
	if !l.IsSet() {
		return math.MaxInt64 >> 8
	}
	return max(1<<(bits.Len64(uint64(l.budget))-1)/divisor, least)
}

// Large returns the bytes above which a page or a record is mapped. A worker also keeps no more of
// its pages and dictionaries from one chunk to the next.
func (l Limits) Large() int64 { return l.share(4, 16<<20) }

// Parts returns into how many chunks some rows should be cut. sizes has the bytes of each column.
func (l Limits) Parts(sizes []int64) int64 {
	if !l.IsSet() {
		return 1
	}
	var all, largest int64
	for _, size := range sizes {
		all, largest = all+size, max(largest, size)
	}
	// With shorter columns, reading their pages again for each chunk would take most of the time.
	const shortColumn = 128 << 10
	mostOfShort := int64(24 << 20)
	if l.IsLoad {
		mostOfShort /= 2
	}
	ofChunk := l.share(16, min(max(shortColumn*int64(len(sizes)), 8<<20), mostOfShort))
	ofColumn := min(l.share(32, 4<<20), 8*column.ChunkText) // an array holds less than 2 GiB
	return max(all/ofChunk, largest/ofColumn, 1)
}

// Cut calls add for consecutive ranges of the rows lo to hi, each within the limits or a single
// row. sizes returns the bytes of each column in a range. Cut ends if add returns false.
func (l Limits) Cut(lo, hi int, sizes func(lo, hi int) []int64, add func(lo, hi int) bool) bool {
	parts := int(min(l.Parts(sizes(lo, hi)), int64(hi-lo)))
	if parts <= 1 {
		return add(lo, hi)
	}
	for p := range parts { // long rows may be close together, so a part may still be too large
		if !l.Cut(lo+p*(hi-lo)/parts, lo+(p+1)*(hi-lo)/parts, sizes, add) {
			return false
		}
	}
	return true
}

// Size is about the most memory that it takes to read a column of a chunk, in bytes.
type Size struct {
	Array   int64 // the result
	Kept    int64 // pages and dictionaries, which are kept for the next chunk if there is room
	Scratch int64 // what only the read needs, and the next column uses again
	Shared  int64 // the pages that the workers in a row group share; 0 if that is a single chunk
	Whole   bool  // reading a chunk in ranges would take longer
}

// Max returns the size that suffices for both.
func (s Size) Max(o Size) Size {
	return Size{
		max(s.Array, o.Array), max(s.Kept, o.Kept), max(s.Scratch, o.Scratch), max(s.Shared, o.Shared),
		s.Whole || o.Whole,
	}
}

// Add returns the size for reading one after the other.
func (s Size) Add(o Size) Size {
	return Size{s.Array + o.Array, s.Kept + o.Kept, max(s.Scratch, o.Scratch), s.Shared + o.Shared, s.Whole || o.Whole}
}

// WorkerBytes returns the memory of a worker whose columns together have a size.
func (l Limits) WorkerBytes(s Size) int64 { return s.Array + min(s.Kept, l.Large()) + s.Scratch }

// Workers returns how many of some threads may read columns that together have a size.
func (l Limits) Workers(threads int, s Size) int {
	return schedule.Workers(threads, l.budget, l.WorkerBytes(s))
}
