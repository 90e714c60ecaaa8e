package sql

import (
	"fmt"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/jsontext"
)

// jsonPart binds x -> path and x ->> path. The path is a string, or an index of an array.
func (b *binder) jsonPart(x plan.Expr, e *ast.Binary, sc *scope) (plan.Expr, error) {
	path, err := b.expr(e.Right, sc)
	if err != nil {
		return nil, err
	}
	op, sign := opAfter(e.Left), ""
	if b.isOp(op+1, "-") {
		sign = "-"
	}
	if c, ok := path.(*plan.Const); ok && c.Value.Valid && c.Type() == column.Int {
		path = &plan.Const{Value: column.StringValue("$[" + sign + c.Value.String() + "]")}
	}
	name := "JSON_EXTRACT"
	if b.isOp(op, "->>") {
		name = "JSON_EXTRACT_STRING"
	}
	return b.apply(op, name, x, path)
}

// memberHint returns the hint for column.member, or column.*.
func memberHint(column, member string) string {
	x := Name(column)
	if member == "*" {
		return fmt.Sprintf("%s is a column: JSON_KEYS(%s) lists the members of its JSON, and %[2]s->>'name' is one of them", column, x)
	}
	if strings.HasPrefix(member, "$") { // it would be a path
		member = string(jsontext.AppendString([]byte("$."), member))
	}
	return fmt.Sprintf("%s is a column, and upper and lower case matter in its JSON: write %s->>%s", column, x, QuoteString(member))
}
