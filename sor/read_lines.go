package sor

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
)

const (
	pad        = 64        // padding around a block's text, for wide loads
	blockBytes = 128 << 10 // usual text of a block; shares the second-level cache with builders
	overshoot  = 4 << 10   // bytes read at a time after the end of a part, to complete its last row
)

// block is a piece of the input that consists of whole lines.
type block struct {
	buf     []byte // the text is buf[lo:hi]; every line ends with a line break, also the last
	lo, hi  int    // both are at least pad bytes from either end of buf
	offset  int64  // the position of the first byte in the input
	size    int64  // bytes of the input that it stands for
	long    bool   // a single line over the limit, without its text
	open    bool   // the last line has no line break in the input
	last    bool   // the text after it belongs to none of its rows
	partEnd int    // end of the part in buf, if the text continues after it as lookahead for quotes; or 0
	blind   bool   // no row may continue after partEnd
}

func (b *block) text() []byte { return b.buf[b.lo:b.hi] }

// drop removes the last n bytes of the block.
func (b *block) drop(n int) {
	if n > 0 && b.open {
		b.open = false
		b.size++
	}
	b.hi -= n
	b.size -= int64(n)
}

// lines returns the number of line breaks of the block in the input. s must just have scanned it,
// unless it is long.
func (b *block) lines(s *scanner) int64 {
	if b.long {
		return int64(oneIf(!b.open))
	}
	return int64(s.breaks - oneIf(b.open))
}

// lineReader cuts text into blocks.
type lineReader struct {
	r           io.Reader
	max         int   // longest line, without its break
	targetBytes int   // target size of a block
	end         int64 // the last line ends with the first line break at or after this offset
	pos         int64 // offset in the input of the text read ahead
	buf         []byte
	from        int // the text read ahead is buf[from:from+have]
	have        int
	held        int // bytes at the beginning of the text read ahead that were pushed back
	eof         bool
	done        bool
	over        bool // the part ends at partEnd, but its last rows need more text: see back
	partEnd     int64
	// blind says that the part was cut without looking for rows that continue in the next line.
	blind bool
}

// errOpenRow says that a row continues past the end of its part.
var errOpenRow = errors.New("a row goes on after the end of its part")

// reset makes l read r, which begins at offset pos, up to the first line break at or after end. It
// keeps the buffer.
func (l *lineReader) reset(r io.Reader, pos, end int64) {
	*l = lineReader{r: r, max: l.max, targetBytes: l.targetBytes, end: end, pos: pos, buf: l.buf, from: pad, blind: l.blind}
}

func newLineReader(maxRow, targetBytes int) *lineReader {
	return &lineReader{max: maxRow, targetBytes: targetBytes, end: math.MaxInt64, from: pad}
}

// detach gives l another buffer, so that the blocks returned so far stay valid.
func (l *lineReader) detach(buf []byte) {
	if need := pad + l.have + 1 + pad; len(buf) < need {
		buf = make([]byte, need)
	}
	copy(buf[pad:], l.ahead())
	l.buf, l.from = buf, pad
}

// next returns the next block, or io.EOF. The block is valid until the next call.
func (l *lineReader) next(ctx context.Context) (block, error) {
	for !l.done {
		if err := ctx.Err(); err != nil {
			return block{}, err
		}
		if err := l.fill(); err != nil {
			return block{}, err
		}
		text := l.ahead()
		if l.over {
			return l.beyond(), nil
		}
		if n := l.cut(text); n > 0 {
			return l.take(n), nil
		}
		if len(text)-l.held > l.max {
			if l.held > 0 { // a long line follows the text that was pushed back
				b := l.take(l.held)
				b.last = true
				return b, nil
			}
			return l.skipLong(ctx)
		}
		if l.eof {
			return l.last()
		}
	}
	return block{}, io.EOF
}

// beyond returns all text read ahead as the last block of a part that ends within it.
func (l *lineReader) beyond() block {
	l.done = true
	b := l.take(l.have)
	if l.eof {
		l.closeLine(&b)
	}
	b.partEnd, b.blind = b.lo+int(l.partEnd-b.offset), l.blind
	return b
}

// back implements blocks. The next block may continue after the end of the part.
func (l *lineReader) back(n int) (more bool) {
	if l.eof && l.have == 0 || n > 2*l.max {
		return false
	}
	if l.done && !l.over {
		l.over, l.partEnd = true, l.pos
	}
	l.done = false
	l.from -= n
	l.have += n
	l.pos -= int64(n)
	l.held = n
	return true
}

// ahead returns the text read ahead.
func (l *lineReader) ahead() []byte {
	if l.have == 0 {
		return nil
	}
	return l.buf[l.from : l.from+l.have]
}

// cut returns the length of the whole lines in text that belong to the part.
func (l *lineReader) cut(text []byte) int {
	if past := l.pos + int64(len(text)) - l.end; past > 0 {
		lo := max(0, int(int64(len(text))-past))
		if k := bytes.IndexByte(text[lo:], '\n'); k >= 0 {
			l.done = true
			return lo + k + 1
		}
	}
	if n := bytes.LastIndexByte(text, '\n') + 1; n > l.held {
		return n
	}
	return 0
}

// take returns the first n bytes of the text read ahead as a block.
func (l *lineReader) take(n int) block {
	b := block{buf: l.buf, lo: l.from, hi: l.from + n, offset: l.pos, size: int64(n)}
	l.from += n
	l.have -= n
	l.pos += int64(n)
	l.held = 0
	return b
}

// last returns the last line of the input, which has no line break, and adds one.
func (l *lineReader) last() (block, error) {
	l.done = true
	if l.have == 0 {
		return block{}, io.EOF
	}
	b := l.take(l.have)
	l.closeLine(&b)
	return b, nil
}

// closeLine adds a line break to the end of the input if it has none.
func (l *lineReader) closeLine(b *block) {
	if l.buf[b.hi-1] != '\n' {
		l.buf[b.hi] = '\n'
		b.hi++
		b.open = true
	}
}

// skipLong skips a line that is longer than the limit. All of the text read ahead belongs to it.
func (l *lineReader) skipLong(ctx context.Context) (block, error) {
	b := block{offset: l.pos, long: true}
	for {
		b.size += int64(l.have)
		l.pos += int64(l.have)
		l.have = 0
		if l.eof {
			l.done, b.open = true, true
			return b, nil
		}
		if err := ctx.Err(); err != nil {
			return b, err
		}
		if err := l.fill(); err != nil {
			return b, err
		}
		text := l.ahead()
		if k := bytes.IndexByte(text, '\n'); k >= 0 {
			l.done = l.pos+int64(k) >= l.end
			b.size += int64(l.take(k + 1).size)
			return b, nil
		}
	}
}

// skipLine skips the rest of a line: up to and including the first line break, or up to the end of
// the part if there is none. It returns the number of bytes skipped.
func (l *lineReader) skipLine(ctx context.Context) (int64, error) {
	start := l.pos
	for !l.done {
		if err := ctx.Err(); err != nil {
			return 0, err
		}
		if err := l.fill(); err != nil {
			return 0, err
		}
		text := l.ahead()
		k := bytes.IndexByte(text, '\n')
		if k >= 0 {
			l.done = l.pos+int64(k) >= l.end
			l.take(k + 1)
			break
		}
		l.take(len(text))
		l.done = l.eof || l.pos >= l.end
	}
	return l.pos - start, nil
}

// fill moves the text read ahead to the front of the buffer and reads about a block more.
func (l *lineReader) fill() error {
	want := l.targetBytes
	if left := l.end - l.pos - int64(l.have) + 1; left < int64(want) {
		want = int(max(left, overshoot))
	}
	want = max(want, l.held)     // no text must be searched too often
	if l.have >= l.targetBytes { // a long line: double the block, so that it is not searched too often
		want = max(want, min(l.have, l.max-l.have+1))
	}
	if need := pad + l.have + want + 1 + pad; need > len(l.buf) {
		grown := make([]byte, need+overshoot) // the next block may begin with a longer rest
		copy(grown[pad:], l.ahead())
		l.buf = grown
	} else if l.from != pad {
		copy(l.buf[pad:], l.ahead())
	}
	l.from = pad
	for want > 0 && !l.eof {
		n, err := l.r.Read(l.buf[pad+l.have : pad+l.have+want])
		l.have += n
		want -= n
		switch {
		case err == nil:
		case errors.Is(err, io.EOF):
			l.eof = true
		default:
			return fmt.Errorf("at byte %d: %w", l.pos+int64(l.have), err)
		}
	}
	return nil
}
