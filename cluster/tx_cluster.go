package cluster

import (
	"context"
	"errors"
)

var errTxInCluster = errors.New("a node of a cluster cannot change tables in a transaction")

// takeLock takes a lock of a name for tx: lockReplacing or lockAppending.
func (tx *Tx) takeLock(ctx context.Context, kind, name string) (release func(), err error) {
	return tx.node.locks.lock(ctx, kind+name)
}

// checkInCluster returns an error if a cluster cannot commit all these changes to a snapshot.
func (tx *Tx) checkInCluster(Snapshot, changes) error {
	if tx.node.clustered() {
		return errTxInCluster
	}
	return nil
}

func (tx *Tx) commitInCluster(context.Context) error { return errTxInCluster }
