package syntax

import (
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// SetVariable is SET VARIABLE name = expression, or RESET VARIABLE name.
type SetVariable struct {
	Name  string // the name in lower case
	Query *Query // has one row with the value
}

// Properties implements Statement.
func (*SetVariable) Properties() Properties { return Properties{Kind: "SET", Access: NoWrites} }

// Value returns the expression of s, or nil if its query has another form.
func (s *SetVariable) Value() ast.Expr {
	if q, ok := s.Query.Body.Body.(*ast.Select); ok && len(q.Items) == 1 {
		return q.Items[0].X
	}
	return nil
}

func (p *parser) setVariable(reset bool) (Statement, error) {
	const usage = "SET VARIABLE name = expression, or RESET VARIABLE name"
	if p.i >= p.end || !p.isName(p.i) {
		return nil, p.expected("the name of a variable", usage)
	}
	name, value := strings.ToLower(p.value(p.i)), "NULL"
	p.i++
	if !reset {
		if !p.isOp(p.i, "=") && !p.is(p.i, "to") && p.kind(p.i) != assignToken || p.i+1 >= p.end {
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
