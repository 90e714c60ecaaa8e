// Package locks has the named locks of package cluster, whose documentation says when each is held.
//
// A [Lock] is of a [Kind], and on a subject such as the name of a table. A node has a [Table] of
// the locks that it manages, for other nodes too. A [Holder] has locks that are released together:
//
//	var held locks.Holder
//	defer held.Release()
//	l := locks.Appending.Of("sales")
//	release, err := table.Lock(ctx, l)
//	held.Add(l, release)
//
// Locks are taken in the order of their kinds. With the environment variable
// EAU2_CHECK_LOCK_ORDER=1, which tests set, [MustBeInOrder] ends a process that breaks this rule.
// It knows the locks that [Holder.Context] and [Holding] have put into a context.
package locks
