package cluster

import (
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
)

// Nodes that start with nothing but their directories find each other, even if their seed is gone
// permanently.
func TestNodesFindEachOtherAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1, 4, 2)
		must(t, stepSample(9).load(w.hosts[0].node, "t"))
		w.settled(time.Hour)
		w.hosts[2].leave()
		for _, m := range w.running() {
			m.crash()
		}
		w.hosts[0].disk = nil // all others had joined this one
		for _, m := range w.stopped() {
			must(t, m.startWith())
		}
		w.settled(time.Hour)
		if n := len(w.hosts[1].node.Members()); n != 3 {
			t.Errorf("%d members", n)
		}
		for _, m := range w.running() {
			must(t, stepSample(9).check(m.node, "t"))
		}
	})
}

func TestKnownMembersAreKept(t *testing.T) {
	disk := vfstest.NewDisk()
	n, err := openDisk(disk)
	must(t, err)
	must(t, n.backend.SetPeers([]byte("before")))
	must(t, n.backend.SetPeers([]byte("after")))
	must(t, n.Close())
	n, err = openDisk(disk.Crash(vfstest.Forget, nil))
	must(t, err)
	if got := string(n.backend.Peers()); got != "after" {
		t.Errorf("%q is known", got)
	}
	must(t, n.Close())
}

// The file of known members is only a hint: the directory opens without it.
func TestKnownMembersThatAreDamagedAreNobody(t *testing.T) {
	disk := vfstest.NewDisk()
	n, err := openDisk(disk)
	must(t, err)
	must(t, n.backend.SetPeers([]byte("[]")))
	must(t, n.Close())
	file := filepath.Join(dataDir, membersFile)
	for at := range disk.Files(dataDir)[file] {
		damaged := disk.Clone()
		must(t, damaged.Edit(file, func(b []byte) []byte { b[at] ^= 1; return b }))
		n, err := openDisk(damaged)
		must(t, err)
		if b := n.backend.Peers(); b != nil {
			t.Errorf("byte %d: %q is known", at, b)
		}
		must(t, n.Close())
	}
}

// lossy is a network of which only Lost is used.
type lossy struct {
	Network
	lost []Lost
}

func (l lossy) Lost() []Lost { return slices.Clone(l.lost) }

func TestADeadNodeIsForgottenAfterAWeek(t *testing.T) {
	now := time.Now()
	n := &Node{net: lossy{lost: []Lost{{Since: now.Add(-8 * 24 * time.Hour)}, {Since: now.Add(-6 * 24 * time.Hour)}}}}
	if lost := n.Lost(); len(lost) != 1 || !lost[0].Since.After(now.Add(-lostTime)) {
		t.Errorf("lost are %v", lost)
	}
}
