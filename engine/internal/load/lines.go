package load

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/internal/files/filepool"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/osfile"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/sor"
)

// lineBytes is the amount of text at which a chunk of lines is full.
const lineBytes = 4 << 20

// Lines makes a table from the lines of text files, with one STRING column, line. See
// engine.LoadLines.
func (l *Loader) Lines(ctx context.Context, to Target, paths []string) (rows int64, err error) {
	if to.Name == "" {
		return 0, errors.New("load lines: the table needs a name")
	}
	var ranges []lineRange
	set := filepool.NewSet(len(paths))
	for _, path := range paths {
		f, err := openRegular(path, set)
		if err != nil {
			return 0, err
		}
		defer f.Close()
		more, err := cutLines(ctx, f, cmp.Or(l.LineBytes, lineBytes))
		if err != nil {
			return 0, fmt.Errorf("read %s: %w", path, err)
		}
		ranges = append(ranges, more...)
	}
	w, err := l.newPiece(ctx, to)
	if err != nil {
		return 0, err
	}
	defer w.Abort()
	var next atomic.Int64
	g, gctx := task.WithContext(ctx)
	const workerBytes = 4 * lineBytes // the text, the builder, the array, and its packed form
	workers := schedule.Workers(l.Runner.ThreadsFor(ctx), l.Runner.Memory.Limit(), workerBytes)
	for range min(workers, len(ranges)) {
		g.Work(gctx, func(gctx context.Context) error {
			r := lineReader{builder: column.NewBuilder(column.String, nil), memory: l.Runner.Memory.For(gctx)}
			defer func() { r.memory.Shrink(r.held) }()
			for {
				i := int(next.Add(1) - 1)
				if i >= len(ranges) {
					return nil
				}
				a, err := r.read(gctx, ranges[i])
				if err != nil {
					return fmt.Errorf("read %s: %w", ranges[i].file.Name(), err)
				}
				if err := w.Write(gctx, i, []*column.Array{a}); err != nil {
					return err
				}
			}
		})
	}
	if err := g.Wait(); err != nil {
		return 0, err
	}
	t, err := w.Commit(ctx, []column.Field{{Name: "line", Type: column.String}}, []*column.Dict{nil})
	if err != nil {
		return 0, err
	}
	return t.Rows(), t.Release()
}

// lineRange is a range of whole lines in a file.
type lineRange struct {
	file *filepool.File
	from int64
	size int
}

// openRegular opens a file of a set. It refuses a pipe, without waiting for its writer.
func openRegular(path string, set *filepool.Set) (file *filepool.File, _ error) {
	f, err := osfile.Open(path, sor.ReadFlags, 0)
	if err != nil {
		return nil, err
	}
	info, err := f.Stat()
	if err == nil && !info.Mode().IsRegular() {
		err = errors.New("not a regular file")
	}
	if err == nil {
		file, err = set.Add(f)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("read %s: %w", path, err), f.Close())
	}
	return file, nil
}

// cutLines cuts a file into ranges of whole lines. Each has at least size bytes, except the last.
func cutLines(ctx context.Context, f *filepool.File, size int64) (ranges []lineRange, err error) {
	buf := make([]byte, 4<<10)
	for from, end := int64(0), f.Size(); from < end; {
		to := min(from+size, end)
		for to < end { // look for the end of the line
			if err := ctx.Err(); err != nil {
				return nil, err
			}
			n, err := f.ReadAt(buf[:min(int64(len(buf)), end-to+1)], to-1)
			if err != nil {
				return nil, err
			}
			if at := bytes.IndexByte(buf[:n], '\n'); at >= 0 {
				to += int64(at)
				break
			}
			to += int64(n)
			if len(buf) < 1<<20 { // on Windows, each read opens the file
				buf = make([]byte, 2*len(buf))
			}
		}
		to = min(to, end)
		if to-from > column.MaxString {
			return nil, sqlstate.Errorf(sqlstate.ProgramLimitExceeded, "the line at byte %d is too long: more than 1 GB", from)
		}
		ranges = append(ranges, lineRange{f, from, int(to - from)})
		from = to
	}
	return ranges, nil
}

// lineReader reads ranges into arrays.
type lineReader struct {
	builder    *column.Builder
	memory     *exec.Memory
	held       int64 // bytes of memory, for lines that are longer than a chunk should be
	text       []byte
	start, end []uint32
}

func (r *lineReader) read(ctx context.Context, of lineRange) (*column.Array, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	// The line is in text and in the builder.
	if long := 2*int64(of.size-2*lineBytes) - r.held; long > 0 {
		if err := r.memory.Grow(long, "a long line"); err != nil {
			return nil, err
		}
		r.held += long
	}
	if cap(r.text) < of.size {
		r.text = make([]byte, of.size)
	}
	text := r.text[:of.size]
	if n, err := of.file.ReadAt(text, of.from); n < len(text) {
		if errors.Is(err, io.EOF) {
			err = errors.New("it has become shorter")
		}
		return nil, err
	}
	r.start, r.end = r.start[:0], r.end[:0]
	for at := 0; at < len(text); {
		n := bytes.IndexByte(text[at:], '\n')
		next := at + n + 1
		if n < 0 {
			n, next = len(text)-at, len(text)
		}
		end := at + n
		if end > at && text[end-1] == '\r' && next > end {
			end--
		}
		r.start, r.end = append(r.start, uint32(at)), append(r.end, uint32(end))
		at = next
	}
	r.builder.ExtendStrings(text, r.start, r.end)
	return r.builder.Finish(), nil
}
