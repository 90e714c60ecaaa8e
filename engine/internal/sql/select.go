package sql

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// selectStmt binds a SELECT. It binds the clauses in the order FROM, WHERE, the list, GROUP BY,
// HAVING, ORDER BY, QUALIFY and LIMIT, and adds their operators to the plan.
func (b *binder) selectStmt(s *ast.Select, around *ast.Query, outer *scope) (*rel, error) {
	before, counted := b.budget, b.counted
	b.counted = b.countedTables(s, around.Order)
	in, err := b.from(s.From, outer)
	b.counted = counted
	if err == nil {
		in, err = sampled(in, s.Sample)
	}
	if err != nil {
		return nil, err
	}
	sel := &selectBinder{binder: b, stmt: s, enclosing: around, source: in.node, node: in.node,
		cols: in.cols, starCols: in.starIndexes(), outer: outer, at: s.Lo, before: before}
	sel.windows.named = s.Windows
	sel.aggs.grouped = len(s.Group) > 0 || s.GroupAll
	steps := []func() error{sel.where, sel.list, sel.groupBy, sel.having, sel.orderBy, sel.qualify, sel.aggregate, sel.addWindows, sel.unnest, sel.project}
	for _, step := range steps {
		if err := step(); err != nil {
			return nil, err
		}
	}
	if err := sel.limit(around.Limit); err != nil {
		return nil, err
	}
	sel.dropHidden()
	return sel.result(), nil
}

// selectBinder is the state of binding one SELECT.
type selectBinder struct {
	*binder
	stmt      *ast.Select
	enclosing *ast.Query // has its ORDER BY and LIMIT
	outer     *scope
	at        int // the token SELECT
	before    int // the remainder of maxSize before this SELECT

	source    plan.Node // the plan of FROM
	node      plan.Node // the plan so far
	cols      []scopeCol
	starCols  []int // the columns of *
	items     []item
	aggs      aggregates
	filter    plan.Expr // the condition of HAVING
	windows   windows
	qualified plan.Expr // the condition of QUALIFY
	order     []orderKey
	visible   int // number of columns of the result; node may have more, for ORDER BY
}

func (s *selectBinder) scope(place clause) *scope {
	return &scope{outer: s.outer, cols: s.cols, clause: place}
}

func (s *selectBinder) where() error {
	if s.stmt.Where == nil {
		return nil
	}
	sc := s.scope(inWhere)
	sc.named = s.aliases()
	cond, err := s.whereCondition(sc)
	if err != nil {
		return err
	}
	s.node = &plan.Filter{Input: s.node, Cond: cond}
	return nil
}

// aliases returns the aliases of the SELECT list. Their expressions are not bound yet.
func (s *selectBinder) aliases() []item {
	var items []item
	for _, e := range s.stmt.Items {
		if e.Alias != nil {
			items = append(items, item{name: e.Alias.Name, alias: true, written: e.X})
		}
	}
	return items
}

// list binds the SELECT list, and replaces * by columns.
func (s *selectBinder) list() error {
	sc := s.scope(inSelect)
	sc.aggs, sc.windows = &s.aggs, &s.windows
	for _, e := range s.stmt.Items {
		sc.named = s.items
		items, err := s.listItems(e, sc)
		if err != nil {
			return err
		}
		s.noteItems(e, items)
		for _, it := range items {
			it.hasQuotients = s.hasQuotientParts(it.expr)
			if err := s.add(it); err != nil {
				return err
			}
		}
	}
	yieldNames(s.items)
	s.visible = len(s.items)
	return nil
}

// listItems binds an element of the SELECT list. It returns several items for * and COLUMNS.
func (s *selectBinder) listItems(a *ast.Item, sc *scope) ([]item, error) {
	if star, ok := a.X.(*ast.Star); ok {
		return s.starColumns(star, sc)
	}
	if a.Columns != nil {
		return s.eachColumn(a, sc)
	}
	if call, ok := ast.Bare(a.X).(*ast.Call); ok && s.isUnnest(call) {
		return s.unnestItems(a, call, sc)
	}
	x, err := s.passed(a.X, sc)
	if err == nil {
		x, err = s.shown(x, a.X)
	}
	if err != nil {
		return nil, err
	}
	it := item{expr: x, tok: start(a.X)}
	if a.Alias != nil {
		it.name, it.alias = a.Alias.Name, true
	} else if c, ok := a.X.(*ast.Name); ok {
		it.name = c.Name
		if col, ok := x.(*plan.Column); ok && strings.EqualFold(it.name, s.cols[col.Index].name) {
			it.name = s.cols[col.Index].name
		}
	} else {
		it.name = s.exprName(a.X)
	}
	return []item{it}, nil
}

// exprName returns the name of an item without an alias. It needs only the text.
func (b *binder) exprName(x ast.Expr) string {
	x = b.reading.Of(x)
	switch rules := b.Dialect.Rules(); {
	case rules.ShortColumnNames:
		name, _ := b.resultName(x)
		return name
	case rules.CanonicalNames:
		return b.canonicalName(x)
	}
	return b.TextOf(x)
}

// add appends an item to the SELECT list.
func (s *selectBinder) add(it item) error {
	if most := max(maxColumns, len(s.cols)); len(s.items) == most+s.ExtraColumns {
		return s.CodedErrorf(sqlstate.ProgramLimitExceeded, it.tok, "", "a SELECT list has at most %d columns", most)
	}
	s.items = append(s.items, it)
	return nil
}

// star returns the columns of * or t.* as items.
func (s *selectBinder) star(e *ast.Star) ([]item, error) {
	table, tok := e.Table, e.Lo
	if e.Of != nil && table == "" {
		return nil, s.Errorf(tok, "", "only a table or a struct can stand before *")
	}
	cols := s.starCols
	if table != "" {
		cols = nil
		for i, c := range s.cols {
			if c.belongsTo(table) && !c.system {
				cols = append(cols, i)
			}
		}
	}
	items := make([]item, len(cols))
	for k, i := range cols {
		x := columnOf(s.cols, i)
		s.tokenOf[x] = tok
		s.noteColumn(&s.cols[i], tok, false)
		if err := s.charge(tok, 1); err != nil {
			return nil, err
		}
		items[k] = item{name: s.cols[i].name, expr: x, tok: tok}
	}
	if len(cols) == 0 && table != "" {
		return nil, s.unknownQualifier(s.scope(noClause), table, "*", tok)
	}
	if len(s.cols) == 0 {
		return nil, s.CodedErrorf(sqlstate.SyntaxError, tok, "", "* needs a table: there is no FROM").Because(errNoFrom)
	}
	return items, nil
}

// ordinal returns the index of the item to which a number in GROUP BY or ORDER BY refers, in
// parentheses or not. It returns -1 if e is not a number.
func (s *selectBinder) ordinal(e ast.Expr, clause clause) (int, error) {
	_, enclosed := e.(*ast.Paren)
	e = ast.Bare(e)
	if u, ok := e.(*ast.Unary); ok && clause == inOrderBy {
		if v := ast.LiteralOf(u.X, ast.Number); v != nil {
			s.warn("ORDER BY " + u.Op + v.Text + " does not sort: write DESC after the column")
		}
	}
	if p, ok := e.(*ast.Position); ok && clause != inGroupBy {
		e = p.Number
	}
	v, ok := e.(*ast.Literal)
	if !ok {
		return -1, nil
	}
	isString := v.Kind == ast.String || v.Kind == ast.Time
	if clause == inOrderBy && (isString || v.Kind == ast.Param) {
		s.warn("ORDER BY " + s.TextOf(ast.Span{Lo: v.Hi, Hi: v.Hi}) +
			" does not sort: a string or parameter is no column")
	}
	if v.Kind != ast.Number {
		return -1, nil
	}
	n, err := strconv.Atoi(v.Text)
	if err != nil || n < 1 || n > len(s.items) {
		if enclosed && clause == inOrderBy {
			s.warn("ORDER BY (" + v.Text + ") does not sort: no column has this number")
			return -1, nil
		}
		return -1, s.CodedErrorf(sqlstate.InvalidColumnReference, v.Hi, "", "%s %s: the SELECT list has %s", clause,
			v.Text, syntax.Count(len(s.items), "column"))
	}
	return n - 1, nil
}

func (s *selectBinder) having() error {
	if s.stmt.Having == nil {
		return nil
	}
	e := s.stmt.Having
	sc := s.scope(inHaving)
	sc.aggs, sc.aliases, sc.order = &s.aggs, s.items, keyFirst
	cond, err := s.cond(e, sc)
	if err != nil {
		return err
	}
	if !s.aggs.grouped && len(s.aggs.list) == 0 && s.Dialect.Rules().HavingGroups {
		if _, err := s.addAggregate(plan.Agg{Func: aggregate.Count}, start(e), sc); err != nil {
			return err
		}
	}
	if !s.aggs.grouped && len(s.aggs.list) == 0 {
		return s.CodedErrorf(sqlstate.GroupingError, start(e), "use WHERE", "HAVING needs GROUP BY or an aggregate")
	}
	s.filter = cond
	return nil
}

// aggregate adds an Aggregate if there are groups or aggregates, and a Filter for HAVING. The items
// then refer to the columns of the Aggregate.
func (s *selectBinder) aggregate() error {
	if !s.aggs.grouped && len(s.aggs.list) == 0 {
		return nil
	}
	var failed error
	lift := func(e plan.Expr) plan.Expr {
		x, err := s.overGroups(e, &s.aggs)
		failed = cmp.Or(failed, err)
		return x
	}
	s.mapGroupResults(s.addDependentKeys)
	s.mapGroupResults(lift)
	s.expand(s.aggs.keys)
	s.node = s.aggs.node(s.node)
	if s.filter != nil {
		s.node = &plan.Filter{Input: s.node, Cond: s.filter}
	}
	return failed
}

// mapGroupResults applies f to all expressions that are computed from groups.
func (s *selectBinder) mapGroupResults(f func(plan.Expr) plan.Expr) {
	s.mapResults(f)
	for _, w := range s.windows.list {
		*w = *plan.MapExprs(w, f).(*plan.Window)
	}
	if s.filter != nil {
		s.filter = f(s.filter)
	}
}

// mapResults applies f to the expressions of the list, of ORDER BY and of QUALIFY.
func (s *selectBinder) mapResults(f func(plan.Expr) plan.Expr) {
	for i := range s.items {
		s.items[i].expr = f(s.items[i].expr)
	}
	for i, k := range s.order {
		if k.item < 0 {
			s.order[i].expr = f(k.expr)
		}
	}
	if s.qualified != nil {
		s.qualified = f(s.qualified)
	}
}

// project adds the SELECT list, DISTINCT and ORDER BY. Keys of ORDER BY that are not in the list
// become extra columns, which dropHidden removes.
func (s *selectBinder) project() error {
	p := &plan.Project{Input: s.node}
	for _, it := range s.items {
		p.Exprs, p.Names = append(p.Exprs, it.expr), append(p.Names, it.name)
	}
	var keys []plan.SortKey
	var on []plan.Expr
	var index plan.Index
	for _, k := range s.order {
		at := k.item
		if at < 0 {
			if _, ok := k.expr.(*plan.Const); ok {
				continue
			}
			at = index.Expr(p.Exprs, k.expr)
		}
		if at < 0 {
			if s.stmt.Distinct {
				return s.CodedErrorf(sqlstate.InvalidColumnReference, k.tok, "", "with DISTINCT, ORDER BY can only use what is in the SELECT list")
			}
			at = len(p.Exprs)
			p.Exprs, p.Names = append(p.Exprs, k.expr), append(p.Names, k.expr.String())
		}
		x := plan.ColumnFor(p.Exprs[at], at, p.Names[at])
		if k.by == nil {
			on = append(on, plan.KeyOf(x))
			continue
		}
		s.warnIfUnclear(x)
		keys = append(keys, sortKeys(k.by, x)...)
	}
	s.node = p
	switch {
	case s.stmt.Distinct:
		s.node = plan.DistinctRows(s.node)
	case s.stmt.On != nil:
		s.node = optimize.FirstRowsBy(s.node, on, keys)
	}
	if len(keys) > 0 {
		s.sort(p, keys)
	}
	return nil
}

// limit adds the LIMIT at the end, or the TOP after SELECT.
func (s *selectBinder) limit(l *ast.Limit) error {
	var err error
	if s.stmt.Top != nil {
		if l != nil {
			return s.Errorf(start(s.stmt.Top)-1, "leave out one of them", "a SELECT cannot have TOP and LIMIT")
		}
		l = &ast.Limit{Rows: s.stmt.Top}
	}
	s.node, err = s.binder.limit(s.node, l, s.outer)
	return err
}

// dropHidden removes the extra columns for ORDER BY, and gives the others their last form.
func (s *selectBinder) dropHidden() {
	cols := plan.ColumnsOf(s.node)
	changed := len(cols) > s.visible
	for i, x := range cols[:s.visible] {
		cols[i] = s.asResult(x)
		changed = changed || cols[i] != x
	}
	if changed {
		s.node = &plan.Project{Input: s.node, Exprs: cols[:s.visible], Names: plan.NamesOf(s.node)[:s.visible]}
	}
}

func (s *selectBinder) result() *rel {
	r := relOf(s.node)
	for i, it := range s.items {
		r.cols[i].null, r.cols[i].isDeclared = plan.IsAlwaysNull(it.expr), isDeclaredTime(it.expr)
		if it.hasQuotients {
			r.cols[i].t = asQuotients(r.cols[i].t)
		}
	}
	return r
}
