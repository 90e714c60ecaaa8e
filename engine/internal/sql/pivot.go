package sql

import (
	"context"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// Runner is a Catalogue that can run a plan while a query is bound. PIVOT needs it for its columns.
type Runner interface {
	// Values returns the first column of the result of n.
	Values(ctx context.Context, n plan.Node) ([]column.Value, error)
}

// maxPivot is the largest number of values of the column, or of combinations of several ones.
const maxPivot = 500

// pivoted is a combination of values of the keys of a PIVOT.
type pivoted struct {
	conds []ast.Expr
	names []string
}

// pivot binds a PIVOT as a SELECT with an aggregate and a FILTER for each column.
func (b *binder) pivot(p *ast.Pivot, around *ast.Query, outer *scope) (*rel, error) {
	combinations, err := b.combinations(p)
	if err != nil {
		return nil, err
	}
	s := &ast.Select{Span: p.Span, From: p.From, Group: p.Group, GroupAll: p.Group == nil}
	for _, x := range p.Group {
		s.Items = append(s.Items, &ast.Item{X: x})
	}
	if s.GroupAll {
		s.Items = []*ast.Item{{X: b.otherColumns(p)}}
	}
	aggs := p.Aggregates
	if aggs == nil {
		aggs = []*ast.Item{{X: &ast.Call{Span: p.Span, Name: "COUNT"}}}
	}
	for _, c := range combinations {
		for _, a := range aggs {
			written, ok := a.X.(*ast.Call)
			if !ok || written.Filter != nil {
				return nil, b.errorf(start(a.X), "the statement is "+pivotUsage, "PIVOT needs aggregates such as SUM(x)")
			}
			call, name := *written, strings.Join(c.names, "_")
			if call.Filter = (&ast.Logic{Span: call.Span, Args: c.conds}); a.Alias != nil || len(aggs) > 1 {
				name += "_" + b.nameOf(a)
			}
			s.Items = append(s.Items, &ast.Item{X: &call, Alias: &ast.Name{Name: name}})
		}
	}
	return b.selectStmt(s, around, outer)
}

// nameOf returns what a value or an aggregate adds to the name of a column.
func (b *binder) nameOf(it *ast.Item) string {
	switch at := it.X.Place(); {
	case it.Alias != nil:
		return it.Alias.Name
	case at.Lo == at.Hi:
		return b.value(at.Lo)
	}
	return b.textOf(it.X)
}

// otherColumns returns a * without the columns that the keys and aggregates of p name.
func (b *binder) otherColumns(p *ast.Pivot) *ast.Star {
	star := &ast.Star{Span: p.Span}
	without := func(x ast.Expr) {
		for i := start(x); i <= x.Place().Hi; i++ {
			if next := b.kind(i + 1); b.isName(i) && next != open && next != dot {
				star.Changes = append(star.Changes, ast.Change{Item: &ast.Item{X: &ast.Name{Name: b.value(i)}}})
			}
		}
	}
	for _, k := range p.Keys {
		without(k.X)
	}
	for _, a := range p.Aggregates {
		without(a.X)
	}
	return star
}

func (b *binder) combinations(p *ast.Pivot) ([]pivoted, error) {
	all := []pivoted{{}}
	for _, k := range p.Keys {
		values, err := b.pivotValues(p, k)
		if err != nil {
			return nil, err
		}
		if len(all)*len(values) > maxPivot {
			return nil, b.errorf(start(k.X), "write them: PIVOT t ON column IN (value, …)", "the column of PIVOT has too many values")
		}
		var next []pivoted
		for _, c := range all {
			for _, v := range values {
				equal := &ast.Compare{Span: k.X.Place(), Op: "=", Left: k.X, Right: v.X}
				next = append(next, pivoted{append(slices.Clip(c.conds), equal), append(slices.Clip(c.names), b.nameOf(v))})
			}
		}
		all = next
	}
	return all, nil
}

// pivotValues returns the values of a key: those of the statement, or else those in the table.
func (b *binder) pivotValues(p *ast.Pivot, k *ast.PivotKey) ([]*ast.Item, error) {
	if k.Values != nil {
		return k.Values, nil
	}
	at := k.X.Place()
	runner, ok := b.cat.(Runner)
	if !ok {
		return nil, b.errorf(at.Lo, "write them: PIVOT t ON column IN (value, …)", "the values of the column of PIVOT cannot be read here")
	}
	distinct := &ast.Select{Span: at, Distinct: true, Items: []*ast.Item{{X: k.X}}, From: p.From, Where: &ast.Is{Span: at, Not: true, What: "NULL", X: k.X}}
	r, err := b.query(&ast.Query{Span: at, Body: distinct}, nil)
	if err != nil {
		return nil, err
	}
	sorted := &plan.Sort{Input: r.node, Keys: []plan.SortKey{{Expr: plan.KeyOf(columnOf(r.cols, 0))}}, Limit: -1}
	values, err := runner.Values(b.ctx, &plan.Limit{Input: sorted, Limit: maxPivot + 1})
	items := make([]*ast.Item, len(values))
	for i, v := range values {
		items[i] = &ast.Item{X: &ast.Value{Span: at, Value: v}, Alias: &ast.Name{Name: v.String()}}
	}
	return items, err
}
