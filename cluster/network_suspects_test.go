package cluster

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
)

// fill makes every write to the disk fail. free ends that.
func (m *machine) fill() (free func()) {
	m.disk.Fail(func(o vfstest.Op) error {
		if o.Kind == "write" {
			return syscall.ENOSPC
		}
		return nil
	})
	return func() { m.disk.Fail(nil) }
}

// again calls f until it does not fail for lack of a node, as statements do.
func (w *world) again(what string, f func(ctx context.Context) error) {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), 10*time.Second)
	defer cancel()
	begun := time.Now()
	err := f(ctx)
	for errors.Is(err, ErrUnavailable) && ctx.Err() == nil {
		time.Sleep(200 * time.Millisecond)
		err = f(ctx)
	}
	if took := time.Since(begun); err != nil || took > 2*time.Second {
		w.t.Errorf("%s took %v: %v", what, took, err)
	}
}

// A node whose disk is full holds up nobody, and makes room when tables are dropped. What it missed
// comes later.
func TestFullDiskOfOneNodeHoldsUpNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1, 4, 2)
		old, data := stepSample(3), stepSample(9)
		for _, name := range []string{"a", "b"} {
			_, err := old.loadAs(t.Context(), w.hosts[0].node, name)
			must(t, err)
		}
		w.settled(time.Hour)
		full := w.hosts[1]
		free := full.fill()
		ids := map[string]string{}
		for name, m := range map[string]*machine{"there": full, "elsewhere": w.hosts[2]} {
			w.again("a load "+name, func(ctx context.Context) (err error) {
				ids[name], err = data.loadAs(ctx, m.node, name)
				return err
			})
			for _, m := range w.hosts {
				w.again("a query", func(ctx context.Context) error { return data.check(m.node, name) })
			}
		}
		w.again("a drop there", func(ctx context.Context) error { return full.node.Drop(ctx, "a") })
		w.again("a drop elsewhere", func(ctx context.Context) error { return w.hosts[2].node.Drop(ctx, "b") })
		w.again("a change of a name there", func(ctx context.Context) error { return full.node.Rename(ctx, "there", "renamed") })
		w.again("a change of a name elsewhere", func(ctx context.Context) error { return w.hosts[2].node.Rename(ctx, "elsewhere", "moved") })
		free()
		w.settled(time.Hour)
		w.even()
		full.crash()
		must(t, full.start())
		w.settled(time.Hour)
		for _, id := range ids {
			w.kept(id, data)
		}
		if got := full.node.Tables(); len(got) != 2 {
			t.Errorf("tables: %q", got)
		}
	})
}

// If there is no other node for the copies, the node says so, until they are there.
func TestUnderReplicationIsReportedUntilItEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1, 2, 2)
		data := stepSample(3)
		var told []UnderReplication
		n := w.hosts[0].node
		n.OnUnderReplication(func(_ context.Context, s UnderReplication) { told = append(told, s) })
		short := func(want int, says string) {
			t.Helper()
			tables, err := n.Short(t.Context())
			if tables != want || !strings.Contains(fmt.Sprint(err), says) {
				t.Errorf("%d tables are short: %v", tables, err)
			}
		}
		_, err := data.loadAs(t.Context(), n, "a")
		must(t, err)
		short(0, "nil")
		free := w.hosts[1].fill()
		for _, name := range []string{"b", "c"} {
			w.again("a load", func(ctx context.Context) error {
				_, err := data.loadAs(ctx, n, name)
				return err
			})
		}
		if len(told) != 2 || told[0].Table != "b" || told[0].Copies != 1 || told[0].Wanted != 2 || !errors.Is(told[0].Err, syscall.ENOSPC) {
			t.Errorf("told of %v", told)
		}
		short(2, "")
		must(t, n.Drop(t.Context(), "c"))
		short(1, "")
		free()
		w.settled(time.Hour)
		short(0, "nil")
	})
}

// Several nodes may ask at once whether there is room.
func TestConcurrentSpaceChecks(t *testing.T) {
	d := startMesh(t, 1, 1, true).nodes[0].backend
	var g errgroup.Group
	for range 100 {
		g.Go(d.CheckSpace)
	}
	must(t, g.Wait())
}
