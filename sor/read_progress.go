package sor

import (
	"sync"
	"sync/atomic"
	"time"
)

// meter reports the progress of a read to the caller.
type meter struct {
	bytes, rows atomic.Int64
	slice       int64 // bytes to read for the rows, 0 if not known
	total       int64 // the same, with those to read for the schema
	plain       bool  // bytes counts text; otherwise the reader of the file counts its bytes

	report func(Progress)
	mu     sync.Mutex
	last   time.Time
}

// interval is the shortest time between two calls of Options.Progress.
const interval = 100 * time.Millisecond

func newMeter(in *Input, o *Options) *meter {
	m := &meter{report: o.Progress, plain: in.source != nil, last: time.Now()}
	switch {
	case m.plain:
		m.slice = o.total(in.source.Size())
	case o.From == 0 && o.Len == 0:
		m.slice = in.size
	}
	m.total = m.slice
	return m
}

// expect adds a read of the whole input to the bytes to read.
func (m *meter) expect(in *Input) {
	switch {
	case m.plain:
		m.total += in.source.Size()
	case m.total > 0:
		m.total += in.size
	}
}

// restart adds a second read of the slice to the bytes to read, and sets the rows back to zero.
func (m *meter) restart() {
	if m.total > 0 {
		m.total = m.bytes.Load() + m.slice
	}
	m.rows.Store(0)
}

// add counts bytes and rows, and reports the progress now and then.
func (m *meter) add(bytes, rows int64) {
	if m.plain {
		m.bytes.Add(bytes)
	}
	m.rows.Add(rows)
	if m.report == nil || !m.mu.TryLock() {
		return
	}
	defer m.mu.Unlock()
	if now := time.Now(); now.Sub(m.last) >= interval {
		m.last = now
		m.report(m.progress())
	}
}

// finish reports that all is read.
func (m *meter) finish() {
	if m.report == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	p := m.progress()
	if p.Total > 0 {
		p.Bytes = p.Total
	}
	m.report(p)
}

// progress returns how far the read is. A slice is read to the end of its last row, which may be
// after the end of the slice.
func (m *meter) progress() Progress {
	p := Progress{Bytes: m.bytes.Load(), Total: m.total, Rows: m.rows.Load()}
	if p.Total > 0 {
		p.Bytes = min(p.Bytes, p.Total)
	}
	return p
}
