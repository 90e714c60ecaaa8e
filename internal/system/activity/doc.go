// Package activity is the registry of all work on a node: statements, open transactions, backups,
// restores, compaction and repair.
//
// A [Work] travels in a context. It knows the locks that it holds, the one that it waits for, and
// how to end it:
//
//	ctx, work := registry.Begin(ctx, activity.Info{Kind: activity.Compaction, Text: "table sales"})
//	defer work.End()
//	release, err := activity.Acquire(ctx, lock, take)
//
// A lock is recorded at the node of its holder, not at the node that manages it. So requests for
// locks need not say who asks. To find out who waits behind whom, compare the lists of all nodes.
package activity
