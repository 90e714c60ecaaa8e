package sql

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// SetVariable is SET VARIABLE name = expression, or RESET VARIABLE name.
type SetVariable struct {
	Name  string // in lower case
	Query *Query // has one row with the value
}

// Properties implements Statement.
func (*SetVariable) Properties() Properties { return Properties{Kind: "SET", Access: NoWrites} }

func (p *parser) setVariable(reset bool) (Statement, error) {
	const usage = "SET VARIABLE name = expression, or RESET VARIABLE name"
	if p.i >= p.end || !p.isName(p.i) {
		return nil, p.expected("the name of a variable", usage)
	}
	name, value := strings.ToLower(p.value(p.i)), "NULL"
	p.i++
	if !reset {
		if !p.isOp(p.i, "=") && !p.is(p.i, "to") && p.kind(p.i) != assign || p.i+1 >= p.end {
			return nil, p.expected("= and a value", usage)
		}
		value, p.i = p.rest(p.i+1), p.end
	}
	st, err := p.parseRewritten("SELECT (" + value + ")")
	if err != nil {
		return nil, err
	}
	return p.finish(&SetVariable{name, st.(*Select).Query}, usage)
}

// variable binds GETVARIABLE(name).
func (b *binder) variable(e *ast.Call, sc *scope) (plan.Expr, error) {
	if err := b.wantArgs(e.Lo, 1, 1, e.Args, "GETVARIABLE(name)"); err != nil {
		return nil, err
	}
	name, err := b.constant(e.Args[0], sc)
	*b.varies = true
	if session, ok := b.cat.(interface{ Variables() []Arg }); ok {
		for _, v := range session.Variables() {
			if strings.EqualFold(v.Name, name.Str) {
				return &plan.Const{Value: v.Value, Kind: v.Kind}, err
			}
		}
	}
	return &plan.Const{Value: column.Null(column.Bool)}, err
}
