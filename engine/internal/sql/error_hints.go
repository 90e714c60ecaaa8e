package sql

import "github.com/eau2db/eau2/internal/sqlstate"

const materializeHint = "store a part of the query as a table first: CREATE TABLE … AS SELECT …"

const (
	joinHint = "to join strings, write CONCAT(a, b)"
	orHint   = "|| joins strings: write OR, or SET dialect = 'mysql'"
)

const unitsHint = "write numbers with units: INTERVAL '7 days'"

const needsNumber = "%s needs a whole number that is not negative, or a parameter"

// rowCountCodes has the SQLSTATE of that error. The distance of a frame has none of its own.
var rowCountCodes = map[string]string{"LIMIT": sqlstate.InvalidLimit, "OFFSET": sqlstate.InvalidOffset}

const amountHint = "CAST(x AS AMOUNT) reads 9.50, $1,250.00 and 1.250,00; in read_csv and LOAD, decimal = ',' or '.' says what 1,250 means"

// foreignFunctions says what to write instead of functions that other databases have.
var foreignFunctions = map[string]string{
	"GLOB":                  "it stands in FROM: SELECT * FROM GLOB('*.csv')",
	"HISTOGRAM":             "write SELECT HISTOGRAM(x) FROM t",
	"JULIANDAY":             "write a - b for the days between two dates, or TO_DAYS(date)",
	"POSTGRES_SCAN":         "write ATTACH 'postgres://host/database' AS db, and then FROM db.t",
	"PRAGMA_TABLE_INFO":     "write DESCRIBE t, or FROM information_schema.columns",
	"REGEXP_SPLIT_TO_TABLE": "write UNNEST(REGEXP_SPLIT_TO_ARRAY(s, pattern))",
	"SQLITE_SCAN":           "write ATTACH 'file' AS db, and then FROM db.t",
	"SUMIF":                 "write SUM(x) FILTER (WHERE condition)",
	"SUM_IF":                "write SUM(x) FILTER (WHERE condition)",
	"TO_NUMBER":             amountHint,
}

// meansOr reports whether there is a || before token i in the same condition. The user may mean OR.
func (s *tokens) meansOr(i int) bool {
	for i--; i >= 0 && !s.dialect.Rules().pipesMeanOr; i-- {
		switch {
		case s.isOp(i, "||"):
			return true
		case s.kind(i) == closed:
			i = s.mate(i)
		case s.kind(i).opens(), s.kind(i) == comma, s.is(i, "select", "where", "and", "or"):
			return false
		}
	}
	return false
}
