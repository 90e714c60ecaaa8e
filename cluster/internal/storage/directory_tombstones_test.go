package storage

import (
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/eau2db/eau2/cluster/vfs"
	"github.com/eau2db/eau2/cluster/vfs/vfstest"
)

// drop writes some new tombstones one by one, and returns their ids.
func drop(t *testing.T, d *Directory, count int) (ids []string) {
	t.Helper()
	for range count {
		ids = append(ids, NewID())
		must(t, d.PutEntry(Entry{ID: ids[len(ids)-1], Dropped: true}))
	}
	return ids
}

// dropAndCompact is drop, and waits for the compactions that it starts.
func dropAndCompact(t *testing.T, d *Directory, count int) []string {
	t.Helper()
	ids := drop(t, d, count)
	d.tombstones.compaction.Wait()
	return ids
}

func wantEntryFiles(t *testing.T, disk *vfstest.Disk, want int) {
	t.Helper()
	files, err := disk.List("/d")
	must(t, err)
	files = slices.DeleteFunc(files, func(f string) bool { return !strings.HasSuffix(f, entrySuffix) })
	if len(files) != want {
		t.Fatalf("%d entries have files, want %d", len(files), want)
	}
}

// wantCatalogue checks that a directory has found exactly these tombstones and tables.
func wantCatalogue(t *testing.T, d *Directory, dropped []string, live ...Entry) {
	t.Helper()
	entries, damaged := d.Catalogue()
	gotLive, gotDropped := SplitTombstones(entries)
	var ids []string
	for _, e := range gotDropped {
		ids = append(ids, e.ID)
	}
	slices.Sort(ids)
	if !slices.Equal(ids, slices.Sorted(slices.Values(dropped))) || !slices.Equal(gotLive, live) || len(damaged) > 0 {
		t.Fatalf("%d of %d tombstones, the tables %v, and the damage %v", len(ids), len(dropped), gotLive, damaged)
	}
}

func newTableEntry() Entry { return Entry{ID: NewID(), Name: "t", Named: Stamp{Count: 1}} }

func TestTombstonesAreCompactedWhileTheDirectoryIsOpen(t *testing.T) {
	disk, table := vfstest.NewDisk(), newTableEntry()
	d := openDirectory(t, disk)
	store(t, d, table)
	ids := dropAndCompact(t, d, TombstoneBatch-1)
	must(t, d.Close())
	d = openDirectory(t, disk) // the tombstones of an earlier process count
	ids = append(ids, dropAndCompact(t, d, 1)...)
	wantEntryFiles(t, disk, 1)

	together := make([]Entry, TombstoneBatch/2) // as from another node
	for i := range together {
		together[i] = Entry{ID: NewID(), Dropped: true}
		ids = append(ids, together[i].ID)
	}
	must(t, d.PutEntries(append(together, Entry{ID: ids[0], Dropped: true})))
	ids = append(ids, dropAndCompact(t, d, TombstoneBatch/2-1)...)
	wantEntryFiles(t, disk, 1)
	must(t, d.Close())
	d = openDirectory(t, disk)
	wantCatalogue(t, d, ids, table)
	must(t, d.Close())
}

func TestACompactionOfTombstonesSurvivesACrashAtEveryStep(t *testing.T) {
	disk, table, random := vfstest.NewDisk(), newTableEntry(), rand.New(rand.NewPCG(1, 1))
	d := openDirectory(t, disk)
	store(t, d, table)
	ids := append(dropAndCompact(t, d, TombstoneBatch), drop(t, d, TombstoneBatch-1)...)
	must(t, d.Close())
	for step, died := 0, true; died; step += 1 + step/7*TombstoneBatch/8 { // the removals are all alike
		for _, loss := range []vfstest.Loss{vfstest.Keep, vfstest.Forget, vfstest.Some} {
			dying, changes := disk.Crash(vfstest.Keep, nil), 0
			d = openDirectory(t, dying)
			dying.Fail(func(op vfstest.Op) error {
				if op.Changes() && (changes > 0 || strings.Contains(op.Name, tombstoneFile)) {
					changes++
				}
				if died = changes > step; died {
					return vfstest.ErrCrashed
				}
				return nil
			})
			all := append(dropAndCompact(t, d, 1), ids...)
			after := dying.Crash(loss, random)
			d = openDirectory(t, after)
			wantCatalogue(t, d, all, table)
			must(t, d.Close())
			wantEntryFiles(t, after, 1)
		}
	}
}

func TestAFailedCompactionOfTombstonesWaitsForTheNextBatch(t *testing.T) {
	for _, kind := range []string{"create", "write", "sync", "rename"} {
		disk, attempts := vfstest.NewDisk(), 0
		d := openDirectory(t, disk)
		disk.Fail(func(op vfstest.Op) error {
			if op.Kind != kind || !strings.Contains(op.Name, tombstoneFile) {
				return nil
			}
			attempts++
			return syscall.EIO
		})
		ids := dropAndCompact(t, d, 2*TombstoneBatch-1)
		if attempts != 1 {
			t.Errorf("%s was tried %d times", kind, attempts)
		}
		wantEntryFiles(t, disk, len(ids))
		disk.Fail(nil)
		ids = append(ids, dropAndCompact(t, d, 1)...)
		wantEntryFiles(t, disk, 0)
		must(t, d.Close())
		d = openDirectory(t, disk)
		wantCatalogue(t, d, ids)
		must(t, d.Close())
	}
}

func TestBatchesOfTombstonesGrowWithTheirFile(t *testing.T) {
	const batch = TombstoneBatch + 20
	disk, many := vfstest.NewDisk(), make([]Entry, batch*maxRewrittenIDs)
	for i := range many {
		many[i] = Entry{ID: NewID(), Dropped: true}
	}
	d := openDirectory(t, disk)
	must(t, d.PutEntries(many))
	dropAndCompact(t, d, batch-1)
	wantEntryFiles(t, disk, batch-1)
	dropAndCompact(t, d, 1)
	wantEntryFiles(t, disk, 0)
	must(t, d.Close())
}

// hookedFS calls a function before it creates or reads a file, without the lock of the disk.
type hookedFS struct {
	vfs.FS
	before func(name string)
}

func (h hookedFS) Create(name string) (vfs.File, error) {
	h.before(name)
	return h.FS.Create(name)
}

func (h hookedFS) ReadFile(name string) ([]byte, error) {
	h.before(name)
	return h.FS.ReadFile(name)
}

func TestChangesDoNotWaitForACompactionOfTombstones(t *testing.T) {
	disk, table, resume := vfstest.NewDisk(), newTableEntry(), make(chan struct{})
	d := openDirectory(t, hookedFS{disk, func(name string) {
		if strings.HasSuffix(name, tombstoneFile+tempSuffix) {
			<-resume
		}
	}})
	drop(t, d, 2*TombstoneBatch)
	store(t, d, table)
	close(resume)
	d.tombstones.compaction.Wait()
	wantEntryFiles(t, disk, 1)
	must(t, d.Close())
}

func TestAReaderMissesNoTombstoneThatIsCompactedMeanwhile(t *testing.T) {
	for _, suffix := range []string{tombstoneFile, entrySuffix} {
		disk, table := vfstest.NewDisk(), newTableEntry()
		d := openDirectory(t, disk)
		store(t, d, table)
		ids := drop(t, d, TombstoneBatch-1)
		compact := sync.OnceFunc(func() { ids = append(ids, dropAndCompact(t, d, 1)...) })
		reader, err := OpenReadOnly(hookedFS{disk, func(name string) {
			if strings.HasSuffix(name, suffix) {
				compact()
			}
		}}, "/d", nil)
		must(t, err)
		wantEntryFiles(t, disk, 1)
		wantCatalogue(t, reader, ids, table)
		must(t, reader.Close())
		must(t, d.Close())
	}
}

func TestADropOnAFullDiskGetsTheSpaceOfAFailedCompaction(t *testing.T) {
	d, attempts := openDirectory(t, vfstest.NewDisk()), 0 // it has no reserve left
	must(t, d.withReserve(func() error {
		if attempts++; attempts == 1 {
			return syscall.ENOSPC
		}
		return nil
	}))
	must(t, d.Close())
}
