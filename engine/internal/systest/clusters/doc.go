// Package clusters tests queries on several nodes in one process: that each distributed plan gives
// the answer of one node, what travels between nodes, and what happens when one fails or is older.
// -seed chooses other random plans and faults, and -rounds asks for more.
//
//	go test ./engine/internal/systest/clusters -run 'EveryDistributed|AStageOutlives' -rounds 50
package clusters
