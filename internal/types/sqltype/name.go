package sqltype

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/names"
)

// AllDialects stands for a Vocabulary that is not known. Its names mean the same in each dialect.
const AllDialects = OfPostgres | OfDuckDB

// respellings has the names that each Vocabulary shows in place of those of the standard dialect,
// because it has another meaning for these, or a more usual word.
var respellings = map[Vocabulary]map[string]string{
	0:           {"INET": "STRING", "CIDR": "STRING"},
	AllDialects: {"INET": "STRING", "CIDR": "STRING", "INT": "BIGINT", "FLOAT": "DOUBLE", "NUMERIC": "DOUBLE"},
	OfDuckDB: {
		"BOOL": "BOOLEAN", "INT": "BIGINT", "FLOAT": "DOUBLE", "REAL": "FLOAT", "NUMERIC": "DOUBLE",
		"STRING": "VARCHAR", "INET": "VARCHAR", "CIDR": "VARCHAR",
	},
	OfPostgres: {
		"BOOL": "BOOLEAN", "INT": "BIGINT", "FLOAT": "DOUBLE PRECISION", "NUMERIC": "DOUBLE PRECISION",
		"DECFLOAT": "NUMERIC", "STRING": "TEXT", "CHARACTER": "BPCHAR", "BLOB": "BYTEA",
	},
}

// maxDeclaredDigits is the greatest precision that SQL can give to a DECIMAL.
const maxDeclaredDigits = 65

// NameIn returns a name that means t in the dialects with a vocabulary, for CREATE TABLE and CAST.
// A type that they cannot declare gets the name of the nearest one that holds its values.
func (t Type) NameIn(v Vocabulary) string {
	return t.name(v, func(t Type) string {
		if t.IsEnum() {
			_, name := names.KindOf(t.EnumName())
			return names.Quote(name, v.quote)
		}
		name := t.Seen().scalarName(v)
		return cmp.Or(respellings[v][name], name)
	})
}

// scalarName returns the name of t before its respelling, or "" if t has parts.
func (t Type) scalarName(v Vocabulary) string {
	switch {
	case t.IsList() || t.IsMap() || t.IsStruct():
		return ""
	case t.IsUnknown():
		return anyShape
	case t.Of == column.Decimal && t.AnyScale:
		return "DECFLOAT"
	case t.Sub == Float32:
		return "REAL"
	}
	if v == OfDuckDB || v == OfPostgres {
		if name := t.sizedName(); name != "" {
			return name
		}
	}
	if t.Definition().Unit != 0 || t.IsPartitionTime() || t.IsQuotient() { // no column can be declared so
		t = t.In(NoDomain)
	}
	return cmp.Or(strings.ToUpper(t.domainName()), t.Sub.String(), t.String())
}

// sizedName returns the short spelling of a DECIMAL or a VARCHAR, and "" for other types.
func (t Type) sizedName() string {
	switch {
	case t.Domain == Varchar:
		return "VARCHAR" + strings.TrimPrefix(t.domainName(), byDomain[Varchar].Declared)
	case t.Domain == OtherNumeric && t.Length > 0:
		return fmt.Sprintf("DECIMAL(%d,0)", t.Length)
	case t.Domain == NoDomain && t.Precision > 0:
		return fmt.Sprintf("DECIMAL(%d,%d)", min(t.Precision, maxDeclaredDigits), min(t.Scale, maxDeclaredDigits))
	}
	return ""
}

// quote returns the name of a member or of an enum type, in quotes if it needs them.
func (v Vocabulary) quote(name string) string {
	isFolded := v&OfPostgres != 0 && name != strings.ToLower(name)
	if isFolded || !plainName().MatchString(name) {
		return sqltext.DoubleQuote(name)
	}
	return name
}
