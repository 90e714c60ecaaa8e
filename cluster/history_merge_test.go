package cluster

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// compactNow does for table t what the compactor of n would.
func compactNow(t testing.TB, n *Node) {
	id := n.Snapshot().ids.Get("t")
	for {
		merged, err := n.compactLogged(t.Context(), id)
		must(t, err)
		must(t, n.compactHistory(t.Context(), id))
		if !merged {
			return
		}
	}
}

func (m *historyModel) appendRows(n *Node, rows int) {
	added := modelTable{columns: m.present.columns, rows: m.newRows(rows)}
	must(m, added.store(m.Context(), n.Append, "t", 30))
	m.present.rows = slices.Concat(m.present.rows, added.rows)
	m.versions = append(m.versions, m.present)
}

// expireRows leaves the last rows, as retention does.
func (m *historyModel) expireRows(n *Node, left int) {
	old := len(m.present.rows) - left
	m.inTx(n, func(ctx context.Context, tx *Tx) error {
		return deleteAt(ctx, tx, "t", func(at int) bool { return at < old })
	})
	m.present.rows = m.present.rows[old:]
	m.versions = append(m.versions, m.present)
}

// mergeAround merges the last chunks, and makes a version after they were opened.
func (m *historyModel) mergeAround(n *Node) {
	t, err := n.Table(m.Context(), "t")
	must(m, err)
	defer t.Release()
	run := chunkRange{m.IntN(t.Chunks()), t.Chunks()}
	m.changeRows(n)
	m.versions = append(m.versions, m.present)
	must(m, n.mergeWithVersions(m.Context(), t, newVersionMerge(t, run)))
}

func TestMergedVersionsAgreeWithAModel(t *testing.T) {
	disk := vfstest.NewDisk()
	n := openQuiet(t, disk)
	defer func() { n.Close() }()
	m := newHistoryModel(t, n)
	for range testsize.Of(2, 3, 8) {
		for range 6 {
			for range 1 + m.IntN(6) {
				m.appendRows(n, 1+m.IntN(12))
			}
			if m.IntN(3) == 0 {
				m.expireRows(n, m.IntN(len(m.present.rows)))
			} else {
				m.mergeAround(n)
			}
			m.step(n)
			compactNow(t, n)
		}
		_, err := n.mergeFormerChunks(t.Context(), n.Snapshot().ids.Get("t"))
		must(t, err)
		m.check(n)
		m.thin(n)
		n, disk = m.crash(n, disk)
	}
	m.checkAndErase(n, disk)
}

func TestChunksThatRetentionHasDeletedAreMerged(t *testing.T) {
	n := openQuiet(t, vfstest.NewDisk())
	defer n.Close()
	m := newHistoryModel(t, n)
	for range 8 {
		for range 5 {
			m.appendRows(n, 2)
		}
		m.expireRows(n, 3)
	}
	merged, err := n.mergeFormerChunks(t.Context(), n.Snapshot().ids.Get("t"))
	must(t, err)
	if pieces := len(n.livePieces()); !merged || pieces > 4 { // the first, the merged, and two present ones
		t.Errorf("%d pieces are left", pieces)
	}
	m.check(n)
	must(t, restoreVersion(t.Context(), n, n.Snapshot().Versions("t")[20]))
	m.versions = append(m.versions, m.versions[20])
	m.check(n)
}

func TestTheChunksOfScatteredUpdatesAreBundled(t *testing.T) {
	disk := vfstest.NewDisk()
	n := openQuiet(t, disk)
	defer func() { n.Close() }()
	m := newHistoryModel(t, n)
	m.expireRows(n, 12)
	for range minBundle + 20 {
		first, added := m.IntN(11), modelTable{columns: m.present.columns, rows: m.newRows(2)}
		m.inTx(n, func(ctx context.Context, tx *Tx) error {
			if err := deleteAt(ctx, tx, "t", func(at int) bool { return at == first || at == first+1 }); err != nil {
				return err
			}
			return added.store(ctx, n.Append, "t", 30)
		})
		m.present.rows = slices.Concat(m.present.rows[:first], m.present.rows[first+2:], added.rows)
		m.versions = append(m.versions, m.present)
	}
	_, err := n.mergeFormerChunks(t.Context(), n.Snapshot().ids.Get("t"))
	must(t, err)
	if pieces := len(n.livePieces()); pieces > 12+2 { // the present ones, the first, and the bundle
		t.Errorf("%d pieces are left", pieces)
	}
	must(t, restoreVersion(t.Context(), n, n.Snapshot().Versions("t")[100]))
	m.present = m.versions[100]
	m.versions = append(m.versions, m.present)
	m.expireRows(n, 7)
	must(t, n.Vacuum(t.Context(), "t"))
	n, disk = m.crash(n, disk)
	m.checkAndErase(n, disk)
}

func TestFilesAndLogDoNotGrowWithCommits(t *testing.T) {
	versions := compactHistoryEvery * testsize.Of(1, 2, 12)
	for _, window := range []int{0, 10, 100} { // the rows that retention leaves
		ctx, disk := t.Context(), vfstest.NewDisk()
		n := openQuiet(t, disk)
		defer n.Close()
		createNumbersWithHistory(t, ctx, n, 1)
		first, end := 0, 1
		for version := 2; version <= versions; version++ {
			if old := end - window - first; window > 0 && old >= 10 {
				deleteAndCommit(t, n, func(at int) bool { return at < old })
				first += old
			} else {
				appendNumbers(t, ctx, n, end, end+1)
				end++
			}
			compactNow(t, n)
		}
		wantNumbers(t, ctx, n, end, func(i int64) bool { return i < int64(first) })
		files, bytes := len(disk.Files(dataDir)), len(n.backend.State().Encode())
		chunks := len(n.logged(n.Snapshot().ids.Get("t")).Chunks)
		kept := min(versions, maxVersions+compactHistoryEvery)
		if files > 5*compactionFanIn || chunks > 3*compactionFanIn || bytes > 150*kept {
			t.Errorf("window %d: %d files, %d chunks, and %d bytes in the log", window, files, chunks, bytes)
		}
	}
}

func TestNodesAgreeOnMergedVersions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1, 3, 2)
		m := newHistoryModel(t, w.hosts[0].node)
		for i := range 2 * compactionFanIn {
			n := w.hosts[i%3].node
			must(t, n.CatchUp(t.Context()))
			m.appendRows(n, 2)
			synctest.Wait()
			if i == 5 {
				m.check(n) // the node caches the states from before the merge
			}
		}
		w.heal()
		for _, host := range w.hosts {
			m.check(host.node)
			if pieces := len(host.node.livePieces()); pieces > compactionFanIn+2 {
				t.Errorf("%d pieces are left", pieces)
			}
		}
	})
}
