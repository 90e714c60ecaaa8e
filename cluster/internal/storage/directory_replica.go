package storage

import (
	"errors"
	"fmt"
)

func (d *Directory) Replica() *Replica { return d.log.currentReplica.Load() }

func (d *Directory) Restore(r Replica, s *State) error {
	l := &d.log
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := d.writable(); err != nil {
		return err
	}
	if err := d.raiseFormat(); err != nil { // snapshots have tagTerms
		return err
	}
	old := l.logContent
	l.closeFile()
	l.restore(r, s)
	if err := d.withReserve(func() error { return d.prepareLog(0) }); err != nil {
		l.closeFile() // either file may be there, so the next commit writes a new one
		l.logContent = old
		return err
	}
	l.publish()
	return nil
}

func (d *Directory) Archive() (string, error) {
	l := &d.log
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.state.Tables.Len() == 0 {
		return "", nil
	}
	b, err := d.fs.ReadFile(d.file(logFile))
	if err != nil {
		return "", InFile(d.file(logFile), err)
	}
	name := fmt.Sprintf("%s.discarded-%016x", logFile, l.state.Digest()) // a second attempt has the same
	return d.file(name), d.withReserve(func() error {
		_, err := d.writeAtomically(name, b)
		return err
	})
}

func (d *Directory) Save(b Batch) ([]Outcome, error) {
	d.log.mu.Lock()
	defer d.log.mu.Unlock()
	return d.save(b)
}

func (d *Directory) save(b Batch) ([]Outcome, error) {
	l := &d.log
	if err := l.replica.check(b); err != nil {
		return nil, err
	}
	if err := d.raiseFormat(); err != nil { // the log may have format 11 so far
		return nil, err
	}
	if len(b.Entries) > 0 || b.Term != l.replica.Term || b.Vote != l.replica.Vote {
		if err := d.appendToLog(appendBatch(nil, b), 0); err != nil {
			return nil, err
		}
	} else if b.Commit > l.replica.Applied {
		l.writeCommitIndex(b.Commit)
	}
	outcomes := l.accept(b)
	l.publish()
	return outcomes, nil
}

// writeCommitIndex overwrites the commit index without a sync: if it is lost, the leader knows it.
func (l *commitLog) writeCommitIndex(index uint64) {
	l.unsynced.Store(true)
	if l.file == nil {
		return
	}
	if _, err := l.file.WriteAt(commitSlot(index, l.slot), int64(l.slot)); err != nil {
		l.closeFile()
	}
}

// syncCommitIndex must succeed before a file is removed because of a commit. Otherwise the
// directory could open with an earlier state, which needs the file.
func (d *Directory) syncCommitIndex() error {
	l := &d.log
	if !l.unsynced.Load() {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.file == nil {
		return d.rewriteLog(0)
	}
	return InFile(d.file(logFile), l.sync())
}

// commitAsSole is Commit for the only replica of a log, which needs no election.
func (d *Directory) commitAsSole(record []byte) error {
	r := d.log.replica
	if !r.IsSole() {
		return fmt.Errorf("%w: the log has other replicas", errors.ErrUnsupported)
	}
	b := r.committing(r.Applied + 1)
	b.Entries = []LogEntry{{Index: b.Commit, Term: r.Term, Data: Proposal{Record: record}.Encode()}}
	_, err := d.save(b)
	return err
}
