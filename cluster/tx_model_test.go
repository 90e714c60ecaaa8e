package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/column"
)

// modelTable is a table whose values follow from the numbers of its rows and columns. Both come
// from one counter, so a row with a smaller number is older than the column.
type modelTable struct {
	columns, rows []int
	updates       map[[2]int]int // by row and column: the number that the value follows from instead
}

func (m modelTable) value(row, col int) column.Value {
	return modelValue(cmp.Or(m.updates[[2]int{row, col}], row), col)
}

var modelTypes = []column.Type{column.Int, column.String, column.Float, column.String}

func modelField(col int) column.Field {
	return column.Field{Name: fmt.Sprint("c", col), Type: modelTypes[col%4]}
}

func modelValue(row, col int) column.Value {
	if row < col {
		row = col / 4
	}
	switch {
	case (row+col)%3 == 0:
		return column.Null(modelTypes[col%4])
	case col%4 == 0:
		return column.IntValue(int64(row))
	case col%4 == 2:
		return column.FloatValue(float64(row) / 4)
	}
	return column.StringValue("abcdefghijklmnopqrstuvwxyz"[row%23:][:row%4])
}

// write commits rows in chunks of the given size. Every other STRING column has a dictionary.
func (m modelTable) write(ctx context.Context, w *Writer, chunkRows int) error {
	return m.writeChunks(ctx, w, slices.Collect(slices.Chunk(m.rows, chunkRows)))
}

func (m modelTable) writeChunks(ctx context.Context, w *Writer, chunks [][]int) error {
	defer w.Abort()
	var fields []column.Field
	strings, dicts := make([]*column.DictBuilder, len(m.columns)), make([]*column.Dict, len(m.columns))
	for i, col := range m.columns {
		fields = append(fields, modelField(col))
		if col%4 == 1 {
			strings[i] = column.NewDictBuilder(0)
		}
	}
	for chunk, rows := range chunks {
		var arrays []*column.Array
		for i, col := range m.columns {
			b := column.NewBuilder(fields[i].Type, strings[i])
			for _, row := range rows {
				b.Append(m.value(row, col))
			}
			arrays = append(arrays, b.Finish())
		}
		if err := w.Write(ctx, chunk, arrays); err != nil {
			return err
		}
	}
	for i, b := range strings {
		if b != nil {
			dicts[i] = b.Dict()
		}
	}
	t, err := w.Commit(ctx, fields, dicts)
	if err != nil {
		return err
	}
	return t.Release()
}

// store writes m with a Writer from a method of a Node.
func (m modelTable) store(ctx context.Context, begin func(context.Context, string) (*Writer, error), name string, chunkRows int) error {
	w, err := begin(ctx, name)
	if err != nil {
		return err
	}
	return m.write(ctx, w, chunkRows)
}

// compare reads t in all ways, and returns how it differs from m.
func (m modelTable) compare(ctx context.Context, t *Table) error {
	if t.Rows() != int64(len(m.rows)) || !slices.EqualFunc(t.Fields(), m.columns, func(f column.Field, col int) bool { return f == modelField(col) }) {
		return fmt.Errorf("%d rows of %v, want %d of %v", t.Rows(), t.Fields(), len(m.rows), m.columns)
	}
	cursor, rest := t.Cursor(ctx), m.rows
	defer cursor.Close()
	for chunk := range t.Chunks() {
		n := t.ChunkRows(chunk)
		rows, some, lo := rest[:n], []int32{int32(n / 2)}, n/3
		if n > 2 {
			some = []int32{0, int32(n / 2), int32(n - 1)}
		}
		var picked []int
		for _, at := range some {
			picked = append(picked, rows[at])
		}
		ranges := t.ReadRanges(chunk, n, 0)
		defer ranges.Close()
		for i, col := range m.columns {
			var errs []error
			check := func(way string, rows []int) func(*column.Array, error) {
				return func(a *column.Array, err error) {
					if err == nil && a.N != len(rows) {
						err = fmt.Errorf("%d rows in place of %d", a.N, len(rows))
					}
					for at := 0; err == nil && at < a.N; at++ {
						if got, want := a.Value(at), m.value(rows[at], col); got != want {
							err = fmt.Errorf("row %d is %v in place of %v", rows[at], got, want)
						}
					}
					if err != nil {
						errs = append(errs, fmt.Errorf("%s of chunk %d, column %d: %w", way, chunk, col, err))
					}
				}
			}
			check("some rows", picked)(cursor.Read(ctx, chunk, i, some))
			check("a range", rows[lo:])(ranges.Column(ctx, i, lo, n-lo))
			check("all rows", rows)(cursor.Read(ctx, chunk, i, nil))
			check("the array", rows)(t.Column(ctx, chunk, i))
			s, nulls := t.ChunkStats(chunk, i), int64(0)
			for _, row := range rows {
				if v := m.value(row, col); !v.Valid {
					nulls++
				} else if s.Min.Valid && v.Compare(s.Min) < 0 || s.Max.Valid && v.Compare(s.Max) > 0 {
					errs = append(errs, fmt.Errorf("%v is not within %+v", v, s))
				}
			}
			if s.Nulls != nulls || s.Rows != int64(n) {
				errs = append(errs, fmt.Errorf("chunk %d, column %d has %d NULLs in %d rows, but %+v", chunk, col, nulls, n, s))
			}
			if errs != nil {
				return errs[0]
			}
		}
		rest = rest[n:]
	}
	return nil
}

// deleteAt deletes the rows of a table for whose positions match is true.
func deleteAt(ctx context.Context, tx *Tx, name string, match func(int) bool) error {
	if err := tx.Lock(ctx, name); err != nil {
		return err
	}
	t, err := tx.node.Table(tx.Context(ctx), name)
	if err != nil {
		return err
	}
	defer t.Release()
	var rows RowSet
	at := 0
	for chunk := range t.Chunks() {
		for row := range t.ChunkRows(chunk) {
			if at++; match(at - 1) {
				rows.Add([]int64{rowID(chunk, row)})
			}
		}
	}
	return tx.Delete(ctx, t, &rows)
}

// alterColumns gives a table the columns of a modelTable.
func alterColumns(ctx context.Context, tx *Tx, name string, columns []int) error {
	t, err := tx.node.Table(tx.Context(ctx), name)
	if err != nil {
		return err
	}
	defer t.Release()
	old := t.Schema().Columns
	s := Schema{History: t.Schema().History}
	for _, col := range columns {
		c := Column{Field: modelField(col), Fill: modelValue(0, col)}
		if at := slices.IndexFunc(old, func(o Column) bool { return o.Name == c.Name }); at >= 0 {
			c = old[at]
		}
		s.Columns = append(s.Columns, c)
	}
	return tx.Alter(ctx, name, s)
}

// txModel is a node with a table t, and what should be in it.
type txModel struct {
	n         *Node
	options   Options
	counter   int
	committed modelTable

	tx         *Tx
	inTx       txState
	late       []int // rows that were inserted beside tx
	holds      bool  // tx makes others wait before they append
	savepoints []txState

	rewritten *rewritten // by a compaction that has not committed
	from      *Table

	reader *Tx // an old snapshot
	seen   modelTable
}

type txState struct {
	modelTable
	dropped   bool // a column is gone
	savepoint *Savepoint
}

func noError(t *rapid.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (m *txModel) open(t *rapid.T) {
	var err error
	m.n, err = Open(t.Context(), m.options)
	noError(t, err)
	m.n.compactor.close() // the model says when
	if d, ok := m.n.backend.(*storage.Directory); ok {
		d.LogSize = 8 << 10
	}
}

func (m *txModel) close(t *rapid.T) {
	for _, tx := range []*Tx{m.tx, m.reader} {
		if tx != nil {
			tx.Rollback()
		}
	}
	if m.rewritten != nil {
		noError(t, errors.Join(m.rewritten.piece.Release(), m.from.Release()))
	}
	m.tx, m.reader, m.rewritten = nil, nil, nil
	noError(t, m.n.Close())
}

func (m *txModel) newRows(n int) (rows []int) {
	for range n {
		m.counter++
		rows = append(rows, m.counter)
	}
	return rows
}

// begin returns the context of the transaction, which it starts if there is none.
func (m *txModel) begin(t *rapid.T) context.Context {
	if m.tx == nil {
		m.tx, m.inTx, m.late, m.holds, m.savepoints = m.n.Begin(), txState{modelTable: m.committed}, nil, false, nil
		noError(t, m.tx.Lock(t.Context(), "t"))
	}
	return m.tx.Context(t.Context())
}

func (m *txModel) commit(t *rapid.T) {
	if m.tx == nil {
		return
	}
	err := m.tx.Commit(t.Context())
	if !m.inTx.dropped || m.late == nil {
		noError(t, err)
		m.committed = modelTable{m.inTx.columns, slices.Concat(m.inTx.rows, m.late), m.inTx.updates}
	} else if !errors.Is(err, ErrConflict) {
		t.Fatalf("a DROP COLUMN that has missed rows: %v", err)
	}
	m.tx = nil
}

// appendRows appends some rows, in one step or in many, and returns them.
func (m *txModel) appendRows(t *rapid.T, ctx context.Context, columns []int) (all []int) {
	for range rapid.SampledFrom([]int{1, 1, 1, 1, 1, compactionFanIn + 1}).Draw(t, "appends") {
		rows := m.newRows(1)
		if all == nil {
			rows = append(rows, m.newRows(rapid.IntRange(0, 80).Draw(t, "rows"))...)
		}
		noError(t, modelTable{columns: columns, rows: rows}.store(ctx, m.n.Append, "t", 70))
		all = append(all, rows...)
	}
	return all
}

func (m *txModel) actions() map[string]func(*rapid.T) {
	return map[string]func(*rapid.T){
		"append": func(t *rapid.T) {
			ctx := m.begin(t)
			m.inTx.rows = slices.Concat(m.inTx.rows, m.appendRows(t, ctx, m.inTx.columns))
		},
		"plain append": func(t *rapid.T) {
			if m.tx != nil && m.holds {
				m.commit(t)
			}
			rows := m.appendRows(t, t.Context(), m.committed.columns)
			m.committed.rows, m.late = slices.Concat(m.committed.rows, rows), append(m.late, rows...)
		},
		"delete": func(t *rapid.T) {
			ctx := m.begin(t)
			lo, n, step := rapid.IntRange(0, len(m.inTx.rows)).Draw(t, "first"), rapid.IntRange(1, 300).Draw(t, "n"), rapid.IntRange(1, 4).Draw(t, "step")
			match := func(at int) bool { return at >= lo && at < lo+n && (at-lo)%step == 0 }
			noError(t, deleteAt(ctx, m.tx, "t", match))
			at := -1
			m.inTx.rows = slices.DeleteFunc(slices.Clone(m.inTx.rows), func(int) bool { at++; return match(at) })
		},
		"patch": m.patch,
		"alter": func(t *rapid.T) {
			ctx, columns := m.begin(t), slices.Clone(m.inTx.columns)
			if at := rapid.IntRange(0, 8).Draw(t, "column"); at < len(columns) && len(columns) > 1 {
				columns, m.inTx.dropped = slices.Delete(columns, at, at+1), true
			} else {
				columns = append(columns, m.newRows(1)...)
			}
			noError(t, alterColumns(ctx, m.tx, "t", columns))
			m.inTx.columns, m.holds = columns, true
		},
		"savepoint": func(t *rapid.T) {
			m.begin(t)
			if at := rapid.IntRange(0, len(m.savepoints)).Draw(t, "back to"); at < len(m.savepoints) {
				m.inTx = m.savepoints[at]
				m.tx.RollbackTo(m.inTx.savepoint)
			} else {
				m.inTx.savepoint = m.tx.Savepoint()
				m.savepoints = append(m.savepoints, m.inTx)
			}
		},
		"commit": m.commit,
		"merge": func(t *rapid.T) {
			_, err := m.n.compact(t.Context(), m.n.Snapshot().ids.Get("t"))
			noError(t, err)
		},
		"compact": m.compact,
		"snapshot": func(t *rapid.T) {
			if m.reader != nil {
				m.reader.Rollback()
			}
			m.reader, m.seen = m.n.Begin(), m.committed
			m.reader.snapshot()
		},
		"vacuum or reopen": func(t *rapid.T) {
			if m.options.Dir != "" && rapid.Bool().Draw(t, "reopen") {
				m.close(t)
				m.open(t)
				noError(t, wantNoLeftovers(m.n, m.options.FS.(*vfstest.Disk)))
			} else {
				m.commit(t)
				if m.rewritten == nil {
					noError(t, m.n.Vacuum(t.Context(), "t"))
				}
			}
		},
		"": func(t *rapid.T) {
			for i, tx := range []*Tx{nil, m.tx, m.reader} {
				ctx := t.Context()
				if tx != nil {
					ctx = tx.Context(ctx)
				} else if i > 0 {
					continue
				}
				table, err := m.n.Table(ctx, "t")
				noError(t, err)
				noError(t, errors.Join([]modelTable{m.committed, m.inTx.modelTable, m.seen}[i].compare(ctx, table), table.Release()))
			}
		},
	}
}

func (m *txModel) patch(t *rapid.T) {
	ctx := m.begin(t)
	cols := rapid.SliceOfN(rapid.IntRange(0, len(m.inTx.columns)-1), 1, 2).Draw(t, "columns")
	chunks := ^rapid.Uint8().Draw(t, "spared chunks")
	patched, err := m.inTx.patch(ctx, slices.Compact(cols), chunks, m.newRows(1)[0])
	if !errors.Is(err, errNoPatch) {
		noError(t, err)
		m.inTx.modelTable = patched
	}
}

// compact either copies some chunks or commits the copy, so that other changes come between.
func (m *txModel) compact(t *rapid.T) {
	if r := m.rewritten; r != nil {
		m.commit(t)
		m.rewritten = nil
		noError(t, errors.Join(m.n.commitRewritten(t.Context(), m.from, r), r.piece.Release(), m.from.Release()))
		return
	}
	state := m.n.logged(m.n.Snapshot().ids.Get("t"))
	if state == nil || len(state.Chunks) == 0 {
		m.commit(t)
		return
	}
	lo := rapid.IntRange(0, len(state.Chunks)-1).Draw(t, "first chunk")
	runs := []chunkRange{{lo, rapid.IntRange(lo+1, len(state.Chunks)).Draw(t, "end")}}
	if lo > 1 {
		runs = slices.Insert(runs, 0, chunkRange{0, 1})
	}
	var err error
	m.from, err = m.n.Table(t.Context(), "t")
	noError(t, err)
	m.rewritten, err = rewriteChunks(t.Context(), m.from, runs, false)
	noError(t, err)
}

func TestTransactionsAgreeWithAModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m, disk := &txModel{counter: 4}, vfstest.NewDisk()
		if rapid.IntRange(0, 3).Draw(t, "backend") < 3 {
			m.options = Options{Dir: dataDir, FS: disk}
		}
		m.open(t)
		m.committed = modelTable{columns: []int{0, 1, 2, 3, 4}, rows: m.newRows(rapid.IntRange(0, 200).Draw(t, "rows"))}
		noError(t, m.committed.store(t.Context(), m.n.Create, "t", 70))
		t.Repeat(m.actions())
		m.close(t)
		if mappings, files := disk.Open(); mappings+files > 0 {
			t.Fatalf("%d mappings and %d files are still open", mappings, files)
		}
	})
}
