package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Fields returns the scanned columns.
func (n *Scan) Fields() []column.Field {
	f := make([]column.Field, len(n.Cols))
	for i := range f {
		f[i] = n.Field(i)
	}
	return f
}

// Field returns Fields()[i], without making the others.
func (n *Scan) Field(i int) column.Field {
	f := FieldOf(n.Table, n.Cols[i])
	if n.View(i).Scale != nil {
		f.Type = column.Int
	} else if n.HidesDigits(i) {
		f.Type = n.Kinds[n.Cols[i]].SeenAs
	}
	return f
}

// Seen returns n with the types that queries see.
func (n *Scan) Seen() *Scan {
	s := *n
	s.AsNumbers = slices.ContainsFunc(n.Kinds, sqltype.Kind.StoresDigits)
	return &s
}

// HidesDigits reports whether column i of n has numbers whose digits the table stores.
func (n *Scan) HidesDigits(i int) bool { return n.AsNumbers && n.Kinds.At(n.Cols[i]).StoresDigits() }

// Fields returns the columns of the literal rows.
func (n *Values) Fields() []column.Field { return n.Columns }

// Fields returns the input's columns.
func (n *Filter) Fields() []column.Field { return n.Input.Fields() }

// Fields returns a column for each expression.
func (n *Project) Fields() []column.Field {
	f := make([]column.Field, len(n.Exprs))
	for i, e := range n.Exprs {
		f[i] = column.Field{Name: n.Names[i], Type: e.Type()}
	}
	return f
}

// Fields returns the keys, then the aggregates.
func (n *Aggregate) Fields() []column.Field {
	f := make([]column.Field, 0, len(n.Names))
	for i, k := range n.Keys {
		f = append(f, column.Field{Name: n.Names[i], Type: k.Type()})
	}
	for i, a := range n.Aggs {
		f = append(f, column.Field{Name: n.Names[len(n.Keys)+i], Type: a.T})
	}
	return f
}

// Fields returns the input's columns.
func (n *Sort) Fields() []column.Field { return n.Input.Fields() }

// Fields returns the input's columns.
func (n *Limit) Fields() []column.Field { return n.Input.Fields() }

// Fields returns the first input's columns.
func (n *Union) Fields() []column.Field { return n.Ins[0].Fields() }

// Inputs returns nothing: a scan is a leaf.
func (n *Scan) Inputs() []Node { return nil }

// Inputs returns nothing: literal rows are a leaf.
func (n *Values) Inputs() []Node { return nil }

// Inputs returns the one input.
func (n *Filter) Inputs() []Node { return []Node{n.Input} }

// Inputs returns the one input.
func (n *Project) Inputs() []Node { return []Node{n.Input} }

// Inputs returns the one input.
func (n *Aggregate) Inputs() []Node { return []Node{n.Input} }

// Inputs returns the one input.
func (n *Sort) Inputs() []Node { return []Node{n.Input} }

// Inputs returns the one input.
func (n *Limit) Inputs() []Node { return []Node{n.Input} }

// Inputs returns the united inputs, in order.
func (n *Union) Inputs() []Node { return n.Ins }

// WithInputs returns n.
func (n *Scan) WithInputs([]Node) Node { return n }

// WithInputs returns n.
func (n *Values) WithInputs([]Node) Node { return n }

// WithInputs returns a copy of n over in[0].
func (n *Filter) WithInputs(in []Node) Node { c := *n; c.Input = in[0]; return &c }

// WithInputs returns a copy of n over in[0].
func (n *Project) WithInputs(in []Node) Node { c := *n; c.Input = in[0]; return &c }

// WithInputs returns a copy of n over in[0].
func (n *Aggregate) WithInputs(in []Node) Node { c := *n; c.Input = in[0]; return &c }

// WithInputs returns a copy of n over in[0].
func (n *Sort) WithInputs(in []Node) Node { c := *n; c.Input = in[0]; return &c }

// WithInputs returns a copy of n over in[0].
func (n *Limit) WithInputs(in []Node) Node { c := *n; c.Input = in[0]; return &c }

// WithInputs returns a union of in.
func (n *Union) WithInputs(in []Node) Node { return &Union{Ins: in, Tied: n.Tied} }

// WidthOf returns len(n.Fields()), but faster for joins of many tables.
func WidthOf(n Node) int {
	width := 0
	for j, ok := n.(*Join); ok; j, ok = n.(*Join) {
		n, width = j.Left, width+addedWidth(j)
	}
	switch n := n.(type) {
	case *Scan:
		return width + len(n.Cols)
	case *Project:
		return width + len(n.Exprs)
	case *Aggregate:
		return width + len(n.Keys) + len(n.Aggs)
	case *Filter, *Sort, *Limit:
		return width + WidthOf(n.(PassThrough).Passes())
	case *Window:
		return width + WidthOf(n.Input) + len(n.Calls)
	}
	return width + len(n.Fields())
}

// addedWidth returns the number of columns that n has after those of its left input.
func addedWidth(n *Join) int {
	switch n.Kind {
	case Semi, Anti:
		return 0
	case Mark:
		return 1
	}
	return WidthOf(n.Right)
}

// appendFields appends n.Fields() to f. It copies each column once, however deep the joins are.
func appendFields(f []column.Field, n Node) []column.Field {
	switch n := n.(type) {
	case *Filter:
		return appendFields(f, n.Input)
	case *Join:
		f = appendFields(f, n.Left)
		switch n.Kind {
		case Semi, Anti:
			return f
		case Mark:
			return append(f, column.Field{Name: n.Name, Type: column.Bool})
		}
		return appendFields(f, n.Right)
	}
	return append(f, n.Fields()...)
}
