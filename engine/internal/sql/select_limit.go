package sql

import (
	"errors"
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// limit returns n with LIMIT and OFFSET. outer is the enclosing scope of a subquery, or nil.
func (b *binder) limit(n plan.Node, l *ast.Limit, outer *scope) (plan.Node, error) {
	if l == nil {
		return n, nil
	}
	lim := &plan.Limit{Input: n}
	var err error
	if l.Percent {
		at, digits := start(l.Rows), ""
		if n := ast.LiteralOf(l.Rows, ast.Number); n != nil {
			digits = n.Value()
		}
		inSubquery := outer != nil && (outer != b.cteOuter || plan.HasParams(n))
		if lim.Percent, err = strconv.ParseFloat(digits, 64); err != nil || lim.Percent > 100 || inSubquery {
			return nil, b.Errorf(at, "write a number of rows", "LIMIT takes up to 100 %%, and none in a subquery")
		}
		if lim.Percent > 0 {
			lim.Limit = -1
		}
	} else if lim.Limit, err = b.rowCount(l.Rows, inLimit); err != nil {
		return nil, err
	}
	if l.Offset != nil {
		if lim.Offset, err = b.rowCount(l.Offset, inOffset); err != nil {
			return nil, err
		}
	}
	return lim, nil
}

// nullRowCounts has what NULL stands for, where it is allowed.
var nullRowCounts = map[clause]int64{inLimit: -1, inOffset: 0}

// rowCount returns the number after LIMIT or OFFSET, or -1 if there is no limit.
func (b *binder) rowCount(e ast.Expr, clause clause) (int64, error) {
	if e == nil {
		return -1, nil
	}
	b.want(intType, e)
	c, err := b.countValue(e, clause)
	if n, bad := b.literalAs(&plan.Const{Value: c}, column.Int); bad == nil {
		c = n.(*plan.Const).Value
	}
	if none, ok := nullRowCounts[clause]; ok && err == nil && !c.Valid && (b.Dialect.Rules().LimitExpressions || b.hasTyped(e)) {
		return none, nil
	}
	if err == nil && (!c.Valid || c.Type != column.Int || c.Int < 0) {
		err = b.CodedErrorf(syntax.RowCountCodes[clause.String()], start(e), "", syntax.NeedsNumber, clause)
	}
	return c.Int, err
}

// countValue computes a number of rows. A subquery runs at once, as one of PIVOT does.
func (b *binder) countValue(e ast.Expr, clause clause) (column.Value, error) {
	sc := &scope{clause: clause}
	if _, ok := ast.Bare(e).(*ast.Subquery); !ok || !b.Dialect.Rules().LimitExpressions {
		return b.constant(e, sc)
	}
	x, err := b.expr(e, sc)
	if err != nil || b.noValues {
		return column.IntValue(1), err
	}
	return b.runNow(b.wholeAsInt(x), start(e))
}

// runNow returns the value of the expression at a token, which has subqueries but no columns.
func (b *binder) runNow(x plan.Expr, at int) (column.Value, error) {
	b.varies = true
	oneRow := &plan.Values{Rows: [][]column.Value{{}}}
	values, err := b.cat.Values(b.ctx, &plan.Project{Input: oneRow, Exprs: []plan.Expr{x}, Names: []string{"value"}})
	if errors.As(err, new(*syntax.Error)) { // the error has a position
		return column.Value{}, err
	} else if err != nil {
		return column.Value{}, b.at(at, err)
	}
	return values[0], nil
}
