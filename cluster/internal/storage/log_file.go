package storage

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/cluster/vfs"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/system/task"
)

// logFile has two halves with the same bytes: records, and then zeros. Before each record is a
// little-endian header, whose checksums are XXH3-64 with the position in the half as the seed:
//
//	0  5  length of the record
//	5  3  checksum of the length, so that a search for records is fast
//	8  8  checksum of the record
//
// The first record is a snapshot. It begins with a new id and the size of a half.
//
// In a replicated log that id begins with replicatedMark, and the snapshot with the Replica. The
// second record is a commit index, which is overwritten in the first half, and may be lost. Each
// further record is a Batch.
const (
	replicatedMark = "replicated "
	slotSize       = logHeader + 8

	logFile    = "eau2.log"
	logHeader  = 16
	lengthBits = 40
)

// logContent is what a log says, up to a position.
type logContent struct {
	state     *State
	dropped   map[string]bool // ids of tables that may still have entries
	first     string          // the header of the snapshot, which tells this file from others
	half, end int             // both are 0 if there is no file

	replica *Replica // nil unless the log is replicated
	slot    int      // the position of the commit index then
}

func emptyLog() logContent { return logContent{state: &State{}, dropped: map[string]bool{}} }

// advance notes a record of the given size with its header.
func (c *logContent) advance(next *State, edits []Edit, size int) {
	c.state, c.end = next, c.end+size
	for _, e := range edits {
		delete(c.dropped, e.ID)
		if e.drops() {
			c.dropped[e.ID] = true
		}
	}
}

// snapshotRecord returns a record that makes s of an empty state, and drops some tables.
func snapshotRecord(s *State, dropped map[string]bool, ofLog ...field) []byte {
	var edits []Edit
	for id, t := range s.Tables.All() {
		edits = append(edits, Edit{ID: id, New: t})
	}
	for _, id := range slices.Sorted(maps.Keys(dropped)) {
		edits = append(edits, Edit{ID: id})
	}
	return appendRecord(nil, &State{}, edits, ofLog...)
}

// begin makes c the content of a new file with some room, and returns the first bytes of a half.
func (c *logContent) begin(room int) []byte {
	id, snapshot := NewID(), []byte(nil)
	if c.replica == nil {
		snapshot = snapshotRecord(c.state, c.dropped)
	} else {
		id, snapshot = replicatedMark+id, appendState(appendReplica(nil, c.replica), c.replica, c.state, c.dropped)
	}
	c.half = (3*len(snapshot) + room) &^ 4095
	b := withHeader(append(appendCount(codec.AppendText(nil, id), c.half), snapshot...), 0)
	if c.replica != nil {
		c.slot = len(b)
		b = append(b, commitSlot(0, c.slot)...)
	}
	c.first, c.end = string(b[:logHeader]), len(b)
	return b
}

func commitSlot(index uint64, off int) []byte {
	return withHeader(binary.LittleEndian.AppendUint64(nil, index), off)
}

// commitIndex returns the commit index in the slot of a replicated log, or 0.
func (c *logContent) commitIndex(file []byte) uint64 {
	if c.replica == nil || c.slot+slotSize > len(file) {
		return 0
	}
	b := bytes.Clone(file[c.slot:][:slotSize]) // another process may be writing it
	if index := binary.LittleEndian.Uint64(b[logHeader:]); bytes.Equal(b, commitSlot(index, c.slot)) {
		return index
	}
	return 0
}

func checkedLength(n uint64, off int) uint64 {
	var b [8]byte
	binary.LittleEndian.PutUint64(b[:], n)
	return n | xxh3.HashSeed(b[:], uint64(off))<<lengthBits
}

// withHeader returns a record as it is written at off.
func withHeader(record []byte, off int) []byte {
	b := binary.LittleEndian.AppendUint64(nil, checkedLength(uint64(len(record)), off))
	return append(binary.LittleEndian.AppendUint64(b, xxh3.HashSeed(record, uint64(off))), record...)
}

// recordAt returns the record at off with its header, from a half in which it is whole, or nil.
func recordAt(file []byte, off int) []byte {
	for _, half := range [][]byte{file[:len(file)/2], file[len(file)/2:]} {
		if off+logHeader > len(half) {
			continue
		}
		b, word := half[off:], binary.LittleEndian.Uint64(half[off:])
		n := word & (1<<lengthBits - 1)
		if n > 0 && n <= uint64(len(b)-logHeader) && word == checkedLength(n, off) &&
			binary.LittleEndian.Uint64(b[8:]) == xxh3.HashSeed(b[logHeader:][:n], uint64(off)) {
			return b[:logHeader+n]
		}
	}
	return nil
}

// read brings c up to date with the bytes of a log, and reports whether that changed it. If it is
// the file that c has read before, it looks only at the end. Tables that are the same keep their
// pointers.
func (c *logContent) read(file []byte) (changed bool, err error) {
	if c.half == 0 || len(file) != 2*c.half || string(file[:logHeader]) != c.first && string(file[c.half:][:logHeader]) != c.first {
		return true, c.readAll(file)
	}
	commit := c.commitIndex(file) // first, so that its entries are among those that are read
	for b := recordAt(file, c.end); b != nil; b = recordAt(file, c.end) {
		changed, err = true, c.replay(b[logHeader:], len(b))
		if err != nil {
			return true, err
		}
	}
	if commit > 0 && len(c.accept(c.replica.committing(commit))) > 0 {
		changed = true
	}
	return changed, nil
}

// replayBatch is replay for a replicated log.
func (c *logContent) replayBatch(record []byte, size int) error {
	r := &codec.Reader{B: record}
	b := readBatch(r)
	if err := cmp.Or(r.End(), c.replica.check(b)); err != nil {
		return c.misfit(err)
	}
	c.accept(b)
	c.end += size
	return nil
}

// replayReplica is replay for the first record of a replicated log.
func (c *logContent) replayReplica(record []byte, size int) error {
	r := &codec.Reader{B: record}
	c.replica, c.slot = readReplica(r), size
	s, edits, err := readState(r, c.replica)
	if err != nil {
		return c.misfit(err)
	}
	c.advance(s, edits, size+slotSize)
	return nil
}

func (c *logContent) misfit(err error) error {
	if errors.Is(err, ErrVersion) {
		return err
	}
	return fmt.Errorf("%w: the record at byte %d does not fit those before: %v", ErrCorrupt, c.end, err)
}

func (c *logContent) replay(record []byte, size int) error {
	if c.replica != nil {
		return c.replayBatch(record, size)
	}
	next, edits, err := apply(c.state, record)
	if err != nil {
		return c.misfit(err)
	}
	c.advance(next, edits, size)
	return nil
}

func (c *logContent) readAll(file []byte) error {
	b := recordAt(file, 0)
	r := codec.Reader{B: b[min(logHeader, len(b)):]}
	id, half := r.Text(), r.Size()
	if r.Err != nil || half != int64(len(file)/2) || len(file)%2 != 0 {
		return fmt.Errorf("%w: the file is cut short, or both copies of its beginning are damaged", ErrCorrupt)
	}
	all := emptyLog()
	all.first, all.half = string(b[:logHeader]), len(file)/2
	replay := all.replay
	if strings.HasPrefix(id, replicatedMark) {
		replay = all.replayReplica
	}
	if err := replay(r.B, len(b)); err != nil {
		return err
	}
	if _, err := all.read(file); err != nil {
		return err
	}
	// If the record at the end is whole at a second look, another process is appending.
	for off, used := all.end+1, usedBytes(file); off < used; off++ {
		if recordAt(file, off) == nil {
			continue
		}
		if recordAt(file, all.end) == nil {
			return fmt.Errorf("%w: both copies of the record at byte %d are damaged", ErrCorrupt, all.end)
		}
		break
	}
	all.state = all.state.sharing(c.state)
	*c = all
	return nil
}

// usedBytes returns the position from which both halves have only zeros.
func usedBytes(file []byte) (used int) {
	var zeros [512]byte
	for _, half := range [][]byte{file[:len(file)/2], file[len(file)/2:]} {
		for bytes.HasSuffix(half, zeros[:]) {
			half = half[:len(half)-len(zeros)]
		}
		used = max(used, len(bytes.TrimRight(half, "\x00")))
	}
	return used
}

// repair writes the records over their damaged copies, and zeros over a torn one at the end.
func (c *logContent) repair(file []byte, f vfs.File) error {
	for off := 0; ; {
		if c.replica != nil && off == c.slot {
			off += slotSize
		}
		last := off == c.end
		b := recordAt(file, off)
		if last {
			b = make([]byte, max(usedBytes(file)-off, 0))
		} else if b == nil {
			return fmt.Errorf("%w: the file has changed", ErrCorrupt)
		}
		for _, at := range []int{off, c.half + off} {
			if !bytes.Equal(file[at:][:len(b)], b) {
				if _, err := f.WriteAt(bytes.Clone(b), int64(at)); err != nil {
					return err
				}
			}
		}
		off += len(b)
		if last {
			return f.Sync()
		}
	}
}

// mapLog calls f with the bytes of the log.
func (d *Directory) mapLog(f func(file []byte) error) error {
	m, err := d.fs.Map(d.file(logFile))
	if err != nil {
		return InFile(d.file(logFile), err)
	}
	defer m.Close()
	watch := task.Watch(m.Bytes(), func(fault error) error { return fmt.Errorf("%w: the file is unreadable: %w", ErrCorrupt, fault) })
	defer watch.Close()
	return InFile(d.file(logFile), task.Run(func() error { return f(m.Bytes()) }))
}

// readLog reads what is new in the log, and reports whether there was something. Only a directory
// whose node file says so needs a log.
func (d *Directory) readLog() (changed bool, err error) {
	l := &d.log
	for range 5 { // another process may remove the log and make it again
		err = d.mapLog(func(file []byte) (err error) {
			changed, err = l.read(file)
			return err
		})
		if err == nil || !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, ErrCorrupt) {
			return changed, err
		}
		if needed, err := d.needsLog(); err != nil || !needed {
			changed, l.logContent = l.half > 0, emptyLog()
			return changed, err
		}
	}
	if errors.Is(err, fs.ErrNotExist) {
		err = InFile(d.file(logFile), fmt.Errorf("%w: the file is missing", ErrCorrupt))
	}
	return false, fmt.Errorf("%w; without this log deleted rows would come back, so restore the directory from a backup, "+
		"or start one of several nodes with an empty directory", err)
}
