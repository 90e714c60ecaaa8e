package app

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/eau2db/eau2/engine"
)

// Both sides of a partition go on, and each leaves hints for the other.
func TestANodeThatWasCutOffDoesNotUndoTheChangesOfTheMajority(t *testing.T) {
	dir := t.TempDir()
	runThree(t, dir, func(ctx context.Context, node *Node) (err error) {
		if err := node.Barrier(ctx, "begun"); err != nil || node.Index() == 2 {
			return err
		}
		if node.Index() == 0 {
			node.run.local.mesh.Kill(node.ID(0)) // unlike Node.Kill, this lets it go on
		} else if _, gone := GetAndWait[bool](ctx, node.Store(), node.KeyAt(0, "never")); !errors.Is(gone, ErrNodeGone) {
			return gone
		}
		for _, k := range keysOfAllHomes(node, "k") {
			err = errors.Join(err, putAs(ctx, node, k, int64(node.Index()), false))
		}
		return err
	})
	runThree(t, dir, onNode(2, func(ctx context.Context, node *Node) (err error) {
		for _, k := range keysOfAllHomes(node, "k") {
			err = errors.Join(err, has(ctx, node, k, 1), node.Store().Delete(ctx, k))
		}
		return errors.Join(err, isEmpty(ctx, node))
	}))
}

// With one replica, nobody knows the value of a lost home, so a Put of another one succeeds.
func TestAValueThatIsReplacedWithoutADeleteGivesAWarning(t *testing.T) {
	var log strings.Builder
	o := engine.Options{Dir: t.TempDir(), Logger: slog.New(slog.NewTextHandler(&log, nil))}
	for _, f := range []ApplicationFunc{
		func(ctx context.Context, node *Node) error {
			put := func(name string, v int64) error { return putAs(ctx, node, node.KeyAt(0, name), v, false) }
			return errors.Join(put("other", 1), put("same", 1), node.Kill(0), put("other", 2), put("same", 1), put("new", 1))
		},
		func(ctx context.Context, node *Node) error { return has(ctx, node, node.KeyAt(0, "other"), 2) },
	} {
		synctest.Test(t, func(t *testing.T) {
			if err := RunLocal(t.Context(), 3, recovering(onNode(1, f)), o); err != nil {
				t.Fatal(err)
			}
		})
	}
	if strings.Count(log.String(), "two values") != 1 || !strings.Contains(log.String(), "key=other@node0") {
		t.Errorf("the log is %s", &log)
	}
}

// The value may be one that the home has put in its own run, so it stays.
func TestADeleteThatALostNodeNeverGetsGivesAWarning(t *testing.T) {
	var log strings.Builder
	o := engine.Options{Dir: t.TempDir(), Logger: slog.New(slog.NewTextHandler(&log, nil))}
	runThree(t, o.Dir, onNode(1, func(ctx context.Context, node *Node) error {
		k := node.KeyAt(0, "k")
		return errors.Join(putAs(ctx, node, k, 1, false), node.Kill(0), node.Store().Delete(ctx, k))
	}))
	synctest.Test(t, func(t *testing.T) {
		alone := RunOptions{Options: engine.Options{Dir: filepath.Join(o.Dir, "node0")}}
		if err := errors.Join(Run(t.Context(), alone, doNothing), RunLocal(t.Context(), 3, doNothing, o)); err != nil {
			t.Fatal(err)
		}
	})
	if !strings.Contains(log.String(), "key=k@node0") {
		t.Errorf("the log is %s", &log)
	}
}
