package cluster

import (
	"strings"
	"testing"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
)

// A table never seems whole if some of its rows cannot be read.
func TestDamagedSegmentIsMissed(t *testing.T) {
	s := stepSample(1)
	disk, _ := storeOn(t, vfstest.NewDisk(), "grown")
	files := disk.Files(dataDir)
	for file, content := range files {
		if _, has := files[strings.TrimSuffix(file, firstPack)+entrySuffix]; has || !strings.HasSuffix(file, firstPack) {
			continue
		}
		for at := 0; at < len(content); at += flipStride() {
			damaged := disk.Clone()
			must(t, damaged.Edit(file, func(b []byte) []byte { b[at] ^= 1 << (at % 8); return b }))
			n, err := openDisk(damaged)
			must(t, err)
			tab, err := n.Table(t.Context(), "grown")
			if err == nil {
				if tab.Rows() != int64(s.rows)+1 {
					t.Fatalf("byte %d: %d rows", at, tab.Rows())
				}
				must(t, tab.Release())
			}
			must(t, n.Close())
		}
	}
}
