package cluster

import (
	"context"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// loading begins a load at m with create, and waits until another node has stored its part. wait
// returns the id of the table if the load was acknowledged, or "".
func (m *machine) loading(data sample, create func(ctx context.Context, name string) (*Writer, error)) (wait func() string) {
	id, done := "", make(chan struct{})
	go func() {
		defer close(done)
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
		defer cancel()
		w, err := create(ctx, "t")
		if err == nil {
			err = data.write(ctx, w, 0, data.rows)
		}
		if err == nil {
			id = w.id
		} else if !expected(err) {
			m.w.t.Errorf("load: %v", err)
		}
	}()
	for !m.w.prepared(m) {
		time.Sleep(100 * time.Microsecond)
	}
	return func() string { <-done; return id }
}

// prepared reports whether all nodes but m have stored a table that is not in their catalogue.
func (w *world) prepared(but *machine) bool {
	for _, m := range w.running() {
		m.node.mu.RLock()
		n := len(m.node.prepared)
		m.node.mu.RUnlock()
		if m != but && n == 0 {
			return false
		}
	}
	return true
}

// kept checks that an acknowledged table is complete at all nodes.
func (w *world) kept(id string, data sample) {
	w.t.Helper()
	for _, m := range w.running() {
		t, err := m.node.TableOf(context.Background(), id)
		if err == nil {
			err = storage.WithCleanup(data.compare(t), t.Release())
		}
		if err != nil {
			w.t.Errorf("an acknowledged table at %s: %v", m.name, err)
		}
	}
}

// What happens to the others between the storing of chunks and the entry in the catalogue must not
// lose a load that is acknowledged.
func TestAcknowledgedLoadsAreDurable(t *testing.T) {
	// A seed chooses the moment of the trouble. From 8 on, the load replaces a table.
	seeds := testsize.Of([]uint64{12}, []uint64{3, 12}, []uint64{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15})
	for name, trouble := range map[string]func(w *world){
		"the node that loads is cut off": func(w *world) {
			w.network.Partition([]string{w.hosts[0].ip}, []string{w.hosts[1].ip, w.hosts[2].ip, w.hosts[3].ip})
			time.Sleep(3 * time.Minute)
			w.network.Heal()
		},
		"all others are killed and come back": func(w *world) {
			for _, m := range w.hosts[1:] {
				m.crash()
			}
			time.Sleep(20 * time.Second)
			for _, m := range w.hosts[1:] {
				must(w.t, m.start())
			}
		},
		"one is killed": func(w *world) { w.hosts[1].crash() },
	} {
		t.Run(name, func(t *testing.T) {
			for _, seed := range seeds {
				synctest.Test(t, func(t *testing.T) {
					w := newWorld(t, seed, 4, 2)
					data, create := stepSample(9), w.hosts[0].node.Create
					if seed >= 8 {
						must(t, stepSample(1).load(w.hosts[2].node, "t"))
						create = w.hosts[0].node.Replace
					}
					wait := w.hosts[0].loading(data, create)
					time.Sleep(time.Duration(seed%8*(seed%8)) * 250 * time.Microsecond)
					trouble(w)
					id := wait()
					t.Logf("acknowledged: %v", id != "")
					w.settled(2 * time.Hour)
					if id != "" {
						w.kept(id, data)
					}
				})
			}
		})
	}
}

// A node that is closed while it waits for others to take the entry of its table removes the files
// of the table. So the entry must go too.
func TestLoadThatEndsWithItsNodeLeavesNoTable(t *testing.T) {
	for seed := range uint64(8) {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, seed, 2, 2)
			m := w.hosts[0]
			wait := m.loading(stepSample(9), m.node.Create)
			for len(m.node.Tables()) == 0 {
				time.Sleep(100 * time.Microsecond)
			}
			w.network.Partition([]string{m.ip}, []string{w.hosts[1].ip})
			m.leave()
			if wait() != "" {
				t.Fatal("the load was acknowledged")
			}
			w.network.Heal()
			must(t, m.start())
			w.settled(time.Hour)
			for _, m := range w.running() {
				if got := m.node.Tables(); len(got) > 0 {
					t.Errorf("%s has %q", m.name, got)
				}
			}
		})
	}
}

// Damaged files of one node hide nothing, at no node, and are replaced from the copies of others.
func TestDamageOfOneNodeIsReadAroundAndRepaired(t *testing.T) {
	for part := 11; part >= 0; part -= testsize.Of(12, 4, 1) {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t, 1, 3, 2)
			data := stepSample(9)
			id, err := data.loadAs(t.Context(), w.hosts[0].node, "t")
			must(t, err)
			w.settled(time.Hour)
			m := w.hosts[1]
			m.leave()
			packs := 0
			for file := range m.disk.Files(dataDir) {
				if kind, _ := storage.Classify(filepath.Base(file)); kind == packSuffix {
					packs++
					must(t, m.disk.Edit(file, func(b []byte) []byte {
						b[len(b)*part/12] ^= 4
						return b
					}))
				}
			}
			if packs == 0 {
				t.Fatal("nothing to damage")
			}
			must(t, m.start())
			w.kept(id, data)
			time.Sleep(10 * time.Minute)
			w.settled(time.Hour)
			m.leave()
			must(t, m.start())
			w.kept(id, data)
			if err := m.node.damage(id); err != nil {
				t.Errorf("the damage of part %d is still there: %v", part, err)
			}
			w.even()
		})
	}
}

// Damage of data that was read before, or that nobody reads, is found and repaired.
func TestDamageAfterTheFirstReadIsFound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1, 3, 2)
		data := stepSample(9)
		id, err := data.loadAs(t.Context(), w.hosts[0].node, "t")
		must(t, err)
		w.settled(time.Hour)
		w.kept(id, data)
		for _, m := range w.hosts {
			tab, err := m.node.TableOf(t.Context(), id)
			must(t, err)
			v := tab.content.values.(*storage.DirectoryValues)
			first := 0
			for !v.Has(first) {
				first++
			}
			b := v.InPlace(storage.ValueID{Chunk: tab.content.manifest.Chunks[first]})
			b[len(b)/2] ^= 4
			must(t, tab.Release())
			time.Sleep(scrubInterval + time.Minute)
			w.settled(time.Hour)
			w.kept(id, data)
			if n := m.node.Progress().Renewed; n != 1 {
				t.Errorf("%s has copied %d damaged tables again", m.name, n)
			}
		}
	})
}

// damage returns the damage that a node knows of a table.
func (n *Node) damage(id string) error {
	t, err := n.TableOf(context.Background(), id)
	if err != nil {
		return err
	}
	return storage.WithCleanup(t.content.damageOf(), t.Release())
}
