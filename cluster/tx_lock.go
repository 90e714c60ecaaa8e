package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/internal/tables/names"
)

// deadlockTimeout is how long a transaction that holds a lock waits for another.
const deadlockTimeout = 5 * time.Second

// Lock takes the write lock of a name until tx ends, and moves the snapshot forward, unless others
// have appended to a table that tx has read. So call it before reading what the change depends on.
// All methods that change a table call it. The error is ErrConflict if a table that tx has read has
// changed, if the snapshot stays and this table has changed, or if tx holds other locks and must
// wait long. In a cluster it may be ErrNoMajority.
func (tx *Tx) Lock(ctx context.Context, name string) error {
	return tx.lock(ctx, name, true)
}

// LockLocal is Lock for a change that may do without the log, and so needs no other node: it
// appends to the table, or makes, drops or renames it. Without a majority, that is all tx can do.
// The first call of a transaction defers the lock if new rows do not depend on the others; see
// LockBeforeRead.
func (tx *Tx) LockLocal(ctx context.Context, name string) error {
	if deferred, err := tx.deferLock(ctx, name); deferred || err != nil {
		return err
	}
	return tx.lockOrBypass(ctx, name)
}

// lockOrBypass takes the write lock. Without a majority it makes tx bypass the log.
func (tx *Tx) lockOrBypass(ctx context.Context, name string, further ...string) error {
	if tx.isExclusive(name) {
		return nil
	}
	err := tx.lock(ctx, name, false, further...)
	if errors.Is(err, ErrNoMajority) && tx.Preview(false).changed.Len() == 0 {
		tx.bypassLog(err)
		return tx.lock(ctx, name, false, further...)
	}
	return err
}

// LockSchema is Lock, and makes appends wait, too. It waits for the statements that have
// called Node.ShareSchema, and for the transactions that have appended.
func (tx *Tx) LockSchema(ctx context.Context, name string) error {
	return tx.lock(ctx, name, true, lockDeferring, lockSchema, lockAppending)
}

// lock takes the write lock of a name, and then some further kinds. If these begin with
// lockDeferring, that comes before the write lock, or not at all if tx has the latter already.
func (tx *Tx) lock(ctx context.Context, name string, exclusive bool, further ...string) error {
	if tx.node.reader != nil {
		return ErrReadOnly
	}
	awaitsAppenders := len(further) > 0 && further[0] == lockDeferring
	if awaitsAppenders {
		further = further[1:]
	}
	kinds := append([]string{lockChanging, lockReplacing}, further...)
	if mode := tx.begin(); exclusive && mode == noLog {
		kinds[1] = lockEverywhere
	} else if err := tx.logError(); exclusive && err != nil {
		return err
	}
	if err := tx.takeDeferredLock(ctx); err != nil {
		return err
	}
	if awaitsAppenders && !tx.holds(lockChanging+name) {
		kinds = append([]string{lockDeferring}, kinds...)
	}
	if err := tx.acquire(ctx, name, kinds...); err != nil || !exclusive {
		return err
	}
	tx.mu.Lock()
	defer tx.mu.Unlock()
	tx.exclusive[name] = true
	return nil
}

// acquire takes all or none of some kinds of locks of a name, and moves the snapshot forward.
func (tx *Tx) acquire(ctx context.Context, name string, kinds ...string) error {
	taken := map[string]func(){}
	defer func() { // unless tx has them
		for _, release := range taken {
			release()
		}
	}()
	for _, kind := range kinds {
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
	if len(taken) > 0 && !tx.hasLocked(name) {
		tx.locked = append(tx.locked, name)
	}
	maps.Copy(tx.locks, taken)
	clear(taken)
	return nil
}

// wait waits for a lock. It returns nil if tx has it already.
func (tx *Tx) wait(ctx context.Context, kind, name string) (release func(), err error) {
	tx.mu.Lock()
	has, others, ended := tx.locks[kind+name] != nil, tx.mayDeadlock(kind, name), tx.ended
	tx.mu.Unlock()
	if ended {
		return nil, errTxEnded
	} else if has {
		return nil, nil
	}
	if err := tx.node.awaitDisk(ctx); err != nil { // the holder may hang
		return nil, err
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

// mayDeadlock reports whether the holder of a lock may wait for tx. An append waits for no write
// lock, and a commit for none but those of other commits. tx.mu must be held.
func (tx *Tx) mayDeadlock(kind, name string) bool {
	if tx.deferred != "" || kind == lockCommitting || kind == lockCompacting {
		return false
	}
	if kind == lockSchema || kind == lockAppending {
		return slices.ContainsFunc(tx.locked, func(other string) bool { return other != name })
	}
	return len(tx.locks) > 0
}

// hold takes a lock until tx ends, and leaves the snapshot where it is.
func (tx *Tx) hold(ctx context.Context, kind, name string) error {
	release, err := tx.wait(ctx, kind, name)
	if release == nil {
		return err
	}
	return tx.keepLock(kind+name, release)
}

// keepLock makes the end of tx release a lock.
func (tx *Tx) keepLock(lock string, release func()) error {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if tx.ended {
		release()
		return errTxEnded
	}
	tx.locks[lock] = release
	return nil
}

// AbortTo is RollbackTo for the last savepoint, and frees the tables that tx has first locked since
// then. It is for package engine.
func (tx *Tx) AbortTo(p *Savepoint) {
	var freed heldLocks
	defer freed.release()
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if !tx.savepoints[p] {
		return
	}
	later := map[string]bool{}
	for _, name := range tx.locked[p.locked:] {
		later[name] = true
		delete(tx.tables, tx.read[name].id)
		delete(tx.exclusive, name)
		if !tx.read[name].observed {
			delete(tx.read, name)
		}
	}
	for lock, release := range tx.locks {
		if _, name, _ := strings.Cut(lock, " "); later[name] {
			freed.add(release)
			delete(tx.locks, lock)
		}
	}
	if later[tx.deferred] {
		tx.deferred = ""
	}
	tx.changed, tx.locked = p.changed, tx.locked[:p.locked]
	tx.guard.keepFirst(p.checks)
}

func (tx *Tx) isExclusive(name string) bool {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	return tx.exclusive[name]
}

func (tx *Tx) holds(lock string) bool {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	return tx.locks[lock] != nil
}

// unlock releases a lock, if tx holds it.
func (tx *Tx) unlock(lock string) {
	tx.mu.Lock()
	release := tx.locks[lock]
	delete(tx.locks, lock)
	tx.mu.Unlock()
	if release != nil {
		release()
	}
}

// takeLock takes one lock of a name for tx, wherever that kind is managed.
func (tx *Tx) takeLock(ctx context.Context, kind, name string) (release func(), err error) {
	n := tx.node
	isFirst := kind == lockChanging || kind == sharing+lockSuperseding
	if isFirst && tx.begin() != replicatedLog { // else lockForWriting does it
		if err := n.confirmProvisional(ctx); err != nil {
			return nil, err
		}
	}
	if shared, is := strings.CutPrefix(kind, sharing); is {
		return n.locks.share(ctx, shared+name)
	}
	isOfLog := kind == lockReplacing || kind == lockCommitting || kind == lockDeferring
	local := kind == lockChanging || kind == lockCompacting || isOfLog && tx.logError() != nil
	// Only the node of its session appends to a temporary table.
	private := kind != lockReplacing && kind != lockCommitting && names.IsTemp(names.SchemaOf(name))
	alone := !tx.isLegacy() && (private || n.commitsAlone())
	if local || alone {
		return n.locks.lock(ctx, kind+name)
	}
	held, cancel := context.WithCancel(context.WithoutCancel(ctx)) // the locks outlive the statement
	stop := context.AfterFunc(ctx, cancel)
	locks := heldLocks{cancel}
	switch {
	case tx.isLegacy():
		err = tx.lockAllNodes(held, &locks, kind, name)
	case kind == lockCommitting:
		if release, err = n.lockAtLeader(held, kind, name); err == nil {
			locks.add(release)
		}
	case kind != lockReplacing:
		err = n.holdAppends(held, &locks, kind, name)
	default:
		if err = n.lockForWriting(held, &locks, name); err == nil {
			err = tx.checkPulled()
		}
	}
	if !stop() {
		err = ctx.Err()
	}
	if err != nil {
		locks.release()
		return nil, err
	}
	return locks.release, nil
}
