package storage

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/eau2db/eau2/cluster/vfs"
	"github.com/eau2db/eau2/cluster/vfs/vfstest"
)

const logPath, smallLog = "/d/" + logFile, 8 << 10

func openDirectory(t *testing.T, fs vfs.FS) *Directory {
	t.Helper()
	d, err := OpenDirectory(fs, "/d", nil)
	must(t, err)
	d.LogSize = smallLog
	return d
}

func commit(t *testing.T, d *Directory, edits ...Edit) *TableState {
	t.Helper()
	s, err := d.Commit(edits)
	must(t, err)
	if s != d.State() || s.Tables.Get(edits[0].ID) != edits[0].New {
		t.Fatal("the state does not have the table that was committed")
	}
	return edits[0].New
}

// store writes the packs of a table without rows, and its entry unless that has only an id.
func store(t *testing.T, d *Directory, e Entry) string {
	t.Helper()
	v, err := d.NewTable(e.ID, e.Of != "").Commit(&Manifest{ID: e.ID}, nil)
	must(t, err)
	if v != nil {
		must(t, v.Close())
	}
	if e != (Entry{ID: e.ID}) {
		must(t, d.PutEntry(e))
	}
	return e.ID
}

func wantFormat(t *testing.T, disk *vfstest.Disk, format int) {
	t.Helper()
	files := disk.Files("/d")
	if _, log := files[logPath]; log != (format == LogFormat) || !bytes.Contains(files["/d/"+nodeFile], fmt.Appendf(nil, "format %d\n", format)) {
		t.Fatalf("log: %v, node file: %s", log, files["/d/"+nodeFile])
	}
}

// fillLog returns an edit that takes about a third of a small log.
func fillLog(old *TableState) Edit {
	e := nextVersion(old)
	e.New.View = strings.Repeat(fmt.Sprint(e.New.Version%10), smallLog/3)
	return e
}

// withoutReopen is a file system of a program that knows only vfs.FS.
type withoutReopen struct{ vfs.FS }

func TestLogSurvivesACrashAtEveryStep(t *testing.T) {
	a, b := newTable("a", 3), newTable("b", 1)
	commits := [][]Edit{{a, b}, {deleteRow(a.New, 1, 5), {ID: b.ID, Old: b.New}}}
	for range 4 {
		commits = append(commits, []Edit{fillLog(commits[len(commits)-1][0].New)})
	}
	commits = append(commits, []Edit{{ID: a.ID, Old: commits[len(commits)-1][0].New, Release: true}}, []Edit{newTable("a", 1)})
	disk := vfstest.NewDisk()
	d := openDirectory(t, disk)
	rng := rand.New(rand.NewPCG(1, 2))
	states, rewrites := []string{""}, 0
	for _, edits := range commits {
		next, err := d.State().with(edits)
		must(t, err)
		states = append(states, describe(next))
		before := disk.Clone()
		for step, done := 0, false; !done; step++ {
			trial := before.Clone()
			d := openDirectory(t, trial)
			left := step
			trial.Fail(func(op vfstest.Op) error {
				if op.Changes() {
					left--
				}
				if left == -1 && op.Kind == "write" {
					return vfstest.PartialWrite{Err: syscall.EIO}
				} else if left < 0 {
					return syscall.EIO
				}
				return nil
			})
			_, err := d.Commit(edits)
			done = left >= 0
			allowed := states[len(states)-2:]
			if err == nil {
				allowed = allowed[1:]
			} else if !errors.Is(err, ErrUnknownOutcome) {
				allowed = allowed[:1]
			} else if d.writable() == nil {
				t.Fatal("the directory accepts changes after an unknown outcome")
			}
			for _, loss := range []vfstest.Loss{vfstest.Keep, vfstest.Forget, vfstest.Some} {
				after := trial.Clone().Crash(loss, rng)
				var fs vfs.FS = after
				if rng.IntN(4) == 0 {
					fs = withoutReopen{after}
				}
				got := describe(openDirectory(t, fs).State())
				if !slices.Contains(allowed, got) {
					t.Fatalf("commit %d, step %d, %v, error %v: the state is %.300s", len(states)-1, step, loss, err, got)
				}
				if loss == vfstest.Keep && describe(openDirectory(t, after.Crash(vfstest.Forget, nil)).State()) != got {
					t.Fatalf("commit %d, step %d: what Open found was not durable", len(states)-1, step)
				}
			}
		}
		first := d.log.first
		commit(t, d, edits...)
		if d.log.first != first {
			rewrites++
		}
		if len(edits) > 1 && edits[1].drops() {
			must(t, d.DeleteEntry(b.ID))
		}
		if edits[0].Release {
			wantFormat(t, disk, DirectoryFormat)
		} else {
			wantFormat(t, disk, LogFormat)
		}
	}
	must(t, d.Close())
	if mappings, files := disk.Open(); rewrites < 3 || mappings+files > 0 {
		t.Errorf("%d new files, %d mappings and %d files open", rewrites, mappings, files)
	}
}

func TestLogSurvivesDamageOfEveryByte(t *testing.T) {
	disk := vfstest.NewDisk()
	d := openDirectory(t, disk)
	table := commit(t, d, newTable("t", 2))
	last := d.log.end
	commit(t, d, deleteRow(table, 1, 9))
	must(t, d.Close())
	want, good, half, end := describe(d.State()), disk.Files("/d")[logPath], d.log.half, d.log.end
	reopen := func(damage func(b []byte) []byte) (*vfstest.Disk, *Directory, error) {
		disk := disk.Clone()
		must(t, disk.Edit(logPath, damage))
		d, err := OpenDirectory(disk, "/d", nil)
		return disk, d, err
	}
	b := slices.Clone(good)
	for off := range end + logHeader {
		for _, damaged := range [][]int{{off}, {half + off}, {off, half + off}} {
			for _, at := range damaged {
				b[at] ^= 1 << (off % 8)
			}
			c := emptyLog()
			_, err := c.read(b)
			switch both := len(damaged) == 2; {
			case both && off < last:
				if !errors.Is(err, ErrCorrupt) {
					t.Fatalf("bytes %d: %v", damaged, err)
				}
			case both && off < end: // as if the commit was torn
				disk, d, err := reopen(func([]byte) []byte { return slices.Clone(b) })
				must(t, err)
				if w := d.Warnings(); len(w) != 1 || !strings.Contains(w[0], "last commit") {
					t.Fatalf("bytes %d: the warnings are %q", damaged, w)
				}
				must(t, disk.Edit(logPath, func([]byte) []byte { return slices.Clone(b) }))
				if reader, err := OpenReadOnly(disk, "/d", nil); err != nil || len(reader.Warnings()) != 1 {
					t.Fatalf("bytes %d: a reader has no warning: %v", damaged, err)
				}
			case err != nil || describe(c.state) != want:
				t.Fatalf("byte %d: %v, state %s", damaged, err, describe(c.state))
			case off%37 == 0 || off == end:
				disk, d, err := reopen(func([]byte) []byte { return slices.Clone(b) })
				must(t, err)
				if !bytes.Equal(disk.Files("/d")[logPath], good) {
					t.Fatalf("byte %d was not repaired", damaged)
				}
				if off < end && d.Warnings() != nil {
					t.Fatalf("byte %d: nothing is lost, but the warnings are %q", damaged, d.Warnings())
				}
			}
			for _, at := range damaged {
				b[at] = good[at]
			}
		}
	}
	for _, size := range []int{0, 7, end, half, 2*half - 2, 2*half - 1} {
		if _, _, err := reopen(func(b []byte) []byte { return b[:size] }); !errors.Is(err, ErrCorrupt) {
			t.Errorf("a log of %d bytes: %v", size, err)
		}
	}
	must(t, disk.Remove(logPath))
	for _, open := range []func(vfs.FS, string, *Cache) (*Directory, error){OpenDirectory, OpenReadOnly} {
		if _, err := open(disk, "/d", nil); !errors.Is(err, ErrCorrupt) || !strings.Contains(err.Error(), "backup") {
			t.Errorf("without the log: %v", err)
		}
	}
}

func TestLogDropsTablesOnAFullDisk(t *testing.T) {
	disk := vfstest.NewDisk()
	d := openDirectory(t, disk)
	var edits []Edit
	for i := range 20 {
		edits = append(edits, newTable(fmt.Sprint(i), 1))
	}
	table := commit(t, d, edits...)
	disk.Fail(func(op vfstest.Op) error {
		if op.Kind == "create" {
			return syscall.ENOSPC
		}
		return nil
	})
	for size := smallLog; size > 0; {
		e := nextVersion(table)
		e.New.View = strings.Repeat(fmt.Sprint(e.New.Version%10), size)
		if _, err := d.Commit([]Edit{e}); err == nil {
			table = e.New
		} else {
			size /= 2
			if !errors.Is(err, syscall.ENOSPC) || errors.Is(err, ErrUnknownOutcome) {
				t.Fatal(err)
			}
		}
	}
	for _, e := range edits {
		must(t, d.Close())
		d = openDirectory(t, disk)
		commit(t, d, Edit{ID: e.ID, Old: d.State().Tables.Get(e.ID)})
		must(t, d.DeleteEntry(e.ID))
	}
	must(t, d.Close())
	disk.Fail(nil)
	openDirectory(t, disk)
	wantFormat(t, disk, DirectoryFormat)
}

func TestLogOverridesEntries(t *testing.T) {
	disk := vfstest.NewDisk()
	d := openDirectory(t, disk)
	segment := func(of string, count uint64) string {
		return store(t, d, Entry{ID: NewID(), Of: of, Made: Stamp{Count: count}})
	}
	renamed, fresh, replaced := newTable("b", 0), newTable("a", 1), newTable("r", 1)
	store(t, d, Entry{ID: renamed.ID, Name: "a"})
	store(t, d, Entry{ID: fresh.ID})
	store(t, d, Entry{ID: replaced.ID, Name: "r"})
	used, damaged, late := segment(renamed.ID, 1), segment(renamed.ID, 2), segment(fresh.ID, 4)
	segment(renamed.ID, 3)
	renamed.New.Adopted, renamed.New.Chunks = 3, []Chunk{{Piece: &Piece{ID: used}}, {Piece: &Piece{ID: damaged}}}
	dropped, known := store(t, d, Entry{ID: NewID(), Name: "b"}), store(t, d, Entry{ID: NewID(), Name: "k", Named: Stamp{Count: 1}})
	segment(dropped, 5)
	segment(replaced.ID, 6)
	commit(t, d, renamed, fresh, replaced, Edit{ID: dropped}, Edit{ID: known})
	successor := store(t, d, Entry{ID: NewID(), Name: "r", Replaces: replaced.ID})
	must(t, d.Close())
	for _, file := range []string{renamed.ID + entrySuffix, damaged + firstPack} {
		must(t, disk.Edit("/d/"+file, func(b []byte) []byte { return b[:9] }))
	}
	for _, open := range []func(vfs.FS, string, *Cache) (*Directory, error){OpenReadOnly, OpenDirectory, OpenDirectory} {
		d, err := open(disk, "/d", nil)
		must(t, err)
		entries, damage := d.Catalogue()
		live, tombstones := SplitTombstones(entries)
		names := map[string]string{}
		for _, e := range live {
			names[e.ID] = e.Name
		}
		want := map[string]string{renamed.ID: "b", fresh.ID: "a", late: "", successor: "r"}
		if fmt.Sprint(names) != fmt.Sprint(want) || len(damage) > 0 || d.State().Tables.Len() != 2 || d.lock != nil && len(tombstones) != 1 {
			t.Fatalf("entries %v, damage %v, state %s", entries, damage, describe(d.State()))
		}
		must(t, d.Close())
	}
	want := []string{used, damaged, late, fresh.ID, successor}
	for file := range disk.Files("/d") {
		if kind, id := Classify(strings.TrimPrefix(file, "/d/")); kind == packSuffix {
			if !slices.Contains(want, id) {
				t.Errorf("%s is left", file)
			}
			want = slices.DeleteFunc(want, func(w string) bool { return w == id })
		}
	}
	if len(want) > 0 {
		t.Errorf("the packs of %v are gone", want)
	}
}

// settled is a disk whose directory has the time that the test says.
type settled struct {
	*vfstest.Disk
	changed time.Time
}

func (s *settled) Changed(string) (time.Time, error) { return s.changed, nil }

func TestReloadFollowsTheLog(t *testing.T) {
	disk := &settled{Disk: vfstest.NewDisk(), changed: time.Unix(1, 0)}
	d := openDirectory(t, disk)
	table := commit(t, d, newTable("t", 1))
	other := commit(t, d, newTable("other", 1)).ID
	reader, err := OpenReadOnly(disk, "/d", nil)
	must(t, err)
	same, first := reader.State().Tables.Get(other), d.log.first
	for d.log.first == first {
		table = commit(t, d, fillLog(table))
		for _, want := range []bool{true, false} {
			if read, err := reader.Reload(); err != nil || read != want || describe(reader.State()) != describe(d.State()) || reader.State().Tables.Get(other) != same {
				t.Fatalf("version %d: Reload returns %v, %v", table.Version, read, err)
			}
		}
	}
	commit(t, d, Edit{ID: table.ID, Old: table, Release: true}, Edit{ID: other, Old: same, Release: true})
	if read, err := reader.Reload(); err != nil || !read || reader.State().Tables.Len() > 0 {
		t.Fatalf("without a log Reload returns %v, %v", read, err)
	}
}

func TestRemoveDamagedKeepsOtherFiles(t *testing.T) {
	disk := vfstest.NewDisk()
	d := openDirectory(t, disk)
	must(t, d.Quarantine(store(t, d, Entry{ID: NewID()})))
	must(t, d.addFile("notes"+damagedSuffix, nil))
	must(t, d.RemoveDamaged())
	files, err := disk.Crash(vfstest.Forget, nil).List("/d")
	if files = slices.DeleteFunc(files, func(f string) bool { return !strings.HasSuffix(f, damagedSuffix) }); err != nil || len(files) != 1 || files[0] != "notes.damaged" {
		t.Errorf("%v, %v", files, err)
	}
}
