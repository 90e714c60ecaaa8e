package sql

import (
	"encoding/json"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// jsonbOperators has the operators of jsonb, by the names of their functions.
var jsonbOperators = map[string]string{
	"JSONB_CONTAINS": "@>", "JSONB_CONTAINED": "<@", "JSONB_EXISTS": "?", "JSONB_EXISTS_ANY": "?|", "JSONB_EXISTS_ALL": "?&", "JSONB_CONCAT": "||",
}

// containment binds @> and <@ for lists, and in the dialect of PostgreSQL also for JSON.
func (b *binder) containment(e *ast.Compare, sc *scope) (plan.Expr, error) {
	whole, part := e.Left, e.Right
	if e.Op == "<@" {
		whole, part = part, whole
	}
	xs, err := b.exprs([]ast.Expr{whole, part}, sc)
	if err != nil {
		return nil, err
	}
	if b.Dialect.Rules().JsonOperators && !areArrays(xs[0], xs[1]) && !areArrays(xs[1], xs[0]) {
		return b.jsonb("@>", opAfter(e.Left), xs[0], xs[1])
	}
	return b.ofLists("LIST_HAS_ALL", &bound{whole.Place(), xs[0]}, &bound{part.Place(), xs[1]}, sc)
}

// areArrays reports whether x is a list that makes an array of the other operand, too. A list of
// nested values is JSON to a client.
func areArrays(x, other plan.Expr) bool {
	t, o := plan.TypeOf(x), plan.TypeOf(other)
	switch {
	case !t.IsList():
		return false
	case o.IsList():
		return true
	}
	return !o.IsNested() && (!t.Elem().IsNested() || t.Elem().IsUnknown())
}

// concatsJSON reports whether x is JSON, and makes || join the other operand as JSON, too.
func (b *binder) concatsJSON(x, other plan.Expr) bool {
	if !b.Dialect.Rules().JsonOperators || !plan.TypeOf(x).IsAnyJSON() {
		return false
	}
	if c, ok := other.(*plan.Const); ok && isText(c) {
		_, parameter := b.fromArgs[c]
		b.varies = b.varies || parameter
		return json.Valid([]byte(c.Value.Str))
	}
	return plan.TypeOf(other).IsAnyJSON() || plan.TypeOf(other).IsStruct() || plan.IsAlwaysNull(other)
}

// jsonb binds one of jsonbOperators, which is written at token at.
func (b *binder) jsonb(sign string, at int, l, r plan.Expr) (x plan.Expr, err error) {
	name, result := "", boolType
	switch sign {
	case "<@":
		return b.jsonb("@>", at, r, l)
	case "@>":
		name = "JSONB_CONTAINS"
	case "?":
		name = "JSONB_EXISTS"
	case "||":
		name, result = "JSONB_CONCAT", sqltype.AnyJSON.In(sqltype.JSONB)
	default:
		name = map[string]string{"?|": "JSONB_EXISTS_ANY", "?&": "JSONB_EXISTS_ALL"}[sign]
		if r, err = b.arrayLiteral(r, sqltype.ListOf(stringType)); err != nil {
			return nil, b.Wrap(at, "", err)
		}
		if !plan.KindOf(r).IsList() && !plan.IsAlwaysNull(r) {
			return nil, b.CodedErrorf(sqlstate.UndefinedFunction, at, "", "%s takes a list of names, such as ARRAY['a', 'b']", sign)
		}
	}
	args := []plan.Expr{l, r}
	for i, x := range args {
		if plan.IsAlwaysNull(x) {
			args[i] = plan.Convert(x, column.String)
		} else if x.Type() != column.String {
			return nil, b.CodedErrorf(sqlstate.UndefinedFunction, at, "",
				"there is no %s %s %s", b.typeNameOf(l), sign, b.typeNameOf(r))
		}
	}
	return plan.TypedCall(function.OfPostgres(name), result, args...), nil
}

// jsonbOperands binds one of jsonbOperators with its operands.
func (b *binder) jsonbOperands(sign string, at int, l, r ast.Expr, sc *scope) (plan.Expr, error) {
	b.wantJSONB(sign, l, r)
	xs, err := b.exprs([]ast.Expr{l, r}, sc)
	if err != nil {
		return nil, err
	}
	return b.jsonb(sign, at, xs[0], xs[1])
}

// wantJSONB gives types to the open operands of one of jsonbOperators.
func (b *binder) wantJSONB(sign string, l, r ast.Expr) {
	b.want(sqltype.AnyJSON, l)
	switch sign {
	case "?":
		b.want(stringType, r)
	case "?|", "?&":
		b.want(sqltype.ListOf(stringType), r)
	default:
		b.want(sqltype.AnyJSON, r)
	}
}
