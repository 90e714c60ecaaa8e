package pgcatalog

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/pg/pgtype"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Programs that read a table in binary take its types from pg_attribute. So that has the declared
// type only if its values are sent in the same way, as those of varchar are. For the others, such
// as integer, it has the type that is sent, with a modifier from which format_type tells the
// declared one: the negated OID, or the modifier of a numeric.

// columnType is a type with its modifier.
type columnType struct {
	pgtype.Type
	modifier int32
}

// typesOf returns the type of a column for pg_attribute, and the one that was declared. name is a
// sqltype.Declaration.Name.
func typesOf(t sqltype.Type, name string) (sent, declared columnType) {
	oid, modifier := pgtype.Of(t)
	sent.Type, _ = pgtype.ByOID(oid)
	sent.modifier = modifier
	name, sizes, _ := strings.Cut(t.Base().AsDeclared(name).DeclaredName(), "(")
	named, ok := pgtype.ByName(name)
	if !ok || named.OID == oid {
		return sent, sent
	}
	declared = columnType{named, -1}
	var size, scale int32
	switch n, _ := fmt.Sscanf(sizes, "%d,%d", &size, &scale); n {
	case 1:
		declared.modifier = size + 4
	case 2:
		declared.modifier = size<<16 + scale + 4
	}
	switch {
	case named.Category == 'S':
		return declared, declared
	case declared.modifier > 0:
		sent.modifier = declared.modifier
	default:
		sent.modifier = -int32(named.OID)
	}
	return sent, declared
}

// sentStrictly returns the type of a column for pg_attribute in a strict session, which gets most
// declared types. For the others it is usual.
func sentStrictly(t sqltype.Type, name string, usual columnType) columnType {
	if oid, modifier, ok := pgtype.Declared(t.AsDeclared(name)); ok {
		usual.Type, _ = pgtype.ByOID(oid)
		usual.modifier = modifier
	}
	return usual
}

// formatType returns the name of a type with a modifier.
func formatType(oid pgtype.OID, modifier int64) string {
	t, known := pgtype.ByOID(oid)
	size := modifier - 4
	switch elem := cmp.Or(t.Elem, t.OID); {
	case !known:
		return choose(oid == 0, "-", "???")
	case modifier < -1:
		if declared, ok := pgtype.ByOID(pgtype.OID(-modifier)); ok {
			return declared.SQLName
		}
	case size < 0:
	case elem == pgtype.Numeric:
		return strings.Replace(t.SQLName, "numeric", numericName(size), 1)
	case oid == pgtype.Varchar || oid == pgtype.Bpchar:
		return fmt.Sprintf("%s(%d)", t.SQLName, size)
	case size >= 1<<16 && (oid == pgtype.Int8 || oid == pgtype.Text):
		return numericName(size)
	}
	return t.SQLName
}

func numericName(size int64) string { return fmt.Sprintf("numeric(%d,%d)", size>>16, size&0xffff) }

var stringLiteral = match.Regexp(`^'([^']|'')*'$`)

// withType returns a default as a strict session sees it. Clients know a string by its cast.
func (a *attribute) withType(text string) string {
	if !a.c.Strict || !stringLiteral().MatchString(text) {
		return text
	}
	switch oid := number(valueOf(a.get("atttypid"), column.Null(column.Int))); {
	case oid >= firstOID:
		return text + "::" + a.c.nameOf("regtype", oid)
	case pgtype.OID(oid) == pgtype.Bpchar: // character would mean one of them
		return text + "::bpchar"
	default:
		return text + "::" + formatType(pgtype.OID(oid), -1)
	}
}
