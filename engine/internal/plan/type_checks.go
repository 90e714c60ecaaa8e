package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// A comparison of times or numbers falls back to comparing bytes for a value that does not parse.
// The functions in this file mark the calls that must report such values. A key has read its value
// anyway, so its mark costs nothing. Any other value is wrapped in COALESCE(x), which changes no
// answer and which nodes of every version can run.

// AddChecks returns a plan that reports the values that it compares by their bytes, although they
// are times or numbers, or occur among such values.
func AddChecks(n Node) Node {
	return Transform(n, func(n Node) Node {
		if _, leaf := n.(*Scan); leaf {
			return n
		}
		var in Node // the columns of n's expressions
		if _, join := n.(*Join); join {
			in = n
		} else if ins := n.Inputs(); len(ins) == 1 {
			in = ins[0]
		}
		n = MapExprs(n, func(e Expr) Expr { return Rewrite(e, func(e Expr) Expr { return checkComparison(in, e) }) })
		switch n := n.(type) {
		case *Sort:
			if keys := checkKeys(in, n.Keys); !slices.Equal(keys, n.Keys) {
				c := *n
				c.Keys = keys
				return &c
			}
		case *Aggregate:
			return n.addChecks()
		case *Window:
			c := *n
			c.Order, c.Calls = checkKeys(in, n.Order), slices.Clone(n.Calls)
			for i := range c.Calls {
				c.Calls[i].Agg = checkAgg(in, c.Calls[i].Agg)
			}
			return &c
		}
		return n
	})
}

func (n *Aggregate) addChecks() Node {
	c := *n
	c.Aggs = slices.Clone(n.Aggs)
	for i, g := range n.Aggs {
		if g.Func == aggregate.Min && slices.ContainsFunc(n.Keys, func(k Expr) bool {
			return EqualAll(CallOf(function.Key, k), CallOf(function.Sortable, g.Args[0])) && CallOf(function.Key, k) != nil
		}) {
			continue // the aggregate only chooses the spelling of a group
		}
		c.Aggs[i] = checkAgg(n.Input, g)
	}
	return &c
}

func checkAgg(in Node, g Agg) Agg {
	g.OrderBy = checkKeys(in, g.OrderBy)
	extreme := g.Func.Extreme != 0 || g.Func.Param == aggregate.RowLimit
	for i, x := range g.Args {
		if extreme || i == 1 && g.Func.Picks() && !g.Func.WindowOnly() {
			g.Args = slices.Clone(g.Args)
			g.Args[i] = checkOrder(in, x)
		}
	}
	return g
}

func checkKeys(in Node, keys []SortKey) []SortKey {
	keys = slices.Clone(keys)
	for i := range keys {
		keys[i].Expr = checkOrder(in, keys[i].Expr)
	}
	return keys
}

// checkComparison returns e with checks if it compares strings.
func checkComparison(in Node, e Expr) Expr {
	var check func(Expr) Expr
	switch e := e.(type) {
	case *In:
		if e.X.Type() == column.String && slices.ContainsFunc(e.List, isTime) {
			check = checkEquality
		}
	case *Call:
		switch {
		case IsLet(e):
			c := *e
			c.Body = Rewrite(e.Body, func(e Expr) Expr { return checkComparison(nil, e) })
			return &c
		case e.Func.IsUser() || len(e.Args) == 0 || e.Args[0].Type() != column.String:
		case e.Func.Orders:
			check = func(x Expr) Expr { return checkOrder(in, x) }
		case e.Func.IsComparison() && !slices.ContainsFunc(e.Args, func(x Expr) bool {
			c, ok := x.(*Const)
			return ok && !isTime(c.Value)
		}):
			check = checkEquality
		}
	}
	if check != nil {
		e, _ = MapChildren(e, func(x Expr) (Expr, error) { return check(x), nil })
	}
	return e
}

func isTime(v column.Value) bool { return function.IsTime(v.Str) }

func checkEquality(e Expr) Expr {
	if args := CallOf(function.Key, e); args != nil && sqltype.OfArg(ConstAt(e.(*Call), 1)).Of.IsTime() {
		return withCheck(e.(*Call), function.CheckEquality)
	}
	return e
}

// checkOrder returns e, whose order counts, with a check. in has its columns, and may be nil.
func checkOrder(in Node, e Expr) Expr {
	if e.Type() != column.String {
		return e
	}
	if c, ok := e.(*Call); ok && (c.Func == function.Key || c.Func == function.Sortable) {
		if _, constant := c.Args[0].(*Const); constant { // the binder warns of these
			return e
		}
		return withCheck(c, function.CheckOrder)
	}
	if check := stringCheck(in, e); check != function.NoCheck && KindOf(e).Of == column.NoKind {
		return checked(e, check, nil)
	}
	return e
}

// stringCheck returns the check for a plain string, by where it comes from.
func stringCheck(n Node, e Expr) function.Check {
	c, ok := e.(*Column)
	if !ok || n == nil || c.Index >= WidthOf(n) {
		return function.NoCheck
	}
	switch n := n.(type) {
	case *Scan:
		b := n.Bounds(c.Index)
		check := function.CheckBetween(b.Min.Str, b.Max.Str)
		if check == function.NoCheck && n.hasDates(c.Index) { // between words, such as - and Pending
			check = function.CheckBetween("2000-01-01", b.Max.Str)
		}
		return check
	case *Read:
		return stringCheck(n.Sample, e)
	case *Values:
		var least, greatest string
		for _, row := range n.Rows {
			if s := row[c.Index].Str; s != "" && (least == "" || s < least) {
				least = s
			}
			greatest = max(greatest, row[c.Index].Str)
		}
		return function.CheckBetween(least, greatest)
	case *Union:
		check := function.NoCheck
		for _, in := range n.Ins {
			check = max(check, stringCheck(in, c))
		}
		return check
	}
	s := Origin(n, c)
	return stringCheck(s.Input, s.Expr)
}

// hasDates reports whether a tenth of the first values of column i are dates.
func (n *Scan) hasDates(i int) bool {
	for _, chunk := range n.ChunkList() {
		notes := n.Stats(chunk, i).Times
		return notes != nil && notes.Clear > 0 && 10*notes.Clear >= notes.Seen
	}
	return false
}

func withCheck(c *Call, check function.Check) Expr {
	if c.Check != function.NoCheck {
		return c
	}
	marked := *c
	marked.Check = check
	return &marked
}

// checked returns a call with the values of e that reports those that check names. If there is a
// scale, e has its numbers.
func checked(e Expr, check function.Check, scale *times.Scale) Expr {
	coalesce, _ := function.Lookup("COALESCE")
	c := MustCall(coalesce, e).(*Call)
	c.Check, c.Scale = check, scale
	return c
}

// Checked returns t with numbers that report the unparsable strings that check names, if there are
// any.
func (t Scaled) Checked(check function.Check) Scaled {
	if c, ok := t.Numbers.(*Call); ok && c.Scale != nil && c.Check == check {
		return t
	}
	if slices.ContainsFunc(t.Below, check.Reports) || slices.ContainsFunc(t.Above, check.Reports) {
		t.Numbers = checked(t.Numbers, check, t.Scale)
	}
	return t
}

// CheckTimes returns a date function whose arguments report their unparsable strings themselves. On
// numbers, the function never sees them.
func CheckTimes(c *Call) *Call {
	if c.Try || !c.Func.TakesTimes() {
		return c
	}
	marked, changed := *c, false
	marked.Args, marked.Try = slices.Clone(c.Args), true
	for i, x := range c.Args {
		if t, ok := ScaledOf(x); ok {
			if with := t.Checked(function.CheckNull); with.Numbers != t.Numbers {
				marked.Args[i], changed = with.Text(), true
			}
		} else if _, constant := x.(*Const); !constant {
			marked.Try = false
		}
	}
	if !changed {
		return c
	}
	return &marked
}

// MayLose reports whether the topmost operator of e may have values to report.
func MayLose(e Expr) bool {
	switch e := e.(type) {
	case *Cast:
		return !e.Try && e.X.Type() == column.String && e.To != column.String
	case *Call:
		return e.Check != function.NoCheck || !e.Try && e.Func.MayLose(e.Overload)
	}
	return false
}

// Reporters returns how many subexpressions of es may report values. Equal ignores this: CAST and
// TRY_CAST have the same value.
func Reporters(es ...Expr) (n int) {
	for _, e := range es {
		n += Reporters(Children(e)...)
		if IsLet(e) {
			n += Reporters(e.(*Call).Body)
		}
		if MayLose(e) {
			n++
		}
	}
	return n
}

// Try returns e without warnings for the conversions that it applies to operand.
func Try(e, operand Expr) Expr {
	if Equal(e, operand) {
		return e
	}
	switch e := e.(type) {
	case *Cast:
		return &Cast{X: Try(e.X, operand), To: e.To, Kind: e.Kind, Try: true}
	case *Call:
		c := *e
		c.Args, c.Try = slices.Clone(e.Args), true
		if len(c.Args) > 0 {
			c.Args[0] = Try(c.Args[0], operand)
		}
		return &c
	}
	return e
}
