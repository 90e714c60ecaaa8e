package sql

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/collate"
)

// declaredNames has PostgreSQL's names of the types that a logical type does not tell from others.
var declaredNames = map[string]string{
	"TINYINT": "tinyint", "UTINYINT": "utinyint", "USMALLINT": "usmallint", "UINTEGER": "uinteger",
	"INET": "inet", "CIDR": "cidr",
	"SMALLINT": "smallint", "INT2": "smallint", "SMALLSERIAL": "smallint",
	"INTEGER": "integer", "INT4": "integer", "SERIAL": "integer", "SERIAL4": "integer",
	"REAL": "real", "FLOAT4": "real", "JSONB": "jsonb",
	"VARCHAR": "character varying", "NVARCHAR": "character varying",
	"CHAR": "character", "CHARACTER": "character", "NCHAR": "character", "BPCHAR": "character",
	"DECIMAL": "numeric", "NUMERIC": "numeric", "DEC": "numeric",
}

// declaredName returns the collate.Declaration.Name for the type t, which the parser has just read
// from token lo on.
func (p *parser) declaredName(lo int, t collate.Type) string {
	if p.isSchema(lo, "pg_catalog") {
		lo += 2
	}
	name := declaredNames[strings.ToUpper(p.value(lo))]
	switch {
	case t.IsList() || t.Seen().Of == column.Decimal || p.is(p.i-1, "unsigned"):
		return ""
	case p.is(lo, "int") && (p.dialect.Rules().catalogTypes || p.dialect.Rules().sizedCasts): // in other dialects it is eau2's INT
		name = "integer"
	case name == "character" && p.is(lo+1, "varying"):
		name = "character varying"
	}
	var sizes []string
	for i := lo; i < p.i; i++ {
		if p.kind(i) == number {
			sizes = append(sizes, p.raw(i))
		}
	}
	if name == "numeric" && len(sizes) == 1 {
		sizes = append(sizes, "0")
	}
	if sizes == nil || name != "numeric" && !strings.HasPrefix(name, "character") {
		return name
	}
	return name + "(" + strings.Join(sizes, ",") + ")"
}
