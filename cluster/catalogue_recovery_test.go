package cluster

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tables/access"
)

// intsOf returns the first column of a table.
func intsOf(t testing.TB, n *Node, name string) (values []int64) {
	t.Helper()
	table, err := n.Table(context.Background(), name)
	must(t, err)
	defer table.Release()
	for chunk := range table.Chunks() {
		a, err := table.Column(context.Background(), chunk, 0)
		must(t, err)
		for i := range a.N {
			values = append(values, a.Value(i).Int)
		}
	}
	return values
}

// upTo returns the numbers from lo to before hi.
func upTo(lo, hi int64) (numbers []int64) {
	for x := lo; x < hi; x++ {
		numbers = append(numbers, x)
	}
	return numbers
}

func appendInts(t *testing.T, n *Node, values []int64) {
	for _, x := range values {
		appendInt(t, n, x)
		synctest.Wait() // for its compaction
	}
}

// withEmptyTable runs f in simulated time with two nodes on disks that have the table t.
func withEmptyTable(t *testing.T, f func(t *testing.T, m *mesh)) { withEmptyTableOn(t, 2, f) }

func withEmptyTableOn(t *testing.T, nodes int, f func(t *testing.T, m *mesh)) {
	synctest.Test(t, func(t *testing.T) {
		m := startMesh(t, nodes, 2, true)
		w, err := m.nodes[0].Create(t.Context(), "t")
		must(t, err)
		made, err := w.Commit(t.Context(), intField, make([]*column.Dict, 1))
		must(t, err)
		must(t, made.Release())
		f(t, m)
	})
}

// stop closes node i in good order.
func (m *mesh) stop(i int) {
	must(m.t, m.nodes[i].Close())
	m.nodes[i] = nil
}

// wantRecovered checks the tables of all nodes, and that nothing is left of superseded ones after a
// repair.
func (m *mesh) wantRecovered(t *testing.T, inTable, recovered []int64) {
	t.Helper()
	synctest.Wait()
	names := []string{"t", "t@recovered"}[:1+min(1, len(recovered))]
	for range 2 {
		for _, n := range m.alive() {
			if !slices.Equal(n.Tables(), names) || !slices.Equal(n.Snapshot().Recovered("t"), names[1:]) {
				t.Fatalf("tables %v, recovered %v, want %v", n.Tables(), n.Snapshot().Recovered("t"), names)
			}
			for i, want := range [][]int64{inTable, recovered}[:len(names)] {
				if got := intsOf(t, n, names[i]); !slices.Equal(got, want) {
					t.Errorf("%s has %v, want %v", names[i], got, want)
				}
			}
		}
		time.Sleep(3 * repairDelay)
	}
	for _, n := range m.alive() {
		if len(n.superseded()) > 0 {
			t.Errorf("still superseded: %+v", n.superseded())
		}
	}
}

func TestRowsThatAReplacementHasNotSeenAreRecovered(t *testing.T) {
	for _, c := range []struct {
		name                     string
		seen, late, replacements int64
		end                      func(m *mesh, i int)
	}{
		{"killed", 2, 1, 1, (*mesh).kill},
		{"stopped", 2, 1, 1, (*mesh).stop},
		{"nothing is late", 20, 0, 1, (*mesh).kill},
		{"compacted with rows that were seen", 21, 40, 1, (*mesh).kill},
		{"replaced again and again", 3, 20, 3, (*mesh).stop},
	} {
		t.Run(c.name, func(t *testing.T) {
			withEmptyTable(t, func(t *testing.T, m *mesh) {
				appendInts(t, m.nodes[1], upTo(0, c.seen))
				c.end(m, 1)
				for range c.replacements {
					replaceByItself(t, m.nodes[0], func() {})
				}
				c.end(m, 0)
				appendInts(t, m.start(1), upTo(c.seen, c.seen+c.late))
				m.start(0)
				m.wantRecovered(t, upTo(0, c.seen), upTo(c.seen, c.seen+c.late))
			})
		})
	}
}

func TestRecoveredRowsHaveTheRightsOfTheirTable(t *testing.T) {
	withEmptyTable(t, func(t *testing.T, m *mesh) {
		ctx := access.WithRights(t.Context(), access.Rights{Owner: 7})
		_, err := replaceByCopy(ctx, m.nodes[0], "t", func() {})
		must(t, err)
		m.kill(1)
		_, err = replaceByCopy(ctx, m.nodes[0], "t", func() {})
		must(t, err)
		m.kill(0)
		appendInts(t, m.start(1), upTo(0, 1))
		m.start(0)
		m.wantRecovered(t, nil, upTo(0, 1))
		if r, err := m.nodes[0].Snapshot().Rights(t.Context(), "t@recovered"); r.Owner != 7 {
			t.Errorf("got %+v, %v", r, err)
		}
	})
}

func TestLateRowsAreKnownBeforeTheyAreCopied(t *testing.T) {
	withEmptyTableOn(t, 3, func(t *testing.T, m *mesh) {
		m.stop(1)
		replaceByItself(t, m.nodes[0], func() {})
		supersession := m.nodes[0].entries()
		m.stop(0)
		m.stop(2)
		away := m.start(1)
		appendInts(t, away, upTo(0, 2))
		heard := catalogueOf(nil)
		heard.put(supersession...)
		if got := (Snapshot{nameIndex: heard.nameIndex}).Recovered("t"); got != nil {
			t.Errorf("without late rows: %v", got)
		}
		heard.put(away.entries()...)
		if got := (Snapshot{nameIndex: heard.nameIndex}).Recovered("t"); !slices.Equal(got, []string{"t@recovered"}) {
			t.Errorf("with late rows: %v", got)
		}
	})
}

func TestNothingStaysOfAReplacedTableIfAllNodesAreThere(t *testing.T) {
	withEmptyTable(t, func(t *testing.T, m *mesh) {
		appendInts(t, m.nodes[1], upTo(0, 3))
		replaceByItself(t, m.nodes[0], func() {})
		for _, n := range m.nodes {
			if live, _ := storage.SplitTombstones(n.entries()); len(live) != 1 {
				t.Errorf("entries %+v", live)
			}
		}
	})
}

// The replacement has seen a segment, but not the one before it.
func TestRowsBeforeThoseThatWereSeenAreRecovered(t *testing.T) {
	withEmptyTable(t, func(t *testing.T, m *mesh) {
		appendInts(t, m.nodes[1], upTo(0, 2))
		m.kill(1)
		n := m.nodes[0]
		n.mu.Lock()
		n.catalogue.remove(n.catalogue.pieces("t")[1])
		n.mu.Unlock()
		replaceByItself(t, n, func() {})
		m.kill(0)
		appendInts(t, m.start(1), upTo(2, 20))
		m.start(0)
		m.wantRecovered(t, upTo(1, 2), append(upTo(0, 1), upTo(2, 20)...))
	})
}

func TestOthersRecoverTheRowsOfANodeThatIsGone(t *testing.T) {
	withEmptyTable(t, func(t *testing.T, m *mesh) {
		m.nodes, m.disks = append(m.nodes, nil), append(m.disks, nil)
		m.kill(1)
		replaceByItself(t, m.nodes[0], func() {})
		m.kill(0)
		m.start(1)
		appendInts(t, m.start(2), upTo(0, 3))
		m.kill(2)
		n := m.start(0)
		time.Sleep(2 * repairDelay)
		if got := intsOf(t, n, "t@recovered"); !slices.Equal(got, upTo(0, 3)) {
			t.Errorf("recovered %v", got)
		}
	})
}

func TestAReplacementWithoutTheClusterKeepsLateRows(t *testing.T) {
	withEmptyTable(t, func(t *testing.T, m *mesh) {
		appendInts(t, m.nodes[1], upTo(0, 2))
		m.stop(0)
		appendInts(t, m.nodes[1], upTo(2, 4))
		alone, err := Open(t.Context(), Options{Dir: dataDir, FS: m.disks[0]})
		must(t, err)
		replaceByItself(t, alone, func() {})
		if got := intsOf(t, alone, "t"); !slices.Equal(got, upTo(0, 2)) || len(alone.Tables()) != 1 {
			t.Errorf("alone, t has %v beside %v", got, alone.Tables())
		}
		must(t, alone.Close())
		m.start(0)
		m.wantRecovered(t, upTo(0, 2), upTo(2, 4))
	})
}

func TestSupersededTablesWaitForLongButDoNotPileUp(t *testing.T) {
	withEmptyTableOn(t, 3, func(t *testing.T, m *mesh) {
		m.kill(1)
		for range 5 {
			replaceByItself(t, m.nodes[0], func() {})
		}
		time.Sleep(lostTime + 2*supersededTime)
		if superseded := m.nodes[0].superseded(); len(superseded) != 2 {
			t.Errorf("%d superseded tables, want the two that were made before the first supersession", len(superseded))
		}
		m.kill(0)
		m.kill(2)
		appendInts(t, m.start(1), upTo(0, 2))
		m.start(0)
		m.start(2)
		m.wantRecovered(t, nil, upTo(0, 2))
	})
}

func TestLateRowsOfAllTypesAreCopiedBesideThoseWithOtherColumns(t *testing.T) {
	onEveryBackend(t, func(t *testing.T, n *Node) {
		s := sample{seed: 1, rows: 50, chunkRows: 7, columns: len(sampleFields)}
		must(t, s.load(n, "late"))
		must(t, sample{columns: 1}.load(n, "t@recovered"))
		late, err := n.Table(t.Context(), "late")
		must(t, err)
		defer late.Release()
		done := int64(0)
		for _, skip := range []int64{10, 0} {
			must(t, n.copyLate(t.Context(), late, rowsBefore(skip), "t@recovered"))
			copied, err := n.Table(t.Context(), "t@recovered2")
			must(t, err)
			want, errWant := hashRows(t.Context(), late, skip, 50)
			got, errGot := hashRows(t.Context(), copied, done, copied.Rows())
			other, _ := hashRows(t.Context(), late, skip+1, 50)
			if done += 50 - skip; got != want || got == other || copied.Rows() != done {
				t.Errorf("after %d rows: %d rows with the hash %x, want %d with %x", skip, copied.Rows(), got, done, want)
			}
			must(t, storage.WithCleanup(errWant, errGot, copied.Release()))
		}
	})
}

// Just after a partition, the manager of a lock may still be out of reach.
func TestLateRowsAreRecoveredOnceWithoutLocksAtOtherNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, nets := startFlawed(t, true)
		nets[1].unheard.Store(true)
		for i := range 10 {
			appendNumbers(t, t.Context(), m.nodes[1], 3+i, 4+i)
		}
		nets[1].unheard.Store(false)
		late := m.nodes[1].entries()
		table, _ := m.nodes[0].entry(m.nodes[0].Snapshot().ids.Get("t"))
		must(t, m.nodes[0].announceEntries(t.Context(), append(late, m.nodes[0].supersede(t.Context(), table, nil))))
		var repairs sync.WaitGroup
		for _, n := range slices.Repeat(m.nodes, 2) {
			repairs.Go(func() { _ = n.recoverLate(t.Context(), false) }) // after an error, the next repair does it
		}
		repairs.Wait()
		time.Sleep(3 * repairDelay)
		if got := intsOf(t, m.nodes[0], "t@recovered"); !slices.Equal(got, upTo(3, 13)) {
			t.Errorf("the recovered rows are %v", got)
		}
	})
}
