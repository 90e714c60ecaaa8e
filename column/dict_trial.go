package column

import (
	"sync"
	"sync/atomic"
)

const (
	trialStrings = 1 << 13 // a trial begins if hardly any of this many first strings repeat
	trialSample  = 32      // a trial samples one in this many distinct strings

	// mostUseful is the number of equally frequent strings above which a dictionary fails its checks.
	mostUseful = 3 * firstCheck
)

// dictTrial finds out whether the strings of a column repeat, for a fraction of the time and memory
// that their dictionary takes. While it is on, Builders collect plain strings, and show it a sample
// of each chunk. That is chosen by hash, so it has all rows of its strings.
type dictTrial struct {
	on   atomic.Bool
	late atomic.Bool // strings of plain chunks have come again, so new ones may repeat, too
	mu   sync.Mutex
	seen map[uint64]struct{}
}

// joinTrial makes a chunk with codes go on with plain strings, if a trial is on.
func (b *Builder) joinTrial() {
	if !b.plain && !b.times.on && b.dictEncoder.dict.trial.on.Load() {
		b.toPlain()
		b.onTrial = true
	}
}

// passesTrial gives a chunk of plain strings codes if that pays, and reports whether it has.
func (b *Builder) passesTrial() bool {
	var sample []uint64
	for i, end := range b.off[1:] {
		if h := hashText(text(b.data, b.off[i], end)); h%trialSample == 0 && end > b.off[i] {
			sample = append(sample, h)
		}
	}
	if !b.dictEncoder.dict.repeats(sample, b.n) {
		return false
	}
	b.codes = extend(b.codes[:0], b.n)
	var start, end [batchRows]uint32
	for lo := 0; lo < b.n; lo += batchRows {
		n, nulls := min(batchRows, b.n-lo), 0
		for i := range n {
			start[i], end[i] = uint32(b.off[lo+i]), uint32(b.off[lo+i+1])
			if b.isNull(lo + i) {
				start[i], nulls = end[i]+1, nulls+1
			}
		}
		if !b.extendCodes(b.codes[lo:lo+n], nulls, b.data, start[:n], end[:n]) {
			return false
		}
	}
	return true
}

// repeats reports whether a chunk with this sample and number of rows should have codes, which ends
// the trial. If many strings have come without that, the dictionary gives up.
func (d *DictBuilder) repeats(sample []uint64, rows int) bool {
	t := &d.trial
	t.mu.Lock()
	defer t.mu.Unlock()
	if d.full.Load() || !t.on.Load() {
		return !d.full.Load()
	}
	if t.seen == nil {
		t.seen = make(map[uint64]struct{}, len(sample))
	}
	before := len(t.seen)
	for _, h := range sample {
		t.seen[h] = struct{}{}
	}
	// A sample that is far too small has missed frequent strings.
	fresh := float64(len(t.seen)-before) / float64(max(len(sample), rows/trialSample*3/4, 1))
	known := float64((before + len(t.seen)) / 2 * trialSample) // distinct strings up to the middle of the chunk
	pays := fresh <= plainFraction && known <= (1-fresh)*mostUseful
	if rows < minPlainRows && (before == 0 || len(sample) < 64) { // too few to judge by
		pays = before == 0
	}
	if pays {
		t.late.Store(before > 0)
		t.on.Store(false)
		t.seen = nil
		return true
	}
	if len(t.seen)*trialSample > firstCheck+firstCheck/16 {
		d.full.Store(true)
		t.seen = nil
	}
	return false
}
