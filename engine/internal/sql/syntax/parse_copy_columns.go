package syntax

import (
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/names"
)

// copyColumns reads the list in COPY t (column, …), whose table begins at token lo. Before FROM it
// returns the change that gives the other columns their defaults. Otherwise it sets st.Query.
func (p *parser) copyColumns(st *Copy, lo int) (*Change, error) {
	open, end := p.i, p.mate(p.i)+1
	columns, err := parseTokens(p.Tokens, open, end, (*queryParser).columnNames)
	if err != nil {
		return nil, err
	}
	p.i = end
	if p.is(end, "from") {
		return &Change{
			Kind: "COPY", Table: st.Table, Appends: true, At: open - 1, Alias: names.Own(st.Table.Name),
			query: &Query{Tokens: p.Tokens, Hi: p.end}, Body: &CopyStream{ColumnNames: columns},
		}, nil
	}
	table := &ast.Name{Span: ast.Span{Lo: lo, Hi: open - 1}, Name: st.Table.Name}
	body := &ast.Select{Span: ast.Span{Lo: lo, Hi: end - 1}, From: &ast.Source{Span: table.Span, Of: table}}
	for _, c := range columns {
		body.Items = append(body.Items, &ast.Item{X: c})
	}
	st.Query = &Query{Tokens: p.Tokens, Body: &ast.Query{Span: body.Span, Body: body}, Lo: lo, Hi: end}
	st.Table = Ref{}
	return nil, nil
}
