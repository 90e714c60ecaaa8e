package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/eau2db/eau2/cluster/internal/diskhealth"
	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/task"
)

// A node watches its own disk; see "Sick nodes" in the package documentation.
const (
	diskTick = 250 * time.Millisecond
	// stallTicks is how often operations must be late, without a timely sync between, until the disk
	// is stalled. Ticks are counted, so that a pause of the whole process is no stall.
	stallTicks = 12
	// stallPatience is for how long after the start of a stall new writes still wait for its end.
	stallPatience = 5 * time.Second
	// failureMemory is for how long after an error of its disk a node leaves the leadership to others.
	failureMemory = time.Minute
	// probeInterval is the least time between two probes of a sound disk.
	probeInterval = 2 * time.Second
)

var errDiskHangs = errors.New("its disk hangs")

// stallNetwork is a Network whose other nodes can go on without one whose disk hangs.
type stallNetwork interface {
	// Stall makes the others list this node as lost.
	Stall()
	// Resume ends that, and returns when the node has the entries that it has missed.
	Resume(ctx context.Context)
	// Stalled returns the nodes for which that has happened, maybe this one.
	Stalled() []Member
}

// disk is what a node knows of the health of its disk.
type disk struct {
	monitor   *diskhealth.Monitor
	directory *storage.Directory // nil if the node writes to none
	path      string             // the directory's path, if the operating system has it
	requests  chan struct{}      // wakes probeOnRequest; the buffer holds one
	watchers  sync.WaitGroup

	mu        sync.Mutex
	stop      context.CancelFunc // ends the watchers; nil unless they run
	stalledAt time.Time          // zero unless the disk is stalled
	changed   chan struct{}      // closed when a stall begins or ends
	last      diskProbe
	probed    chan struct{} // closed after the next probe
}

// diskProbe is the result of writing a file for a test.
type diskProbe struct {
	ended time.Time
	err   error
	free  int64
}

func newDisk() *disk {
	return &disk{
		monitor: diskhealth.NewMonitor(IsDiskError), requests: make(chan struct{}, 1),
		changed: make(chan struct{}), probed: make(chan struct{}), last: diskProbe{free: -1},
	}
}

// stall returns since when the disk is stalled, or zero, and a channel that is closed at a change.
func (d *disk) stall() (since time.Time, changed <-chan struct{}) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.stalledAt, d.changed
}

func (d *disk) isStalled() bool {
	since, _ := d.stall()
	return !since.IsZero()
}

func (d *disk) setStall(since time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	close(d.changed)
	d.stalledAt, d.changed = since, make(chan struct{})
}

// hasFailed reports whether the disk has returned an error within failureMemory.
func (d *disk) hasFailed() bool { return time.Since(d.monitor.Status().FailedAt) < failureMemory }

// broken returns the error since which the node takes no changes until it is restarted, or nil.
func (d *disk) broken() error {
	if d.directory == nil {
		return nil
	}
	return d.directory.Broken()
}

// startDiskWatch starts to watch the disk, if the node has one.
func (n *Node) startDiskWatch() {
	d := n.disk
	if d.directory == nil {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	var ctx context.Context
	ctx, d.stop = context.WithCancel(context.Background())
	d.watchers.Go(func() { n.watchDisk(ctx) })
	d.watchers.Go(func() { d.probeOnRequest(ctx) })
}

// stopWatch ends that. It may be called again.
func (d *disk) stopWatch() {
	d.mu.Lock()
	if d.stop != nil {
		d.stop()
		d.stop = nil
	}
	d.mu.Unlock()
	d.watchers.Wait()
}

// watchDisk acts on stalls and errors of the disk until ctx ends. It sleeps while the disk is idle.
func (n *Node) watchDisk(ctx context.Context) {
	var before diskhealth.Status
	lateTicks, poisoned := 0, n.disk.directory.Poisoned()
	for {
		if !before.Busy {
			select {
			case <-n.disk.monitor.Activity():
			case <-poisoned:
			case <-ctx.Done():
			}
		}
		if !task.Sleep(ctx, diskTick) {
			return
		}
		now := n.disk.monitor.Status()
		if now.Late {
			lateTicks++
		} else if now.TimelySyncs > before.TimelySyncs {
			lateTicks = 0
		}
		if now.FailedAt.Sub(before.FailedAt) > failureMemory {
			n.logger().Error("the disk of this node stores nothing more", "error", now.Failure)
		}
		if err := n.disk.broken(); err != nil && poisoned != nil {
			n.logger().Error("this node takes no changes until it is restarted: check its disk, and restart it", "error", err)
			poisoned = nil
		}
		if g := n.group.Load(); g != nil && now.FailedAt.After(before.FailedAt) {
			(*g).NoteDiskFailure()
		}
		if lateTicks == stallTicks {
			n.stayOutWhileStalled(ctx)
			lateTicks = 0
		}
		before = now
	}
}

// stayOutWhileStalled lets the others go on without this node, until its disk is quick again.
func (n *Node) stayOutWhileStalled(ctx context.Context) {
	began := time.Now()
	n.disk.setStall(began)
	defer n.disk.setStall(time.Time{})
	if net, ok := n.net.(stallNetwork); ok {
		net.Stall()
		defer net.Resume(ctx)
	}
	n.logger().Error("the disk of this node hangs") // the log may be on that disk
	for task.Sleep(ctx, diskTick) {
		//lint:ignore SA4000 Two probes are needed, because the first may have begun long ago.
		if n.disk.awaitProbe(ctx) && n.disk.awaitProbe(ctx) && !n.disk.monitor.Status().Late {
			n.logger().Info("the disk of this node works again", "after", time.Since(began).Round(time.Second))
			return
		}
	}
}

// awaitDisk returns an error if a write should not begin, because the other nodes have gone on
// without this one. It waits for the end of a short stall.
func (n *Node) awaitDisk(ctx context.Context) error {
	since, changed := n.disk.stall()
	if since.IsZero() || !n.isLeftOut() {
		return nil
	}
	select {
	case <-changed:
	case <-ctx.Done():
	case <-time.After(time.Until(since.Add(stallPatience))):
		if n.isLeftOut() {
			return sqlstate.Errorf(sqlstate.CannotConnectNow, "this node takes no writes, because %w; ask another", errDiskHangs)
		}
	}
	return locks.Interrupted(ctx)
}

// isLeftOut reports whether the others go on without this node. They do not if most disks hang.
func (n *Node) isLeftOut() bool {
	return slices.ContainsFunc(n.stalledMembers(), func(m Member) bool { return m.ID == n.id })
}

// CheckReady returns an error if the disk of the node hangs, unless those of most other nodes do as
// well. It does not block: it starts a test of the disk, whose result a later call has.
func (n *Node) CheckReady() error {
	if n.disk.needsProbe() {
		task.Wake(n.disk.requests)
	}
	if n.disk.isStalled() && (n.isLeftOut() || len(n.Members()) < 2) {
		return fmt.Errorf("the node is sick: %w", errDiskHangs)
	}
	return nil
}

// probeOnRequest runs the probes of awaitProbe until ctx ends.
func (d *disk) probeOnRequest(ctx context.Context) {
	for p := (diskProbe{free: -1}); ; {
		select {
		case <-d.requests:
		case <-ctx.Done():
			return
		}
		if p.err != nil || d.hasFailed() { // a small file may fit where no rows do
			p.err = task.Run(d.directory.CheckSpace)
		} else {
			p.err = task.Run(d.directory.CheckSync)
		}
		if d.path != "" {
			p.free = diskhealth.FreeSpace(d.path)
		}
		p.ended = time.Now()
		d.mu.Lock()
		close(d.probed)
		d.last, d.probed = p, make(chan struct{})
		d.mu.Unlock()
	}
}

// awaitProbe asks for a probe, and reports whether one has ended in time.
func (d *disk) awaitProbe(ctx context.Context) bool {
	d.mu.Lock()
	probed := d.probed
	d.mu.Unlock()
	task.Wake(d.requests)
	select {
	case <-probed:
		return true
	case <-time.After(diskhealth.LateTime):
	case <-ctx.Done():
	}
	return false
}

// needsProbe reports whether a probe is due, and can run. Without probes an idle node would not
// notice a bad disk.
func (d *disk) needsProbe() bool {
	failedAt := d.monitor.Status().FailedAt
	d.mu.Lock()
	defer d.mu.Unlock()
	due := time.Since(d.last.ended) > probeInterval || d.last.err == nil && failedAt.After(d.last.ended)
	return due && d.stop != nil && d.stalledAt.IsZero()
}

// check returns a recent probe.
func (d *disk) check(ctx context.Context) diskProbe {
	if d.needsProbe() {
		d.awaitProbe(ctx)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.last
}

// stalledMembers returns the nodes that count as lost because their disks hang.
func (n *Node) stalledMembers() []Member {
	if net, ok := n.net.(stallNetwork); ok {
		return net.Stalled()
	}
	return nil
}
