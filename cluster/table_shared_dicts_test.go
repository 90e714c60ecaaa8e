package cluster

import (
	"errors"
	"sync/atomic"
	"testing"
)

// countingBudget counts the bytes that are taken. If most is not 0, it has no more.
type countingBudget struct{ used, most atomic.Int64 }

func (b *countingBudget) Grow(n int64, _ string) error {
	if most := b.most.Load(); b.used.Add(n) > most && most > 0 {
		b.used.Add(-n)
		return errors.New("there is no more memory")
	}
	return nil
}

func (b *countingBudget) Shrink(n int64) { b.used.Add(-n) }

// readKinds reads the column with a dictionary of a version of t.
func readKinds(t *testing.T, n *Node) {
	t.Helper()
	tab, err := n.Table(t.Context(), "t")
	must(t, err)
	for chunk := range tab.Chunks() {
		_, err := tab.Column(t.Context(), chunk, kindColumn)
		must(t, err)
	}
	must(t, tab.Release())
}

func TestVersionsShareCachedArrays(t *testing.T) {
	for _, dir := range []string{"", t.TempDir()} {
		budget := &countingBudget{}
		n := open(t, Options{Dir: dir, Memory: budget})
		s := sample{seed: 1, rows: 120, chunkRows: 10, columns: 2}
		first := s
		first.rows = 2 // of four kinds, so that others get new codes
		must(t, first.load(n, "t"))
		for row := first.rows; row < s.rows; row++ {
			must(t, s.append(n, "t", row, row+1))
			readKinds(t, n)
		}
		tidied(n)
		readKinds(t, n)
		must(t, s.check(n, "t"))
		// Each row has at most a code and a bit for NULL.
		if cachedBytes(n.recoded) > 3*int64(s.rows) {
			t.Errorf("%d bytes are kept for %d rows", cachedBytes(n.recoded), s.rows)
		}
		must(t, n.Drop(t.Context(), "t"))
		arrays, _ := n.recoded.Usage()
		if used := budget.used.Load(); used != 0 || arrays != 0 {
			t.Errorf("after the drop %d bytes in %d arrays are kept", used, arrays)
		}
	}
}

func TestRecodedArraysAreEvicted(t *testing.T) {
	budget := &countingBudget{}
	n := open(t, Options{Dir: t.TempDir(), Memory: budget})
	s := sample{seed: 1, rows: 2000, chunkRows: 100, columns: 2}
	first := s
	first.rows = 2
	must(t, errors.Join(first.load(n, "t"), s.append(n, "t", 2, s.rows)))
	readKinds(t, n)
	strings := budget.used.Load() - cachedBytes(n.recoded)
	for before := budget.used.Load(); n.Evict(); before = budget.used.Load() {
		if budget.used.Load() >= before {
			t.Fatalf("%d bytes are still taken", before)
		}
	}
	if used := budget.used.Load(); used != strings {
		t.Errorf("%d bytes are not spared", used-strings)
	}
	budget.most.Store(1)
	must(t, s.check(n, "t")) // without room for them
	if used := budget.used.Load(); used != strings {
		t.Errorf("%d bytes are taken", used-strings)
	}
}
