package sor

import (
	"bytes"
	"context"
	"errors"
	"io"
	"math"
	"sync"

	"github.com/eau2db/eau2/internal/files/prefetch"
)

// part is a range of whole lines that one worker reads. Parts are claimed in the order of the
// input, and the state of the read passes through them in the same order: a worker that has read
// its part takes the state from prev, adds the part to it, and sends it to next.
type part struct {
	blocks blocks
	prev   <-chan *runningTotal
	next   chan<- *runningTotal
	done   func() // releases the memory of the blocks
	bytes  int64  // about the length of its text, or 0 if that is unknown
	number int    // set for a part of a readoptions.Hand
}

// blocks returns the text of a part in blocks, and then io.EOF.
type blocks interface {
	next(ctx context.Context) (block, error)
	// back pushes back the last n bytes of the last block, because a row begins there and does not
	// end. The next block begins with them, and has more text. more is false if there is none, or if
	// the row is too long.
	back(n int) (more bool)
}

// parts hands out the parts of an input to workers.
type parts interface {
	// take returns the next part, or io.EOF. The part may read its text with lines, which belongs
	// to the worker.
	take(ctx context.Context, lines *lineReader) (part, error)
	// stop makes take return io.EOF from now on.
	stop()
}

// relay chains parts, so that the state can pass from one to the next.
type relay struct{ end chan *runningTotal }

func newRelay(s *runningTotal) relay {
	end := make(chan *runningTotal, 1)
	end <- s
	return relay{end}
}

func (r *relay) link(p *part) {
	next := make(chan *runningTotal, 1)
	p.prev, p.next = r.end, next
	r.end = next
}

// ranges are the parts of a Source: byte ranges, cut without looking at the text. A range has the
// lines that begin after the first line break at or after its first byte, up to the line whose
// break is the first at or after its end. Slices follow the same rule. It puts every line in
// exactly one range.
type ranges struct {
	source   Source
	mu       sync.Mutex
	relay    relay
	pos, end int64
	step     int64
	cutter   *cutter // nil if the end of a line is the end of a row

	remote *prefetch.Scan // nil for a local file
	origin int64          // the offset at which its positions begin
}

func (r *ranges) take(ctx context.Context, lines *lineReader) (part, error) {
	r.mu.Lock()
	if r.pos >= r.end {
		r.mu.Unlock()
		return part{}, io.EOF
	}
	lo := r.pos
	hi := r.end
	if r.step < r.end-lo {
		hi = lo + r.step
	}
	r.pos = hi
	release := r.remote.Hold(lo-r.origin, hi-r.origin)
	if r.cutter != nil {
		var err error
		if r.pos, err = r.cutter.cut(ctx, r.source, lo, hi); err != nil {
			r.mu.Unlock()
			return part{}, err
		}
		if r.cutter.ahead != nil {
			hi = r.pos
		}
	}
	var p part
	r.relay.link(&p)
	r.mu.Unlock()

	lines.reset(&sourceReader{source: r.source, pos: lo}, lo, hi)
	p.blocks, p.bytes, p.done = lines, hi-lo, release
	if lo > 0 {
		if _, err := lines.skipLine(ctx); err != nil {
			return part{}, err
		}
	}
	return p, nil
}

func (r *ranges) stop() {
	r.mu.Lock()
	r.pos = r.end
	r.mu.Unlock()
}

// count returns the number of parts that are left to take.
func (r *ranges) count() int64 { return (r.end - r.pos + r.step - 1) / max(r.step, 1) }

// cut sets the length of the ranges: about chunk bytes each. If there are few, every worker gets
// the same number of them.
func (r *ranges) cut(chunk int64, threads int) {
	const small = 1 << 20 // less is not worth splitting
	total := r.end - r.pos
	n := max((total+chunk-1)/chunk, 1)
	if t := int64(threads); n < 4*t && total > small {
		n = (n + t - 1) / t * t
	}
	r.step = (total + n - 1) / n
}

// stream has the parts of a stream: blocks that one goroutine reads one after the other.
type stream struct {
	parts chan part
	free  chan []byte // buffers to read into
	relay relay
	quit  chan struct{}
	once  sync.Once
	end   int64 // see lineReader; with math.MaxInt64, the first part is short

	cutter *cutter // nil if the end of a line is the end of a row
}

func newStream(s *runningTotal, buffers int) *stream {
	st := &stream{
		parts: make(chan part), free: make(chan []byte, buffers), relay: newRelay(s), quit: make(chan struct{}),
		end: math.MaxInt64,
	}
	for range buffers {
		st.free <- nil
	}
	return st
}

func (s *stream) take(ctx context.Context, _ *lineReader) (part, error) {
	select {
	case p, ok := <-s.parts:
		if !ok {
			return part{}, io.EOF
		}
		return p, nil
	case <-s.quit:
		return part{}, io.EOF
	case <-ctx.Done():
		return part{}, ctx.Err()
	}
}

func (s *stream) stop() { s.once.Do(func() { close(s.quit) }) }

// run reads the slice that o selects from r, from offset from on, and hands its parts to take. It
// returns the number of line breaks before the slice.
func (s *stream) run(ctx context.Context, r io.Reader, from int64, o *Options, targetBytes int) (before int64, err error) {
	defer close(s.parts)
	lines := newLineReader(o.MaxRow, targetBytes)
	end := s.end
	if o.Len > 0 && o.From < end-o.Len {
		end = o.From + o.Len
	}
	if from > 0 {
		skip := &lineCounter{r: r}
		n, err := io.CopyN(io.Discard, skip, from)
		if err != nil && !errors.Is(err, io.EOF) {
			return 0, err
		}
		before = skip.lines
		if n < from || end <= from {
			return before, nil
		}
		lines.reset(r, from, end)
		if _, err := lines.skipLine(ctx); err != nil {
			return before, err
		}
		before++
	} else {
		lines.reset(r, 0, end)
	}
	for {
		var buf []byte
		select {
		case buf = <-s.free:
		case <-s.quit:
			return before, nil
		case <-ctx.Done():
			return before, ctx.Err()
		}
		lines.detach(buf)
		b, err := s.wholeRows(ctx, lines)
		if errors.Is(err, io.EOF) {
			return before, nil
		}
		if err != nil {
			return before, err
		}
		used := lines.buf
		p := part{blocks: &pieces{rest: b, targetBytes: o.block}, bytes: b.size, done: func() { s.free <- used }}
		s.relay.link(&p)
		select {
		case s.parts <- p:
		case <-s.quit:
			return before, nil
		case <-ctx.Done():
			return before, ctx.Err()
		}
	}
}

// wholeRows returns the next block of whole rows.
func (s *stream) wholeRows(ctx context.Context, lines *lineReader) (block, error) {
	for {
		b, err := lines.next(ctx)
		if err != nil || s.cutter == nil || b.long {
			return b, err
		}
		if b.partEnd == 0 && bytes.IndexByte(b.text(), '"') < 0 { // only quotes let a row span lines
			return b, nil
		}
		if _, err := s.cutter.scanner.block(&b, lines); err != nil || b.size > 0 {
			return b, err
		}
	}
}

// pieces is the text of a part in memory: one block, which next returns in smaller ones.
type pieces struct {
	rest        block
	targetBytes int // bytes of a piece
	held        int // bytes at the beginning of rest that were pushed back
}

// back implements blocks.
func (p *pieces) back(n int) (more bool) {
	if p.rest.size == 0 {
		return false
	}
	p.rest.lo -= n
	p.rest.offset -= int64(n)
	p.rest.size += int64(n)
	p.held = n
	return true
}

func (p *pieces) next(ctx context.Context) (block, error) {
	b, least := p.rest, 2*p.held+p.targetBytes // no text must be searched too often
	p.held = 0
	switch {
	case b.size == 0:
		return block{}, io.EOF
	case ctx.Err() != nil:
		return block{}, ctx.Err()
	case b.long || b.hi-b.lo <= least:
		p.rest = block{}
		return b, nil
	}
	cut := b.lo + least // the piece ends with the line that contains this byte
	n := int64(cut + bytes.IndexByte(b.buf[cut:b.hi], '\n') + 1 - b.lo)
	if n == int64(b.hi-b.lo) {
		p.rest = block{}
		return b, nil
	}
	piece := block{buf: b.buf, lo: b.lo, hi: b.lo + int(n), offset: b.offset, size: n}
	p.rest.lo += int(n)
	p.rest.offset += n
	p.rest.size -= n
	return piece, nil
}

// lineCounter counts the line breaks that are read through it.
type lineCounter struct {
	r     io.Reader
	lines int64
}

func (c *lineCounter) Read(p []byte) (int, error) {
	n, err := c.r.Read(p)
	c.lines += int64(bytes.Count(p[:n], []byte{'\n'}))
	return n, err
}

// interrupted is a reader that fails when its context has ended.
type interrupted struct {
	ctx context.Context
	r   io.Reader
}

func (i *interrupted) Read(p []byte) (int, error) {
	if err := i.ctx.Err(); err != nil {
		return 0, err
	}
	return i.r.Read(p)
}
