package cluster

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// grow loads the first rows of a sample as a table, and appends the others in random pieces.
func (s sample) grow(n *Node, name string, r *rand.Rand, pieces int) error {
	cuts := make([]int, pieces)
	for i := range cuts {
		cuts[i] = r.IntN(s.rows + 1)
	}
	slices.Sort(cuts)
	first := s
	first.rows = cuts[0]
	if err := first.load(n, name); err != nil {
		return err
	}
	for i, lo := range cuts {
		hi := s.rows
		if i+1 < len(cuts) {
			hi = cuts[i+1]
		}
		if err := s.append(n, name, lo, hi); err != nil {
			return err
		}
	}
	return nil
}

func TestTableWithSegmentsIsTheSameAsOneMadeAtOnce(t *testing.T) {
	onEveryBackend(t, func(t *testing.T, n *Node) {
		r := rand.New(rand.NewPCG(1, 2))
		for i := range 8 {
			s, name := sample{seed: int64(i), rows: 300, chunkRows: 7}, fmt.Sprint("t", i)
			must(t, s.grow(n, name, r, 1+r.IntN(6)))
			must(t, s.check(n, name))
			tab, err := n.Table(t.Context(), name)
			must(t, err)
			d, err := tab.Dict(t.Context(), kindColumn)
			must(t, err)
			for chunk := range tab.Chunks() {
				a, err := tab.Column(t.Context(), chunk, kindColumn)
				must(t, err)
				if storage.IsCoded(a.Layout) && a.Dict != d {
					t.Fatalf("chunk %d has another dictionary", chunk)
				}
			}
			again, err := n.TableOf(t.Context(), tab.ID())
			must(t, err)
			must(t, n.Drop(t.Context(), name))
			for _, held := range []*Table{tab, again} {
				copied, err := held.Acquire()
				must(t, err)
				must(t, held.Release())
				must(t, s.compare(copied))
				must(t, copied.Release())
			}
		}
		if len(n.Tables()) > 0 || len(n.tables) > 0 || len(n.entries()) > 0 {
			t.Errorf("after all drops there are %v, %v", n.tables, n.entries())
		}
	})
}

func TestVersionOfATableStaysTheSame(t *testing.T) {
	onEveryBackend(t, func(t *testing.T, n *Node) {
		s := sample{seed: 1, rows: 100, chunkRows: 10}
		part := s
		part.rows = 40
		must(t, part.load(n, "t"))
		old, err := n.Table(t.Context(), "t")
		must(t, err)
		must(t, s.append(n, "t", 40, 70))
		middle, err := n.Table(t.Context(), "t")
		must(t, err)
		must(t, s.append(n, "t", 70, 100))
		must(t, s.check(n, "t"))
		must(t, part.compare(old))
		part.rows = 70
		must(t, part.compare(middle))
		must(t, errors.Join(old.Release(), middle.Release()))
		must(t, n.Rename(t.Context(), "t", "u"))
		must(t, s.check(n, "u"))
	})
}

func TestAppendRefusesWhatDoesNotFit(t *testing.T) {
	onEveryBackend(t, func(t *testing.T, n *Node) {
		_, err := n.Append(t.Context(), "t")
		wantErr(t, err, ErrNoTable)
		must(t, small.load(n, "t"))
		w, err := n.Append(t.Context(), "t")
		must(t, err)
		must(t, w.Write(t.Context(), 0, []*column.Array{ints(1)}))
		if _, err := w.Commit(t.Context(), intField, make([]*column.Dict, 1)); err == nil {
			t.Error("rows with other columns were appended")
		}
		w, err = n.Append(t.Context(), "t")
		must(t, err)
		must(t, n.Drop(t.Context(), "t"))
		must(t, small.load(n, "t")) // another table of the same name
		chunks, dicts := small.arrays()
		must(t, w.Write(t.Context(), 0, chunks[0]))
		_, err = w.Commit(t.Context(), sampleFields, dicts)
		wantErr(t, err, ErrNoTable)
		must(t, small.check(n, "t"))
	})
}

func TestSeveralNodesAppendAtTheSameTime(t *testing.T) {
	eachMesh(t, func(t *testing.T, m *mesh) {
		must(t, sample{seed: 1, rows: 0, chunkRows: 1}.load(m.nodes[0], "t"))
		const appends = 5
		var all sync.WaitGroup
		for i, n := range m.alive() {
			all.Go(func() {
				for k := range appends {
					if err := (sample{seed: int64(i*appends + k + 2), rows: 3, chunkRows: 2}).append(n, "t", 0, 3); err != nil {
						t.Error(err)
					}
				}
			})
		}
		all.Wait()
		var first string
		for _, n := range m.alive() {
			tab, err := n.Table(t.Context(), "t")
			must(t, err)
			if first == "" {
				first = tab.ID()
			}
			if want := int64(3 * appends * len(m.alive())); tab.Rows() != want || tab.ID() != first {
				t.Errorf("%d rows of %d in version %s; another node has %s", tab.Rows(), want, tab.ID(), first)
			}
			holders, err := tab.Holders(t.Context())
			must(t, err)
			for chunk := range tab.Chunks() {
				_, err := tab.Column(t.Context(), chunk, kindColumn)
				must(t, err)
				if len(holders[chunk]) == 0 || (holders[chunk][0].ID == n.ID()) != tab.Has(chunk) {
					t.Errorf("chunk %d is on %v", chunk, holders[chunk])
				}
			}
			must(t, tab.Release())
		}
		must(t, m.alive()[0].Drop(t.Context(), "t"))
		for _, n := range m.alive() {
			if e := n.entries(); len(e) != 1 || !e[0].Dropped {
				t.Errorf("after the drop there are %v", e)
			}
		}
	})
}

// tidied waits until the node merges no segments.
func tidied(n *Node) {
	n.compactor.mu.Lock()
	ended := n.compactor.ended
	n.compactor.mu.Unlock()
	if ended != nil {
		<-ended
	}
}

func TestSmallSegmentsAreMerged(t *testing.T) {
	onEveryBackend(t, func(t *testing.T, n *Node) {
		s := sample{seed: 1, rows: testsize.Of(70, 280, 700), chunkRows: 10}
		first := s
		first.rows = 5
		must(t, first.load(n, "t"))
		old, err := n.Table(t.Context(), "t")
		must(t, err)
		for i := first.rows; i < s.rows; i++ {
			must(t, s.append(n, "t", i, i+1))
		}
		must(t, s.check(n, "t"))
		tidied(n)
		n.scheduleCompaction(old.ID()) // what came while the last merge ended
		tidied(n)
		must(t, s.check(n, "t"))
		must(t, first.compare(old))
		must(t, old.Release())
		tab, err := n.Table(t.Context(), "t")
		must(t, err)
		if tab.Chunks() > 3*compactionFanIn || len(n.tables) != len(tab.version.pieces) {
			t.Errorf("%d chunks, %d tables", tab.Chunks(), len(n.tables))
		}
		must(t, tab.Release())
	})
}

// A merge must neither lose rows nor show them twice, whenever the process dies.
func TestCrashWhileSegmentsAreMerged(t *testing.T) {
	s := sample{seed: 1, rows: compactionFanIn + 1, chunkRows: 1, columns: 2}
	first := s
	first.rows = 1
	for change, done := 0, false; !done; change += testsize.Of(5, 1, 1) {
		disk := vfstest.NewDisk()
		n, err := openDisk(disk)
		must(t, err)
		must(t, first.load(n, "t"))
		for i := first.rows; i < s.rows-1; i++ {
			must(t, s.append(n, "t", i, i+1))
		}
		died := dieAt(disk, change)
		err = s.append(n, "t", s.rows-1, s.rows)
		tidied(n)
		done = !died()
		disk.Fail(nil)
		_ = n.Close()
		n, err2 := openDisk(disk.Crash(vfstest.Some, rand.New(rand.NewPCG(uint64(change), 1))))
		must(t, err2)
		less := s
		less.rows--
		if after := s.check(n, "t"); after != nil && (err == nil || less.check(n, "t") != nil) {
			t.Fatalf("after a crash at change %d, where append returned %v: %v", change, err, after)
		}
		must(t, n.Close())
	}
}

func TestNodesMergeTheirOwnSegments(t *testing.T) {
	someMeshes(t, testsize.Of(15, 5, 1), func(t *testing.T, m *mesh) {
		must(t, sample{seed: 1, rows: 0, chunkRows: 1, columns: 1}.load(m.nodes[0], "t"))
		const appends = 2*compactionFanIn + 3
		var all sync.WaitGroup
		for i, n := range m.alive() {
			all.Go(func() {
				for k := range appends {
					before, err := n.Table(t.Context(), "t")
					if err == nil {
						err = errors.Join(sample{seed: int64(i), rows: appends, chunkRows: 1, columns: 1}.append(n, "t", k, k+1), before.Release())
					}
					if err != nil {
						t.Error(err)
					}
					tidied(n)
				}
			})
		}
		all.Wait()
		for _, n := range m.alive() {
			tab, err := n.Table(t.Context(), "t")
			must(t, err)
			if want := int64(appends * len(m.alive())); tab.Rows() != want || tab.Chunks() > 6*len(m.alive()) {
				t.Errorf("%d rows of %d in %d chunks", tab.Rows(), want, tab.Chunks())
			}
			must(t, tab.Release())
		}
	})
}

func TestReplacedTable(t *testing.T) {
	for _, nodes := range [][]*Node{{open(t, Options{})}, {open(t, Options{Dir: t.TempDir()})}, startMesh(t, 3, 2, true).nodes} {
		n, other := nodes[0], nodes[len(nodes)-1]
		for i := range 5 {
			s := sample{seed: int64(i), rows: 20 + i, chunkRows: 3}
			old, had := n.Table(t.Context(), "t")
			w, err := n.Replace(t.Context(), "t")
			must(t, err)
			must(t, s.write(t.Context(), w, 0, 10))
			must(t, s.append(other, "t", 10, s.rows))
			for _, n := range nodes {
				must(t, s.check(n, "t"))
				if names := n.Tables(); len(names) != 1 {
					t.Errorf("the tables are %v", names)
				}
			}
			if had == nil {
				before := sample{seed: int64(i - 1), rows: 19 + i, chunkRows: 3}
				must(t, errors.Join(before.compare(old), old.Release()))
			}
		}
		must(t, n.Drop(t.Context(), "t"))
		for _, n := range nodes {
			if names := n.Tables(); len(names) > 0 {
				t.Errorf("after the drop there are %v", names)
			}
		}
	}
}

func TestCrashWhileATableIsReplaced(t *testing.T) {
	s, next := sample{seed: 1, rows: 5, chunkRows: 2}, sample{seed: 2, rows: 6, chunkRows: 2}
	for change, done := 0, false; !done; change++ {
		disk := vfstest.NewDisk()
		n, err := openDisk(disk)
		must(t, err)
		first := s
		first.rows = 3
		must(t, errors.Join(first.load(n, "t"), s.append(n, "t", 3, 5)))
		died := dieAt(disk, change)
		w, err := n.Replace(t.Context(), "t")
		if err == nil {
			err = next.write(t.Context(), w, 0, next.rows)
		}
		done = !died()
		disk.Fail(nil)
		_ = n.Close()
		n, err2 := openDisk(disk.Crash(vfstest.Some, rand.New(rand.NewPCG(uint64(change), 1))))
		must(t, err2)
		if after := next.check(n, "t"); after != nil && (err == nil || s.check(n, "t") != nil) || len(n.Tables()) != 1 {
			t.Fatalf("after a crash at change %d, where the new table returned %v: %v, %v", change, err, after, n.Tables())
		}
		must(t, n.Close())
	}
}
