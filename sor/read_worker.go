package sor

import (
	"bytes"
	"context"
	"errors"
	"io"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// maxCells is the greatest number of values in a chunk, so that chunks of many columns have fewer
// rows.
const maxCells = 32 << 20

// sparseText is how many times the size of its text a table may take without reserving memory.
// Only a table whose rows leave out most fields takes more, and for that there is no other limit.
const sparseText = 8

// slotBytes is the memory that a value takes in a builder, without text.
var slotBytes = [...]int64{column.Bool: 1, column.Int: 8, column.Float: 8, column.String: 4}

// account is the memory that one goroutine has reserved from a budget, in large steps.
type account struct {
	budget Budget // nil if there is no limit
	free   int64  // bytes that it need not reserve
	held   int64
}

const (
	accountStep = 1 << 20
	accountFree = 4 << 20 // memory that each of two workers may use without reserving it
)

// hold makes sure that the account has n bytes. It keeps them until close, as buffers do.
func (a *account) hold(n int64) error {
	n -= a.free
	if n <= a.held || a.budget == nil {
		return nil
	}
	more := (n - a.held + accountStep - 1) / accountStep * accountStep
	if err := a.budget.Grow(more, "reading a file"); err != nil {
		return err
	}
	a.held += more
	return nil
}

func (a *account) close() {
	if a.held > 0 {
		a.budget.Shrink(a.held)
		a.held = 0
	}
}

// worker makes chunks from parts, one part after the other.
type worker struct {
	rd        *reader
	o         *Options
	ctx       context.Context // the context of the part
	err       error           // ends the read
	memory    account
	made      int64 // bytes of the part's chunks
	sparse    int64 // bytes of emitted chunks, beyond sparseText times their text
	rowBytes  int64 // bytes of a row in the builders, without text
	most      int   // greatest number of rows in a chunk
	types     []column.Type
	kinds     []column.TextKind
	rounded   sqltype.Kinds // see Schema.roundedKinds
	unused    []bool        // see Use
	notNull   []int         // see notNullColumns
	builders  []*column.Builder
	files     []*column.Builder // build the columns whose values depend on the file
	lines     *lineReader
	tally     tally
	limit     problemLimit // for the problems of the tally
	chunks    []Chunk      // the chunks of the part, without their numbers
	partBytes int64        // see part.bytes; 0 once the builders expect its rows
	base      int64        // line breaks of the part before the block
	block     *block
	current   int // the position in the block of the row whose value is being converted

	scanner scanner
	counter *kernel.Counter       // nil unless rows are only counted
	unread  [vectorRows / 8]uint8 // a bit for each field that a kernel has not read
	tail    bool                  // each row ends with a delimiter, after the last column
	checks  bool                  // the text has strings that may not be valid; see checkBytes
	repair  bool                  // some of the vector's are not
	values  []column.Value        // the values of the last row read alone
	text    []byte                // values without escapes
	decoded []byte                // values after repairStrings

	converters       []readoptions.Converter // nil for the columns without one
	spellings        []readoptions.Spelling  // those of the rows in the builders
	givenNumbers     []bool                  // see Schema.hasGivenNumbers
	reportsAltered   []bool                  // see reader.reportsAltered
	awaitsSeparator  bool                    // see reader.awaitsSeparator
	numbers          []byte                  // the results of plainNumber
	queue            castQueue
	castBools        []map[string]bool // see rememberBool
	screened         []int
	screenedCodes    []screenedCodes
	seeksUnclearDate []bool // see lacksOrder
	single           singleValue
	fits             []fit // whether each of values fits its column

	// The rest describes the vector being converted.
	starts, ends []uint32
	mismatches   []int64              // the number before this vector
	changes      []readoptions.Change // likewise
	misfits      []misfit
	giveUp       bool
	nulls        []int     // NULL rows of the column
	converted    converted // the values of the column
	late         lateStrings
	found        int // mismatches of the column

	insertWatches []watch
}

func newWorker(rd *reader) *worker {
	w := &worker{rd: rd, o: &rd.o, lines: newLineReader(rd.o.MaxRow, rd.o.block)}
	w.rounded, w.notNull = rd.schema.roundedKinds(), rd.notNullColumns()
	w.insertWatches = rd.newWatches()
	w.awaitsSeparator = rd.awaitsSeparator()
	w.castBools = make([]map[string]bool, len(rd.report.Fields))
	w.lines.blind = !rd.layout.OpenRows || rd.guessesCuts()
	for i, f := range rd.report.Fields {
		w.types, w.converters = append(w.types, f.Type), append(w.converters, rd.newConverter(i))
		w.givenNumbers = append(w.givenNumbers, rd.schema.hasGivenNumbers(i))
		w.reportsAltered = append(w.reportsAltered, rd.reportsAltered(i))
		w.rowBytes += slotBytes[f.Type]
		b := column.NewBuilder(f.Type, rd.dicts[i])
		if rd.o.streams() {
			b.Brief()
		}
		switch {
		case w.rounded.At(i).RoundsDigits(): // long numbers would be parsed as times
		case rd.schema.Kinds != nil:
			b.FindTimes(rd.schema.expectedKind(i))
		default:
			b.AllowTimes()
		}
		w.unused = append(w.unused, rd.o.unused(i))
		if w.unused[i] && f.Type == column.String || w.ignores(i) {
			b = column.NewBuilder(column.Bool, nil) // the builder only counts the rows
		}
		hasText := f.Type == column.String && !w.unused[i] && rd.layout.Format != SoR
		mayHaveAmounts := rd.schema.hasGivenNumbers(i) && rd.layout.repairs()
		w.checks = w.checks || hasText || mayHaveAmounts
		w.builders, w.kinds = append(w.builders, b), append(w.kinds, rd.schema.Kinds[i])
	}
	w.screenedCodes, w.seeksUnclearDate = make([]screenedCodes, len(w.types)), make([]bool, len(w.types))
	w.useSpellings(rd.schema.Spellings)
	w.files = rd.files.builders()
	w.values, w.fits = make([]column.Value, len(w.types)), make([]fit, len(w.types))
	w.memory = account{budget: rd.o.Memory, free: rd.workerFree}
	w.most = min(2*rd.o.ChunkRows, maxCells/len(w.types))
	fields := len(w.types)
	if w.tail = rd.layout.Tail && rd.layout.Width == fields+1; w.tail {
		fields++
	}
	w.scanner = newScanner(rd.format, w, fields, w.o)
	w.scanner.least = rd.leastFields()
	w.starts, w.ends = make([]uint32, w.scanner.room), make([]uint32, w.scanner.room)
	w.setLimit()
	w.useFilter()
	w.useCounter()
	return w
}

// run reads parts until there are no more.
func (w *worker) run(ctx context.Context, source parts, start *task.SlowStart, all *workerPool) error {
	defer w.memory.close()
	for {
		p, err := source.take(ctx, w.lines)
		if errors.Is(err, io.EOF) {
			start.Advance()
			return nil
		}
		if err != nil {
			return err
		}
		w.partBytes = p.bytes
		if err := w.read(ctx, p.blocks); err != nil {
			return err
		}
		p.done()
		if w.tally.failure != nil {
			source.stop()
		}
		if err := w.finish(ctx, p); err != nil {
			return err
		}
		start.Advance()
		all.grow()
	}
}

// read reads the rows of a part into chunks.
func (w *worker) read(ctx context.Context, blocks blocks) error {
	w.ctx, w.err = ctx, nil
	w.tally.reset(len(w.types))
	w.limit = w.o.newProblemLimit()
	w.chunks, w.base = w.chunks[:0], 0
	for w.tally.failure == nil {
		b, err := blocks.next(ctx)
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return err
		}
		rows := w.tally.rows
		if err := w.add(&b, blocks); errors.Is(err, errOpenRow) {
			return ErrWider
		} else if err != nil {
			return err
		}
		if w.err != nil {
			return w.err
		}
		w.tally.mayEscape = w.tally.mayEscape || w.mayEscape(&b)
		w.tally.bytes += b.size
		w.base += b.lines(&w.scanner)
		w.tally.lines = w.base
		w.rd.meter.add(b.size, w.tally.rows-rows)
		if err := ctx.Err(); err != nil {
			return err
		}
	}
	w.cut(true)
	w.setLimit()
	return nil
}

// finish waits until all parts before this one are accounted for, accounts for it, and emits its
// chunks.
func (w *worker) finish(ctx context.Context, p part) error {
	var s *runningTotal
	select {
	case s = <-p.prev:
	case <-ctx.Done():
		return ctx.Err()
	}
	if err := w.handIn(ctx, p); err != nil {
		return err
	}
	w.rd.passRejects(&w.tally, s.lines)
	if err := s.add(&w.tally); err != nil {
		return err
	}
	if u := w.o.Use; u != nil && u.Check != nil {
		if err := u.Check(s.report); err != nil {
			return err
		}
	}
	for i := range w.chunks {
		w.chunks[i].Seq, w.chunks[i].Shapes, w.chunks[i].Dicts = s.chunks, slices.Clone(s.shapes), w.rd.dicts
		if numbered := w.o.SQL.Hooks.Numbered; numbered != nil {
			if err := numbered(s.chunks, w.chunks[i].Arrays[0].N); err != nil {
				return err
			}
		}
		s.chunks++
		for j, k := range w.rounded {
			if k.StoresDigits() { // the table must get the numbers as a leaf
				w.chunks[i].Shapes.Set(j, k)
			}
		}
	}
	p.next <- s
	for _, c := range w.chunks {
		if err := ctx.Err(); err != nil {
			return err
		}
		if w.o.streams() {
			w.rd.complete(c)
		}
		if err := w.rd.emit(c); err != nil {
			return err
		}
	}
	if w.o.Kept {
		w.sparse += max(w.made-sparseText*w.tally.bytes, 0)
	}
	w.made = 0
	return nil
}

// cut makes a chunk of the collected rows. last says that it is consumed before more are collected.
func (w *worker) cut(last bool) {
	if len(w.builders) == 0 || w.builders[0].Len() == 0 {
		return
	}
	rows := w.builders[0].Len()
	c := Chunk{Arrays: make([]*column.Array, len(w.builders)), Spellings: w.spellings, Admitted: w.admitted()}
	for i, b := range w.builders {
		if w.unused[i] {
			c.Arrays[i] = &column.Array{N: rows}
			b.Truncate(0)
			continue
		}
		padWithNulls(b, rows)
		if last && (w.o.streams() && w.o.Use.Borrows || w.o.LendsNested && w.findsShape(i)) {
			c.Arrays[i] = b.LendAll()
		} else {
			c.Arrays[i] = b.Finish()
		}
		if name := w.rd.schema.Logical[i]; name != "" && w.types[i] == column.Float {
			if t, _ := sqltype.DecodeType(name); t.Coarse().Of == column.Decimal {
				w.tally.long += t.Round(c.Arrays[i])
			}
		}
		w.findOrder(i, c.Arrays[i])
		w.addProfile(i, c.Arrays[i])
		w.made += c.Arrays[i].Size()
	}
	c.Arrays = put(&w.rd.files, c.Arrays, func(i int) *column.Array { return w.files[i].Finish() })
	w.chunks = append(w.chunks, c)
}

// add reads the rows of a block from source.
func (w *worker) add(b *block, source blocks) error {
	w.block = b
	if b.long {
		w.malformed(b.lo, errTooLong(w.o.MaxRow))
		return nil
	}
	_, err := w.scanner.block(b, source)
	return err
}

// setLimit keeps chunks from growing beyond twice their usual number of rows.
func (w *worker) setLimit() {
	w.scanner.limit = min(w.scanner.room, w.most-w.builders[0].Len())
}

// rows implements rowSink.
func (w *worker) rows() bool {
	if w.err = w.ctx.Err(); w.err == nil {
		text := w.tally.bytes + int64(len(w.block.buf)) // the text of strings is copied
		w.err = w.memory.hold(w.sparse + w.made + int64(w.builders[0].Len())*w.rowBytes + text)
	}
	if w.err != nil {
		return false
	}
	v := &w.scanner.vector
	w.noteSuspects(v)
	isOneFile := w.followFile(v, 0)
	w.findSeparators(v)
	if w.findsFirstPoint(v) {
		w.err = ErrWider
		return false
	}
	w.numbers = w.numbers[:0]
	w.repair = w.checkBytes(v)
	if !isOneFile || !w.convert(v) {
		w.noteBareNaNs(v)
		for row := range v.n {
			w.followFile(v, row)
			w.row(v.at(row), v.line(row))
			if w.tally.failure != nil || w.err != nil {
				return false
			}
		}
	}
	if w.builders[0].Len() >= w.most {
		w.cut(false)
	}
	w.expectPart(v)
	w.setLimit()
	return true
}

// odd implements rowSink.
func (w *worker) odd(at int, line []byte, fields []field) (taken, more bool) {
	if w.rd.layout.Format == CSV {
		for _, f := range fields {
			if !f.quoted && f.start < f.end && line[f.start] == '"' {
				if w.refusesStrayQuote(at, at+f.start) {
					return true, w.tally.failure == nil
				}
				if w.tally.loose++; w.tally.loose == 1 {
					w.tally.looseLine = w.describe(at, -1, "").Line
				}
			}
		}
	}
	return false, true
}

// early implements rowSink: problems are reported in the order of the rows.
func (w *worker) early() bool { return w.describes(-1) || w.o.OnError == FailLoad || w.keepsRejects() }

// row reads a single row, which begins at the given position of the block. It defines what reading
// a row means. scan and convert do the same for many rows together, as long as none must be
// dropped.
func (w *worker) row(at int, line []byte) {
	fields, err := w.scanner.split(line)
	if err != nil {
		w.malformed(at, err)
		return
	}
	if len(fields) == 0 {
		return
	}
	if isHeader(line, w.rd.layout.Header) {
		w.tally.headers++
		return
	}
	if err := w.fieldCount().check(fields); err != nil {
		w.malformed(at, err)
		return
	}
	if w.tail && len(fields) == len(w.types)+1 && fields[len(w.types)].start == fields[len(w.types)].end {
		fields = fields[:len(w.types)]
	}
	if len(fields) > len(w.types) && w.rd.schema.First && (!w.rd.schema.Named || w.tail && len(w.o.Columns) == 0) {
		w.err = ErrWider
		return
	}
	misfit := false
	w.current = at
	w.changes = append(w.changes[:0], w.tally.findings.Changes...)
	for i, t := range w.types {
		w.values[i], w.fits[i] = column.Null(t), fits
		if i >= len(fields) || fields[i].missing() {
			continue
		}
		text := line[fields[i].start:fields[i].end]
		if w.empty(i) && !w.ignores(i) && w.scanner.format.parse(text, fields[i].quoted).Valid {
			w.err = ErrWider
			return
		}
		v, fit := w.castValue(i, text, fields[i].quoted)
		if fit == tooLarge {
			if w.open(i) && w.o.OnError == FailLoad { // a column of strings could hold it
				w.err = ErrWider
				return
			}
			w.malformed(at, errTooLarge(text))
			return
		}
		if w.tally.refusal != "" {
			w.fail(at, i, w.refusalOf(i, text))
			return
		}
		misfit = misfit || fit == misfits
		w.values[i], w.fits[i] = v, fit
		w.tally.plain[i] = w.tally.plain[i] || fields[i].quoted || text[0] != '{' && text[0] != '['
	}
	if misfit && !w.keep(at, line) {
		w.restoreChanges()
		return
	}
	if len(fields) > len(w.types) {
		w.tally.extra++
		w.problem(at, -1, w.extra(len(fields)))
	}
	before := w.builders[0].Len()
	for i, b := range w.builders {
		padWithNulls(b, before)
		if w.unused[i] {
			w.values[i] = column.Null(b.Type())
		}
		b.Append(w.values[i])
		if i < len(fields) && w.insertWatches != nil {
			w.watch(i, &w.insertWatches[i], line[fields[i].start:fields[i].end])
		}
		if w.values[i].Valid && w.findsShape(i) && !fields[i].quoted {
			w.addShape(i, line[fields[i].start:fields[i].end])
		}
	}
	w.addFiles(1, func(int) int { return at })
	w.noteNulls(1, func(int) int { return at })
	w.tally.rows++
}

// addFiles adds the values of n rows in the columns that depend on the file. at returns the
// position of a row in the block.
func (w *worker) addFiles(n int, at func(row int) int) {
	w.countFileRows(n, at)
	if len(w.files) == 0 {
		return
	}
	offset := func(row int) int64 { return w.block.offset + int64(at(row)-w.block.lo) }
	name, start := w.rd.in.fileAt(offset(n - 1))
	last := w.rd.files.values(name)
	for row := range n {
		values := last
		if at := offset(row); at < start {
			before, _ := w.rd.in.fileAt(at)
			values = w.rd.files.values(before)
		}
		for i, b := range w.files {
			b.Append(values[i])
		}
	}
}

// open reports whether the type of a column may still prove wrong.
func (w *worker) open(column int) bool { return w.rd.schema.First && !w.rd.schema.Typed[column] }

// empty reports whether the type of a column is a guess, because its first rows have no value.
func (w *worker) empty(column int) bool {
	s := w.rd.schema
	return column < len(s.Empty) && s.Empty[column]
}

// keep accounts for the values of a row that do not fit their columns, and reports whether the row
// stays.
func (w *worker) keep(at int, line []byte) bool {
	fields := w.scanner.fields[:min(len(w.scanner.fields), len(w.types))]
	misfit := func(i int) bool { return w.fits[i] != fits }
	for i := range fields { // misfits count even if another value drops the row
		if w.open(i) && misfit(i) {
			w.err = ErrWider
			return false
		}
	}
	for i, f := range fields {
		if !misfit(i) {
			continue
		}
		text := line[f.start:f.end]
		switch w.o.OnMismatch {
		case MismatchSkip:
			w.tally.dropped++
			w.reject(at, i, readoptions.FailedCast, w.mismatch(i, text, "row dropped"))
			return false
		case MismatchFail:
			w.fail(at, i, w.mismatch(i, text, "it does not fit the column"))
			return false
		}
		w.noteMismatch(i, text)
		w.reject(at, i, readoptions.FailedCast, w.mismatch(i, text, "NULL instead"))
	}
	return true
}

// malformed implements rowSink. It drops a row, or ends the read.
func (w *worker) malformed(at int, err error) bool {
	if w.o.OnError == FailLoad {
		w.fail(at, -1, err.Error())
		return false
	}
	w.tally.dropped++
	w.tally.malformed++
	if w.rd.layout.Format != CSV && w.describes(-1) {
		w.tally.causes = append(w.tally.causes, causedProblem{w.describe(at, -1, err.Error()), err})
	}
	w.reject(at, -1, w.kindOfMalformed(at, err), err.Error())
	return true
}

// problem reports a problem with the row at the given position of the block. column is -1 if the
// problem concerns no single column.
func (w *worker) problem(at, column int, reason string) {
	if w.describes(column) {
		w.tally.problems = w.limit.add(w.tally.problems, w.describe(at, column, reason))
	}
}

// fail ends the read with a problem.
func (w *worker) fail(at, column int, reason string) {
	p := w.describe(at, column, reason)
	w.tally.failure = &p
}

func (w *worker) describe(at, column int, reason string) Problem {
	b := w.block
	line := w.base + int64(bytes.Count(b.buf[b.lo:at], []byte{'\n'})) + 1
	p := Problem{Line: line, Offset: b.offset + int64(at-b.lo), Reason: reason}
	if column >= 0 {
		p.Column = w.rd.report.Fields[column].Name
	}
	return p
}
