// Package activity is the registry of all work on a node: statements, open transactions, and
// background work such as compaction and repair. Whatever shows or ends work reads it.
//
// A [Work] travels in a context. It knows the locks that it holds, what it waits for, and how to
// end it:
//
//	ctx, work := registry.Begin(ctx, activity.Info{Kind: activity.Compaction, Text: "table sales"})
//	defer work.End()
//	release, err := activity.Acquire(ctx, lock, take)
//
// A lock is recorded at the node of its holder, not at the node that manages it. So requests for
// locks need not say who asks. [Blockers] compares the lists of all nodes to find out who waits
// behind whom. The scheduler knows the memory of work, and its waits for memory and threads, by
// Entry.Order.
package activity
