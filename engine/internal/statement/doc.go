// Package statement runs statements and plans, for package engine and for the packages that serve
// an engine to others.
//
// Begin with [Core], which is an engine without its public API: its node, memory, caches and
// running statements. A [Session] has the settings and rights of one user of it. [Session.Run] runs
// a statement of SQL, and [Core.Collect] runs a plan. Both return a [Result].
package statement
