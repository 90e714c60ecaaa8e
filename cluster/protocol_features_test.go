package cluster

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/internal/feature"
)

func TestEachFeatureIsLackedOnlyByOlderNodes(t *testing.T) {
	for f := range feature.Count {
		current := []Member{{}, {Protocol: protocolVersion}, {Protocol: firstProtocol[f]}}
		if AnyLacks(current, f) {
			t.Errorf("this release lacks feature %d", f)
		}
		older := Member{Protocol: oldestProtocol}
		if f == feature.Log { // see firstProtocol
			older.Protocol = firstProtocol[f] - 1
		}
		if !AnyLacks(append(current, older), f) {
			t.Errorf("feature %d has no row in firstProtocol, or all nodes have it and it can go", f)
		}
	}
}

func TestATooOldNodeIsToldThroughWhichReleaseToUpgrade(t *testing.T) {
	err := CheckProtocols("a", OwnProtocol(), "b", Protocol{Version: 8, Oldest: 5})
	const advice = "upgrade b and all other old nodes to release 0.11 first"
	if !errors.Is(err, ErrProtocol) || !strings.Contains(err.Error(), advice) {
		t.Errorf("protocol 8: %v", err)
	}
	if err := CheckProtocols("a", OwnProtocol(), "b", Protocol{Version: 9, Oldest: 8}); err != nil {
		t.Errorf("protocol 9: %v", err)
	}
}

// The statement may have begun before the older node came back.
func TestAnAppendThatSharesTheSchemaTakesNoWriteLock(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	n := startMeshOf(t, firstProtocol[feature.CommitLock]-1, 1, 1, false).nodes[0]
	putNumbers(t, ctx, withHistory(n), "t", 0, 1)
	release, err := n.ShareSchema(ctx, "t")
	must(t, err)
	alter := n.Begin()
	defer alter.Rollback()
	must(t, alter.Lock(ctx, "t")) // as LockSchema does before it waits for the sharers
	appendNumbers(t, ctx, n, 1, 2)
	release()
	must(t, alter.LockSchema(ctx, "t"))
}
