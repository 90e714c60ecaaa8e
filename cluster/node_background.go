package cluster

import (
	"context"

	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/system/schedule"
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

// Activity returns the registry of the work on n. It is for package engine.
func (n *Node) Activity() *activity.Registry { return &n.activity }
