package cluster

import (
	"math/rand/v2"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// failTombstoneFile leaves each tombstone in a file of its own.
func failTombstoneFile(op vfstest.Op) error {
	if op.Changes() && strings.Contains(op.Name, "eau2.dropped") {
		return syscall.EIO
	}
	return nil
}

// A node remembers many dropped tables in one file, whether it hears of them at once or one by one,
// and crashes lose none.
func TestManyTombstonesAreRetained(t *testing.T) {
	dropped := make([]Entry, storage.TombstoneBatch)
	for i := range dropped {
		dropped[i] = Entry{ID: storage.NewID(), Dropped: true}
	}
	check := func(disk *vfstest.Disk, change int) {
		n, err := openDisk(disk)
		must(t, err)
		for _, e := range dropped {
			if got, _ := n.entry(e.ID); got != e {
				t.Fatalf("after a crash at change %d %+v became %+v", change, e, got)
			}
		}
		must(t, small.check(n, "t"))
		must(t, n.Close())
		files, err := disk.List(dataDir)
		must(t, err)
		if slices.ContainsFunc(dropped, func(e Entry) bool { return slices.Contains(files, e.ID+entrySuffix) }) {
			t.Fatalf("after a crash at change %d a dropped table still has a file", change)
		}
	}
	for _, together := range []bool{true, false} {
		for change, done := 0, false; !done; change += 1 + change/testsize.Of(1, 4, 20) {
			disk := vfstest.NewDisk()
			n, err := openDisk(disk)
			must(t, err)
			must(t, small.load(n, "t"))
			if !together {
				disk.Fail(failTombstoneFile)
				for _, e := range dropped {
					must(t, n.backend.PutEntry(e))
				}
				must(t, n.Close())
			}
			died := dieAt(disk, change)
			if together {
				err = n.backend.PutEntries(dropped)
			} else {
				n, err = openDisk(disk)
			}
			if n != nil {
				_ = n.Close() // it waits for the compaction
			}
			done = !died()
			disk.Fail(nil)
			if err == nil || !together {
				check(disk.Crash(vfstest.Some, rand.New(rand.NewPCG(uint64(change), 1))), change)
			}
		}
	}
}

// While a node hears of many changes at once, a name is never free because one table replaces
// another.
func TestReplacedTableAmongManyDroppedOnes(t *testing.T) {
	for change, done := 0, false; !done; change++ {
		disk := vfstest.NewDisk()
		n, err := openDisk(disk)
		must(t, err)
		old := Entry{ID: storage.NewID(), Name: "t", Made: Stamp{Count: 1, Node: n.id}, Named: Stamp{Count: 1, Node: n.id}}
		next := Entry{ID: storage.NewID(), Name: "t", Made: Stamp{Count: 9, Node: n.id}, Named: Stamp{Count: 9, Node: n.id}, Replaces: old.ID}
		must(t, n.backend.PutEntry(old))
		entries := []Entry{next, {ID: old.ID, Dropped: true}}
		for range storage.TombstoneBatch {
			entries = append(entries, Entry{ID: storage.NewID(), Dropped: true})
		}
		died := dieAt(disk, change)
		_ = n.backend.PutEntries(entries)
		done = !died()
		disk.Fail(nil)
		_ = n.Close()
		n, err = openDisk(disk.Crash(vfstest.Some, rand.New(rand.NewPCG(uint64(change), 1))))
		must(t, err)
		if !slices.Contains(n.Tables(), "t") {
			t.Errorf("after a crash at change %d there is no t", change)
		}
		must(t, n.Close())
	}
}

func TestTheNodesOfAClusterCompactTombstonesWhileTheyRun(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		ctx := t.Context()
		putNumbers(t, ctx, m[0].node.Create, "gone", 0, 1)
		m[2].leave() // it keeps the table
		must(t, m[0].node.Drop(ctx, "gone"))
		for i := range storage.TombstoneBatch {
			putNumbers(t, ctx, m[i%2].node.Create, "scratch", 0, 1)
			must(t, m[i%2].node.Drop(ctx, "scratch"))
		}
		w.heal()
		for _, host := range m[:2] {
			if files := host.disk.Files(dataDir); len(files) > 20 {
				t.Errorf("%s has %d files", host.name, len(files))
			}
			host.crash()
			must(t, host.start())
		}
		must(t, m[2].start())
		w.heal()
		w.wantTables("t[0 1 2 3]")
	})
}
