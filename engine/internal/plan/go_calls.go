package plan

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
)

// A Go function may take any time, so it should run once for each row. It may also fail, or guard
// what does, so saving calls must not make an expression see further rows.

// isGoCall reports whether e itself calls a function of the user's program.
func isGoCall(e Expr) bool {
	c, ok := e.(*Call)
	return ok && (c.Func.Class == function.User || c.Func.Name == function.Unnamed)
}

// hasGoCall is CallsUser without the engine's own closures.
func hasGoCall(e Expr) bool {
	return AnySubexpr(e, func(e Expr) bool {
		c, ok := e.(*Call)
		return ok && (isGoCall(c) || hasGoCall(c.Body))
	})
}

func callsGo(n Node) bool { return slices.ContainsFunc(Exprs(n), hasGoCall) }

// splitPerGroup separates those conditions on the keys of n that stay above it, where their Go
// functions run once for each group. None stays if something in n may need them as guards.
func splitPerGroup(n *Aggregate, conds []Expr) (through, stay []Expr) {
	first := slices.IndexFunc(conds, hasGoCall)
	if first < 0 || anyNode(n, mayNeedGuard) {
		return conds, nil
	}
	through, stay = split(conds[first:], func(e Expr) bool { return cost(e) < mayFail })
	return slices.Concat(conds[:first], through), stay
}

// mayNeedGuard reports whether n itself may fail for some row.
func mayNeedGuard(n Node) bool {
	switch n := n.(type) {
	case *Scan, *Filter:
		if !Has[*Join](n) && !Has[*Aggregate](n) { // a Go function would run after its conditions
			return false
		}
	case *FlatMap, *Window:
		return true
	case *Join:
		if n.Kind == Single {
			return true
		}
	case *Aggregate:
		for _, g := range n.Aggs {
			if g.Func.User || g.Func == aggregate.Sum && !neverFails(n.Input, g) {
				return true
			}
		}
	}
	return slices.ContainsFunc(Conjoin(false, Exprs(n)), func(e Expr) bool { return cost(e) == mayFail })
}

// projectGoOperands moves the operands of an aggregate that call Go functions to a projection. The
// operator evaluates its operands again for DISTINCT, and for keys outside of their expected range.
func projectGoOperands(n Node) Node {
	a, ok := n.(*Aggregate)
	if !ok || !callsGo(a) {
		return n
	}
	below := identityOf(a.Input)
	n = MapExprs(a, func(e Expr) Expr {
		if !hasGoCall(e) {
			return e
		}
		i := IndexOf(below.Exprs, e)
		if i < 0 || Reporters(below.Exprs[i]) < Reporters(e) {
			i = len(below.Exprs)
			below = extended(below, e, ShortName(e))
		}
		return ColumnFor(e, i, below.Names[i])
	})
	return n.WithInputs([]Node{below})
}

// SavesGoCalls reports whether the readers of part, an operator of n, would themselves make all
// calls of Go functions that needed makes, and there are some. needed and fold are those of Needed.
func SavesGoCalls(n, part, needed Node, fold func(Node) Node) bool {
	if mayStopEarly(n, part, false) || !anyNode(PruneColumns(needed), callsGo) {
		return false
	}
	t, isGo := &Pending{Schema: part.Fields(), Estimate: 1}, goColumns(part)
	wanted := slices.DeleteFunc(ColumnsIn(Exprs(needed)...), func(col int) bool { return !isGo[col] })
	readers, oneCallsAll, exact := 0, false, true
	eachScan(fold(Replace(n, part, NewScan(t))), t, func(s *Scan) {
		hasAll := !slices.ContainsFunc(wanted, func(col int) bool { return !slices.Contains(s.Cols, col) })
		_, guards := split(Conjuncts(s.Filter), func(e Expr) bool {
			return len(wanted) == 1 && !refersTo(e, func(i int) bool { return !isGo[s.Cols[i]] })
		})
		_, ignored := split(guards, func(e Expr) bool { return cost(e) == 0 }) // by Needed
		readers++
		oneCallsAll = oneCallsAll || hasAll && guards == nil
		exact = exact && hasAll && ignored == nil
	})
	return oneCallsAll || exact && readers <= maxReaders
}

// goColumns reports which columns of n may need a Go function.
func goColumns(n Node) []bool {
	is := make([]bool, WidthOf(n))
	var below []bool
	for _, in := range n.Inputs() {
		below = append(below, goColumns(in)...)
	}
	switch n := n.(type) {
	case *Project:
		for i, e := range n.Exprs {
			is[i] = hasGoCall(e) || refersTo(e, func(col int) bool { return below[col] })
		}
	case *Union:
		for i, needs := range below {
			is[i%len(is)] = is[i%len(is)] || needs
		}
	case *Filter, *Sort, *Limit, *Window, *Join, *FlatMap:
		copy(is, below)
	}
	return is
}
