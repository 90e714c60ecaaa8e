package sql

import (
	"slices"

	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/sqlstate"
)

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

func (b *binder) unknownFunction(name string, tok int) error {
	hint := foreignFunctions[name]
	if hint == "" {
		hint = "SHOW FUNCTIONS lists them"
		if n := nearestFunction(name); n != "" {
			hint = "did you mean " + n + "?"
		}
	}
	return b.codedErrorf(sqlstate.UndefinedFunction, tok, hint, "unknown function %s", name).because(errUnknownFunction)
}

// nearestFunction returns the function that a misspelt name may mean, or "". People rarely mistype
// the first letter, and many other functions have similar ends.
func nearestFunction(name string) string {
	if name == "" {
		return ""
	}
	var names []string
	for _, f := range allFunctions() {
		isCalled := f.class != "operator" && (f.as.exists() || slices.Contains(castNames, f.name))
		for _, n := range f.names() {
			if isCalled && n[0] == name[0] {
				names = append(names, n)
			}
		}
	}
	return match.Nearest(name, names)
}
