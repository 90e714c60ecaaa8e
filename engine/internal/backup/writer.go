package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/internal/system/task"
)

// Progress is told the number of rows of each chunk that is done.
type Progress func(rows int)

// Writer adds one backup to a place. Without Commit it leaves only files that a later one may use.
type Writer struct {
	Index
	Written atomic.Int64 // bytes of the files that were new

	Ahead []string // the earlier backups that have later times, because a clock is wrong

	place    *Place
	progress Progress
	markers  []string  // those that w has written, oldest first
	isListed bool      // the store has listed the first marker at once
	pipeline *pipeline // is nil before the first table, and after Close
	stored   sync.Map  // has the files that were passed to putOnce

	// These are of the latest backup that is not empty.
	previousTables map[string]Object
	withDeletions  map[file]storedColumn // the columns that have any, by identity
}

// NewWriter begins the backup of a snapshot that was taken at some time. The backup gets a slightly
// later time if another one has that. Close the Writer after use.
func (p *Place) NewWriter(ctx context.Context, at time.Time, progress Progress) (*Writer, error) {
	for {
		marker, err := p.mark(ctx, at, backupMarker)
		if err != nil {
			return nil, err
		}
		w := &Writer{Index: Index{Time: at}, place: p, progress: progress, markers: []string{marker}}
		if err = w.begin(ctx); err == nil {
			return w, nil
		}
		w.Close(ctx)
		if !errors.Is(err, errTimeTaken) {
			return nil, err
		}
		delay := time.Microsecond + rand.N(time.Millisecond) // the other Writer may give way too
		if !task.Sleep(ctx, delay) {
			return nil, ctx.Err()
		}
		at = at.Add(delay)
	}
}

var errTimeTaken = errors.New("another backup has the same time")

// begin lists the markers before the indexes, since a Writer removes its marker last.
func (w *Writer) begin(ctx context.Context) error {
	running, err := w.place.markers(ctx, backupMarker)
	if err != nil {
		return err
	}
	own := w.markers[0]
	w.isListed = slices.Contains(running, own)
	if err := w.place.awaitPrune(ctx); err != nil {
		return err
	}
	complete, err := w.place.Backups(ctx)
	if err != nil {
		return err
	}
	hasSameTime := func(name string) bool { return name != own && TimeOf(name).Equal(TimeOf(own)) }
	if slices.ContainsFunc(slices.Concat(running, complete), hasSameTime) {
		return errTimeTaken
	} else if len(complete) == 0 {
		return nil
	}
	w.findAhead(complete)
	return w.readPrevious(ctx, complete)
}

// Close stops writing, and lets Prune remove files again.
func (w *Writer) Close(ctx context.Context) {
	if w.pipeline != nil {
		w.pipeline.cancel()
		_ = w.flush() // only Commit needs the files
	}
	for _, marker := range w.markers {
		w.place.unmark(ctx, marker)
	}
}

// renewMarker writes another one long before Prune would remove the last.
func (w *Writer) renewMarker(ctx context.Context) error {
	last := w.markers[len(w.markers)-1]
	if time.Since(TimeOf(last)) < markerLifetime/2 {
		return nil
	}
	next, err := w.place.mark(ctx, time.Now(), backupMarker)
	if err != nil {
		return err
	}
	w.markers = append(w.markers, next)
	return w.checkMarker(ctx, last)
}

func (w *Writer) checkMarker(ctx context.Context, marker string) error {
	running, err := w.place.markers(ctx, backupMarker)
	if err == nil && w.isListed && !slices.Contains(running, marker) {
		return errors.New("the marker of this BACKUP is gone, so PRUNE may have removed its files: run it again")
	}
	return err
}

func (w *Writer) readPrevious(ctx context.Context, backups []string) error {
	x, err := w.place.latestFilled(ctx, backups)
	if err != nil || x == nil { // a backup needs no other
		return ctx.Err()
	}
	w.previousTables, w.withDeletions = map[string]Object{}, map[file]storedColumn{}
	for _, o := range x.Objects {
		if o.IsTable() {
			w.previousTables[o.Name] = o
		}
	}
	for s := range x.columns() {
		if s.deletedRows > 0 {
			w.withDeletions[s.live] = s
		}
	}
	return nil
}

// LacksPreviousTables reports whether the backup before has tables, and none of them was added.
func (w *Writer) LacksPreviousTables() bool {
	isPrevious := func(o Object) bool { return w.previousTables[o.Name].Schema != nil }
	return len(w.previousTables) > 0 && !slices.ContainsFunc(w.Objects, isPrevious)
}

// Add adds an object, and begins to write those of its files that the place lacks. It no longer
// needs t when it returns, but ctx must last until Commit. After an error, w can only be closed.
func (w *Writer) Add(ctx context.Context, name string, t Table) error {
	o := definitionOf(name, t)
	if o.IsTable() {
		if w.pipeline == nil {
			w.pipeline = newPipeline(ctx, w.place.requests())
		}
		ctx, cancel := context.WithCancel(w.pipeline.ctx)
		defer cancel()
		err := task.Run(func() error { return w.addChunks(ctx, &o, t) })
		w.pipeline.encoding.Wait()
		if err := cmp.Or(context.Cause(ctx), err); err != nil {
			return err
		}
	}
	w.Objects = append(w.Objects, o)
	return nil
}

// flush waits until the files of all Objects are written.
func (w *Writer) flush() error {
	p := w.pipeline
	if p == nil {
		return nil
	}
	w.pipeline = nil
	return p.wait()
}

// addChunks reads the arrays of t, and passes them to the pipeline.
func (w *Writer) addChunks(ctx context.Context, o *Object, t Table) error {
	var columns []*columnWriter
	isCut := HasLargeChunks(ctx, t)
	for col, c := range o.Schema.Columns {
		columns = append(columns, w.newColumnWriter(o.Name, c))
		if isCut { // the dictionaries may not fit either
			continue
		}
		if _, err := t.Dict(ctx, col); err != nil {
			return err
		}
	}
	return EachPart(ctx, t, func(read ReadColumn) error {
		if err := w.renewMarker(ctx); err != nil {
			return err
		}
		files, rows := make([]storedColumn, len(columns)), 0
		for col, c := range columns {
			a, err := read(col)
			if err := cmp.Or(err, ctx.Err()); err != nil {
				return err
			}
			rows = a.N
			if err := c.add(w.pipeline, a, &files[col]); err != nil {
				return err
			}
		}
		o.Chunks = append(o.Chunks, Chunk{rows, files})
		w.progress(rows)
		return nil
	})
}

// find returns a column of the place with the values of the file f, if there is one.
func (w *Writer) find(ctx context.Context, f file) (s storedColumn, has bool, err error) {
	if s, known := w.withDeletions[f]; known {
		if has, err = w.hasAll(ctx, s.files()...); has || err != nil {
			return s, has, err
		}
	}
	has, err = w.hasAll(ctx, f)
	return storedColumn{file: f}, has, err
}

func (w *Writer) hasAll(ctx context.Context, files ...file) (bool, error) {
	for _, f := range files {
		if has, err := w.place.folder.Has(ctx, f.name(), f.size, f.hash); !has || err != nil {
			return false, err
		}
	}
	return true, nil
}

// putOnce writes a file of columnsDir, unless another column has the same.
func (w *Writer) putOnce(ctx context.Context, content []byte) error {
	f := fileOf(content)
	if _, taken := w.stored.LoadOrStore(f, nil); taken {
		return nil
	}
	return w.put(ctx, f.name(), content)
}

func (w *Writer) put(ctx context.Context, name string, content []byte) error {
	if len(content) > maxFileBytes {
		return fmt.Errorf("file %s would have more than 2 GiB", name)
	}
	w.Written.Add(int64(len(content)))
	return w.place.folder.Put(ctx, name, content)
}

// Commit writes the index, and returns the name of the backup, which is durable then.
func (w *Writer) Commit(ctx context.Context) (name string, err error) {
	if err := w.flush(); err != nil {
		return "", err
	} else if err := w.place.folder.Sync(columnsDir); err != nil {
		return "", err
	}
	index := w.encode()
	name = nameOf(w.Time, index)
	if err := w.putDurably(ctx, copiesDir, name, index); err != nil {
		return "", err
	} else if err := w.writeOrder(ctx, name); err != nil {
		return "", err
	} else if err := w.renewMarker(ctx); err != nil {
		return "", err
	} else if err := w.checkMarker(ctx, w.markers[len(w.markers)-1]); err != nil {
		return "", err
	}
	return name, w.putDurably(ctx, indexDir, name, index)
}

func (w *Writer) putDurably(ctx context.Context, dir, name string, content []byte) error {
	if err := w.put(ctx, dir+"/"+name, content); err != nil {
		return err
	}
	return w.place.folder.Sync(dir)
}
