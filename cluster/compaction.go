package cluster

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/task"
)

// A table to which single rows are appended soon has many segments, and each costs a file, and time
// in every query. So a node merges segments that it has made: compactionFanIn of less than 16 rows
// become one, as many of less than 256 rows too, and so on. So each row is written again only a few
// times.
const (
	compactionFanIn = 16
	maxMergeInputs  = 1024     // segments in one merge
	maxMergedRows   = 1 << 17  // most rows of a merged segment
	maxMergedBytes  = 32 << 20 // most bytes of one, or less if the budget is small
	mergeCopies     = 4        // a value is in memory as read, in a builder, as an array and as bytes
)

// mergeInput is a segment, as compaction sees it.
type mergeInput struct {
	entry       Entry
	stored      *stored // the input holds no reference
	origin      *storage.Origin
	rows, bytes int64
}

// segmentSize is the size of a segment in a builder, where each row has its own copy of a string.
// The counting may end early if the segment is too large to be merged.
type segmentSize struct{ rows, bytes int64 }

// mergeLimit returns the most bytes of a merged segment.
func (n *Node) mergeLimit() int64 {
	if limited, ok := n.memory.(storage.LimitedBudget); ok {
		return min(maxMergedBytes, limited.Limit()/4/mergeCopies)
	}
	return maxMergedBytes
}

// compact merges some segments of the table with the id of, if that is due.
func (n *Node) compact(ctx context.Context, of string) (merged bool, err error) {
	l := locks.Compacting.Of(n.nameOf(of))
	release, free := n.tryLockHere(ctx, l)
	if !free {
		return false, nil
	}
	defer release()
	ctx, cancel := context.WithTimeout(ctx, compactionTimeout)
	defer cancel()
	table, all := n.mergeInputs(ctx, of)
	if table == nil {
		return false, nil
	}
	groups := n.splitAtSnapshots(of, all)
	for limit := n.mergeLimit(); limit > 0; limit /= 2 { // smaller merges may find room in the budget
		var run []mergeInput
		var bytes int64
		for i := 0; i < len(groups) && run == nil; i++ {
			run, bytes = nextMerge(groups[i], limit)
		}
		if run == nil {
			if err == nil {
				table.backlog.Store(0)
			}
			return false, err
		}
		job := schedule.JobOf(ctx)
		if err = n.growForCompaction(job, mergeCopies*bytes); err != nil {
			continue
		}
		n.memory.Shrink(mergeCopies * bytes) // the copier reserves what it needs
		job.Use(-mergeCopies * bytes)
		merge := func(ctx context.Context) error { return n.mergeSegments(ctx, run, bytes) }
		if err := n.runCompaction(ctx, of, merge, l); err != nil {
			for _, s := range run {
				s.stored.size.Store(nil) // one that has become unreadable must not hold up the others
			}
			return false, err
		}
		table.backlog.Add(-min(int64(len(run)), table.backlog.Load()))
		return true, nil
	}
	return false, err
}

// mergeInputs returns the table with the id of, or nil, and the segments that this node has made.
func (n *Node) mergeInputs(ctx context.Context, of string) (table *stored, all []mergeInput) {
	n.mu.RLock()
	table, state, stream := n.tables[of], n.catalogue.logged.Get(of), n.streams[of].Stream
	for _, id := range n.catalogue.segments.Get(of) {
		if e := n.catalogue.live()[id]; e.Made.Node == n.id && n.tables[id] != nil {
			all = append(all, mergeInput{entry: e, stored: n.tables[id], origin: n.catalogue.origins.Get(id)})
		}
	}
	n.mu.RUnlock()
	if table == nil || len(all) < compactionFanIn {
		return table, nil
	}
	knowsMerges := table.knowsMerges.Load() || !n.hasPeers() || !n.marksSegments()
	mustWait := func(s mergeInput) bool { return !knowsMerges && isInherited(s.origin, stream) }
	if slices.ContainsFunc(all, mustWait) && n.learnEarlierMerges(ctx, of) {
		table.knowsMerges.Store(true)
		return n.mergeInputs(ctx, of) // some segments may be obsolete now
	}
	for i := range all {
		s := &all[i]
		size := s.stored.size.Load()
		if !mayMerge(state, s.origin) || mustWait(*s) {
			size = &segmentSize{bytes: math.MaxInt64}
		} else if size == nil {
			var err error
			if size, err = n.measure(ctx, s.entry.ID); err == nil {
				s.stored.size.Store(size)
			} else {
				size = &segmentSize{bytes: math.MaxInt64}
			}
		}
		s.rows, s.bytes = size.rows, size.bytes
	}
	return table, all
}

// splitAtSnapshots returns the groups of segments within which they may be merged. A transaction
// must be able to tell those of its snapshot from later ones. If it has locked the table, it needs
// the segments themselves.
func (n *Node) splitAtSnapshots(of string, all []mergeInput) (groups [][]mergeInput) {
	n.mu.RLock()
	defer n.mu.RUnlock()
	ends, first := []int{len(all)}, 0
	for tx := range n.transactions {
		tx.mu.Lock()
		end, _ := slices.BinarySearchFunc(all, tx.base.watermarks.Get(of)+1, func(s mergeInput, count uint64) int {
			return cmp.Compare(s.entry.Made.Count, count)
		})
		ends = append(ends, end)
		name := n.catalogue.name(of)
		if tx.locks.Has(locks.Replacing.Of(name)) || tx.mode == localLog && tx.hasLocked(name) {
			first = max(first, end)
		}
		tx.mu.Unlock()
	}
	for _, end := range slices.Sorted(slices.Values(ends)) {
		if end > first {
			groups, first = append(groups, all[first:end]), end
		}
	}
	return groups
}

// isLarge reports whether a segment stays as it is, if merges have at most limit bytes.
func isLarge(rows, bytes, limit int64) bool { return rows > maxMergedRows/4 || bytes > limit/2 }

// measure returns the size of a segment. It reads only segments that seem small.
func (n *Node) measure(ctx context.Context, id string) (*segmentSize, error) {
	t, err := n.TableOf(ctx, id)
	if err != nil {
		return nil, err
	}
	defer t.Release()
	limit := n.mergeLimit()
	size := &segmentSize{rows: t.Rows(), bytes: 8 * t.Rows() * int64(len(t.Fields()))}
	if stored := t.Bytes() + t.unpackedSize(); stored > limit {
		size.bytes = stored
	}
	for col, f := range t.Fields() {
		for chunk := 0; chunk < t.Chunks() && f.Type == column.String && !isLarge(size.rows, size.bytes, limit); chunk++ {
			a, err := t.Column(ctx, chunk, col)
			if err != nil {
				return nil, err
			}
			size.bytes += int64(len(a.Data))
			for row := 0; row < a.N && a.Layout != column.Plain; row++ {
				size.bytes += int64(len(a.Value(row).Str))
			}
		}
	}
	return size, nil
}

// unpackedSize returns the memory for all packed values of a piece.
func (t *Table) unpackedSize() (size int64) {
	v := t.content.values
	if !v.InPacks() {
		return 0
	}
	for col := range t.Fields() {
		dict, _ := v.DictSize(col)
		size += dict
		for chunk := range t.Chunks() {
			size += t.UnpackedSize(chunk, col)
		}
	}
	return size
}

// nextMerge returns the neighbouring segments that should become one, or nil, and their bytes,
// which are at most limit.
func nextMerge(all []mergeInput, limit int64) (run []mergeInput, bytes int64) {
	sizes := make([]segmentSize, len(all))
	for i, s := range all {
		sizes[i] = segmentSize{s.rows, s.bytes}
	}
	if r, bytes := nextRun(sizes, limit); r.hi > r.lo {
		return all[r.lo:r.hi], bytes
	}
	return nil, 0
}

// nextRun is nextMerge for the sizes of segments or chunks.
func nextRun(all []segmentSize, limit int64) (run chunkRange, bytes int64) {
	start, rows := 0, int64(0)
	for i, s := range all {
		large := isLarge(s.rows, s.bytes, limit)
		if large || rows+s.rows > maxMergedRows || bytes+s.bytes > limit || i-start == maxMergeInputs {
			if i-start > 1 { // no later segment will join these
				return chunkRange{start, i}, bytes
			}
			start, rows, bytes = i, 0, 0
		}
		if large {
			start++
		} else {
			rows, bytes = rows+s.rows, bytes+s.bytes
		}
	}
	from := len(all)
	for bytes, rows = 0, compactionFanIn; from > start; rows *= compactionFanIn {
		before := from
		for ; from > start && all[from-1].rows < rows; from-- {
			bytes += all[from-1].bytes
		}
		if before-from >= compactionFanIn {
			return chunkRange{from, len(all)}, bytes
		}
	}
	return chunkRange{}, 0
}

// mergeSegments makes one segment of several, which follow each other among those of this node.
func (n *Node) mergeSegments(ctx context.Context, run []mergeInput, bytes int64) error {
	var merged storage.Origin
	for i, s := range run {
		ranges := s.origin.Ranges(s.entry.ID, s.rows)
		if len(merged.Rows)+len(ranges) > maxMergedRanges {
			run = run[:i]
			break
		}
		merged.Append(ranges...)
	}
	first, last := run[0].entry, run[len(run)-1].entry
	table, err := n.Table(ctx, n.nameOf(first.Of))
	if err != nil {
		return err
	}
	defer table.Release()
	size := &segmentSize{bytes: bytes}
	pieces := make([]*Table, len(run))
	for i, s := range run {
		if pieces[i], err = n.TableOf(ctx, s.entry.ID); err != nil {
			return err
		}
		defer pieces[i].Release()
		size.rows += s.rows
	}
	irregular := func(s mergeInput) bool { return isIrregular(table.state(), s.origin) }
	if !slices.Equal(table.Fields(), pieces[0].Fields()) || slices.ContainsFunc(run, irregular) {
		return ErrReplaced
	}
	w := &Writer{
		node: n, name: pieces[0].name, home: pieces[0].Home(), fields: table.Fields(), size: size, tableLeaves: table.appendedLeaves(),
		entry:         Entry{Of: first.Of, Made: last.Made, From: first.Made.Count},
		schemaVersion: schemaVersion(table.state()), columnIDs: columnIDs(table.state()), mergedRows: merged.Rows,
	}
	commit := uint64(0)
	for _, s := range run {
		w.entry.From = min(w.entry.From, cmp.Or(s.entry.From, s.entry.Made.Count)) // counts may have been reused
		commit = max(commit, storage.ParseMark(s.entry.View).Commit())
	}
	if commit > 0 && n.rewritesTables() {
		w.entry.View = storage.CommitMark(commit).String()
	}
	if err := w.begin(ctx); err != nil {
		return err
	}
	c := newCopier(ctx, w, table)
	defer c.close()
	for _, p := range pieces {
		if err := c.add(ctx, p, chunkRange{0, p.Chunks()}); err != nil {
			return err
		}
	}
	t, err := c.commit(ctx)
	if err != nil {
		return err
	}
	return t.Release()
}

const (
	compactionTimeout      = time.Minute // the limit for one merge
	finalCompactionTimeout = time.Second // the limit for the merges that are due when the node closes

	// If more than maxBacklog segments of a table wait for compaction, a commit waits for it, too:
	// at most stallStep for each further one, because a Replacement may keep compaction off.
	maxBacklog = 256
	stallStep  = 100 * time.Millisecond
)

// compactor compacts tables in the background. They take turns, with one merge each. The rows are
// safe whatever happens, so its errors do not matter: the next append tries again.
type compactor struct {
	mu     sync.Mutex
	queue  []string        // ids of tables
	ended  chan struct{}   // closed when the queue is empty; nil if no merge is running
	merged chan struct{}   // closed after the next merge; nil if nobody waits for that
	killed map[string]bool // ids of tables that get no turn, because their last one was killed
	stop   context.CancelFunc
	paused bool
	closed bool

	done, failed atomic.Int64 // turns that have rewritten rows, and that have ended with an error
}

// scheduleCompaction notes a new segment of the table with the id of, and starts to compact the
// table if it has enough of them.
func (n *Node) scheduleCompaction(of string) {
	n.mu.RLock()
	table, segments := n.tables[of], len(n.catalogue.segments.Get(of))
	n.mu.RUnlock()
	if table == nil || segments < compactionFanIn {
		n.scheduleSort(of)
		return
	}
	table.backlog.Add(1)
	n.compactor.schedule(n, of)
}

// schedule gives the table of n with the id of a turn, and starts the work.
func (t *compactor) schedule(n *Node, of string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed || t.killed[of] {
		return
	}
	t.enqueue(of)
	t.start(n)
}

// start starts the work, unless it is running or paused. t.mu must be held.
func (t *compactor) start(n *Node) {
	if t.ended == nil && !t.paused {
		ctx, stop := context.WithCancel(context.Background())
		t.ended, t.stop = make(chan struct{}), stop
		go t.run(ctx, n)
	}
}

// pause cancels the running merge, and waits for its end. The tables keep their turns.
func (t *compactor) pause() {
	t.mu.Lock()
	t.paused = true
	ended, stop := t.ended, t.stop
	t.mu.Unlock()
	if ended != nil {
		stop()
		<-ended
	}
}

// resume ends a pause.
func (t *compactor) resume(n *Node) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.paused = false
	if len(t.queue) > 0 && !t.closed {
		t.start(n)
	}
}

// enqueue gives a table a turn. t.mu must be held.
func (t *compactor) enqueue(of string) {
	if !slices.Contains(t.queue, of) {
		t.queue = append(t.queue, of)
	}
}

// run works until the queue is empty or ctx ends.
func (t *compactor) run(ctx context.Context, n *Node) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for len(t.queue) > 0 && ctx.Err() == nil {
		of, merged := t.queue[0], false
		t.queue = t.queue[1:]
		t.mu.Unlock()
		began := time.Now()
		err := task.Run(func() (err error) {
			ctx, job := n.beginJob(ctx)
			defer job.End()
			if t == &n.sorter {
				merged, err = n.sortNext(ctx, of)
			} else {
				merged, err = n.compactNext(ctx, of)
			}
			return err
		})
		t.count(merged, err)
		t.mu.Lock()
		if errors.Is(err, errKilled) && t != &n.sorter { // a sort has its sortBackoff
			t.postpone(n, of, retryPause(time.Since(began)))
		} else if merged || t.paused {
			t.enqueue(of)
		}
		if t.merged != nil {
			close(t.merged)
			t.merged = nil
		}
	}
	t.stop()
	close(t.ended)
	t.ended = nil
}

// compactNext is a turn of the compactor for the table with an id. A step that fails does not hold
// up the next, unless it was killed.
func (n *Node) compactNext(ctx context.Context, id string) (merged bool, _ error) {
	merged, first := n.compact(ctx, id)
	if errors.Is(first, errKilled) {
		return false, first
	}
	rewritten, second := n.compactLogged(ctx, id)
	if errors.Is(second, errKilled) {
		return merged, second
	}
	third := n.compactHistory(ctx, id)
	if errors.Is(third, errKilled) {
		return merged || rewritten, third
	}
	return merged || rewritten, cmp.Or(first, second, third)
}

// postpone gives a table its next turn only after a pause. t.mu must be held.
func (t *compactor) postpone(n *Node, of string, pause time.Duration) {
	if t.killed == nil {
		t.killed = map[string]bool{}
	}
	t.killed[of] = true
	t.queue = slices.DeleteFunc(t.queue, func(id string) bool { return id == of })
	time.AfterFunc(pause, func() {
		t.mu.Lock()
		delete(t.killed, of)
		t.mu.Unlock()
		t.schedule(n, of)
	})
}

// count notes the outcome of a turn. It is no failure if a statement has changed the table first.
func (t *compactor) count(merged bool, err error) {
	if merged {
		t.done.Add(1)
	}
	harmless := []error{nil, ErrReplaced, ErrConflict, ErrNoTable, ErrStaleSnapshot, context.Canceled, errKilled}
	if !slices.ContainsFunc(harmless, func(e error) bool { return errors.Is(err, e) }) {
		t.failed.Add(1)
	}
}

// stall waits while appends to the table with the id of are too far ahead of its compaction.
func (n *Node) stall(ctx context.Context, of string) {
	n.mu.RLock()
	table := n.tables[of]
	n.mu.RUnlock()
	if table == nil || table.backlog.Load() <= maxBacklog {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, time.Duration(table.backlog.Load()-maxBacklog)*stallStep)
	defer cancel()
	for t := &n.compactor; ctx.Err() == nil; {
		t.mu.Lock()
		if t.merged == nil {
			t.merged = make(chan struct{})
		}
		merged, isOff := t.merged, t.closed || t.killed[of]
		t.mu.Unlock()
		if isOff || table.backlog.Load() <= maxBacklog {
			return
		}
		select {
		case <-merged:
		case <-ctx.Done():
		}
	}
}

// close waits for the merges that are due, and ends them if that takes long. There are no further
// merges.
func (t *compactor) close() { t.closeWithin(finalCompactionTimeout) }

func (t *compactor) closeWithin(limit time.Duration) {
	t.mu.Lock()
	t.closed = true
	ended, stop := t.ended, t.stop
	t.mu.Unlock()
	if ended == nil {
		return
	}
	late := time.AfterFunc(limit, stop)
	defer late.Stop()
	<-ended
}
