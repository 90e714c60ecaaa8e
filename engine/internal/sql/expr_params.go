package sql

import (
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/goapi/govalue"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// bindParams assigns the values to the parameters of the query.
func (b *binder) bindParams(args []syntax.Arg) (err error) {
	if b.params = b.Args; b.params == nil {
		b.params, err = b.Assign(args)
	}
	return err
}

// isParam reports whether a parameter stands at token i.
func (b *binder) isParam(i int) bool {
	_, ok := b.params[i]
	return ok
}

// writtenList returns e if it is a list in brackets, or a parameter with a slice as such a list.
func (b *binder) writtenList(e ast.Expr) (*ast.List, bool) {
	e = ast.Bare(e)
	values := b.params[start(e)].List
	if values == nil || ast.LiteralOf(e, ast.Param) == nil {
		list, ok := e.(*ast.List)
		return list, ok
	}
	b.varies = true
	list := &ast.List{Span: e.Place()}
	for _, v := range values {
		list.Items = append(list.Items, &ast.Value{Span: list.Span, Value: v})
	}
	return list, true
}

// isSlice reports whether x is a parameter whose value is a slice.
func (b *binder) isSlice(x plan.Expr) bool {
	c, _ := x.(*plan.Const)
	tok, ok := b.fromArgs[c]
	return ok && b.params[tok].List != nil
}

// openArg returns the Go value for which x stands, unless it has been converted for a type.
func (b *binder) openArg(x plan.Expr) (_ govalue.Argument, ok bool) {
	c, _ := x.(*plan.Const)
	tok, ok := b.fromArgs[c]
	if !ok || b.settledArgs[c] || b.isTyped(tok) {
		return govalue.Argument{}, false
	}
	return b.params[tok].Argument(), true
}

func (b *binder) isOpenArg(x plan.Expr) bool {
	_, ok := b.openArg(x)
	return ok
}

// argAs returns x in the form that suits the type t if it is a Go value, and else as it is.
func (b *binder) argAs(x plan.Expr, t sqltype.Type) plan.Expr {
	a, ok := b.openArg(x)
	if !ok {
		return x
	}
	if a.Datum != nil && t.Of != column.NoKind { // another value might change, even if this one does not
		b.dependOn(x)
	}
	v, k, ok := a.As(t, b.zone.name, b.warnOfArg)
	if !ok {
		return x
	}
	c := &plan.Const{Value: v, Kind: k}
	b.fromArgs[c], b.settledArgs[c] = b.fromArgs[x.(*plan.Const)], true
	return c
}

// warnOfArg adds a warning of what an argument has lost, unless another has had the same advice.
func (b *binder) warnOfArg(text string) {
	_, advice, _ := strings.Cut(text, "; ")
	if !slices.ContainsFunc(b.warnings, func(w string) bool { return strings.HasSuffix(w, advice) }) {
		b.warn(text)
	}
}

// castArg is argAs for the operand of a cast, which no later place converts again.
func (b *binder) castArg(x plan.Expr, t sqltype.Type) plan.Expr {
	a, _ := b.openArg(x)
	x = b.argAs(x, t)
	if a.IsBytes() && t.Is(blobType) { // bytes have no escapes
		return plan.WithKind(x, blobType.Kind)
	}
	if b.isOpenArg(x) {
		b.settledArgs[x.(*plan.Const)] = true
	}
	return x
}

// argsCompared converts the Go values among the operands of a comparison for the others.
func (b *binder) argsCompared(xs []plan.Expr) { b.argsAsOthers(xs, b.isOpenArg) }

// argsAlike is argsCompared for values whose common type is that of a result. A time.Time stays a
// TIMESTAMP there, also at midnight.
func (b *binder) argsAlike(xs []plan.Expr) {
	b.argsAsOthers(xs, func(x plan.Expr) bool { return b.isOpenArg(x) && !plan.IsGoTime(x) })
}

func (b *binder) argsAsOthers(xs []plan.Expr, converts func(plan.Expr) bool) {
	if len(b.fromArgs) == 0 {
		return
	}
	at := slices.IndexFunc(xs, func(x plan.Expr) bool { return !b.isOpenArg(x) && !plan.IsAlwaysNull(x) })
	for i := 0; at >= 0 && i < len(xs); i++ {
		if converts(xs[i]) {
			xs[i] = b.argAs(xs[i], plan.TypeOf(xs[at]))
		}
	}
}

// argsOfCall returns the arguments of f with the Go values converted for their places.
func (b *binder) argsOfCall(f *function.Func, args []plan.Expr) []plan.Expr {
	if !slices.ContainsFunc(args, b.isOpenArg) {
		return args
	}
	args = slices.Clone(args)
	switch takesElement := f.List.Params == "lx" || f.List.Params == "xl"; {
	case takesElement && len(args) == 2:
		list := strings.IndexByte(f.List.Params, 'l')
		args[list], args[1-list] = b.argsOfList(args[list], args[1-list])
	case f.Alike:
		b.argsAlike(args[min(f.Conditions, len(args)):])
	}
	b.argsBesideTimes(args)
	return args
}

// argsOfList converts a list or a value like its elements for the other, if it is a Go value.
func (b *binder) argsOfList(list, elem plan.Expr) (_, _ plan.Expr) {
	switch {
	case !isList(list):
	case !b.isOpenArg(list):
		t := plan.TypeOf(list).Elem()
		elem = b.argAs(elem, t)
		if t.Of == column.Decimal && b.isOpenArg(elem) {
			elem = parsedDecimal(elem.(*plan.Const))
		}
	case !b.isOpenArg(elem):
		list = b.argAs(list, sqltype.ListOf(plan.TypeOf(elem).WithoutLiteral()))
	}
	return list, elem
}

// argsBesideTimes makes each time.Duration among xs an interval, if another of xs is a time.
func (b *binder) argsBesideTimes(xs []plan.Expr) {
	for i, x := range xs {
		if a, ok := b.openArg(x); ok && a.IsDuration() && slices.ContainsFunc(xs, isTimeOrLength) {
			xs[i] = b.argAs(x, sqltype.Interval.Type())
		}
	}
}

// asInterval returns e for a place that takes an interval. If e is a time.Duration, or a sum,
// multiple or choice of such, they become intervals. A quotient stays a number: it may convert
// nanoseconds.
func (b *binder) asInterval(e ast.Expr) ast.Expr {
	switch x := ast.Bare(e).(type) {
	case *ast.Literal:
		if b.params[x.Lo].Argument().IsDuration() {
			c, _ := b.literal(x) // only a set fails
			return &bound{x.Span, b.argAs(c, sqltype.Interval.Type())}
		}
	case *ast.Unary:
		if operand := b.asInterval(x.X); operand != x.X {
			with := *x
			with.X = operand
			return &with
		}
	case *ast.Binary:
		with := *x
		if x.Op == "*" || shifts[x.Op] != "" {
			with.Left, with.Right = b.asInterval(x.Left), b.asInterval(x.Right)
		}
		if with.Left != x.Left || with.Right != x.Right {
			return &with
		}
	case *ast.Case:
		with := *x
		with.Thens = b.asIntervals(x.Thens, 0)
		if x.Else != nil {
			with.Else = b.asInterval(x.Else)
		}
		if with.Else != x.Else || !slices.Equal(with.Thens, x.Thens) {
			return &with
		}
	case *ast.Call:
		with := *x
		if f, ok := function.Lookup(x.Name); ok && f.Alike {
			with.Args = b.asIntervals(x.Args, f.Conditions)
		}
		if !slices.Equal(with.Args, x.Args) {
			return &with
		}
	}
	return e
}

// asIntervals returns a copy of es with asInterval of all from the index first on.
func (b *binder) asIntervals(es []ast.Expr, first int) []ast.Expr {
	es = slices.Clone(es)
	for i := first; i < len(es); i++ {
		es[i] = b.asInterval(es[i])
	}
	return es
}

// operandsBesideTimes binds one of two operands xs again asInterval, if the other is a time.
func (b *binder) operandsBesideTimes(xs []plan.Expr, sc *scope, written ...ast.Expr) (err error) {
	for i, e := range written {
		if xs[i].Type() == column.String || !isTimeOrLength(xs[1-i]) {
			continue
		}
		if interval := b.asInterval(e); interval != e {
			xs[i], err = b.expr(interval, sc)
			break
		}
	}
	return err
}

// selectedArgAs returns column i of n for a column of the type t. That is x, unless n selects a Go
// value or a literal there which t takes in another form.
func (b *binder) selectedArgAs(x plan.Expr, n plan.Node, i int, t sqltype.Type) plan.Expr {
	switch n := n.(type) {
	case *plan.Limit, *plan.Sort, *plan.Filter:
		return b.selectedArgAs(x, n.Inputs()[0], i, t)
	case *plan.Project:
		if c, ok := n.Exprs[i].(*plan.Column); ok {
			return b.selectedArgAs(x, n.Inputs()[0], c.Index, t)
		}
		arg := b.argAs(n.Exprs[i], t)
		s, quoted := b.quoted(arg)
		isBytes := t.Is(blobType) && (quoted || b.isArg(arg))
		isEpoch := quoted && t.Of.IsTime() && strings.EqualFold(s, "epoch")
		if arg != n.Exprs[i] || isBytes || isEpoch {
			return arg
		}
	}
	return x
}

func isTimeOrLength(x plan.Expr) bool {
	of := plan.KindOf(x).Of
	return of.IsTime() || of == column.Time || of == column.Interval
}

// dependOn notes that the plan depends on the values of the parameters in xs. A DataFrame has such
// values in the key of its cached plan. The plan of any other statement is then not cached.
func (b *binder) dependOn(xs ...plan.Expr) {
	if b.steps != nil {
		b.inspected = append(b.inspected, xs...)
	} else if len(b.params) > 0 {
		b.varies = true
	}
}

// dependOnArgs is dependOn for those of xs that are parameters themselves.
func (b *binder) dependOnArgs(xs ...plan.Expr) {
	for _, x := range xs {
		if b.isArg(x) {
			b.dependOn(x)
		}
	}
}

// fixedArgs returns the indexes of the values that dependOn has noted.
func (b *binder) fixedArgs() map[int]bool {
	indexes, seen := map[int]bool{}, map[plan.Expr]bool{}
	for todo := slices.Clone(b.inspected); len(todo) > 0; todo = todo[1:] {
		x := todo[0]
		if x == nil || seen[x] {
			continue
		}
		seen[x], todo = true, append(todo, plan.Children(x)...)
		switch x := x.(type) {
		case *plan.Call:
			todo = append(todo, x.Body)
		case *plan.Const:
			if tok, ok := b.fromArgs[x]; ok {
				indexes[b.params[tok].Index] = true
			}
		}
	}
	return indexes
}

// argConstants returns Bound.Args.
func (b *binder) argConstants() map[*plan.Const]int {
	of, seen := map[*plan.Const]int{}, map[int]bool{}
	for c, tok := range b.fromArgs {
		of[c], seen[tok] = b.params[tok].Index, true
	}
	if len(seen) < len(b.params) && b.steps == nil {
		return nil
	}
	inspected := b.fixedArgs()
	maps.DeleteFunc(of, func(_ *plan.Const, index int) bool { return inspected[index] })
	return of
}
