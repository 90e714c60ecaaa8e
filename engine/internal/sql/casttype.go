package sql

import (
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
)

// castType is the type in a CAST.
type castType struct {
	t    column.Type
	kind column.TextKind
	date string // DATE, DATETIME or TIME; the value is a string in ISO format
	// size is the largest number of characters of CHAR(n), or 0 if there is no limit. It is s, the
	// number of digits after the point, of DECIMAL(p, s).
	size int

	unsigned bool // INT that must not be negative
	decimal  bool // FLOAT that is rounded to size digits

}

const typesHint = "the types are BOOL, INT, FLOAT and STRING"

// castTypes has the names of types in other databases.
var castTypes = map[string]castType{
	"SIGNED": {t: column.Int}, "UNSIGNED": {t: column.Int, unsigned: true},
	"TINYINT": {t: column.Int}, "SMALLINT": {t: column.Int}, "MEDIUMINT": {t: column.Int}, "HUGEINT": {t: column.Int}, "LONG": {t: column.Int},
	"INT8": {t: column.Int}, "INT4": {t: column.Int}, "INT2": {t: column.Int}, "INT64": {t: column.Int}, "INT32": {t: column.Int},
	"FLOAT4": {t: column.Float}, "FLOAT8": {t: column.Float}, "FLOAT64": {t: column.Float},
	"DECIMAL": {t: column.Float, decimal: true}, "NUMERIC": {t: column.Float, decimal: true}, "DEC": {t: column.Float, decimal: true},
	"CHAR": {t: column.String}, "CHARACTER": {t: column.String}, "NCHAR": {t: column.String}, "NVARCHAR": {t: column.String},
	"DIGITS": {t: column.String, kind: column.Digits}, "LONG_DIGITS": {t: column.String, kind: column.LongDigits},
	"JSON": {t: column.String}, "JSONB": {t: column.String}, "UUID": {t: column.String},
	"DATE": {t: column.String, kind: column.Date, date: "DATE"}, "TIME": {t: column.String, date: "TIME"}, "DATETIME": {t: column.String, kind: column.Timestamp, date: "DATETIME"},
	"TIMESTAMP": {t: column.String, kind: column.Timestamp, date: "TIMESTAMP"}, "TIMESTAMPTZ": {t: column.String, kind: column.Timestamp, date: "TIMESTAMP"},
}

// typeWords has the second words of types, which make no difference.
var typeWords = map[string]string{"SIGNED": "INTEGER", "UNSIGNED": "INTEGER", "CHARACTER": "VARYING", "CHAR": "VARYING", "DOUBLE": "PRECISION"}

// parseCastType reads the type of CAST(x AS type), x::type or a column, which starts at token lo.
// It returns the type and the token after it. It knows the types of eau2 and those of other
// databases.
func (s *source) parseCastType(lo int) (c castType, next int, err error) {
	if s.kind(lo) != word {
		return c, lo, s.errorf(lo, typesHint, "a type is missing")
	}
	next = lo + 1
	w := strings.ToUpper(s.raw(lo))
	c, ok := castTypes[w]
	if !ok {
		if c.t, err = column.ParseType(w); err != nil {
			return c, next, s.errorf(lo, typesHint, "unknown type %s", s.raw(lo))
		}
	}
	if second := typeWords[w]; second != "" && s.is(next, second) || second == "INTEGER" && s.is(next, "INT") {
		next++
	}
	if c.kind == column.Timestamp && s.kind(next) == open && s.kind(next+1) == number && s.kind(next+2) == closed {
		next += 3 // all digits of a fraction are kept
	}
	if (w == "TIMESTAMP" || w == "TIME") && s.is(next, "with", "without") && s.is(next+1, "time") && s.is(next+2, "zone") {
		next += 3 // all times are in UTC
	}
	if c.decimal {
		c.decimal = s.dialect == MySQL || s.kind(next) == open // others keep all digits without (p, s)
		if c.size, next = s.decimals(next); c.size < 0 {
			return c, next, s.errorf(next, "write DECIMAL(p, s): p digits, up to 65, and s of them after the point", "malformed %s", w)
		}
	}
	if s.kind(next) == open && s.kind(next+1) == number && s.kind(next+2) == closed {
		n, err := strconv.Atoi(s.raw(next + 1))
		if err != nil || c.t != column.String || c.date != "" || n == 0 {
			return c, next, s.errorf(next, "", "%s takes no length", w)
		}
		c.size = n
		next += 3
	}
	return c, next, nil
}

// decimals reads the (p, s) of DECIMAL at token i, which may be missing. It returns s and the next
// token. If the form is wrong, s is -1. p has no effect, because a FLOAT always has the same
// precision.
func (s *source) decimals(i int) (digits, next int) {
	if s.kind(i) != open {
		return 0, i
	}
	numbers := []int{0, 0}
	for k := range numbers {
		n, err := strconv.Atoi(s.raw(i + 1))
		if err != nil || n > 65 || s.kind(i+1) != number {
			return -1, i + 1
		}
		numbers[k] = n
		if i += 2; s.kind(i) != comma {
			break
		}
	}
	if s.kind(i) != closed || numbers[1] > numbers[0] {
		return -1, i
	}
	return numbers[1], i + 1
}
