package storage

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/spare"
	"github.com/eau2db/eau2/internal/system/task"
)

const packSize = 256 << 20

// smallPack is the greatest size of a pack that PutEntry finishes. Others wait for that.
const smallPack = 1 << 20

// directorySink writes the values of a new table into packs. All writers fill the same pack, and
// then the next. Full packs are finished while the load goes on.
type directorySink struct {
	d     *Directory
	id    string
	first int  // the number of the first pack
	grows bool // the directory already has values of the table
	small bool // PutEntry finishes the pack, if the table stays small

	teamOnce sync.Once
	team     *task.Team // may be nil
	filters  filterWriter

	mu        sync.Mutex
	packers   []*column.Packer // indexed by column
	packs     []*packWriter    // the last one is being filled, unless it is full
	finishing task.Group
	failure   atomic.Pointer[error] // the error of finishing
}

func (d *Directory) NewTable(id string, segment bool) Sink {
	s := d.sink(id)
	s.small = segment
	return s
}

// AddChunks returns a sink for further packs of a table.
func (d *Directory) AddChunks(id string, _ Values) Sink {
	s := d.sink(id)
	s.grows = true
	s.first = d.nextPack(id)
	return s
}

// nextPack returns a number greater than those of all packs of a table.
func (d *Directory) nextPack(id string) int {
	d.mu.Lock()
	defer d.mu.Unlock()
	next := 0
	for _, f := range d.packs[id] {
		_, number, _ := strings.Cut(strings.TrimSuffix(filepath.Base(f), packSuffix), "-")
		n, _ := parseIndex(number)
		next = max(next, n+1)
	}
	return next
}

func (d *Directory) sink(id string) *directorySink {
	s := &directorySink{d: d, id: id}
	s.finishing.SetLimit(2)
	if d.unpacked != nil {
		s.filters.budget = d.unpacked.budget
	}
	return s
}

// buffers hold the bytes of a chunk until they are written.
var buffers spare.List[[]byte]

// frameBuffers hold those of one array.
var frameBuffers spare.List[[]byte]

// EncodeChunk calls f with the frames of arrays, each with its padding, and their sizes. The frames
// are valid until f returns. If packed is set, they are as a directory stores them.
func EncodeChunk(arrays []*column.Array, packed bool, f func(sizes []int64, frames []byte) error) (err error) {
	buf := buffers.Get()
	defer buffers.Put(buf)
	var sizes []int64
	b := (*buf)[:0]
	for col, a := range arrays {
		at := len(b)
		if !packed {
			b, err = a.AppendBytes(b)
		} else {
			b, err = new(column.Packer).AppendArray(b, a)
		}
		if err != nil {
			return fmt.Errorf("column %d: %w", col, err)
		}
		sizes = append(sizes, int64(len(b)-at))
		b = Pad(b)
	}
	*buf = b
	return f(sizes, b)
}

// MakeReadable makes the Commit of s return the values, even for a small segment, which otherwise
// waits for its entry.
func MakeReadable(s Sink) {
	if s, ok := s.(*directorySink); ok {
		s.small = false
	}
}

// SetTeam lets s pack its values with the threads of a team, if it is a sink that can.
func SetTeam(s Sink, t *task.Team) {
	if s, ok := s.(interface{ SetTeam(*task.Team) }); ok {
		s.SetTeam(t)
	}
}

func (s *directorySink) SetTeam(t *task.Team) { s.teamOnce.Do(func() { s.team = t }) }

// packer returns the Packer of a column.
func (s *directorySink) packer(col int) *column.Packer {
	s.mu.Lock()
	defer s.mu.Unlock()
	for len(s.packers) <= col {
		s.packers = append(s.packers, &column.Packer{Each: s.team.Nested})
	}
	return s.packers[col]
}

// minSharedBytes is the size of a chunk from which several threads may pack it.
const minSharedBytes = 256 << 10

func (s *directorySink) Write(chunk int, arrays []*column.Array) error {
	size := int64(0)
	for _, a := range arrays {
		size += a.Size()
	}
	stored, err := s.writePacked(chunk, len(arrays), size, func(dst []byte, col int) ([]byte, error) {
		if dst, ok := s.d.unpacked.appendFrame(dst, arrays[col]); ok {
			return dst, nil
		}
		return s.packer(col).AppendArray(dst, arrays[col])
	})
	if err != nil || len(arrays) == 0 || arrays[0].N < MinFilterRows {
		return err
	}
	return s.writeFilters(chunk, len(arrays), stored, func(col int) *column.Array { return arrays[col] })
}

func (s *directorySink) WriteFrames(chunk int, sizes []int64, frames []byte) (err error) {
	entries, at, packed := make([]packEntry, len(sizes)), int64(0), false
	var all [][]byte
	for col, size := range sizes {
		frame := frames[at:][:size]
		all = append(all, frame)
		packed = packed || column.IsPacked(frame) && !column.IsNestedFrame(frame)
		entries[col], at = packEntry{ValueID{Chunk: chunk, Col: col}.Name(s.id), size}, at+Aligned(size)
	}
	stored := int(at)
	if packed { // the sender has tried to pack each frame
		err = s.store(entries, frames[:at])
	} else {
		stored, err = s.writePacked(chunk, len(sizes), at, func(dst []byte, col int) ([]byte, error) {
			return column.AppendPaged(dst, all[col]), nil
		})
	}
	if err != nil {
		return err
	}
	return s.writeFilters(chunk, len(all), stored, func(col int) *column.Array { return idsInFrame(all[col]) })
}

// writePacked stores a chunk of a size, whose frames pack appends. They are in any order. It
// returns the bytes that they take.
func (s *directorySink) writePacked(
	chunk, columns int, size int64, pack func([]byte, int) ([]byte, error),
) (int, error) {
	all := buffers.Get()
	defer buffers.Put(all)
	*all = (*all)[:0]
	var entries []packEntry
	var mu sync.Mutex // guards all and entries
	add := func(col int) (err error) {
		frame := frameBuffers.Get()
		defer frameBuffers.Put(frame)
		if *frame, err = pack((*frame)[:0], col); err != nil {
			return fmt.Errorf("column %d: %w", col, err)
		}
		mu.Lock()
		defer mu.Unlock()
		*all = Pad(append(*all, *frame...))
		entries = append(entries, packEntry{ValueID{Chunk: chunk, Col: col}.Name(s.id), int64(len(*frame))})
		return nil
	}
	sharers := s.team
	if size < minSharedBytes {
		sharers = nil
	}
	if err := s.team.Do(func(w *schedule.Worker) error { return sharers.Each(w, columns, add) }); err != nil {
		return 0, err
	}
	return len(*all), s.store(entries, *all)
}

// store writes values, each with its padding, into the pack that is being filled.
func (s *directorySink) store(entries []packEntry, b []byte) error {
	p, off, err := s.reserve(entries, int64(len(b)))
	if err != nil {
		return err
	}
	s.d.fillReserve(off+int64(len(b)) > reserveSize)
	err = p.write(b, off)
	s.mu.Lock()
	defer s.mu.Unlock()
	p.writing--
	p.failed = p.failed || err != nil
	if p.full {
		s.finishWhenWritten(p)
	} else {
		p.syncAhead(len(b))
	}
	return err
}

func (s *directorySink) reserve(entries []packEntry, size int64) (p *packWriter, off int64, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.failure.Load(); err != nil {
		return nil, 0, *err
	}
	if len(s.packs) > 0 {
		p = s.packs[len(s.packs)-1]
	}
	if p != nil && !p.full && p.size > 0 && p.size+size > s.d.PackSize {
		p.full = true
		s.finishWhenWritten(p)
	}
	if p == nil || p.full {
		if p, err = s.create(); err != nil {
			return nil, 0, err
		}
	}
	return p, p.reserve(entries, size), nil
}

func (s *directorySink) create() (*packWriter, error) {
	if err := s.d.writable(); err != nil {
		return nil, err
	}
	s.d.unmapping.wait() // the disk may be full until then
	p, err := createPack(s.d.fs, s.d.file(fmt.Sprintf("%s-%d%s", s.id, s.first+len(s.packs), packSuffix)))
	if err != nil {
		return nil, err
	}
	s.packs = append(s.packs, p)
	return p, nil
}

// finishWhenWritten finishes a full pack if nobody is writing into it.
func (s *directorySink) finishWhenWritten(p *packWriter) {
	if p.writing > 0 || p.failed {
		return
	}
	s.finishing.Go(func() error {
		err := p.finish()
		if err != nil {
			s.failure.Store(&err)
		}
		return err
	})
}

// Commit writes the dictionaries and the manifest after the chunks, and makes everything durable.
func (s *directorySink) Commit(m *Manifest, dicts []*column.Dict) (Values, error) {
	if err := s.writeCodedFilters(dicts); err != nil {
		return nil, err
	}
	if !s.grows {
		if err := s.writeTail(m, dicts); err != nil {
			return nil, err
		}
	}
	last := s.packs[len(s.packs)-1]
	last.full = true
	if s.small && len(s.packs) == 1 && last.size <= smallPack {
		s.d.mu.Lock()
		defer s.d.mu.Unlock()
		s.d.pending[s.id] = last
		return nil, nil
	}
	s.finishWhenWritten(last)
	if err := s.finishing.Wait(); err != nil {
		return nil, err
	}
	if err := s.d.fs.SyncDir(s.d.path); err != nil {
		return nil, InFile(s.d.path, err)
	}
	s.d.mu.Lock()
	s.d.packs[s.id] = append(slices.Clone(s.d.packs[s.id]), s.files()...)
	s.d.mu.Unlock()
	_, v, err := s.d.Load(s.id)
	return v, err
}

func (s *directorySink) files() []string {
	files := make([]string, len(s.packs))
	for i, p := range s.packs {
		files[i] = p.file
	}
	return files
}

// dictPackers is the number of dictionaries that are sorted and packed at a time, at most.
const dictPackers = 4

// PackDicts returns the frame of each dictionary of a table as a directory stores it, or nil.
// team may be nil.
func PackDicts(m *Manifest, dicts []*column.Dict, team *task.Team) ([][]byte, error) {
	var g task.Group
	g.SetLimit(min(runtime.GOMAXPROCS(0), dictPackers))
	frames := make([][]byte, len(dicts))
	for col, d := range dicts {
		if d != nil {
			pack := func(*schedule.Worker) (err error) {
				if frames[col], err = (&column.Packer{Each: team.Nested}).AppendDict(nil, d); err != nil {
					return fmt.Errorf("dictionary of column %s: %w", m.Fields[col].Name, err)
				}
				return nil
			}
			g.Go(func() error { return team.Do(pack) })
		}
	}
	return frames, g.Wait()
}

func (s *directorySink) writeTail(m *Manifest, dicts []*column.Dict) error {
	if err := s.d.raiseFormatFor(m); err != nil {
		return err
	}
	copied, others := s.d.unpacked.dictFrames(dicts)
	frames, err := PackDicts(m, others, s.team)
	if err != nil {
		return err
	}
	for col, frame := range frames {
		if copied[col] != nil {
			frame = copied[col]
		} else if frame == nil {
			continue
		}
		if err := s.storeOne(ValueID{Kind: DictValue, Col: col}, frame); err != nil {
			return err
		}
	}
	return s.storeOne(ValueID{Kind: ManifestValue}, m.Encode())
}

func (s *directorySink) storeOne(p ValueID, b []byte) error {
	return s.store([]packEntry{{p.Name(s.id), int64(len(b))}}, Pad(b))
}

// Abort removes the packs, unless the table may be in the catalogue.
func (s *directorySink) Abort() error {
	_ = s.finishing.Wait() // the error no longer matters
	s.filters.release()
	s.d.mu.Lock()
	keep := s.d.broken != nil
	delete(s.d.pending, s.id)
	s.d.packs[s.id] = slices.DeleteFunc(slices.Clone(s.d.packs[s.id]), func(f string) bool { return slices.Contains(s.files(), f) })
	if len(s.d.packs[s.id]) == 0 {
		delete(s.d.packs, s.id)
	}
	s.d.mu.Unlock()
	var errs []error
	for _, p := range s.packs {
		errs = append(errs, p.close())
		if keep {
			continue
		}
		for _, f := range []string{p.file, p.file + tempSuffix} {
			if err := s.d.fs.Remove(f); err != nil && !errors.Is(err, fs.ErrNotExist) {
				errs = append(errs, InFile(f, err))
			}
		}
	}
	s.packs = nil
	return errors.Join(errs...)
}
