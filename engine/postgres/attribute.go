package postgres

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/foreign"
	"github.com/eau2db/eau2/engine/internal/pg/pgtype"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// attribute is a column of a table.
type attribute struct {
	name          string
	typ           sqltype.Type
	stored        pgtype.OID
	sent          pgtype.Type // what the server is asked for
	unit          times.Unit  // set for a date or timestamp
	deterministic bool        // the collation finds strings equal only if their bytes are
}

// newAttribute returns a column whose type has an OID and a modifier.
func newAttribute(name string, oid pgtype.OID, modifier int, isArray bool) attribute {
	text, _ := pgtype.ByOID(pgtype.Text)
	a := attribute{name: name, stored: oid}
	a.sent, _ = pgtype.ByOID(oid)
	switch {
	case oid == pgtype.Numeric:
		if a.typ = numericType(modifier); a.typ.Storage == column.String {
			a.sent = text
		}
		return a
	case oid == pgtype.Date:
		a.unit = times.Day
	case oid == pgtype.Timestamp, oid == pgtype.Timestamptz:
		a.unit = times.Micro
	case isArray && isText(a.sent.Elem):
		a.sent, _ = pgtype.ByOID(text.Array)
	case isText(oid):
		a.sent = text
	}
	a.typ, _ = pgtype.Engine(a.sent.OID)
	return a
}

// isText reports whether the engine has nothing better for a type than its text.
func isText(oid pgtype.OID) bool {
	t, _ := pgtype.Engine(oid)
	return t.IsOnly(column.String)
}

// numericType returns the type for a numeric. Its modifier, less 4, has the precision in the upper
// half, and the scale in the lower, where a negative one looks large.
func numericType(modifier int) sqltype.Type {
	precision, scale := (modifier-4)>>16, (modifier-4)&0xffff
	if modifier < 4 || scale > precision || precision > decimal.MaxDigits {
		return sqltype.Numeric.Stored()
	}
	return sqltype.Decimal(precision, scale).Stored()
}

// sql returns the expression that is read. The cast costs nothing if the type is the same, and
// guards against an ALTER TABLE since the table was described.
func (a *attribute) sql() string {
	name := sqltext.DoubleQuote(a.name)
	switch a.stored {
	case inet:
		return "pg_catalog.abbrev(" + name + ")"
	case inetArray:
		name += "::text"
	}
	return name + "::" + a.sent.Name
}

// A cast of an inet to text adds a mask, which its usual text lacks.
const inet, inetArray pgtype.OID = 869, 1041

// condition implements foreign.Scanner.Condition. It is not exact for types of which some values
// become NULL here, such as NaN, and IS NULL is then not pushed at all.
func (a *attribute) condition(c foreign.Cond, utf8 bool) (sql string, exact bool) {
	operand, literal := a.sql(), func(column.Value) string { return "" }
	switch oid := a.sent.OID; {
	case c.Typed && a.unit != 0:
		literal = a.timeLiteral
	case c.Typed:
		return wideCondition(sqltext.DoubleQuote(a.name), c, a.typ.AnyScale), false
	case oid == pgtype.Bool, oid == pgtype.Int2, oid == pgtype.Int4, oid == pgtype.Int8:
		literal, exact = column.Value.String, true
	case oid == pgtype.Float8, oid == pgtype.Numeric: // a numeric has at most 15 digits here
		literal = func(v column.Value) string { return strconv.FormatFloat(v.Float, 'g', -1, 64) }
	case oid == pgtype.UUID:
		literal, exact = uuidLiteral, true
	case oid == pgtype.Text && !a.typ.StoresDigits():
		if c.Orders() || !a.deterministic { // otherwise an index may help
			operand += ` COLLATE "C"`
		}
		exact = true
		literal = func(v column.Value) string {
			if !utf8 && (c.Orders() || strings.ContainsFunc(v.Str, func(r rune) bool { return r > '~' })) {
				return ""
			}
			return quoteString(v.Str)
		}
	}
	if c.Op == foreign.IsNull && !exact {
		return "", false
	}
	return c.SQL(operand, literal), exact
}

// wideCondition returns a condition on a numeric of more than 15 digits. If it may have more than
// 38, a value that is rounded here must pass, too.
func wideCondition(name string, c foreign.Cond, rounded bool) string {
	switch {
	case c.Op == foreign.IsNull:
		return ""
	case !rounded, !slices.Contains([]string{"=", "<=", ">=", "IN"}, c.Op):
		return c.SQL(name, column.Value.String)
	case c.Op == "=": // an index can serve a range
		return fmt.Sprintf("%s BETWEEN %s - %s AND %[2]s + %[3]s", name, c.Values[0].Str, "1e-30 * (1 + abs("+c.Values[0].Str+" * 1.0))")
	}
	return "(" + c.SQL(name, column.Value.String) + " OR length(" + name + "::text) > 38)"
}

func (a *attribute) timeLiteral(v column.Value) string {
	switch {
	case strings.HasPrefix(v.Str, "0000"): // PostgreSQL calls that year 1 BC
		return ""
	case a.sent.OID == pgtype.Timestamptz && times.Infinity(v.Str) == "":
		return quoteString(v.Str + "+00")
	}
	return quoteString(v.Str)
}

func uuidLiteral(v column.Value) string {
	if !sqltype.IsUsualUUID(v.Str) {
		return ""
	}
	return quoteString(v.Str)
}

// quoteString is foreign.QuoteString for any value of standard_conforming_strings.
func quoteString(s string) string {
	if s = foreign.QuoteString(s); strings.Contains(s, `\`) {
		return "E" + strings.ReplaceAll(s, `\`, `\\`)
	}
	return s
}
