package sql

import (
	"github.com/eau2db/eau2/engine/internal/pg/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// ParserOf returns the parser of a dialect.
func ParserOf(d syntax.Dialect) syntax.Parser {
	return syntax.Parser{Dialect: d, Functions: functionsOf{d}}
}

// Parse parses one statement of the standard dialect.
func Parse(text string) (syntax.Statement, error) { return ParserOf(syntax.Standard).Parse(text) }

// functionsOf implements syntax.FunctionSet.
type functionsOf struct{ dialect syntax.Dialect }

func (f functionsOf) Synonym(name string) string {
	if same := callsOf(f.dialect)[name].same; same != "" && !isOwn(name) {
		return same
	}
	return ""
}

func (f functionsOf) IsAggregate(c *ast.Call) bool { return lookupIn(f.dialect, c).aggregate != nil }

func (f functionsOf) IsTable(name string) bool {
	return pgcatalog.IsTableList(name) && catalogView(f.dialect, name) == ""
}

func (functionsOf) IsFreeForMacro(name string) bool { return isFreeForMacro(name) }

func (functionsOf) CheckTimeFormat(format string) error {
	_, err := parsesAs("", format)
	return err
}
