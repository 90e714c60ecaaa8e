package join

import (
	"runtime"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// budget counts the bytes that are taken, and the most.
type budget struct{ taken, most atomic.Int64 }

func (b *budget) Grow(n int64, _ string) error {
	b.most.Store(max(b.most.Load(), b.taken.Add(n)))
	return nil
}

func (b *budget) Shrink(n int64) { b.taken.Add(-n) }

// live returns the bytes of memory in use.
func live() int64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

// TestJoinsReserveTheirMemory compares what a join has taken from its budget with what it has in
// memory.
func TestJoinsReserveTheirMemory(t *testing.T) {
	const slack = 1 << 20
	rows := testsize.Of(1<<14, 1<<17, 1<<17)
	text := strings.Repeat("0123456789abcdefghijklmnopqrstuvwxyz", 5000) // as in a chunk, strings are parts of a longer one
	for name, value := range map[string]func(i int) column.Value{
		"dense":   func(i int) column.Value { return column.IntValue(int64(i)) },
		"few":     func(i int) column.Value { return column.IntValue(int64(i % 10)) },
		"sparse":  func(i int) column.Value { return column.IntValue(int64(i) * 1e12 % 7919e9) },
		"floats":  func(i int) column.Value { return column.FloatValue(float64(i*7919%rows) / 8) },
		"strings": func(i int) column.Value { return column.StringValue(text[i : i+1+i%40]) },
	} {
		for keys := range 4 {
			typ := value(0).Type
			side := plan.NewValues([]column.Field{{Name: "a", Type: typ}, {Name: "b", Type: typ}, {Name: "c", Type: typ}})
			n := &plan.Join{KeepRight: true, Left: side, Right: side}
			for i := range keys {
				equal, err := plan.NewCall("=", &plan.Column{Index: i, T: typ}, &plan.Column{Index: 3 + i, T: typ})
				if err != nil {
					t.Fatal(err)
				}
				n.On = plan.And(n.On, equal)
			}
			before, b := live(), &budget{}
			j := New(n, 2, b)
			for lo := 0; lo < rows; lo += vector.Size {
				cols := make([]*vector.Vec, 3)
				for c := range cols {
					cols[c] = vector.Make(typ, vector.Size)
					for i := range vector.Size {
						cols[c].Set(i, value(lo+i))
					}
				}
				if err := j.Build(lo/vector.Size%2, vector.NewBatch(vector.Size, cols)); err != nil {
					t.Fatal(err)
				}
			}
			build := live() - before
			if asked := b.taken.Load(); build > asked+slack {
				t.Errorf("%s with %d keys: the rows take %d bytes, but the join asked for %d", name, keys, build, asked)
			}
			if err := j.Finish(t.Context()); err != nil {
				t.Fatal(err)
			}
			for w := range 2 {
				j.Prober(w, func(*vector.Batch) error { return nil })
			}
			all := live() - before
			if asked, most := b.taken.Load(), b.most.Load(); all > asked+slack || most < asked {
				t.Errorf("%s with %d keys: the join takes %d bytes, but asked for %d, and %d before", name, keys, all, asked, most)
			}
			j.Release()
			if taken := b.taken.Load(); taken != 0 {
				t.Errorf("%s with %d keys: %d bytes are not given back", name, keys, taken)
			}
		}
	}
}
