package sor

import (
	"context"
	"errors"
	"io"
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/task"
)

// survey infers types over many rows. It is the vectorized form of sample: a column at a time
// where rows are ordinary.
type survey struct {
	sample  sample
	scanner scanner
	block   *block
	ctx     context.Context
	types   []column.Type // the types of the vector's columns
}

// newSurvey returns a survey of rows that are mostly as wide as those of head, which are among
// them.
func newSurvey(head *sample, o *Options) *survey {
	s := &survey{sample: sample{types: slices.Clone(head.types), notes: slices.Clone(head.notes),
		offsets: slices.Clone(head.offsets), text: head.text, header: head.header}}
	s.scanner = newScanner(head.format, s, max(len(head.types), 1), o)
	s.sample.format = s.scanner.format
	return s
}

// add looks at the rows of a block from source.
func (s *survey) add(b *block, source blocks) error {
	s.block = b
	if b.long {
		s.malformed(b.lo, errTooLong(s.scanner.maxRow))
		return nil
	}
	s.sample.noteEscapedQuote(b)
	_, err := s.scanner.block(b, source)
	s.sample.bytes += b.size
	return err
}

// rows implements rowSink.
func (s *survey) rows() bool {
	if s.ctx.Err() != nil {
		return false
	}
	v := &s.scanner.vector
	if len(s.sample.types) == 0 { // all of head was malformed
		s.sample.types = []column.Type{column.Bool}
	}
	s.types = append(s.types[:0], s.sample.types...)
	words, notes := slices.Clone(s.sample.words), slices.Clone(s.sample.notes)
	again := v.hasLine(s.sample.header)
	for j := range s.types[:min(len(s.types), v.width)] {
		if again || !s.widen(v, j) {
			s.sample.words, s.sample.notes = words, notes
			for row := range v.n {
				line := v.line(row)
				fields, err := s.scanner.split(line)
				s.row(v.at(row), line, fields, err)
			}
			return true
		}
	}
	copy(s.sample.types, s.types)
	s.sample.rows += int64(v.n)
	return true
}

// widen makes the type of a column wide enough for the vector's values. It returns false if one of
// them is a number beyond FLOAT, or no value at all: its row is then malformed and says nothing
// about any column.
func (s *survey) widen(v *vector, j int) bool {
	place, stride, text, t := v.column(j), 2*v.stride, textOf(v.buf), s.types[j]
	_, json := s.sample.format.(*jsonText)
	csv, _ := s.sample.format.(csvText)
	sor, n := s.sample.format == sorFormat, s.sample.notesOf(j)
	for i := range v.n {
		lo, hi := place[i*stride]+2, place[i*stride+1]
		if lo == hi {
			continue
		}
		ok := false
		switch t {
		case column.Bool:
			ok = hi-lo == 1 && v.buf[lo]-'0' <= 1 && s.sample.format == sorFormat
		case column.Int:
			_, ok = text.int(lo, hi)
			ok = ok && (sor || n.cover(v.buf[lo:hi]))
		case column.Float:
			_, ok = text.float(lo, hi)
			ok = ok && (sor || !csv.comma && n&hasPoint != 0 && n.cover(v.buf[lo:hi]))
		case column.String:
			if json {
				ok = n&hasText != 0 && (v.buf[lo] == '"' || v.buf[lo] == '{' || v.buf[lo] == '[')
				break
			}
			// The shortest number beyond FLOAT is 1e309.
			ok = n&hasText != 0 || sor && (j < len(s.sample.text) && s.sample.text[j] || hi-lo < 5 ||
				v.buf[lo] > '9' || v.buf[lo] == '"' || !isDigit(v.buf[hi-1]))
		}
		if ok {
			continue
		}
		field, quoted := v.buf[lo:hi], v.buf[lo] == '"'
		if quoted {
			field = field[1 : len(field)-1]
		}
		value := s.sample.format.parse(field, quoted)
		if value.Type == column.Float && math.IsInf(value.Float, 0) {
			return false
		}
		t = s.sample.wider(j, t, field, value)
		n = s.sample.notesOf(j)
	}
	s.types[j] = t
	return true
}

// odd implements rowSink.
func (s *survey) odd(at int, line []byte, fields []field) (taken, more bool) {
	s.row(at, line, fields, nil)
	return true, true
}

// malformed implements rowSink.
func (s *survey) malformed(at int, err error) bool {
	s.row(at, nil, nil, err)
	return true
}

// early implements rowSink.
func (s *survey) early() bool { return false }

func (s *survey) row(at int, line []byte, fields []field, err error) {
	s.sample.fields = fields
	s.sample.row(line, s.block.offset+int64(at-s.block.lo), err)
}

// inferAll infers the schema from all rows of a Source, in parallel.
func (rd *reader) inferAll(ctx context.Context) error {
	in := rd.in
	if err := rd.sampleSource(ctx, int64(rd.o.head)); err != nil {
		return err
	}
	source := &ranges{source: in.source, relay: newRelay(&runningTotal{}), pos: max(rd.layout.Start-1, 0), end: in.source.Size()}
	size := readoptions.RowSize{Bytes: rd.sample.rowBytes(), Columns: len(rd.sample.types)}
	workers := schedule.Workers(rd.o.Threads, rd.o.budget(), size.WorkerBytes(size.Bytes))
	source.cut(8<<20, workers)
	if rd.layout.OpenRows {
		source.cutter = newCutter(rd)
	}
	remote := rd.prefetchRanges(ctx, source)
	surveys := make([]*survey, workers)
	g, gctx := task.WithContext(ctx)
	for i := range surveys {
		surveys[i] = newSurvey(rd.sample, &rd.o)
		g.Work(gctx, func(ctx context.Context) error { return rd.survey(ctx, source, surveys[i]) })
	}
	err := g.Wait()
	remote.Close()
	if errors.Is(err, errOpenRow) {
		rd.layout.OpenRows = true
		rd.sample = &sample{format: rd.format, lines: rd.layout.Lines, text: rd.sample.text, header: rd.layout.Header, evidence: rd.sample.evidence}
		return rd.inferAll(ctx)
	}
	if err != nil {
		return err
	}
	if f, ok := rd.format.(*jsonText); ok && f.grow {
		f = f.with(joinKeys(surveys))
		for _, s := range surveys {
			s.sample.arrange(f.names)
		}
		rd.format = f
	}
	rd.sample = &sample{format: rd.format, text: rd.sample.text, header: rd.layout.Header, evidence: rd.sample.evidence}
	for _, s := range surveys {
		s.sample.openRows = s.scanner.openRows
		rd.sample.merge(&s.sample)
	}
	if p := rd.sample.first; p != nil {
		n, err := countLines(ctx, in.source, p.Offset)
		p.Line = n + 1
		return err
	}
	return nil
}

// survey adds parts to s until there are no more.
func (rd *reader) survey(ctx context.Context, source parts, s *survey) error {
	s.ctx = ctx
	lines := newLineReader(rd.o.MaxRow, rd.o.block)
	lines.blind = !rd.layout.OpenRows
	for {
		p, err := source.take(ctx, lines)
		if errors.Is(err, io.EOF) {
			return nil
		}
		for err == nil {
			var b block
			if b, err = p.blocks.next(ctx); err == nil {
				if err = s.add(&b, p.blocks); err == nil {
					err = ctx.Err() // the end of ctx may have stopped the look at the block
				}
				rd.meter.add(b.size, 0)
			}
		}
		if !errors.Is(err, io.EOF) {
			return err
		}
		p.done()
	}
}
