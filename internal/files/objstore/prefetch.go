package objstore

import (
	"context"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/files/prefetch"
	"github.com/eau2db/eau2/internal/system/task"
)

// Prefetch fetches in parallel what it takes to open files that were found: all of a small file,
// the footer of a Parquet file, the beginning of a compressed one, and both ends of any other. It
// ignores local paths. An error recurs when the file is read.
func Prefetch(paths []string) {
	var failed atomic.Bool
	inParallel(partsOf(paths, ends), func(p part) {
		if !failed.Load() && p.fetch() != nil {
			failed.Store(true)
		}
	})
}

// The most that a Window holds.
const (
	WindowFiles = 256
	WindowBytes = extentMemory
)

// Window holds the next files of a statement that reads them one by one. It is for one goroutine.
type Window struct{ held []Object }

// Move evicts the files of w from the cache, and is Prefetch for the whole of others, as far as
// they fit. The error of one file does not stop the rest.
func (w *Window) Move(paths []string) {
	for _, o := range w.held {
		o.cache.evict(o.key)
	}
	w.held = nil
	room := int64(WindowBytes)
	for _, path := range paths[:min(len(paths), WindowFiles)] {
		found := Found(path)
		if found == nil || found[0].cache == nil || found[0].Size > room {
			break
		}
		room -= found[0].Size
		w.held = append(w.held, found[0])
	}
	whole := func(o Object) [][2]int64 { return [][2]int64{{0, o.Size}} }
	inParallel(partsOf(paths[:len(w.held)], whole), func(p part) {
		_ = p.fetch() // the error recurs when the file is read
	})
}

// part is n bytes of a file, and the context for reading them.
type part struct {
	ctx    context.Context
	object *Object
	at, n  int64
}

// partsOf returns those of files that were found, up to the first local one. of returns the offsets
// and lengths for a file.
func partsOf(paths []string, of func(Object) [][2]int64) (parts []part) {
	for _, path := range paths {
		found, ctx := lookUp(path)
		if found == nil || found[0].cache == nil {
			break
		}
		for _, p := range of(found[0]) {
			if o := &found[0]; p[1] > 0 && !o.cache.has(o.key, p[0], p[1]) {
				parts = append(parts, part{ctx, o, p[0], p[1]})
			}
		}
	}
	return parts
}

// fetch puts the bytes into the cache of their file, if that has room.
func (p part) fetch() (err error) {
	if c := p.object.cache; c.hasRoom(p.n) {
		_, err = c.fetchExtent(p.ctx, p.object, p.at, p.n)
	}
	return err
}

// inParallel calls fetch for each part, and waits.
func inParallel(parts []part, fetch func(part)) {
	_ = task.ForEach(context.Background(), prefetch.MaxRequests, len(parts), func(_ context.Context, _, i int) error {
		fetch(parts[i])
		return nil
	})
}

const (
	// TextStart is the bytes of a text that show its layout: a header, and 64 KiB of rows. textEnd
	// is those in which a row of totals is looked for.
	TextStart, textEnd = 72 << 10, 64 << 10
	// The footer of a Parquet file is expected in its last 1/footerDivisor, within these bytes.
	footerDivisor, minFooter, MaxFooter = 64, 16 << 10, 128 << 10
)

// ends returns the offsets and lengths of the parts that are read when a file is opened.
func ends(o Object) [][2]int64 {
	switch {
	case o.Size <= smallFile:
		return [][2]int64{{0, o.Size}}
	case fileformat.OfEnding(Name(o.Address)).Is(fileformat.Compression): // a decoder reads far ahead
		return [][2]int64{{0, smallFile}}
	case IsParquet(o.Address):
		n := min(max(o.Size/footerDivisor, minFooter), MaxFooter)
		return [][2]int64{{o.Size - n, n}}
	}
	return [][2]int64{{0, TextStart}, {o.Size - textEnd, textEnd}}
}
