package cluster

import (
	"context"
	"errors"
	"time"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/tables/names"
)

// scheduledBudget is an Options.Memory that the node shares with the statements of an engine.
type scheduledBudget interface{ Scheduler() *schedule.Scheduler }

// beginJob makes the work of ctx take turns with statements, until the job ends. The job may be
// nil.
func (n *Node) beginJob(ctx context.Context) (context.Context, *schedule.Job) {
	budget, ok := n.memory.(scheduledBudget)
	if !ok {
		return ctx, nil
	}
	return budget.Scheduler().Begin(ctx, schedule.Ticket{User: schedule.Background}, 0)
}

// errKilled is the error of background work that was ended by activity.Work.Kill.
var errKilled = errors.New("it was ended by KILL")

// background describes work that the node does by itself.
type background struct {
	kind activity.Kind
	text string
	// held has the locks that the caller has taken at this node, to find that there is work.
	held []locks.Lock
}

// aboutTable returns the text of background work on the table with a name.
func aboutTable(name string) string { return "table " + names.Show(name) }

// runListed calls f, which is in the registry meanwhile. If f fails after it was killed, the error
// is errKilled, and the caller must pause before it tries again.
func (n *Node) runListed(ctx context.Context, b background, f func(context.Context) error) error {
	working, work := n.activity.Begin(ctx, activity.Info{Kind: b.kind, Text: b.text})
	defer work.End()
	for _, l := range b.held {
		n.noteHeld(working, l, func() {})
		working = locks.Holding(working, l)
	}
	err := f(working)
	if err != nil && work.Cause() != nil && ctx.Err() == nil {
		return errKilled
	}
	return err
}

// runCompaction is runListed for the compaction of the table with an id.
func (n *Node) runCompaction(ctx context.Context, id string, f func(context.Context) error, held ...locks.Lock) error {
	return n.runListed(ctx, background{activity.Compaction, aboutTable(n.nameOf(id)), held}, f)
}

// runRepair is runListed for a repair, which takes turns with statements.
func (n *Node) runRepair(ctx context.Context, text string, f func(context.Context) error, held ...locks.Lock) error {
	ctx, job := n.beginJob(ctx)
	defer job.End()
	return n.runListed(ctx, background{activity.Repair, text, held}, f)
}

// retryPause returns the pause after an attempt at compaction that has taken some time in vain.
func retryPause(took time.Duration) time.Duration { return min(time.Second+10*took, time.Hour) }

// Activity returns the registry of the work on n. It is for package engine.
func (n *Node) Activity() *activity.Registry { return &n.activity }
