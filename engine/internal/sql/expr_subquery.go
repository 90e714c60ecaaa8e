package sql

import (
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// forSubquery returns the scope for a subquery in sc. It collects what the subquery uses of sc in
// args.
func (sc *scope) forSubquery() *scope {
	c := *sc
	c.args, c.fullNames = nil, true
	return &c
}

// subquery binds EXISTS, or a (SELECT …) that is used as a value.
func (b *binder) subquery(e *ast.Subquery, sc *scope) (plan.Expr, error) {
	around := sc.forSubquery()
	r, err := b.query(e.Query, around)
	if err != nil {
		return nil, err
	}
	if e.Exists {
		return b.newSubquery(plan.Subquery{Kind: plan.Exists, Plan: r.node, T: column.Bool}, e, around), nil
	}
	if len(r.cols) != 1 {
		return nil, b.CodedErrorf(sqlstate.SyntaxError, start(e), "", "a subquery used as a value must have one column, not %s", strconv.Itoa(len(r.cols)))
	}
	q := b.newSubquery(plan.Subquery{Kind: plan.Scalar, Plan: r.node, T: r.cols[0].t.Storage}, e, around)
	if e.Array {
		list, err := b.array(e, q)
		if err == nil && hasQuotients(r.cols[0].t) {
			list = plan.InDomain(list, asQuotients(plan.TypeOf(list)).Kind)
		}
		return list, err
	}
	if t := r.cols[0].t; hasQuotients(t) {
		return plan.InDomain(q, t.Kind), nil
	}
	return q, nil
}

// newSubquery returns q, which is written as e in the scope around, with what all kinds have.
func (b *binder) newSubquery(q plan.Subquery, e *ast.Subquery, around *scope) *plan.Subquery {
	q.Args, q.At, q.PerRound = around.args, tokenLocation{b.Tokens, e.Query.Lo}, plan.ReadsWorking(q.Plan)
	return &q
}

// tokenLocation is the plan.Location of a token.
type tokenLocation struct {
	tokens *syntax.Tokens
	at     int
}

func (p tokenLocation) Wrap(err error) error { return p.tokens.Wrap(p.at, "", err) }

// quantified binds a comparison with ANY or ALL of the rows of a subquery, or the values of a list.
func (b *binder) quantified(e *ast.Compare, q *ast.Quantified, sc *scope) (plan.Expr, error) {
	if list, ok := b.listParam(q).X.(*ast.Elements); ok {
		return b.anyElement(*e, q, list, sc)
	}
	one, all := *e, q.Word == "ALL"
	in := all && e.Op == "<>" || !all && e.Op == "="
	if rows, ok := q.X.(*ast.Subquery); ok { // true for all means false for none
		if in {
			one.Op = "="
		}
		x, err := b.anyRow(q.Word, one.Op, all && !in, e.Left, rows, sc)
		return negate(x, all, err)
	}
	if in {
		one.Op, one.Not, one.Right = "IN", all, q.X
		return b.comparison(&one, sc)
	}
	row, ok := q.X.(*ast.Row)
	if !ok {
		return b.expr(q.X, sc)
	}
	var conds []plan.Expr
	for _, one.Right = range row.Items {
		cond, err := b.comparison(&one, sc)
		if err != nil {
			return nil, err
		}
		conds = append(conds, cond)
	}
	if all {
		return plan.And(conds...), nil
	}
	return plan.Or(conds...), nil
}

// anyRow binds x IN (SELECT …) and other comparisons with any row of a subquery. If not is set,
// they are negated. x can be a row such as (a, b). word is the one before the subquery.
func (b *binder) anyRow(word, name string, not bool, left ast.Expr, q *ast.Subquery, sc *scope) (plan.Expr, error) {
	operands := []ast.Expr{left}
	if t, ok := tuple(left); ok {
		operands = t
	}
	around := sc.forSubquery()
	xs, err := b.exprs(operands, around)
	if err != nil {
		return nil, err
	}
	r, err := b.query(q.Query, around)
	if err != nil {
		return nil, err
	}
	if row, ok := ast.Bare(left).(*ast.Call); ok && row.Name == "ROW" && len(r.cols) > 1 {
		if xs, err = b.exprs(row.Args, around); err != nil {
			return nil, err
		}
	}
	if len(r.cols) != len(xs) {
		want := "one column"
		if len(xs) > 1 {
			want = syntax.Count(len(xs), "column")
		}
		e := b.Errorf(start(q), "", "%s (SELECT …) needs %s, not %d", word, want, len(r.cols))
		if len(xs) == 1 {
			e.Code = sqlstate.SyntaxError
		}
		return nil, e
	}
	at := opAfter(left)
	cols := plan.ColumnsOf(r.node)
	for i := range cols {
		if r.cols[i].null {
			cols[i] = &plan.Const{Value: column.Null(xs[i].Type())}
		}
	}
	if len(xs) == 1 && name == "=" && !not {
		sides := b.operandsOfIn(xs[0], cols[0], at)
		t, _, ok := plan.Unify(sides...)
		if !ok {
			return nil, b.CodedErrorf(sqlstate.UndefinedFunction, at, compareHintFor(sides...),
				"cannot compare %s with %s", b.typeNameOf(xs[0]), r.cols[0].t.DisplayNameIn(b.Vocabulary()))
		}
		keys, err := plan.Keys(false, sides...)
		if err != nil {
			return nil, b.callError(at, err)
		}
		rows := r.node
		if keys[1] != cols[0] {
			rows = &plan.Project{Input: rows, Exprs: keys[1:], Names: plan.NamesOf(rows)}
		}
		x, rows := plan.Convert(keys[0], t), coerce(rows, []column.Type{t})
		return b.newSubquery(plan.Subquery{Kind: plan.InRows, X: x, Plan: rows, T: column.Bool}, q, around), nil
	}
	for i, x := range xs {
		xs[i] = around.param(x)
	}
	test, err := b.rows(name, xs, cols, at)
	if err != nil {
		return nil, err
	}
	if not {
		test = &plan.Not{X: test}
	}
	return b.newSubquery(plan.Subquery{Kind: plan.AnyRow, Test: test, Plan: r.node, T: column.Bool}, q, around), nil
}

// operandsOfIn converts x and the column of a subquery as = does. A literal that = would refuse
// stays as it is written.
func (b *binder) operandsOfIn(x, col plan.Expr, at int) []plan.Expr {
	sides := []plan.Expr{x, col}
	if b.comparable(at, "=", sides) != nil {
		return []plan.Expr{x, col}
	}
	b.textsAsNumbers(sides)
	b.asFloat32s(sides)
	return sides
}
