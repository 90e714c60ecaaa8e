package syntax

import (
	"cmp"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// query reads a query with its WITH, ORDER BY and LIMIT.
func (p *queryParser) query() *ast.Query {
	defer func(w *ast.With, s *ast.Select, c *ast.Call) { p.with, p.current, p.columns = w, s, c }(p.with, p.current, p.columns)
	q, lo := &ast.Query{}, p.i
	p.current = nil
	if p.acceptWords("with") {
		q.With = p.withClause()
	}
	q.Body = p.set(false, func() ast.Node { return p.set(true, p.term) })
	last := p.i
	q.Order = p.orderBy()
	p.usingSample()
	p.lockClause()
	q.Limit = p.limit()
	p.usingSample()
	p.lockClause()
	if p.i < p.end && p.isSetOperator(p.i) {
		what, op := "LIMIT", p.setOperator().Op
		if q.Order != nil {
			what = "ORDER BY"
		}
		p.fail(last, "put the SELECT in parentheses, or move the clause to the end if it is for the whole "+op, "%s is not allowed before %s", what, op)
	}
	q.Span = p.span(lo)
	return q
}

// withClause reads the queries after WITH.
func (p *queryParser) withClause() (all []*ast.With) {
	recursive := p.isName(p.i+1) && !p.is(p.i+1, "as") && p.acceptWords("recursive")
	names := map[string]bool{}
	for more := true; more; more = p.acceptKind(commaToken) {
		if !p.isName(p.i) {
			p.fail(p.i, "", "WITH needs a name: WITH x AS (SELECT …) SELECT …")
		}
		w := &ast.With{Name: p.name(), Columns: p.columnNames(), Recursive: recursive, Before: p.with}
		if names[strings.ToLower(w.Name.Name)] {
			p.fail(w.Name.Lo, "", "WITH defines %s twice", w.Name.Name)
		}
		names[strings.ToLower(w.Name.Name)] = true
		if p.acceptWords("using", "key") {
			p.expectKind(openToken)
			w.Key = p.items()
			p.expectKind(closeToken)
		}
		at := p.i
		as := p.acceptWords("as")
		for p.accept("not", "materialized") { // the hint changes no result
		}
		if !as || p.kind(p.i) != openToken {
			p.fail(at, "", "expected AS (SELECT …) after the name %s", w.Name.Name)
		}
		if recursive {
			p.with = w
		}
		w.Query = p.inParens()
		p.with, all = w, append(all, w)
	}
	if !p.startsQuery(p.i) && !p.startsChange(p.i) && p.kind(p.i) != openToken {
		p.fail(p.i, "", "a SELECT must follow WITH … AS (…)")
	}
	return all
}

// inParens reads a query in parentheses.
func (p *queryParser) inParens() *ast.Query {
	lo := p.i
	p.expectKind(openToken)
	q := p.query()
	p.expectKind(closeToken)
	q.Span = p.span(lo)
	return q
}

// set reads terms with INTERSECT between them, or with the other operators, which bind less
// tightly.
func (p *queryParser) set(intersect bool, term func() ast.Node) ast.Node {
	lo := p.i
	first := term()
	var rest []ast.SetOperand
	for p.i < p.end && p.isSetOperator(p.i) && p.is(p.i, "intersect") == intersect {
		o := p.setOperator()
		o.Body = term()
		rest = append(rest, o)
	}
	if rest == nil {
		return first
	}
	return &ast.Set{Span: p.span(lo), First: first, Rest: rest}
}

func (p *queryParser) setOperator() (o ast.SetOperand) {
	if o.Op = p.upper(); o.Op == "MINUS" {
		o.Op = "EXCEPT"
	}
	o.All = !p.acceptWords("distinct") && p.acceptWords("all")
	o.ByName = p.acceptWords("by", "name")
	return o
}

// term reads an operand of UNION.
func (p *queryParser) term() ast.Node {
	switch {
	case p.i >= p.end || p.kind(p.i) == closeToken:
		if p.kind(p.i-1) != openToken {
			p.unexpected("")
		}
		p.fail(p.i, "", "a SELECT is missing")
	case p.kind(p.i) == openToken:
		return p.inParens()
	case p.isInspectionWord(p.i):
		return p.inspection()
	case p.peekWord("pivot"):
		return p.pivot()
	case p.peekWord("unpivot"):
		return p.unpivot()
	case !p.startsQuery(p.i) || p.is(p.i, "with"):
		p.fail(p.i, "", "expected SELECT, not %s", p.raw(p.i))
	}
	return p.selectBody()
}

// selectBody reads SELECT …, FROM t [SELECT …] or VALUES …, up to ORDER BY.
func (p *queryParser) selectBody() *ast.Select {
	s, lo := &ast.Select{}, p.i
	p.current = s
	if p.accept("values") {
		v := &ast.Values{}
		p.exprs(&v.Rows)
		v.Span, s.From = p.span(lo), v
	} else if p.accept("from", "table") {
		s.From = p.from()
	}
	if p.accept("select") {
		p.selectList(s)
	} else {
		s.Items = []*ast.Item{{X: &ast.Star{Span: p.span(lo)}}}
	}
	if s.From == nil && p.accept("from") {
		s.From = p.from()
	}
	p.usingSample()
	if p.acceptWords("where") {
		p.where(s)
	}
	p.usingSample()
	if p.acceptWords("group", "by") {
		p.groupBy(s)
	}
	p.usingSample()
	if p.acceptWords("having") {
		p.expr(&s.Having)
	}
	p.windowClause(s)
	if p.acceptWords("qualify") {
		p.expr(&s.Qualify)
		p.windowClause(s)
	}
	p.usingSample()
	s.Span = p.span(lo)
	return s
}

func (p *queryParser) selectList(s *ast.Select) {
	if p.noColumns() {
		s.Items = []*ast.Item{{X: &ast.Value{Span: p.span(p.i - 1), Value: column.IntValue(1)}}}
		return
	}
	if p.startsTop(p.i) {
		p.i++
		s.Top = p.literal()
	}
	if p.kind(p.i+2) == openToken && p.acceptWords("distinct", "on") {
		p.i++
		p.exprs(&s.On)
		p.expectKind(closeToken)
	} else if !p.acceptWords("all") {
		s.Distinct = p.acceptWords("distinct")
	}
	s.Items = p.items()
}

func (p *queryParser) groupBy(s *ast.Select) {
	lo, keys := p.i, &s.Group
	if k := p.kind(lo + 1); (p.peekWord("all") || p.isBareStar(lo)) && (lo+1 == p.end || k == closeToken || p.startsClause(lo+1)) {
		s.GroupAll = true
		p.i++
		return
	}
	end := lo
	for end < p.end && p.kind(end) != closeToken && !p.startsClause(end) && !p.is(end, "with") {
		end = p.skip(end)
	}
	if p.is(end, "with") && p.is(end+1, "rollup") {
		rollup := &ast.Call{Span: ast.Span{Lo: end + 1, Hi: end + 1}, Name: "ROLLUP"}
		s.Group, keys = []ast.Expr{rollup}, &rollup.Args
	}
	p.exprs(keys)
	if keys != &s.Group {
		p.acceptWords("with", "rollup")
	}
}

// items reads expressions and stars with their names.
func (p *queryParser) items() (all []*ast.Item) {
	p.each(func() {
		defer func(c *ast.Call) { p.columns = c }(p.columns)
		it := &ast.Item{}
		all = append(all, it)
		if !p.startsStar(p.i) {
			p.columns = nil
			it.Alias = p.prefixAlias()
			p.expr(&it.X)
			if it.Alias == nil {
				it.Alias = p.alias()
			}
			it.Columns = p.columns
			return
		}
		star := p.star()
		it.X = star
		if it.Columns = p.starFilter(star); it.Columns != nil {
			it.X, it.Alias = it.Columns, p.alias()
			return
		}
		if star.Changes != nil && p.alias() != nil {
			p.fail(p.i-1, "write * RENAME (a AS b)", "%s cannot be the name of several columns", p.value(p.i-1))
		}
	})
	return all
}

// star reads * or t.*, and what changes its columns.
func (p *queryParser) star() *ast.Star {
	if lo := p.i; p.isName(lo) {
		of := p.qualified()
		p.i++
		return p.starOf(of, lo)
	}
	return p.starOf(nil, p.i)
}

// starOf is star after the dot that follows of, which begins at token lo.
func (p *queryParser) starOf(of ast.Expr, lo int) *ast.Star {
	s := &ast.Star{Of: of, Written: true}
	if n, ok := of.(*ast.Name); ok && n.Qualifiers == nil {
		s.Table = n.Name
	}
	for p.i++; p.i < p.end && p.isStarChange(p.i); {
		op := p.upper()
		if !p.acceptKind(openToken) { // EXCLUDE a
			it := &ast.Item{}
			if op == "REPLACE" || op == "RENAME" {
				p.expr(&it.X)
				it.Alias = p.alias()
			} else {
				it.X = p.qualified()
			}
			s.Changes = append(s.Changes, ast.Change{Op: op, Item: it})
			continue
		}
		for _, it := range p.items() {
			s.Changes = append(s.Changes, ast.Change{Op: op, Item: it})
		}
		p.expectKind(closeToken)
	}
	s.Span = p.span(lo)
	return s
}

// orderBy reads ORDER BY, if it is there.
func (p *queryParser) orderBy() (keys []*ast.Key) {
	if !p.acceptWords("order", "by") {
		return nil
	}
	p.each(func() {
		k := &ast.Key{}
		p.sortKey(k)
		k.Desc = !p.acceptWords("asc") && p.acceptWords("desc")
		k.NullsFirst = p.acceptWords("nulls", "first") || !p.acceptWords("nulls", "last") && p.Dialect.Rules().nullsFirst(k.Desc)
		keys = append(keys, k)
	})
	return keys
}

// limit reads LIMIT, OFFSET and FETCH FIRST, which may come in any order. It returns nil if there
// are none.
func (p *queryParser) limit() (l *ast.Limit) {
	for seen := map[bool]bool{}; p.peekWord("limit") || p.i < p.end && p.startsLimit(p.i); {
		l = cmp.Or(l, &ast.Limit{})
		word := p.upper()
		if seen[word == "OFFSET"] {
			p.fail(p.i-1, "leave out one of them", "a query cannot have two of LIMIT, OFFSET or FETCH")
		}
		seen[word == "OFFSET"] = true
		switch {
		case word == "OFFSET":
			l.Offset = p.rowCount(word)
		case word == "FETCH" && p.accept("first", "next") && p.peekWord("row", "rows", "only"):
			l.Rows = &ast.Value{Span: p.span(p.i - 1), Value: column.IntValue(1)}
		default:
			l.Rows = p.rowCount(word)
			if l.Percent = p.kind(p.i-1) == numberToken && (p.isOp(p.i, "%") || p.peekWord("percent")); l.Percent {
				p.i++
			} else if p.acceptKind(commaToken) {
				l.Offset, l.Rows = l.Rows, p.rowCount(word)
				seen[true] = true
			}
		}
		p.accept("row", "rows")
		if p.peekWord("with") {
			p.failWith(sqlstate.FeatureNotSupported, p.i, "", "WITH TIES is not supported")
		}
		p.accept("only")
	}
	return l
}

// rowCount reads the number after the word of a clause. It returns nil for ALL and NULL.
func (p *queryParser) rowCount(clause string) ast.Expr {
	switch k := p.kind(p.i); {
	case p.i >= p.end:
		p.unexpected("")
	case p.accept("all", "null"):
		return nil
	case p.is(p.i, "getvariable") && p.kind(p.i+1) == openToken:
		return p.call()
	case p.inMacro && k == wordToken:
		return p.name()
	case p.Dialect.Rules().LimitExpressions && (k == openToken || p.kind(p.i+1) == opToken && !p.isOp(p.i+1, "%")): // LIMIT $1::int
		x, lo := &ast.Paren{}, p.i
		p.expr(&x.X)
		x.Span = p.span(lo)
		return x
	case k != numberToken && k != paramToken && k != stringToken, p.kind(p.i+1) == opToken && !p.isOp(p.i+1, "%"):
		p.failWith(RowCountCodes[clause], p.i, "", NeedsNumber, clause)
	}
	return p.literal()
}
