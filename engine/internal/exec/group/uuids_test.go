package group

import (
	"fmt"
	"math"
	"math/rand"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// uuidTable returns a table whose column u has the bytes of UUIDs in its first chunks. Later ones
// may have them as texts or codes, among other strings. The range of n cannot be guessed at first.
func uuidTable(r *rand.Rand, inRuns bool) (tab *fakeTable, data [][]column.Value) {
	tab = &fakeTable{fields: []column.Field{{Name: "u", Type: column.String}, {Name: "n", Type: column.Int}}, noStats: true}
	for chunk := range 8 {
		const rows = 120
		asBytes := chunk < 3 || r.Intn(3) == 0
		ids, texts := make([][kernel.UUIDBytes]byte, rows), vector.Make(column.String, rows)
		numbers := column.NewBuilder(column.Int, nil)
		for i := range rows {
			u := column.StringValue(fmt.Sprintf("%08x-0000-0000-0000-%012x", r.Intn(9), r.Intn(9)))
			switch x := r.Intn(10); {
			case inRuns && i%3 > 0:
				u = data[len(data)-1][0]
			case x == 0:
				u = column.Null(column.String)
			case x == 1 && !asBytes:
				u.Str = u.Str[:8*r.Intn(4)]
			}
			if asBytes && u.Valid {
				kernel.ParseUUID(&ids[i], u.Str)
			}
			n := column.IntValue(r.Int63n(3))
			if chunk > 3 && r.Intn(4) == 0 {
				n.Int += math.MinInt64
			}
			texts.Set(i, u)
			numbers.Append(n)
			data = append(data, []column.Value{u, n})
		}
		a := vector.ArrayOfUUIDs(ids, texts.Null)
		if !asBytes {
			var dict *column.DictBuilder
			if r.Intn(2) == 0 {
				dict = column.NewDictBuilder(0)
			}
			b := column.NewBuilder(column.String, dict)
			for i := range rows {
				b.Append(texts.Value(i))
			}
			if a = b.Finish(); a.Layout != column.Plain {
				a.Dict = dict.Dict()
			}
		}
		tab.chunks = append(tab.chunks, []*column.Array{a, numbers.Finish()})
	}
	return tab, data
}

func TestUUIDKeysInAllForms(t *testing.T) {
	for seed, f := range feeds {
		tab, data := uuidTable(rand.New(rand.NewSource(int64(seed))), seed%3 == 2)
		u, n := []plan.Expr{tab.col("u")}, []plan.Expr{tab.col("n")}
		count := plan.Agg{Func: aggregate.Count, T: column.Int}
		numbers := plan.Agg{Func: aggregate.Count, Args: n, Distinct: true, T: column.Int}
		uuids := plan.Agg{Func: aggregate.Count, Args: u, Distinct: true, T: column.Int}
		last := plan.Agg{Func: aggregate.Max, Args: u, T: column.String}
		for _, keys := range [][]string{nil, {"u"}, {"n"}, {"n", "u"}, {"u", "u"}} {
			for _, aggs := range [][]plan.Agg{{count}, {numbers}, {uuids}, {count, numbers, uuids, last}} {
				check(t, aggregateOf(tab, keys, aggs), tab, data, f)
				checkParted(t, aggregateOf(tab, keys, aggs), tab, data, parted{feed: f, parts: 2})
			}
		}
	}
}
