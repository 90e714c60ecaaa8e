package plan

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Agg is one aggregate of an Aggregate. Make it with NewAgg.
type Agg struct {
	Func      *aggregate.Func
	Args      []Expr  // none for COUNT(*)
	Distinct  bool    // aggregate each distinct value, or tuple of values, once
	Param     float64 // p, if the function takes an aggregate.Fraction
	K         int     // k, if the function takes an aggregate.RowLimit
	Separator string
	OrderBy   []SortKey // the order of GROUP_CONCAT, FIRST_VALUE and the like; over the operator's input
	T         column.Type
	As        sqltype.Kind // the result's kind, where a dialect gives it more digits than the function does
	Label     *Label       // may be nil
}

// NewAgg returns a with its arguments cast to the types that the function takes, and with the type
// of the result. It returns an error if the function does not take the arguments.
func NewAgg(a Agg) (Agg, error) {
	f := a.Func
	if n := len(a.Args); n != f.Args && (f.Args != aggregate.Several || n == 0 && a.Distinct) {
		return a, fmt.Errorf("%s takes %d arguments, not %d", f.Name, max(f.Args, 1), n)
	}
	switch {
	case f.Param == aggregate.Fraction && !(a.Param >= 0 && a.Param <= 1):
		return a, fmt.Errorf("the p of %s must be a number from 0 to 1, not %v", f.Usage, a.Param)
	case f.Param == aggregate.RowLimit && (a.K < 1 || a.K > aggregate.MaxRows):
		return a, fmt.Errorf("the k of %s must be a whole number from 1 to %d, not %d", f.Usage, aggregate.MaxRows, a.K)
	}
	a.T = f.Types[column.Int] // COUNT(*) has no argument
	args := make([]Expr, len(a.Args))
	for i, x := range a.Args {
		x = ExactArgument(f, x)
		t, ok := f.Takes(x.Type())
		if !ok {
			x = AsNumber(x)
			t, ok = f.Takes(x.Type())
		}
		if !ok && IsAlwaysNull(x) {
			t, ok = f.Takes(column.Bool)
		}
		switch {
		case !ok && x.Type() == column.String:
			return a, function.TypeErrorf(sqlstate.UndefinedFunction,
				"%s takes numbers, but %s is %s: use CAST(%s AS DOUBLE)", f.Name, x, reportedType(x), x)
		case !ok && f == aggregate.Ntile:
			return a, fmt.Errorf("the n of %s must be an INT", f.Usage)
		case !ok:
			return a, function.TypeErrorf("", "%s takes %s, but %s is %s", f.Name, BoolType, x, reportedType(x))
		}
		args[i] = Convert(x, t)
	}
	if len(args) > 0 {
		a.T = f.Types[args[0].Type()]
	}
	a.Args = args
	return a, nil
}

// String returns the aggregate as SQL.
func (a Agg) String() string {
	args := list(a.Args)
	name := a.Func.Name
	if len(a.Args) == 0 && a.Func == aggregate.Count {
		args = "*"
	} else if a.Func == aggregate.Collect || a.Func == aggregate.CollectJSON {
		name, args = "LIST", a.Args[1].String()
	}
	switch a.Func.Param {
	case aggregate.Fraction:
		args += ", " + column.FormatFloat(a.Param)
	case aggregate.RowLimit:
		args += ", " + strconv.Itoa(a.K)
	}
	if len(a.OrderBy) > 0 {
		args += " ORDER BY " + keys(a.OrderBy)
	}
	if a.Func == aggregate.GroupConcat {
		args += " SEPARATOR " + literal(column.StringValue(a.Separator))
	}
	if a.Distinct {
		args = "DISTINCT " + args
	}
	return name + "(" + args + ")"
}

// SortKeysOf returns the keys that calls of function.AppendSortKey have joined to e, or nil if e is
// anything else.
func SortKeysOf(e Expr) (keys []SortKey) {
	for args := CallOf(function.AppendSortKey, e); args != nil; args = CallOf(function.AppendSortKey, e) {
		desc, ok := args[2].(*Const)
		if !ok {
			return nil
		}
		keys = append(keys, SortKey{Expr: args[1], Desc: desc.Value.Int != 0})
		e = args[0]
	}
	if c, ok := e.(*Const); !ok || c.Value != column.StringValue("") {
		return nil
	}
	slices.Reverse(keys)
	return keys
}
