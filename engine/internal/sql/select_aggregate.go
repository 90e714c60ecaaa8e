package sql

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// twoArgHints says what to write for an aggregate that other databases call with two arguments.
var twoArgHints = map[*aggregate.Func]string{
	aggregate.Max: "LARGEST(x, k) returns the k largest values, and GREATEST(a, b) the larger one",
	aggregate.Min: "SMALLEST(x, k) returns the k smallest values, and LEAST(a, b) the smaller one",
}

// aggregate binds a call of an aggregate function.
func (b *binder) aggregate(f *aggregate.Func, e *ast.Call, sc *scope) (plan.Expr, error) {
	tok := e.Lo
	inner, err := b.aggScope(sc, f.Name, tok)
	if err != nil {
		return nil, err
	}
	sc = sc.ofPresentRows(e)
	g := plan.Agg{Func: f, Distinct: e.Distinct && !f.Idempotent}
	if f == aggregate.Count && !e.Distinct && (len(e.Args) == 0 || isStar(e.Args[0]) && len(e.Args) == 1) {
		for _, x := range e.Args {
			if star := x.(*ast.Star); star.Changes != nil {
				b.warn("COUNT(*) counts rows, so " + star.Changes[0].Op + " has no effect on it")
			} else if star.Table != "" && !sc.hasTable(star.Table) && !sc.outer.has(star.Table, "*") {
				return nil, b.unknownQualifier(sc, star.Table, "*", star.Lo)
			}
		}
		return b.addAggregate(g, tok, sc)
	}
	written, err := b.callArgs(e.Args, f.Name, tok)
	if err != nil {
		return nil, err
	}
	n := f.Args
	if f.Param != aggregate.NoParam {
		n++
	}
	switch {
	case f == aggregate.Count && len(written) > 1 && !e.Distinct:
		return nil, b.CodedErrorf(sqlstate.UndefinedFunction, tok, "COUNT(DISTINCT a, b) counts distinct pairs",
			"COUNT does not take %s: %s", syntax.Count(len(written), "argument"), f.Usage)
	case len(written) != n && n != aggregate.Several, len(written) == 0:
		return nil, b.CodedErrorf(sqlstate.UndefinedFunction, tok, twoArgHints[f], "%s does not take %s: %s", f.Name,
			syntax.Count(len(written), "argument"), f.Usage)
	case g.Distinct && f.Args > 1:
		return nil, b.Errorf(tok, "", "%s does not take DISTINCT", f.Name)
	}
	if f.Param != aggregate.NoParam {
		n--
		if err := b.aggParam(&g, written[n], inner); err != nil {
			return nil, err
		}
		written = written[:n]
	}
	if g.Args, err = b.aggArgs(f, written, inner); err != nil {
		return nil, err
	}
	if x, err := b.statistic(g, tok, sc); x != nil || err != nil {
		return x, err
	}
	if f == aggregate.Count && !g.Distinct {
		if k, ok := g.Args[0].(*plan.Const); ok && k.Value.Valid {
			g.Args = nil
		}
	}
	if len(g.Args) == 1 && takesLength(f, g.Args[0]) {
		return b.aggregateLengths(g, tok, sc)
	}
	if len(g.Args) == 1 && takesInstant(f, g.Args[0]) {
		return b.aggregateInstants(g, tok, sc)
	}
	if f == aggregate.CountIf && b.Dialect.Rules().CountIfIsSum && g.Args[0].Type() == column.Bool {
		g.Func, g.Args[0] = aggregate.Sum, plan.Convert(g.Args[0], column.Int)
	} else if f == aggregate.CountIf {
		g.Func, g.Args[0] = aggregate.Count, plan.OnlyWhere(g.Args[0], g.Args[0])
	}
	return b.addAggregate(g, tok, sc)
}

func isStar(e ast.Expr) bool {
	_, ok := e.(*ast.Star)
	return ok
}

// filtered returns the scope for SUM(x) FILTER (WHERE c), and for an aggregate in PIVOT.
func (b *binder) filtered(e *ast.Call, sc *scope) (*scope, error) {
	cond := e.Filter
	if sc.cell != nil && sc.over == nil {
		cond = sc.cell
		if e.Filter != nil {
			cond = &ast.Logic{Span: e.Filter.Place(), Args: []ast.Expr{cond, e.Filter}}
		}
	}
	if cond == nil {
		return sc, nil
	}
	inner, err := b.aggScope(sc, e.Name, e.Lo)
	if err != nil {
		return nil, err
	}
	filtered := *sc
	filtered.filter, err = b.cond(cond, inner)
	return &filtered, err
}

func (b *binder) addAggregate(g plan.Agg, tok int, sc *scope) (plan.Expr, error) {
	if g.Func.Is != nil {
		g.Func, g.Param = g.Func.Is, g.Func.At
	}
	if sc.over == nil && onlyOuter(g.Args) {
		return nil, b.CodedErrorf(sqlstate.GroupingError, tok, "join the tables, or compute it in a derived table in FROM",
			"%s is an aggregate of the outer query, which a subquery cannot use", g)
	}
	if sc.filter != nil {
		if len(g.Args) == 0 {
			g.Args = []plan.Expr{&plan.Const{Value: column.BoolValue(true)}}
		}
		g.Args = append([]plan.Expr{plan.OnlyWhere(sc.filter, g.Args[0])}, g.Args[1:]...)
	}
	g = b.withAllDigits(g)
	if g.Func == aggregate.Histogram && plan.TypeOf(g.Args[0]).Sub == sqltype.Blob {
		return b.blobHistogram(g, tok, sc)
	}
	x, err := b.addTo(sc, g, tok)
	if err == nil {
		x, err = b.inOrderOfLabels(g, x, tok, sc)
	}
	if err != nil {
		return nil, err
	}
	return b.scaled(g, b.summed(g, x)), nil
}

// addTo adds g to the aggregates or the window of sc, and returns its result.
func (b *binder) addTo(sc *scope, g plan.Agg, tok int) (plan.Expr, error) {
	if sc.over != nil {
		return b.addCall(g, nil, sc.over, tok)
	}
	g, err := plan.NewAgg(g)
	if err != nil {
		return nil, b.Wrap(tok, "", b.withTypeNames(err))
	}
	if g.Func.Param == aggregate.RowLimit {
		for _, old := range sc.aggs.list {
			if old.Func.Param == aggregate.RowLimit && !plan.EqualAgg(old, g) {
				return nil, b.Errorf(tok, "write a query for each, and combine them with UNION ALL",
					"a SELECT can have only one LARGEST or SMALLEST, because they return several rows for each group")
			}
		}
	}
	return sc.aggs.add(g), nil
}

// onlyOuter reports whether es use columns of the outer query, but none of its own.
func onlyOuter(es []plan.Expr) bool {
	return slices.ContainsFunc(es, plan.HasExpr[*plan.Param]) && !slices.ContainsFunc(es, plan.HasExpr[*plan.Column])
}

// aggArgs binds the arguments of f, and checks their types.
func (b *binder) aggArgs(f *aggregate.Func, written []ast.Expr, sc *scope) ([]plan.Expr, error) {
	args, err := b.exprs(written, sc)
	if err != nil {
		return nil, err
	}
	for i, x := range args {
		if aggregate.WideBitwise[f.Name] != nil {
			x = plan.ExactArgument(f, inOwnForm(x))
			args[i] = x
		}
		if _, ok := f.Takes(x.Type()); ok || plan.IsAlwaysNull(x) || takesLength(f, x) || takesInstant(f, x) {
			if f.Picks() && (i > 0 || !f.Ordered) {
				b.warnIfUnclear(x)
			}
			continue
		}
		if _, ok := f.Takes(plan.AsNumber(x).Type()); ok {
			continue
		}
		if _, whole := f.Types[column.Int]; whole && plan.AsNumber(x).Type() == column.Float {
			return nil, b.CodedErrorf(sqlstate.UndefinedFunction, start(written[i]), "",
				"%s takes INTs, not %s", f.Name, b.typeNameOf(x))
		}
		if _, condition := f.Types[column.Bool]; !condition {
			hint := "if these are numbers, " + syntax.AmountHint
			if plan.KindOf(x).Of.IsTime() {
				hint = function.DateAsNumberHint
			}
			return nil, b.CodedErrorf(sqlstate.UndefinedFunction, start(written[i]), hint,
				"%s takes numbers, not %s", f.Name, b.typeNameOf(x))
		}
		if args[i], err = b.asCondition(x, written[i]); err != nil {
			return nil, err
		}
	}
	return args, nil
}

// aggParam sets the parameter of g. It must be a constant.
func (b *binder) aggParam(g *plan.Agg, e ast.Expr, sc *scope) error {
	v, err := b.constant(e, sc)
	if err != nil {
		return err
	}
	if g.Func.Param == aggregate.RowLimit {
		if !v.Valid || v.Type != column.Int || v.Int < 1 || v.Int > aggregate.MaxRows {
			return b.Errorf(start(e), "", "the k of %s must be a whole number from 1 to %d", g.Func.Usage, aggregate.MaxRows)
		}
		g.K = int(v.Int)
		return nil
	}
	p, ok := plan.Convert(&plan.Const{Value: v}, column.Float).(*plan.Const)
	if !v.Valid || v.Type == column.String || !ok || p.Value.Float < 0 || p.Value.Float > 1 {
		return b.Errorf(start(e), "", "the p of %s must be a number from 0 to 1", g.Func.Usage)
	}
	g.Param = p.Value.Float
	return nil
}

// aggScope returns the scope for the arguments of an aggregate, or an error if an aggregate is not
// allowed here.
func (b *binder) aggScope(sc *scope, name string, tok int) (*scope, error) {
	inner := *sc
	inner.over, inner.filter, inner.windows = nil, nil, nil
	switch {
	case sc.over != nil: // the arguments of a window function may be aggregates
		return &inner, nil
	case sc.inAgg:
		return nil, b.CodedErrorf(sqlstate.GroupingError, tok, "use a derived table: SELECT MAX(n) FROM (SELECT COUNT(*) n …) x", "aggregates cannot be nested")
	case sc.aggs == nil && sc.clause == inWhere:
		return nil, b.CodedErrorf(sqlstate.GroupingError, tok, "use HAVING, which filters groups", "%s is an aggregate and not allowed in WHERE", name)
	case sc.aggs == nil:
		return nil, b.CodedErrorf(sqlstate.GroupingError, tok, "", "%s is an aggregate and not allowed in %s", name, sc.clause)
	}
	inner.inAgg = true
	return &inner, nil
}

// callArgs returns the arguments of a call, or an error if one is *.
func (b *binder) callArgs(args []ast.Expr, name string, tok int) ([]ast.Expr, error) {
	switch {
	case !slices.ContainsFunc(args, isStar):
		return slices.Clip(args), nil
	case name == "COUNT":
		return nil, b.Errorf(tok, "", "COUNT needs the columns to count: COUNT(DISTINCT x, …)")
	}
	return nil, b.Errorf(tok, "", "%s(*) is not possible: only COUNT takes *", name)
}
