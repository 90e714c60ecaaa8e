package window

import (
	"cmp"
	"slices"

	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// breakTies sorts each group of peers among rows by plan.Window.Ties. Other rows cost nothing.
func (r *run) breakTies(rows []entry) {
	ties := make([]vector.Vec, len(r.node.Ties))
	var words []uint64
	for n := 0; len(rows) > 0 && len(ties) > 0 && r.err == nil; rows = rows[n:] {
		first := rows[0]
		for n = 1; n < len(rows) && !first.Before(rows[n]); n++ {
		}
		if n == 1 {
			continue
		}
		r.numbers = r.numbers[:0]
		for _, e := range rows[:n] {
			r.numbers = append(r.numbers, e.Row)
		}
		for k := range ties {
			r.load(&ties[k], r.node.Ties[k].Expr, r.numbers)
		}
		words = key.OrderedWords(slices.Grow(words[:0], n)[:n], &ties[0], nil)
		for i, word := range words {
			rows[i] = entry{Order: word, Row: int32(i)}
		}
		r.fail(kernel.SortFunc(rows[:n], r.ctx.Err, func(a, b entry) int {
			c := cmp.Compare(a.Order, b.Order)
			for k := 0; c == 0 && k < len(ties); k++ {
				c = ties[k].Value(int(a.Row)).Compare(ties[k].Value(int(b.Row)))
			}
			return cmp.Or(c, cmp.Compare(a.Row, b.Row))
		}))
		for i, e := range rows[:n] {
			rows[i] = entry{Order: first.Order, Partition: first.Partition, Row: r.numbers[e.Row]}
		}
	}
}
