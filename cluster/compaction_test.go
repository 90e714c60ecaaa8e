package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/column"
)

// segmentCount returns the number of segments of a table, once compaction has ended.
func segmentCount(n *Node, name string) int {
	tidied(n)
	return len(n.Snapshot().pieces(name)) - 1
}

// singleRows makes a table of no rows, and returns a function that appends rows one by one.
func singleRows(t *testing.T, n *Node, name string) (s *sample, insert func(rows int)) {
	s = &sample{seed: 1, chunkRows: 1, columns: 2}
	must(t, s.load(n, name))
	return s, func(rows int) {
		for range rows {
			must(t, s.append(n, name, s.rows, s.rows+1))
			s.rows++
		}
	}
}

func TestQueryOfAnotherNodeKeepsTheSegmentsThatItHolds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := startMesh(t, 2, 1, true)
		s, insert := singleRows(t, m.nodes[0], "t")
		insert(compactionFanIn - 1)
		old := *s
		held, err := m.nodes[1].Table(t.Context(), "t")
		must(t, err)
		insert(1)
		synctest.Wait()
		for m.nodes[1].evictRetained() { // it holds them anyway
		}
		// A collection spares what a node may still open. So the other node must not fall behind by more
		// than one merge, however the goroutines are scheduled.
		for range 3 * collectEvery {
			insert(1)
			synctest.Wait()
		}
		if kept := len(m.nodes[0].prepared); kept >= collectEvery+compactionFanIn {
			t.Errorf("%d merged segments are kept", kept)
		}
		must(t, m.nodes[0].collect())
		if kept := len(m.nodes[0].prepared); kept != old.rows {
			t.Errorf("%d merged segments are kept after a collection, and the query holds %d", kept, old.rows)
		}
		must(t, errors.Join(old.compare(held), held.Release()))
	})
}

// olderRelease is a network whose other nodes do not know kindInUse.
type olderRelease struct{ Network }

func (o olderRelease) Call(ctx context.Context, node, kind string, request []byte) ([]byte, error) {
	if kind == kindInUse {
		return nil, errUnknownRequest(kind)
	}
	return o.Network.Call(ctx, node, kind, request)
}

func TestSegmentsStayForANodeThatCannotSayWhatItUses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := startMesh(t, 2, 1, false)
		synctest.Wait()
		net := m.nodes[0].net
		m.view(0).Network = olderRelease{net}
		_, insert := singleRows(t, m.nodes[0], "t")
		insert(2 * collectEvery)
		synctest.Wait()
		if kept := len(m.nodes[0].prepared); kept < 2*collectEvery-compactionFanIn {
			t.Errorf("only %d merged segments are kept", kept)
		}
	})
}

func TestTablesThatAreReplacedInALoopDoNotPileUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, s := startMesh(t, 1, 1, true).nodes[0], sample{seed: 1, rows: 1, chunkRows: 1, columns: 1}
		for range 3 * collectEvery {
			w, err := n.Replace(t.Context(), "t")
			must(t, err)
			must(t, s.write(t.Context(), w, 0, 1))
			synctest.Wait()
		}
		if kept := len(n.prepared); kept > collectEvery+1 {
			t.Errorf("%d replaced tables are kept", kept)
		}
	})
}

func TestInsertsStallWhileCompactionLags(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := open(t, Options{})
		s, insert := singleRows(t, n, "t")
		r, err := n.Replacing(t.Context(), "t") // keeps compaction off
		must(t, err)
		for end := time.Now().Add(retentionTime); time.Now().Before(end) && s.rows <= 2*maxBacklog; {
			insert(1)
		}
		if s.rows > 2*maxBacklog {
			t.Errorf("%d segments wait", s.rows)
		}
		r.End()
		insert(1)
		synctest.Wait()
		before := time.Now()
		insert(1)
		if segmentCount(n, "t") >= compactionFanIn || time.Now() != before {
			t.Errorf("afterwards there are %d segments, and an insert waits %v", segmentCount(n, "t"), time.Since(before))
		}
		must(t, s.check(n, "t"))
	})
}

func TestManyTablesAreCompactedAndHaveFewMappings(t *testing.T) {
	disk := vfstest.NewDisk()
	n := open(t, Options{Dir: dataDir, FS: disk})
	var samples []*sample
	var inserts []func(int)
	for i := range 12 {
		s, insert := singleRows(t, n, fmt.Sprint("t", i))
		insert(compactionFanIn - 1)
		must(t, s.check(n, fmt.Sprint("t", i)))
		samples, inserts = append(samples, s), append(inserts, insert)
	}
	if mappings, _ := disk.Open(); mappings > storage.MappingThreshold {
		t.Errorf("%d mappings", mappings)
	}
	last, err := n.Table(t.Context(), "t11")
	must(t, err)
	copied := last.pieces()[1].content.values.(*storage.DirectoryValues)
	must(t, disk.Edit(copied.Packs()[0].Name, func(b []byte) []byte { b[40]++; return b }))
	wantErr(t, copied.Verify(func(int64) error { return nil }), ErrCorrupt)
	must(t, last.Release())
	for _, insert := range inserts {
		insert(1)
	}
	for i, s := range samples {
		if count := segmentCount(n, fmt.Sprint("t", i)); count != 1 {
			t.Errorf("table %d has %d segments", i, count)
		}
		must(t, s.check(n, fmt.Sprint("t", i)))
	}
}

// peakBudget has a limit, and notes the most that compaction has asked for at once.
type peakBudget struct {
	noLimit
	limit int64
	peak  atomic.Int64
	ask   func(n int64) error // may be nil
}

func (b *peakBudget) Limit() int64 { return b.limit }

func (b *peakBudget) Grow(n int64, what string) error {
	if !strings.Contains(what, "compaction") {
		return nil
	}
	if b.ask != nil {
		if err := b.ask(n); err != nil {
			return err
		}
	}
	b.peak.Store(max(n, b.peak.Load()))
	return nil
}

func TestCompactionKeepsToTheBudget(t *testing.T) {
	const limit, length = 1 << 20, 1000
	refuse := func(n int64) error {
		if n > limit/8 {
			return errors.New("others have the memory")
		}
		return nil
	}
	// A dictionary has a repeated string once, but a builder may need it for each row.
	for name, c := range map[string]struct {
		rows   int
		merged bool
		ask    func(int64) error
	}{"small": {10, true, nil}, "too large": {40, false, nil}, "crowded": {10, true, refuse}} {
		budget := &peakBudget{limit: limit, ask: c.ask}
		n, fields := open(t, Options{Dir: dataDir, FS: vfstest.NewDisk(), Memory: budget}), sampleFields[1:2]
		must(t, commitStrings(t, n.Create, fields, nil))
		for i := range 32 {
			must(t, commitStrings(t, n.Append, fields, slices.Repeat([]string{fmt.Sprintf("%*d", length, i)}, c.rows)))
			tidied(n)
		}
		if merged := segmentCount(n, "t") < compactionFanIn+2; merged != c.merged || budget.peak.Load() > limit/4 {
			t.Errorf("%s: %d segments, after merges of %d bytes", name, segmentCount(n, "t"), budget.peak.Load())
		}
	}
}

func commitStrings(t *testing.T, begin func(context.Context, string) (*Writer, error), fields []column.Field, values []string) error {
	w, err := begin(t.Context(), "t")
	must(t, err)
	a := column.FromStrings(values, nil)
	must(t, w.Write(t.Context(), 0, []*column.Array{a}))
	tab, err := w.Commit(t.Context(), fields, []*column.Dict{a.Dict})
	must(t, err)
	return tab.Release()
}

func TestAPanicInCompactionEndsOnlyThatMerge(t *testing.T) {
	var panicked atomic.Bool
	n := open(t, Options{Memory: &peakBudget{limit: 1 << 30, ask: func(int64) error {
		if !panicked.Swap(true) {
			panic(column.ErrTooMuchText)
		}
		return nil
	}}})
	s, insert := singleRows(t, n, "t")
	insert(compactionFanIn)
	tidied(n)
	insert(1)
	if segmentCount(n, "t") != 1 || !panicked.Load() {
		t.Errorf("%d segments", segmentCount(n, "t"))
	}
	must(t, s.check(n, "t"))
}

func TestNextMergeLeavesNoRunOfSmallSegmentsBehind(t *testing.T) {
	for _, c := range []struct {
		rows     []int64
		from, to int
	}{
		{slices.Repeat([]int64{1}, 15), 0, 0},
		{append([]int64{300}, slices.Repeat([]int64{1}, 16)...), 1, 17},
		{[]int64{maxMergedRows, 1, 1, 1, maxMergedRows, 1}, 1, 4},
		{slices.Repeat([]int64{10_000}, 16), 0, 13},
		{slices.Repeat([]int64{maxMergedRows / 2}, 16), 0, 0},
		{slices.Repeat([]int64{1}, 2*maxMergeInputs), 0, maxMergeInputs},
	} {
		all := make([]mergeInput, len(c.rows))
		for i, rows := range c.rows {
			all[i].rows = rows
		}
		if run, _ := nextMerge(all, maxMergedBytes); len(run) != c.to-c.from || run != nil && &run[0] != &all[c.from] {
			t.Errorf("%d segments of %v are merged, not those from %d to %d", len(run), c.rows[:6], c.from, c.to)
		}
	}
}
