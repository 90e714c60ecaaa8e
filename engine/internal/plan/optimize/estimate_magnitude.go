package optimize

import (
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// neverFails reports whether g can be computed for any rows of in, also those without a match.
func neverFails(in plan.Node, g plan.Agg) bool {
	if g.Func == aggregate.Sum {
		return sumFits(in, g.Args[0], plan.MaxRows(in))
	}
	return !canFailOrWarn(g.Args[0]) || sumFits(in, g.Args[0], 1)
}

// staysInRange reports whether e is arithmetic that cannot overflow in the rows of n.
func staysInRange(n plan.Node, e plan.Expr) bool {
	if x := unwhole(e); x != e {
		return magnitude(n, x) < 1<<62
	}
	return sumFits(n, e, 1)
}

// sumFits reports whether neither x, an expression over n, nor a sum of some of its values can
// overflow.
func sumFits(n plan.Node, x plan.Expr, values int64) bool {
	if x := unwhole(x); x.Type() == column.Float {
		return magnitude(n, x) < 1e200
	}
	return x.Type() != column.String && magnitude(n, x)*float64(min(max(values, 1), maxSummands)) < 1<<63-1<<20
}

// maxSummands is more rows than any node adds.
const maxSummands = 1 << 39

// unwhole returns the FLOATs that e has as INTs if it is a call of WholeInt, and else e.
func unwhole(e plan.Expr) plan.Expr {
	if args := plan.CallOf(function.WholeInt, e); args != nil {
		return args[0]
	}
	return e
}

// magnitude returns a bound for the absolute values of a sum or product of columns and of its
// parts, or infinity.
func magnitude(n plan.Node, e plan.Expr) float64 { return magnitudeWithin(n, e, new(int)) }

func magnitudeWithin(n plan.Node, e plan.Expr, visits *int) float64 {
	if *visits++; *visits > plan.MaxVisits {
		return math.Inf(1)
	}
	magnitude := func(n plan.Node, e plan.Expr) float64 { return magnitudeWithin(n, e, visits) }
	size := func(v column.Value) float64 { return max(1, math.Abs(v.Float), math.Abs(float64(v.Int))) }
	switch x := e.(type) {
	case *plan.Const:
		return size(x.Value)
	case *plan.IsNull:
		if plan.IsColumn(x.X) || magnitude(n, x.X) < 1<<62 {
			return 1
		}
	case *plan.Case:
		most := magnitude(n, x.Else)
		for _, w := range x.Whens {
			if canFailOrWarn(w.Cond) {
				return math.Inf(1)
			}
			most = max(most, magnitude(n, w.Then))
		}
		return most
	case *plan.Cast:
		if x.X.Type() == column.Float && x.To == column.Int {
			return magnitude(n, x.X) + 1
		}
		if x.X.Type() < x.To && x.To != column.String {
			if m := magnitude(n, x.X); m < 1<<62 { // else the INT may overflow
				return m
			}
			if !canFailOrWarn(x.X) {
				return 1 << 63
			}
		}
	case *plan.Call:
		switch name := x.Func.Name; {
		case e.Type() == column.String, len(x.Args) == 0:
		case name == "LENGTH" && plan.IsColumn(x.Args[0]):
			return 1 << 31
		case x.Func.Class == "date" && e.Type() == column.Int && !canFail(x):
			return magnitudeOfTime(n, x)
		case x.Args[0].Type() != e.Type(), x.Func.IsUser():
		case slices.Contains(roundsOrChooses, strings.TrimPrefix(name, "STRICT ")) && !plan.CanFail(x) && !plan.MayLose(x):
			most := 1.0
			for _, arg := range x.Args {
				most += magnitude(n, arg)
			}
			return most
		case name == "ABS", name == "NEG":
			return magnitude(n, x.Args[0])
		case len(x.Args) < 2:
		case x.Func == function.InRange:
			least, most := plan.ConstAt(x, 1), plan.ConstAt(x, 2)
			if m := magnitude(n, x.Args[0]); position(least) <= -m && m <= position(most) {
				return m
			}
		case dividesByConstant(x):
			return magnitude(n, x.Args[0])
		case name == "+", name == "-", name == "COALESCE" && len(x.Args) == 2:
			return magnitude(n, x.Args[0]) + magnitude(n, x.Args[1])
		case name == "*":
			return magnitude(n, x.Args[0]) * magnitude(n, x.Args[1])
		case x.Func == function.Units:
			return magnitude(n, x.Args[0]) * math.Pow10(int(plan.ConstAt(x, 1).Int))
		case x.Func == function.OfUnits:
			return max(1, magnitude(n, x.Args[0])/plan.ConstAt(x, 1).Float)
		}
	case *plan.Column:
		if u, ok := n.(*plan.Union); ok {
			most := 1.0
			for _, in := range u.Ins {
				most = max(most, magnitude(in, e))
			}
			return most
		}
		if a, ok := n.(*plan.Aggregate); ok && x.Index >= len(a.Keys) {
			rows := float64(max(1, plan.MaxRows(a.Input)))
			switch g := a.Aggs[x.Index-len(a.Keys)]; g.Func {
			case aggregate.Count:
				return rows
			case aggregate.Sum:
				return rows * magnitude(a.Input, unwhole(g.Args[0]))
			}
		}
		if f, ok := n.(*plan.FlatMap); ok && f.Func == function.Series && x.Index == plan.WidthOf(f.Input) {
			ends := plan.ColumnsOf(f.Input)
			return max(magnitude(f.Input, ends[0]), magnitude(f.Input, ends[1]))
		}
		if from := plan.OriginBelowJoins(n, x); from.Input != nil {
			return magnitude(from.Input, from.Expr)
		}
		if b := plan.BoundsOf(n, e); b.Min.Valid {
			return max(size(b.Min), size(b.Max))
		}
	}
	return math.Inf(1)
}

// roundsOrChooses has the functions whose result is at most 1 beyond one of their arguments.
var roundsOrChooses = []string{"FLOOR", "CEIL", "ROUND", "GREATEST", "LEAST"}

// magnitudeOfTime is magnitude for the number of a time, or for one of its parts.
func magnitudeOfTime(n plan.Node, c *plan.Call) float64 {
	const years, seconds = 1 << 24, 1 << 44
	if b := plan.BoundsOfScaled(n, c); b.Min.Valid {
		return max(1, -float64(b.Min.Int), float64(b.Max.Int))
	}
	onText, _ := c.Func.OnText(c.Overload)
	switch {
	case onText == nil: // it may warn of texts
	case datePartValues[onText.Name] > 0:
		return years
	case onText.Name == "UNIX_TIMESTAMP":
		return seconds
	}
	return math.Inf(1)
}

// dividesByConstant reports whether c is a quotient or a remainder of a constant from 1 up.
func dividesByConstant(c *plan.Call) bool {
	name := strings.TrimPrefix(c.Func.Name, "STRICT ")
	return slices.Contains([]string{"/", "%", "DIV"}, name) && position(plan.ConstAt(c, 1)) >= 1
}

// spanOf estimates how far the INTs of e lie apart at most.
func spanOf(n plan.Node, e plan.Expr) float64 {
	lo, hi := LikelyBounds(n, e)
	return hi - lo
}

// LikelyBounds estimates the bounds of an INT also where BoundsOf knows none. They may be infinite.
func LikelyBounds(n plan.Node, e plan.Expr) (lo, hi float64) {
	if b := plan.BoundsOf(n, e); b.Min.Valid {
		return float64(b.Min.Int), float64(b.Max.Int)
	}
	switch x := e.(type) {
	case *plan.Call:
		if len(x.Args) != 2 || x.Args[0].Type() != column.Int || plan.ConstAt(x, 1).Int <= 0 {
			break
		}
		lo, hi = LikelyBounds(n, x.Args[0])
		switch by := float64(plan.ConstAt(x, 1).Int); x.Func.Name {
		case "%":
			return max(min(lo, 0), -by), by
		case "DIV":
			return lo / by, hi / by
		case "*":
			return lo * by, hi * by
		case "+":
			return lo + by, hi + by
		case "-":
			return lo - by, hi - by
		}
	case *plan.Column:
		if u, ok := n.(*plan.Union); ok {
			lo, hi = math.Inf(1), math.Inf(-1)
			for _, in := range u.Ins {
				from, to := LikelyBounds(in, e)
				lo, hi = min(lo, from), max(hi, to)
			}
			return lo, hi
		}
		if from := plan.OriginBelowJoins(n, x); from.Input != nil {
			return LikelyBounds(from.Input, from.Expr)
		}
	}
	hi = magnitude(n, e)
	return -hi, hi
}
