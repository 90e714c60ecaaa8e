package conform

import (
	"cmp"
	"slices"
	"strings"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/times"
)

// PassesAllLike implements readoptions.Converter. A DATE takes a time as it is only at midnight,
// and digits beyond microseconds only if they are zeros.
func (c *Converter) PassesAllLike(text []byte) bool {
	if !c.to.Of.IsTime() || !c.Into.Exists() {
		return c.to.Of.IsTime()
	}
	t, ok := c.reader.Read(text)
	mayLoseTime, mayLoseDigits := c.to.Of == column.Date && t.Clock, c.dropsNanos() && c.reader.Form.Digits > 6
	return ok && !mayLoseTime && !mayLoseDigits
}

// dropsNanos reports whether the table takes only microseconds: see newFileConformer.
func (c *Converter) dropsNanos() bool {
	return c.Zone != "" && (c.Into == readoptions.StrictTable || c.Dialect != "duckdb")
}

// knownOrder returns the order of day and month of the file, or else that of the table, or 0.
func (c *Converter) knownOrder() times.Order {
	if c.Into.Exists() && c.to.Order.Known() {
		return cmp.Or(c.shown, c.to.Order)
	}
	return c.shown
}

// lossOfTime returns the effect that an existing table has on a time, or "" if it keeps all of it.
// ok is false if s is no time in the knownOrder.
func (c *Converter) lossOfTime(s string) (effect string, ok bool) {
	t, ok := c.reader.Read(unsafe.Slice(unsafe.StringData(s), len(s)))
	ahead := int64(c.reader.Form.Ahead)
	if !ok {
		local, zoned, isTime := times.ParseLocal(s, c.knownOrder())
		if !isTime {
			return "", false
		}
		t = local
		if zoned {
			if t, ok = times.Parse(s, 0); !ok { // the cast knows no order, so the conformer reads it
				return "", local.InRange()
			}
		}
		ahead = local.Sec - t.Sec
	}
	return c.lossOf(t, ahead), true
}

// lossOf is lossOfTime for an instant whose text is some seconds ahead of UTC.
func (c *Converter) lossOf(t times.Time, ahead int64) (effect string) {
	switch {
	case c.to.Of == column.Date:
		const daySeconds = times.DayMicros / 1_000_000
		if c.Zone != "" { // the day that is written counts
			t.Sec += ahead
		}
		if t.Sec%daySeconds != 0 || t.Nano != 0 {
			return readoptions.DroppedTime
		}
	case c.Zone == "":
	case t.Nano%1e3 != 0 && c.dropsNanos():
		return readoptions.DroppedNanos
	case ahead != 0 && !c.to.IsInstant():
		return readoptions.DroppedOffset
	}
	return ""
}

// convertFormatted is Convert for times in the format of an append. As in a query, a text in
// another form is a mismatch.
func (c *Converter) convertFormatted(texts []string) []readoptions.Converted {
	parsed := c.parser.castAll(&vector.Vec{Type: column.String, Str: texts})
	utc := ""
	if format := c.parser.format; strings.Contains(format, "%z") || strings.Contains(format, "%Z") {
		utc = "Z"
	}
	iso := make([]string, len(texts))
	for i, p := range parsed {
		iso[i] = texts[i]
		if !p.Misfit {
			iso[i] = p.Value.Str + utc
		}
	}
	results := c.convert(iso)
	for i, p := range parsed {
		if p.Misfit && results[i].Value.Valid {
			results[i] = c.misfit()
		}
	}
	return results
}

// shiftsInstants reports whether the cast moves local times by the offset of the session's zone.
func (c *Converter) shiftsInstants() bool { return c.ShiftsNewTimes() && c.to.IsInstant() }

// withYearsFirst returns local times in a form that the cast reads without an order.
func (c *Converter) withYearsFirst(texts []string) []string {
	texts = slices.Clone(texts)
	for i, s := range texts {
		if t, zoned, ok := times.ParseLocal(s, c.knownOrder()); ok && !zoned && !function.IsTime(s) {
			texts[i] = string(times.Full.Append(nil, t))
		}
	}
	return texts
}

// settleTime is settle for a time that the cast has taken.
func (c *Converter) settleTime(text string, cast readoptions.Converted) readoptions.Converted {
	if c.Into.Exists() && c.to.Of.IsTime() {
		if cast.Effect, _ = c.lossOfTime(text); cast.Effect != "" {
			return cast
		}
	}
	given, isTime := times.Parse(text, 0)
	made, _ := times.Parse(cast.Value.Str, 0)
	differs := isTime && given.Sec != made.Sec
	if _, zoned, _ := times.ParseLocalTimeOfDay(text); zoned || differs && !c.to.IsInstant() {
		cast.Effect = readoptions.Shortened
	}
	return cast
}
