package syntax

import (
	"cmp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// call reads a call of a function, with all that may follow it. first is the x of x.f().
func (p *queryParser) call(first ...ast.Expr) *ast.Call {
	lo := p.i
	c := p.callName()
	c.Args = first
	if c.Name == "COLUMNS" && p.columns == nil {
		p.columns = c
	}
	isAggregate := p.functions.IsAggregate(c)
	p.i++
	if c.Distinct = p.acceptWords("distinct"); isAggregate && !c.Distinct && p.startsOperand(p.i+1) {
		p.acceptWords("all") // the default
	}
	window := aggregate.LookupWindow(c.Name) != nil
	if p.kind(p.i) != closeToken && !(window && p.is(p.i, "order") && p.is(p.i+1, "by")) || c.Distinct {
		p.arguments(c)
	}
	p.nulls(c)
	if isAggregate || window {
		c.Order = p.orderBy()
		p.nulls(c)
	}
	if c.Name == "GROUP_CONCAT" && p.isString(p.i+1) && p.acceptWords("separator") {
		c.Separator = p.literal()
	}
	if alias := p.alias(); alias != nil {
		if k := p.kind(p.i); k != commaToken && k != closeToken {
			p.unexpected("")
		}
		p.fail(alias.Lo, "a comma or an operator may be missing", "an argument of %s cannot have an alias", c.Name)
	}
	p.expectKind(closeToken)
	if isAggregate && c.Order == nil && p.kind(p.i+2) == openToken && p.acceptWords("within", "group") {
		p.withinGroup(c, lo)
	}
	if p.kind(p.i+1) == openToken && (p.is(p.i+2, "where") || p.Dialect.Rules().shorthands) && p.acceptWords("filter") {
		p.i++
		p.accept("where")
		p.expr(&c.Filter)
		p.expectKind(closeToken)
	}
	if p.is(p.i+2, "over") { // else the words belong to a call around this one
		p.nulls(c)
	}
	if (p.kind(p.i+1) == openToken || p.isName(p.i+1)) && p.acceptWords("over") {
		c.Over = p.window()
	}
	if !isAggregate && KeywordIn(c.Name, plainCalls...) && (c.Distinct || c.Nulls != "" || c.Filter != nil || c.Over != nil) {
		p.fail(lo, "", "%s takes no DISTINCT, FILTER, OVER, IGNORE NULLS or RESPECT NULLS", c.Name)
	}
	if isAggregate && p.Dialect.Rules().Formulas && p.peekWord("export_state") { // the word would pass for an alias
		p.failWith(sqlstate.FeatureNotSupported, p.i, "", "EXPORT_STATE is not supported")
	}
	c.Span = p.span(lo)
	return c
}

// callName reads the name of a function. It resolves a synonym, whose arguments have the syntax of
// the function that it stands for.
func (p *queryParser) callName() *ast.Call {
	written := p.value(p.i)
	name := strings.ToUpper(written)
	p.i++
	if same := p.functions.Synonym(name); same != "" {
		return &ast.Call{Name: same, Synonym: name, Written: written}
	}
	return &ast.Call{Name: name, Written: written}
}

// plainCalls look like calls of functions, but the binder reads only their arguments.
var plainCalls = []string{"COLUMNS", "CUBE", "GENERATE_SERIES", "RANGE", "ROLLUP", "SETS", "UNNEST"}

func (p *queryParser) nulls(c *ast.Call) {
	if !p.peekWord("ignore", "respect") || !p.is(p.i+1, "nulls") {
		return
	}
	word := p.upper()
	if c.Nulls != "" && c.Nulls != word {
		p.fail(p.i-1, "leave out one of them", "a call cannot have IGNORE NULLS and RESPECT NULLS")
	}
	c.Nulls = word
	p.i++
}

// withinGroup reads the (ORDER BY x) of the call at token lo.
func (p *queryParser) withinGroup(c *ast.Call, lo int) {
	p.i++
	if c.Args == nil && p.acceptWords("order", "by") { // MODE() WITHIN GROUP (ORDER BY x) is MODE(x)
		p.exprs(&c.Args)
	} else if c.Order = p.orderBy(); c.Order == nil {
		p.fail(lo, "write "+c.Name+"(p) WITHIN GROUP (ORDER BY x)", "%s needs an expression after ORDER BY", c.Name)
	}
	p.expectKind(closeToken)
}

// arguments reads one or more arguments.
func (p *queryParser) arguments(c *ast.Call) {
	switch {
	case c.Name == "TRIM" && p.peekWord("both", "leading", "trailing") && p.startsOperand(p.i+1):
		c.Side = p.upper()
		p.acceptWords("from")
	case c.Name == "EXTRACT" && p.kind(p.i) == wordToken && p.is(p.i+1, "from"):
		c.Args = append(c.Args, &ast.Value{Value: column.StringValue(p.upper()), Span: p.span(p.i - 1)})
		p.i++
	case c.Name == "POSITION" && p.is(p.next(p.i, "in"), "in"):
		p.upTo(p.next(p.i, "in"), func() { p.appendExpr(&c.Args) })
		p.expectWord("in")
	}
	part := c.Name == "SUBSTRING" || c.Name == "SUBSTR" || c.Name == "MID"
	for {
		p.argument(c)
		switch {
		case p.acceptKind(commaToken), (part || c.Name == "EXTRACT") && p.acceptWords("from"):
		case c.Name == "OVERLAY" && p.accept("placing", "from", "for"):
		case c.Name == "TRIM" && p.acceptWords("from"):
			c.Side = cmp.Or(c.Side, "BOTH")
		case !part || !p.acceptWords("for"):
			return
		case len(c.Args) == 1: // SUBSTRING(s FOR n) starts at 1
			c.Args = append(c.Args, &ast.Value{Span: p.span(p.i - 1), Value: column.IntValue(1)})
		}
	}
}

const maxWindows = 200

// windowClause reads WINDOW w AS (…), …, if it is there.
func (p *queryParser) windowClause(s *ast.Select) {
	if !p.acceptWords("window") {
		return
	}
	p.each(func() {
		name := p.name()
		if len(s.Windows) == maxWindows {
			p.failWith(sqlstate.ProgramLimitExceeded, name.Lo, "", "more than %d named windows", maxWindows)
		}
		if slices.ContainsFunc(s.Windows, func(w *ast.Window) bool { return strings.EqualFold(w.Name.Name, name.Name) }) {
			p.fail(name.Lo, "", "WINDOW defines %s twice", name.Name)
		}
		p.expectWord("as")
		w := p.window()
		w.Name, s.Windows = name, append(s.Windows, w)
	})
}

// window reads the name of a window, or ([name] PARTITION BY … ORDER BY … ROWS …).
func (p *queryParser) window() *ast.Window {
	w := &ast.Window{Span: ast.Span{Lo: p.i, Hi: p.mate(p.i)}}
	if p.isReserved(p.i) {
		p.unexpected("")
	}
	if !p.acceptKind(openToken) {
		w.Base = p.name()
		return w
	}
	if p.isName(p.i) && !p.peekWord("partition", "order", "rows", "range", "groups") {
		w.Base = p.name()
	}
	if p.acceptWords("partition", "by") {
		p.exprs(&w.Partition)
	}
	w.Order = p.orderBy()
	if p.peekWord("rows", "range", "groups") {
		w.Frame = p.frame()
	}
	if !p.acceptKind(closeToken) {
		p.unexpected("a window has partitions, an order and a frame, in this sequence")
	}
	return w
}

func (p *queryParser) frame() *ast.Frame {
	lo := p.i
	f := &ast.Frame{Unit: p.upper()}
	between := p.acceptWords("between")
	p.bound(&f.From)
	if between {
		p.expectWord("and")
		p.bound(&f.To)
	}
	switch {
	case !p.acceptWords("exclude"), p.acceptWords("no", "others"):
	case p.acceptWords("current", "row"):
		f.Exclude = "CURRENT ROW"
	case p.peekWord("group", "ties"):
		f.Exclude = p.upper()
	default:
		p.unexpected("")
	}
	f.Span = p.span(lo)
	return f
}

func (p *queryParser) bound(b *ast.Bound) {
	if p.acceptWords("current", "row") {
		return
	}
	if !p.acceptWords("unbounded") {
		p.expr(&b.X)
	}
	b.Side = -1
	if !p.acceptWords("preceding") {
		b.Side = 1
		p.expectWord("following")
	}
}
