package cluster

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
)

// idOf returns the id of a table.
func idOf(t testing.TB, n *Node, name string) string {
	t.Helper()
	tab, err := n.Table(t.Context(), name)
	must(t, err)
	defer tab.Release()
	return tab.ID()
}

// damageEntry cuts the entry of table one short and returns its id and file.
func damageEntry(t *testing.T, disk *vfstest.Disk) (id, file string) {
	t.Helper()
	n, err := openDisk(disk)
	must(t, err)
	id = idOf(t, n, "one")
	must(t, n.Close())
	file = filepath.Join(dataDir, id+entrySuffix)
	must(t, disk.Edit(file, func(b []byte) []byte { return b[:len(b)/2] }))
	return id, file
}

func TestTableWithADamagedEntryKeepsItsRowsAndGetsANameAgain(t *testing.T) {
	disk, _ := storedDisk(t)
	id, file := damageEntry(t, disk)
	n, err := openDisk(disk)
	must(t, err)
	must(t, stepSample(2).check(n, "two"))
	_, err = n.Table(t.Context(), "one")
	wantErr(t, err, ErrCorrupt)
	if !strings.Contains(err.Error(), file) || !strings.Contains(err.Error(), id) {
		t.Errorf("error is %v", err)
	}
	tab, err := n.Table(t.Context(), id)
	must(t, err)
	must(t, stepSample(1).compare(tab))
	var e *Error
	if !errors.As(tab.Damage(), &e) || !errors.Is(e, ErrCorrupt) || e.File != file || !strings.Contains(e.Error(), "loaded as one") {
		t.Errorf("the damage is %v", tab.Damage())
	}
	must(t, tab.Release())
	_, err = n.Table(t.Context(), "another")
	wantErr(t, err, ErrNoTable)

	must(t, n.Rename(t.Context(), id, "one"))
	for range 2 {
		tab, err = n.Table(t.Context(), "one")
		must(t, err)
		if tab.Damage() != nil {
			t.Errorf("after renaming the damage is %v", tab.Damage())
		}
		must(t, stepSample(1).compare(tab))
		must(t, tab.Release())
		must(t, n.Close())
		n, err = openDisk(disk)
		must(t, err)
	}
	must(t, n.Close())
}

func TestTableWithADamagedEntryCanBeDropped(t *testing.T) {
	disk, _ := storedDisk(t)
	id, _ := damageEntry(t, disk)
	n, err := openDisk(disk)
	must(t, err)
	must(t, n.Drop(t.Context(), id))
	must(t, n.Close())
	for file := range disk.Files(dataDir) {
		if strings.Contains(file, id) {
			t.Errorf("%s is left", file)
		}
	}
	n, err = openDisk(disk)
	must(t, err)
	_, err = n.Table(t.Context(), "one")
	wantErr(t, err, ErrNoTable)
	must(t, stepSample(2).check(n, "two"))
	must(t, n.Close())
}

// If two tables have the same name, nobody may get one of them by chance.
func TestTablesOfOneNameAreCalledByTheirIDs(t *testing.T) {
	disk, _ := storedDisk(t)
	n, err := openDisk(disk)
	must(t, err)
	one, two := idOf(t, n, "one"), idOf(t, n, "two")
	must(t, n.backend.PutEntry(Entry{ID: two, Name: "one"}))
	must(t, n.Close())
	n, err = openDisk(disk)
	must(t, err)
	_, err = n.Table(t.Context(), "one")
	wantErr(t, err, ErrCorrupt)
	must(t, stepSample(1).check(n, one))
	must(t, stepSample(2).check(n, two))
	must(t, n.Rename(t.Context(), one, "one"))
	must(t, n.Drop(t.Context(), two))
	must(t, stepSample(1).check(n, "one"))
	must(t, n.Close())
}

func TestDamagedNodeFileIsRepaired(t *testing.T) {
	for _, damage := range []func([]byte) []byte{
		nil, func([]byte) []byte { return nil }, func(b []byte) []byte { return b[:len(b)-3] }, func(b []byte) []byte { b[0]++; return b },
	} {
		disk, want := storedDisk(t)
		file := filepath.Join(dataDir, nodeFile)
		whole := string(disk.Files(dataDir)[file])
		if damage == nil {
			must(t, disk.Remove(file))
		} else {
			must(t, disk.Edit(file, damage))
		}
		got, err := readAll(disk)
		must(t, err)
		if len(got) != len(want) || string(disk.Files(dataDir)[file]) != whole {
			t.Errorf("%v, and the file is %q", got, disk.Files(dataDir)[file])
		}
	}
}

func TestOtherNodesKnowTheNameOfATableWithADamagedEntry(t *testing.T) {
	m := startMesh(t, 3, 2, true)
	must(t, stepSample(1).load(m.nodes[0], "t"))
	must(t, m.nodes[1].Rename(t.Context(), "t", "u"))
	// So node 2 learns of later changes than that of the name.
	must(t, stepSample(2).load(m.nodes[0], "v"))
	id := idOf(t, m.nodes[0], "u")
	m.kill(2)
	must(t, m.disks[2].Edit(filepath.Join(dataDir, id+entrySuffix), func([]byte) []byte { return nil }))
	alone, err := openDisk(m.disks[2])
	must(t, err)
	if got := alone.Tables(); !slices.Contains(got, id) || !slices.Contains(got, "v") {
		t.Errorf("alone the node has %q", got)
	}
	must(t, alone.Close())
	m.start(2)
	for range 2 {
		for i, n := range m.nodes {
			if got := n.Tables(); !slices.Equal(got, []string{"u", "v"}) {
				t.Errorf("node %d has %q", i, got)
			}
			tab, err := n.Table(t.Context(), "u")
			must(t, err)
			must(t, errors.Join(tab.Damage(), stepSample(1).compare(tab), tab.Release()))
		}
		m.kill(2)
		m.start(2)
	}
}

// Rows that were replaced stay on disk for a while, without an entry. If they get damaged, they are
// no lost table.
func TestDamagedRowsThatWereReplacedStayGone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1, 2, 2)
		n, m := w.hosts[0].node, w.hosts[1]
		must(t, stepSample(1).load(n, "t"))
		must(t, stepSample(1).append(n, "t", 0, 1))
		another, err := n.Replace(t.Context(), "t")
		must(t, err)
		must(t, stepSample(2).write(t.Context(), another, 0, stepSample(2).rows))
		m.crashWith(vfstest.Keep)
		damaged := 0
		files := m.disk.Files(dataDir)
		for file := range files {
			entry := strings.TrimSuffix(file, firstPack) + entrySuffix
			if _, has := files[entry]; !has && strings.HasSuffix(file, firstPack) {
				damaged++
				must(t, m.disk.Edit(file, func(b []byte) []byte { return b[:len(b)-8] }))
			}
		}
		if damaged == 0 {
			t.Fatal("nothing to damage")
		}
		must(t, m.start())
		for _, m := range w.hosts {
			if got := m.node.Tables(); !slices.Equal(got, []string{"t"}) {
				t.Errorf("%s has the tables %q", m.name, got)
			}
		}
	})
}
