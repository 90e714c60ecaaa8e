package sql

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// variable binds GETVARIABLE(name).
func (b *binder) variable(e *ast.Call, sc *scope) (plan.Expr, error) {
	if err := b.wantArgs(e.Lo, 1, 1, e.Args, "GETVARIABLE(name)"); err != nil {
		return nil, err
	}
	name, err := b.constant(e.Args[0], sc)
	b.varies = true
	client, isClient := b.cat.(clientCatalogue)
	variables := client.variables
	if session := b.cat.Session(); session != nil {
		variables = session.Variables()
	}
	for _, v := range variables {
		if strings.EqualFold(v.Name, name.Str) {
			if v.Kind.Of != column.Decimal && v.IsDecimal() { // a HUGEINT beyond INT
				return decimalConst(v.Value), err
			}
			return &plan.Const{Value: v.Value, Kind: v.Kind}, err
		}
	}
	if isClient { // the variable may have a value from the node
		return nil, errCannotRun
	}
	return &plan.Const{Value: column.Null(column.Bool)}, err
}
