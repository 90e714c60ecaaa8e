package cluster

import (
	"context"
	"errors"
	"testing"
)

func TestAGuardDecidesOnAChange(t *testing.T) {
	for _, nodes := range []int{1, 3} {
		m, refusal := startMesh(t, nodes, 2, true), errors.New("refused")
		n := m.nodes[nodes-1]
		createNumbers(t, t.Context(), n, 1)
		guarded := func(ctx context.Context, verdict error, change func(context.Context) error) error {
			ctx, release := n.Guard(ctx, func(_ context.Context, latest Snapshot) error {
				if !latest.Has("t") {
					t.Error("the check sees the change")
				}
				return verdict
			})
			defer release()
			return change(ctx)
		}
		drop := func(ctx context.Context) error { return n.Drop(ctx, "t") }
		rename := func(ctx context.Context) error { return n.Rename(ctx, "t", "u") }
		tx := n.Begin()
		must(t, guarded(tx.Context(t.Context()), refusal, drop))
		for i, err := range []error{
			tx.Commit(t.Context()), guarded(t.Context(), refusal, drop), guarded(t.Context(), refusal, rename),
		} {
			if !errors.Is(err, refusal) {
				t.Errorf("change %d on %d nodes: %v", i, nodes, err)
			}
		}
		m.wantNumbers(0)
		must(t, guarded(t.Context(), nil, drop))
	}
}
