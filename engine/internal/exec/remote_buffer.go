package exec

import (
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/engine/internal/exec/spool"
)

// bufferDivisor limits a ResponseBuffer to 1/bufferDivisor of the budget.
const bufferDivisor = 8

// ResponseBuffer has the rows that nodes have sent for a plan.Remote, until they are read. Their
// size is not known in advance, so those beyond a share of the budget go to temporary files. Any
// number of goroutines may use it.
type ResponseBuffer struct {
	space *spool.Space // nil if all rows stay in memory
	most  int64
	bytes atomic.Int64 // of the runs in memory

	mu    sync.Mutex
	files map[*spool.File]bool // nil once the buffer is closed
}

func newResponseBuffer(o Options) *ResponseBuffer {
	b := &ResponseBuffer{files: map[*spool.File]bool{}}
	if o.Memory != nil {
		b.space, b.most = o.Space, o.Memory.limit/bufferDivisor
	}
	return b
}

// close removes all files.
func (b *ResponseBuffer) close() {
	b.mu.Lock()
	defer b.mu.Unlock()
	for f := range b.files {
		f.Close()
	}
	b.files = nil
}

// Response is the part of a ResponseBuffer for one request. It has at most one file, which is
// removed when its rows have been read.
type Response struct {
	buffer *ResponseBuffer
	decode func(block []byte) ([]Run, error)
	file   *spool.File  // may be nil
	unread atomic.Int64 // runs in file
}

// NewResponse returns an empty Response. decode returns the runs of one of its blocks again, and
// must be safe for concurrent use.
func (b *ResponseBuffer) NewResponse(decode func(block []byte) ([]Run, error)) *Response {
	return &Response{buffer: b, decode: decode}
}

// spilledRun says where the rows of a Run are.
type spilledRun struct {
	of    *Response
	block spool.Raw
	size  int
	index int // among the runs of the block
}

// Keep takes a block and its runs, and changes these if the block goes to disk. Only one goroutine
// may call it, and only before the first run is read.
func (r *Response) Keep(block []byte, runs []Run) {
	b, bytes := r.buffer, runBytes(runs)
	if b.bytes.Add(bytes) <= b.most || b.space == nil || len(runs) == 0 {
		return
	}
	at, ok := r.write(block)
	if !ok { // the budget decides whether they may stay
		return
	}
	b.bytes.Add(-bytes)
	r.unread.Add(int64(len(runs)))
	for i, run := range runs {
		runs[i] = Run{Seq: run.Seq, Rows: run.Rows, spilled: &spilledRun{r, at, len(block), i}}
	}
}

func (r *Response) write(block []byte) (at spool.Raw, ok bool) {
	b := r.buffer
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.files == nil {
		return at, false
	}
	if r.file == nil {
		file, err := b.space.NewFile()
		if err != nil {
			return at, false
		}
		r.file, b.files[file] = file, true
	}
	at, err := r.file.WriteRaw(block)
	return at, err == nil
}

// endRun is called once for each run of the file that has been read.
func (r *Response) endRun() {
	if r.unread.Add(-1) > 0 {
		return
	}
	r.buffer.mu.Lock()
	defer r.buffer.mu.Unlock()
	delete(r.buffer.files, r.file)
	r.file.Close()
}

// runLoader reads the runs of a ResponseBuffer, for one worker. It keeps the last block.
type runLoader struct {
	last spilledRun
	runs []Run
}

// load returns run with its rows. Each run can be loaded only once.
func (l *runLoader) load(run *Run) (*Run, error) {
	s := run.spilled
	if s == nil {
		return run, nil
	}
	defer s.of.endRun()
	if s.of != l.last.of || s.block != l.last.block {
		block := make([]byte, s.size)
		if err := s.of.file.ReadRaw(s.block, block); err != nil {
			return nil, err
		}
		runs, err := s.of.decode(block)
		if err != nil {
			return nil, err
		}
		l.last, l.runs = *s, runs
	}
	return &l.runs[s.index], nil
}
