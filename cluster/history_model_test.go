package cluster

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/internal/tables/timetravel"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// withHistory returns Node.Create for tables with a history.
func withHistory(n *Node) func(context.Context, string) (*Writer, error) {
	return func(ctx context.Context, name string) (*Writer, error) {
		return n.CreateWith(ctx, name, TableOptions{History: "7 days"})
	}
}

func createNumbersWithHistory(t *testing.T, ctx context.Context, n *Node, hi int) {
	t.Helper()
	w, err := withHistory(n)(ctx, "t")
	must(t, err)
	writeNumbers(t, ctx, w, 0, hi)
}

// restoreVersion restores a version as table t.
func restoreVersion(ctx context.Context, n *Node, v timetravel.Version) error {
	return txStep("", func(ctx context.Context, n *Node, tx *Tx) error {
		t, _, err := n.SnapshotOf(ctx).TableAt(ctx, v)
		if err != nil {
			return err
		}
		defer t.Release()
		return tx.Restore(ctx, v, "t", t.Schema())
	}).run(ctx, n)
}

// historyModel has what each version of the name t should be.
type historyModel struct {
	*testing.T
	*rand.Rand
	counter  int
	present  modelTable
	versions []modelTable // from version 1 on
	removed  map[uint64]bool
}

func newHistoryModel(t *testing.T, n *Node) *historyModel {
	m := &historyModel{T: t, Rand: rand.New(rand.NewPCG(1, 1)), counter: 10, removed: map[uint64]bool{}}
	m.create(t.Context(), withHistory(n), "t")
	m.versions = append(m.versions, m.present)
	return m
}

func (m *historyModel) newRows(n int) (rows []int) {
	for range n {
		m.counter++
		rows = append(rows, m.counter)
	}
	return rows
}

func (m *historyModel) create(ctx context.Context, begin func(context.Context, string) (*Writer, error), name string) {
	m.present = modelTable{columns: []int{0, 1, 2, 3, 4, 5, 6, 7}, rows: m.newRows(20 + m.IntN(60))}
	must(m, m.present.store(ctx, begin, name, 30))
}

func (m *historyModel) inTx(n *Node, f func(context.Context, *Tx) error) {
	must(m, txStep("", func(ctx context.Context, _ *Node, tx *Tx) error { return f(ctx, tx) }).run(m.Context(), n))
}

// step makes one more version, at times while a compaction runs.
func (m *historyModel) step(n *Node) {
	must(m, n.CatchUp(m.Context()))
	if m.IntN(5) == 0 && len(m.present.rows) > 0 {
		defer m.startCompaction(n)()
	}
	if m.IntN(5) == 0 {
		m.changeTable(n)
	} else {
		m.changeRows(n)
	}
	m.versions = append(m.versions, m.present)
}

func (m *historyModel) startCompaction(n *Node) (commit func()) {
	release, err := n.lockAtLeader(m.Context(), locks.Rewriting.Of(n.Snapshot().ids.Get("t")))
	must(m, err)
	t, err := n.Table(m.Context(), "t")
	must(m, err)
	r, err := rewriteChunks(m.Context(), t, []chunkRange{{m.IntN(t.Chunks()), t.Chunks()}}, false)
	must(m, err)
	return func() {
		defer release()
		must(m, errors.Join(n.commitRewritten(m.Context(), t, r), r.piece.Release(), t.Release()))
	}
}

func (m *historyModel) changeRows(n *Node) {
	p := &m.present
	switch action := m.IntN(8); {
	case action < 2 && len(p.rows) > 0:
		lo, step := m.IntN(len(p.rows)), 1+m.IntN(9)
		match := func(at int) bool { return at >= lo && (at-lo)%step == 0 }
		m.inTx(n, func(ctx context.Context, tx *Tx) error { return deleteAt(ctx, tx, "t", match) })
		at := -1
		p.rows = slices.DeleteFunc(slices.Clone(p.rows), func(int) bool { at++; return match(at) })
	case action < 5 && m.patch(n):
	case action == 5:
		p.columns = append(slices.Clone(p.columns[m.IntN(2):]), m.newRows(1)...)
		m.inTx(n, func(ctx context.Context, tx *Tx) error { return alterColumns(ctx, tx, "t", p.columns) })
	default:
		added := modelTable{columns: p.columns, rows: m.newRows(1 + m.IntN(40))}
		must(m, added.store(m.Context(), n.Append, "t", 30))
		p.rows = slices.Concat(p.rows, added.rows)
	}
}

func (m *historyModel) patch(n *Node) bool {
	err := m.present.commitPatch(m.Context(), n, m.IntN(3), m.newRows(1)[0])
	if !errors.Is(err, errNoPatch) {
		must(m, err)
	}
	return err == nil
}

func (m *historyModel) changeTable(n *Node) {
	ctx := m.Context()
	switch m.IntN(9) {
	case 0:
		m.create(ctx, n.Replace, "t")
	case 1:
		must(m, n.Drop(ctx, "t"))
		m.create(ctx, withHistory(n), "t")
	case 2:
		m.create(ctx, n.Create, "new")
		m.inTx(n, func(ctx context.Context, _ *Tx) error {
			return errors.Join(n.Rename(ctx, "t", "old"), n.Rename(ctx, "new", "t"), n.Drop(ctx, "old"))
		})
	case 3:
		must(m, n.Drop(ctx, "t"))
		fallthrough
	default:
		all := n.Snapshot().Versions("t")
		v := all[max(m.IntN(len(all)), len(all)-1-m.IntN(20))]
		must(m, restoreVersion(ctx, n, v))
		m.present = m.versions[v.Number-1]
	}
}

// thin removes some versions of the present table.
func (m *historyModel) thin(n *Node) {
	state := n.logged(n.Snapshot().ids.Get("t"))
	surplus := map[uint64]bool{}
	for age, v := range slices.Collect(state.History.Versions) {
		if age%9 == 3 || age%9 >= 7 {
			surplus[v.Number], m.removed[v.Number] = true, true
		}
	}
	thinned, err := state.Thinned(surplus)
	must(m, err)
	must(m, n.trimHistory(m.Context(), state.ID, func(h *storage.History) *storage.History {
		return h.ThinnedLike(state.History, thinned)
	}))
}

// check compares all versions, and returns the number of those with patches.
func (m *historyModel) check(n *Node) (patched int) {
	must(m, n.CatchUp(m.Context()))
	tx := n.Begin() // its snapshot outlasts compaction
	defer tx.Rollback()
	all := tx.snapshot().Versions("t")
	if want := len(m.versions) - len(m.removed); len(all) != want {
		m.Fatalf("%d versions, want %d", len(all), want)
	}
	for _, v := range all {
		t, _, err := tx.snapshot().TableAt(m.Context(), v)
		must(m, err)
		if (storage.Edit{New: t.state()}).HasPatches() {
			patched++
		}
		found, err := all.Find(timetravel.Point{Time: &v.Time})
		if found != v || v.Rows != t.Rows() {
			err = fmt.Errorf("it has %d rows, and its time finds %+v", t.Rows(), found)
		}
		if err = errors.Join(err, m.versions[v.Number-1].compare(m.Context(), t), t.Release()); err != nil {
			m.Fatalf("%+v: %v", v, err)
		}
	}
	return patched
}

// crash cuts the power of n, and opens what is left on its disk.
func (m *historyModel) crash(n *Node, disk *vfstest.Disk) (*Node, *vfstest.Disk) {
	disk = disk.Crash(vfstest.Forget, m.Rand)
	n.Close()
	return openQuiet(m.T, disk), disk
}

// checkAndErase compares all versions, and checks that no file outlasts them.
func (m *historyModel) checkAndErase(n *Node, disk *vfstest.Disk) {
	m.check(n)
	eraseVersions(m.T, n)
	must(m, wantNoLeftovers(n, disk))
}

// eraseVersions removes all earlier versions, and checks that only the pieces of table t stay.
func eraseVersions(t *testing.T, n *Node) {
	for name := range n.Logged() {
		must(t, n.ExpireVersions(t.Context(), name, time.Now().Add(time.Hour)))
	}
	n.mu.RLock()
	defer n.mu.RUnlock()
	if state, _ := n.catalogue.version("t"); len(n.pieces) != len(piecesOf(state)) {
		t.Errorf("%d pieces are live, and the table has %d", len(n.pieces), len(piecesOf(state)))
	}
}

func TestVersionsAgreeWithAModel(t *testing.T) {
	disk := vfstest.NewDisk()
	n := openQuiet(t, disk)
	defer func() { n.Close() }()
	m := newHistoryModel(t, n)
	for range testsize.Of(2, 3, 20) {
		n.backend.(*storage.Directory).LogSize = 8 << 10
		for range 25 {
			m.step(n)
		}
		m.thin(n)
		must(t, n.Vacuum(t.Context(), "t"))
		m.check(n)
		n, disk = m.crash(n, disk)
	}
	if m.check(n) < 2 || len(m.removed) == 0 {
		t.Error("the test has reached no earlier version with patches, or no gap")
	}
	m.check(open(t, Options{Dir: dataDir, FS: disk, ReadOnly: true}))
	eraseVersions(t, n)
	must(t, wantNoLeftovers(n, disk))
}

func TestVersionsOutliveKillsAndAllThreeDisks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1, 3, 2)
		m := newHistoryModel(t, w.hosts[0].node)
		for _, killed := range w.hosts {
			for range testsize.Of(4, 5, 170) {
				m.step(w.hosts[m.IntN(3)].node)
			}
			m.thin(killed.node)
			killed.crash()
			must(t, killed.start())
			w.settled(5 * time.Minute)
		}
		for _, lost := range w.hosts {
			lost.restartWith(vfstest.NewDisk())
			w.heal()
		}
		for _, host := range w.hosts {
			if m.check(host.node) < 2 {
				t.Error("the test has reached no earlier version with patches")
			}
		}
		eraseVersions(t, w.hosts[1].node)
	})
}
