package sqlite

import (
	"math"
	"slices"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/foreign"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

var (
	textType  = sqltype.Type{Storage: column.String}
	intType   = sqltype.Type{Storage: column.Int}
	floatType = sqltype.Type{Storage: column.Float}
)

// attribute is a column of a table.
type attribute struct {
	name      string
	typ       sqltype.Type
	inferred  bool // the type is inferred from the values
	untyped   bool // neither its declaration nor a value shows the type
	noNumbers bool // SQLite turns them into text
}

// newAttribute returns a column with a declared type. The first cases are SQLite's rules for the
// affinity of a column.
func newAttribute(name, declared string) attribute {
	declared = strings.ToUpper(declared)
	has := func(parts ...string) bool {
		return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(declared, part) })
	}
	a := attribute{name: name, typ: textType}
	switch {
	case has("INT"):
		a.typ, a.inferred = intType, has("POINT", "INTERVAL")
	case has("CHAR", "CLOB", "TEXT"):
		a.noNumbers = true
	case has("BLOB"):
		a.typ = sqltype.Blob.Type()
	case has("REAL", "FLOA", "DOUB"), has("DECIMAL", "NUMERIC") && has(",") && !has(",0", ", 0"):
		a.typ = floatType
	case has("BOOL"):
		a.typ = sqltype.Type{Storage: column.Bool}
	case has("DATETIME", "TIMESTAMP"):
		a.typ, a.inferred = sqltype.Timestamp.Type(), true
	case declared == "DATE":
		a.typ, a.inferred = sqltype.Date.Type(), true
	case has("DECIMAL", "NUM"):
		a.typ, a.inferred = floatType, true
	default:
		a.inferred = true
	}
	return a
}

// infer sets the type by the widest storage class of the values, which is 0 if all are NULL.
func (a *attribute) infer(widest sqlite3.Datatype) {
	switch {
	case widest == 0:
		a.untyped = a.typ.Is(textType)
	case widest == sqlite3.INTEGER:
		a.typ = intType
	case widest == sqlite3.FLOAT:
		a.typ = floatType
	case widest == sqlite3.BLOB:
		a.typ = sqltype.Blob.Type()
	case widest == sqlite3.TEXT && a.typ.Storage != column.String:
		a.typ = textType
	}
}

// condition implements foreign.Scanner.Condition for what field.add makes of the values. Times are
// not pushed down, since they have any spelling.
func (a *attribute) condition(c foreign.Cond, utf8 bool) string {
	name := sqltext.DoubleQuote(a.name)
	text := func(v column.Value) string { return foreign.QuoteString(v.Str) }
	switch {
	case c.Op == foreign.IsNull && a.typ.Storage != column.String:
	case len(c.Values) == 0, a.typ.Is(intType):
		return c.SQL(name, column.Value.String)
	case a.typ.Is(floatType):
		return floatCondition(name, c)
	case !a.typ.Is(textType) || !utf8:
	case a.noNumbers: // an index can serve both parts, of which the second finds the blobs
		if sql := c.SQL(name+" COLLATE BINARY", text); sql != "" {
			return "(" + sql + " OR " + name + " >= x'')"
		}
	default: // SQLite spells some floats in another way
		if sql := c.SQL("CAST("+name+" AS TEXT) COLLATE BINARY", text); sql != "" {
			return "(" + sql + " OR typeof(" + name + ") = 'real')"
		}
	}
	return ""
}

// floatCondition returns a range that is a little wider than c, because large integers are rounded
// here, and SQLite need not read a literal to its last bit.
func floatCondition(name string, c foreign.Cond) string {
	x := c.Values[0].Float
	margin := float64(math.Abs(x)*1e-12) + 1e-300
	lo, hi := column.FormatFloat(x-margin), column.FormatFloat(x+margin)
	switch {
	case math.Abs(x) > 1e300:
	case c.Op == "=":
		return name + " BETWEEN " + lo + " AND " + hi
	case c.Op == "<", c.Op == "<=":
		return name + " < " + hi
	case c.Op == ">", c.Op == ">=":
		return name + " > " + lo
	}
	return ""
}
