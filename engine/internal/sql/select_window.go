package sql

import (
	"cmp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// windows collects the calls with OVER of a SELECT while its expressions are bound.
type windows struct {
	named []*ast.Window
	list  []*plan.Window // the windows have no inputs yet
}

// windowRef is a reference to a call, until addWindows replaces it by a column.
type windowRef struct {
	aggRef
	of *plan.Window
}

// Equal reports whether e refers to the same call.
func (r *windowRef) Equal(e plan.Expr) bool {
	o, ok := e.(*windowRef)
	return ok && r.of == o.of && r.i == o.i
}

// over is the bound OVER of a call.
type over struct {
	*plan.Window
	frame plan.Frame
}

// over binds a call with OVER.
func (b *binder) over(e *ast.Call, sc *scope) (plan.Expr, error) {
	if sc.windows == nil {
		return nil, b.noWindow(e.Lo, e.Name, sc)
	}
	entry := b.lookup(e)
	f, isAggregate := entry.aggregate, entry.aggregate != nil
	switch f = cmp.Or(aggregate.LookupWindow(e.Name), f); {
	case f == nil && !entry.exists():
		return nil, b.unknownFunction(e.Name, e.Lo)
	case f == nil:
		return nil, b.CodedErrorf(sqlstate.WrongObjectType, e.Lo, "OVER follows the call of the aggregate itself",
			"%s is no aggregate or window function", e.Name)
	case !isAggregate && (e.Distinct || e.Filter != nil):
		return nil, b.Errorf(e.Lo, "", "DISTINCT and FILTER work only with aggregates, and %s is not one", e.Name)
	case e.Order != nil && f.WindowOnly() && !f.Picks():
		return nil, b.Errorf(start(e.Order[0].X), "the order belongs after OVER", "%s does not take ORDER BY", e.Name)
	}
	if f.WindowOnly() && !f.Picks() {
		if err := b.noNulls(e); err != nil {
			return nil, err
		}
	}
	inner := *sc
	inner.windows, inner.clause, inner.order = nil, inWindow, columnFirst
	if sc.aggs.grouped {
		inner.order = keyFirst
	}
	written, err := b.resolve(e.Over, sc.windows.named)
	if err != nil {
		return nil, err
	}
	o, err := b.window(written, &inner)
	if err != nil {
		return nil, err
	}
	if i := slices.IndexFunc(sc.windows.list, o.SortsAs); i >= 0 {
		o.Window = sc.windows.list[i]
	} else {
		sc.windows.list = append(sc.windows.list, o.Window)
	}
	if f.WindowOnly() {
		return b.windowFunction(f, e, o, &inner)
	}
	inner.over = o
	return b.ordered(f, e, &inner)
}

// noWindow returns the error for a window function, or the alias of one, where none is allowed.
func (b *binder) noWindow(tok int, name string, sc *scope) error {
	hint, place := "compute it in a derived table in FROM", sc.clause.String()
	if sc.inAgg {
		place = "an aggregate"
	} else if sc.clause == inWhere || sc.clause == inHaving {
		hint = "use QUALIFY, which filters rows after the windows"
	}
	return b.CodedErrorf(sqlstate.WindowingError, tok, hint, "%s is a window function and not allowed in %s", name, place)
}

// resolve returns w with the parts that it has from one of the named windows.
func (b *binder) resolve(w *ast.Window, named []*ast.Window) (*ast.Window, error) {
	if w.Base == nil {
		return w, nil
	}
	is := func(o *ast.Window) bool { return strings.EqualFold(o.Name.Name, w.Base.Name) }
	i := slices.IndexFunc(named, is)
	if i < 0 {
		return nil, b.CodedErrorf(sqlstate.UndefinedObject, w.Base.Lo, "", "unknown window %s", w.Base.Name)
	}
	base, err := b.resolve(named[i], named[:i])
	if err != nil {
		return nil, err
	}
	if w.Partition != nil || w.Order != nil && base.Order != nil || w.Frame != nil && base.Frame != nil {
		return nil, b.Errorf(w.Base.Lo, "", "a window can only add an order or a frame to %s, if that has none", w.Base.Name)
	}
	return &ast.Window{Partition: base.Partition, Order: slices.Concat(base.Order, w.Order), Frame: cmp.Or(w.Frame, base.Frame)}, nil
}

// window binds the partitions, the order and the frame.
func (b *binder) window(w *ast.Window, sc *scope) (*over, error) {
	keys, err := b.exprs(w.Partition, sc)
	if err != nil {
		return nil, err
	}
	o := &over{&plan.Window{}, plan.DefaultFrame}
	for _, x := range keys {
		o.Partition = append(o.Partition, plan.KeyOf(x))
	}
	for _, k := range w.Order {
		x, err := b.expr(k.X, sc)
		if err != nil {
			return nil, err
		}
		b.warnIfUnclear(x)
		o.Order = append(o.Order, sortKeys(k, x)...)
	}
	if w.Frame != nil {
		err = b.frame(o, w, sc)
	}
	return o, err
}

// windowFunction binds a call of one of aggregate.Windows.
func (b *binder) windowFunction(f *aggregate.Func, e *ast.Call, o *over, sc *scope) (plan.Expr, error) {
	least, most := f.Args, f.Args
	if f.Offset {
		least, most = 1, 3
	}
	_, err := b.callArgs(e.Args, f.Name, e.Lo)
	if err = cmp.Or(err, b.wantArgs(e.Lo, least, most, e.Args, f.Usage)); err != nil {
		return nil, err
	}
	args, err := b.exprs(e.Args, sc)
	if err != nil {
		return nil, err
	}
	if len(args) < f.Args {
		args = append(args, &plan.Const{Value: column.IntValue(1)})
	} else if f.Args == 2 && plan.IsAlwaysNull(args[1]) {
		args[1] = plan.Convert(args[1], column.Int)
	}
	if f.EndsWithInt || f.Offset {
		args[f.Args-1] = b.wholeAsInt(args[f.Args-1])
	}
	var only plan.Expr
	if e.Nulls == "IGNORE" {
		only = args[0]
	}
	order, err := b.innerOrder(e, sc)
	if err != nil {
		return nil, err
	}
	x, err := b.addCall(plan.Agg{Func: f, Args: args[:f.Args], OrderBy: order}, only, o, e.Lo)
	if err != nil || len(args) < 3 {
		return x, err
	}
	found, err := b.addCall(plan.Agg{Func: f, Args: []plan.Expr{&plan.Const{Value: column.BoolValue(true)}, args[1]}, OrderBy: order}, only, o, e.Lo)
	if err != nil {
		return nil, err
	}
	args[2] = b.defaultFor(x, args[2])
	c := &plan.Case{Whens: []plan.When{{Cond: plan.Or(found, &plan.IsNull{X: args[1]}), Then: x}}, Else: args[2]}
	return b.unifyCase(c, func(i int) int { return start(e.Args[2*i]) })
}

// defaultFor returns the default of LAG or LEAD in the type of their value x, where the dialect
// converts it and nothing is lost.
func (b *binder) defaultFor(x, fallback plan.Expr) plan.Expr {
	t := plan.TypeOf(x)
	switch own, exact := plan.ExactType(fallback); {
	case isEnum(x):
		return plan.InDomain(fallback, plan.CommonDomain(x, fallback))
	case !b.Dialect.Rules().SizedCasts || b.isArg(fallback):
	case isPlainText(x):
		return b.canonicalText(fallback)
	case isDecimal(x) && exact && t.With(own).Is(t):
		return plan.ToDecimal(fallback, t.Base())
	}
	return fallback
}

// addCall adds a call to a window, and returns its result.
func (b *binder) addCall(g plan.Agg, only plan.Expr, o *over, tok int) (plan.Expr, error) {
	g, err := plan.NewAgg(g)
	c := plan.WindowCall{Agg: g, Frame: o.frame, Only: only}
	if err == nil {
		err = c.Check(o.Order)
	}
	if err != nil {
		return nil, b.Wrap(tok, "", argumentError{b.withTypeNames(err)})
	}
	size := 0
	for _, x := range plan.Exprs(&plan.Window{Partition: o.Partition, Order: o.Order, Calls: []plan.WindowCall{c}}) {
		size += b.size(x)
	}
	return o.Add(c, func(i int) plan.Expr { return &windowRef{aggRef{i, o.Calls[i].Agg}, o.Window} }), b.charge(tok, size)
}

// qualify binds QUALIFY.
func (s *selectBinder) qualify() (err error) {
	e := s.stmt.Qualify
	if e == nil {
		return nil
	}
	sc := s.scope(inQualify)
	sc.aggs, sc.windows, sc.aliases = &s.aggs, &s.windows, s.items
	if s.aggs.grouped {
		sc.order = keyFirst
	}
	if s.qualified, err = s.cond(e, sc); err == nil && s.windows.list == nil {
		err = s.Errorf(start(e)-1, "use WHERE", "QUALIFY needs a window function")
	}
	return err
}

// addWindows adds the Windows, and a Filter for QUALIFY. The items then refer to their columns.
func (s *selectBinder) addWindows() error {
	if s.windows.list == nil {
		return nil
	}
	for _, w := range s.windows.list {
		w.Input, s.node = s.node, w
		if err := s.charge(s.at, tableSize+len(w.Fields())); err != nil {
			return err
		}
	}
	s.mapResults(func(e plan.Expr) plan.Expr {
		e, _ = plan.Map(e, func(e plan.Expr) (plan.Expr, error) {
			if r, ok := e.(*windowRef); ok {
				return r.of.Result(r.i), nil
			}
			return e, nil
		})
		return e
	})
	if s.qualified != nil {
		s.node = &plan.Filter{Input: s.node, Cond: s.qualified}
	}
	return nil
}
