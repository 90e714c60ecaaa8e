// Package schedule shares the threads and the memory of an engine among its statements.
//
// A statement, a compaction or a repair is a [Job]. Each goroutine that computes for it has a
// [Worker] as its context. A job that runs alone is neither timed nor limited.
//
//	ctx, job := scheduler.Begin(ctx, schedule.Ticket{User: id}, 0)
//	defer job.End()
//	err := schedule.Work(ctx, func(ctx context.Context) error {
//		for ctx.Err() == nil { … } // waits there for its turn
//	})
//
// # Threads
//
// There is one turn for each thread, and it lasts for a time slice. The next turn goes to the user
// who has had the least CPU time of late. Among that user's jobs, priority falls with CPU time, as
// in a multilevel feedback queue (compare Wagner, Kohn and Neumann, "Self-Tuning Query Scheduling
// for Analytical Workloads", 2021). A fifth of the time goes round robin, so nothing starves.
//
// Goroutines without turns, such as those of gossip and Raft, run between two slices.
//
// A worker gives up its turn when it asks its context for Done, as each wait for a client, a node
// or a lock does. Other waits cannot be seen: a page fault, a mutex. So a turn that is not renewed
// in time is revoked.
//
// That is too slow for a Go function of the user, which may wait briefly in each of many calls. In
// a job with such a function ([Job.MayWait]), a worker lends its turn as soon as it has got it,
// unless its thread has computed for most of the last slice. And each new job, which may be a query
// of that function, revokes one such turn (waiting.go). So workers that compute exceed the number
// of threads only for a slice at a time.
//
// # Memory
//
// The rule has three parts. The quota of a user is shared in the same way.
//
//  1. A job gets at once a third of what the others leave of the shared third of the budget.
//  2. For more it waits until it owns the budget: the oldest first, each while it grows, and for at
//     most a second. After that it keeps what it has, and holds up nobody while it takes what is
//     free (budget.go).
//  3. If too little is free, it waits for jobs that will end soon, and then spills, overdraws the
//     budget, or waits on; of several that wait so, the youngest restarts. For some seconds, no
//     younger job becomes the owner meanwhile (shortage.go).
//
// This package only decides who waits; package exec enforces the limits.
//
// Ownership also ends with the plan, which in a cluster is a stage. For the rest of that time, a
// job that keeps much memory between stages holds up only younger jobs, and all nodes have the same
// order, that of the [Ticket]. Every other owner is a job with locks, if one waits. A job that
// has waited four times as long as those that have its memory have run holds up younger ones, too.
//
// A job that has stalled, which means that it hardly computes, loses its ownership. That covers an
// open cursor, a lock, and any cycle of waits that passes through the user's program. But it keeps
// its memory. A job that waits or has stalled has no reservation beyond what it uses.
package schedule
