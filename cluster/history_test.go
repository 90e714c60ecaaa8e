package cluster

import (
	"context"
	"errors"
	"syscall"
	"testing"
	"time"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/internal/tables/timetravel"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func startHistory(t *testing.T, n *Node) {
	must(t, txStep("", func(ctx context.Context, n *Node, tx *Tx) error {
		table, err := n.Table(ctx, "t")
		if err != nil {
			return err
		}
		defer table.Release()
		s := table.Schema()
		s.History = "7 days"
		return tx.Alter(ctx, "t", s)
	}).run(t.Context(), n))
}

func deleteAndCommit(t *testing.T, n *Node, match func(at int) bool) {
	step := txStep("", func(ctx context.Context, _ *Node, tx *Tx) error { return deleteAt(ctx, tx, "t", match) })
	must(t, step.run(t.Context(), n))
}

func TestALargeDeleteIsUndoneAfterManySmallWrites(t *testing.T) {
	ctx, n := t.Context(), open(t, Options{})
	createNumbersWithHistory(t, ctx, n, 2000)
	deleteAndCommit(t, n, func(at int) bool { return at%100 > 0 })
	for i := range testsize.Of(520, 520, 2500) {
		appendNumbers(t, ctx, n, i, i+1)
		deleteAndCommit(t, n, func(at int) bool { return at == 0 })
	}
	must(t, n.ExpireVersions(ctx, "t", time.Time{}))
	all := n.Snapshot().Versions("t")
	last := len(all) - 1
	if last >= int(all[last].Number)-1 || last > maxVersions+compactHistoryEvery ||
		all[last].Number-all[last-sparedVersions].Number != sparedVersions {
		t.Errorf("%d earlier versions are left, or the newest have a gap", last)
	}
	for i, v := range all[:last] {
		next := all[i+1].Number
		if next == v.Number+1 {
			continue
		}
		found, err := all.Find(timetravel.Point{Time: &v.Until})
		if next > v.Number+16 || found.Number != v.Number {
			t.Fatalf("a time in the gap from version %d to %d finds %d: %v", v.Number, next, found.Number, err)
		}
	}
	must(t, restoreVersion(ctx, n, all[0]))
	wantNumbers(t, ctx, n, 2000, func(int64) bool { return false })
}

func TestAVersionTakesTheRoomOfItsChange(t *testing.T) {
	const chunks, versions = 500, 20
	n := open(t, Options{})
	n.compactor.close()
	must(t, rowsFrom(0, 2*chunks).store(t.Context(), withHistory(n), "t", 2))
	before := len(n.backend.State().Encode())
	for i := range versions {
		deleteAndCommit(t, n, func(at int) bool { return at == 10*i })
	}
	if each := (len(n.backend.State().Encode()) - before) / versions; each > 100 {
		t.Errorf("a version of %d chunks takes %d bytes", chunks, each)
	}
}

func TestCompactionKeepsTheRowsThatWereRestoredMeanwhile(t *testing.T) {
	n := open(t, Options{})
	m := newHistoryModel(t, n)
	deleteAndCommit(t, n, func(at int) bool { return at%2 == 1 })
	commit := m.startCompaction(n)
	must(t, restoreVersion(t.Context(), n, n.Snapshot().Versions("t")[0]))
	commit()
	m.present.wantPieces(t, n, 1)
}

func TestHistoryIsErasedOnAFullDisk(t *testing.T) {
	ctx, disk := t.Context(), vfstest.NewDisk()
	n := serveDisk(t, disk)
	defer n.Close()
	must(t, rowsFrom(0, 100).store(ctx, withHistory(n), "t", 10))
	must(t, rowsFrom(0, 100).store(ctx, n.Replace, "t", 10))
	deleteAndCommit(t, n, func(int) bool { return true })
	fillDisk(disk)
	wantErr(t, rowsFrom(0, 1).store(ctx, n.Create, "u", 10), syscall.ENOSPC)
	eraseVersions(t, n)
	if ids, _ := n.retainedTables(); len(ids) > 0 {
		t.Errorf("%v still take space", ids)
	}
}

func TestRunningAppendsNeverBypassAHistory(t *testing.T) {
	ctx, n := t.Context(), open(t, Options{})
	must(t, rowsFrom(0, 1).store(ctx, n.Create, "t", 10))
	for _, change := range []func(){func() { startHistory(t, n) }, func() { must(t, n.Drop(ctx, "t")) }} {
		w, err := n.Append(ctx, "t")
		must(t, err)
		change()
		wantErr(t, rowsFrom(1, 1).write(ctx, w, 10), ErrReplaced)
	}
}

func TestATableWithAHistoryChangesOnlyWithAMajority(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		ctx, n, rows := t.Context(), m[2].node, rowsFrom(0, 1)
		must(t, rows.store(ctx, withHistory(n), "u", 10))
		w.cutOff(m[2])
		for i, err := range []error{
			rows.store(ctx, n.Append, "u", 10), rows.store(ctx, n.Replace, "u", 10),
			rows.store(ctx, withHistory(n), "v", 10), n.Rename(ctx, "u", "v"), n.Drop(ctx, "u"),
		} {
			if !errors.Is(err, ErrNoMajority) {
				t.Errorf("change %d: %v", i, err)
			}
		}
		startHistory(t, m[0].node)
		must(t, n.Drop(ctx, "t")) // it has not heard of that
		must(t, m[0].node.Drop(ctx, "u"))
		w.heal()
		w.wantTables("t[0 1 2 3]")
	})
}

func TestAVersionStandsOnlyForTheRestOfItsMinute(t *testing.T) {
	all := timetravel.Timeline{
		{Number: 1, Time: time.Unix(0, 0), Until: time.Unix(70, 0), Thinned: true},
		{Number: 900, Time: time.Unix(9000, 0)},
	}
	for second, want := range map[int64]uint64{70: 1, 119: 1, 120: 0, 8999: 0, 9000: 900} {
		v, err := all.Find(timetravel.Point{Time: new(time.Unix(second, 0))})
		if v.Number != want || (err != nil) != (want == 0) {
			t.Errorf("second %d finds version %d, want %d: %v", second, v.Number, want, err)
		}
	}
}
