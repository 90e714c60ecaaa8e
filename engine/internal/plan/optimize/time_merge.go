package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// CASE, COALESCE, GREATEST and UNION choose among times. They choose among the numbers of a scale
// that has all of them. If that has several forms, they also choose the code of the form, so each
// row keeps its spelling.

// maxRecoded is the number of forms up to which a CASE gives them their codes in another scale.
const maxRecoded = 8

// inOneScale returns strings as the numbers of one scale. It returns nil unless each is a constant
// or has a scale, and one is no constant.
func inOneScale(es []plan.Expr) []scaled {
	ts := make([]scaled, len(es))
	var scales []*times.Scale
	var texts []string
	for i, e := range es {
		c, constant := e.(*plan.Const)
		if t, ok := scaledOf(e); ok {
			ts[i], scales = t, append(scales, t.Scale)
		} else if !constant {
			return nil
		} else if c.Value.Valid {
			texts = append(texts, c.Value.Str)
		}
	}
	if scales == nil {
		return nil
	}
	all := times.Merge(scales, texts)
	if all == nil {
		return nil
	}
	for i, e := range es {
		var ok bool
		if c, constant := e.(*plan.Const); constant {
			ts[i], ok = constantIn(all, c)
		} else {
			ts[i], ok = ts[i].into(all)
		}
		if !ok {
			return nil
		}
	}
	return ts
}

// constantIn returns a string as a value of a scale. ok is false if that lacks it.
func constantIn(s *times.Scale, c *plan.Const) (_ scaled, ok bool) {
	t := scaled{Scale: s, Numbers: &plan.Const{Value: column.Null(column.Int)}}
	code := 0
	if c.Value.Valid {
		var n int64
		if n, code, ok = s.Find(c.Value.Str); !ok {
			return t, false
		}
		t.Numbers = &plan.Const{Value: column.IntValue(n), Shown: c.String()}
	}
	if len(s.Forms) > 1 {
		t.Code = plan.IntConst(int64(code))
	}
	return t, true
}

// into is to for a scale that has all forms of t, and keeps them.
func (t scaled) into(s *times.Scale) (_ scaled, ok bool) {
	r, ok := t.to(s)
	codeOf := func(f times.Form) plan.Expr { return plan.IntConst(int64(slices.Index(s.Forms, f))) }
	switch {
	case len(s.Forms) == 1:
	case t.Code == nil:
		r.Code = codeOf(t.Forms[0])
	case slices.Equal(t.Forms, s.Forms[:len(t.Forms)]):
		r.Code = t.Code
	case len(t.Forms) > maxRecoded || !isRepeatable(t.Code):
		return r, false
	default:
		c := &plan.Case{Else: codeOf(t.Forms[0]), T: column.Int}
		for i, f := range t.Forms[1:] {
			c.Whens = append(c.Whens, plan.When{Cond: plan.Operator("=", t.Code, plan.IntConst(int64(i+1))), Then: codeOf(f)})
		}
		r.Code = c
	}
	return r, ok
}

// maxRepeated is the number of subexpressions up to which an expression is computed twice. Without
// a limit, nested choices would double at each level.
const maxRepeated = 64

// isRepeatable reports whether nobody would notice that es are computed once more, without their
// warnings.
func isRepeatable(es ...plan.Expr) bool {
	size := 0
	for _, e := range es {
		plan.Walk(e, func(plan.Expr) bool {
			size++
			return size <= maxRepeated
		})
	}
	return size <= maxRepeated && !slices.ContainsFunc(es, plan.Volatile)
}

// chosen returns the text of a choice among ts, whose number is n. It is ts[i] for the first
// conds[i] that is true, and else the last of ts. It returns nil if the code cannot be computed.
func chosen(ts []scaled, n plan.Expr, conds []plan.Expr) plan.Expr {
	t := scaled{Scale: ts[0].Scale, Numbers: n}
	if len(t.Forms) == 1 {
		return t.text()
	}
	if !isRepeatable(conds...) {
		return nil
	}
	code := &plan.Case{Else: ts[len(conds)].Code, T: column.Int}
	for i, cond := range conds {
		code.Whens = append(code.Whens, plan.When{Cond: plan.Silent(cond), Then: ts[i].Code})
	}
	t.Code = code
	return t.text()
}

// caseOfTimes returns a CASE of times as the formatted result of a CASE of their numbers, and
// anything else as it is.
func caseOfTimes(e plan.Expr) plan.Expr {
	old, ok := e.(*plan.Case)
	if !ok || old.T != column.String {
		return e
	}
	var conds, results []plan.Expr
	for _, w := range old.Whens {
		conds, results = append(conds, w.Cond), append(results, w.Then)
	}
	ts := inOneScale(append(results, old.Else))
	if ts == nil {
		return e
	}
	c := &plan.Case{Else: ts[len(conds)].Numbers, T: column.Int}
	for i, cond := range conds {
		c.Whens = append(c.Whens, plan.When{Cond: cond, Then: ts[i].Numbers})
	}
	if x := chosen(ts, c, conds); x != nil {
		return plan.WithKind(x, plan.DeclaredKind(old))
	}
	return e
}

// choiceOfTimes is caseOfTimes for a function that returns one of its arguments. It returns nil for
// other calls.
func choiceOfTimes(c *plan.Call) plan.Expr {
	if c.Type() != column.String || c.Check != function.NoCheck {
		return nil
	}
	var x plan.Expr
	switch f := c.Func; {
	case f == function.Greatest, f == function.Least, f == function.Greatest.Strict, f == function.Least.Strict:
		x = extremeOfTimes(c)
	case f == function.Coalesce, f == function.IfNull, f == function.If:
		x = firstOfTimes(c)
	}
	if x == nil {
		return nil
	}
	return plan.WithKind(x, c.Kind)
}

// firstOfTimes is choiceOfTimes for IF, and for the first argument that is not NULL.
func firstOfTimes(c *plan.Call) plan.Expr {
	conds := slices.Clip(c.Args[:c.Func.Conditions])
	ts := inOneScale(c.Args[len(conds):])
	if len(ts) < 2 {
		return nil
	}
	args := conds
	for i, t := range ts {
		args = append(args, t.Numbers)
		if c.Func.Conditions == 0 && i < len(ts)-1 {
			conds = append(conds, &plan.IsNull{X: t.Numbers, Negate: true})
		}
	}
	return chosen(ts, plan.MustCall(c.Func, args...), conds)
}

// extremeOfTimes is choiceOfTimes for GREATEST and LEAST, whose arguments are results of
// function.Sortable if they have a kind.
func extremeOfTimes(c *plan.Call) plan.Expr {
	var sortable *plan.Call
	if at := slices.IndexFunc(c.Args, func(x plan.Expr) bool { return plan.CallOf(function.Sortable, x) != nil }); at >= 0 {
		sortable = c.Args[at].(*plan.Call)
	}
	texts := slices.Clone(c.Args)
	for i := 0; sortable != nil && i < len(texts); i++ {
		if texts[i] = textOfSortable(texts[i], sortable.Args[1]); texts[i] == nil {
			return nil
		}
	}
	ts := inOneScale(texts)
	if ts == nil {
		return nil
	}
	t := ts[0]
	if sortable == nil && !t.Ordered() || sortable != nil && !(t.hasKeys(sortable.Args[1]) && t.Ranked()) {
		return nil
	}
	numbers, withCodes := make([]plan.Expr, len(ts)), make([]plan.Expr, len(ts))
	for i := range ts {
		if withCodes[i] = ts[i].pack(); withCodes[i] == nil {
			return nil
		}
		if own, ok := c.Args[i].(*plan.Call); ok && sortable != nil {
			ts[i] = ts[i].checked(own.Check)
		}
		numbers[i] = ts[i].Numbers
	}
	if t.Code != nil && !isRepeatable(withCodes...) {
		return nil
	} else if t.Code != nil { // among equal times the strings decide
		t = t.unpack(plan.Silent(plan.MustCall(c.Func, withCodes...)))
	}
	t.Numbers = plan.MustCall(c.Func, numbers...)
	if sortable != nil {
		return plan.MustCall(function.Sortable, t.text(), sortable.Args[1])
	}
	return t.text()
}

// isTimeKind reports whether an argument stands for the kind of dates or of timestamps, whose keys
// are alike.
func isTimeKind(arg plan.Expr) bool {
	c, ok := arg.(*plan.Const)
	return ok && sqltype.OfArg(c.Value).Of.IsTime()
}

// textOfSortable returns the string of which e is the result of function.Sortable for a kind. It
// returns nil if there is none.
func textOfSortable(e, kind plan.Expr) plan.Expr {
	if args := plan.CallOf(function.Sortable, e); args != nil && (plan.Equal(args[1], kind) || isTimeKind(args[1]) && isTimeKind(kind)) {
		return args[0]
	}
	c, ok := e.(*plan.Const)
	if !ok {
		return nil
	} else if !c.Value.Valid {
		return c
	}
	original := function.Original.Overloads[0].Probe([]column.Value{c.Value})
	again := plan.MustCall(function.Sortable, &plan.Const{Value: original}, kind).(*plan.Call)
	if again.Overload.Probe([]column.Value{original, plan.ConstAt(again, 1)}) != c.Value {
		return nil // the key is that of another kind
	}
	return &plan.Const{Value: original}
}
