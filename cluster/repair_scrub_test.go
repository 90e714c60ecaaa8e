package cluster

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// Damage that is not found while a node runs adds up, until all copies fail at their next start.
func TestVerifyFindsDamageInEveryByte(t *testing.T) {
	for _, data := range []sample{{seed: 1, rows: 4, chunkRows: 2}, {seed: 1}} {
		n := startMesh(t, 2, 2, true).nodes[0]
		must(t, data.load(n, "t"))
		tab, err := n.Table(t.Context(), "t")
		must(t, err)
		c, err := n.loadContent(tab.ID()) // the repairer does not see this one
		must(t, err)
		v := c.values.(*storage.DirectoryValues)
		verify := func() error { return v.Verify(func(int64) error { return nil }) }
		b := v.Packs()[0].Bytes
		for i := range b {
			b[i] ^= 1 << (i % 8)
			if err := verify(); !errors.Is(err, ErrCorrupt) {
				t.Fatalf("%d rows, byte %d of %d is damaged: %v", data.rows, i, len(b), err)
			}
			b[i] ^= 1 << (i % 8)
		}
		must(t, errors.Join(verify(), v.Close(), tab.Release()))
	}
}

// A node has read its manifests long ago, but a new node needs them from the files.
func TestDamagedManifestsAreRenewed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1, 2, 2)
		data := sample{columns: 2}
		id, err := data.loadAs(t.Context(), w.hosts[0].node, "empty")
		must(t, err)
		for _, m := range w.hosts {
			tab, err := m.node.TableOf(t.Context(), id)
			must(t, err)
			b := tab.content.values.(*storage.DirectoryValues).InPlace(storage.ValueID{Kind: storage.ManifestValue})
			b[len(b)/2] ^= 1
			must(t, tab.Release())
			time.Sleep(2 * scrubInterval)
		}
		must(t, w.add().start())
		w.kept(id, data)
	})
}

// A false alarm would make a node quarantine its files.
func TestVerifyAcceptsTheDirectoriesOfAllFormats(t *testing.T) {
	kept, err := filepath.Glob("../engine/internal/systest/sqltest/testdata/formats/*/eau2.node")
	must(t, err)
	for format := 1; format <= storage.FilterFormat; format++ {
		file, err := os.ReadFile(fmt.Sprintf("../engine/internal/systest/sqltest/testdata/formats/%d/eau2.node", format))
		if !strings.Contains(string(file), fmt.Sprintf("\nformat %d\n", format)) {
			t.Errorf("there is no directory of format %d: %q, %v", format, file, err)
		}
	}
	for _, from := range kept {
		dir := t.TempDir()
		must(t, os.CopyFS(dir, os.DirFS(filepath.Dir(from))))
		n, err := Open(t.Context(), Options{Dir: dir})
		must(t, err)
		for _, s := range slices.AppendSeq(slices.Collect(maps.Values(n.tables)), maps.Values(n.pieces)) {
			if s.head {
				continue
			}
			c, err := n.loadContent(s.id)
			must(t, err)
			v := c.values.(*storage.DirectoryValues)
			if err := v.Verify(func(int64) error { return nil }); err != nil {
				t.Errorf("%s: %v", from, err)
			}
			must(t, v.Close())
		}
		must(t, n.Close())
	}
}

func TestScrubbingSlowsDownWhileThereAreQueries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var p scrubPace
		idle := p.pause(scrubRate)
		p.queried.Store(true)
		busy := p.pause(scrubRate)
		time.Sleep(busyTime / 2)
		still := p.pause(scrubRate)
		time.Sleep(busyTime)
		if after := p.pause(scrubRate); idle != time.Second || busy != 8*idle || still != busy || after != idle {
			t.Errorf("the pauses are %v, %v, %v and %v", idle, busy, still, after)
		}
	})
}
