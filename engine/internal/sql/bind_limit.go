package sql

import (
	"strconv"

	"github.com/eau2db/eau2/engine/internal/sql/ast"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

const needsNumber = "%s needs a whole number that is not negative, or a parameter"

// limit returns n with LIMIT and OFFSET. outer is the enclosing scope of a subquery, or nil.
func (b *binder) limit(n plan.Node, l *ast.Limit, outer *scope) (plan.Node, error) {
	if l == nil {
		return n, nil
	}
	lim := &plan.Limit{Input: n}
	var err error
	if l.Percent {
		at := start(l.Rows)
		inSubquery := outer != nil && (outer != b.cteOuter || plan.HasParams(n))
		if lim.Percent, err = strconv.ParseFloat(b.value(at), 64); err != nil || lim.Percent > 100 || inSubquery {
			return nil, b.errorf(at, "write a number of rows", "LIMIT takes up to 100 %%, and none in a subquery")
		}
		if lim.Percent > 0 {
			lim.Limit = -1
		}
	} else if lim.Limit, err = b.rowCount(l.Rows, "LIMIT"); err != nil {
		return nil, err
	}
	if l.Offset != nil {
		if lim.Offset, err = b.rowCount(l.Offset, "OFFSET"); err != nil {
			return nil, err
		}
	}
	return lim, nil
}

// rowCount returns the number after LIMIT or OFFSET, or -1 if there is no limit.
func (b *binder) rowCount(e ast.Expr, clause string) (int64, error) {
	if e == nil {
		return -1, nil
	}
	b.want(intType, e)
	c, err := b.constant(e, &scope{clause: clause})
	if n, bad := b.literalAs(&plan.Const{Value: c}, column.Int); bad == nil {
		c = n.(*plan.Const).Value
	}
	if none, ok := map[string]int64{"LIMIT": -1, "OFFSET": 0}[clause]; ok && err == nil && !c.Valid && (b.dialect.Rules().limitExpressions || b.hasTyped(e)) {
		return none, nil
	}
	if err == nil && (!c.Valid || c.Type != column.Int || c.Int < 0) {
		err = b.errorf(start(e), "", needsNumber, clause)
	}
	return c.Int, err
}
