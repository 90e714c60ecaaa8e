package syntax

import "github.com/eau2db/eau2/internal/sqlstate"

// MaterializeHint is the advice for a query that is too large.
const MaterializeHint = "store a part of the query as a table first: CREATE TABLE … AS SELECT …"

const (
	JoinHint = "to join strings, write CONCAT(a, b)"
	OrHint   = "|| joins strings: write OR, or SET dialect = 'mysql'"
)

// UnitsHint is the advice for an interval without units.
const UnitsHint = "write numbers with units: INTERVAL '7 days'"

// NeedsNumber is the format of the error for a number of rows; it takes the clause.
const NeedsNumber = "%s needs a whole number that is not negative, or a parameter"

// RowCountCodes has the SQLSTATE of that error. The distance of a frame has none of its own.
var RowCountCodes = map[string]string{"LIMIT": sqlstate.InvalidLimit, "OFFSET": sqlstate.InvalidOffset}

// AmountHint is the advice for text in the place of a number.
const AmountHint = "CAST(x AS AMOUNT) reads 9.50, $1,250.00 and 1.250,00; " +
	"in read_csv and LOAD, decimal = ',' or '.' says what 1,250 means, and nullstr = 'n/a' which text is NULL"

// ForeignFunctions says what to write instead of functions that other databases have.
var ForeignFunctions = map[string]string{
	"GLOB":                  "it stands in FROM: SELECT * FROM GLOB('*.csv')",
	"HISTOGRAM":             "write SELECT HISTOGRAM(x) FROM t",
	"JSON_EACH":             "it stands in FROM: SELECT key, value FROM t, JSON_EACH(j)",
	"JULIANDAY":             "write a - b for the days between two dates, or TO_DAYS(date)",
	"POSTGRES_SCAN":         "write ATTACH 'postgres://host/database' AS db, and then FROM db.t",
	"PRAGMA_TABLE_INFO":     "write DESCRIBE t, or FROM information_schema.columns",
	"REGEXP_SPLIT_TO_TABLE": "write UNNEST(REGEXP_SPLIT_TO_ARRAY(s, pattern))",
	"SQLITE_SCAN":           "write ATTACH 'file' AS db, and then FROM db.t",
	"SUMIF":                 "write SUM(x) FILTER (WHERE condition)",
	"SUM_IF":                "write SUM(x) FILTER (WHERE condition)",
	"TO_NUMBER":             AmountHint,
}

// MeansOr reports whether there is a || before token i in the same condition. The user may mean OR.
func (s *Tokens) MeansOr(i int) bool {
	for i--; i >= 0 && !s.Dialect.Rules().pipesMeanOr; i-- {
		switch {
		case s.isOp(i, "||"):
			return true
		case s.kind(i) == closeToken:
			i = s.mate(i)
		case s.kind(i).opens(), s.kind(i) == commaToken, s.is(i, "select", "where", "and", "or"):
			return false
		}
	}
	return false
}
