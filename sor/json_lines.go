package sor

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/bits"
	"slices"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/kernel"
)

// objectReader is a reader that turns JSON into JSON Lines, with each object on a line of its own,
// whether they are in an array or follow one another, on one line or on many. Other text outside
// of objects gets lines of its own, too, so that it is reported.
//
// A quote that is not closed ends with its line. If the line began with its object, and others came
// before, the object ends there, too. Any other object that does not end may have swallowed those
// after it, which is an error.
type objectReader struct {
	jsonPass
	err error // the error of the text
	buf []byte
	out []byte // text that has not been read
	all []byte // the memory of out

	read, written int64  // bytes before buf, and before all
	breaks        int64  // line breaks before the next word
	afterReturn   uint64 // 1 if a carriage return comes before that word

	ended  int    // number of objects that have ended
	begun  []byte // the beginning of an object that continues after buf; nil if there is none
	lines  bool   // begun has a line break
	others bool   // begun has another opening bracket
	depth  int    // open brackets of objects
	arrays int    // open square brackets outside of objects
	other  bool   // the line being written is text outside of objects
	inside uint64 // all ones if the next byte is in quotes
	escape bool   // the next byte follows a backslash
	masks  []kernel.Masks
	slash  []kernel.Masks // Open has the backslashes, and Close the carriage returns
	words  []jsonWord
}

// jsonWord describes 64 bytes of a JSON.
type jsonWord struct {
	quoted, breaks uint64 // a bit for each byte in quotes, and for each that begins a line break
	line           int64  // the line of the first byte
}

// objectReadBytes is the text that an objectReader reads at a time.
const objectReadBytes = 64 << 10

// newObjectReader returns a reader of the objects in the text of the reader's input.
func (rd *reader) newObjectReader(text io.Reader) *objectReader {
	const words = objectReadBytes / 64
	return &objectReader{
		jsonPass: rd.newJSONPass(text), buf: make([]byte, objectReadBytes),
		masks: make([]kernel.Masks, words), slash: make([]kernel.Masks, words), words: make([]jsonWord, words),
	}
}

func (o *objectReader) Read(p []byte) (int, error) {
	for len(o.out) == 0 {
		if o.err != nil {
			return 0, o.err
		}
		n := 0
		for n < len(o.buf) && o.err == nil {
			var more int
			more, o.err = o.text.Read(o.buf[n:])
			n += more
		}
		o.all = o.all[:0]
		if err := o.add(n); err != nil {
			o.err = err
		} else if errors.Is(o.err, io.EOF) {
			o.endText(o.arrays > 0)
			if o.depth > 0 && o.others && !o.partial {
				o.err = o.notClosed(nil)
			}
		}
		o.out = o.all
		o.read, o.written = o.read+int64(n), o.written+int64(len(o.all))
	}
	n := copy(p, o.out)
	o.out = o.out[n:]
	return n, nil
}

// notClosed returns the error for an object that may have others inside. text is what buf has of
// it.
func (o *objectReader) notClosed(text []byte) error {
	return fmt.Errorf("object %d is not closed, so those after it cannot be told apart: line %d of %s: %s: "+
		"a quote or bracket is missing there, or the text was cut short",
		o.ended+1, o.line, o.name, excerpt(append(o.begun, text...)))
}

// has reports whether an object has a line break or a further opening bracket, given what buf has
// of it.
func (o *objectReader) has(text []byte) (lines, others bool) {
	lines = o.lines || bytes.IndexByte(text, '\n') >= 0
	if o.begun == nil {
		text = text[1:]
	}
	return lines, o.others || bytes.IndexByte(text, '{') >= 0
}

// begin notes that the next line is for the text from a position of buf on.
func (o *objectReader) begin(at int) {
	w := &o.words[at/64]
	line := w.line + int64(bits.OnesCount64(w.breaks&(1<<(at%64)-1)))
	o.beginRow(line, o.read+int64(at), o.written+int64(len(o.all)))
}

// end writes the last part of an object.
func (o *objectReader) end(text []byte) {
	o.write(text)
	o.all = append(o.all, '\n')
	o.ended++
	o.begun, o.lines, o.others = nil, false, false
}

// add writes the lines for the first n bytes of buf.
func (o *objectReader) add(n int) error {
	for i := n; i&63 != 0; i++ {
		o.buf[i] = ' '
	}
	words := (n + 63) / 64
	kernel.FindMasks(o.masks[:words], o.buf, '{', '}')
	slashes := o.escape || bytes.IndexByte(o.buf[:n], '\\') >= 0
	returns := bytes.IndexByte(o.buf[:n], '\r') >= 0
	if slashes || returns {
		kernel.FindMasks(o.slash[:words], o.buf, '\\', '\r')
	}
	from := 0 // the start of the text that is not written yet
	for i := range words {
		m := &o.masks[i]
		quote := m.Quote
		if slashes {
			quote &^= escaped(o.slash[i].Open, &o.escape)
		}
		in := kernel.PrefixXor(quote) ^ o.inside
		torn := uint64(0)                     // ends of lines within quotes
		for open := m.Line & in; open != 0; { // a quote that is not closed ends with its line
			torn |= open & -open
			after := -(open & -open)
			in ^= after
			open = m.Line & in & after
		}
		o.inside = uint64(int64(in) >> 63)
		blanks := uint64(0)
		if returns {
			blanks = o.slash[i].Close &^ in
		}
		breaks := blanks | m.Line&^(blanks<<1|o.afterReturn)
		o.words[i] = jsonWord{quoted: in, breaks: breaks, line: o.breaks + 1}
		o.breaks, o.afterReturn = o.breaks+int64(bits.OnesCount64(breaks)), blanks>>63
		for ; blanks != 0; blanks &= blanks - 1 {
			o.buf[64*i+bits.TrailingZeros64(blanks)] = ' '
		}
		for marks := (m.Open|m.Close)&^in | torn; marks != 0; marks &= marks - 1 {
			at := 64*i + bits.TrailingZeros64(marks)
			switch {
			case torn&marks&-marks != 0:
				if lines, others := o.has(o.buf[from:at]); o.depth == 1 && o.ended > 0 && !lines {
					if others {
						return o.notClosed(o.buf[from:at])
					}
					o.depth = 0
					o.end(o.buf[from:at])
					from = at
				}
			case m.Open&marks&-marks != 0:
				if o.depth++; o.depth == 1 {
					o.outside(from, at, true)
					o.begin(at)
					from = at
				}
			case o.depth > 0:
				if o.depth--; o.depth == 0 {
					o.end(o.buf[from : at+1])
					from = at + 1
				}
			}
		}
	}
	if o.depth == 0 {
		o.outside(from, n, errors.Is(o.err, io.EOF))
		return nil
	}
	rest := o.buf[from:n]
	o.lines, o.others = o.has(rest)
	if o.begun == nil {
		o.begun = bytes.Clone(rest[:min(len(rest), 64)])
	}
	o.write(rest)
	return nil
}

// escaped returns the bytes that follow a backslash, given the backslashes among 64 bytes. next
// says that of the first byte, and is set for the next 64.
func escaped(slashes uint64, next *bool) (after uint64) {
	if *next {
		after, slashes = 1, slashes&^1
	}
	*next = false
	for slashes != 0 {
		first := slashes & -slashes
		after |= first << 1
		*next = first>>63 != 0
		slashes &^= first | first<<1
	}
	return after
}

// outside writes buf[from:to], which is outside of objects, unless it only separates them. last
// says that an object or the end of the text follows.
func (o *objectReader) outside(from, to int, last bool) {
	for at := from; at < to; at++ {
		switch c := o.buf[at]; c {
		case ' ', '\t', '\r', '\n', ',':
		case '[', ']':
			if isQuoted := o.words[at/64].quoted>>(at%64)&1 != 0; !isQuoted {
				o.arrays = max(o.arrays+2*oneIf(c == '[')-1, 0)
			}
		default:
			if !o.other {
				o.other, from = true, at
				o.begin(at)
			}
		}
	}
	if o.other {
		o.write(o.buf[from:to])
	}
	if last && o.other {
		o.all = append(o.all, '\n')
		o.other = false
	}
}

// write writes text, with blanks in place of its line breaks.
func (o *objectReader) write(text []byte) {
	from := len(o.all)
	o.all = append(o.all, text...)
	for text = o.all[from:]; ; {
		n := bytes.IndexByte(text, '\n')
		if n < 0 {
			return
		}
		text[n] = ' '
		if n > 0 && text[n-1] == '\r' {
			text[n-1] = ' '
		}
		text = text[n+1:]
	}
}

// addJSON adds files of JSON, each with an object on each line.
func (j *joined) addJSON(ctx context.Context, files []*Input, o *Options) error {
	j.files = slices.Clone(files)
	for i, f := range files {
		rd := newReader(f, Options{Format: JSON, Rows: o.Rows, SQL: o.SQL, Columns: o.Columns, MaxRow: o.MaxRow})
		err := rd.detect(ctx)
		rd.release()
		if err != nil {
			return fmt.Errorf("%s: %w", f.name, err)
		}
		if rd.rewrite != nil || rd.layout.Spread {
			j.readers = append(j.readers, rd)
		}
		if rd.rewrite != nil {
			j.files[i] = f.as(rd.rewrite)
		}
		if !rd.layout.Spread {
			continue
		}
		if f.part {
			if j.files[i], err = rd.wholeObjects(ctx); err != nil {
				return fmt.Errorf("%s: %w", f.name, err)
			}
			continue
		}
		open := func(ctx context.Context, read *atomic.Int64) (io.ReadCloser, error) {
			text, err := rd.in.stream(ctx, read)
			if err != nil {
				return nil, err
			}
			return readCloser{rd.newObjectReader(text), text}, nil
		}
		j.files[i] = &Input{name: f.name, size: rd.in.size, again: true, stream: open}
	}
	return nil
}
