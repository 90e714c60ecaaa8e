package govalue

import (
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
	// column reads a string that is a whole value of the type root. It may cut nanoseconds. The parts
	// of a Go value keep them, since database/sql gives times in nested values as strings.
	column *function.TimeTexts
	root   *sqltype.Type
	lost   loss.Loss // counts the strings that have lost an offset or digits
}

// readPartsInZone makes w read the strings within values of a nested type as times in w.zone, which
// has the given name.
func (w *writer) readPartsInZone(to sqltype.Type, zone string) {
	if w.zone != nil && to.IsNested() && to.HasTimes() {
		texts, _ := function.NewTimeTexts(zone, 0) // the zone exists
		w.texts = &timeTexts{TimeTexts: texts}
	}
}

// SetZone makes t read strings for times, at any depth, in the zone of a session. A time.Time has
// its day there. It does nothing for the zone "".
func (t *Target) SetZone(zone string, style function.TimeStyle) error {
	if zone == "" || !t.tree.HasTimes() {
		return nil
	}
	parts, err := function.NewTimeTexts(zone, 0)
	whole, _ := function.NewTimeTexts(zone, style)
	t.writer.texts = &timeTexts{TimeTexts: parts, column: whole, root: &t.tree.Type}
	t.writer.zone = times.SessionZone(zone)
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
	texts, dropped := c.TimeTexts, false
	if to == c.root {
		texts = c.column
	}
	if to.IsNested() {
		read, dropped = texts.ReadParts(s, sqltype.NewTree(*to))
	} else {
		k, startsWithYear := to.Kind, strings.IndexByte(s, '-') == len("2006")
		if k.Of.IsTime() && k.Order == 0 && !startsWithYear {
			k.Order = times.OrdersOf(s)
		}
		read, dropped = texts.Read(s, k)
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
