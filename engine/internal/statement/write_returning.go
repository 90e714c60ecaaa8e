package statement

import (
	"context"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// computeReturning gives r the rows of RETURNING. They are computed before the commit, so that an
// error changes nothing, and are read after the statement has released its tables.
func (m *modifier) computeReturning(r *Result) error {
	if err := m.returned.Flush(); err != nil {
		return err
	}
	stored := plan.NewScan(m.returned)
	stored.Kinds = m.ReturnedKinds
	p, err := m.optimizedResult(m.Returning.WithInputs([]plan.Node{stored.Seen()}))
	if err != nil {
		return err
	}
	rows := exec.NewTable("RETURNING", p.root.Fields(), m.core.Runner.Options(m.ctx))
	r.Schema, r.End = plan.SchemaOf(m.Returning), func() { rows.Release() }
	err = m.core.runStep(m.ctx, &step{plan: p.root}, func(b *vector.Batch) error {
		cols := make([]*vector.Vec, b.Width())
		for i := range cols {
			if cols[i] = b.Col(i); cols[i].Dict != nil { // the dictionary may belong to a table
				cols[i] = &vector.Vec{Type: column.String, Str: cols[i].Strings(), Null: cols[i].Null}
			}
		}
		return rows.Add(vector.NewBatch(b.Len(), cols))
	})
	if err == nil {
		err = rows.Flush()
	}
	if err != nil {
		r.Close()
		return err
	}
	r.Batches = p.result(exec.Start(context.Background(), plan.NewScan(rows), exec.Options{Threads: 1})).Batches
	return nil
}
