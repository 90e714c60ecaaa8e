package sql

import (
	"github.com/eau2db/eau2/engine/internal/sql/ast"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// jsonPart binds x -> path and x ->> path. The path is a string, or an index of an array.
func (b *binder) jsonPart(x plan.Expr, e *ast.Binary, sc *scope) (plan.Expr, error) {
	path, err := b.expr(e.Right, sc)
	if err != nil {
		return nil, err
	}
	op, sign := opAfter(e.Left), ""
	if e.FromEnd {
		sign = "-"
	}
	if c, ok := path.(*plan.Const); ok && c.Value.Valid && c.Type() == column.Int {
		path = &plan.Const{Value: column.StringValue("$[" + sign + c.Value.String() + "]")}
	} else if path.Type() == column.Int && (b.Dialect.Rules().StrictFunctions || b.hasTyped(e.Right)) {
		path, _ = b.apply(op, "CONCAT", &plan.Const{Value: column.StringValue("$[" + sign)}, path, &plan.Const{Value: column.StringValue("]")})
	}
	name := "JSON_EXTRACT"
	if e.Op == "->>" {
		name = "JSON_EXTRACT_STRING"
	}
	if plan.KindOf(path).IsList() {
		return b.eachPath(name, x, e.Right, sc)
	}
	return b.apply(op, name, x, b.asMemberName(path))
}

// eachPath returns the list of what a function of JSON finds in x at each of some constant paths.
func (b *binder) eachPath(name string, x plan.Expr, paths ast.Expr, sc *scope) (plan.Expr, error) {
	list, err := b.constant(paths, sc)
	if err != nil {
		return nil, err
	}
	var parts []plan.Expr
	for _, path := range jsontext.Members(list.Str) {
		part, err := b.apply(start(paths), name, x, &plan.Const{Value: column.StringValue(jsontext.Text(path))})
		if err != nil {
			return nil, err
		}
		parts = append(parts, part)
	}
	x, err = plan.ListLiteral(parts)
	return x, b.at(start(paths), err)
}
