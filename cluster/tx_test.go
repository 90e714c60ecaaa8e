package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/column"
)

var numberFields = []column.Field{{Name: "n", Type: column.Int}, {Name: "s", Type: column.String}}

// writeNumbers commits the rows from lo to before hi, in chunks of 3,000. Every third s is NULL.
func writeNumbers(t *testing.T, ctx context.Context, w *Writer, lo, hi int) {
	t.Helper()
	strings := column.NewDictBuilder(0)
	n, s := column.NewBuilder(column.Int, nil), column.NewBuilder(column.String, strings)
	for chunk := 0; lo < hi; chunk++ {
		for end := min(hi, lo+3000); lo < end; lo++ {
			n.AppendInt(int64(lo))
			if lo%3 == 0 {
				s.AppendNull()
			} else {
				s.AppendString(fmt.Sprint("s", lo%7))
			}
		}
		if err := w.Write(ctx, chunk, []*column.Array{n.Finish(), s.Finish()}); err != nil {
			t.Fatal(err)
		}
	}
	table, err := w.Commit(ctx, numberFields, []*column.Dict{nil, strings.Dict()})
	if err != nil {
		t.Fatal(err)
	}
	table.Release()
}

func appendNumbers(t *testing.T, ctx context.Context, n *Node, lo, hi int) {
	t.Helper()
	w, err := n.Append(ctx, "t")
	if err != nil {
		t.Fatal(err)
	}
	writeNumbers(t, ctx, w, lo, hi)
}

// readNumbers returns column n of table t, and the ids of the rows. It checks column s and its
// statistics.
func readNumbers(t *testing.T, ctx context.Context, n *Node) (numbers, ids []int64) {
	t.Helper()
	table, err := n.Table(ctx, "t")
	if err != nil {
		t.Fatal(err)
	}
	defer table.Release()
	for chunk := range table.Chunks() {
		var arrays [3]*column.Array
		for col := range arrays {
			if arrays[col], err = table.WithRowIDs().Column(ctx, chunk, col); err != nil {
				t.Fatal(err)
			}
		}
		nulls := int64(0)
		for row := range table.ChunkRows(chunk) {
			number, want := arrays[0].Value(row).Int, column.Null(column.String)
			if number%3 == 0 {
				nulls++
			} else {
				want = column.StringValue(fmt.Sprint("s", number%7))
			}
			if got := arrays[1].Value(row); got != want {
				t.Fatalf("row %d has %v", number, got)
			}
			numbers, ids = append(numbers, number), append(ids, arrays[2].Value(row).Int)
		}
		if got := table.ChunkStats(chunk, 1).Nulls; got != nulls {
			t.Fatalf("chunk %d has %d NULLs, and its statistics %d", chunk, nulls, got)
		}
	}
	return numbers, ids
}

func deleteNumbers(t *testing.T, tx *Tx, match func(int64) bool) error {
	t.Helper()
	ctx := tx.Context(t.Context())
	if err := tx.Lock(ctx, "t"); err != nil {
		return err
	}
	var rows RowSet
	numbers, ids := readNumbers(t, ctx, tx.node)
	for i, number := range numbers {
		if match(number) {
			rows.Add(ids[i : i+1])
		}
	}
	table, err := tx.node.Table(ctx, "t")
	if err != nil {
		return err
	}
	defer table.Release()
	return tx.Delete(ctx, table, &rows)
}

func openNumbers(t *testing.T, disk *vfstest.Disk, rows int) *Node {
	t.Helper()
	n, err := Open(t.Context(), Options{Dir: "/data", FS: disk})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { n.Close() })
	if rows > 0 {
		w, err := n.Create(t.Context(), "t")
		if err != nil {
			t.Fatal(err)
		}
		writeNumbers(t, t.Context(), w, 0, rows)
	}
	return n
}

func wantNumbers(t *testing.T, ctx context.Context, n *Node, end int, deleted func(int64) bool) {
	t.Helper()
	var want []int64
	for i := range int64(end) {
		if !deleted(i) {
			want = append(want, i)
		}
	}
	if got, _ := readNumbers(t, ctx, n); !slices.Equal(got, want) {
		t.Fatalf("%d rows in place of %d, or others", len(got), len(want))
	}
}

func TestDeletionsOutliveCompactionReopeningAndVacuum(t *testing.T) {
	disk, ctx := vfstest.NewDisk(), t.Context()
	n := openNumbers(t, disk, 9000)
	deleted := func(i int64) bool { return i < 3000 || i < 6000 && i%2 == 0 || i%100 == 1 }
	appendNumbers(t, ctx, n, 9000, 9010)
	tx := n.Begin()
	for i := 9010; i < 9110; i++ {
		appendNumbers(t, tx.Context(ctx), n, i, i+1)
	}
	if err := errors.Join(deleteNumbers(t, tx, deleted), tx.Commit(ctx)); err != nil {
		t.Fatal(err)
	}
	appendNumbers(t, ctx, n, 9110, 9120)
	wantNumbers(t, ctx, n, 9120, deleted)
	n.Close()
	n = openNumbers(t, disk, 0)
	wantNumbers(t, ctx, n, 9120, deleted)
	if err := n.Vacuum(ctx, "t"); err != nil {
		t.Fatal(err)
	}
	n.Close()
	n = openNumbers(t, disk, 0)
	wantNumbers(t, ctx, n, 9120, deleted)
	if files := disk.Files("/data"); n.catalogue.logged.Len() > 0 || len(files) > 5 {
		t.Errorf("%d tables in the log, and %d files", n.catalogue.logged.Len(), len(files))
	}
}

func TestASnapshotOutlivesItsPiecesAndConflictsWhenItWrites(t *testing.T) {
	ctx := t.Context()
	n := openNumbers(t, vfstest.NewDisk(), 10)
	reader, writer := n.Begin(), n.Begin()
	defer reader.Rollback()
	n.SnapshotOf(reader.Context(ctx))
	_, err := writer.Truncate(ctx, "t")
	if err := errors.Join(err, writer.Commit(ctx)); err != nil {
		t.Fatal(err)
	}
	wantNumbers(t, reader.Context(ctx), n, 10, func(int64) bool { return false })
	if err := reader.Lock(ctx, "t"); !errors.Is(err, ErrConflict) {
		t.Errorf("Lock returned %v", err)
	}
}

func TestRowsThatATransactionHasNotSeenStayThoughSegmentsAreMerged(t *testing.T) {
	ctx := t.Context()
	n := openNumbers(t, vfstest.NewDisk(), 1)
	tx := n.Begin()
	for i := 1; i < 80; i++ {
		appendNumbers(t, ctx, n, i, i+1)
		if i == 9 {
			readNumbers(t, tx.Context(ctx), n)
		}
		if _, err := n.compact(ctx, n.Snapshot().ids.Get("t")); err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(deleteNumbers(t, tx, func(int64) bool { return true }), tx.Commit(ctx)); err != nil {
		t.Fatal(err)
	}
	wantNumbers(t, ctx, n, 80, func(i int64) bool { return i < 10 })
}

func TestCompactionCarriesOverLaterDeletions(t *testing.T) {
	ctx := t.Context()
	n := openNumbers(t, vfstest.NewDisk(), 9000)
	n.compactor.close()
	remove := func(match func(int64) bool) {
		tx := n.Begin()
		if err := errors.Join(deleteNumbers(t, tx, match), tx.Commit(ctx)); err != nil {
			t.Fatal(err)
		}
	}
	before, after := func(i int64) bool { return i%2 == 0 }, func(i int64) bool { return i%5 == 0 || i/3000 == 1 }
	remove(before)
	table, err := n.Table(ctx, "t")
	if err != nil {
		t.Fatal(err)
	}
	defer table.Release()
	r, err := rewriteChunks(ctx, table, []chunkRange{{0, 2}, {2, 3}}, false)
	if err != nil {
		t.Fatal(err)
	}
	remove(after)
	if err := errors.Join(n.commitRewritten(ctx, table, r), r.piece.Release()); err != nil {
		t.Fatal(err)
	}
	wantNumbers(t, ctx, n, 9000, func(i int64) bool { return before(i) || after(i) })
}

func TestVacuumFailsWhileAFileWithDeletedRowsStays(t *testing.T) {
	disk, ctx := vfstest.NewDisk(), t.Context()
	n := openNumbers(t, disk, 10)
	tx := n.Begin()
	if err := errors.Join(deleteNumbers(t, tx, func(i int64) bool { return i == 1 }), tx.Commit(ctx)); err != nil {
		t.Fatal(err)
	}
	broken := errors.New("broken")
	disk.Fail(func(op vfstest.Op) error {
		if op.Kind == "remove" && strings.HasSuffix(op.Name, ".pack") {
			return broken
		}
		return nil
	})
	if err := n.Vacuum(ctx, "t"); !errors.Is(err, broken) {
		t.Fatalf("Vacuum returned %v", err)
	}
	disk.Fail(nil)
	if err := n.Vacuum(ctx, "t"); err != nil || len(disk.Files("/data")) > 5 {
		t.Errorf("%v, and %d files", err, len(disk.Files("/data")))
	}
}
