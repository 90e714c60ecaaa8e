package load

import (
	"cmp"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/loss"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/times"
)

// Zone says how a dialect with time zones reads the times of a text file for declared columns, as
// function.ReadTimes does. The zero Zone leaves them as they are.
type Zone struct {
	Name  string
	Style function.TimeStyle
}

// readsInZone reports whether the Zone applies to a column.
func (c *conformer) readsInZone(col int) bool {
	isTextFile := c.zone.Name != "" && !c.casts
	return isTextFile && c.Kinds.At(col).Of.IsTime() && c.w.Declared(col).Given
}

// inZone returns a column for which readsInZone holds. It is a itself if no value changes.
func (c *conformer) inZone(col int, a *column.Array) (*column.Array, error) {
	to, n := c.Kinds[col], collate.NotesOf(a.Stats)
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
	from.Order = cmp.Or(c.from.At(col).Order, n.Orders, to.Order)
	return rebuild(a, to.Type(), func(v *vector.Vec, b *column.Builder) error {
		lost := loss.Loss{Column: c.Columns[col].Name}
		for i := range v.Len() {
			x := v.Value(i)
			read, dropped := texts.Read(x.Str, from)
			if dropped {
				if lost.Rows == 0 {
					lost.Example = function.Quote(x.Str)
					lost.Effect, lost.Advice = loss.OfTimeInput(x.Str)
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
