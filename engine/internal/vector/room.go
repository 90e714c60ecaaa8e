package vector

import (
	"errors"
	"runtime"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// ErrRoom says that the strings that functions compute from the rows of a batch need more memory
// than they may take.
var ErrRoom = sqlstate.New(sqlstate.ProgramLimitExceeded, "functions would make too much text from a batch")

var errRowRoom = sqlstate.Errorf(sqlstate.ProgramLimitExceeded, "functions would make more than %d MiB of text from one row", rowRoom>>20)

// Room is the allowance of one worker for the strings that functions compute from a batch. A batch
// that needs more is split, down to one row.
type Room struct {
	left    int           // unused bytes of those reserved
	taken   int           // bytes reserved from the budget
	used    int           // bytes that the last batch has taken
	most    int           // bytes that may be reserved
	share   int           // the same for a batch of several rows
	budget  column.Budget // nil if there is no limit
	oneRow  bool          // the batch cannot be split
	admit   Admitter      // that of the batch, or nil
	refused error         // error of the budget
	run     func(*Batch) error
	vecs    []*Vec   // vectors computed in this room
	undo    []func() // undoes the losses of the batch, if it must be split and retried
	shared  []Shared
}

// BatchBudget is a column.Budget that limits what each worker has for itself.
type BatchBudget interface {
	// BatchBytes returns that limit for each of some workers.
	BatchBytes(workers int) int64
}

// Admitter limits how many workers compute large rows at the same time.
type Admitter interface {
	// Admit waits until the worker may take some bytes for one row.
	Admit(bytes int64)
}

const (
	freeRoom   = 64 << 10  // bytes for which the budget is not asked
	stepRoom   = 1 << 20   // the most bytes that are reserved from it in advance
	sharedRoom = 32 << 20  // bytes for all batches that an operator's workers have in progress
	rowRoom    = 128 << 20 // bytes for one row
)

// NewRoom returns the room of a worker that passes batches to run. If run returns ErrRoom, it must
// have had no effect.
func NewRoom(budget column.Budget, run func(*Batch) error) *Room {
	share := int64(sharedRoom / runtime.GOMAXPROCS(0))
	if limited, ok := budget.(BatchBudget); ok {
		share = min(share, limited.BatchBytes(runtime.GOMAXPROCS(0)))
	}
	return &Room{budget: budget, run: run, share: int(max(share, stepRoom))}
}

// ShortRoom returns room for n bytes.
func ShortRoom(n int) *Room { return &Room{left: n} }

// RoomLike returns room for n bytes, which are taken from the budget of b's room.
func RoomLike(b *Batch, n int) *Room {
	r := &Room{most: n}
	if b.room != nil {
		r.budget = b.room.budget
	}
	return r
}

// Take takes n bytes, or returns ErrRoom.
func (r *Room) Take(n int) error {
	if r.left -= n; r.left >= 0 {
		return nil
	}
	more := max(-r.left, min(max(r.taken, freeRoom), stepRoom)) // a worker keeps it while its reader pauses
	if r.taken+more > r.most {
		return ErrRoom
	}
	if r.oneRow && r.admit != nil {
		r.admit.Admit(int64(r.taken + more))
	}
	if r.budget != nil {
		if r.refused = r.budget.Grow(int64(more), "what functions make"); r.refused != nil {
			return ErrRoom
		}
	}
	r.left += more
	r.taken += more
	return nil
}

// Free gives the memory back to the budget. The vectors computed in r since Run began drop their
// strings, because a worker may wait long before it computes them again.
func (r *Room) Free() {
	if r.taken > 0 {
		for _, v := range r.vecs {
			clear(v.Str)
			v.text, v.Nested.Array = nil, nil
		}
	}
	if r.budget != nil && r.taken > 0 {
		r.budget.Shrink(int64(r.taken))
	}
	for _, s := range r.shared {
		s.Release()
	}
	r.taken, r.vecs, r.shared = 0, r.vecs[:0], r.shared[:0]
}

// Shared is work that one function has done on a batch, and that others can use.
type Shared interface {
	// Release is called when the worker is done with the batch.
	Release()
}

// Share offers s to the functions that the worker computes for the batch of v. It returns false if
// the batch has no worker.
func (v *Vec) Share(s Shared) bool {
	if v.room == nil || v.room.run == nil {
		return false
	}
	if !slices.Contains(v.room.shared, s) {
		v.room.shared = append(v.room.shared, s)
	}
	return true
}

// Shared returns what has been offered with Share for the batch of v.
func (v *Vec) Shared() []Shared {
	if v.room == nil {
		return nil
	}
	return v.room.shared
}

// Keep reserves memory for a string of n bytes that was made for b and that the query keeps to its
// end.
func (b *Batch) Keep(n int) error {
	if n < freeRoom || b.room == nil || b.room.budget == nil {
		return nil
	}
	if b.room.refused = b.room.budget.Grow(int64(n), "what functions make"); b.room.refused != nil {
		return ErrRoom
	}
	return nil
}

// Lose counts values of b that site could not convert.
func (b *Batch) Lose(site any, l loss.Loss) {
	tally := b.Losses
	tally.Add(site, l)
	if b.room != nil && b.room.run != nil {
		l.Rows = -l.Rows
		b.room.undo = append(b.room.undo, func() { tally.Add(site, l) })
	}
}

// Run passes b to the worker's function, as a whole or in parts.
func (r *Room) Run(b *Batch) error { return r.pass(b, false) }

// errSplit says that a part of a batch has had no effect, and must be smaller.
var errSplit = errors.New("vector: the batch must be split")

// pass is Run, but returns errSplit if b is a part already.
func (r *Room) pass(b *Batch, isPart bool) error {
	b.room, r.left, r.refused, r.undo = r, freeRoom, nil, r.undo[:0]
	r.most, r.oneRow, r.admit = r.share, b.n <= 1, b.Admit
	if r.oneRow {
		r.most = rowRoom
	}
	err := r.run(b)
	r.used = freeRoom + r.taken - r.left
	r.Free()
	b.room = nil
	switch {
	case err == nil || !errors.Is(err, ErrRoom):
		return err
	case b.n <= 1 && r.refused != nil:
		return r.refused
	case b.n <= 1:
		return errRowRoom
	}
	for _, undo := range r.undo {
		undo()
	}
	if isPart {
		return errSplit
	}
	return r.passParts(b)
}

// passParts passes b in parts, each about as long as the last one that has fitted.
func (r *Room) passParts(b *Batch) error {
	for lo, rows := 0, b.n/2; lo < b.n; {
		rows = min(rows, b.n-lo)
		if err := r.pass(b.Part(lo, lo+rows), true); err == errSplit {
			rows /= 2
			continue
		} else if err != nil {
			return err
		}
		lo += rows
		if r.used < r.share/4 {
			rows *= 2
		}
	}
	return nil
}

// Own says that the strings of v will not be substrings of its arguments.
func (v *Vec) Own() { v.made, v.Borrowed, v.owned = 0, false, true }

// IsOwn reports whether v has no substrings of its arguments.
func (v *Vec) IsOwn() bool { return v.owned || v.Type != column.String }

// Within makes r the room for the strings that functions make from b. nil means no limit.
func (b *Batch) Within(r *Room) { b.room = r }

// LimitRoom gives b the room of one row, if it has no limit.
func (b *Batch) LimitRoom() {
	if b.room == nil {
		b.room = ShortRoom(rowRoom)
	}
}

// Take takes room for n bytes of text that a function has made for v.
func (v *Vec) Take(n int) error {
	v.made += n
	if v.room == nil {
		return nil
	}
	return v.room.Take(n)
}

// Pause lets other queries have the thread of the function that computes v, until it calls Stop.
func (v *Vec) Pause() {
	if v.room == nil {
		return
	}
	if scheduled, ok := v.room.budget.(interface{ Pause() }); ok {
		scheduled.Pause()
	}
}

// For prepares v to be computed for b from args.
func (v *Vec) For(b *Batch, args ...*Vec) {
	v.Stop, v.Losses, v.room = b.Stop, b.Losses, b.room
	for _, a := range args {
		v.made += a.made // the strings may be substrings of the arguments' strings
		v.Borrowed = v.Borrowed || a.Borrowed && v.Type == column.String
	}
	if v.Type == column.String && v.room != nil && v.room.run != nil {
		v.room.vecs = append(v.room.vecs, v)
	}
}

// Trim releases long strings that functions have made, if v holds only short substrings of them.
func (v *Vec) Trim() {
	if v.made < maxBlock || v.Type != column.String || v.Dict != nil {
		return
	}
	held := 0
	for _, s := range v.Str {
		held += len(s)
	}
	if held < v.made/2 {
		ownStrings(v.Str)
		v.made = held
	}
}
