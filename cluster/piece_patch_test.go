package cluster

import (
	"context"
	"errors"
	"maps"
	"testing"
	"testing/synctest"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
)

var errNoPatch = errors.New("the columns can have no patch")

// withoutBases is the key of a context in which patches are written as by protocol 8.
type withoutBases struct{}

// patch gives some columns of table t, which has the rows of m, values that follow from a number.
// It does so in the transaction of ctx, for each chunk i with bit i%8 in chunks.
func (m modelTable) patch(ctx context.Context, cols []int, chunks uint8, number int) (modelTable, error) {
	tx := TxOf(ctx)
	if err := tx.Lock(ctx, "t"); err != nil {
		return m, err
	}
	t, err := tx.node.Table(ctx, "t")
	if err != nil {
		return m, err
	}
	defer t.Release()
	w, _, err := tx.Patch(ctx, t, cols)
	if w == nil {
		return m, errors.Join(err, errNoPatch)
	}
	if ctx.Value(withoutBases{}) == true {
		w.bases = nil
	}
	patch, rows := modelTable{updates: map[[2]int]int{}}, make([][]int, t.Chunks())
	maps.Copy(patch.updates, m.updates)
	for _, col := range cols {
		patch.columns = append(patch.columns, m.columns[col])
	}
	for chunk, rest := 0, m.rows; chunk < len(rows); chunk++ {
		if chunks>>(chunk%8)&1 == 1 {
			rows[chunk] = rest[:t.ChunkRows(chunk)]
		}
		for _, row := range rows[chunk] {
			for _, col := range patch.columns {
				patch.updates[[2]int{row, col}] = row + number
			}
		}
		rest = rest[t.ChunkRows(chunk):]
	}
	m.updates = patch.updates
	return m, patch.writeChunks(ctx, w, rows)
}

// commitPatch is patch for one column of all chunks, in a transaction of its own.
func (m *modelTable) commitPatch(ctx context.Context, n *Node, col, number int) error {
	return txStep("", func(ctx context.Context, _ *Node, _ *Tx) (err error) {
		*m, err = m.patch(ctx, []int{col}, 0xff, number)
		return err
	}).run(ctx, n)
}

// wantPieces checks that table t has the rows of m, in a number of pieces.
func (m modelTable) wantPieces(t *testing.T, n *Node, want int) {
	t.Helper()
	table, err := n.Table(t.Context(), "t")
	must(t, err)
	defer table.Release()
	must(t, m.compare(t.Context(), table))
	if got := len(table.pieces()); got != want {
		t.Errorf("%d pieces, want %d", got, want)
	}
}

func TestPatchesStayUntilAThirdIsDead(t *testing.T) {
	ctx, disk := t.Context(), vfstest.NewDisk()
	n, m := openQuiet(t, disk), rowsFrom(100, 40)
	defer n.Close()
	m.columns = []int{0, 4, 8, 12, 16}
	must(t, m.store(ctx, n.Create, "t", 20))
	for i, step := range []struct{ col, pieces int }{{0, 2}, {0, 2}, {1, 3}, {0, 3}, {2, 1}} {
		must(t, m.commitPatch(ctx, n, step.col, 1+i))
		_, err := n.compactLogged(ctx, n.Snapshot().ids.Get("t"))
		must(t, errors.Join(err, wantNoLeftovers(n, disk)))
		m.wantPieces(t, n, step.pieces)
	}
}

func TestCompactionLosesNoLaterPatch(t *testing.T) {
	ctx, disk := t.Context(), vfstest.NewDisk()
	n, m := openQuiet(t, disk), rowsFrom(100, 40, 2, 3)
	defer n.Close()
	must(t, errors.Join(m.store(ctx, n.Create, "t", 20), m.commitPatch(ctx, n, 0, 1)))
	from, err := n.Table(ctx, "t")
	must(t, err)
	defer from.Release()
	r, err := rewriteChunks(ctx, from, []chunkRange{{0, 2}}, false)
	must(t, err)
	must(t, errors.Join(m.commitPatch(ctx, n, 0, 2), n.commitRewritten(ctx, from, r), r.piece.Release()))
	m.wantPieces(t, n, 2)
	must(t, wantNoLeftovers(n, disk))
}

// wantPatches checks that the nodes read the rows of m, and have the patches of exactly their
// chunks, or of all.
func (m modelTable) wantPatches(t *testing.T, nodes []*Node, ofAll bool) {
	t.Helper()
	for i, n := range nodes {
		table, err := n.Table(t.Context(), "t")
		must(t, err)
		for chunk, c := range table.version.chunks {
			if c.patches == nil {
				t.Errorf("chunk %d has no patch", chunk)
			}
			for _, p := range c.patches {
				if has := table.pieces()[p.piece].Has(p.index); has != (ofAll || table.Has(chunk)) {
					t.Errorf("node %d has chunk %d: %v, and its patch: %v", i, chunk, table.Has(chunk), has)
				}
			}
		}
		must(t, errors.Join(m.compare(t.Context(), table), table.Release()))
	}
}

func TestRepairKeepsPatchesWithTheirChunks(t *testing.T) {
	for _, isOld := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			c, ctx := startMesh(t, 3, 2, true), context.WithValue(t.Context(), withoutBases{}, isOld)
			m := rowsFrom(100, 40, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12)
			must(t, errors.Join(m.store(ctx, c.nodes[0].Create, "t", 8), m.commitPatch(ctx, c.nodes[0], 0, 1)))
			c.kill(2)
			must(t, m.commitPatch(ctx, c.nodes[1], 1, 2))
			m.wantPieces(t, c.start(2), 3)
			m.wantPieces(t, c.grow(true), 3)
			c.repairAll()
			m.wantPatches(t, c.alive(), isOld)
			c.kill(1)
			c.repairAll()
			m.wantPatches(t, c.alive(), isOld)
		})
	}
}

func TestLargePatchesAreWrittenToTheHomesOfTheirChunks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, ctx, m := startMesh(t, 4, 2, true), t.Context(), rowsFrom(100, 20_000)
		m.columns = []int{2, 6, 10, 14}
		must(t, errors.Join(m.store(ctx, c.nodes[0].Create, "t", 4000), m.commitPatch(ctx, c.nodes[1], 0, 1)))
		m.wantPatches(t, c.alive(), false)
		h, err := c.nodes[2].Health(ctx)
		must(t, err)
		for _, n := range h.Nodes {
			if n.Lacks > 0 || h.Tables[0].Few+h.Tables[0].Surplus > 0 {
				t.Errorf("%+v of %+v", n, h.Tables)
			}
		}
	})
}

func TestNoPatchesWithoutALog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, m := startOlderMesh(t, 2, 2, true).nodes[0], rowsFrom(100, 40, 2, 3)
		must(t, m.store(t.Context(), n.Create, "t", 20))
		wantErr(t, m.commitPatch(t.Context(), n, 0, 1), errNoPatch)
	})
}
