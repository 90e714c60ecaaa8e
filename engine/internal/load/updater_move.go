package load

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/task"
)

// maxMovedRows is about the number of rows that are read at a time in order to move.
const maxMovedRows = 4 * vector.Size

// moveRows moves the rows that wait for some chunks. It reads several chunks at once, and appends
// them in their order.
func (u *Updater) moveRows(ctx context.Context, chunks []int) error {
	g, ctx := task.WithContext(ctx)
	g.SetLimit(u.workers(u.largestChunk(chunks)))
	turn := make(chan struct{})
	close(turn)
	for _, chunk := range chunks {
		c, own, next := u.chunks[chunk], turn, make(chan struct{})
		if c.rows == 0 {
			continue
		}
		u.chunks[chunk], turn = chunkUpdate{patched: c.patched}, next
		g.Go(func() error {
			err := u.move(ctx, chunk, c.parts, own)
			if err == nil { // else ctx ends
				close(next)
			}
			return err
		})
	}
	return g.Wait()
}

// move appends rows of a chunk with their new values, once turn is closed.
func (u *Updater) move(ctx context.Context, chunk int, parts []updatePart, turn <-chan struct{}) error {
	for len(parts) > 0 {
		var ids []int64
		n := 0
		for ; n < len(parts) && len(ids) < maxMovedRows; n++ {
			for _, at := range parts[n].sel {
				ids = append(ids, parts[n].ids[at])
			}
		}
		slices.Sort(ids)
		err := u.readOthers(ctx, chunk, ids, func(found []int64, others []*column.Array) error {
			err := receive(ctx, turn)
			if err == nil && u.beforeMove != nil {
				err = u.beforeMove(ctx, chunk)
			}
			for i := 0; i < n && err == nil; i++ {
				err = u.movePart(ctx, parts[i], found, others)
			}
			return err
		})
		if err != nil {
			return err
		}
		u.Deleted.Add(ids)
		parts = parts[n:]
	}
	return nil
}

// largestChunk returns the most memory that all columns of one of some chunks take.
func (u *Updater) largestChunk(chunks []int) (most int64) {
	for _, chunk := range chunks {
		size := int64(0)
		for col := range u.table.Fields() {
			size += u.table.CursorSize(chunk, col)
		}
		most = max(most, size)
	}
	return most
}

// readOthers passes some rows of a chunk, whose ids ascend, to f in parts of limited size. The
// updated columns are nil. It is a query, so that another node with the chunk sends only these
// rows.
func (u *Updater) readOthers(
	ctx context.Context, chunk int, ids []int64, f func(ids []int64, arrays []*column.Array) error,
) error {
	scan := plan.NewScan(u.table.WithRowIDs())
	scan.Cols = slices.DeleteFunc(scan.Cols, func(col int) bool { return slices.Contains(u.cols, col) })
	idColumn := len(scan.Cols) - 1
	wanted := &plan.In{X: plan.ColumnsOf(scan)[idColumn]}
	for _, id := range ids {
		wanted.List = append(wanted.List, column.IntValue(id))
	}
	rows := &movedRows{writer: u.moved, cols: scan.Cols[:idColumn], ids: ids, pass: f}
	o := u.moved.loader.Runner.Options(ctx)
	o.ExactOrder = true
	err := exec.InOrder(ctx, optimize.Narrow(scan.Within([]int{chunk}), wanted), o, func(b *vector.Batch) error {
		return b.InPlainParts(u.moved.stepText(), rows.add)
	})
	if err == errMissingRows || err == nil && len(rows.ids) > 0 {
		return fmt.Errorf("chunk %d of %s lacks rows that were to be updated", chunk, u.table.Name())
	}
	return err
}

var errMissingRows = errors.New("rows are missing")

// movedRows collects the columns that an update does not change.
type movedRows struct {
	writer *Writer
	cols   []int
	ids    []int64 // those of the rows that are not passed on yet
	pass   func(ids []int64, arrays []*column.Array) error

	builders []*columnBuilder
	rows     int
	text     int64
}

// add takes the next rows, whose last column has their ids. It passes on all that it has if these
// are the last, or have much text.
func (m *movedRows) add(b *vector.Batch) error {
	expected := m.ids[m.rows:min(m.rows+b.Len(), len(m.ids))]
	if !slices.Equal(b.Col(len(m.cols)).Int, expected) {
		return errMissingRows
	}
	for i, col := range m.cols {
		if i == len(m.builders) {
			m.builders = append(m.builders, m.writer.newScratch(col, len(m.ids), false))
		}
		to := m.builders[i]
		to.put(b, i, 0, b.Len(), m.writer.takesChildren(b, i, col, &to.nested))
	}
	m.rows += b.Len()
	m.text += textOf(b, b.TextBounds())
	if m.rows < len(m.ids) && m.text < m.writer.stepText() {
		return nil
	}
	ids, arrays := m.ids[:m.rows], make([]*column.Array, len(m.writer.fields))
	for i, to := range m.builders {
		arrays[m.cols[i]] = to.finishScratch()
	}
	m.ids, m.builders, m.rows, m.text = m.ids[m.rows:], nil, 0, 0
	return m.pass(ids, arrays)
}

// movePart appends those rows of p that have some ids. others has their other columns.
func (u *Updater) movePart(ctx context.Context, p updatePart, ids []int64, others []*column.Array) error {
	sel, positions := make([]int32, 0, len(p.sel)), make([]int32, 0, len(p.sel))
	for _, at := range p.sel {
		if position, found := slices.BinarySearch(ids, p.ids[at]); found {
			sel, positions = append(sel, at), append(positions, int32(position))
		}
	}
	if len(sel) == 0 {
		return nil
	}
	p.sel = sel
	arrays, values := make([]*column.Array, len(others)), make([]*vector.Vec, len(others))
	for col, a := range others {
		switch {
		case a == nil:
			values[col] = p.column(slices.Index(u.cols, col))
		case a.HasNumbers():
			arrays[col] = a.Gather(positions).Texts()
		default:
			arrays[col] = a.Gather(positions)
		}
	}
	return u.moved.Batch(ctx, vector.NewRows(len(positions), arrays, values))
}
