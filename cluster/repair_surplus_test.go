package cluster

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// grow starts another node.
func (m *mesh) grow(disk bool) *Node {
	m.t.Helper()
	m.nodes, m.disks = append(m.nodes, nil), append(m.disks, nil)
	if disk {
		m.disks[len(m.disks)-1] = vfstest.NewDisk()
	}
	return m.start(len(m.nodes) - 1)
}

// packBytes returns the size of all packs on a disk.
func packBytes(disk *vfstest.Disk) (n int) {
	for file, b := range disk.Files(dataDir) {
		if strings.HasSuffix(file, packSuffix) {
			n += len(b)
		}
	}
	return n
}

func TestSurplusGoesWhenTheHomesHaveIt(t *testing.T) {
	for _, disks := range []bool{true, false} {
		m := startMesh(t, 3, 2, disks)
		s := sample{seed: 1, rows: 400, chunkRows: 7}
		for _, n := range m.nodes {
			if disks {
				n.backend.(*storage.Directory).PackSize = 8 << 10 // several packs
			}
		}
		must(t, s.load(m.nodes[0], "t"))
		before := m.copies("t")
		m.grow(disks)
		bytes := 0
		for _, n := range m.nodes[:3] {
			wantErr(t, n.repair.repairAll(), errUnconfirmed)
			if disks {
				bytes += packBytes(m.disks[slices.Index(m.nodes, n)])
			}
		}
		for i, n := range m.copies("t") {
			if n < before[i] {
				t.Fatalf("chunk %d is on %d nodes, was on %d, and the new one has nothing", i, n, before[i])
			}
		}
		must(t, m.nodes[3].repair.repairAll())
		m.repairAll()
		for i, n := range m.copies("t") {
			if n != 2 {
				t.Errorf("chunk %d is on %d nodes", i, n)
			}
		}
		for _, n := range m.nodes {
			must(t, s.check(n, "t"))
		}
		if !disks {
			continue
		}
		for _, d := range m.disks[:3] {
			bytes -= packBytes(d)
		}
		if bytes <= 0 {
			t.Errorf("the packs have grown by %d bytes", -bytes)
		}
		for i := range m.nodes { // compare the disk with the memory
			m.kill(i)
		}
		for i := range m.nodes {
			m.start(i)
		}
		m.wantHomes()
		for _, n := range m.nodes {
			must(t, s.check(n, "t"))
		}
	}
}

func TestNothingIsSurplusWhereNodesAreFew(t *testing.T) {
	m := startMesh(t, 3, 3, true)
	s := sample{seed: 1, rows: 100, chunkRows: 7}
	must(t, s.load(m.nodes[0], "t"))
	m.kill(1)
	m.repairAll()
	m.kill(2)
	m.repairAll()
	must(t, s.check(m.nodes[0], "t"))
	if n := m.nodes[0].Progress().Removed; n != 0 {
		t.Errorf("%d chunks were removed", n)
	}
}

// A query goes on reading the table that it holds, even if chunks are removed meanwhile.
func TestHeldTableKeepsWhatIsRemoved(t *testing.T) {
	m := startMesh(t, 2, 1, true)
	s := sample{seed: 1, rows: 400, chunkRows: 7}
	must(t, s.load(m.nodes[0], "t"))
	held, err := m.nodes[0].Table(t.Context(), "t")
	must(t, err)
	again, err := held.Acquire()
	must(t, err)
	mapped, _ := m.disks[0].Open()
	m.grow(true)
	m.repairAll()
	if m.nodes[0].Progress().Removed == 0 {
		t.Fatal("nothing was removed")
	}
	more, _ := m.disks[0].Open()
	if more <= mapped {
		t.Errorf("%d mappings, there were %d", more, mapped)
	}
	m.nodes[0].remote.node = nil // it must not ask other nodes
	for i := range held.Chunks() {
		if held.content.values.Has(i) {
			_, err := held.Column(t.Context(), i, 0)
			must(t, err)
		}
	}
	m.nodes[0].remote.node = m.nodes[0]
	must(t, held.Release())
	must(t, s.compare(again))
	must(t, again.Release())
	packs := 0
	for file := range m.disks[0].Files(dataDir) {
		if strings.HasSuffix(file, packSuffix) {
			packs++
		}
	}
	if after, _ := m.disks[0].Open(); after != packs {
		t.Errorf("%d mappings stay of %d packs", after, packs)
	}
}

func TestTableThatIsDroppedWhileItIsRepairedLeavesNothing(t *testing.T) {
	m := startMesh(t, 2, 1, true)
	must(t, sample{seed: 1, rows: 400, chunkRows: 7}.load(m.nodes[0], "t"))
	m.grow(true)
	must(t, m.nodes[2].repair.repairAll())
	var drop sync.Once
	m.disks[0].Fail(func(o vfstest.Op) error {
		if o.Kind == "rename" && strings.HasSuffix(o.To, packSuffix) {
			drop.Do(func() {
				e, _ := m.nodes[0].entry(m.nodes[0].catalogue.ids.Get("t"))
				e.Dropped = true
				for _, n := range m.nodes[1:] {
					must(t, n.merge([]Entry{e}))
				}
				// The node handles the drop right after this function returns, because both need
				// the disk.
				go func() { _ = m.nodes[0].merge([]Entry{e}) }()
			})
		}
		return nil
	})
	for len(m.nodes[0].Tables()) > 0 {
		_ = m.nodes[0].repair.repairAll()
	}
	_ = m.nodes[0].repair.repairAll()
	m.forgetGone()
	for i, d := range m.disks {
		if n := packBytes(d); n > 0 {
			t.Errorf("node %d has %d bytes of packs", i, n)
		}
	}
}

// aloneTable opens a disk with a table in several packs.
func aloneTable(t *testing.T, disk *vfstest.Disk, s sample) (*Node, *stored) {
	t.Helper()
	n, err := openDisk(disk)
	must(t, err)
	n.backend.(*storage.Directory).PackSize = 2 << 10
	must(t, s.load(n, "t"))
	return n, n.tables[n.catalogue.ids.Get("t")]
}

// After a crash during a removal, each chunk to remove is there or gone, and everything else is as
// before.
func TestCrashWhileChunksAreRemoved(t *testing.T) {
	s := sample{seed: 1, rows: 24, chunkRows: 2}
	for name, goes := range map[string]map[int]bool{
		"some": {1: true, 2: true, 7: true},
		"all":  {0: true, 1: true, 2: true, 3: true, 4: true, 5: true, 6: true, 7: true, 8: true, 9: true, 10: true, 11: true},
	} {
		t.Run(name, func(t *testing.T) {
			for change, crashed := 0, true; crashed; change += testsize.Of(5, 1, 1) {
				disk := vfstest.NewDisk()
				n, st := aloneTable(t, disk, s)
				c, err := st.loadLocal()
				must(t, err)
				died := dieAt(disk, change)
				v, err := n.backend.RemoveChunks(st.id, c.values, goes)
				crashed = died()
				if crashed {
					wantErr(t, err, vfstest.ErrCrashed)
				} else {
					must(t, err)
					must(t, v.Close())
				}
				for _, l := range losses {
					after := disk.Clone().Crash(l.kind, rand.New(rand.NewPCG(l.seed, uint64(change))))
					wantWithout(t, after, s, goes, !crashed)
				}
				disk.Fail(nil)
				must(t, c.release())
				must(t, n.Close())
			}
		})
	}
}

// wantWithout checks a table from which some chunks may be gone. If gone is true they must be.
func wantWithout(t *testing.T, disk *vfstest.Disk, s sample, goes map[int]bool, gone bool) {
	t.Helper()
	n, err := openDisk(disk)
	must(t, err)
	defer n.Close()
	tab, err := n.Table(t.Context(), "t")
	must(t, err)
	defer tab.Release()
	first := 0
	for i := range tab.Chunks() {
		has := tab.content.values.Has(i)
		if !has && !goes[i] || has && goes[i] && gone {
			t.Fatalf("chunk %d: it is there: %v", i, has)
		}
		for col := range s.fields() {
			a, err := tab.Column(t.Context(), i, col)
			if !has {
				wantErr(t, err, ErrNoValue)
				continue
			}
			must(t, err)
			for k := range a.N {
				if a.Value(k) != s.value(first+k, col) {
					t.Fatalf("chunk %d has another value", i)
				}
			}
		}
		first += tab.ChunkRows(i)
	}
	for file := range disk.Files(dataDir) {
		if strings.HasSuffix(file, temporary) {
			t.Fatalf("%s is left", file)
		}
	}
}

// copyLacks copies the chunks that a node lacks, and removes nothing.
func (n *Node) copyLacks() error {
	if err := n.copying.lock(n.repair.ctx); err != nil {
		return err
	}
	defer n.copying.unlock()
	n.repair.members, n.repair.healthy = n.Members(), map[string]bool{}
	tables, err := n.repair.tables()
	for _, t := range tables {
		if len(t.missing) > 0 {
			err = storage.WithCleanup(err, n.repair.copy(n.repair.ctx, t.Table, t.missing))
		}
		err = storage.WithCleanup(err, t.Release())
	}
	n.repair.healthy = map[string]bool{}
	return err
}

// A removal that fails is tried again. Until then nobody may count on its chunks.
func TestRemovalThatFailsIsDoneAgain(t *testing.T) {
	for _, kind := range []string{"create", "write", "sync", "rename", "remove", "syncdir", "map"}[testsize.Of(4, 0, 0):] {
		m := startMesh(t, 2, 1, true)
		if kind == "remove" { // packs with a single chunk are removed
			m.nodes[0].backend.(*storage.Directory).PackSize = 1 << 10
		}
		s := sample{seed: 1, rows: testsize.Of(60, 160, 160), chunkRows: 2}
		must(t, s.load(m.nodes[0], "t"))
		m.grow(true)
		for _, n := range m.nodes {
			must(t, n.copyLacks())
		}
		var once sync.Once
		broken := errors.New("broken")
		m.disks[0].Fail(func(o vfstest.Op) (err error) {
			if o.Kind == kind {
				once.Do(func() { err = broken })
			}
			return err
		})
		err := m.nodes[0].repair.repairAll()
		if !errors.Is(err, broken) {
			t.Fatalf("%s: error is %v", kind, err)
		}
		b, err := m.nodes[0].durableChunks(m.nodes[0].catalogue.ids.Get("t"))
		must(t, err)
		again, err := openDisk(m.disks[0].Clone())
		must(t, err)
		tab, err := again.Table(t.Context(), "t")
		must(t, err)
		for i := range tab.Chunks() {
			if b.has(i) && !tab.Has(i) {
				t.Errorf("%s: chunk %d is gone, and others count on it", kind, i)
			}
		}
		must(t, errors.Join(tab.Release(), again.Close()))
		m.repairAll()
		m.kill(0)
		m.start(0)
		m.wantHomes()
		must(t, s.check(m.nodes[0], "t"))
	}
}

// viewed is a network whose node sees only the given members.
type viewed struct {
	Network
	mu      sync.Mutex
	members []Member
	late    func() // called before a request
	heard   func() // called after the answer
	tells   func() // called before an announcement
}

func (v *viewed) Announce(ctx context.Context, entries []Entry) error {
	if v.tells != nil {
		v.tells()
	}
	return v.Network.Announce(ctx, entries)
}

func (v *viewed) Members() []Member {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.members
}

func (v *viewed) Call(ctx context.Context, node, kind string, request []byte) ([]byte, error) {
	if v.late != nil {
		v.late()
	}
	b, err := v.Network.Call(ctx, node, kind, request)
	if v.heard != nil {
		v.heard()
	}
	return b, err
}

func (v *viewed) see(members ...Member) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.members = members
}

// view makes node i see the given members, and stops its repair and its log.
func (m *mesh) view(i int) *viewed {
	n := m.nodes[i]
	n.repair.close()
	n.stopLog()
	v := &viewed{Network: n.net, members: n.net.Members()}
	n.net = v
	return v
}

// A node confirms a copy to another one, and then finds that the other one is the home. It must not
// count on that copy.
func TestWithdrawnReplicaIsNotReliedOn(t *testing.T) {
	m := startMesh(t, 1, 1, false)
	s := sample{seed: 1, rows: 60, chunkRows: 2}
	must(t, s.load(m.nodes[0], "t"))
	m.grow(false)
	must(t, m.nodes[1].copyLacks())
	stays, goes := m.view(0), m.view(1)
	both, first := stays.Members(), m.nodes[0].Self()
	repair := func(i int) error {
		r := &repairer{node: m.nodes[i], newTables: m.nodes[i].repair.newTables, ctx: t.Context()}
		return r.repairAll()
	}
	stays.see(first)
	goes.see(first)
	var other error
	goes.heard = func() {
		stays.see(both...)
		goes.see(both...)
		other = repair(0)
	}
	if err := repair(1); !errors.Is(err, errMembersChanged) {
		t.Errorf("error is %v", err)
	}
	wantErr(t, other, errUnconfirmed)
	for i, copies := range m.copies("t") {
		if copies != 1 {
			t.Errorf("chunk %d is on %d nodes", i, copies)
		}
	}
	must(t, repair(1))
	must(t, repair(0))
	m.wantHomes()
	must(t, s.check(m.nodes[1], "t"))
}

// spoil makes node i know that its files of a table are damaged.
func (m *mesh) spoil(i int, name string) {
	m.t.Helper()
	tab, err := m.nodes[i].Table(m.t.Context(), name)
	must(m.t, err)
	tab.content.markDamaged(m.nodes[i].remote, ErrCorrupt)
	must(m.t, tab.Release())
}

// A node whose files are damaged does not confirm that it keeps them.
func TestDamagedReplicaIsNotReliedOn(t *testing.T) {
	m := startMesh(t, 1, 1, true)
	must(t, sample{seed: 1, rows: 60, chunkRows: 2}.load(m.nodes[0], "t"))
	m.grow(true)
	must(t, m.nodes[1].copyLacks())
	before := m.copies("t")
	m.spoil(0, "t")
	m.view(1).see(m.nodes[0].Self())
	r := &repairer{node: m.nodes[1], newTables: m.nodes[1].repair.newTables, ctx: t.Context()}
	wantErr(t, r.repairAll(), errUnconfirmed)
	if after := m.copies("t"); !slices.Equal(after, before) {
		t.Errorf("copies: %v, were %v", after, before)
	}
}

// A node does not quarantine its damaged files while the only other replicas may be about to go.
func TestDamagedFilesStayWhileOtherCopiesMayGo(t *testing.T) {
	m := startMesh(t, 1, 1, true)
	must(t, sample{seed: 1, rows: 60, chunkRows: 2}.load(m.nodes[0], "t"))
	m.grow(true)
	must(t, m.nodes[1].copyLacks())
	m.view(0)
	v := m.view(1)
	v.see(m.nodes[0].Self())
	v.heard = func() {
		m.spoil(0, "t")
		r := &repairer{node: m.nodes[0], newTables: m.nodes[0].repair.newTables, ctx: t.Context()}
		wantErr(t, r.repairAll(), ErrCorrupt)
	}
	r := &repairer{node: m.nodes[1], newTables: m.nodes[1].repair.newTables, ctx: t.Context()}
	_ = r.repairAll()
}

// Each chunk always has as many copies as it should have, whatever the nodes see of each other and
// whenever that changes.
func TestNoTwoNodesRemoveWhatTheOtherCountsOn(t *testing.T) {
	for seed := range testsize.Of[uint64](5, 5, 15) {
		random := rand.New(rand.NewPCG(seed, 0))
		m := startMesh(t, 5, 2, false)
		s := sample{seed: 1, rows: 60, chunkRows: 2}
		must(t, s.load(m.nodes[0], "t"))
		all := m.nodes[0].Members()
		views := make([]*viewed, len(m.nodes))
		var mu sync.Mutex
		change := func(i int) {
			mu.Lock()
			defer mu.Unlock()
			var seen []Member
			for _, o := range all {
				if o.ID == m.nodes[i].ID() || random.IntN(4) > 0 {
					seen = append(seen, o)
				}
			}
			views[i].see(seen...)
		}
		for i := range m.nodes {
			views[i] = m.view(i)
			views[i].late = func() { change(i) }
		}
		for range 8 {
			var repairing sync.WaitGroup
			for i, n := range m.nodes {
				change(i)
				r := &repairer{node: n, delay: repairDelay, newTables: n.repair.newTables, ctx: t.Context()}
				repairing.Go(func() { _ = r.repairAll() })
			}
			repairing.Wait()
			removed := 0
			for _, v := range views {
				v.see(all...)
			}
			for i, copies := range m.copies("t") {
				if copies < 2 {
					t.Fatalf("seed %d: chunk %d is on %d nodes", seed, i, copies)
				}
				removed += copies
			}
			if removed > 30*5 {
				t.Fatal(fmt.Errorf("%d copies", removed))
			}
		}
	}
}
