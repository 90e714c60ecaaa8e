package backup

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/task"
)

// Progress is told the number of rows of each chunk that is done.
type Progress func(rows int)

// Writer adds one backup to a place. Without Commit it leaves only files that a later one may use.
type Writer struct {
	Index
	Written atomic.Int64 // bytes of the files that were new

	place    *Place
	progress Progress
	storing  sync.Map // has the files that a goroutine is storing
}

// NewWriter begins the backup of a snapshot that was taken at some time.
func (p *Place) NewWriter(at time.Time, progress Progress) *Writer {
	return &Writer{Index: Index{Time: at}, place: p, progress: progress}
}

// Add adds an object, and writes those of its files that the place lacks. After an error, w must
// not be used.
func (w *Writer) Add(ctx context.Context, name string, t Table) error {
	o := definitionOf(name, t)
	if o.IsTable() {
		g, ctx := task.WithContext(ctx)
		g.SetLimit(parallelFiles)
		err := task.Run(func() error { return w.addChunks(ctx, g, &o, t) })
		if err := cmp.Or(g.Wait(), err); err != nil {
			return err
		}
	}
	w.Objects = append(w.Objects, o)
	return nil
}

// addChunks reads the arrays of t, and stores them in the goroutines of g.
func (w *Writer) addChunks(ctx context.Context, g *task.Group, o *Object, t Table) error {
	for col := range o.Schema.Columns {
		if _, err := t.Dict(ctx, col); err != nil {
			return err
		}
	}
	for seq := range t.Chunks() {
		files, rows := make([]file, len(o.Schema.Columns)), 0
		for col, c := range o.Schema.Columns {
			a, err := t.Column(ctx, seq, col)
			if err := cmp.Or(err, ctx.Err()); err != nil {
				return err
			}
			rows = a.N
			g.Go(func() (err error) {
				files[col], err = w.store(ctx, c, a)
				return err
			})
		}
		o.Chunks = append(o.Chunks, Chunk{rows, files})
		w.progress(rows)
	}
	return nil
}

// store writes the file of an array, unless the place has it.
func (w *Writer) store(ctx context.Context, c cluster.Column, a *column.Array) (file, error) {
	content, err := encodeColumn(c, a)
	if err != nil {
		return file{}, err
	}
	f := fileOf(content)
	if _, taken := w.storing.LoadOrStore(f, nil); taken {
		return f, nil
	}
	defer w.storing.Delete(f)
	if has, err := w.place.folder.Has(ctx, f.name(), content); has || err != nil {
		return f, err
	}
	return f, w.put(ctx, f.name(), content)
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
	if err := w.place.folder.Sync(columnsDir); err != nil {
		return "", err
	}
	index := w.encode()
	name = nameOf(w.Time, index)
	if err := w.put(ctx, indexDir+"/"+name, index); err != nil {
		return "", err
	}
	return name, w.place.folder.Sync(indexDir)
}
