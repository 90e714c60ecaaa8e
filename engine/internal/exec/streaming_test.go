package exec

import (
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// lastBatch is a sinkWorker that keeps the last batch.
type lastBatch struct {
	sinkWorker
	b *vector.Batch
}

func (l *lastBatch) push(b *vector.Batch) error {
	l.b = b
	return nil
}

func TestTheCopyThatAFilterMakesKeepsTheLimitOnLargeRows(t *testing.T) {
	fields, rows := randomRows(100, 1)
	table := newTable(fields, rows, len(rows))
	ids := table.chunks[0][0]
	ids.Transient, ids.Reused = true, true
	f := &filterSink{cond: eval.Prepare(plan.Operator("=", columnOf(table, 0), plan.IntConst(7))), copies: true}
	f.memory = NewMemory(1 << 30)
	w, down, admit := f.newWorker(), &lastBatch{}, &admitter{}
	w.connect(down)
	b := vector.NewRows(ids.N, []*column.Array{ids}, nil)
	b.Admit = admit
	if err := w.push(b); err != nil {
		t.Fatal(err)
	}
	if down.b.Len() != 1 || down.b.HasReused() {
		t.Fatalf("%d rows have passed, or they are no copy", down.b.Len())
	}
	if down.b.Admit != admit {
		t.Errorf("the copy has the admitter %v", down.b.Admit)
	}
}
