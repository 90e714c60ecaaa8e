package conform

import (
	"cmp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// dateColumn is column for dates and timestamps. Those that a reader has admitted still need their
// zone, and their Rule if only now their order of day and month is known.
func (c *Conformer) dateColumn(
	col int, a *column.Array, s readoptions.Spelling, isAdmitted bool, found *readoptions.Findings,
) (_ *column.Array, err error) {
	if c.crossesZone(col) {
		if a, err = c.acrossZone(col, a); err != nil {
			return nil, err
		}
	}
	a.Stats.Times = withOrder(a.Stats.Times, s.Order)
	n := sqltype.NotesOf(a.Stats)
	if n == nil {
		return a, nil
	}
	// The reader of a text has said so, with a line.
	isReported := isAdmitted && !c.casts && !cmp.Or(s.Order, c.Kinds[col].Order).Known()
	order, isOpen := c.orderOf(col, n, s)
	if isOpen && !isReported {
		c.noteUnclear(col, a, n, order)
	}
	rule, from := c.ruleOf(col), textIn(order)
	isISO := n.Unit != 0 && !slices.ContainsFunc(n.Forms, times.Form.Verbatim)
	if isDone := isAdmitted && isISO && !rule.readsInZone(n); !isDone && rule.mayChange(a, from) {
		a, err = rule.admitArray(a, from, &c.losses, found)
	}
	own := c.Kinds[col].Order
	hasOtherOrder := order|n.Orders|own != own || own == 0 && n.NeedOrder > 0
	if err != nil || isOpen || !hasOtherOrder {
		return a, err
	}
	return c.inOwnOrder(col, a, order, !isReported)
}

// withOrder returns the notes on a chunk of dates with the order that the rest of its file shows.
func withOrder(n *times.Notes, order times.Order) *times.Notes {
	if n == nil || order == 0 || n.Orders&^times.ShortYears != 0 {
		return n
	}
	own := *n
	own.Orders |= order
	return &own
}

// orderOf returns the order of day and month in which a chunk with some notes is read. isOpen says
// that the new rows decide that of the column.
func (c *Conformer) orderOf(col int, n *times.Notes, s readoptions.Spelling) (order times.Order, isOpen bool) {
	to, given := c.Kinds[col], c.from.At(col).Order
	order = to.Order | n.Orders&times.ShortYears
	isOpen = to.Unclear() || to.Order == 0 && c.w.First() && given == 0
	isOpen = isOpen && !s.IsOfOneFile
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case given.Known():
		order = given
	case n.Orders.Known() && n.Orders|order != order:
		order, c.foreign[col] = n.Orders, c.foreign[col] || !isOpen
	case !n.Orders.Known() && n.NeedOrder+n.Short > 0 && to.Order.Known():
		c.guessed[col] = true
	}
	return order, isOpen
}

// noteUnclear notes a date of a chunk that needs an order which the chunk does not have.
func (c *Conformer) noteUnclear(col int, a *column.Array, n *times.Notes, order times.Order) {
	c.mu.Lock()
	defer c.mu.Unlock()
	_, isNoted := c.unclear[col]
	if order.Known() {
		c.unclear[col] = ""
	} else if !isNoted && n.NeedOrder > 0 {
		allStrings(a, func(s string) bool {
			if times.OrdersOf(s).Unclear() {
				c.unclear[col] = strings.Clone(s)
			}
			return c.unclear[col] == ""
		})
	}
}

// countUnclear counts the dates of noteUnclear, once all chunks have come.
func (c *Conformer) countUnclear() {
	for col, date := range c.unclear {
		if date != "" {
			l := c.unclearDate(col, date)
			l.AtLeast = true
			c.losses.Sum(l)
		}
	}
	clear(c.unclear)
}

func (c *Conformer) unclearDate(col int, date string) loss.Loss {
	return loss.Loss{
		Column: c.Columns[col].Name, Example: (&plan.Const{Value: column.StringValue(date)}).String(), Rows: 1,
		Effect: "the type " + typeName(c.Type(col)) + " does not know the order of day and month in",
		Advice: "they stay as they are, so write the year first; " + plan.OrderHint,
	}
}

// inOwnOrder rewrites the times that mean something else in the order of the column than in the
// given one. warns says that those which are in doubt need a warning.
func (c *Conformer) inOwnOrder(col int, a *column.Array, given times.Order, warns bool) (*column.Array, error) {
	to, text := c.Kinds[col], make([]byte, 0, 40)
	return rebuild(a, to.Type(), func(v *vector.Vec, b *column.Builder) error {
		for i := range v.Len() {
			x := v.Value(i)
			t, ok := times.Parse(x.Str, given)
			if !ok {
				orders := times.OrdersOf(x.Str)
				if t, ok = times.Parse(x.Str, orders); !ok && warns && orders != 0 {
					c.losses.Sum(c.unclearDate(col, x.Str))
				}
			}
			switch own, isRead := to.Time(x.Str); {
			case !ok, isRead && own == t:
			case t.Clock && to.Of != column.Date:
				x.Str = view(times.Full.Append(text, t))
			default:
				x.Str = view(times.Date.Append(text, t))
			}
			b.Append(x)
		}
		return nil
	})
}

// hasZone reports whether a column comes from a file, in a dialect with time zones.
func (c *Conformer) hasZone(col int) bool { return c.zone.Name != "" && !c.lacks(col) }

// hasTypedTimes reports whether the schema of a file says that a column has times.
func (c *Conformer) hasTypedTimes(col int) bool { return c.casts && c.from.At(col).Of.IsTime() }

// crossesZone reports whether these are local times for a column of instants, or the reverse.
func (c *Conformer) crossesZone(col int) bool {
	isShifted := c.hasZone(col) && !times.IsUTC(c.zone.Name)
	return isShifted && c.hasTypedTimes(col) && c.from.At(col).IsInstant() != c.Kinds[col].IsInstant()
}

// acrossZone converts such times.
func (c *Conformer) acrossZone(col int, a *column.Array) (*column.Array, error) {
	convert, x := plan.LocalTime, plan.NewColumn(0, c.Columns[col].Name, c.from[col].Type())
	if c.Kinds[col].IsInstant() {
		convert = plan.InstantOf
	}
	return c.computed(col, a, plan.TypedCall(function.Coalesce, c.Type(col), convert(x, c.zone.Name), x))
}
