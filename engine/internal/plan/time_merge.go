package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/sqltype"
	"github.com/eau2db/eau2/internal/times"
)

// CASE, COALESCE, GREATEST and UNION choose among times. They choose among the numbers of a scale
// that has all of them. If that has several forms, they also choose the code of the form, so each
// row keeps its spelling.

// maxRecoded is the number of forms up to which a CASE gives them their codes in another scale.
const maxRecoded = 8

// inOneScale returns strings as the numbers of one scale. It returns nil unless each is a constant
// or has a scale, and one is no constant.
func inOneScale(es []Expr) []scaled {
	ts := make([]scaled, len(es))
	var scales []*times.Scale
	var texts []string
	for i, e := range es {
		c, constant := e.(*Const)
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
		if c, constant := e.(*Const); constant {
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
func constantIn(s *times.Scale, c *Const) (_ scaled, ok bool) {
	t := scaled{Scale: s, n: &Const{Value: column.Null(column.Int)}}
	code := 0
	if c.Value.Valid {
		var n int64
		if n, code, ok = s.Find(c.Value.Str); !ok {
			return t, false
		}
		t.n = &Const{Value: column.IntValue(n), Shown: c.String()}
	}
	if len(s.Forms) > 1 {
		t.code = IntConst(int64(code))
	}
	return t, true
}

// into is to for a scale that has all forms of t, and keeps them.
func (t scaled) into(s *times.Scale) (_ scaled, ok bool) {
	r, ok := t.to(s)
	codeOf := func(f times.Form) Expr { return IntConst(int64(slices.Index(s.Forms, f))) }
	switch {
	case len(s.Forms) == 1:
	case t.code == nil:
		r.code = codeOf(t.Forms[0])
	case slices.Equal(t.Forms, s.Forms[:len(t.Forms)]):
		r.code = t.code
	case len(t.Forms) > maxRecoded || !isRepeatable(t.code):
		return r, false
	default:
		c := &Case{Else: codeOf(t.Forms[0]), T: column.Int}
		for i, f := range t.Forms[1:] {
			c.Whens = append(c.Whens, When{Operator("=", t.code, IntConst(int64(i+1))), codeOf(f)})
		}
		r.code = c
	}
	return r, ok
}

// maxRepeated is the number of subexpressions up to which an expression is computed twice. Without
// a limit, nested choices would double at each level.
const maxRepeated = 64

// isRepeatable reports whether nobody would notice that es are computed once more, without their
// warnings.
func isRepeatable(es ...Expr) bool {
	size := 0
	for _, e := range es {
		Walk(e, func(Expr) bool {
			size++
			return size <= maxRepeated
		})
	}
	return size <= maxRepeated && !slices.ContainsFunc(es, volatile)
}

// silent returns an expression with the value of e that reports nothing.
func silent(e Expr) Expr {
	return Rewrite(e, func(e Expr) Expr {
		if !MayLose(e) {
			return e
		}
		if cast, ok := e.(*Cast); ok {
			return &Cast{X: cast.X, To: cast.To, Kind: cast.Kind, Try: true}
		}
		c := *e.(*Call)
		c.Try, c.Check = true, function.NoCheck
		return &c
	})
}

// chosen returns the text of a choice among ts, whose number is n. It is ts[i] for the first
// conds[i] that is true, and else the last of ts. It returns nil if the code cannot be computed.
func chosen(ts []scaled, n Expr, conds []Expr) Expr {
	t := scaled{Scale: ts[0].Scale, n: n}
	if len(t.Forms) == 1 {
		return t.text()
	}
	if !isRepeatable(conds...) {
		return nil
	}
	code := &Case{Else: ts[len(conds)].code, T: column.Int}
	for i, cond := range conds {
		code.Whens = append(code.Whens, When{silent(cond), ts[i].code})
	}
	t.code = code
	return t.text()
}

// caseOfTimes returns a CASE of times as the formatted result of a CASE of their numbers, and
// anything else as it is.
func caseOfTimes(e Expr) Expr {
	old, ok := e.(*Case)
	if !ok || old.T != column.String {
		return e
	}
	var conds, results []Expr
	for _, w := range old.Whens {
		conds, results = append(conds, w.Cond), append(results, w.Then)
	}
	ts := inOneScale(append(results, old.Else))
	if ts == nil {
		return e
	}
	c := &Case{Else: ts[len(conds)].n, T: column.Int}
	for i, cond := range conds {
		c.Whens = append(c.Whens, When{cond, ts[i].n})
	}
	if x := chosen(ts, c, conds); x != nil {
		return WithKind(x, kindOf(old))
	}
	return e
}

// choiceOfTimes is caseOfTimes for a function that returns one of its arguments. It returns nil for
// other calls.
func choiceOfTimes(c *Call) Expr {
	if c.Type() != column.String || c.Check != function.NoCheck {
		return nil
	}
	var x Expr
	switch f := c.Func; {
	case f == function.Greatest, f == function.Least, f == function.Greatest.Strict, f == function.Least.Strict:
		x = extremeOfTimes(c)
	case f == function.Coalesce, f == function.IfNull, f == function.If:
		x = firstOfTimes(c)
	}
	if x == nil {
		return nil
	}
	return WithKind(x, c.Kind)
}

// firstOfTimes is choiceOfTimes for IF, and for the first argument that is not NULL.
func firstOfTimes(c *Call) Expr {
	conds := slices.Clip(c.Args[:c.Func.Conditions])
	ts := inOneScale(c.Args[len(conds):])
	if len(ts) < 2 {
		return nil
	}
	args := conds
	for i, t := range ts {
		args = append(args, t.n)
		if c.Func.Conditions == 0 && i < len(ts)-1 {
			conds = append(conds, &IsNull{X: t.n, Negate: true})
		}
	}
	return chosen(ts, MustCall(c.Func, args...), conds)
}

// extremeOfTimes is choiceOfTimes for GREATEST and LEAST, whose arguments are results of
// function.Sortable if they have a kind.
func extremeOfTimes(c *Call) Expr {
	var sortable *Call
	if at := slices.IndexFunc(c.Args, func(x Expr) bool { return CallOf(function.Sortable, x) != nil }); at >= 0 {
		sortable = c.Args[at].(*Call)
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
	numbers, withCodes := make([]Expr, len(ts)), make([]Expr, len(ts))
	for i := range ts {
		if withCodes[i] = ts[i].pack(); withCodes[i] == nil {
			return nil
		}
		if own, ok := c.Args[i].(*Call); ok && sortable != nil {
			ts[i] = ts[i].checked(own.Check)
		}
		numbers[i] = ts[i].n
	}
	if t.code != nil && !isRepeatable(withCodes...) {
		return nil
	} else if t.code != nil { // among equal times the strings decide
		t = t.unpack(silent(MustCall(c.Func, withCodes...)))
	}
	t.n = MustCall(c.Func, numbers...)
	if sortable != nil {
		return MustCall(function.Sortable, t.text(), sortable.Args[1])
	}
	return t.text()
}

// isTimeKind reports whether an argument stands for the kind of dates or of timestamps, whose keys
// are alike.
func isTimeKind(arg Expr) bool {
	c, ok := arg.(*Const)
	return ok && sqltype.OfArg(c.Value).Of.IsTime()
}

// textOfSortable returns the string of which e is the result of function.Sortable for a kind. It
// returns nil if there is none.
func textOfSortable(e, kind Expr) Expr {
	if args := CallOf(function.Sortable, e); args != nil && (Equal(args[1], kind) || isTimeKind(args[1]) && isTimeKind(kind)) {
		return args[0]
	}
	c, ok := e.(*Const)
	if !ok {
		return nil
	} else if !c.Value.Valid {
		return c
	}
	original := function.Original.Overloads[0].Probe([]column.Value{c.Value})
	again := MustCall(function.Sortable, &Const{Value: original}, kind).(*Call)
	if again.Overload.Probe([]column.Value{original, constAt(again, 1)}) != c.Value {
		return nil // the key is that of another kind
	}
	return &Const{Value: original}
}
