package cluster

import (
	"context"
	"syscall"
	"testing"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/internal/tools/nodetest"
)

// fillDisk lets a disk store only as many bytes as are removed from it from now on.
func fillDisk(disk *vfstest.Disk) { nodetest.LimitDisk(disk, dataDir, 0) }

func TestTablesCanBeEmptiedOnAFullDisk(t *testing.T) {
	for _, step := range []logStep{
		{"drop", func(ctx context.Context, n *Node) error { return n.Drop(ctx, "t") }},
		txStep("truncate", func(ctx context.Context, _ *Node, tx *Tx) error {
			_, err := tx.Truncate(ctx, "t")
			return err
		}),
		txStep("delete", func(ctx context.Context, _ *Node, tx *Tx) error {
			return deleteAt(ctx, tx, "t", func(at int) bool { return at > 0 })
		}),
	} {
		t.Run(step.name, func(t *testing.T) {
			ctx, disk := t.Context(), vfstest.NewDisk()
			n := serveDisk(t, disk)
			createNumbers(t, ctx, n, 100)
			fillDisk(disk)
			wantErr(t, rowsFrom(0, 1).store(ctx, n.Create, "u", 10), syscall.ENOSPC)
			must(t, step.run(ctx, n))
			if ids, _ := n.retainedTables(); len(ids) > 0 {
				t.Errorf("%v still take space", ids)
			}
			must(t, n.Close())
			disk.Fail(nil)
			n = serveDisk(t, disk)
			if n.Snapshot().Has("t") && countRows(t, ctx, n, "t") > 1 {
				t.Error("the rows are back")
			}
		})
	}
}

// The holder may be a query, or the repair that looks at each new table.
func TestADropOnAServedNodeDoesNotWaitForHolders(t *testing.T) {
	ctx := t.Context()
	n := serveDisk(t, vfstest.NewDisk())
	createNumbers(t, ctx, n, 100)
	held, err := n.Table(ctx, "t")
	must(t, err)
	defer held.Release()
	must(t, n.Drop(ctx, "t"))
	if ids, _ := n.retainedTables(); len(ids) > 0 {
		t.Errorf("%v still take space", ids)
	}
	for chunk := range held.Chunks() {
		a, err := held.Column(ctx, chunk, 0)
		if err != nil || a.N != held.ChunkRows(chunk) {
			t.Fatalf("the holder cannot read chunk %d: %v", chunk, err)
		}
	}
}

func TestNewRowsNeverGetTheReserve(t *testing.T) {
	ctx, disk := t.Context(), vfstest.NewDisk()
	n := serveDisk(t, disk)
	for _, name := range []string{"a", "b"} {
		putNumbers(t, ctx, n.Create, name, 0, 10)
	}
	fillDisk(disk)
	must(t, n.Drop(ctx, "a"))
	wantErr(t, rowsFrom(0, 50_000).store(ctx, n.Create, "u", 1000), syscall.ENOSPC)
	must(t, n.Drop(ctx, "b"))
}
