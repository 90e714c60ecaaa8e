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
		for n = 1; n < len(rows) && !first.before(rows[n]); n++ {
		}
		if n == 1 {
			continue
		}
		r.numbers = r.numbers[:0]
		for _, e := range rows[:n] {
			r.numbers = append(r.numbers, e.row)
		}
		for k := range ties {
			r.load(&ties[k], r.node.Ties[k].Expr, r.numbers)
		}
		words = key.OrderedWords(slices.Grow(words[:0], n)[:n], &ties[0], nil)
		for i, word := range words {
			rows[i] = entry{order: word, row: int32(i)}
		}
		r.fail(kernel.SortFunc(rows[:n], r.ctx.Err, func(a, b entry) int {
			c := cmp.Compare(a.order, b.order)
			for k := 0; c == 0 && k < len(ties); k++ {
				c = ties[k].Value(int(a.row)).Compare(ties[k].Value(int(b.row)))
			}
			return cmp.Or(c, cmp.Compare(a.row, b.row))
		}))
		for i, e := range rows[:n] {
			rows[i] = entry{first.order, first.partition, r.numbers[e.row]}
		}
	}
}
