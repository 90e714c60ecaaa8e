package statement

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/collate"
)

// forTable optimizes a bound plan whose rows become a new table, and returns the columns of that.
// A DECIMAL stores its digits unless a FLOAT is proven to hold them.
func (c *Core) forTable(ctx context.Context, n plan.Node, tables *Tables, optimize func(plan.Node) (plan.Node, error)) (_ plan.Node, schema collate.Schema, err error) {
	schema = plan.SchemaOf(n)
	isDecimal := func(k collate.Kind) bool { return k.Of == column.Decimal }
	if slices.ContainsFunc(schema.Kinds, isDecimal) && c.Loader.StoresDigits() {
		if n, err = c.withoutSubqueries(ctx, n, tables); err != nil {
			return nil, schema, err
		}
		wide, seen := plan.WideColumns(n), schema
		schema = collate.Schema{}
		for i, f := range seen.Columns {
			t := seen.Type(i)
			if isDecimal(t.Kind) && (t.AnyScale || wide != nil && wide[i]) {
				t = t.AsDigits()
			}
			schema.Add(f.Name, t)
		}
		n = asStored(n, seen, schema.Kinds)
	}
	if n, err = optimize(n); err == nil {
		schema.Columns = n.Fields()
	}
	return n, schema, err
}

// asStored returns the rows of n, which has the columns seen, with digits where a kind stores them.
func asStored(n plan.Node, seen collate.Schema, kinds collate.Kinds) plan.Node {
	if !slices.ContainsFunc(kinds, collate.Kind.StoresDigits) {
		return n
	}
	p := &plan.Project{Input: n, Names: plan.NamesOf(n)}
	for i, name := range p.Names {
		p.Exprs = append(p.Exprs, plan.AsStored(plan.NewColumn(i, name, seen.Type(i)), kinds.At(i).Type()))
	}
	return p
}

// seenValues replaces the digits in a row by their numbers. kinds are those of its columns.
func seenValues(row []column.Value, kinds func(i int) collate.Kind) []column.Value {
	for i, v := range row {
		if k := kinds(i); k.StoresDigits() && v.Valid {
			row[i], _ = k.NumberOf(v.Str)
		}
	}
	return row
}
