package syntax

import (
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/tables/names"
)

// copyColumns reads the rest of COPY t (column, …), whose table begins at token lo.
func (p *parser) copyColumns(t Ref, lo int) (Statement, error) {
	open, end := p.i, p.mate(p.i)+1
	columns, err := parseTokens(p.Tokens, open, end, (*queryParser).columnNames)
	if err != nil {
		return nil, err
	}
	p.i = end
	if p.accept("from") { // a change gives the other columns their defaults
		into := p.copyInto(t, open-1)
		into.Body = &CopyStream{ColumnNames: columns}
		return p.copyFrom(t, into)
	}
	if !p.accept("to") {
		return nil, p.expected("FROM or TO", copyUsage)
	}
	table := &ast.Name{Span: ast.Span{Lo: lo, Hi: open - 1}, Name: t.Name}
	body := &ast.Select{Span: ast.Span{Lo: lo, Hi: end - 1}, From: &ast.Source{Span: table.Span, Of: table}}
	for _, c := range columns {
		body.Items = append(body.Items, &ast.Item{X: c})
	}
	return p.copyTo(&Query{Tokens: p.Tokens, Body: &ast.Query{Span: body.Span, Body: body}, Lo: lo, Hi: end})
}

// copyInto returns a Load.Into without columns. Its errors point at a token.
func (p *parser) copyInto(t Ref, at int) *Change {
	return &Change{
		Kind: "COPY", Table: t, Appends: true, At: at, Alias: names.Own(t.Name),
		query: &Query{Tokens: p.Tokens, Hi: p.end},
	}
}
