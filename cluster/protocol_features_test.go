package cluster

import (
	"errors"
	"strings"
	"testing"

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
	err := CheckProtocols("a", OwnProtocol(), "b", Protocol{Version: 9, Oldest: 8})
	const advice = "upgrade b and all other old nodes to release 0.12 first"
	if !errors.Is(err, ErrProtocol) || !strings.Contains(err.Error(), advice) {
		t.Errorf("protocol 9: %v", err)
	}
	if err := CheckProtocols("a", OwnProtocol(), "b", Protocol{Version: 10, Oldest: 9}); err != nil {
		t.Errorf("protocol 10: %v", err)
	}
}
