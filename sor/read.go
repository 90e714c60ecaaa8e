package sor

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/prefetch"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/system/budget"
	"github.com/eau2db/eau2/internal/system/tempfile"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Read reads the input in parallel and passes its chunks to emit. Several goroutines call emit,
// each with one chunk at a time, and not in the order of the rows. Every chunk has at least one
// row; an input without rows has no chunks. dicts has an entry for every column: the dictionary of
// a STRING column that has one, or nil.
//
// With [FailLoad] or [MismatchFail], Read ends at the first problem in the order of the input and
// returns a [*RowError]. It may have emitted chunks before that. When ctx ends, Read returns after
// the current calls of emit. An emit that can wait must therefore also end with ctx.
func (in *Input) Read(ctx context.Context, o Options, emit func(Chunk) error) (r *Report, dicts []*column.Dict, err error) {
	defer func() {
		if err != nil {
			name := in.name
			if row := (*RowError)(nil); errors.As(err, &row) {
				name = cmp.Or(row.Problem.File, name)
			}
			r, dicts, err = nil, nil, fmt.Errorf("read %s: %w", name, err)
		}
	}()
	if o, err = o.filled(); err != nil {
		return nil, nil, err
	}
	if err := in.Unpack(ctx, o); err != nil {
		return nil, nil, err
	}
	o.remarks = &remarks{first: map[[2]string]string{}}
	sheets, err := in.sheets(ctx, &o)
	if err != nil {
		return nil, nil, err
	}
	whole, given := in, o
	if in.files != nil || o.SQL.Order != nil {
		one, err := in.concatenate(ctx, &o)
		if err != nil {
			return nil, nil, err
		}
		in = one
	}
	if o.SQL.Hooks.FileRows != nil {
		if err := in.checkAlike(ctx, whole, &given); err != nil {
			return nil, nil, err
		}
	}
	o.partial = in.part
	rd := &reader{in: in, o: o, emit: emit, whole: whole, given: given}
	rd.meter = newMeter(in, &o)
	defer rd.release()
	if o.Memory != nil {
		rd.dictMemory = budget.NewShare(o.Memory, o.Memory.Limit()/2, "reading a file")
	}
	defer rd.dictMemory.Release()
	if o.SQL.Hooks.Hand != nil {
		if err := rd.useSetup(); err != nil {
			return nil, nil, err
		}
	}
	err = rd.readInserted(ctx)
	if row := (*RowError)(nil); errors.As(err, &row) {
		err = errors.Join(err, rd.locate(ctx, &row.Problem))
		sheets.locate(&row.Problem)
	}
	if err != nil {
		if ctx.Err() != nil {
			rd.stopped(context.WithoutCancel(ctx), sheets)
		}
		return nil, nil, err
	}
	if o.SQL.Hooks.FileRows != nil {
		if err := rd.passFileRows(); err != nil {
			return nil, nil, err
		}
	}
	rd.meter.finish()
	if o.Schema == nil {
		rd.report.Totals = rd.totals.found("")
	}
	if err := rd.locateProblems(ctx); err != nil {
		return nil, nil, err
	}
	if err := rd.reportCutArrays(); err != nil {
		return nil, nil, err
	}
	if err := rd.completeRejects(ctx, sheets); err != nil {
		return nil, nil, err
	}
	if rd.in.joined != nil {
		rd.in.joined.complete(rd.report)
	}
	sheets.report(rd.report, &o)
	rd.report.Doubts, rd.report.Dialect = slices.Concat(rd.report.Doubts, o.remarks.warnings()), rd.sniffed
	for _, d := range rd.dicts {
		if d == nil {
			dicts = append(dicts, nil)
			continue
		}
		dicts = append(dicts, d.Dict())
	}
	f := &rd.files
	rd.report.Kinds = maps.Clone(rd.report.Kinds)
	for i, place := range f.places {
		delete(rd.report.Kinds, place)
		delete(rd.report.Types, place)
		kind := o.Kinds[f.fields[i].Name]
		isKept := kind.IsNumber() || kind.IsTime()
		if o.ForTable && isKept && f.fields[i].Type == column.String {
			rd.report.Kinds[place] = kind
		}
	}
	rd.report.Fields = put(f, slices.Clone(rd.report.Fields), func(i int) column.Field { return f.fields[i] })
	rd.report.Mismatches = put(f, rd.report.Mismatches, func(int) int64 { return 0 })
	rd.report.typed = put(f, slices.Clone(rd.report.typed), func(int) bool { return true })
	if rd.report.Nested != nil {
		rd.report.Nested = put(f, slices.Clone(rd.report.Nested), func(int) bool { return false })
	}
	dicts = put(f, dicts, func(i int) *column.Dict {
		if f.dicts[i] == nil {
			return nil
		}
		return f.dicts[i].Dict()
	})
	return rd.report, dicts, nil
}

// readWithRestarts is read, and starts again if the first rows have misled it.
func (rd *reader) readWithRestarts(ctx context.Context) error {
	err := rd.read(ctx)
	if rd.o.Schema != nil {
		return err
	}
	if err == nil && rd.schema.First {
		var again bool
		again, err = rd.spansLines(ctx, rd.causedProblems()...)
		if !again && err == nil && rd.in.joined != nil { // the sample has shown only the first files
			again, err = rd.findReturns(ctx, rd.report.Problems...)
		}
		if again {
			err = ErrWider
		}
	}
	if errors.Is(err, ErrWider) {
		rd.o.Sample = -1
		err = rd.restart(ctx)
	}
	if err == nil && rd.canRestart() && rd.missedTimes() {
		return rd.restart(ctx)
	}
	return err
}

// canRestart reports whether the caller can discard the chunks, and the text be read again. Any
// goroutine may call it.
func (rd *reader) canRestart() bool {
	return rd.o.Restart != nil && (rd.spool == nil || !rd.spool.hasFailed.Load())
}

// restart discards all chunks, and reads the input again.
func (rd *reader) restart(ctx context.Context) error {
	rd.meter.restart()
	rd.dictMemory.Release()
	if err := rd.o.Restart(); err != nil {
		return err
	}
	return rd.read(ctx)
}

// locateProblems gives the problems in joined or rewritten files their files and lines.
func (rd *reader) locateProblems(ctx context.Context) error {
	for i := range rd.report.Suspects {
		if rd.o.SQL.Lines == readoptions.No {
			rd.report.Suspects[i].First.Line = 0
		} else if err := rd.locate(ctx, &rd.report.Suspects[i].First); err != nil {
			return err
		}
	}
	if err := rd.locateFindings(ctx); err != nil {
		return err
	}
	return rd.locateAll(ctx, rd.report.Problems)
}

// stopped calls Use.Stopped.
func (rd *reader) stopped(ctx context.Context, all sheets) {
	if u := rd.o.Use; u != nil && u.Stopped != nil && rd.report != nil && rd.locateProblems(ctx) == nil {
		all.report(rd.report, &rd.o)
		u.Stopped(rd.report)
	}
}

// reader is the state of one Read.
type reader struct {
	shaped     sync.Map // has the columns in which LendsNested has found nested values
	in         *Input
	o          Options
	emit       func(Chunk) error
	meter      *meter
	layout     *Layout
	format     format
	schema     *Schema
	report     *Report
	dicts      []*column.DictBuilder // nil for columns that are not STRING
	files      fileColumns
	soFar      dictsSoFar
	sample     *sample
	fieldCount fieldCount
	spread     bool // JSON objects span lines, as only a pass over all lines shows
	returns    bool // lines of SoR end with \r alone
	getsRanges bool // the parts of the Hand are ranges of the input

	causes map[int64]error // the errors of the report's malformed lines of JSON or SoR, by offset

	insertion insertion
	spellings *spellings // nil unless this reader decides them

	whole  *Input             // the input of Read, before it is joined or cut; nil for other readers
	given  Options            // likewise
	escape readoptions.Choice // whether decideEscape has found backslashes before quotes

	timeColumns []int // see Schema.Times

	totals footer // a stream's totals are known only at its end
	end    int64  // see Schema.End

	dictMemory *budget.Share // nil without a budget
	workers    int           // see sizeParts
	workerFree int64         // bytes that each of them need not reserve

	target    *target     // nil if there is none, or the caller has given the Schema
	overruled bool        // the target has changed the layout
	guessed   bool        // see verdict.guessed
	top       []headField // see head.top
	endsEarly bool        // a SoR file ends within its skipped lines, or before its header

	delimiterDoubts []string // apart from Layout.Doubts, since joining files settles the delimiter

	dialect       dialect              // set for a CSV
	sniffed       *readoptions.Dialect // see Report.Dialect
	hasAllRejects atomic.Bool          // the caller keeps no more

	decode  encoding                  // nil if the text is UTF-8
	rewrite func(io.Reader) io.Reader // set if the format cannot read the text; see rewriter
	written *Input                    // the text before a rewriter, or nil if there is none
	origins origins                   // empty unless a JSON is rewritten

	text  io.Closer // the open stream, if any
	spool *spool    // the same, if the input can be opened only once
}

// newReader returns a reader that finds out the layout of one of several files.
func newReader(in *Input, o Options) *reader {
	o.Progress, o.partial = nil, in.part
	return &reader{in: in, o: o, meter: newMeter(in, &o)}
}

func (rd *reader) release() {
	if rd.text != nil {
		rd.text.Close()
	}
}

// open returns the text of a stream from its beginning, as lines. last says that open will not be
// called again.
func (rd *reader) open(ctx context.Context, last bool) (io.Reader, error) {
	text, err := rd.openText(ctx, last)
	if err == nil && rd.decode != nil {
		text = rd.decode(text)
	}
	if err == nil && rd.rewrite != nil {
		text = rd.rewrite(text)
	}
	if err == nil && rd.seeksTotals() {
		text = rd.withoutTotals(text)
	}
	if err != nil || !rd.layout.Spread {
		return text, err
	}
	objects := rd.newObjectReader(text)
	if !rd.o.partial {
		return objects, nil
	}
	lines, err := io.ReadAll(objects)
	return bytes.NewReader(lines[:bytes.LastIndexByte(lines, '\n')+1]), err
}

func (rd *reader) openText(ctx context.Context, last bool) (io.Reader, error) {
	if rd.spool != nil {
		return rd.spool, rd.spool.rewind(last)
	}
	rd.release()
	rd.text = nil
	text, err := rd.in.stream(ctx, &rd.meter.bytes)
	if err != nil {
		return nil, err
	}
	rd.text = text
	if !rd.in.again {
		rd.spool = &spool{rest: text, space: tempfile.SpaceOf(ctx, rd.o.Temp), noFile: rd.in.first, last: last}
		rd.text = rd.spool
		return rd.spool, nil
	}
	return text, nil
}

// read reads the schema, and then the rows.
func (rd *reader) read(ctx context.Context) error {
	err := rd.head(ctx)
	if err == nil {
		err = rd.rows(ctx)
	}
	if errors.Is(err, errEscape) {
		if err := rd.decideEscape(ctx); err != nil {
			return err
		}
	}
	if errors.Is(err, readoptions.ErrNotDealt) {
		rd.o.SQL.Hooks.Dealer = nil
		return rd.restart(ctx)
	}
	if errors.Is(err, readoptions.ErrSpelling) {
		return rd.restart(ctx)
	}
	return err
}

// head makes the report and the dictionaries for the schema. It infers the schema unless the caller
// has given it.
func (rd *reader) head(ctx context.Context) error {
	s := rd.o.Schema
	if s == nil {
		var err error
		if s, err = rd.infer(ctx, rd.o.Restart != nil); err != nil {
			return err
		}
	} else if err := s.check(); err != nil {
		return err
	} else if rd.in.source == nil || s.Layout.Spread || s.Layout.Stream {
		return errNotSliced
	} else if s.End > 0 {
		rd.in = rd.in.section(0, s.End)
	}
	rd.schema = s
	rd.use(&s.Layout)
	rd.report = s.report()
	rd.matchInserted()
	rd.report.Latin, rd.report.SQL.Times = rd.layout.Latin, rd.o.noTimes(s)
	if rd.o.Schema == nil {
		rd.report.Problems = s.absent()
	}
	rd.files = newFileColumns(&rd.o, s.Fields)
	rd.dicts = make([]*column.DictBuilder, len(s.Fields))
	for i, f := range s.Fields {
		if f.Type == column.String {
			limit := 0
			if rd.o.streams() {
				limit = 1 << 14 // each growth copies the dictionary; a larger one does not pay for one query
			}
			if rd.o.isQuerySlice() {
				limit = 1 << 12 // the dictionary serves only one chunk
			}
			if rd.o.shapeless(i) {
				limit = 1 // the caller only takes it apart
			}
			if storesDigits(s.Logical[i]) {
				limit = sqltype.DigitDictLimit
			}
			rd.dicts[i] = column.NewDictBuilder(limit)
			rd.dicts[i].Ask(func(bytes int64) error { return rd.growDictOf(i, bytes) })
		}
	}
	return nil
}

// use makes l the layout of the text.
func (rd *reader) use(l *Layout) {
	rd.layout, rd.format, rd.fieldCount = l, l.format(rd.o.MaxRow), fieldCountOf(&rd.o, l)
}

// from returns the offset from which to read the slice: From of the Options, or the end of the
// header.
func (rd *reader) from() int64 { return max(rd.o.From, rd.layout.Start-1) }

// rows reads the slice and emits its chunks.
func (rd *reader) rows(ctx context.Context) error {
	chunk := rd.sizeParts()
	rd.resetRejects()
	rd.causes = map[int64]error{}
	state := &runningTotal{report: rd.report, causes: rd.causes, spellings: rd.spellings, limit: rd.o.newProblemLimit()}
	state.checkEscape = rd.checkEscape
	if rd.o.From == 0 {
		state.lines = rd.layout.Lines
	}
	run := rd.runWorkers
	if deals, err := rd.deals(ctx); err != nil {
		return err
	} else if deals && rd.o.SQL.Hooks.Dealer.Hands() > 1 {
		run = rd.deal
	}
	before, err := run(ctx, state, chunk)
	if rd.o.Schema == nil || rd.o.SQL.Lines == readoptions.Yes {
		err = rd.countFromTop(ctx, before, err)
	}
	if err != nil {
		return err
	}
	rd.report.Lines = state.lines
	rd.spellings.report(rd.report)
	if rd.o.Schema != nil {
		return nil
	}
	return rd.checkSoR()
}

// checkSoR returns an error if the whole input has only malformed rows.
func (rd *reader) checkSoR() error {
	if r := rd.report; r.Rows == 0 && r.Malformed > 0 && rd.o.From == 0 && rd.o.Len == 0 {
		first := rd.causedProblems()[0]
		rd.origins.locate(&first.Problem)
		return rd.in.explain(rd.layout.noGoodRow(r.Malformed, first))
	}
	return nil
}

// countFromTop changes the lines of problems, also of the RowError in err, so that they count from
// the top of the input instead of the slice. before is the number of line breaks before the slice
// of a stream. countFromTop returns err, or the error that stopped it from counting.
func (rd *reader) countFromTop(ctx context.Context, before int64, err error) error {
	var row *RowError
	failed := errors.As(err, &row)
	hasLines := len(rd.report.Suspects) > 0 || len(rd.report.Problems) > 0 || rd.report.Loose+rd.report.Invalid > 0
	if rd.o.From == 0 || !failed && !hasLines && !rd.report.SQL.HasPlaces() {
		return err
	}
	if rd.in.source != nil {
		n, cerr := countLines(ctx, rd.in.source, rd.from())
		if cerr != nil {
			return cerr
		}
		before = n + 1 // the slice begins after one more line break
	}
	for i := range rd.report.Problems {
		rd.report.Problems[i].Line += before
	}
	for i := range rd.report.Suspects {
		rd.report.Suspects[i].First.Line += before
	}
	for i, all := 0, rd.o.SQL.Hooks.Rejects; all != nil && i < len(all.Rows); i++ {
		all.Rows[i].Line += before
	}
	rd.report.SQL.MapPlaces(func(p readoptions.Place) readoptions.Place { return p.After(before) })
	if rd.report.Loose > 0 {
		rd.report.LooseLine += before
	}
	if rd.report.Invalid > 0 {
		rd.report.InvalidLine += before
	}
	if failed {
		row.Problem.Line += before
	}
	return err
}

// guessesCuts reports whether parts may be cut within a row, because the read can restart.
func (rd *reader) guessesCuts() bool { return rd.schema.First && rd.o.Schema == nil }

// ranges cuts the slice of a Source into parts.
func (rd *reader) ranges(state *runningTotal, chunk int64) *ranges {
	size := rd.in.source.Size()
	r := &ranges{source: rd.in.source, relay: newRelay(state), pos: min(rd.from(), size), end: size}
	if rd.layout.OpenRows {
		r.cutter = newCutter(rd)
		if rd.guessesCuts() {
			r.cutter.ahead = make([]byte, 32<<10)
		}
	}
	if rd.o.Len > 0 && rd.o.Len < size-rd.o.From {
		r.end = max(rd.o.From+rd.o.Len, r.pos)
	}
	if rd.o.part > 0 {
		r.step = chunk
	} else {
		r.cut(chunk, rd.workers)
	}
	return r
}

// explain adds a hint to err if the input is not what it was taken for but may be something else.
func (in *Input) explain(err error) error {
	if in.source == nil || !errors.Is(err, ErrNotSoR) && !errors.Is(err, ErrNotJSON) {
		return err
	}
	start := make([]byte, 64)
	n, _ := in.source.ReadAt(start, 0)
	if errors.Is(err, ErrNotSoR) && bytes.IndexByte(start[:n], 0) < 0 {
		return fmt.Errorf("%w (format=csv reads it as separated values)", err)
	}
	return err
}

// countLines returns the number of line breaks in the first n bytes.
func countLines(ctx context.Context, s Source, n int64) (int64, error) {
	remote := prefetch.NewScan(ctx, []prefetch.Range{{File: s, N: n}}, prefetch.Options{})
	defer remote.Close()
	c := lineCounter{r: remote.Follow(io.LimitReader(&sourceReader{source: s}, n), nil)}
	buf := make([]byte, blockBytes)
	for {
		if err := ctx.Err(); err != nil {
			return 0, err
		}
		_, err := c.Read(buf)
		if errors.Is(err, io.EOF) {
			return c.lines, nil
		}
		if err != nil {
			return 0, fmt.Errorf("count lines: %w", err)
		}
	}
}

// total returns the number of bytes in the slice of a text that has size bytes.
func (o *Options) total(size int64) int64 {
	left := max(size-o.From, 0)
	if o.Len > 0 {
		return min(o.Len, left)
	}
	return left
}
