package statement

import (
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// tags are the command tags that differ from the kinds of their statements. A count follows those
// that end with a space.
var tags = map[string]string{"INSERT": "INSERT 0 ", "UPDATE": "UPDATE ", "DELETE": "DELETE ", "MERGE": "MERGE ", "COPY": "COPY ", "LOAD": "COPY ",
	newTableRows: "SELECT ", "TRUNCATE": "TRUNCATE TABLE", "SHOW": "SHOW", "EXPLAIN": "EXPLAIN",
	syntax.RollbackTo: syntax.Rollback, syntax.SetTransaction: "SET",
	"ALTER MATERIALIZED": "ALTER MATERIALIZED VIEW"}

// newTableRows is the kind of the statements that make a table of the rows of a query.
const newTableRows = "SELECT INTO"

// kindOf returns the kind of a statement for Tag.
func kindOf(st syntax.Statement) string {
	switch st := st.(type) {
	case *syntax.CreateTableAs:
		if st.NoData {
			return "CREATE TABLE AS"
		}
		return newTableRows
	case *syntax.Explain:
		return "EXPLAIN"
	case *syntax.AlterTable:
		if len(st.Parts) == 1 && st.Parts[0].Index != nil {
			return "CREATE INDEX"
		}
	}
	return st.Properties().Kind
}

// Tag returns PostgreSQL's command tag, such as "INSERT 0 5". It counts the rows that Next has
// returned so far.
func (r *Result) Tag() string {
	tag, ok := tags[r.kind]
	switch {
	case !ok && r.Columns != nil:
		tag = "SELECT "
	case !ok:
		return r.kind
	}
	if strings.HasSuffix(tag, " ") {
		tag += strconv.FormatInt(max(r.Affected, r.returned), 10)
	}
	return tag
}
