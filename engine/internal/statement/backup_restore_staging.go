package statement

import (
	"context"
	"fmt"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/backup"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/internal/system/budget"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// stage writes the rows of all tables to new ones in a temporary schema.
func (r *restorer) stage(from *backup.Reader, schema string) error {
	progress := rowProgress(r.s.ctx, "RESTORE", from.Totals().Rows)
	for i := range r.objects {
		o := &r.objects[i]
		if !o.IsTable() {
			continue
		}
		o.staging = names.Qualified(schema, fmt.Sprintf("%.30s#%d", names.Own(o.Name), i))
		if err := r.stageTable(from, *o, progress); err != nil {
			return err
		}
	}
	return nil
}

func (r *restorer) stageTable(from *backup.Reader, o restoredObject, progress backup.Progress) error {
	ctx, core := r.s.ctx, r.s.core
	w, err := core.Node.Create(access.WithRights(ctx, access.Rights{}), o.staging) // no default privileges
	if err != nil {
		return err
	}
	t := newStagingTable(w, o.Schema, exec.MemoryOf(ctx, core.Memory))
	defer t.close()
	err = from.Rows(ctx, o.original, func(arrays []*column.Array) error {
		defer progress(arrays[0].N)
		return t.write(ctx, arrays)
	})
	if err != nil {
		return err
	}
	return t.commit(ctx, o.Fields())
}

// stagingTable writes the chunks of a backup with shared dictionaries. They keep their bounds, so
// the next backup finds their files.
type stagingTable struct {
	w          *cluster.Writer
	chunks     int
	dicts      []*column.DictBuilder
	dictMemory *budget.Share
}

// newStagingTable gives w only the types and keys of a schema, which decide how rows are stored.
func newStagingTable(w *cluster.Writer, schema *cluster.Schema, memory *exec.Memory) *stagingTable {
	t := &stagingTable{w: w, dicts: make([]*column.DictBuilder, len(schema.Columns))}
	t.dictMemory = budget.NewShare(memory, memory.Limit()/4, "the dictionaries of a table")
	keys := cluster.Schema{Keys: schema.Keys, Enforced: schema.Enforced}
	var declared []sqltype.Declaration
	for col, c := range schema.Columns {
		keys.Columns, declared = append(keys.Columns, cluster.Column{Field: c.Field}), append(declared, c.Declared)
		if c.Type == column.String {
			t.dicts[col] = column.NewDictBuilder(c.Declared.DictLimit(0))
			t.dicts[col].Ask(t.dictMemory.Grow)
		}
	}
	w.Declare(declared)
	w.Define(keys)
	return t
}

// write overwrites arrays.
func (t *stagingTable) write(ctx context.Context, arrays []*column.Array) error {
	kinds := t.w.Kinds()
	for col, a := range arrays {
		b := kinds.At(col).NewBuilder(a.Type, t.dicts[col])
		b.AppendArray(a, 0, a.N)
		arrays[col] = b.Finish()
	}
	t.chunks++
	return t.w.WriteNested(ctx, t.chunks-1, arrays, nil, t.dicts)
}

func (t *stagingTable) commit(ctx context.Context, fields []column.Field) error {
	dicts := make([]*column.Dict, len(t.dicts))
	for col, d := range t.dicts {
		if d != nil {
			dicts[col] = d.Dict()
		}
	}
	written, err := t.w.Commit(ctx, fields, dicts)
	if err != nil {
		return err
	}
	return written.Release()
}

// close removes the table unless it is committed.
func (t *stagingTable) close() {
	_ = t.w.Abort() // else the next Open removes the files
	t.dictMemory.Release()
}
