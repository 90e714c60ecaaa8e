package storage

import (
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Older releases take a manifest for damaged if it has more than they expect, unless the version of
// its frame is new to them.
func TestOnlyManifestsWithTypesHaveALaterFrame(t *testing.T) {
	for kind, version := range map[sqltype.Kind]byte{sqltype.Date: 1, sqltype.Interval: 4} {
		m, err := NewManifest("id", "home", "t", []column.Field{{Name: "s", Type: column.String}}, []*column.Dict{nil}, nil)
		must(t, err)
		m.Declared = []sqltype.Declaration{{Kind: kind, Given: true}}
		b := m.Encode()
		if again, err := ReadManifest(b); err != nil || again.Declaration(0).Kind != kind || b[4] != version {
			t.Errorf("%v: version %d, %+v, %v", kind, b[4], again, err)
		}
	}
}
