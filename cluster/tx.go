package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// Tx is a transaction. It reads one snapshot of all tables, and its changes take effect together at
// Commit. Call Commit or Rollback. Only one goroutine at a time may change tables with it, but any
// may read or call Rollback.
type Tx struct {
	node *Node

	mu         sync.Mutex // after Node.mu
	ended      bool
	logs       bool                   // it has a lock, and commits to the log
	shared     bool                   // it has a lock, and commits to a cluster
	base       *nameIndex             // the snapshot; nil before the first read
	births     uint64                 // of the node when the snapshot was taken
	read       map[string]readVersion // by name: the tables that were read or locked
	exclusive  map[string]bool        // the names that it has locked with more than LockLocal
	changed    changes
	locks      map[string]func() // their releases
	savepoints map[*Savepoint]bool
	pending    map[string]*stored // the pieces that it has written, by id
	collected  int                // pending pieces after the last collection
	retained   map[string]*stored // the pieces of the snapshot that have left the catalogue since
}

// changes has each table that a Tx has changed, by name, and nil for a name that it has freed. A Tx
// replaces the map instead of changing it.
type changes map[string]*change

// change is the new state of a table.
type change struct {
	*storage.TableState
	// segments has the ids of the table's segments whose rows the state accounts for. The snapshot
	// may have later ones.
	segments []string
}

// Begin starts a transaction. It takes its snapshot at the first read.
func (n *Node) Begin() *Tx {
	return &Tx{
		node: n, read: map[string]readVersion{}, locks: map[string]func(){}, savepoints: map[*Savepoint]bool{},
		pending: map[string]*stored{}, retained: map[string]*stored{}, exclusive: map[string]bool{},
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

// deadlockTimeout is how long a transaction that holds a lock waits for another.
const deadlockTimeout = 5 * time.Second

// Lock takes the write lock of a name until tx ends, and moves the snapshot forward, unless others
// have appended to a table that tx has read. So call it before reading what the change depends on.
// All methods that change a table call it. The error is ErrConflict if a table that tx has read has
// changed, if the snapshot stays and this table has changed, or if tx holds other locks and must
// wait long. In a cluster it needs every node.
func (tx *Tx) Lock(ctx context.Context, name string) error {
	return tx.lock(ctx, name, lockEverywhere)
}

// LockLocal is Lock for a change that does not rewrite the table, and so needs no other node.
func (tx *Tx) LockLocal(ctx context.Context, name string) error {
	if tx.holds(lockEverywhere + name) {
		return nil
	}
	return tx.lock(ctx, name, lockReplacing)
}

// LockSchema is Lock, and makes plain appends wait, too. It waits for the statements that have
// called Node.ShareSchema.
func (tx *Tx) LockSchema(ctx context.Context, name string) error {
	return tx.lock(ctx, name, lockEverywhere, lockSchema, lockAppending)
}

func (tx *Tx) lock(ctx context.Context, name string, kinds ...string) error {
	if err := tx.begin(ctx); err != nil {
		return err
	}
	shared := tx.isShared()
	taken := map[string]func(){}
	defer func() { // unless tx has them
		for _, release := range taken {
			release()
		}
	}()
	for _, kind := range append([]string{lockChanging}, kinds...) {
		if kind == lockEverywhere && !shared {
			kind = lockReplacing
		}
		release, err := tx.wait(ctx, kind, name)
		if err != nil {
			return err
		} else if release != nil {
			taken[kind+name] = release
		}
	}
	if len(taken) > 0 {
		if err := tx.advanceLocked(ctx, name); err != nil {
			return err
		}
		tx.noteRead(tx.snapshot().nameIndex, name, false)
	}
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if tx.ended {
		return errTxEnded
	}
	maps.Copy(tx.locks, taken)
	clear(taken)
	if kinds[0] == lockEverywhere {
		tx.exclusive[name] = true
	}
	return nil
}

// wait waits for a lock. It returns nil if tx has it already.
func (tx *Tx) wait(ctx context.Context, kind, name string) (release func(), err error) {
	tx.mu.Lock()
	has, others, ended := tx.locks[kind+name] != nil, len(tx.locks) > 0, tx.ended
	tx.mu.Unlock()
	if ended {
		return nil, errTxEnded
	} else if has {
		return nil, nil
	}
	waiting := ctx
	if others {
		var cancel context.CancelFunc
		waiting, cancel = context.WithTimeout(ctx, deadlockTimeout)
		defer cancel()
	}
	release, err = tx.takeLock(waiting, kind, name)
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		err = fmt.Errorf("%w: another transaction has held table %s for more than %v", ErrConflict, name, deadlockTimeout)
	}
	return release, err
}

// Savepoint is a state of a transaction.
type Savepoint struct{ changed changes }

// Savepoint returns the present state of tx, which is valid until Release.
func (tx *Tx) Savepoint() *Savepoint {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	p := &Savepoint{tx.changed}
	tx.savepoints[p] = true
	return p
}

// RollbackTo undoes the changes since a savepoint. The locks stay.
func (tx *Tx) RollbackTo(p *Savepoint) {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if tx.savepoints[p] {
		tx.changed = p.changed
	}
}

// Release says that tx will not be rolled back to a savepoint.
func (tx *Tx) Release(p *Savepoint) {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	delete(tx.savepoints, p)
}

// Rollback ends tx, and removes what it has written. After the end it does nothing.
func (tx *Tx) Rollback() {
	n := tx.node
	n.mu.Lock()
	tx.mu.Lock()
	delete(n.transactions, tx)
	locks, pending, retained := tx.locks, tx.pending, tx.retained
	if tx.logs && !tx.ended {
		defer n.endWriting()
	}
	tx.ended, tx.changed, tx.locks, tx.pending, tx.retained = true, nil, nil, nil, nil
	clear(tx.savepoints)
	tx.mu.Unlock()
	n.mu.Unlock()
	for _, s := range pending {
		n.discard(s)
	}
	for _, s := range retained {
		_ = s.release() // only a mapping is left of it
	}
	for _, release := range locks {
		release()
	}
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

// removeValues removes the files of a piece. Those who hold it can go on reading.
func (n *Node) removeValues(s *stored) {
	if s.head {
		return
	}
	if s.refs.Load() > 1 {
		if c, err := s.loadLocal(); err == nil { // else they get the error
			_ = c.release()
		}
	}
	n.backend.RemoveValues(s.id)
}

// discard removes a piece that is not in the catalogue, and releases it.
func (n *Node) discard(s *stored) {
	n.removeValues(s)
	_ = s.release() // nothing depends on it any more
}

// piece returns the piece with an id as tx sees it, or nil. tx may be nil. n.mu must be held.
func (n *Node) piece(tx *Tx, id string) *stored {
	if s := n.pieces[id]; s != nil {
		return s
	}
	if s := n.tables[id]; s != nil && !s.head {
		return s
	}
	if tx == nil {
		return nil
	}
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if s := tx.pending[id]; s != nil {
		return s
	}
	return tx.retained[id]
}
