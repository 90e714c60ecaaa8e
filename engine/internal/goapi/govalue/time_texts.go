package govalue

import (
	"cmp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// timeTexts reads strings as the times of a session, as a cast does.
type timeTexts struct {
	*function.TimeTexts
	lost loss.Loss // counts the strings that have lost an offset or digits
}

// readPartsInZone makes w read the strings within values of a nested type as times in w.zone, which
// has the given name, and in the style of a dialect.
func (w *writer) readPartsInZone(to sqltype.Type, zone string, style function.TimeStyle) {
	if mayChange := w.zone != nil || style != 0; mayChange && to.IsNested() && to.HasTimes() {
		texts, _ := function.NewTimeTexts(cmp.Or(zone, "UTC"), style) // the zone exists
		w.texts = &timeTexts{TimeTexts: texts}
	}
}

// SetZone makes t read strings for times, at any depth, in the zone of a session. A time.Time has
// its day there. It does nothing for the zone "".
func (t *Target) SetZone(zone string, style function.TimeStyle) error {
	if zone == "" || !t.tree.HasTimes() {
		return nil
	}
	texts, err := function.NewTimeTexts(zone, style)
	t.writer.texts, t.writer.zone = &timeTexts{TimeTexts: texts}, times.SessionZone(zone)
	return err
}

// ReadTimes returns a copy of some strings for the column as SetZone reads them, or nil if all stay
// as they are. nulls may be nil.
func (t *Target) ReadTimes(texts []string, nulls []bool) (changed []string) {
	if t.writer.texts == nil {
		return nil
	}
	for i, s := range texts {
		if nulls != nil && nulls[i] {
			continue
		}
		if read := t.writer.texts.read(s, &t.tree.Type); read != s {
			if changed == nil {
				changed = slices.Clone(texts)
			}
			changed[i] = read
		}
	}
	return changed
}

// read returns s as a value of the type to.
func (c *timeTexts) read(s string, to *sqltype.Type) (read string) {
	var dropped bool
	if to.IsNested() {
		read, dropped = c.ReadParts(s, sqltype.NewTree(*to))
	} else {
		k, startsWithYear := to.Kind, strings.IndexByte(s, '-') == len("2006")
		if k.Of.IsTime() && k.Order == 0 && !startsWithYear {
			k.Order = times.OrdersOf(s)
		}
		read, dropped = c.Read(s, k)
	}
	if dropped {
		if c.lost.Rows == 0 {
			c.lost.Example = function.Quote(s)
			c.lost.Effect, c.lost.Advice = loss.OfTimeInput(s)
		}
		c.lost.Rows++
	}
	return read
}

// report is writer.report. c may be nil.
func (c *timeTexts) report(to *loss.Tally, name string) {
	if c != nil && c.lost.Rows > 0 {
		c.lost.Column = name
		to.Sum(c.lost)
		c.lost = loss.Loss{}
	}
}
