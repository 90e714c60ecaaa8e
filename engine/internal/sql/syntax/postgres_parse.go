package syntax

import (
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// bareCalls has the functions that PostgreSQL calls without parentheses.
var bareCalls = WordSet("user", "current_user", "session_user", "current_role", "current_schema", "current_catalog")

// postgresOperand is keyword for the spellings of PostgreSQL. w is the word in lower case.
func (p *queryParser) postgresOperand(w string) ast.Expr {
	lo, next := p.i, p.kind(p.i+1)
	if bareCalls[w] && next != openToken && p.Dialect.Rules().ServerFunctions {
		c := p.callName()
		c.Span = p.span(lo)
		return c
	}
	after := lo + 1
	if next == openToken {
		after = p.skip(after)
	}
	if p.kind(after) != stringToken && !p.is(after, "with", "without", "precision", "varying") {
		return nil
	}
	// A type before a string is a cast.
	t, err := p.parseScalarType(lo)
	if err != nil || t.Hi+1 >= p.end || p.kind(t.Hi+1) != stringToken {
		return nil
	}
	p.i = t.Hi + 1
	return &ast.Cast{X: p.literal(), Type: t, At: lo, Span: p.span(lo)}
}

// noColumns reports whether the SELECT that was just read is that of EXISTS (SELECT FROM …).
func (p *queryParser) noColumns() bool {
	return p.Dialect.Rules().emptySelectList && p.is(p.i-3,
		"exists") && p.kind(p.i-2) == openToken && (p.peekWord("from", "where") || p.kind(p.i) == closeToken)
}

// Overlaps is the operator of an ast.Compare of two periods.
const Overlaps = "OVERLAPS"

// isOverlaps reports whether OVERLAPS stands between two rows, and is no alias.
func (p *queryParser) isOverlaps() bool {
	beforeRow := p.kind(p.i+1) == openToken || p.is(p.i+1, "row")
	return p.peekWord("overlaps") && p.kind(p.i-1) == closeToken && beforeRow
}

// Variadic is the name of an ast.Named for an array that stands for several arguments.
const Variadic = "VARIADIC"

// isVariadic reports whether the next argument of c is VARIADIC array.
func (p *queryParser) isVariadic(c *ast.Call) bool {
	beforeArray := p.kind(p.i+1) != opToken && p.startsOperand(p.i+1)
	return p.peekWord("variadic") && strings.Contains(c.Name, "_EXTRACT_PATH") && beforeArray
}

// RecordFunctions has the functions in FROM that make typed columns of JSON objects.
var RecordFunctions = WordSet("json_to_record", "jsonb_to_record", "json_to_recordset", "jsonb_to_recordset",
	"json_populate_record", "jsonb_populate_record", "json_populate_recordset", "jsonb_populate_recordset")

// isPopulation reports whether a call such as json_populate_record(NULL::table, json) comes next.
func (p *queryParser) isPopulation(name string) bool {
	beginsWithTable := p.is(p.i+2, "null") && p.isOp(p.i+3, "::") && p.isUserType(p.i+4)
	return beginsWithTable && RecordFunctions[strings.ToLower(name)]
}

// population reads a call that isPopulation reports. The table is not among its arguments.
func (p *queryParser) population(t *ast.Source) {
	lo, call := p.i, p.callName()
	p.i += 3
	table := p.qualified()
	t.RowType = &ast.Source{Span: table.Span, Of: table, Alias: table} // a renamed table needs no other alias
	p.sources = append(p.sources, t.RowType)
	p.expectKind(commaToken)
	p.appendExpr(&call.Args)
	p.expectKind(closeToken)
	call.Span, t.Of = p.span(lo), call
}

// columnDefinitions reads [AS] [alias] (name type, …), if it follows a call of RecordFunctions.
func (p *queryParser) columnDefinitions(t *ast.Source) {
	open := p.i
	for open < p.i+2 && p.isName(open) {
		open++
	}
	hasTypes := p.kind(open) == openToken && p.isName(open+1) && p.isName(open+2)
	if call, ok := t.Of.(*ast.Call); !ok || !hasTypes || !RecordFunctions[strings.ToLower(call.Name)] {
		return
	}
	p.accept("as")
	if p.i < open {
		t.Alias = p.name()
	}
	p.expectKind(openToken)
	p.each(func() {
		name := p.name()
		typ, err := p.parseType(p.i)
		p.check(err)
		p.i = typ.Hi + 1
		t.Definitions = append(t.Definitions, &ast.Cast{X: name, Type: typ, At: typ.Lo, Span: p.span(name.Lo)})
	})
	p.expectKind(closeToken)
}

// catalogTypeAliases has types of PostgreSQL that only casts name, with the ones that stand in.
var catalogTypeAliases = map[string]string{
	"XID": "OID", "REGOPER": "REGPROC", "REGOPERATOR": "REGPROC", "JSONPATH": "TEXT",
}

// typeWord returns the first word of the type at token i, in upper case.
func (s *Tokens) typeWord(i int) string {
	word := strings.ToUpper(s.value(i))
	if other := catalogTypeAliases[word]; other != "" && s.Dialect.Rules().CatalogTypes {
		return other
	}
	return word
}
