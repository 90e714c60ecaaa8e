package syntax

import (
	"strings"

	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Dialect decides what quotes, backslashes and some operators and functions mean. Code asks
// for one of its [Rules], and never which dialect it is.
type Dialect uint8

const (
	// Standard is the dialect of DuckDB and PostgreSQL: "x" is a name, a backslash stands for itself,
	// || joins strings, and ^ is a power.
	Standard Dialect = iota
	// MySQL takes "x" as a string if no column has that name, a backslash as the start of an escape,
	// || as OR, and ^ as the exclusive or of bits.
	MySQL
	// Postgres is written as Standard is, and means what PostgreSQL means: 7 / 2 is 3, NULLs sort
	// last, and a cast that fails is an error.
	Postgres
	// DuckDB is written as Standard is, and means what DuckDB means: NULLs sort last in both
	// directions, GREATEST skips them, and a cast that fails is an error.
	DuckDB
	// DuckDBNullsFirst is DuckDB after SET default_null_order = 'nulls_first'.
	DuckDBNullsFirst

	NumDialects = iota // the number of dialects
)

// Rules returns what is special about the dialect. The caller must not change them.
func (d Dialect) Rules() *Rules { return &dialects[d] }

// Vocabulary returns the further names of types that the dialect has.
func (d Dialect) Vocabulary() sqltype.Vocabulary { return d.Rules().typeNames }

// Dialects returns all dialects.
func Dialects() []Dialect {
	all := make([]Dialect, len(dialects))
	for i := range all {
		all[i] = Dialect(i)
	}
	return all
}

// dialectNames returns the names of all dialects.
func dialectNames() []string {
	names := make([]string, len(dialects))
	for d := range dialects {
		names[d] = dialects[d].name
	}
	return names
}

// String returns the name of the dialect, as in SET dialect = 'mysql'.
func (d Dialect) String() string { return dialects[d].name }

// ParseDialect returns the dialect with a name, in upper or lower case.
func ParseDialect(name string) (d Dialect, ok bool) {
	for i := range dialects {
		if strings.EqualFold(dialects[i].name, name) {
			return Dialect(i), true
		}
	}
	return Standard, false
}
