package app

import (
	"context"
	"errors"
	"testing"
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
