package format

import (
	"cmp"
	"context"
	"encoding/binary"
	"io"
	"slices"
	"sync"
	"unicode/utf8"
	"unsafe"

	"golang.org/x/sync/semaphore"

	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/system/spare"
	"github.com/eau2db/eau2/internal/system/task"
)

// text is the Writer of formats that write some text for each row.
type text struct {
	w      io.Writer
	b      []byte // text that is not written yet; at first, the text before the rows
	fields []textField
	// between is the text between two rows. The first field has it in its prefix.
	between string
	end     string // text after the rows
	begun   bool   // a row has been written
}

// isText reports whether the Writer of f is a text.
func (f *Format) isText() bool { return f.Open == nil && f != XLSX && f.Format != fileformat.SoR }

func (t *text) Write(b *vector.Batch) error { return t.write(t.columnsOf(b), 0, b.Len()) }

// columnsOf returns the columns of b, with the children of nested values and the numbers of times.
func (t *text) columnsOf(b *vector.Batch) []*vector.Vec {
	columns := make([]*vector.Vec, b.Width())
	for i := range columns {
		if b.IsNested(i) {
			columns[i] = b.Nested(i)
		} else {
			columns[i] = b.Native(i)
		}
	}
	return columns
}

// write writes the rows from lo to hi.
func (t *text) write(columns []*vector.Vec, lo, hi int) error {
	for lo < hi {
		at := len(t.b)
		t.b, lo = appendRows(t.b, t.fields, columns, lo, hi, partBytes)
		if !t.begun {
			t.b, t.begun = slices.Delete(t.b, at, at+len(t.between)), true
		}
		if err := t.flush(); err != nil {
			return err
		}
	}
	return t.flush()
}

func (t *text) Close() error {
	t.b = append(t.b, t.end...)
	return t.flush()
}

func (t *text) flush() error {
	if len(t.b) == 0 {
		return nil
	}
	_, err := t.w.Write(t.b)
	t.b = t.b[:0]
	return err
}

// textPart is the text of a batch that is made while others are written.
type textPart struct {
	columns []*vector.Vec
	rows    int
	bytes   int64   // the size of the batch, taken from the room for all
	b       *[]byte // taken from partBuffers
	made    int     // rows in b; the others would take much memory
	err     error
	done    chan struct{} // closed when b is complete
}

const (
	partBytes = 1 << 20 // text of a batch that is made in advance, beyond twice its own size
	keptBytes = 4 << 20 // the largest buffer that is reused
)

var partBuffers spare.List[[]byte]

func (t *text) part(formatting *sync.WaitGroup, team *task.Team, b *vector.Batch, bytes int64) *textPart {
	p := &textPart{rows: b.Len(), bytes: bytes, done: make(chan struct{})}
	task.Go(formatting, func() error {
		team.Run(func() {
			p.columns = t.columnsOf(b)
			p.b = partBuffers.Get()
			*p.b, p.made = appendRows((*p.b)[:0], t.fields, p.columns, 0, p.rows, partBytes+2*int(bytes))
		})
		return nil
	}, func(err error) {
		p.err = err
		close(p.done)
	})
	return p
}

// writeAll writes the batches that next returns. The text of several is made at the same time.
// There must have been a row before them. each is the bytes of batches that may wait for a thread.
func (t *text) writeAll(team *task.Team, each int64, next func() (*vector.Batch, error)) (rows int64, err error) {
	threads := team.Threads()
	most := each * int64(threads+1)
	parts, room := make(chan *textPart, 4*threads), semaphore.NewWeighted(most)
	g, ctx := task.WithContext(context.Background()) // ends when the output fails
	g.Go(func() error { return t.writeParts(parts, room) })
	var formatting sync.WaitGroup
	for err == nil {
		var b *vector.Batch
		if b, err = next(); b == nil || err != nil {
			break
		}
		n := min(b.Bytes(), most)
		if room.Acquire(ctx, n) != nil {
			break
		}
		rows += int64(b.Len())
		select {
		case parts <- t.part(&formatting, team, b, n):
		case <-ctx.Done():
		}
	}
	close(parts)
	formatting.Wait()
	return rows, cmp.Or(g.Wait(), err)
}

// writeParts writes the parts in their order.
func (t *text) writeParts(parts <-chan *textPart, room *semaphore.Weighted) error {
	for p := range parts {
		<-p.done
		if p.err != nil {
			return p.err
		}
		if _, err := t.w.Write(*p.b); err != nil {
			return err
		}
		if cap(*p.b) <= keptBytes {
			partBuffers.Put(p.b)
		}
		if err := t.write(p.columns, p.made, p.rows); err != nil {
			return err
		}
		room.Release(p.bytes)
	}
	return nil
}

// validText returns s with U+FFFD for each byte that is not valid UTF-8.
func validText(s string) string {
	if utf8.ValidString(s) {
		return s
	}
	return string([]rune(s))
}

// scanField reports whether s has a quote, whether it has the separator or a line break, and
// whether it is all ASCII. It looks at eight bytes at a time.
func scanField(s string, separator byte) (quote, splits, ascii bool) {
	const ones, highs = 0x0101010101010101, 0x8080808080808080
	b, w := unsafe.Slice(unsafe.StringData(s), len(s)), uint64(0)
	switch {
	case len(b) >= 8:
		w = binary.LittleEndian.Uint64(b[len(b)-8:])
	case len(b) >= 4:
		w = uint64(binary.LittleEndian.Uint32(b))<<32 | uint64(binary.LittleEndian.Uint32(b[len(b)-4:]))
	case len(b) > 0:
		w = uint64(b[0])*ones<<16 | uint64(b[len(b)/2])<<8 | uint64(b[len(b)-1])
	default:
		return false, false, true
	}
	var quotes, splitters, all uint64
	for separators := uint64(separator) * ones; ; b = b[8:] {
		// x-ones has a high bit that x lacks if, and only if, a byte of x is zero.
		q, d, n, r := w^('"'*ones), w^separators, w^('\n'*ones), w^('\r'*ones)
		quotes, splitters, all = quotes|(q-ones)&^q, splitters|(d-ones)&^d|((n-ones)|(r-ones))&^w, all|w
		if len(b) <= 8 {
			return quotes&highs != 0, splitters&highs != 0, all&highs == 0
		}
		w = binary.LittleEndian.Uint64(b)
	}
}
