package cluster

import (
	"errors"
	"testing"

	"github.com/eau2db/eau2/internal/feature"
)

func TestLoadedFilesAreRefusedUntilAllNodesReadThem(t *testing.T) {
	m := startMeshOf(t, firstProtocol[feature.IngestFields]-1, 2, 2, true)
	m.protocol = 0
	for i, want := range []error{errNeedsFields, nil} {
		m.stop(i)
		if err := m.start(i).needFields(t.Context(), feature.IngestFields); !errors.Is(err, want) {
			t.Errorf("with %d upgraded nodes: got %v, want %v", i+1, err, want)
		}
	}
}
