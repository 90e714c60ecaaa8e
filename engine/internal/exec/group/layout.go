package group

import (
	"sync/atomic"

	"github.com/eau2db/eau2/engine/internal/exec/key"
)

// layout says how the keys of an aggregation become records.
type layout struct {
	*key.Layout
	stride  int      // words of a record
	hotPlan *hotPlan // dense: compact form of the records; may be nil
	fewRows int      // dense: a worker makes its array only when it has more rows
	sharing *sharing // nil if the workers never share records
	// largeRecords is the size of a large table, once a worker has found that one pays.
	largeRecords atomic.Int64
}

// These are the limits of dense layouts: the number of words of all records of a worker, and the
// number of slots if ranges are guessed.
const (
	maxDenseWords   = 1 << 21
	maxGuessedSlots = 1 << 16
	maxGuessedWords = 64 // words of one record; most slots of a guessed range stay unused
	// maxOpenWords is the limit for the records of all workers in an open layout, which has few unused
	// slots.
	maxOpenWords = 1 << 25
)

// chooseLayout returns the layout for components with known ranges. copies is the number of
// records that a group is expected to have, and rows that of the input.
func (a *Aggregation) chooseLayout(comps []key.Component, copies int, rows int64) *layout {
	dense := a.fixed != nil || fitsDense(comps, a.words, rows)
	switch {
	case len(comps) == 1 && a.isText(a.keys[0]) && (dense || comps[0].Interned()):
		limit := max(maxDenseWords, maxOpenWords/copies) / a.words
		return &layout{Layout: key.OpenLayout(comps[0], min(limit, a.openSlots)), stride: a.words}
	case dense:
		return &layout{Layout: key.DenseLayout(comps), stride: a.words}
	}
	return packed(key.PackedLayout(comps), a.words)
}

// packed returns the layout whose records begin with a packed key.
func packed(l *key.Layout, stateWords int) *layout {
	return &layout{Layout: l, stride: l.Words + stateWords}
}

func fitsDense(comps []key.Component, stateWords int, rows int64) bool {
	n, guessed := key.Slots(comps)
	if n == 0 || n > maxDenseWords || n*uint64(stateWords) > maxDenseWords || guessed && n > maxGuessedSlots {
		return false
	}
	if guessed && stateWords > maxGuessedWords {
		return false
	}
	few := max(1024, min(4*rows, 1<<16), rows/2)
	return int64(n) <= few
}
