package sql

// clause is the part of a statement in which an expression stands.
type clause uint8

const (
	noClause clause = iota
	inSelect
	inFrom
	inOn
	inWhere
	inGroupBy
	inHaving
	inQualify
	inDistinctOn
	inOrderBy
	inUnionOrder
	inLimit
	inOffset
	inWindow
	inRows
	inGroups
	inPivot
	inUnpivot
	inColumns
	inUnnest
	inValues
	inSet
	inInsert
	inMerge
	inDefault
	inMacroDefault
)

var clauseNames = [...]string{
	inSelect:       "the SELECT list",
	inFrom:         "FROM",
	inOn:           "ON",
	inWhere:        "WHERE",
	inGroupBy:      "GROUP BY",
	inHaving:       "HAVING",
	inQualify:      "QUALIFY",
	inDistinctOn:   "DISTINCT ON",
	inOrderBy:      "ORDER BY",
	inUnionOrder:   "ORDER BY of a UNION",
	inLimit:        "LIMIT",
	inOffset:       "OFFSET",
	inWindow:       "a window function",
	inRows:         "ROWS",
	inGroups:       "GROUPS",
	inPivot:        "PIVOT",
	inUnpivot:      "UNPIVOT",
	inColumns:      "COLUMNS",
	inUnnest:       "UNNEST",
	inValues:       "VALUES",
	inSet:          "SET",
	inInsert:       "INSERT",
	inMerge:        "MERGE",
	inDefault:      "DEFAULT",
	inMacroDefault: "a default",
}

// String returns what messages call the clause.
func (c clause) String() string { return clauseNames[c] }
