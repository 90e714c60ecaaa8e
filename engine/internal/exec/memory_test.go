package exec

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

func TestAPartOfABudgetIsBoundedByBoth(t *testing.T) {
	whole := NewMemory(100)
	a, b := whole.Part(80), whole.Part(80)
	for _, c := range []struct {
		m    *Memory
		grow int64
		ok   bool
		used int64 // of whole
	}{
		{a, 81, false, 0}, // more than the limit of the part
		{a, 80, true, 80},
		{a, 1, false, 80},
		{b, 21, false, 80}, // more than is left in whole
		{b, 20, true, 100},
		{whole, 1, false, 100},
	} {
		var memory *ErrMemory
		err := c.m.Grow(c.grow, "a test")
		if (err == nil) != c.ok || err != nil && !errors.As(err, &memory) || whole.Used() != c.used {
			t.Errorf("growing by %d: %v, %d used", c.grow, err, whole.Used())
		}
	}
	a.Shrink(80)
	b.Shrink(20)
	if a.Used() != 0 || b.Used() != 0 || whole.Used() != 0 {
		t.Errorf("%d, %d and %d stay taken", a.Used(), b.Used(), whole.Used())
	}
}

// A join either finds all rows or ends with an error that names it, and gives back its memory.
func TestJoinsKeepToTheirBudget(t *testing.T) {
	rows := func(n int, value func(i int) int64) plan.Node {
		v := plan.NewValues(joinFields)
		for i := range n {
			x := value(i)
			v.Rows = append(v.Rows, []column.Value{column.IntValue(x), column.StringValue(strings.Repeat(fmt.Sprint(x, " "), 5)), column.FloatValue(float64(x)), column.BoolValue(true)})
		}
		return v
	}
	const n = 50_000
	each, far, same := func(i int) int64 { return int64(i) }, func(i int) int64 { return int64(i) << 40 }, func(int) int64 { return 1 }
	for name, c := range map[string]struct {
		join *plan.Join
		want int64
		most int64 // the budget that must be enough
	}{
		"kept rows":             {&plan.Join{Left: rows(3, each), Right: rows(n, each)}, 3 * n, 16 << 20},
		"table of keys":         {&plan.Join{Left: rows(n, each), Right: rows(n, each), On: compareColumns("=", 0, 0)}, n, 16 << 20},
		"hashed keys":           {&plan.Join{Left: rows(n, far), Right: rows(n, far), On: compareColumns("=", 0, 0), KeepRight: true}, n, 16 << 20},
		"strings of keys":       {&plan.Join{Left: rows(n, far), Right: rows(n, far), On: compareColumns("=", 1, 1)}, n, 32 << 20},
		"rows without a match":  {&plan.Join{Left: rows(1, far), Right: rows(n, each), On: compareColumns("=", 2, 2), KeepRight: true}, n, 16 << 20},
		"many matches of a few": {&plan.Join{Left: rows(n, same), Right: rows(100, same), On: compareColumns("=", 0, 0)}, 100 * n, 4 << 20},
	} {
		refused := false
		for limit := int64(1 << 12); ; limit *= 2 {
			m := NewMemory(limit)
			var found atomic.Int64
			err := Each(t.Context(), c.join, Options{Threads: 2, Memory: m}, func(_ int, b *vector.Batch) error {
				found.Add(int64(b.Len()))
				return nil
			})
			if m.Used() != 0 {
				t.Errorf("%s: %d bytes are not given back, with error %v", name, m.Used(), err)
			}
			if err == nil {
				if found.Load() != c.want {
					t.Errorf("%s: %d rows, want %d", name, found.Load(), c.want)
				}
				break
			}
			var memory *ErrMemory
			if !errors.As(err, &memory) || limit >= c.most {
				t.Fatalf("%s with %d bytes: %v", name, limit, err)
			}
			refused = refused || memory.What == "a join"
		}
		if !refused {
			t.Errorf("%s: the join was never refused memory", name)
		}
	}
}
