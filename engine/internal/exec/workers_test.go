package exec

import (
	"context"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// bufferedFile is a plan.Streamer without rows, whose readers have buffers.
type bufferedFile struct {
	*memTable
	bytes  int64
	stream func(context.Context)
}

func (f bufferedFile) WorkerBytes([]int, int64) int64 { return f.bytes }

func (f bufferedFile) Stream(ctx context.Context, _ *plan.Scan, _ func(int, int, []*column.Array) error) error {
	f.stream(ctx)
	return nil
}

func TestWorkersFollowFromTheBudget(t *testing.T) {
	fields, rows := randomRows(10, 1)
	table := newTable(fields, rows, 10)
	scan := scanAll(table)
	groups := &plan.Aggregate{Input: scan, Keys: []plan.Expr{columnOf(table, 0)}, Names: []string{"id"}}
	file := &plan.Read{File: bufferedFile{memTable: table, bytes: 20 << 20}, Sample: scan}
	for _, c := range []struct {
		name        string
		n           plan.Node
		budget      int64
		least, most int
	}{
		{"a scan", scan, 512 << 20, 64, 64},
		{"groups", groups, 2 << 30, 64, 64},
		{"groups in little memory", groups, 48 << 20, 2, 3},
		{"groups in hardly any", groups, 1 << 20, 2, 2},
		{"a file", file, 8 << 30, 64, 64},
		{"a file in little memory", file, 256 << 20, 2, 3},
		{"a file that takes much of it", file, 48 << 20, 1, 1},
	} {
		q := newQuery(t.Context(), nil, Options{Threads: 64, Memory: NewMemory(c.budget)})
		q.chooseWorkers(c.n)
		if q.threads < c.least || q.threads > c.most {
			t.Errorf("%s: %d workers", c.name, q.threads)
		}
	}
}

func TestBuffersOfReadersAreReserved(t *testing.T) {
	const bytes = 4 << 20
	fields, rows := randomRows(10, 1)
	table, memory := newTable(fields, rows, 10), NewMemory(64<<20)
	file := bufferedFile{table, bytes, func(ctx context.Context) {
		if readers := int64(Readers(ctx, 0)); readers < 2 || memory.Used() < readers*bytes {
			t.Errorf("%d readers have %d bytes", readers, memory.Used())
		}
	}}
	_, err := collectErr(t.Context(), &plan.Read{File: file, Sample: scanAll(table)}, Options{Threads: 64, Memory: memory})
	if err != nil || memory.Used() != 0 {
		t.Errorf("%d bytes are still taken, %v", memory.Used(), err)
	}
}

// greedy is an operator that needs some bytes, and cannot spill.
type greedy struct {
	*plan.Scan
	bytes int64
}

func (n greedy) feed(q *query, s sink) error {
	if err := q.opt.Memory.Grow(n.bytes, "a test"); err != nil {
		return err
	}
	return q.feed(n.Scan, s)
}

func TestWorkersLeaveTheirMemoryToAnOperatorThatCannotSpill(t *testing.T) {
	const budget = 64 << 20
	fields, rows := randomRows(100, 1)
	n := greedy{scanAll(newTable(fields, rows, 10)), budget/8*7 - 1<<20}
	for _, threads := range []int{2, 64} {
		o := Options{Threads: threads, Memory: NewMemory(budget)}
		if got, err := collectErr(t.Context(), n, o); err != nil || len(got) != len(rows) {
			t.Errorf("a stream with %d threads: %d rows, %v", threads, len(got), err)
		}
		var got atomic.Int64
		err := Each(t.Context(), n, o, func(_ int, b *vector.Batch) error {
			got.Add(int64(b.Len()))
			return nil
		})
		if err != nil || got.Load() != int64(len(rows)) {
			t.Errorf("Each with %d threads: %d rows, %v", threads, got.Load(), err)
		}
	}
}
