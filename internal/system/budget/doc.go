// Package budget limits the memory that a job can do without, so that some is left for what it
// needs. A reader gives its dictionaries a [Share], and stores strings plain when that is used up:
//
//	share := budget.NewShare(memory, memory.Limit()/2, "reading a file")
//	defer share.Release()
//	dict.Ask(share.Grow)
package budget
