package cluster

import (
	"context"
	"errors"
	"sync"
	"testing"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
)

// replaceByItself puts a table of the same rows in the place of t, and returns whether it had to
// retry. during runs when the rows were read.
func replaceByItself(t *testing.T, n *Node, during func()) (again bool) {
	t.Helper()
	again, err := replaceByCopy(t.Context(), n, "t", during)
	must(t, err)
	return again
}

// replaceByCopy is replaceByItself for any table with one column.
func replaceByCopy(ctx context.Context, n *Node, name string, during func()) (again bool, err error) {
	r, err := n.Replacing(ctx, name)
	if err != nil {
		return false, err
	}
	defer r.End()
	w, err := r.Create(ctx)
	if err != nil {
		return false, err
	}
	defer w.Abort()
	old, err := n.Table(ctx, name)
	if err != nil {
		return false, err
	}
	defer old.Release()
	r.Read(old)
	next := 0
	add := func(from *Table) error {
		for chunk := range from.Chunks() {
			a, err := from.Column(ctx, chunk, 0)
			if err == nil {
				err = w.Write(ctx, next, []*column.Array{a})
			}
			if err != nil {
				return err
			}
			next++
		}
		return nil
	}
	if err := add(old); err != nil {
		return false, err
	}
	during()
	for _, hold := range []bool{false, true} {
		if hold {
			if err := r.Hold(ctx); err != nil {
				return false, err
			}
		}
		more, err := r.Later(ctx)
		if errors.Is(err, ErrReplaced) {
			return true, nil
		}
		if more != nil {
			err = storage.WithCleanup(add(more), more.Release())
		}
		if err != nil {
			return false, err
		}
	}
	made, err := w.Commit(ctx, old.Fields(), make([]*column.Dict, 1))
	if err != nil {
		return false, err
	}
	return false, made.Release()
}

func appendInt(t *testing.T, n *Node, x int64) {
	for {
		w, err := n.Append(t.Context(), "t")
		must(t, err)
		must(t, w.Write(t.Context(), 0, []*column.Array{ints(x)}))
		made, err := w.Commit(t.Context(), intField, make([]*column.Dict, 1))
		if errors.Is(err, ErrReplaced) {
			continue
		}
		must(t, err)
		must(t, made.Release())
		return
	}
}

// sumOf returns the number of rows of t and their sum.
func sumOf(t *testing.T, n *Node) (rows, sum int64) {
	tab, err := n.Table(t.Context(), "t")
	must(t, err)
	for chunk := range tab.Chunks() {
		a, err := tab.Column(t.Context(), chunk, 0)
		must(t, err)
		for i := range a.N {
			sum += a.Value(i).Int
		}
	}
	rows = tab.Rows()
	must(t, tab.Release())
	return rows, sum
}

func TestAReplacementKeepsWhatOthersAppend(t *testing.T) {
	for _, nodes := range [][]*Node{{open(t, Options{})}, {open(t, Options{Dir: t.TempDir()})}, startMesh(t, 3, 2, false).nodes} {
		n := nodes[0]
		w, err := n.Create(t.Context(), "t")
		must(t, err)
		made, err := w.Commit(t.Context(), intField, make([]*column.Dict, 1))
		must(t, errors.Join(err, made.Release()))
		const appends = 40
		var all sync.WaitGroup
		for _, n := range nodes {
			for range 2 {
				all.Go(func() {
					for x := range appends {
						appendInt(t, n, int64(x))
					}
				})
			}
		}
		for range 5 {
			replaceByItself(t, n, func() { appendInt(t, nodes[len(nodes)-1], 0) })
		}
		all.Wait()
		for _, other := range nodes {
			want := int64(2 * len(nodes) * appends)
			if rows, sum := sumOf(t, other); rows != want+5 || sum != want*(appends-1)/2 {
				t.Errorf("%d rows with the sum %d after %d appends to %d nodes", rows, sum, want, len(nodes))
			}
		}
	}
}

func TestAReplacementRetriesIfTheTableIsAnotherOne(t *testing.T) {
	onEveryBackend(t, func(t *testing.T, n *Node) {
		create := func() {
			w, err := n.Create(t.Context(), "t")
			must(t, err)
			made, err := w.Commit(t.Context(), intField, make([]*column.Dict, 1))
			must(t, errors.Join(err, made.Release()))
		}
		create()
		for what, change := range map[string]func(){
			"dropped":  func() { must(t, n.Drop(t.Context(), "t")) },
			"replaced": func() { must(t, n.Drop(t.Context(), "t")); create() },
		} {
			if !replaceByItself(t, n, change) {
				t.Errorf("the table was %s", what)
			}
			_ = n.Drop(t.Context(), "t")
			create()
		}
	})
}
