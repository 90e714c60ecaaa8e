package conform

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// A query and a new table have no Rule. Their values are those of the session's cast, but the
// standard dialect keeps the texts that this refuses.

// checks reports whether a value that the column could store, but its type has not, is a mismatch.
// Otherwise the table decides, as for an INSERT.
func (c *Converter) checks() bool {
	if c.Into.Exists() || c.Into == readoptions.NewTable && c.isParsed() { // a new table has no widths
		return c.HasPolicy
	}
	return !c.keepsTexts()
}

// keepsTexts reports whether a query or a new table keeps a text that its type has not, as the
// tables of the standard dialect do.
func (c *Converter) keepsTexts() bool {
	isLenient := c.Dialect != "duckdb" && c.Dialect != "postgres"
	return isLenient && !c.HasPolicy && !c.Into.Exists()
}

// castFields is Convert without a rule.
func (c *Converter) castFields(texts []string) []readoptions.Converted {
	if c.to.Sub == sqltype.UUID && c.respellUUIDs(texts) {
		return c.results
	}
	if c.shiftsInstants() {
		texts = c.withYearsFirst(texts)
	}
	results := c.castTexts(texts)
	for i := 0; i < len(texts) && !c.isParsed(); i++ {
		results[i] = c.settle(texts[i], results[i])
	}
	return results
}

// respellUUIDs is a fast path for a column in upper case. It reports whether it has set the results
// of all texts.
func (c *Converter) respellUUIDs(texts []string) bool {
	c.results = c.results[:0]
	all := make([]byte, 0, len(texts)*len("00000000-0000-0000-0000-000000000000"))
	for _, s := range texts {
		id, ok := sqltype.ParseUUID(s)
		if !ok {
			return false
		}
		start := len(all)
		all = sqltype.AppendUUID(all, id[:])
		c.results = append(c.results, readoptions.Converted{Value: column.StringValue(view(all[start:]))})
	}
	return true
}

// settle returns what a column of strings gets for a text, given the result of its cast.
func (c *Converter) settle(text string, cast readoptions.Converted) readoptions.Converted {
	kept := readoptions.Converted{Value: column.StringValue(text)}
	// The query converts these later, and warns of what they lose.
	convertedLater := c.format != "" || c.hasParts() && c.Into == readoptions.Query
	isTime := c.to.Of.IsTime() || c.to.Of == column.Time
	switch {
	case c.to.Sub == sqltype.Blob:
		return settleBlob(text, cast)
	case c.to.IsAnyJSON() && !c.checks():
		return kept
	case c.keepsTexts() && cast.Misfit, !cast.Misfit && !c.to.Has(cast.Value.Str):
		if c.Into == readoptions.NewTable && isTime {
			kept.Effect = unreadableAs(c.to)
		}
		return kept
	case c.keepsTexts() && cast.Effect == readoptions.Shortened, c.to.Of.IsTime() && c.staysAsItIs(text):
		return kept
	case cast.Misfit:
		if null, ok := c.placeholder(text); ok {
			return null
		} else if !c.checks() || convertedLater && !c.HasPolicy {
			return kept
		}
	case convertedLater:
		if c.format != "" || cast.Effect == readoptions.Shortened || jsontext.Valid(text) {
			return kept
		}
	case isTime:
		return c.settleTime(text, cast)
	}
	return cast
}

// settleTime is settle for a time that the cast has taken.
func (c *Converter) settleTime(text string, cast readoptions.Converted) readoptions.Converted {
	given, isTime := times.Parse(text, 0)
	made, _ := times.Parse(cast.Value.Str, 0)
	differs := isTime && given.Sec != made.Sec
	if _, zoned, _ := times.ParseLocalTimeOfDay(text); zoned || differs && !c.to.IsInstant() {
		cast.Effect = readoptions.Shortened
	}
	return cast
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

// newCastScreen is newScreen without a rule.
func (c *Converter) newCastScreen() func(string) bool {
	switch t := c.to; {
	case c.hasParts() && (c.HasPolicy || c.Into == readoptions.NewTable):
		return passesNone
	case c.hasParts(), t.IsAnyJSON() && !c.keepsTexts():
		return jsontext.Valid
	case t.Of.IsTime():
		return func(s string) bool { return c.trustsDigits() && c.staysAsItIs(s) || c.isUsualTime(s) }
	case t.Of == column.Time:
		return c.isUsualTimeOfDay
	case t.Of == column.Interval:
		return func(s string) bool { return c.staysAsItIs(s) || t.Has(s) }
	}
	return c.newRangeScreen()
}

// staysAsItIs reports whether a time is no word, and is kept even if it is invalid.
func (c *Converter) staysAsItIs(s string) bool { return c.keepsTexts() && s != "" && s[0]-'0' <= 9 }

// trustsDigits reports whether a date that staysAsItIs needs no look. A query warns where it uses
// an invalid one.
func (c *Converter) trustsDigits() bool { return c.keepsTexts() && c.Into == readoptions.Query }

// isUsualTime is the screen of dates and timestamps. They keep their spelling, because the order of
// day and month may depend on other rows.
func (c *Converter) isUsualTime(s string) bool {
	t, ok := c.reader.Read(bytesOf(s))
	if !ok && c.shown != 0 && c.shiftsInstants() {
		if _, zoned, isTime := times.ParseLocal(s, c.shown); isTime && !zoned {
			return false
		}
	}
	if !ok {
		t, ok = times.Parse(s, 0)
	}
	switch {
	case !ok:
		return isOrderedTime(s, c.order) || times.Infinity(s) != ""
	case c.Into == readoptions.Query && c.Zone != "": // the zone is applied later
		return true
	case c.to.Of == column.Date:
		return !t.Clock || c.staysAsItIs(s)
	case c.Zone == "":
		return true
	case c.to.IsInstant():
		return times.IsUTC(c.Zone) || times.HasZone(s)
	}
	return !times.HasZone(s)
}

func (c *Converter) isUsualTimeOfDay(s string) bool {
	if times.IsPlainTimeOfDay(s) {
		return true
	}
	_, zoned, ok := times.ParseLocalTimeOfDay(s)
	if !ok {
		return c.trustsDigits() && c.staysAsItIs(s)
	}
	return !zoned || c.Zone == "" || c.Into == readoptions.Query
}
