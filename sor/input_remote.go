package sor

import (
	"context"
	"io"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/files/prefetch"
)

// fromObject returns the Input of a file that objstore has found for a path.
func fromObject(path string, o objstore.Object) *Input {
	in, file := &Input{name: objstore.Name(path), close: func() error { return nil }}, o.Open()
	if objstore.IsParquet(path) && prefetch.IsRemote(file) { // a look at its beginning would cost a request
		end := make([]byte, len(objstore.ParquetMagic))
		_, _ = file.ReadAt(end, o.Size-int64(len(end))) // reading the file will give the same error
		if string(end) == objstore.ParquetMagic {
			in.source, in.isParquet = file, true
			return in
		}
	}
	return in.reading(file)
}

// AppendRanges implements prefetch.Joined.
func (j *joined) AppendRanges(dst []prefetch.Range, at, n int64) []prefetch.Range {
	for i := j.at(at); i < len(j.files) && j.starts[i] < at+n; i++ {
		source, from := j.files[i].source, max(at-j.starts[i], 0)+j.skips[i]
		to := min(at+n-j.starts[i]+j.skips[i], source.Size())
		dst = append(dst, prefetch.Range{File: source, At: from, N: to - from})
	}
	return dst
}

// storedRanges returns the bytes of the files of in, as a stream counts them. A file that is no
// Source, such as a pipe, ends the list.
func (in *Input) storedRanges() (ranges []prefetch.Range) {
	files := []*Input{in}
	if in.source == nil && in.joined != nil {
		files = in.joined.files
	}
	for _, f := range files {
		stored := f.source
		if stored == nil {
			stored = f.packed
		}
		if stored == nil {
			break
		}
		ranges = append(ranges, prefetch.Range{File: stored, N: stored.Size()})
	}
	return ranges
}

func (o *Options) prefetchOptions() prefetch.Options {
	memory, _ := o.Memory.(prefetch.Memory)
	return prefetch.Options{Memory: memory, MayStop: o.SQL.Hooks.MayStop}
}

// prefetchRanges makes r fetch ahead of its workers, if the file is remote. The caller must close
// the result.
func (rd *reader) prefetchRanges(ctx context.Context, r *ranges) *prefetch.Scan {
	const lastRow = 32 << 10 // the usual bytes that a slice needs after its end
	slice := prefetch.Range{File: r.source, At: r.pos, N: min(r.end+lastRow, r.source.Size()) - r.pos}
	r.origin, r.remote = r.pos, prefetch.NewScan(ctx, []prefetch.Range{slice}, rd.o.prefetchOptions())
	return r.remote
}

// prefetchStream returns text, which has just been opened. If its files are remote, they are fetched
// ahead of its reader until end is called.
func (rd *reader) prefetchStream(ctx context.Context, text io.Reader) (_ io.Reader, end func()) {
	remote := prefetch.NewScan(ctx, rd.in.storedRanges(), rd.o.prefetchOptions())
	if rd.in.source != nil {
		return remote.Follow(text, nil), remote.Close
	}
	before := rd.meter.bytes.Load()
	return remote.Follow(text, func() int64 { return rd.meter.bytes.Load() - before }), remote.Close
}

// firstAlone hands out further parts only when the worker of the first comes back. A query with a
// LIMIT mostly ends before, and fetches no part for each thread.
type firstAlone struct {
	parts
	first  atomic.Pointer[lineReader] // identifies that worker
	isBack chan struct{}
	once   sync.Once
}

func newFirstAlone(p parts) *firstAlone { return &firstAlone{parts: p, isBack: make(chan struct{})} }

func (f *firstAlone) take(ctx context.Context, lines *lineReader) (part, error) {
	if f.first.CompareAndSwap(nil, lines) {
		p, err := f.parts.take(ctx, lines)
		if err != nil {
			f.open()
		}
		return p, err
	}
	if f.first.Load() == lines {
		f.open()
	}
	select {
	case <-f.isBack:
		return f.parts.take(ctx, lines)
	case <-ctx.Done():
		return part{}, ctx.Err()
	}
}

func (f *firstAlone) open() { f.once.Do(func() { close(f.isBack) }) }
