package group

import (
	"fmt"
	"maps"
	"math/rand"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// TestStringKeysInAllForms groups chunks that have a shared dictionary, their own, or plain strings
// in a buffer that is overwritten.
func TestStringKeysInAllForms(t *testing.T) {
	const shared, own, plain = 0, 1, 2
	for seed, c := range []struct {
		forms           []int
		distinct, limit int
		keys            int
		distinctCount   bool // of the second key, by the first
	}{
		{[]int{plain}, 40000, maxOpenWords, 1, false},
		{[]int{plain}, 3000, 700, 1, false},
		{[]int{own}, 9000, maxOpenWords, 1, false},
		{[]int{own}, 9000, maxOpenWords, 2, false},
		{[]int{shared, plain, own}, 20000, maxOpenWords, 1, false},
		{[]int{shared, shared, shared, plain}, 300, maxOpenWords, 1, false},
		{[]int{shared, own, plain}, 3000, 2500, 1, false},
		{[]int{shared, own, plain}, 300, maxOpenWords, 2, false},
		{[]int{plain, shared}, 5000, maxOpenWords, 2, false},
		{[]int{own, plain}, 5000, 4000, 2, true},
		{[]int{shared, plain}, 500, maxOpenWords, 2, true},
	} {
		r := rand.New(rand.NewSource(int64(seed)))
		strs := make([]string, c.distinct)
		for i := 1; i < len(strs); i++ {
			strs[i] = fmt.Sprint(strings.Repeat("x", i%90), i)
		}
		known := column.NewDictBuilder(0)
		for _, s := range strs[:len(strs)/2] {
			known.Code(s)
		}
		dict := known.Dict()
		tab := &fakeTable{fields: []column.Field{{Name: "s", Type: column.String}, {Name: "n", Type: column.Int}}}
		want := map[[2]column.Value]int64{}
		for chunk := range testsize.Of(12, 40, 40) {
			form, from := c.forms[chunk%len(c.forms)], strs
			var d *column.DictBuilder
			switch form {
			case shared:
				d, from = known, strs[:len(strs)/2]
			case own:
				d = column.NewDictBuilder(0)
			}
			texts, numbers := column.NewBuilder(column.String, d), column.NewBuilder(column.Int, nil)
			for range 1 + r.Intn(vector.Size) {
				k := [2]column.Value{column.StringValue(from[r.Intn(len(from))*min(r.Intn(9), 1)]), column.IntValue(r.Int63n(int64(c.keys)))}
				if r.Intn(20) == 0 {
					k[0] = column.Null(column.String)
				}
				texts.Append(k[0])
				numbers.Append(k[1])
				want[k]++
			}
			a := texts.Finish()
			switch {
			case a.Layout == column.Plain:
				a.Transient, a.Reused = true, true
			case form == shared:
				a.Dict = dict
			default:
				a.Dict, a.Transient = d.Dict(), true
			}
			tab.chunks = append(tab.chunks, []*column.Array{a, numbers.Finish()})
		}
		n := &plan.Aggregate{
			Input: tab.scan(), Keys: []plan.Expr{tab.col("s"), tab.col("n")}[:c.keys],
			Aggs: []plan.Agg{{Func: aggregate.Count, T: column.Int}, {Func: aggregate.Sum, Args: []plan.Expr{tab.col("n")}, T: column.Int}},
		}
		if c.distinctCount {
			n.Keys, n.Aggs = []plan.Expr{n.Keys[0], n.Keys[0]}, []plan.Agg{{Func: aggregate.Count, Args: n.Keys[1:], Distinct: true, T: column.Int}}
			pairs := want
			want = map[[2]column.Value]int64{}
			for k := range pairs {
				want[[2]column.Value{k[0], column.IntValue(0)}]++
			}
			c.keys = 1
		}
		const workers = 3
		a, err := New(n, workers, nil)
		if err != nil {
			t.Fatal(err)
		}
		a.openSlots = c.limit
		push := func(w, chunk int) error {
			var b vector.Batch
			b.SetWindow(tab.chunks[chunk], 0, tab.ChunkRows(chunk))
			defer clear(tab.chunks[chunk][0].Data)
			return a.Worker(w).Push(&b)
		}
		if err := push(0, 0); err != nil { // it decides the layout
			t.Fatal(err)
		}
		var g errgroup.Group
		for w := range workers {
			g.Go(func() (err error) {
				for chunk := 1 + w; chunk < len(tab.chunks) && err == nil; chunk += workers {
					err = push(w, chunk)
				}
				return err
			})
		}
		if err := g.Wait(); err != nil {
			t.Fatal(err)
		}
		rows, err := readAll(a, workers)
		a.Release()
		got := map[[2]column.Value]int64{}
		for _, row := range rows {
			k := [2]column.Value{row[0], column.IntValue(0)}
			copy(k[:], row[:c.keys])
			got[k] = row[len(n.Keys)].Int
			if c.distinctCount && row[1] != row[0] {
				t.Fatalf("%+v: a key that is there twice has the values %v", c, row[:2])
			}
		}
		if err != nil || len(rows) != len(want) || !maps.Equal(got, want) {
			t.Errorf("%+v: got %d groups and the error %v, want %d groups, or their counts differ", c, len(rows), err, len(want))
		}
	}
}
