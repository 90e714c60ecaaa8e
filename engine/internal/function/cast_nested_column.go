package function

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// ColumnCast is NestedCast for the values that enter a column. It tells what each of them loses,
// and is for one goroutine.
type ColumnCast struct {
	caster   *caster
	from, to *sqltype.Tree
}

// PartLosses says what a ColumnCast has not kept of a value.
type PartLosses struct {
	IsLost    bool   // the value or a part has become NULL
	IsRounded bool   // a part has been rounded or cut
	IsDropped bool   // a time has lost an offset or digits: see TimeTexts.Read
	Member    string // the first one that its struct lacks, or ""; it is a part of the text
}

// NewColumnCast returns the cast of texts or nested values to a list, a struct or a map. It
// reads the parts that become times with texts, unless that is nil.
func NewColumnCast(from, to sqltype.Type, texts *TimeTexts) *ColumnCast {
	c := &ColumnCast{newCaster(NotedParts), sqltype.NewTree(from), sqltype.NewTree(to)}
	c.caster.times = texts
	return c
}

// Append appends the JSON text of the result for s, which may be null.
func (c *ColumnCast) Append(dst []byte, s string) ([]byte, PartLosses) {
	parts := c.caster
	parts.lost, parts.rounded, parts.leftOut = false, false, ""
	dst = parts.whole(dst, s, c.from, c.to)
	lost := PartLosses{IsLost: parts.lost, IsRounded: parts.rounded, Member: parts.leftOut}
	if parts.times != nil {
		lost.IsDropped, parts.times.dropped = parts.times.dropped, false
	}
	return dst, lost
}

// isRoundedPart reports whether the JSON value stored has less than the text of which it was cast.
func isRoundedPart(given, stored string, from, to *sqltype.Type) bool {
	if given == stored || stored == "null" {
		return false
	}
	switch given = strings.TrimSpace(given); {
	case to.Storage == column.Bool:
		x, isNumber := ParseFloat(given)
		return isNumber && x != 0 && x != 1
	case to.Sub == sqltype.Float32:
		x, isNumber := ParseFloat(given)
		_, fits := sqltype.ToFloat32(x)
		return isNumber && !fits
	case to.Storage == column.Int && strings.TrimSuffix(given, ".0") == stored: // the usual FLOAT
		return false
	case to.Storage == column.Int, to.Of == column.Decimal, to.RoundsDigits():
		return AreOtherNumbers(given, jsontext.Text(stored))
	case to.Storage == column.Float:
		return Underflows(given)
	case to.Of == column.Date:
		t, ok := from.Time(given)
		return ok && !t.IsMidnight()
	case to.Of == column.Time:
		return !to.Has(given) || times.HasNanos(given)
	case to.Of == column.Timestamp:
		return times.HasNanos(given) && !times.HasNanos(stored)
	}
	return to.Length > 0 && len(given) > len(jsontext.Text(stored))
}

// hasFractionDigits reports whether the text of a number is not that of a whole one.
func hasFractionDigits(s string) bool {
	if !strings.ContainsAny(s, ".eE") {
		return false
	}
	n, _, ok := decimal.Parse(s)
	return ok && n.Scale() > 0
}
