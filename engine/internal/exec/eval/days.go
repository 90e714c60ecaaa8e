package eval

import (
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/times"
)

// Dates repeat. So an expression over one formatted date is evaluated as one over a dictionary that
// has all days of its scale: once for each day. A format that ends with the hour gets the same for
// hours.

// perDay is an expression over a formatted date, for all workers.
type perDay struct {
	program *Program // over column 0
	dict    func() *column.Dict
}

// dayNode evaluates an perDay, once there were enough rows to pay for the dictionary.
type dayNode struct {
	*perDay
	scale                *times.Scale
	numbers, rows, byDay node
	seen, least          int64 // rows so far, and how many pay for the dictionary
	codes                vector.Vec
	cols                 [1]*vector.Vec
	batch                vector.Batch
}

// byDay returns the node of e, which depends only on date.
func (c compiler) byDay(e, date plan.Expr) node {
	numbers, scale := plan.NumbersOf(date)
	c.p.mu.Lock()
	d := c.p.days[e]
	if d == nil {
		over := plan.OverDate(e, date, &plan.Column{Name: date.String(), T: column.String})
		d = &perDay{Prepare(over), sync.OnceValue(func() *column.Dict { return allDays(scale) })}
		if c.p.days == nil {
			c.p.days = map[plan.Expr]*perDay{}
		}
		c.p.days[e] = d
	}
	c.p.mu.Unlock()
	least := 4 * (scale.Last() - scale.First())
	if plan.FormatsTimes(e) { // each row costs about what an entry of the dictionary does
		least /= 32
	}
	plain := compiler{p: c.p, plain: true}
	return &dayNode{perDay: d, scale: scale, least: least, numbers: c.compile(numbers), rows: plain.op(e), byDay: d.program.compile(d.program.e)}
}

func allDays(s *times.Scale) *column.Dict {
	var w times.Writer
	all := vector.Make(column.String, int(s.Last()-s.First()+1))
	for i := range all.Str {
		all.SetTail(i, s.AppendText(all.Tail(), &w, s.First()+int64(i), 0))
	}
	return column.NewDict(all.Str)
}

func (n *dayNode) eval(b *vector.Batch) (*vector.Vec, error) {
	first, span := n.scale.First(), n.scale.Last()-n.scale.First()
	if n.seen += int64(b.Len()); n.seen <= n.least {
		return n.rows.eval(b)
	}
	v, err := n.numbers.eval(b)
	if err != nil {
		return nil, err
	}
	n.codes.SetDict(n.dict(), len(v.Int))
	n.codes.AddNulls(v.Null)
	for i, day := range v.Int {
		code := uint64(day - first)
		if code > uint64(span) { // NULL
			code = 0
		}
		n.codes.Code[i] = uint32(code)
	}
	n.cols[0] = &n.codes
	n.batch.SetCols(len(v.Int), n.cols[:])
	n.batch.Like(b)
	return n.byDay.eval(&n.batch)
}
