package sql

import (
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// castType is the type in a CAST.
type castType struct {
	t    collate.Type
	date string // the function that converts to a time or an interval
	// size is the largest number of characters of CHAR(n), or 0 if there is no limit. It is the p
	// of DECIMAL(p, s).
	size int

	unsigned bool // INT that must not be negative
	decimal  bool // DECIMAL, or a whole number that may be beyond INT
}

const typesHint = "the types are BOOL, INT, FLOAT and STRING"

// The types without a kind.
var (
	intType    = collate.Type{Storage: column.Int}
	floatType  = collate.Type{Storage: column.Float}
	stringType = collate.Type{Storage: column.String}
)

func kindType(of column.TextKind) collate.Type {
	return collate.NewType(column.String, collate.Kind{Of: of})
}

// castTypes has the names of types in other databases.
var castTypes = map[string]castType{
	"SIGNED": {t: intType}, "UNSIGNED": {t: intType, unsigned: true},
	"TINYINT": {t: intType}, "SMALLINT": {t: intType}, "MEDIUMINT": {t: intType}, "HUGEINT": {t: intType, decimal: true}, "LONG": {t: intType},
	"INT8": {t: intType}, "INT4": {t: intType}, "INT2": {t: intType}, "INT64": {t: intType}, "INT32": {t: intType},
	"OID": {t: intType}, "XID": {t: intType}, "BPCHAR": {t: stringType}, "NAME": {t: stringType},
	"FLOAT4": {t: floatType}, "FLOAT8": {t: floatType}, "FLOAT64": {t: floatType},
	"DECIMAL": {t: floatType, decimal: true}, "NUMERIC": {t: floatType, decimal: true}, "DEC": {t: floatType, decimal: true},
	"CHAR": {t: stringType}, "CHARACTER": {t: stringType}, "NCHAR": {t: stringType}, "NVARCHAR": {t: stringType},
	"DIGITS": {t: kindType(column.Digits)}, "LONG_DIGITS": {t: kindType(column.LongDigits)}, "UBIGINT": {t: wideType, decimal: true}, "UHUGEINT": {t: wideType, decimal: true},
	"AMOUNT": {t: kindType(column.Amount)},
	"JSON":   {t: collate.AnyJSON}, "JSONB": {t: collate.AnyJSON}, "UUID": {t: uuidType}, "INTERVAL": {t: kindType(column.Interval), date: "CAST AS INTERVAL"},
	"DATE": {t: kindType(column.Date), date: "DATE"}, "TIME": {t: kindType(column.Time), date: "TIME"}, "DATETIME": {t: kindType(column.Timestamp), date: "DATETIME"},
	"TIMESTAMP": {t: kindType(column.Timestamp), date: "TIMESTAMP"}, "TIMESTAMPTZ": {t: zonedType, date: "TIMESTAMP"},
	"BLOB": {t: blobType}, "BYTEA": {t: blobType}, "VARBINARY": {t: blobType},
}

// postgresTypes has the types that only the dialect of PostgreSQL has. Those of the catalogue are
// numbers that stand for names.
var postgresTypes = map[string]castType{
	"REGCLASS": {t: intType}, "REGTYPE": {t: intType}, "REGPROC": {t: intType}, "REGPROCEDURE": {t: intType}, "REGNAMESPACE": {t: intType}, "REGROLE": {t: intType},
	"INET": {t: stringType}, "CIDR": {t: stringType},
	"INT2VECTOR": {t: collate.ListOf(intType)}, "OIDVECTOR": {t: collate.ListOf(intType)},
}

// typeWords has the second words of types, which make no difference.
var typeWords = map[string]string{"SIGNED": "INTEGER", "UNSIGNED": "INTEGER", "CHARACTER": "VARYING", "CHAR": "VARYING", "DOUBLE": "PRECISION"}

// parseScalarType is parseCastType for a type without parts. It knows the types of eau2 and those
// of other databases.
func (s *tokens) parseScalarType(lo int) (c castType, next int, err error) {
	if s.dialect.Rules().catalogTypes && s.isSchema(lo, "pg_catalog") {
		lo += 2
	}
	if s.kind(lo) != word && (s.kind(lo) != doubleQuoted || !s.dialect.Rules().catalogTypes) {
		return c, lo, s.errorf(lo, typesHint, "a type is missing")
	}
	next = lo + 1
	w := strings.ToUpper(s.value(lo))
	c, ok := castTypes[w]
	if !ok && s.dialect.Rules().catalogTypes {
		c, ok = postgresTypes[w]
	}
	if !ok && s.dialect.Rules().sizedCasts {
		c, ok = sizedType(w)
	}
	if !ok {
		if c.t.Storage, err = column.ParseType(w); err != nil {
			return c, next, s.codedErrorf(sqlstate.UndefinedObject, lo, typesHint, "unknown type %s", s.raw(lo))
		}
	}
	if second := typeWords[w]; second != "" && s.is(next, second) || second == "INTEGER" && s.is(next, "INT") {
		next++
	}
	if s.dialect.Rules().charIsOneCharacter && next == lo+1 && (w == "CHAR" || w == "CHARACTER") {
		c.size = 1
	}
	if (c.date != "" && c.t.Of != column.Date || w == "FLOAT") && s.kind(next) == open && s.kind(next+1) == number && s.kind(next+2) == closed {
		next += 3 // all digits of a fraction are kept
	}
	if (w == "TIMESTAMP" || w == "TIME") && s.is(next, "with", "without") && s.is(next+1, "time") && s.is(next+2, "zone") {
		if w == "TIMESTAMP" && s.is(next, "with") {
			c.t = zonedType
		}
		next += 3 // all times are in UTC
	}
	if c.decimal && c.t == floatType {
		if c, next, ok = s.decimalType(next); !ok {
			return c, next, s.errorf(next, "write DECIMAL(p, s): p digits, up to 65, and s of them after the point", "malformed %s", w)
		}
	}
	if s.kind(next) == open && s.kind(next+1) == number && s.kind(next+2) == closed {
		n, err := strconv.Atoi(s.raw(next + 1))
		if err != nil || c.t.Storage != column.String || c.date != "" || n == 0 {
			return c, next, s.errorf(next, "", "%s takes no length", w)
		}
		c.size = n
		next += 3
	}
	return c, next, nil
}
