package storage

import (
	"testing"

	"github.com/eau2db/eau2/cluster/vfs"
)

type releasedMapping struct {
	vfs.Mapping
	releases int
}

func (m *releasedMapping) Release() { m.releases++ }

func TestPackReleasesItsPagesAsItIsCached(t *testing.T) {
	m := &releasedMapping{}
	p := &pack{m: m}
	for range 10 {
		p.cached(releaseEvery/4 + 1)
	}
	p.cached(3 * releaseEvery)
	if m.releases != 3 {
		t.Errorf("%d releases", m.releases)
	}
}
