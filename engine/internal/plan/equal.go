package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
)

// Equal reports whether a and b are the same expression: the same functions over the same columns
// and constants. It compares columns by their index, not by their name.
func Equal(a, b Expr) bool {
	if a == b {
		return true
	}
	switch a := a.(type) {
	case *Column:
		b, ok := b.(*Column)
		return ok && a.Index == b.Index && a.T == b.T
	case *Const:
		b, ok := b.(*Const)
		return ok && a.Value == b.Value && a.Kind.Of == b.Kind.Of
	case *Call:
		b, ok := b.(*Call)
		sameKernel := ok && a.Func == b.Func && a.Overload == b.Overload && a.JoinCheck == b.JoinCheck
		return sameKernel && a.IsExact() == b.IsExact() && EqualAll(a.Args, b.Args) && Equal(a.Body, b.Body)
	case *Cast:
		b, ok := b.(*Cast)
		sameType := ok && a.To == b.To && (a.Kind.Of == column.Decimal) == (b.Kind.Of == column.Decimal)
		sameType = sameType && a.Kind.IsHuge() == b.Kind.IsHuge()
		return sameType && Equal(a.X, b.X)
	case *Logic:
		b, ok := b.(*Logic)
		return ok && a.Or == b.Or && EqualAll(a.Args, b.Args)
	case *Not:
		b, ok := b.(*Not)
		return ok && Equal(a.X, b.X)
	case *IsNull:
		b, ok := b.(*IsNull)
		return ok && a.Negate == b.Negate && Equal(a.X, b.X)
	case *Case:
		b, ok := b.(*Case)
		return ok && a.T == b.T && EqualAll(Children(a), Children(b))
	case *In:
		b, ok := b.(*In)
		return ok && a.HasNull == b.HasNull && a.Set == b.Set && slices.Equal(a.List, b.List) && Equal(a.X, b.X)
	case *Subquery:
		b, ok := b.(*Subquery)
		return ok && a.Kind == b.Kind && a.T == b.T && EqualAll(Children(a), Children(b)) && Equal(a.Test, b.Test) && equalNodes(a.Plan, b.Plan)
	case *Param:
		b, ok := b.(*Param)
		return ok && a.Index == b.Index && a.T == b.T
	case interface{ Equal(Expr) bool }:
		return a.Equal(b)
	}
	return false
}

// equalNodes reports whether a and b are the same plan, as when a subquery is written twice. It
// ignores the names of columns.
func equalNodes(a, b Node) bool {
	if a == b {
		return true
	}
	same := false
	switch a := a.(type) {
	case *Scan:
		b, ok := b.(*Scan)
		same = ok && a.Table == b.Table && slices.Equal(a.Cols, b.Cols) && slices.Equal(a.Views, b.Views) && Equal(a.Filter, b.Filter) &&
			slices.Equal(a.Chunks, b.Chunks) && (a.Chunks == nil) == (b.Chunks == nil)
	case *Values:
		b, ok := b.(*Values)
		same = ok && slices.EqualFunc(a.Rows, b.Rows, slices.Equal)
	case *Filter:
		b, ok := b.(*Filter)
		same = ok && Equal(a.Cond, b.Cond)
	case *Project:
		b, ok := b.(*Project)
		same = ok && EqualAll(a.Exprs, b.Exprs)
	case *Aggregate:
		b, ok := b.(*Aggregate)
		same = ok && EqualAll(a.Keys, b.Keys) && slices.EqualFunc(a.Aggs, b.Aggs, EqualAgg)
	case *Sort:
		b, ok := b.(*Sort)
		same = ok && a.Limit == b.Limit && a.Offset == b.Offset && slices.EqualFunc(a.Keys, b.Keys, equalKey)
	case *Limit:
		b, ok := b.(*Limit)
		same = ok && a.Limit == b.Limit && a.Offset == b.Offset
	case *Window:
		b, ok := b.(*Window)
		same = ok && a.SortsAs(b) && slices.EqualFunc(a.Calls, b.Calls, WindowCall.Equal)
	case *FlatMap:
		b, ok := b.(*FlatMap)
		same = ok && a.Func == nil && a.Outer == b.Outer && slices.EqualFunc(a.Lists, b.Lists, List.equal) && slices.Equal(a.Parts, b.Parts)
	case *Union:
		_, same = b.(*Union)
	case *Join:
		b, ok := b.(*Join)
		same = ok && a.GuardedKeys == b.GuardedKeys &&
			a.Kind == b.Kind && a.KeepLeft == b.KeepLeft && a.KeepRight == b.KeepRight && Equal(a.On, b.On) && Equal(a.Test, b.Test)
	}
	return same && slices.EqualFunc(a.Inputs(), b.Inputs(), equalNodes)
}

func equalKey(a, b SortKey) bool { return a.Desc == b.Desc && Equal(a.Expr, b.Expr) }

// EqualAll is Equal for lists of expressions.
func EqualAll(a, b []Expr) bool { return slices.EqualFunc(a, b, Equal) }

// EqualAgg reports whether a and b are the same aggregate over the same input.
func EqualAgg(a, b Agg) bool {
	return a.Func == b.Func && a.Distinct == b.Distinct && a.Param == b.Param && a.K == b.K && a.As == b.As &&
		a.Separator == b.Separator && a.T == b.T && EqualAll(a.Args, b.Args) && Reporters(a.Args...) == Reporters(b.Args...) &&
		slices.EqualFunc(a.OrderBy, b.OrderBy, equalKey)
}
