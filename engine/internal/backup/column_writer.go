package backup

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
)

// maxProbes limits the files of a column that are read in vain to skip chunks that are gone.
const maxProbes = 16

// columnWriter stores the arrays of one column. It follows the chunks of the previous backup, to
// find the file from which an array has only lost rows.
type columnWriter struct {
	*Writer
	column   cluster.Column
	previous []previousColumn // by chunk
	position map[file]int     // in previous, by identity
	last     chan struct{}    // is closed when all arrays so far have had their turn

	// These belong to the array whose turn it is.
	next   int // the position in previous at which the array is expected
	probes int
}

type previousColumn struct {
	storedColumn
	rows int // those that are not deleted
}

func (w *Writer) newColumnWriter(table string, c cluster.Column) *columnWriter {
	cw := &columnWriter{Writer: w, column: c, position: map[file]int{}, last: make(chan struct{})}
	close(cw.last)
	old, found := w.previousTables[table]
	if !found {
		return cw
	}
	col := slices.IndexFunc(old.Schema.Columns, func(was cluster.Column) bool { return was.Field == c.Field })
	if col < 0 {
		return cw
	}
	for seq, chunk := range old.Chunks {
		cw.previous = append(cw.previous, previousColumn{chunk.files[col], chunk.Rows})
		cw.position[chunk.files[col].identity()] = seq
	}
	return cw
}

// add passes the next array to a pipeline, which sets to.
func (w *columnWriter) add(p *pipeline, a *column.Array, to *storedColumn) error {
	j := columnJob{pipeline: p, rows: a.N, bytes: a.Size(), turn: w.last, done: make(chan struct{})}
	w.last = j.done
	encode := func() ([]byte, error) {
		defer func() { a = nil }() // storing may take long
		return encodeColumn(w.column, a)
	}
	return p.add(j.bytes, encode, func(content []byte) error {
		stored, missing, err := w.choose(p.ctx, j, content)
		*to = stored
		if err != nil || missing == nil {
			return err
		}
		return w.putOnce(p.ctx, missing)
	})
}

// columnJob is an array on its way to the place.
type columnJob struct {
	pipeline   *pipeline
	rows       int
	bytes      int64         // those that the array has taken
	turn, done chan struct{} // are closed when the array before, and this one, have had their turn
}

// choose returns how to store an encoded array, and the content of the file that the place lacks
// for that, or nil. Unless it fails, it ends the turn of j.
func (w *columnWriter) choose(ctx context.Context, j columnJob, content []byte) (_ storedColumn, missing []byte, _ error) {
	f := fileOf(content)
	stored, has, err := w.find(ctx, f)
	if err != nil {
		return stored, nil, err
	}
	select {
	case <-j.turn:
	case <-ctx.Done():
		return stored, nil, ctx.Err()
	}
	defer func() {
		w.next++
		close(j.done)
	}()
	isExpected := w.next < len(w.previous) && w.previous[w.next].identity() == f
	if at, found := w.position[f]; found && !isExpected {
		w.next = at
	}
	if has {
		return stored, nil, nil
	}
	for at := w.next; at < len(w.previous) && (at == w.next || w.probes < maxProbes); at++ {
		old := w.previous[at]
		deleted := old.rows + old.deletedRows - j.rows
		mayFit := old.rows > j.rows || old.deletedRows > 0 && old.live == f // or its vector is lost
		if mayFit && deleted <= j.rows {
			if vector := w.deletionsFrom(ctx, j, old, content); vector != nil {
				w.next = at
				return storedColumn{old.file, deleted, fileOf(vector), f}, vector, nil
			}
		}
		if at > w.next {
			w.probes++
		}
	}
	return storedColumn{file: f}, content, nil
}

// deletionsFrom returns a deletion vector that makes content of the file of old, if one is much
// smaller. Otherwise, and after any error, it returns nil, so that content is written.
func (w *columnWriter) deletionsFrom(ctx context.Context, j columnJob, old previousColumn, content []byte) []byte {
	release, err := j.pipeline.previous.take(ctx, max(j.bytes, old.size))
	if err != nil {
		return nil
	}
	defer release()
	rows := j.rows
	all, err := w.place.readArray(ctx, old.file, w.column.Type, old.rows+old.deletedRows)
	if err != nil {
		return nil
	}
	live, err := decodeColumn(content, w.column.Type, rows)
	if err != nil {
		return nil
	}
	vector := findDeletions(all, live)
	if vector == nil || len(vector) > len(content)/2 {
		return nil
	}
	if live, err = applyDeletions(all, vector, rows); err != nil {
		return nil
	}
	// Equal values may still differ, as 0 and -0 do.
	if again, err := encodeColumn(w.column, live); err != nil || !slices.Equal(again, content) {
		return nil
	}
	return vector
}
