package conform

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// read returns the values that some texts spell, for the rule. Most texts are plain numbers, or
// stand for themselves. The session's cast reads the others, and with an option such as on_mismatch
// also says which values the type has in its dialect.
func (c *Converter) read(texts []string) []readoptions.Converted {
	isListed := c.to.IsEnum() || c.hasParts() && !c.rule.Widens
	castsAll := c.HasPolicy && (c.isParsed() || isListed)
	c.results = slices.Grow(c.results[:0], len(texts))[:len(texts)]
	var rows []int
	var others []string
	for i, text := range texts {
		c.results[i] = readoptions.Converted{Value: c.plainValue(text)}
		if castsAll || !c.results[i].Value.Valid {
			rows, others = append(rows, i), append(others, text)
		}
	}
	for k, cast := range c.castTexts(others) {
		if r := &c.results[rows[k]]; !r.Value.Valid || cast.Misfit {
			*r = c.readByCast(others[k], cast)
		}
	}
	return c.results
}

// plainValue returns the value of a text that needs no cast, and else NULL.
func (c *Converter) plainValue(text string) column.Value {
	const uuidDigits = 32
	isRead := true
	switch t := &c.to; {
	case c.isParsed():
		return storedNumber(text, t.Storage)
	case t.Sub == sqltype.Blob:
		isRead = false
	case t.Sub == sqltype.UUID:
		isRead = len(text) >= uuidDigits // the cast reads no others, but a short text may stand for NULL
	case t.Of.IsTime() && strings.IndexByte(text, '-') == len("2006") && text[0]-'0' <= 9:
	case t.Of.IsTime():
		_, isRead = c.rule.timeOf(text, c.knownOrder())
		isRead = isRead || c.rule.isTimeInSomeOrder(text) || c.Zone != "" && strings.EqualFold(text, "epoch")
	case t.Of == column.Time, t.Of == column.Interval:
		_, why := c.rule.appendTimeOfDay(nil, text)
		isRead = why != Unreadable
	case t.IsNested():
		isRead = t.IsAnyJSON() && !c.HasPolicy || jsontext.Valid(text)
	}
	if !isRead {
		return column.Null(column.String)
	}
	return column.StringValue(text)
}

// storedNumber returns a plain number as a column stores it, whatever its range, or else NULL.
func storedNumber(text string, storage column.Type) column.Value {
	switch _, _, isNumber := decimal.Parse(text); {
	case !isNumber:
	case storage == column.Int:
		if n, err := strconv.ParseInt(text, 10, 64); err == nil {
			return column.IntValue(n)
		}
	case storage == column.Float:
		if x, err := strconv.ParseFloat(text, 64); err == nil && !function.Underflows(text) {
			return column.FloatValue(x)
		}
	case storage == column.String:
		return column.StringValue(text)
	}
	return column.Null(storage)
}

// readByCast returns what the rule gets for a text, given its cast.
func (c *Converter) readByCast(text string, cast readoptions.Converted) readoptions.Converted {
	switch {
	case c.to.Sub == sqltype.Blob:
		return settleBlob(text, cast)
	case c.to.Of == column.Time && !cast.Misfit:
		return c.settleTime(text, cast)
	case c.isParsed(), !cast.Misfit && cast.Effect != readoptions.Shortened:
		return cast
	}
	if null, ok := c.placeholder(text); ok && cast.Misfit {
		return null
	} else if cast.Misfit && c.HasPolicy {
		return cast
	}
	return readoptions.Converted{Value: column.StringValue(text)} // the rule says what is wrong
}

// admit applies the rule to the values of some results, which have the type from.
func (c *Converter) admit(results []readoptions.Converted, from sqltype.Type) []readoptions.Converted {
	from.Storage = c.to.Storage
	c.values.Reset(c.to.Storage, len(results))
	for i := range results {
		c.values.Set(i, results[i].Value)
	}
	stored, verdicts, err := c.rule.Admit(&c.values, from)
	if err != nil { // such as a value that is too long
		for i := range results {
			results[i].Refusal = cmp.Or(sqlstate.Of(err), sqlstate.InvalidTextRepresentation)
		}
		return results
	}
	for i := range results {
		if r := &results[i]; stored.Type == column.String && !stored.IsNull(i) {
			r.Value.Str = stored.Text(i)
		} else {
			r.Value = stored.Value(i)
		}
	}
	for _, v := range verdicts {
		switch r := &results[v.Row]; {
		case v.IsMismatch:
			*r = c.misfit()
		case v.Refusal != "":
			r.Refusal = v.Refusal
		case v.Reason == DroppedMember:
			r.Effect, r.Example = c.rule.effectOf(v.Reason), v.Value.Str
		default:
			r.Effect = c.rule.effectOf(v.Reason)
		}
	}
	return results
}

// newRuleScreen is newScreen for a Converter with a rule.
func (c *Converter) newRuleScreen() func(string) bool {
	switch t := c.to; {
	case c.rule.Widens, t.IsAnyJSON():
		return jsontext.Valid
	case t.IsNested():
		return passesNone
	case t.Of.IsTime():
		return func(s string) bool { return c.rule.keepsTime(s, c.knownOrder()) }
	case t.Of == column.Time, t.Of == column.Interval:
		return func(s string) bool {
			if times.IsPlainTimeOfDay(s) {
				return true
			}
			changed, why := c.rule.appendTimeOfDay(nil, s)
			return changed == nil && why == Kept
		}
	case t.IsPlain() && t.Length > 0 && c.rule.IsStrict:
		return func(s string) bool { return len(s) <= int(t.Length) || c.isInDomain(s) }
	case t.RoundsDigits():
		isInRange := c.newRangeScreen()
		return func(s string) bool { return c.rule.keepsDigits(s) && (isInRange == nil || isInRange(s)) }
	}
	return c.newRangeScreen()
}
