package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/immutable"
)

// Tx is a transaction. It reads one snapshot of all tables, and its changes take effect together at
// Commit. Call Commit or Rollback. Only one goroutine at a time may change tables with it, but any
// may read or call Rollback.
type Tx struct {
	node  *Node
	guard guard

	compacts   bool   // the commit changes no rows, and so makes no version
	maintained string // see LockForMaintenance

	mu         sync.Mutex // comes after Node.mu
	ended      bool
	mode       logMode                   // the mode of the node at the first lock
	pull       pullState                 // see segment_quorum.go
	bypass     error                     // why it cannot use the log; see tx_entries.go
	deferred   string                    // the name whose write lock it has deferred; see tx_deferred.go
	redefined  string                    // that name, if another has altered or replaced the table meanwhile
	base       *nameIndex                // the snapshot; nil before the first read
	births     uint64                    // Node.births when the snapshot was taken
	read       map[string]readVersion    // the tables that were read or locked, by name
	sources    map[string]readVersion    // see Snapshot.NoteSource
	tables     map[string]*tableSnapshot // by id; most tables have none
	unread     map[string]bool           // the ids of locked tables whose new rows no query or change has read
	spared     string                    // the id of the table of SpareUnread
	locked     []string                  // the names that it has locked, in that order
	newlyRead  []string                  // the names in read that Refresh has yet to look at
	exclusive  map[string]bool           // the names that it has locked with more than LockLocal
	changed    changes
	locks      locks.Holder // gets locks only under mu
	savepoints map[*Savepoint]bool
	pending    map[string]*stored // the pieces that it has written, by id
	committing map[string]*stored // the pieces that Commit has taken
	collected  int                // pending pieces after the last collection
	retained   map[string]*stored // the pieces of the snapshot that have left the catalogue since
	pinned     map[string]bool    // the pieces whose rows must keep their addresses
}

// changes has each table that a Tx has changed, by name, and nil for a name that it has freed.
type changes = immutable.Map[*change]

// change is the new state of a table.
type change struct {
	*storage.TableState
	// segments has the ids of the table's segments whose rows the state accounts for. The snapshot
	// may have later ones.
	segments []string
	rewrites bool // the change is more than an append or a rename

	// base has the committed rows and loaded files that the state accounts for, as they were before
	// the transaction. It is nil if the table was not in the log.
	base      *storage.TableState
	losesTail bool // the rows of the tail do not fit the state, so the commit conflicts
}

// withState returns a copy of c with another state.
func (c change) withState(s storage.TableState) *change {
	c.TableState = &s
	return &c
}

// Begin starts a transaction. It takes its snapshot at the first read.
func (n *Node) Begin() *Tx {
	return &Tx{
		node: n, read: map[string]readVersion{}, savepoints: map[*Savepoint]bool{},
		pending: map[string]*stored{}, retained: map[string]*stored{}, exclusive: map[string]bool{},
		sources: map[string]readVersion{}, tables: map[string]*tableSnapshot{}, unread: map[string]bool{},
	}
}

type txKey struct{}

// Context returns a context with which the methods of the Node read and change tables within tx:
// SnapshotOf, Table, Create, CreateAt, CreateView, Replace, Replacing, Append, Rename and Drop.
func (tx *Tx) Context(ctx context.Context) context.Context {
	return context.WithValue(ctx, txKey{}, tx)
}

// TxOf returns the transaction of a context from Tx.Context, or nil.
func TxOf(ctx context.Context) *Tx {
	tx, _ := ctx.Value(txKey{}).(*Tx)
	return tx
}

// txOf is TxOf for the transactions of n.
func (n *Node) txOf(ctx context.Context) *Tx {
	if tx := TxOf(ctx); tx != nil && tx.node == n {
		return tx
	}
	return nil
}

var errTxEnded = fmt.Errorf("the transaction is %w", ErrClosed)

// Savepoint is a state of a transaction.
type Savepoint struct {
	changed changes
	checks  int // the number of the conditions of Tx.guard
	locked  int // the length of Tx.locked
}

// Savepoint returns the present state of tx, which is valid until Release.
func (tx *Tx) Savepoint() *Savepoint {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	p := &Savepoint{tx.changed, len(tx.guard.checks), len(tx.locked)}
	tx.savepoints[p] = true
	return p
}

// RollbackTo undoes the changes since a savepoint. The locks stay.
func (tx *Tx) RollbackTo(p *Savepoint) {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if tx.savepoints[p] {
		tx.changed = p.changed
		tx.guard.keepFirst(p.checks)
	}
}

// Release says that tx will not be rolled back to a savepoint.
func (tx *Tx) Release(p *Savepoint) {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	delete(tx.savepoints, p)
}

// Commit makes the changes of tx durable and visible, and ends it. After an error nothing has
// changed, unless it is ErrUnknownOutcome. After ErrConflict another attempt may succeed.
func (tx *Tx) Commit(ctx context.Context) error {
	defer tx.Rollback()
	tx.mu.Lock()
	changed, ended, hasSources := tx.changed, tx.ended, len(tx.sources) > 0
	tx.mu.Unlock()
	if ended {
		return errTxEnded
	} else if changed.Len() == 0 {
		return nil
	}
	ctx = tx.ordered(ctx)
	if tx.logError() == nil && (hasSources || !tx.fitsSegment()) {
		before := tx.Savepoint()
		var err error
		if hasSources {
			err = tx.commitRecord(ctx, changed)
		} else {
			err = tx.commitWithRetry(ctx, changed, before)
		}
		// A record copies the segments that it adopts, whose nodes may be down.
		lacksNode := errors.Is(err, ErrUnavailable) && !mayHaveCommitted(err) && tx.fitsSegment()
		if !errors.Is(err, ErrNoMajority) && !lacksNode {
			return err
		}
		tx.unlockCommits()
		tx.RollbackTo(before)
		tx.bypassLog(err)
		if lacksNode {
			tx.node.warn(ctx, "a node is missing, so the insert was not checked against the open changes of its sources")
		}
	}
	return tx.commitEntries(ctx)
}

// Rollback ends tx, and removes what it has written. After the end it does nothing.
func (tx *Tx) Rollback() {
	n := tx.node
	n.mu.Lock()
	tx.mu.Lock()
	delete(n.transactions, tx)
	var held locks.Holder
	tx.locks.MoveTo(&held)
	pending, retained := tx.pending, tx.retained
	tx.ended, tx.changed, tx.pending, tx.retained = true, changes{}, nil, nil
	clear(tx.savepoints)
	tx.mu.Unlock()
	n.mu.Unlock()
	for _, s := range pending {
		n.discard(s)
	}
	for _, s := range retained {
		_ = s.release() // only a mapping is left of it
	}
	held.Release()
}

// handOver lets the transactions whose snapshots may have a piece retain it, because it leaves the
// catalogue. n.mu must be held.
func (n *Node) handOver(s *stored) {
	for tx := range n.transactions {
		tx.mu.Lock()
		if !s.head && s.birth <= tx.births && tx.retained[s.id] == nil && s.acquire() {
			tx.retained[s.id] = s
		}
		tx.mu.Unlock()
	}
}
