package sor

import (
	"encoding/binary"
	"fmt"
	"io"
	"slices"
)

// origins knows where in their file the rows of a JSON begin, if it is rewritten as lines. It is
// filled while the file is read, because a pipe cannot be read again. Rows at equal distances take
// no memory, and others about three bytes.
type origins struct {
	runs   []byte    // varints: the rows and the step of each run before the open one
	open   originRun // the last run
	last   origin    // that of the last row
	offset int64     // the offset of the last row in the file
	isCut  bool      // the file ends within an array, or within the object around it

	found origin // the row before the run in which the last search has ended
	from  int    // the position of that run in runs
}

// origin is the place of a row.
type origin struct {
	row   int64 // its line in the rewritten text, from 1
	line  int64 // its line in the file
	shift int64 // its offset in the file, less that in the rewritten text
}

// originRun stands for rows whose lines and shifts grow by equal steps.
type originRun struct{ rows, lines, shift int64 }

func (o origin) after(r originRun, rows int64) origin {
	return origin{o.row + rows, o.line + rows*r.lines, o.shift + rows*r.shift}
}

// add adds the next row, unless an earlier pass over the file has.
func (o *origins) add(at origin, offset int64) {
	if at.row <= o.last.row {
		return
	}
	lines, shift := at.line-o.last.line, at.shift-o.last.shift
	if lines != o.open.lines || shift != o.open.shift {
		for _, n := range [...]int64{o.open.rows, o.open.lines, o.open.shift} {
			o.runs = binary.AppendVarint(o.runs, n)
		}
		o.open = originRun{lines: lines, shift: shift}
	}
	o.open.rows++
	o.last, o.offset = at, offset
}

// runAt returns the run at a position of runs, and the position of the next.
func (o *origins) runAt(at int) (r originRun, next int) {
	if at == len(o.runs) {
		return o.open, at
	}
	for _, field := range [...]*int64{&r.rows, &r.lines, &r.shift} {
		n, size := binary.Varint(o.runs[at:])
		*field, at = n, at+size
	}
	return r, at
}

// locate changes the position of a problem from that in the rewritten text to that in the file. It
// is fastest for problems in the order of the text.
func (o *origins) locate(p *Problem) {
	if p.Line < 1 || p.Line > o.last.row {
		return
	}
	if p.Line <= o.found.row {
		o.found, o.from = origin{}, 0
	}
	run, next := o.runAt(o.from)
	for o.found.row+run.rows < p.Line {
		o.found, o.from = o.found.after(run, run.rows), next
		run, next = o.runAt(o.from)
	}
	at := o.found.after(run, p.Line-o.found.row)
	p.Line, p.Offset = at.line, p.Offset+at.shift
}

// jsonPass is one pass over a JSON that is rewritten as lines.
type jsonPass struct {
	name    string // that of the file
	text    io.Reader
	array   *arrayReader // the same as text, or nil without Options.Rows
	partial bool         // the text may end anywhere
	origins *origins
	rows    int64 // rows that have begun
	line    int64 // the line of the last of them
}

// newJSONPass returns a pass over the text of the reader's input.
func (rd *reader) newJSONPass(text io.Reader) jsonPass {
	p := jsonPass{name: rd.in.name, text: text, partial: rd.o.partial, origins: &rd.origins}
	if rd.o.Rows != "" {
		p.array = &arrayReader{r: text, key: rd.o.Rows}
		p.text = p.array
	}
	return p
}

// beginRow notes the line and the offset of the next row, and its offset in the rewritten text.
func (p *jsonPass) beginRow(line, offset, rewritten int64) {
	p.rows, p.line = p.rows+1, line
	p.origins.add(origin{p.rows, line, offset - rewritten}, offset)
}

// endText notes the end of the text. inArray says that an array around the rows is still open.
func (p *jsonPass) endText(inArray bool) {
	isOpen := inArray || p.array != nil && p.array.depth > 0
	p.origins.isCut = isOpen && !p.partial
}

// reportCutArrays warns of each JSON file that lacks its closing bracket, or returns the error for
// the first.
func (rd *reader) reportCutArrays() error {
	j, files := rd.in.joined, []*reader{rd}
	if j != nil {
		files = j.readers
	}
	for _, f := range files {
		if !f.origins.isCut {
			continue
		}
		p := Problem{
			Line: max(f.origins.last.line, 1), Offset: f.origins.offset,
			Reason: "the file ends without its closing bracket, so further rows may be missing",
		}
		warning := []string{fmt.Sprintf("line %d: %s", p.Line, p.Reason)}
		if j != nil {
			p.File = f.in.name
			j.addDoubts(p.File, warning)
		} else {
			rd.report.Doubts = slices.Concat(rd.report.Doubts, warning)
		}
		if rd.o.OnError == FailLoad {
			return &RowError{Problem: p}
		}
	}
	return nil
}
