package pgwire

import (
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"
)

// typeInfo has the columns that asyncpg reads of some types and their elements, the elements first.
const typeInfo = `SELECT oid, 'pg_catalog' AS ns, typname AS name, typtype AS kind, NULL::oid AS basetype, typelem AS elemtype,
	typdelim AS elemdelim, NULL::oid AS range_subtype, NULL::text AS attrtypoids, NULL::text AS attrnames, (typelem = 0)::int AS depth,
	NULL::text AS basetype_name, typelem::regtype::text AS elemtype_name, NULL::text AS range_subtype_name
	FROM pg_catalog.pg_type WHERE oid = ANY($1) OR typarray = ANY($1) ORDER BY depth DESC`

// replaceTypeInfo replaces the query by which asyncpg learns of a type such as int8[]. Its arrays
// of OIDs would be of that type, too, and asyncpg would ask without end.
func replaceTypeInfo(m *pgproto3.Parse) {
	const oidArray = 1028
	if strings.HasPrefix(strings.TrimSpace(m.Query), "WITH RECURSIVE typeinfo_tree(") {
		m.Query, m.ParameterOIDs = typeInfo, []uint32{oidArray}
	}
}
