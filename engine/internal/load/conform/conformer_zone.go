package conform

import (
	"cmp"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// Zone says how a dialect with time zones reads the times of a file for a table, as a cast
// does. The zero Zone leaves them as they are.
type Zone struct {
	Name  string
	Style function.TimeStyle
}

// hasZone reports whether a column comes from a file, in a dialect with time zones.
func (c *Conformer) hasZone(col int) bool { return c.zone.Name != "" && c.isFromFile(col) }

// readsPartsInZone reports whether the Zone applies within the nested values of a column.
func (c *Conformer) readsPartsInZone(col int, from sqltype.Type) bool {
	return c.hasZone(col) && from.IsPlain() && c.Type(col).HasTimes()
}

// readsInZone reports whether the Zone applies to a column.
func (c *Conformer) readsInZone(col int) bool {
	if !c.hasZone(col) || !c.Kinds.At(col).Of.IsTime() {
		return false
	}
	return !c.hasTypedTimes(col) || !times.IsUTC(c.zone.Name) && c.from.At(col).IsInstant() != c.Kinds[col].IsInstant()
}

// hasTypedTimes reports whether the schema of a file says that a column has times.
func (c *Conformer) hasTypedTimes(col int) bool { return c.casts && c.from.At(col).Of.IsTime() }

// acrossZone is inZone for these: local times become instants, or the reverse.
func (c *Conformer) acrossZone(col int, a *column.Array) (*column.Array, error) {
	convert, x := plan.LocalTime, plan.NewColumn(0, c.Columns[col].Name, c.from[col].Type())
	if c.Kinds[col].IsInstant() {
		convert = plan.InstantOf
	}
	ev := eval.New(plan.TypedCall(function.Coalesce, c.Type(col), convert(x, c.zone.Name), x))
	return rebuild(a, c.Type(col), func(v *vector.Vec, to *column.Builder) error {
		out, err := ev.Eval(vector.NewBatch(v.Len(), []*vector.Vec{v}))
		if err == nil {
			out.AppendTo(to, 0, out.Len())
		}
		return err
	})
}

// inZone returns a column for which readsInZone holds. It is a itself if no value changes.
func (c *Conformer) inZone(col int, a *column.Array) (*column.Array, error) {
	if c.hasTypedTimes(col) {
		return c.acrossZone(col, a)
	}
	to, n := c.Kinds[col], sqltype.NotesOf(a.Stats)
	texts, err := function.NewTimeTexts(c.zone.Name, c.zone.Style)
	if err != nil || n == nil {
		return a, err
	}
	if !n.Clock && !to.IsInstant() {
		return a, nil
	}
	if s := times.ScaleOf([]*times.Notes{n}); s != nil && texts.ReadsAsIs(s, to) {
		return a, nil
	}
	from := to
	if n.Orders.Known() || n.Orders.Unclear() {
		from.Order = n.Orders
	}
	from.Order = cmp.Or(c.from.At(col).Order, from.Order|n.Orders)
	return rebuild(a, to.Type(), func(v *vector.Vec, b *column.Builder) error {
		lost := loss.Loss{Column: c.Columns[col].Name}
		for i := range v.Len() {
			x := v.Value(i)
			read, dropped := texts.Read(x.Str, from)
			if dropped {
				if lost.Rows == 0 {
					lost.Example = function.Quote(x.Str)
					lost.Effect, lost.Advice = loss.OffsetIgnored, loss.OffsetAdvice
					if c.zone.Style&(function.CutNanos|function.RoundNanos) != 0 {
						lost.Effect, lost.Advice = loss.OfTimeInput(x.Str)
					}
				}
				lost.Rows++
			}
			x.Str = read
			b.Append(x)
		}
		if lost.Rows > 0 {
			c.losses.Sum(lost)
		}
		return nil
	})
}
