package cluster

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

func TestWhatNeedsNoMajorityGoesOn(t *testing.T) {
	for down := range 2 {
		t.Run(fmt.Sprint("without n", down), func(t *testing.T) {
			inWorld(t, 2, func(t *testing.T, w *world, m []*machine) {
				up, ctx, warnings := m[1-down], t.Context(), 0
				begun, refused := up.node.Begin(), up.node.Begin()
				defer refused.Rollback()
				wantRows(t, begun.Context(ctx), up.node, 0, 1, 2, 3)
				appendNumbers(t, begun.Context(ctx), up.node, 4, 5)
				m[down].crash()
				up.awaitMembers(1)
				up.node.SetHooks(Hooks{Warn: func(context.Context, string) { warnings++ }})
				must(t, begun.Commit(ctx))
				wantErr(t, up.tryLock(), ErrNoMajority)
				appendNumbers(t, refused.Context(ctx), up.node, 5, 6)
				wantErr(t, up.node.CreateView(refused.Context(ctx), "v", "FROM t", numberFields, false), ErrNoMajority)
				must(t, refused.Commit(ctx))
				up.append(6, 7)
				must(t, up.node.Rename(ctx, "t", "u"))
				createNumbers(t, ctx, up.node, 2)
				if warnings != 2 {
					t.Errorf("%d warnings", warnings)
				}
				up.crash()
				must(t, up.start())
				w.wantTables("t[0 1] u[0 1 2 3 4 5 6]")
				must(t, m[down].start())
				m[down].delete(0)
				w.wantTables("t[1] u[0 1 2 3 4 5 6]")
			})
		})
	}
}

func TestTheLogConfirmsChangesWithoutAMajority(t *testing.T) {
	drop := func(ctx context.Context, n *Node) error { return n.Drop(ctx, "t") }
	rename := func(ctx context.Context, n *Node) error { return n.Rename(ctx, "t", "u") }
	for name, c := range map[string]struct {
		alone   func(context.Context, *Node) error
		commits bool // the majority, meanwhile
		want    string
	}{
		"drop":                        {drop, true, "t@recovered[1 2 3 8 9]"},
		"rename":                      {rename, true, "u[1 2 3 8 9]"},
		"replace":                     {copyInPlace, false, "t[0 1 2 3] t@recovered[8 9]"},
		"replace that misses commits": {copyInPlace, true, "t[0 1 2 3] t@recovered[1 2 3 8 9]"},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
				w.cutOff(m[2])
				must(t, c.alone(t.Context(), m[2].node))
				m[1].append(8, 9)
				if c.commits {
					m[1].delete(0)
				}
				m[1].append(9, 10)
				w.heal()
				w.wantTables(c.want)
				time.Sleep(2 * repairDelay)
				for _, m := range m {
					m.crash()
					must(t, m.start())
					if ended := m.node.findLogged(func(t *storage.TableState, _ Entry) bool { return t.HasEnded() }); ended != nil {
						t.Errorf("%s still remembers %s", m.name, ended[0].Name)
					}
				}
				w.wantTables(c.want)
			})
		})
	}
}

func TestTheLogKeepsANameThatAnEntryHasGivenToo(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		w.cutOff(m[2])
		must(t, m[2].node.Rename(t.Context(), "t", "u"))
		tx := m[0].node.Begin()
		putNumbers(t, tx.Context(t.Context()), m[0].node.Create, "u", 7, 8)
		must(t, tx.Commit(t.Context()))
		w.heal()
		w.wantTables("u[7] u@n0[0 1 2 3]")
		must(t, m[1].tryLock())
	})
}

func TestTheDirectoryOfAMemberRefusesRecords(t *testing.T) {
	inWorld(t, 2, func(t *testing.T, w *world, m []*machine) {
		reader := open(t, Options{Dir: dataDir, FS: m[1].disk, ReadOnly: true})
		m[0].delete(0)
		must(t, reader.Refresh())
		wantRows(t, t.Context(), reader, 1, 2, 3)
		m[1].leave()
		alone := &machine{w: w, node: open(t, Options{Dir: dataDir, FS: m[1].disk})}
		wantErr(t, alone.tryLock(), ErrNoMajority)
		alone.append(4, 5)
		must(t, errors.Join(alone.node.Rename(t.Context(), "t", "u"), alone.node.Close(), m[1].start()))
		w.heal()
		w.wantTables("u[1 2 3 4]")
	})
}

func TestGossipDoesNotEndATableBeforeTheLogBringsItsSuccessor(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		behind := m[2].node
		old := behind.Snapshot().ids.Get("t")
		m[2].disk.Fail(failLog)
		must(t, copyInPlace(t.Context(), m[0].node))
		time.AfterFunc(lockTimeout/2, func() { m[2].disk.Fail(nil) })
		must(t, (*handler)(behind).Merge([]Entry{{ID: old, Dropped: true}}))
		w.wantTables("t[0 1 2 3]")
	})
}
