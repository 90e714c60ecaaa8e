package storage

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/cluster/vfs"
)

// commitLog is the log of a directory.
type commitLog struct {
	current        atomic.Pointer[State]   // readers use this, and need not wait for a sync
	currentReplica atomic.Pointer[Replica] // likewise
	unsynced       atomic.Bool             // the commit index is not durable

	mu sync.Mutex // comes before that of the Directory
	logContent
	file      vfs.File // nil if the next commit must write a new one
	announced bool     // the node file and its copy say that there is a log, durably
}

const logSize = 128 << 10

// logReserve returns the bytes at the end of a half that only commits that drop tables or versions
// may use, so that these work on a full disk.
func (d *Directory) logReserve(s *State) int { return d.LogSize/8 + 128*s.Tables.Len() }

func (d *Directory) State() *State { return d.log.current.Load() }

func (d *Directory) Commit(edits []Edit) (*State, error) {
	l := &d.log
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := d.writable(); err != nil {
		return nil, err
	}
	if len(edits) == 0 {
		return l.state, nil
	}
	next, err := l.state.with(edits)
	if err != nil {
		return nil, err
	}
	record := appendRecord(nil, l.state, edits)
	if _, _, err := apply(l.state, record); err != nil { // the directory would never open again
		return nil, fmt.Errorf("the commit cannot be stored: %w", err)
	}
	if isTaggedRecord(record) {
		if err := d.raiseFormat(); err != nil {
			return nil, err
		}
	}
	if l.replica != nil {
		err = d.commitAsSole(record)
	} else if slices.ContainsFunc(edits, func(e Edit) bool { return !e.makesRoom() }) {
		err = d.appendToLog(record, d.logReserve(next))
	} else {
		err = d.appendToLog(record, 0)
	}
	if errors.Is(err, ErrUnknownOutcome) {
		return nil, err
	}
	if err == nil {
		l.advance(next, edits, 0)
		l.publish()
	}
	d.retireLog()
	return l.state, err
}

// appendToLog writes a record durably, and leaves spare bytes after it.
func (d *Directory) appendToLog(record []byte, spare int) error {
	l := &d.log
	if err := d.writable(); err != nil {
		return err
	}
	room := logHeader + len(record) + spare
	if !l.hasRoom(room) {
		if err := d.raiseFormatForSnapshot(); err != nil {
			return err
		}
	}
	if err := d.withReserve(func() error { return d.prepareLog(room) }); err != nil {
		return err
	}
	b := withHeader(record, l.end)
	err := l.writeTwice(l.file, b, l.end)
	if err == nil {
		err = l.sync()
	}
	if err == nil {
		l.end += len(b)
		return nil
	}
	l.closeFile()
	err = InFile(d.file(logFile), err)
	if l.replica == nil || l.replica.IsSole() { // else the record commits nothing
		err = d.poison(err)
	}
	return fmt.Errorf("%w: %w", ErrUnknownOutcome, err)
}

func (l *commitLog) sync() error {
	if err := l.file.Sync(); err != nil {
		l.closeFile()
		return err
	}
	l.unsynced.Store(false)
	return nil
}

// publish shows the content to readers.
func (l *commitLog) publish() {
	l.current.Store(l.state)
	l.currentReplica.Store(l.replica)
}

func (l *commitLog) hasRoom(bytes int) bool { return l.file != nil && l.end+bytes <= l.half }

// raiseFormatForSnapshot raises the format if rewriteLog will write fields. It does so for terms
// and the details of types, even if it has read them in an earlier form.
func (d *Directory) raiseFormatForSnapshot() error {
	l := &d.log
	hasTerms := l.replica != nil && len(l.replica.TermChanges) > 0
	if d.Tagged() || hasTerms || isTaggedRecord(snapshotRecord(l.state, nil)) {
		return d.raiseFormat()
	}
	return nil
}

// prepareLog makes sure that there is a log with room further bytes, and that the node file
// announces it.
func (d *Directory) prepareLog(room int) error {
	l := &d.log
	if !l.hasRoom(room) {
		if err := d.rewriteLog(room); err != nil {
			return err
		}
	}
	if !l.announced {
		// An earlier attempt may have left the right text, but not durably.
		if err := cmp.Or(d.writeNode(), InFile(d.path, d.fs.SyncDir(d.path))); err != nil {
			return err
		}
		l.announced = true
	}
	return nil
}

func (c *logContent) writeTwice(f vfs.File, b []byte, off int) error {
	_, err := f.WriteAt(b, int64(off))
	if err == nil {
		_, err = f.WriteAt(b, int64(c.half+off))
	}
	return err
}

// rewriteLog replaces the log by a snapshot, with room for at least room further bytes. Both
// files say the same, so it does not matter which one an error leaves.
func (d *Directory) rewriteLog(room int) error {
	l, name := &d.log, d.file(logFile)
	c := l.logContent
	b := c.begin(d.LogSize + 2*room)
	f, err := d.fs.Create(name + tempSuffix)
	if err != nil {
		return InFile(name, err)
	}
	err = c.writeTwice(f, b, 0)
	zeros := make([]byte, min(c.half, 1<<20))
	for off := c.end; off < c.half && err == nil; off += len(zeros) {
		err = c.writeTwice(f, zeros[:min(len(zeros), c.half-off)], off)
	}
	if err == nil {
		err = f.Sync()
	}
	if err == nil {
		l.closeFile()
		l.logContent, l.file = c, f
		r, reopens := d.fs.(vfs.Reopener)
		if reopens { // some systems rename no open file
			l.closeFile()
		}
		if err = d.fs.Rename(name+tempSuffix, name); err == nil {
			err = d.fs.SyncDir(d.path)
		}
		if err == nil && reopens {
			l.file, err = r.Reopen(name)
		}
		if err != nil {
			l.closeFile()
		}
	} else {
		_ = f.Close()
	}
	if err != nil {
		_ = d.fs.Remove(name + tempSuffix) // otherwise the next Open does it
		return InFile(name, err)
	}
	l.unsynced.Store(false)
	return nil
}

func (l *commitLog) closeFile() {
	if l.file != nil {
		_ = l.file.Close() // all that must be is synced
		l.file = nil
	}
}

// retireLog removes the log if it says nothing. After an error it stays.
func (d *Directory) retireLog() {
	l := &d.log
	if l.half == 0 || l.replica != nil || l.state.Tables.Len() > 0 || len(l.dropped) > 0 {
		return
	}
	l.closeFile()
	l.half, l.end, l.announced = 0, 0, false
	if d.writeNode() == nil && d.fs.SyncDir(d.path) == nil {
		_ = d.fs.Remove(d.file(logFile)) // otherwise the next Open does it
	}
}

// forgetDrops notes that the entries of tables are durably gone.
func (d *Directory) forgetDrops(ids ...string) {
	l := &d.log
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, id := range ids {
		delete(l.dropped, id)
	}
	d.retireLog()
}

// recoverLog reads the log, makes it whole and durable, and opens it for commits.
func (d *Directory) recoverLog() (err error) {
	l := &d.log
	if _, err := d.readLog(); err != nil {
		return err
	}
	d.checkLogEnd()
	r, reopens := d.fs.(vfs.Reopener)
	switch {
	case l.half == 0:
		return nil
	case !reopens:
		if err := d.raiseFormatForSnapshot(); err != nil {
			return err
		}
		return d.rewriteLog(d.logReserve(l.state))
	}
	if l.file, err = r.Reopen(d.file(logFile)); err != nil {
		return InFile(d.file(logFile), err)
	}
	if err := d.mapLog(func(file []byte) error { return l.repair(file, l.file) }); err != nil {
		return err
	}
	return InFile(d.path, d.fs.SyncDir(d.path)) // the log's name may not be durable yet
}

// checkLogEnd notes a warning if the records of the log are followed by one that is bad in both
// halves. Nothing tells a commit that a crash has torn from one that was damaged later.
func (d *Directory) checkLogEnd() {
	l := &d.log
	bad := l.half > 0 && (l.replica == nil || l.replica.IsSole()) // else others have the commit
	// A node that only reads may see another process append.
	for look := 0; bad && look < 2; look++ {
		err := d.mapLog(func(file []byte) error {
			bad = len(file) == 2*l.half && usedBytes(file) > l.end && recordAt(file, l.end) == nil
			return nil
		})
		bad = bad && err == nil
	}
	if bad {
		d.warnings = append(d.warnings, fmt.Sprintf("%s: both copies of the last commit are incomplete or damaged, so it is left out. "+
			"If the machine crashed while committing, it was never acknowledged; otherwise the last DELETE, UPDATE, ALTER or transaction is lost",
			d.file(logFile)))
	}
}

// Warnings says what was left out when the directory was opened.
func (d *Directory) Warnings() []string { return d.warnings }

// loggedPieces returns the ids of the pieces that the log uses.
func (d *Directory) loggedPieces() map[string]bool {
	ids := map[string]bool{}
	for _, t := range d.log.state.Tables.All() {
		if slices.ContainsFunc(d.ended, func(e Edit) bool { return e.ID == t.ID }) {
			continue
		}
		for id := range piecesOf(Flatten(t.Chunks)) {
			ids[id] = true
		}
		for p := range HistoryOf(t).Pieces() {
			ids[p.ID] = true
		}
	}
	return ids
}

// overrideEntries makes d.entries and State say what the log says. It moves the entries that no
// longer count to d.overridden, and notes in d.ended the tables of the log that an entry has ended.
func (d *Directory) overrideEntries() {
	l := &d.log
	own, gone := map[string]Entry{}, map[string]bool{}
	for _, e := range d.entries {
		if l.state.Tables.Get(e.ID) != nil {
			own[e.ID], gone[e.ID] = e, gone[e.ID] || e.Dropped
		}
		if l.state.Tables.Get(e.Replaces) != nil || l.dropped[e.ID] && e.Replaces != "" {
			gone[e.Replaces] = true
		}
	}
	all := d.entries
	d.entries, d.overridden, d.ended = nil, nil, nil
	for id, t := range l.state.Tables.All() {
		e := t.EntryWith(own[id])
		if gone[id] || e.Dropped {
			gone[id], d.ended = true, append(d.ended, Edit{ID: id, Old: t})
		} else {
			d.entries = append(d.entries, e)
		}
	}
	for _, e := range all {
		table, of := cmp.Or(e.Of, e.ID), l.state.Tables.Get(e.Of)
		switch {
		case e.Dropped:
			d.entries = append(d.entries, e)
		case gone[table] || l.dropped[table] || of != nil && of.StatusOf(e, ParseMark(e.View).Origin()) == SegmentAdopted:
			d.overridden = append(d.overridden, e)
		case l.state.Tables.Get(e.ID) != nil:
		case e.Name == "" && e.Of == "": // the damaged entry of a piece
			d.overridden = append(d.overridden, e)
		default:
			d.entries = append(d.entries, e)
		}
	}
	l.publish()
	if d.ended != nil && l.replica == nil {
		s, _ := l.state.with(d.ended)
		l.current.Store(s)
	}
}

func (d *Directory) RemoveDamaged() error {
	if err := d.writable(); err != nil {
		return err
	}
	files, err := d.fs.List(d.path)
	d.mu.Lock()
	leftovers := maps.Clone(d.leftovers)
	d.mu.Unlock()
	for _, f := range files {
		name, damaged := strings.CutSuffix(f, damagedSuffix)
		if kind, _ := Classify(name); (damaged && kind != "" || leftovers[f]) && err == nil {
			err = InFile(d.file(f), d.fs.Remove(d.file(f)))
		}
	}
	return InFile(d.path, cmp.Or(err, d.fs.SyncDir(d.path)))
}
