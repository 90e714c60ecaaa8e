package cluster

import (
	"testing"

	"github.com/eau2db/eau2/internal/feature"
)

func TestEachFeatureIsLackedOnlyByOlderNodes(t *testing.T) {
	for f := range feature.Count {
		current := []Member{{}, {Protocol: protocolVersion}, {Protocol: firstProtocol[f]}}
		if AnyLacks(current, f) {
			t.Errorf("this release lacks feature %d", f)
		}
		if !AnyLacks(append(current, Member{Protocol: oldestProtocol}), f) {
			t.Errorf("feature %d has no row in firstProtocol, or all nodes have it and it can go", f)
		}
	}
}
