package cluster

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/eau2db/eau2/column"
)

func TestARunningAppendFollowsRewrites(t *testing.T) {
	onEveryTopology(t, func(t *testing.T, n, other *Node) {
		ctx := t.Context()
		createNumbers(t, ctx, n, 3)
		w, err := other.Append(ctx, "t")
		must(t, err)
		must(t, deleting(t, n, 1).Commit(ctx))
		must(t, n.Vacuum(ctx, "t"))
		must(t, copyInPlace(ctx, n))
		writeNumbers(t, ctx, w, 3, 4)
		wantRows(t, ctx, n, 0, 2, 3)
	})
}

func TestARunningAppendEndsWithItsTable(t *testing.T) {
	for name, change := range map[string]func(*testing.T, context.Context, *Node){
		"dropped and made again": func(t *testing.T, ctx context.Context, n *Node) {
			must(t, n.Drop(ctx, "t"))
			createNumbers(t, ctx, n, 1)
		},
		"replaced by one with a constraint": func(t *testing.T, ctx context.Context, n *Node) {
			w, err := n.Replace(ctx, "t")
			must(t, err)
			w.Define(Schema{Enforced: true, Columns: []Column{{NotNull: true}}})
			writeNumbers(t, ctx, w, 0, 1)
		},
	} {
		t.Run(name, func(t *testing.T) {
			onEveryTopology(t, func(t *testing.T, n, other *Node) {
				ctx := t.Context()
				createNumbers(t, ctx, n, 1)
				w, err := other.Append(ctx, "t")
				must(t, err)
				change(t, ctx, n)
				_, err = w.Commit(ctx, numberFields, make([]*column.Dict, 2))
				wantErr(t, err, ErrReplaced)
			})
		})
	}
}

// A node installs the entries of a replacement, and removes the old table in a second step.
func TestNoAppendReachesASupersededTable(t *testing.T) {
	m, ctx := startMesh(t, 2, 2, false), t.Context()
	n := m.nodes[0]
	createNumbers(t, ctx, n, 1)
	w, err := n.Append(ctx, "t")
	must(t, err)
	old, _ := n.entry(w.Of())
	n.installEntries([]Entry{n.supersede(ctx, old, nil)})
	_, err = w.Commit(ctx, numberFields, make([]*column.Dict, 2))
	wantErr(t, err, ErrReplaced)
}

func TestAlterWaitsForThoseWhoShareTheSchema(t *testing.T) {
	onEveryTopology(t, func(t *testing.T, n, other *Node) {
		ctx := t.Context()
		createNumbers(t, ctx, n, 1)
		share := func() (release func()) {
			release, err := other.ShareSchema(ctx, "t")
			must(t, err)
			return release
		}
		long := share()
		tx, locked := n.Begin(), make(chan error, 1)
		go func() { locked <- tx.LockSchema(ctx, "t") }()
		synctest.Wait()
		share()() // short appends go on meanwhile
		appendNumbers(t, ctx, other, 1, 2)
		if len(locked) > 0 {
			t.Fatal("the transaction has not waited")
		}
		long()
		must(t, <-locked)
		wantRows(t, tx.Context(ctx), n, 0, 1)

		shared := make(chan func(), 1)
		go func() { shared <- share() }()
		synctest.Wait()
		if len(shared) > 0 {
			t.Fatal("the append has not waited")
		}
		tx.Rollback()
		(<-shared)()
	})
}
