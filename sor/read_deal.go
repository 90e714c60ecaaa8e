package sor

import (
	"context"
	"encoding/json"
	"errors"
	"io"

	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/system/task"
)

// With a readoptions.Dealer, the workers of a read are in other processes. Each of these runs a
// Read with a readoptions.Hand, and sends back the tally of each part.

// setup has what the workers need of their reader.
type setup struct {
	Schema  *Schema
	Columns []Column
	CSV     CSVOptions
	SQL     readoptions.Options
	MaxRow  int
	Decoded bool // the text had another encoding
	InFile  bool // see readoptions.DealtText
}

var errBadPart = errors.New("the description of a part is not valid")

// deals reports whether other processes should parse the text. It must be large, and a second read
// must be possible, because they may fail.
func (rd *reader) deals(ctx context.Context) (bool, error) {
	in, o, d := rd.in, &rd.o, rd.o.SQL.Hooks.Dealer
	isOnlyText := o.notes == nil && len(rd.files.fields) == 0
	isRepeatable := in.again || in.first || rd.schema.First
	switch {
	case d == nil || !isOnlyText || rd.spellings.differByFile(), rd.hasAlikeKeys():
		return false, nil
	case in.source != nil:
		size := o.total(in.source.Size())
		skipsMost := o.From > size && !rd.dealsRanges() // a stream reads what it skips
		return size >= 2*d.MinBytes && !skipsMost, nil
	case !isRepeatable:
		return false, nil
	case rd.textSize() > 0 || rd.spool == nil:
		return o.total(rd.textSize()) >= 2*d.MinBytes, nil
	}
	text, err := rd.openText(ctx, false)
	if err == nil {
		_, err = io.CopyN(io.Discard, &interrupted{ctx, text}, 2*d.MinBytes)
	}
	if err == io.EOF {
		return false, nil
	}
	return err == nil, err
}

// textSize estimates the length of the text. It returns 0 for a pipe.
func (rd *reader) textSize() int64 {
	const usualRatio = 4
	if rd.in.source != nil {
		return rd.in.source.Size()
	}
	size := max(rd.in.size, rd.o.SQL.Hooks.Dealer.Size)
	if fileformat.Uncompressed(rd.in.name) != rd.in.name {
		return usualRatio * size
	}
	return size
}

// dealsRanges reports whether the other processes read the parts from the file. If rows span lines,
// this one must read all of it anyway, to find their ends.
func (rd *reader) dealsRanges() bool {
	return rd.o.SQL.Hooks.Dealer.HaveFile && rd.in.source != nil && !rd.layout.OpenRows
}

// deal is runWorkers with the Dealer.
func (rd *reader) deal(ctx context.Context, state *runningTotal, chunk int64) (before int64, err error) {
	o, d := &rd.o, rd.o.SQL.Hooks.Dealer
	if size := rd.textSize(); size > 0 {
		chunk = min(chunk, max(o.total(size)/int64(max(d.Hands(), 1))+1, d.MinBytes))
	}
	t := readoptions.DealtText{InFile: rd.dealsRanges(), Dicts: rd.dicts}
	t.Account = func(tally []byte) error { return rd.account(state, tally) }
	t.Setup, err = json.Marshal(setup{
		Schema: rd.schema, Columns: o.Columns, CSV: o.CSV, SQL: o.SQL, MaxRow: o.MaxRow,
		Decoded: rd.decode != nil, InFile: t.InFile,
	})
	if err != nil {
		return 0, err
	}
	if t.InFile {
		t.Next = rd.ranges(state, chunk).deal
		return 0, d.Deal(ctx, t)
	}
	chunk = min(chunk, maxStreamPart)
	memory := account{budget: o.Memory, free: accountFree}
	defer memory.close()
	st := newStream(state, reserveBuffers(&memory, d.Hands()+1, chunk))
	t.Next = st.deal
	st.end-- // a table chooses its leaves by the first chunk, which must not be short
	g, gctx := task.WithContext(ctx)
	g.Go(func() (err error) {
		before, err = rd.runStream(gctx, st, int(chunk), false)
		return err
	})
	g.Go(func() error { return d.Deal(gctx, t) })
	err = g.Wait()
	return before, err
}

// reserveBuffers returns how many of the wanted buffers of a size there is memory for. Every stream
// has two.
func reserveBuffers(memory *account, wanted int, size int64) int {
	const most = 32 // more would only wait for the network
	n := int64(min(wanted, most))
	if memory.budget != nil {
		n = min(n, memory.budget.Limit()/8/size)
	}
	if n <= 2 || memory.hold(n*size) != nil {
		return 2
	}
	return int(n)
}

// deal implements readoptions.DealtText.Next.
func (r *ranges) deal(context.Context) (readoptions.Part, error) {
	if r.pos >= r.end {
		return readoptions.Part{}, io.EOF
	}
	p := readoptions.Part{Offset: r.pos, Size: min(r.step, r.end-r.pos), Release: func() {}}
	r.pos += p.Size
	return p, nil
}

// deal implements readoptions.DealtText.Next.
func (s *stream) deal(ctx context.Context) (readoptions.Part, error) {
	p, err := s.take(ctx, nil)
	if err != nil {
		return readoptions.Part{}, err
	}
	b := p.blocks.(*pieces).rest
	return readoptions.Part{
		Offset: b.offset, Size: b.size, Len: b.hi - b.lo, IsLong: b.long, IsOpen: b.open, IsLast: b.last,
		Bytes: b.text(), Release: p.done,
	}, nil
}

// account implements readoptions.DealtText.Account.
func (rd *reader) account(state *runningTotal, encoded []byte) error {
	t, err := decodeTally(encoded, state.report)
	if err != nil {
		return err
	}
	rd.meter.add(t.bytes, t.rows)
	rd.passRejects(t, state.lines)
	return state.add(t)
}

// useSetup gives the reader of a Hand the options of the reader that deals.
func (rd *reader) useSetup() error {
	var s setup
	o := &rd.o
	if json.Unmarshal(o.SQL.Hooks.Hand.Setup, &s) != nil || s.Schema == nil {
		return errBadPart
	}
	if s.MaxRow < 1 || s.MaxRow > maxRowLimit {
		return errBadPart
	}
	s.SQL.Hooks = o.SQL.Hooks
	if s.SQL.Rejects.Store {
		s.SQL.Hooks.Rejects = &readoptions.Rejects{Limit: s.SQL.Rejects.Limit}
	}
	if s.Decoded {
		rd.decode = func(r io.Reader) io.Reader { return r }
	}
	s.Schema.Layout.Spread, s.Schema.Layout.Stream = false, false // the parts are rewritten already
	o.Schema, o.Columns, o.CSV, o.SQL, o.MaxRow = s.Schema, s.Columns, s.CSV, s.SQL, s.MaxRow
	rd.getsRanges = s.InFile
	return nil
}

// receive hands the parts of the Hand to st.take. It gets one while the workers parse others.
func (rd *reader) receive(ctx context.Context, st *stream) error {
	defer close(st.parts)
	memory := account{budget: rd.o.Memory, free: accountFree} // the workers count the other buffers
	defer memory.close()
	for {
		var buf []byte
		select {
		case buf = <-st.free:
		case <-ctx.Done():
			return ctx.Err()
		}
		dealt, err := rd.o.SQL.Hooks.Hand.Next(ctx, func(size int) ([]byte, error) {
			if size < 0 || size > maxRowLimit {
				return nil, errBadPart
			}
			if err := memory.hold(int64(size)); err != nil {
				return nil, err
			}
			if len(buf) <= pad+size+pad {
				buf = make([]byte, pad+size+pad+overshoot)
			}
			return buf[pad : pad+size], nil
		})
		if err == io.EOF {
			return nil
		}
		p := part{number: dealt.Number, done: func() { st.free <- buf }}
		if err == nil {
			p.blocks, err = rd.blocksOf(ctx, dealt, buf)
		}
		if err != nil {
			return err
		}
		st.relay.link(&p)
		select {
		case st.parts <- p:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// blocksOf returns the text of a dealt part. buf has its bytes, with padding.
func (rd *reader) blocksOf(ctx context.Context, p readoptions.Part, buf []byte) (_ blocks, err error) {
	if p.Offset < 0 || p.Size < 0 {
		return nil, errBadPart
	}
	if rd.getsRanges {
		lines := newLineReader(rd.o.MaxRow, rd.o.block)
		lines.blind = true
		lines.reset(&sourceReader{source: rd.in.source, pos: p.Offset}, p.Offset, p.Offset+p.Size)
		if p.Offset > 0 {
			_, err = lines.skipLine(ctx)
		}
		return lines, err
	}
	b := block{buf: buf, lo: pad, hi: pad + p.Len, offset: p.Offset, size: p.Size}
	b.long, b.open, b.last = p.IsLong, p.IsOpen, p.IsLast
	if !b.long && buf[b.hi-1] != '\n' {
		return nil, errBadPart
	}
	return &pieces{rest: b, targetBytes: rd.o.block}, nil
}

// handIn passes the tally of a part to the Hand, if there is one. After a row that ends the read it
// waits, because the reader that deals must first hear of all earlier parts.
func (w *worker) handIn(ctx context.Context, p part) error {
	h := w.o.SQL.Hooks.Hand
	if h == nil {
		return nil
	}
	encoded, err := w.tally.encode()
	if err == nil {
		err = h.Parsed(p.number, len(w.chunks), encoded)
	}
	if err == nil && w.tally.failure != nil {
		<-ctx.Done()
		return ctx.Err()
	}
	return err
}
