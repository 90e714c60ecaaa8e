package cluster

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/cluster/vfs"
	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// logStep is a change that happens completely or not at all.
type logStep struct {
	name string
	run  func(ctx context.Context, n *Node) error
}

func txStep(name string, f func(ctx context.Context, n *Node, tx *Tx) error) logStep {
	return logStep{name, func(ctx context.Context, n *Node) error {
		tx := n.Begin()
		defer tx.Rollback()
		if err := f(tx.Context(ctx), n, tx); err != nil {
			return err
		}
		return tx.Commit(ctx)
	}}
}

func rowsFrom(lo, n int, columns ...int) modelTable {
	m := modelTable{columns: append([]int{0, 1}, columns...)}
	for row := range n {
		m.rows = append(m.rows, lo+row)
	}
	return m
}

func longView(letter string) logStep {
	return txStep("a long view", func(ctx context.Context, n *Node, _ *Tx) error {
		_ = n.Drop(ctx, "view") // the first time there is none
		return n.CreateView(ctx, "view", strings.Repeat(letter, 4000), numberFields, false)
	})
}

func patchStep(name string, chunks uint8, number int) logStep {
	return txStep(name, func(ctx context.Context, _ *Node, _ *Tx) error {
		_, err := rowsFrom(0, 30, 103).patch(ctx, []int{0}, chunks, number)
		return err
	})
}

// logScript follows the tables of beforeLogScript.
var logScript = []logStep{
	txStep("several tables", func(ctx context.Context, n *Node, tx *Tx) error {
		return errors.Join(
			deleteAt(ctx, tx, "t", func(at int) bool { return at%3 == 0 || at == 22 }), alterColumns(ctx, tx, "t", []int{0, 1, 103}),
			rowsFrom(200, 3, 103).store(ctx, n.Append, "t", 10),
			n.Drop(ctx, "old"), n.Rename(ctx, "other", "old"), rowsFrom(10, 9).store(ctx, n.Create, "other", 5))
	}),
	{"a plain append", func(ctx context.Context, n *Node) error { return rowsFrom(30, 2).store(ctx, n.Append, "other", 5) }},
	patchStep("a patch", 0b101, 300), patchStep("a patch in place of another", 0xff, 400),
	{"a compaction", func(ctx context.Context, n *Node) error {
		t, err := n.Table(ctx, "t")
		if err != nil {
			return err
		}
		defer t.Release()
		r, err := rewriteChunks(ctx, t, []chunkRange{{0, 3}}, false)
		if err != nil {
			return err
		}
		return errors.Join(n.commitRewritten(ctx, t, r), r.piece.Release())
	}},
	longView("a"), longView("b"),
	{"a drop", func(ctx context.Context, n *Node) error { return n.Drop(ctx, "view") }},
	{"a replacement", func(ctx context.Context, n *Node) error { return rowsFrom(40, 2).store(ctx, n.Replace, "old", 5) }},
	{"a vacuum of a new table", func(ctx context.Context, n *Node) error { return n.Vacuum(ctx, "other") }},
	{"the last vacuum", func(ctx context.Context, n *Node) error { return n.Vacuum(ctx, "t") }},
}

// beforeLogScript returns a disk with three tables that have segments.
func beforeLogScript(t *testing.T) *vfstest.Disk {
	disk := vfstest.NewDisk()
	n := openQuiet(t, disk)
	for _, name := range []string{"t", "old", "other"} {
		must(t, rowsFrom(10, 20).store(t.Context(), n.Create, name, 10))
		must(t, rowsFrom(30, 2).store(t.Context(), n.Append, name, 10))
		must(t, rowsFrom(32+len(name), 1).store(t.Context(), n.Append, name, 10))
	}
	must(t, n.Close())
	return disk
}

// openQuiet opens a node that does nothing in the background.
func openQuiet(t *testing.T, fs vfs.FS) *Node {
	t.Helper()
	n, err := Open(t.Context(), Options{Dir: dataDir, FS: fs})
	must(t, err)
	n.compactor.close()
	n.backend.(*storage.Directory).LogSize = 8 << 10
	return n
}

// dumpTables returns all tables of one snapshot as text.
func dumpTables(t *testing.T, n *Node) string {
	t.Helper()
	must(t, n.Refresh())
	var text []byte
	now := n.Snapshot()
	for _, name := range now.Tables() {
		table, err := now.Table(t.Context(), name)
		if errors.Is(err, ErrStaleSnapshot) {
			return dumpTables(t, n)
		}
		must(t, err)
		text = fmt.Appendf(text, "\n%s %x", name, crc32.ChecksumIEEE([]byte(table.View())))
		for col, f := range table.Fields() {
			text = fmt.Appendf(text, "\n  %v", f)
			for chunk := range table.Chunks() {
				a, err := table.Column(t.Context(), chunk, col)
				must(t, err)
				for row := range a.N {
					text = a.Value(row).Append(append(text, ','))
				}
			}
		}
		must(t, table.Release())
	}
	return string(text)
}

// wantNoLeftovers returns an error if the directory has a file that n does not need.
func wantNoLeftovers(n *Node, disk *vfstest.Disk) error {
	files, err := disk.List(dataDir)
	for _, f := range files {
		kind, id := storage.Classify(f)
		if kind == packSuffix && n.piece(nil, id) == nil || kind == entrySuffix && n.tables[id] == nil ||
			strings.HasSuffix(f, ".tmp") || f == "eau2.log" && n.catalogue.logged.Len() == 0 {
			return fmt.Errorf("%s is left", f)
		}
	}
	return err
}

// eachLogStep calls f for each step with the disk before it, and with the tables before and after.
func eachLogStep(t *testing.T, f func(t *testing.T, s logStep, disk *vfstest.Disk, states []string)) {
	disk := beforeLogScript(t)
	n := openQuiet(t, disk)
	defer n.Close()
	snapshots := 0
	for _, s := range logScript {
		before, old, ops := disk.Clone(), dumpTables(t, n), len(disk.Ops())
		must(t, s.run(t.Context(), n))
		must(t, wantNoLeftovers(n, disk))
		if slices.ContainsFunc(disk.Ops()[ops:], func(o vfstest.Op) bool { return strings.HasSuffix(o.To, "eau2.log") }) {
			snapshots++
		} else if s.name == "a long view" { // it only fills the log
			continue
		}
		t.Run(s.name, func(t *testing.T) { f(t, s, before, []string{old, dumpTables(t, n)}) })
	}
	if snapshots < 2 {
		t.Error("the log was never full")
	}
}

func TestCrashLeavesAChangeAbsentOrWhole(t *testing.T) {
	eachLogStep(t, func(t *testing.T, s logStep, before *vfstest.Disk, states []string) {
		for change, crashed := 0, true; crashed; change += testsize.Of(11, 1, 1) {
			disk := before.Clone()
			n, may := openQuiet(t, disk), states
			died := dieAt(disk, change)
			if s.run(t.Context(), n) == nil {
				may = states[1:]
			}
			crashed = died()
			n.Close()
			for _, l := range losses[:3] {
				after, may := disk.Crash(l.kind, rand.New(rand.NewPCG(l.seed, uint64(change)))), may
				for range 2 {
					n := openQuiet(t, after)
					got := dumpTables(t, n)
					if err := errors.Join(wantNoLeftovers(n, after), n.Close()); err != nil || !slices.Contains(may, got) {
						t.Fatalf("change %d, %v: %v, the tables are %s\nwant one of %s", change, l, err, got, may)
					}
					if l.kind != vfstest.Keep {
						break
					}
					after, may = after.Crash(vfstest.Forget, nil), []string{got} // what it has shown must stay
				}
			}
		}
	})
}

func TestFailureLeavesAChangeAbsentOrWhole(t *testing.T) {
	eachLogStep(t, func(t *testing.T, s logStep, before *vfstest.Disk, states []string) {
		for at, left := 0, -1; left < 0; at += testsize.Of(7, 1, 1) {
			disk := before.Clone()
			n, may := openQuiet(t, disk), states
			left = at
			disk.Fail(func(o vfstest.Op) error {
				if o.Changes() {
					if left--; left == -1 {
						return syscall.EIO
					}
				}
				return nil
			})
			err := s.run(t.Context(), n)
			disk.Fail(nil)
			if err == nil {
				may = states[1:]
			} else if !errors.Is(err, ErrUnknownOutcome) {
				may = states[:1]
			}
			running := dumpTables(t, n)
			must(t, n.Close())
			n = openQuiet(t, disk)
			got := dumpTables(t, n)
			if err := errors.Join(wantNoLeftovers(n, disk), n.Close()); err != nil || !slices.Contains(may, got) || !slices.Contains(may, running) {
				t.Fatalf("change %d: %v, the tables are %s\nand then %s\nwant one of %s", at, err, running, got, may)
			}
		}
	})
}

// hookedDisk calls a function before each operation on names.
type hookedDisk struct {
	*vfstest.Disk
	before func()
}

func (d *hookedDisk) List(dir string) ([]string, error)    { d.before(); return d.Disk.List(dir) }
func (d *hookedDisk) ReadFile(name string) ([]byte, error) { d.before(); return d.Disk.ReadFile(name) }
func (d *hookedDisk) Map(name string) (vfs.Mapping, error) { d.before(); return d.Disk.Map(name) }
func (d *hookedDisk) Rename(from, to string) error         { d.before(); return d.Disk.Rename(from, to) }
func (d *hookedDisk) Remove(name string) error             { d.before(); return d.Disk.Remove(name) }

func TestReadOnlyNodeSeesAChangeAbsentOrWhole(t *testing.T) {
	eachLogStep(t, func(t *testing.T, s logStep, before *vfstest.Disk, states []string) {
		// The whole change comes between two operations of the reader.
		for at, done := 0, false; !done; at += testsize.Of(7, 1, 1) {
			disk := &hookedDisk{before.Clone(), func() {}}
			writer := openQuiet(t, disk.Disk)
			reader, left := open(t, Options{Dir: dataDir, FS: disk, ReadOnly: true}), at
			disk.before = func() {
				if left--; left == -1 {
					must(t, s.run(t.Context(), writer))
				}
			}
			if got := dumpTables(t, reader); !slices.Contains(states, got) {
				t.Fatalf("at operation %d the tables are %s\nwant one of %s", at, got, states)
			}
			if done = left >= 0; !done && dumpTables(t, reader) != states[1] {
				t.Fatalf("after operation %d the reader misses the change", at)
			}
			must(t, writer.Close())
		}
		// The reader comes between two operations of the writer.
		disk := &hookedDisk{before.Clone(), func() {}}
		writer, reader := openQuiet(t, disk), open(t, Options{Dir: dataDir, FS: disk.Disk, ReadOnly: true})
		defer writer.Close()
		disk.before = func() {
			got := dumpTables(t, reader)
			if !slices.Contains(states, got) {
				t.Errorf("the tables are %s\nwant one of %s", got, states)
			}
		}
		must(t, s.run(t.Context(), writer))
	})
}
