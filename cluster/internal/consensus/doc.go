// Package consensus is the contract between a node, which is a [Host], and the [Group] that
// replicates its commit log. Package cluster/replicate implements Group, and sets [New] when a
// program imports it. So a program with one node links no Raft.
//
//	g := consensus.New(host, log)
//	err := g.Start(ctx)
//	err = g.CatchUp(ctx)
//	err = g.Commit(ctx, storage.Proposal{Record: storage.EncodeEdits(edits)})
//	g.Close()
package consensus
