package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/internal/tables/names"
)

// deadlockTimeout is how long a transaction that may block others waits for a lock.
const deadlockTimeout = 5 * time.Second

// Lock takes the write lock of a name until tx ends, and moves the snapshot forward, unless others
// have appended to a table that tx has read. So call it before reading what the change depends on.
// All methods that change a table call it. The error is ErrConflict if a table that tx has read has
// changed, if the snapshot stays and this table has changed, or if tx must wait long while it
// holds other locks than those of temporary tables. In a cluster it may be ErrNoMajority.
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
func (tx *Tx) lockOrBypass(ctx context.Context, name string, further ...locks.Kind) error {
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
	return tx.lock(ctx, name, true, locks.Deferring, locks.Schema, locks.Appending)
}

// lock takes the write lock of a name, and then some further kinds. If these begin with
// locks.Deferring, that comes before the write lock, or not at all if tx has the latter already.
func (tx *Tx) lock(ctx context.Context, name string, exclusive bool, further ...locks.Kind) error {
	if tx.node.reader != nil {
		return ErrReadOnly
	}
	awaitsAppenders := len(further) > 0 && further[0] == locks.Deferring
	if awaitsAppenders {
		further = further[1:]
	}
	wanted := []locks.Lock{locks.Changing.Of(name), locks.Replacing.Of(name)}
	for _, kind := range further {
		wanted = append(wanted, kind.Of(name))
	}
	if mode := tx.begin(); exclusive && mode == noLog {
		wanted[1].Kind = locks.Compacting // see lockAllNodes
	} else if err := tx.logError(); exclusive && err != nil {
		return err
	}
	if err := tx.takeDeferredLock(ctx); err != nil {
		return err
	}
	if awaitsAppenders && !tx.locks.Has(locks.Changing.Of(name)) {
		wanted = slices.Insert(wanted, 0, locks.Deferring.Of(name))
	}
	if err := tx.acquire(ctx, wanted...); err != nil || !exclusive {
		return err
	}
	tx.mu.Lock()
	defer tx.mu.Unlock()
	tx.exclusive[name] = true
	return nil
}

// ordered returns a context with which further locks must follow those of tx.
func (tx *Tx) ordered(ctx context.Context) context.Context {
	exceptions := locks.TablesInAnyOrder
	switch tx.begin() {
	case localLog:
		exceptions |= locks.CompactingLast
	case noLog:
		exceptions |= locks.AppendingLast
	}
	return tx.locks.ContextExcept(ctx, exceptions)
}

// acquire takes all or none of some locks of one name, and moves the snapshot forward.
func (tx *Tx) acquire(ctx context.Context, wanted ...locks.Lock) error {
	var taken locks.Holder
	defer taken.Release() // unless tx has them
	ctx = taken.Context(tx.ordered(ctx))
	for _, l := range wanted {
		release, err := tx.wait(ctx, l)
		if err != nil {
			return err
		} else if release != nil {
			taken.Add(l, release)
		}
	}
	name, isNew := wanted[0].Subject, !taken.IsEmpty()
	if isNew {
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
	if isNew && !tx.hasLocked(name) {
		tx.locked = append(tx.locked, name)
	}
	taken.MoveTo(&tx.locks)
	return nil
}

// wait waits for a lock. It returns nil if tx has it already.
func (tx *Tx) wait(ctx context.Context, l locks.Lock) (release func(), err error) {
	tx.mu.Lock()
	has, others, ended := tx.locks.Has(l), tx.mayDeadlock(l), tx.ended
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
	release, err = tx.takeLock(waiting, l)
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		err = fmt.Errorf("%w: another transaction has held table %s for more than %v",
			ErrConflict, l.Subject, deadlockTimeout)
	}
	return release, err
}

// mayDeadlock reports whether the holder of a lock may wait for tx. An append waits for no write
// lock, and a commit for none but those of other commits. tx.mu must be held.
func (tx *Tx) mayDeadlock(l locks.Lock) bool {
	awaitsMerge := l.Kind == locks.Compacting && tx.mode != noLog
	if tx.deferred != "" || l.Kind == locks.Committing || awaitsMerge {
		return false
	}
	// Another session has no use for a temporary table. If it locks one anyway, it must give up.
	isWanted := func(held string) bool {
		return !isTemporary(held) || isTemporary(l.Subject) && names.SchemaOf(held) != names.SchemaOf(l.Subject)
	}
	if l.Kind == locks.Schema || l.Kind == locks.Appending {
		return slices.ContainsFunc(tx.locked, func(other string) bool { return other != l.Subject && isWanted(other) })
	}
	return tx.locks.HasAny(func(held locks.Lock) bool { return isWanted(held.Subject) })
}

func isTemporary(name string) bool { return names.IsTemp(names.SchemaOf(name)) }

// MayBlockOthers reports whether tx has locked more than temporary tables. It never waits.
// MayBlockOthers is for package engine.
func (tx *Tx) MayBlockOthers() bool {
	return tx.locks.HasAny(func(l locks.Lock) bool { return !isTemporary(l.Subject) })
}

// hold takes a lock until tx ends, and leaves the snapshot where it is.
func (tx *Tx) hold(ctx context.Context, l locks.Lock) error {
	release, err := tx.wait(ctx, l)
	if release == nil {
		return err
	}
	return tx.keepLock(l, release)
}

// keepLock makes the end of tx release a lock.
func (tx *Tx) keepLock(l locks.Lock, release func()) error {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if tx.ended {
		release()
		return errTxEnded
	}
	tx.locks.Add(l, release)
	return nil
}

// unlockCommits releases the commit locks of tx.
func (tx *Tx) unlockCommits() {
	var freed locks.Holder
	tx.locks.MoveSomeTo(&freed, func(l locks.Lock) bool { return l.Kind == locks.Committing })
	freed.Release()
}

// AbortTo is RollbackTo for the last savepoint, and frees the tables that tx has first locked since
// then. It is for package engine.
func (tx *Tx) AbortTo(p *Savepoint) {
	var freed locks.Holder
	defer freed.Release()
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
	tx.locks.MoveSomeTo(&freed, func(l locks.Lock) bool { return later[l.Subject] })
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

// takeLock takes one lock of a name for tx, wherever that kind is managed.
func (tx *Tx) takeLock(ctx context.Context, l locks.Lock) (release func(), err error) {
	n := tx.node
	isFirst := l.Kind == locks.Changing || l.Kind == locks.Superseding
	if isFirst && tx.begin() != replicatedLog { // else lockForWriting does it
		if err := n.confirmProvisional(ctx); err != nil {
			return nil, err
		}
	}
	if tx.locksHere(l) {
		return n.lockHere(ctx, l)
	}
	lasting, cancel := context.WithCancel(context.WithoutCancel(ctx)) // the locks outlive the statement
	stop := context.AfterFunc(ctx, cancel)
	var held locks.Holder
	switch {
	case tx.isLegacy():
		err = tx.lockAllNodes(lasting, &held, l)
	case l.Kind == locks.Committing:
		if release, err = n.lockAtLeader(lasting, l); err == nil {
			held.Add(l, release)
		}
	case l.Kind != locks.Replacing:
		err = n.holdAppends(lasting, &held, l)
	default:
		if err = n.lockForWriting(lasting, &held, l.Subject); err == nil {
			err = tx.checkPulled()
		}
	}
	if !stop() {
		err = locks.Interrupted(ctx)
	}
	release = func() {
		held.Release()
		cancel()
	}
	if err != nil {
		release()
		return nil, err
	}
	return release, nil
}

// locksHere reports whether tx takes l only at its own node.
func (tx *Tx) locksHere(l locks.Lock) bool {
	isOfLeader := l.Kind.Traits().Manager == locks.Leader
	switch {
	case l.Shared, l.Kind == locks.Changing:
		return true
	case (isOfLeader || l.Kind == locks.Deferring) && tx.logError() != nil:
		return true
	case tx.isLegacy():
		return false
	case l.Kind == locks.Compacting, tx.node.commitsAlone():
		return true
	}
	// Only the node of its session appends to a temporary table.
	return !isOfLeader && isTemporary(l.Subject)
}
