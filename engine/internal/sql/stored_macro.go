package sql

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// isOfText reports whether no argument of a macro can cause or remove an error. A function that
// another macro lacks does not count.
func isOfText(e *syntax.Error) bool {
	return errors.Is(e, errUnknownFunction) && !e.IsNested() || errors.Is(e, errNoFrom) || errors.Is(e, errUsesItself)
}

// CheckMacro returns an error if m is wrong with any arguments, as far as binding NULLs shows.
func CheckMacro(ctx context.Context, m *syntax.CreateMacro, cat Catalogue) error {
	usesArgs, f := false, &fallback{}
	bind := func(reading syntax.Reading) (_ outcome, err error) {
		v := newBinder(ctx, m.Query, cat)
		v.views, v.macro = []string{syntax.MacroName(m.Name.Name)}, newExpansion(m)
		v.defining, v.reading, v.fallback = true, reading, f
		for range m.Params {
			v.macro.args = append(v.macro.args, &plan.Const{})
		}
		if m.Function != nil {
			if err := v.completeArgs(m, &scope{clause: inSelect}); err != nil {
				return outcome{}, err
			}
		}
		if m.Query.Expr != nil {
			_, err = v.macroValue(&scope{clause: inSelect, aggs: &aggregates{}, windows: &windows{}})
		} else {
			_, err = v.macroRows(nil, m.Name.Name)
		}
		usesArgs = usesArgs || v.macro.used
		return outcome{}, err
	}
	_, err := f.readStatement(m.Query, bind)
	if e := (*syntax.Error)(nil); errors.As(err, &e) && (!usesArgs || isOfText(e)) {
		return err
	}
	if m.Function != nil && err != nil && isOfFunction(err) {
		return err
	}
	if m.Next != nil {
		return CheckMacro(ctx, m.Next, cat)
	}
	return ctx.Err()
}

// expansion is a call of a macro or a formula.
type expansion struct {
	params  []string
	args    []plan.Expr // one argument for each parameter
	used    bool        // the text has used an argument
	depth   int         // the depth of the scope of the arguments
	builtIn bool        // the text is the formula of a built-in function

	function *syntax.CreateMacro // the macro if it has a Function, and else nil
}

func newExpansion(m *syntax.CreateMacro) *expansion {
	x := &expansion{params: m.ParamNames()}
	if m.Function != nil {
		x.function = m
	}
	return x
}

// forBody returns the scope of a macro or formula that is called in sc. It has no columns.
func (sc *scope) forBody() *scope {
	return &scope{clause: sc.clause, aggs: sc.aggs, windows: sc.windows, inAgg: sc.inAgg, filter: sc.filter}
}

func (sc *scope) depth() (n int) {
	for ; sc.outer != nil; sc = sc.outer {
		n++
	}
	return n
}

// macroArg returns the argument for a parameter of the macro that b binds, as sc sees it, or nil.
func (b *binder) macroArg(sc *scope, n *ast.Name) (plan.Expr, error) {
	i := -1
	switch {
	case b.macro == nil:
	case b.macro.function != nil:
		i = b.macro.functionParam(sc, n)
	case n.Qualifiers == nil:
		i = slices.IndexFunc(b.macro.params, func(p string) bool { return strings.EqualFold(p, n.Name) })
	}
	if i < 0 {
		return nil, nil
	}
	x, name, at := b.macro.args[i], n.Name, n.Hi
	b.macro.used = true
	if x != nil && sc.depth() > b.macro.depth {
		x, err := b.macroArg(sc.outer, n)
		if err != nil {
			return nil, err
		}
		return sc.outer.param(x), nil
	}
	if x != nil && sc.inAgg && (hasAggregate(x) || plan.HasExpr[*windowRef](x)) {
		return nil, b.CodedErrorf(sqlstate.GroupingError, at, "", "%s is an aggregate or has OVER, so it cannot stand in an aggregate", name)
	}
	return x, nil
}

// expand binds the arguments of a call of a macro in sc, and calls body with a binder for the
// macro's text. It returns false if there is no macro of that name.
func (b *binder) expand(e *ast.Call, sc *scope, table bool, body bindBody) (o outcome, found bool, err error) {
	key, name := syntax.MacroName(writtenName(e)), strings.ToLower(writtenName(e))
	t, err := b.findObject(key)
	switch {
	case errors.Is(err, ErrNoTable), err == nil && t.Traits().View == "":
		return o, false, nil
	case err != nil:
		return o, true, b.Wrap(e.Lo, "", err)
	case slices.Contains(b.views, key):
		return o, true, b.Errorf(e.Lo, "WITH RECURSIVE repeats a query", "macro %s uses itself", name).Because(errUsesItself)
	}
	m, err := ParseMacro(t.Traits().View)
	if err != nil {
		return o, true, b.within(e.Lo, "macro", name, err)
	}
	m = m.Overload(len(e.Args))
	switch {
	case m.Function != nil && table:
	case m.Function != nil && m.Query.Expr == nil:
		return o, true, b.Errorf(e.Lo, "", "%s returns rows, so it stands in FROM", name).Because(errMacroCall)
	case table != (m.Query.Expr == nil):
		return o, true, b.Errorf(e.Lo, "a macro with AS TABLE stands in FROM, and others in expressions",
			"macro %s cannot stand here", name).Because(errMacroCall)
	}
	args, err := b.macroArgs(m, e, sc)
	if err != nil {
		return o, true, err
	}
	b.dependOn(args...) // the macro may look at their values
	// The text has no reader: even in a view, a macro has the rights of the caller.
	text := storedText{Query: m.Query, kind: "macro", name: name, key: key, macro: newExpansion(m)}
	o, err = b.bindStored(e.Lo, text, func(v *binder) (outcome, error) {
		v.macro.args = slices.Clone(args)
		if err := v.completeArgs(m, sc); err != nil {
			return outcome{}, err
		}
		return body(v)
	})
	return o, true, err
}

// macroArgs binds the arguments of a call of m, by parameter. Those that are left out are nil.
func (b *binder) macroArgs(m *syntax.CreateMacro, e *ast.Call, sc *scope) (args []plan.Expr, err error) {
	args, name := make([]plan.Expr, len(m.Params)), strings.ToLower(writtenName(e))
	for i, arg := range e.Args {
		at := start(arg)
		if named, ok := arg.(*ast.Named); ok {
			i, arg = m.Param(named.Name), named.X
		}
		if i < 0 || i >= len(m.Params) || args[i] != nil {
			return nil, b.Errorf(at, "it is "+m.Usage(), "macro %s has no parameter for this argument", name).Because(errMacroCall)
		}
		if args[i], err = b.expr(arg, sc); err != nil {
			return nil, err
		}
	}
	for i, p := range m.Params {
		if args[i] == nil && p.X == nil {
			return nil, b.Errorf(e.Lo, "it is "+m.Usage(), "macro %s needs an argument for %s", name, p.Name).Because(errMacroCall)
		}
	}
	return args, nil
}

// completeArgs gives the arguments of the macro that b binds their defaults and their types.
func (b *binder) completeArgs(m *syntax.CreateMacro, sc *scope) error {
	args := b.macro.args
	err := b.charge(0, tableSize/4+m.Query.Len())
	for i, p := range m.Params {
		if args[i] == nil && err == nil {
			args[i], err = b.expr(p.X, &scope{clause: inMacroDefault})
		}
		if err == nil {
			args[i], err = b.castBound(args[i], m.Types[i], sc)
		}
	}
	return err
}

// macroCall binds a call in an expression that is of no function.
func (b *binder) macroCall(e *ast.Call, sc *scope) (plan.Expr, error) {
	o, found, err := b.expand(e, sc, false, func(v *binder) (_ outcome, err error) {
		sc := sc
		if !sc.inAgg {
			if sc, err = b.filtered(e, sc); err != nil { // a PIVOT filters the aggregates of the macro
				return outcome{}, err
			}
		}
		x, err := v.macroValue(sc.forBody())
		return outcome{expr: x}, err
	})
	if !found {
		return nil, b.unknownFunction(e.Name, e.Lo)
	}
	if err != nil {
		return nil, err
	}
	return b.compacted(o.expr), nil
}

// maxRepeating is the size up to which an expression keeps a copy of an argument or an alias at
// each use, where the rules of the optimizer can see it.
const maxRepeating = 400

// compacted returns x, which may be used several times itself, without such copies if it is large.
func (b *binder) compacted(x plan.Expr) plan.Expr {
	if b.size(x) <= maxRepeating {
		return x
	}
	b.varies = b.varies || len(b.params) > 0 // the plan cache would not find them
	return plan.WithLets(x)
}

// macroTable binds a call in FROM that is of no function.
func (b *binder) macroTable(e *ast.Call, alias string, outer *scope) (*rel, error) {
	sc := &scope{outer: outer, clause: inFrom}
	o, found, err := b.expand(e, sc, true, func(v *binder) (outcome, error) {
		v.macro.depth = sc.depth()
		r, err := v.macroRows(outer, alias)
		return outcome{rel: r}, err
	})
	if !found {
		return nil, b.CodedErrorf(sqlstate.UndefinedFunction, e.Lo, cmp.Or(syntax.ForeignFunctions[e.Name],
			tableFunctionsHint), "unknown function %s in FROM", e.Name).Because(errUnknownFunction)
	}
	return o.rel, err
}
