package cluster

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
)

// A node that has forgotten some of its segments uses their Lamport counts again.

// appendEach appends the numbers from lo to before hi one by one, and lets compaction run.
func (m *machine) appendEach(lo, hi int) {
	for i := lo; i < hi; i++ {
		m.append(i, i+1)
	}
	time.Sleep(time.Second)
}

// startAloneFrom stops all nodes, and starts m with a disk.
func (m *machine) startAloneFrom(disk *vfstest.Disk) {
	for _, running := range m.w.running() {
		running.leave()
	}
	m.disk = disk
	must(m.w.t, m.start())
}

func (w *world) startStopped() {
	for _, m := range w.stopped() {
		must(w.t, m.start())
	}
	w.heal()
}

func numbersText(name string, lo, hi int) string {
	var all []int
	for i := lo; i < hi; i++ {
		all = append(all, i)
	}
	return fmt.Sprint(name, all)
}

func TestANodeThatHasForgottenItsAppendsNeitherLosesNorRepeatsThem(t *testing.T) {
	for name, c := range map[string]struct{ remembered, forgotten, later int }{
		"a new merge spans forgotten segments": {0, 10, 25},
		"a forgotten merge spans new segments": {0, 20, 5},
		"both merges have the same counts":     {0, 16, 16},
		"both merges could share segments":     {10, 10, 25},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
				end := 4
				add := func(rows int) {
					m[2].appendEach(end, end+rows)
					end += rows
				}
				add(c.remembered)
				image := m[2].disk.Clone()
				add(c.forgotten)
				m[2].startAloneFrom(image)
				add(c.later)
				w.startStopped()
				w.wantTables(numbersText("t", 0, end))

				add(2 * compactionFanIn)
				w.wantTables(numbersText("t", 0, end))
				now := m[2].node.Snapshot()
				if left := len(now.segments.Get(now.ids.Get("t"))); left >= 2*compactionFanIn {
					t.Errorf("%d segments are left", left)
				}
			})
		})
	}
}

func TestAReplacementHasNotSeenSegmentsThatOnlyHaveTheSameCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 1, 3, 3)
		m := w.hosts
		createNumbers(t, t.Context(), m[0].node, 1)
		image := m[2].disk.Clone()
		m[2].appendEach(1, 20)
		m[2].leave()
		putNumbers(t, t.Context(), m[0].node.Replace, "t", 50, 51)
		m[2].startAloneFrom(image)
		m[2].appendEach(100, 103)
		w.startStopped()
		w.wantTables("t[50] t@recovered[100 101 102]")
	})
}

func TestSegmentsOfEarlierProcessesAreMergedWhenAllNodesAreUp(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		m[2].appendEach(4, 14)
		m[2].leave()
		w.startStopped()
		m[2].appendEach(14, 4+compactionFanIn)
		segments, _ := m[2].node.seenSegments(m[2].node.Snapshot().ids.Get("t"), nil)
		if slices.ContainsFunc(segments, func(e Entry) bool { return e.From == 0 }) {
			t.Errorf("%d segments are left", len(segments))
		}
	})
}
