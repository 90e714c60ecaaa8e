package function

import (
	"encoding/hex"
	"math"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// PartRules say which kernels of scalars convert the parts of a nested value. With any of them, a
// FLOAT is rounded to an even integer, and a text holds the JSON that it becomes. Nodes send them.
type PartRules int64

// The rules.
const (
	DuckDBParts   PartRules = 1 << iota // RoundedInt, GroupedNumber, UnescapeBytes and SignedParts
	PostgresParts                       // FromText, ToText and ToBytea
	// CheckedParts loses a part that these reject, or that is outside the range of its type.
	// Otherwise such a part is converted as it is without rules.
	CheckedParts
	// QuotientParts rounds the halves of FLOATs away from zero, as they stand for decimals.
	QuotientParts
	// NotedParts reports the rows in which a part is rounded or cut. It changes no value.
	NotedParts
)

// CastParts has the overloads of NestedCast and BareCast, with PartRules as a last argument. Its
// types may have the domains of integers, enums and texts with a length.
var CastParts = since(9, partial(strict("CAST PARTS",
	withPartRules(nestedCastWith), withPartRules(bareCastWith))))

func withPartRules(overload func(PartRules) Overload) Overload {
	o := overload(0)
	o.Args = append(o.Args, column.Int)
	o.Prepare = func() Kernel {
		var kernel Kernel
		return func(args []*vector.Vec, out *vector.Vec) error {
			if out.Len() == 0 {
				return nil
			}
			if kernel == nil {
				kernel = overload(PartRules(args[len(args)-1].Int[0])).Prepare()
			}
			return kernel(args, out)
		}
	}
	return o
}

func (r PartRules) has(rule PartRules) bool { return r&rule != 0 }

// leaf appends the text of a scalar as a CAST converts it.
func (c *caster) leaf(dst []byte, s string, from, to *sqltype.Type) []byte {
	start := len(dst)
	if c.times != nil && (to.Of.IsTime() || to.Of == column.Time) {
		if read, changed := c.times.read(c.scratch[:0], s, &to.Kind); changed {
			s = c.keep(read)
		}
	}
	dst = c.leafByRules(dst, s, from, to)
	if c.notes && !c.rounded {
		c.rounded = isRoundedPart(s, stringOf(dst[start:]), from, to)
	}
	return dst
}

func (c *caster) leafByRules(dst []byte, s string, from, to *sqltype.Type) []byte {
	if c.rules == 0 {
		return c.usualLeaf(dst, s, from, to)
	}
	checks := c.rules.has(CheckedParts)
	if usual, ok := c.usualText(s, from, to); ok {
		s = usual
	} else if checks && !from.IsNested() { // JSON has its own spellings, as in a cast of a scalar
		return c.lose(dst)
	}
	if to.Length > 0 && to.IsOnly(column.String) {
		s = take(s, int64(to.Length))
	}
	before := len(dst)
	dst = c.usualLeaf(dst, s, from, to)
	if checks && !c.isInRange(stringOf(dst[before:]), to) {
		return c.lose(dst[:before])
	}
	return dst
}

// usualText returns the text from which usualLeaf makes the value that the rules ask for. The next
// call may overwrite it.
func (c *caster) usualText(s string, from, to *sqltype.Type) (_ string, ok bool) {
	isDuckDB := c.rules.has(DuckDBParts)
	switch {
	case from.Storage == column.Float && from.Of != column.Decimal:
		return c.floatText(s, to), true
	case from.Storage != column.String:
		return s, to.Of != column.Interval
	case from.Sub == sqltype.Blob && to.Sub == sqltype.UUID && isDuckDB:
		return c.keep(hex.AppendEncode(c.scratch[:0], []byte(sqltype.BlobOfText(s)))), true
	case from.Sub == sqltype.UUID && to.Sub == sqltype.Blob && isDuckDB:
		id, ok := sqltype.ParseUUID(s)
		return c.keep(append(c.scratch[:0], id[:]...)), ok
	case from.Is(sqltype.Timestamp.Type()) && to.IsOnly(column.String) && !isDuckDB:
		if text, ok := appendTimeAs(c.scratch[:0], s, from.Kind, column.Timestamp); ok {
			return withoutFinalZeros(c.keep(text)), true
		}
	case from.Sub == sqltype.Blob, from.Of != column.NoKind && !from.IsNested():
	case to.Sub == sqltype.Blob:
		return c.blobText(s, from)
	case isDuckDB && (to.IsHuge() || to.Of == column.LongDigits):
		return WithoutUnderscores(s), true
	case to.Storage != column.String:
		return c.numberText(s, to)
	case to.Of == column.Interval && isDuckDB:
		return c.keep(AppendSignedParts(c.scratch[:0], s)), true
	case to.Of.IsTime() && strings.EqualFold(s, "epoch"):
		return EpochText, true
	}
	return s, true
}

// keep returns text, whose memory serves the next part, too.
func (c *caster) keep(text []byte) string {
	c.scratch = text
	return stringOf(text)
}

// floatText is usualText for a floating-point number.
func (c *caster) floatText(s string, to *sqltype.Type) string {
	switch {
	case to.Storage == column.Int || to.Domain == sqltype.UHugeInt:
		limit := float64(1 << 63)
		if to.IsHuge() { // a wide integer takes the shortest digits of a large FLOAT
			limit = 1 << 53
		}
		if x, ok := ParseFloat(s); ok && math.Abs(x) < limit {
			if c.rules.has(QuotientParts) {
				x = math.Round(x)
			}
			return c.keep(strconv.AppendInt(c.scratch[:0], int64(math.RoundToEven(x)), 10))
		}
	case c.rules.has(PostgresParts) && to.IsOnly(column.String):
		if x, ok := ParseFloat(s); ok {
			text, _ := floatToText(c.scratch[:0], x, -1)
			return c.keep(text)
		}
	}
	return s
}

// numberText is usualText for a text that becomes a number or a BOOL.
func (c *caster) numberText(s string, to *sqltype.Type) (_ string, ok bool) {
	switch isDuckDB := c.rules.has(DuckDBParts); {
	case to.Storage == column.Bool:
		b, ok := readBool(s)
		return strconv.FormatBool(b), ok
	case to.IsHuge():
		return s, true
	case to.Storage == column.Int && isDuckDB:
		n, ok := roundedInt(s)
		return c.keep(strconv.AppendInt(c.scratch[:0], n, 10)), ok
	case to.Storage == column.Int:
		_, ok = readInt(s)
	case isDuckDB:
		return groupedDigits(s)
	default:
		_, ok = readFloat(s)
	}
	return s, ok
}

// blobText is usualText for a text that becomes a BLOB. In JSON, a sqltype.BlobText stays one.
func (c *caster) blobText(s string, from *sqltype.Type) (bytes string, ok bool) {
	switch {
	case from.IsNested() && sqltype.BlobOfText(s) != s:
		return s, true
	case c.rules.has(DuckDBParts):
		text, err := unescapeBytes(c.scratch[:0], s)
		bytes, ok = c.keep(text), err == nil
	default:
		bytes, ok = readBytea(s)
	}
	if from.IsNested() {
		return sqltype.BlobText(bytes), ok
	}
	return bytes, ok
}

// isInRange reports whether a result of usualLeaf is within the Range of its type.
func (c *caster) isInRange(s string, t *sqltype.Type) bool {
	if t.Domain == sqltype.NoDomain && t.Of != column.Decimal {
		return true
	}
	if n, ok := parseWhole(s); ok && t.Storage == column.Int {
		return t.Holds(n)
	}
	limits, known := c.ranges[t]
	if !known {
		if least, greatest := t.Range(); least != "" {
			limits = make([]decimal.Number, 2)
			limits[0], _, _ = decimal.Parse(least)
			limits[1], _, _ = decimal.Parse(greatest)
		}
		c.ranges[t] = limits
	}
	n, _, ok := decimal.Parse(jsontext.Text(s))
	if !ok || limits == nil {
		return true
	}
	return n.Cmp(limits[0]) >= 0 && n.Cmp(limits[1]) <= 0
}

// asJSON is value for a part of the type JSON.
func (c *caster) asJSON(dst []byte, s string, from *sqltype.Tree) []byte {
	if !c.readsJSON(from) {
		return append(dst, s...)
	}
	switch text := jsontext.Text(s); {
	case jsontext.Valid(text):
		s = strings.TrimSpace(text)
	case c.rules.has(CheckedParts):
		return c.lose(dst)
	}
	return append(dst, s...)
}

// readsJSON reports whether a part of the type t is a text that holds JSON.
func (c *caster) readsJSON(t *sqltype.Tree) bool {
	return c.rules != 0 && t.IsOnly(column.String) && !t.IsEnum()
}

// keepsQuotes reports whether a part has the type JSON, and becomes its text.
func (c *caster) keepsQuotes(from, to *sqltype.Tree) bool {
	isJSON := c.rules != 0 && from != sqltype.AnyTree && from.IsAnyJSON()
	return isJSON && to.IsOnly(column.String) && !to.IsEnum()
}
