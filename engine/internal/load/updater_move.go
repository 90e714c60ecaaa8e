package load

import (
	"context"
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
	g.SetLimit(u.threads())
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
		others, err := u.readOthers(ctx, chunk, ids)
		if err == nil {
			err = receive(ctx, turn)
		}
		if err == nil && u.beforeMove != nil {
			err = u.beforeMove(ctx, chunk)
		}
		for i := 0; i < n && err == nil; i++ {
			err = u.movePart(ctx, parts[i], ids, others)
		}
		if err != nil {
			return err
		}
		u.Deleted.Add(ids)
		parts = parts[n:]
	}
	return nil
}

// readOthers returns some rows of a chunk, whose ids ascend. The updated columns are nil. It is a
// query, so that another node with the chunk sends only these rows.
func (u *Updater) readOthers(ctx context.Context, chunk int, ids []int64) ([]*column.Array, error) {
	scan := plan.NewScan(u.table.WithRowIDs())
	scan.Cols = slices.DeleteFunc(scan.Cols, func(col int) bool { return slices.Contains(u.cols, col) })
	idColumn := len(scan.Cols) - 1
	wanted := &plan.In{X: plan.ColumnsOf(scan)[idColumn]}
	for _, id := range ids {
		wanted.List = append(wanted.List, column.IntValue(id))
	}
	builders := make([]*columnBuilder, idColumn)
	for i := range builders {
		builders[i] = u.moved.newScratch(scan.Cols[i], len(ids), false)
	}
	o, found := u.moved.loader.Runner.Options(ctx), make([]int64, 0, len(ids))
	o.ExactOrder = true
	err := exec.InOrder(ctx, optimize.Narrow(scan.Within([]int{chunk}), wanted), o, func(b *vector.Batch) error {
		for i, to := range builders {
			to.put(b, i, 0, b.Len(), u.moved.takesChildren(b, i, scan.Cols[i], &to.nested))
		}
		found = append(found, b.Col(idColumn).Int...)
		return nil
	})
	if err != nil {
		return nil, err
	} else if !slices.Equal(found, ids) {
		return nil, fmt.Errorf("chunk %d of %s lacks rows that were to be updated", chunk, u.table.Name())
	}
	arrays := make([]*column.Array, len(u.table.Fields()))
	for i, b := range builders {
		arrays[scan.Cols[i]] = b.finishScratch()
	}
	return arrays, nil
}

// movePart appends the rows of p. others is the result of readOthers for ids, which include theirs.
func (u *Updater) movePart(ctx context.Context, p updatePart, ids []int64, others []*column.Array) error {
	positions := make([]int32, len(p.sel))
	for i, at := range p.sel {
		position, _ := slices.BinarySearch(ids, p.ids[at])
		positions[i] = int32(position)
	}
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
