package cluster

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
)

// serveDisk starts a node that is the only member of its cluster.
func serveDisk(t *testing.T, disk *vfstest.Disk) *Node {
	t.Helper()
	m := startMesh(t, 0, 1, true)
	m.nodes, m.disks = []*Node{nil}, []*vfstest.Disk{disk}
	n := m.start(0)
	m.nodes = nil // Close may fail with the disk
	t.Cleanup(func() { n.Close() })
	return n
}

// A node that serves writes two entries for a replacement: that of the new table, and that of the
// old one.
func TestAReplacementOnAServedNodeIsAtomic(t *testing.T) {
	ctx, before := t.Context(), vfstest.NewDisk()
	n := serveDisk(t, before)
	must(t, rowsFrom(0, 2).store(ctx, n.Create, "t", 10))
	must(t, rowsFrom(2, 1).store(ctx, n.Append, "t", 10))
	must(t, n.Close())
	for _, crashes := range []bool{true, false} {
		for step, replaced := 0, false; !replaced; step++ {
			disk := before.Clone()
			n := serveDisk(t, disk)
			left := step
			disk.Fail(func(op vfstest.Op) error {
				if op.Changes() {
					left--
				}
				if left == -1 && op.Changes() || left < 0 && crashes {
					return fmt.Errorf("step %d fails", step)
				}
				return nil
			})
			err := rowsFrom(10, 5).store(ctx, n.Replace, "t", 10)
			disk.Fail(nil)
			after := disk.Crash(vfstest.Keep, rand.New(rand.NewPCG(1, 1)))
			replaced = left >= 0
			for _, o := range []Options{{ReadOnly: true}, {}, {}} {
				o.Dir, o.FS = dataDir, after
				wantOneTable(t, ctx, o, err == nil)
			}
		}
	}
}

// wantOneTable checks that a directory has only t: with 5 rows, or with 3 unless it must be new.
func wantOneTable(t *testing.T, ctx context.Context, o Options, mustBeNew bool) {
	t.Helper()
	n, err := Open(ctx, o)
	must(t, err)
	defer n.Close()
	if !slices.Equal(n.Tables(), []string{"t"}) {
		t.Fatalf("the tables are %v", n.Tables())
	}
	if rows := countRows(t, ctx, n, "t"); rows != 5 && (rows != 3 || mustBeNew) {
		t.Fatalf("t has %d rows", rows)
	}
}
