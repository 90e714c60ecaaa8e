package syntax

import (
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
)

// OnCommit says what becomes of a temporary table when a transaction commits.
type OnCommit uint8

// The actions of ON COMMIT.
const (
	PreserveRows OnCommit = iota
	DeleteRows
	DropTable
)

// onCommit reads ON COMMIT, if it is there. Unless the rows stay, it moves table to the temporary
// schema, because not every session heeds TEMPORARY.
func (p *parser) onCommit(table *Ref, temporary bool) (OnCommit, error) {
	at, action := p.i, DropTable
	switch {
	case !p.acceptWords("on", "commit"), p.acceptWords("preserve", "rows"):
		return PreserveRows, nil
	case p.acceptWords("delete", "rows"):
		action = DeleteRows
	case !p.accept("drop"):
		return 0, p.expected("DROP, DELETE ROWS or PRESERVE ROWS", "")
	}
	schema, own := names.Split(table.Name)
	if schema != names.Temp && (!temporary || schema != "") {
		return 0, p.CodedErrorf(sqlstate.InvalidTableDefinition, at, "write CREATE TEMP TABLE, and name no schema",
			"ON COMMIT is only for temporary tables")
	}
	table.Name = names.Qualified(names.Temp, own)
	return action, nil
}
