package sql

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// The standard's definition of OVERLAPS. The ends of a period may come in either order. If one is
// NULL, the other counts as the start.
const (
	periodStart = "CASE WHEN a IS NULL OR a > b THEN b ELSE a END"
	periodEnd   = "CASE WHEN a > b THEN a WHEN a <= b THEN b END"
	overlapping = `CASE WHEN s1 > s2 THEN s1 < e2 OR e1 < e2
		WHEN s1 < s2 THEN s2 < e1 OR e2 < e1 WHEN s1 = s2 THEN e1 = e2 OR e1 <> e2 END`
)

func endsOfPeriod(e ast.Expr) []ast.Expr {
	if call, ok := e.(*ast.Call); ok && call.Name == "ROW" {
		return call.Args
	}
	ends, _ := tuple(e)
	return ends
}

// overlaps binds (start, end) OVERLAPS (start, end), where an end may also be a length.
func (b *binder) overlaps(e *ast.Compare, sc *scope) (plan.Expr, error) {
	at := opAfter(e.Left)
	left, right := endsOfPeriod(e.Left), endsOfPeriod(e.Right)
	if len(left) != 2 || len(right) != 2 {
		return nil, b.CodedErrorf(sqlstate.SyntaxError, at, "", "OVERLAPS needs (start, end) on both sides")
	}
	written := []ast.Expr{left[0], left[1], right[0], right[1]}
	ends, err := b.exprs(written, sc)
	for i := 1; i < len(ends) && err == nil; i += 2 {
		if plan.KindOf(ends[i]).Of == column.Interval {
			from, length := &bound{written[i-1].Place(), ends[i-1]}, &bound{written[i].Place(), ends[i]}
			ends[i], err = b.binary(&ast.Binary{Span: e.Span, Op: "+", Left: from, Right: length}, sc)
		}
	}
	if err == nil {
		err = b.typeLiterals(at, ends)
	}
	call, ordered := &ast.Call{Span: ast.Span{Lo: at, Hi: at}, Name: e.Op}, make([]plan.Expr, len(ends))
	for i := 0; i < len(ends) && err == nil; i++ {
		ordered[i], err = b.formula([]string{periodStart, periodEnd}[i%2], call, sc, ends[i-i%2:][:2]...)
	}
	if err != nil {
		return nil, err
	}
	return b.formulaIn(syntax.Standard, overlapping, []string{"s1", "e1", "s2", "e2"}, call, sc, ordered...)
}
