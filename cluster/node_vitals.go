package cluster

import (
	"context"
	"fmt"
	"time"

	"github.com/eau2db/eau2/internal/system/errno"
)

// Vitals is the state of a node's disk, clock and compaction, for monitoring.
type Vitals struct {
	Problems  []string // why the node is sick, such as "its disk hangs"; nil if it is well
	DiskHangs bool     // the node's answers may be stale

	FreeBytes   int64         // the room on the disk; -1 if that is not known
	ClockOffset time.Duration // the clock's lead over the median of the voters

	// Since the node was opened:
	Syncs             int64
	SyncTime          time.Duration // the duration of all Syncs
	Compactions       int64
	FailedCompactions int64
}

// Vitals tests the disk and compares the clock. It takes at most two seconds.
func (n *Node) Vitals(ctx context.Context) Vitals {
	probe, clocks := n.disk.check(ctx), n.refreshClocks(ctx)
	status := n.disk.monitor.Status()
	v := Vitals{
		Problems: problems(n.diskProblem(probe), clocks.problem(n.id)), DiskHangs: n.disk.isStalled(),
		FreeBytes: probe.free, Syncs: status.Syncs, SyncTime: status.SyncTime,
		Compactions:       n.compactor.done.Load() + n.sorter.done.Load(),
		FailedCompactions: n.compactor.failed.Load() + n.sorter.failed.Load(),
	}
	if len(clocks.voters) > 0 {
		v.ClockOffset = clocks.own.Sub(clocks.voters[len(clocks.voters)/2])
	}
	return v
}

// diskProblem says what is wrong with the disk of this node, or returns "".
func (n *Node) diskProblem(probe diskProbe) string {
	switch broken := n.disk.broken(); {
	case broken != nil:
		return fmt.Sprintf("a write to its disk has failed (%v), and it takes no changes until it is restarted: "+
			"check the disk, and restart the node", diskCause(broken))
	case n.disk.isStalled():
		return errDiskHangs.Error()
	case probe.err != nil:
		return fmt.Sprintf("its disk stores nothing more: %v; it recovers without a restart once the disk does",
			diskCause(probe.err))
	}
	return ""
}

// diskCause returns the error of the system in err, since the name of a file would only confuse.
func diskCause(err error) error {
	for _, cause := range diskErrors {
		if errno.Is(err, cause) {
			return cause
		}
	}
	return err
}

// problems returns the texts that are not empty.
func problems(texts ...string) (all []string) {
	for _, text := range texts {
		if text != "" {
			all = append(all, text)
		}
	}
	return all
}
