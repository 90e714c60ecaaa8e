package sor

import (
	"cmp"
	"context"
	"errors"
	"io"
	"strings"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// keepsRejects reports whether the caller wants further rejected rows.
func (w *worker) keepsRejects() bool {
	return w.o.SQL.Hooks.Rejects != nil && !w.rd.hasAllRejects.Load() && !w.tally.rejects.IsFull()
}

// reject is problem for a row that is dropped, or whose value becomes NULL.
func (w *worker) reject(at, column int, kind, reason string) {
	w.problem(at, column, reason)
	if !w.keepsRejects() {
		return
	}
	p, text := w.describe(at, column, reason), w.rowAt(at)
	w.tally.rejects.Limit = w.o.SQL.Hooks.Rejects.Limit
	w.tally.rejects.Add(readoptions.Reject{
		Line: p.Line, Offset: p.Offset, Index: column, Column: p.Column, Kind: kind, Reason: reason,
		Text: rejectText(text),
	})
}

func rejectText(text []byte) string {
	return strings.ToValidUTF8(string(text[:min(len(text), readoptions.MaxRejectText)]), "\ufffd")
}

// rowAt returns the row at a position of the block, or nil if that is too long to have its text.
func (w *worker) rowAt(at int) []byte {
	if w.block.long {
		return nil
	}
	text := w.block.buf[at:w.block.hi]
	if end := w.scanner.format.end(text, true); end >= 0 {
		text = text[:end]
	}
	return trimReturn(text)
}

// kindOfMalformed returns the kind of the reject for a malformed row.
func (w *worker) kindOfMalformed(at int, cause error) string {
	if errors.Is(cause, errLongRow) {
		return readoptions.LongLine
	}
	if rule := w.fieldCount(); w.keepsRejects() && rule.refusesSome() {
		switch fields, err := w.scanner.format.split(w.rowAt(at), nil); {
		case err != nil:
		case len(fields) < rule.want:
			return readoptions.MissingColumns
		case len(fields) > rule.want:
			return readoptions.TooManyColumns
		}
	}
	return readoptions.Malformed
}

// passRejects adds the rejects of the part to those of the read. lines is the number of line breaks
// before the part.
func (rd *reader) passRejects(t *tally, lines int64) {
	all := rd.o.SQL.Hooks.Rejects
	if all == nil {
		return
	}
	for _, r := range t.rejects.Rows {
		r.Line += lines
		all.Add(r)
		rd.hasAllRejects.Store(all.IsFull())
	}
}

// resetRejects drops the rejects of an earlier attempt.
func (rd *reader) resetRejects() {
	if all := rd.o.SQL.Hooks.Rejects; all != nil {
		*all = readoptions.Rejects{Limit: all.Limit}
		rd.hasAllRejects.Store(false)
	}
}

// completeRejects gives the rejects their files and lines, and describes the input.
func (rd *reader) completeRejects(ctx context.Context, sheets sheets) error {
	all := rd.o.SQL.Hooks.Rejects
	if all == nil {
		return nil
	}
	places := make([]Problem, len(all.Rows))
	for i, r := range all.Rows {
		places[i] = Problem{Line: r.Line, Offset: r.Offset}
	}
	if err := rd.locateAll(ctx, places); err != nil {
		return err
	}
	if err := rd.restoreTexts(ctx, places, all.Rows); err != nil {
		return err
	}
	for i, p := range places {
		sheets.locate(&p)
		all.Rows[i].File, all.Rows[i].Line, all.Rows[i].Offset = p.File, p.Line, p.Offset
	}
	all.Layout = rd.describeLayout()
	return nil
}

func (rd *reader) describeLayout() (l readoptions.Layout) {
	if j := rd.in.joined; j != nil {
		for _, f := range j.files {
			l.Files = append(l.Files, f.name)
		}
	}
	for i, f := range rd.report.Fields {
		name := sqltype.NewType(f.Type, rd.report.Declaration(i).Kind).Seen().FullName()
		if c := rd.newConverter(i); c != nil {
			name = cmp.Or(c.TypeName(), name)
		}
		l.Columns = append(l.Columns, quoted(f.Name)+": "+quoted(name))
	}
	if rd.layout.Format == CSV {
		l.Delimiter = cmp.Or(rd.o.CSV.Separator, string(rune(rd.layout.Delimiter)))
		l.HasHeader, l.Skipped = rd.layout.Names != nil, int64(rd.o.CSV.Skip)
	}
	return l
}

// locate changes the position of a problem from that in the text which the workers see to that in
// its file.
func (rd *reader) locate(ctx context.Context, p *Problem) error {
	one := []Problem{*p}
	err := rd.locateAll(ctx, one)
	*p = one[0]
	return err
}

// locateAll is locate for problems in the order of the text. It reads each file only once.
func (rd *reader) locateAll(ctx context.Context, problems []Problem) error {
	for i := range problems {
		rd.origins.locate(&problems[i])
	}
	j := rd.in.joined
	if j == nil || len(problems) == 0 {
		return nil
	}
	if err := j.locateAll(ctx, problems); err != nil {
		return err
	}
	byFile := map[string]*origins{}
	for _, own := range j.readers {
		byFile[own.in.name] = &own.origins
	}
	for i, p := range problems {
		if o := byFile[p.File]; o != nil {
			o.locate(&problems[i])
		}
	}
	return nil
}

// locateAll gives problems their files, and their positions in the texts that these have added.
func (j *joined) locateAll(ctx context.Context, problems []Problem) error {
	switch {
	case j.shifts != nil:
		return j.locateInUnion(ctx, problems)
	case j.size == 0:
		return j.locateInStream(ctx, problems)
	}
	var last Problem
	for i := range problems {
		p := &problems[i]
		file := j.at(p.Offset)
		p.File, p.Offset = j.files[file].name, p.Offset-j.starts[file]+j.skips[file]
		if p.File != last.File || p.Offset < last.Offset {
			last = Problem{Line: 1}
		}
		var between lineCounter
		between.r = &interrupted{ctx, io.NewSectionReader(j.files[file].source, last.Offset, p.Offset-last.Offset)}
		if _, err := io.Copy(io.Discard, &between); err != nil {
			return err
		}
		p.Line = last.Line + between.lines
		last = *p
	}
	return nil
}

// locateInStream is locateAll for files that were read as one stream, and must be unpacked again.
func (j *joined) locateInStream(ctx context.Context, problems []Problem) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	if len(j.starts) == 0 {
		return nil
	}
	stream := &joinedStream{joined: &joined{files: j.files}, ctx: ctx, read: new(atomic.Int64)}
	stream.skips = make([]int64, len(j.files)) // the lines of the headers count
	defer stream.Close()
	file, at, lines := -1, int64(0), lineCounter{}
	for i := range problems {
		p := &problems[i]
		if next := j.at(p.Offset); next != file || p.Offset-j.starts[file]+j.skips[file] < at {
			file, stream.at, at = next, next, 0
			if err := errors.Join(stream.Close(), stream.next()); err != nil {
				return err
			}
			lines = lineCounter{r: &interrupted{ctx, stream.text}}
		}
		p.File, p.Offset = j.files[file].name, p.Offset-j.starts[file]+j.skips[file]
		if _, err := io.CopyN(io.Discard, &lines, p.Offset-at); err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		p.Line, at = lines.lines+1, p.Offset
	}
	return nil
}
