package sql

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// sqlFormula is a function, or its variant in a dialect, that is written with other functions.
type sqlFormula struct {
	call string // the name of the function, and not an alias, with the parameters
	body string // in the standard dialect
	// applies is nil, or tells the calls that the formula stands for.
	applies func(e *ast.Call, args []plan.Expr) bool
}

func (f sqlFormula) arity() int {
	if strings.HasSuffix(f.call, "()") {
		return 0
	}
	return strings.Count(f.call, ",") + 1
}

// macro returns the statement that creates f as a macro.
func (f sqlFormula) macro() string {
	return "CREATE MACRO m" + f.call[len(nameIn(f.call)):] + " AS " + f.body
}

// inFormula reports whether b binds the body of a formula. There, all names are those of built-in
// functions, whatever programs and macros have defined.
func (b *binder) inFormula() bool { return b.macro != nil && b.macro.builtIn }

// byFormula binds e, a call of the function with a name, by the first formula that fits. It returns
// nil if there is none for these arguments.
func (b *binder) byFormula(name string, e *ast.Call, args []plan.Expr, sc *scope) (plan.Expr, error) {
	if b.trying && e.Name == "STRPTIME" {
		e = &ast.Call{Span: e.Span, Name: "TRY_STRPTIME"}
	}
	if b.trying && callsOf(b.Dialect)["TRY_"+name].formulas != nil {
		name = "TRY_" + name
	}
	for _, f := range callsOf(b.Dialect)[name].formulas {
		*b.varies = *b.varies || slices.ContainsFunc(args, b.isArg) // applies may look at its value
		if f.arity() == len(args) && (f.applies == nil || f.applies(e, args)) {
			return b.builtInMacro(f.macro(), e, args, sc)
		}
	}
	return nil, nil
}

// variant is byFormula for a scalar function. Formulas reach the function itself by its SentAs.
func (b *binder) variant(f *function.Func, e *ast.Call, args []plan.Expr, sc *scope) (plan.Expr, error) {
	if f.IsUser() || e.Name == f.SentAs {
		return nil, nil
	}
	return b.byFormula(f.Name, e, args, sc)
}

// formulaCall is byFormula for arguments that are not bound yet.
func (b *binder) formulaCall(e *ast.Call, sc *scope) (plan.Expr, error) {
	args, err := b.exprs(e.Args, sc)
	if err != nil {
		return nil, err
	}
	return b.byFormula(e.Name, e, args, sc)
}

// aggregateFormula is formulaCall for a formula of aggregates, which see only the rows of FILTER or
// of a cell of PIVOT.
func (b *binder) aggregateFormula(e *ast.Call, sc *scope) (plan.Expr, error) {
	if e.Over != nil || e.Distinct || e.Nulls != "" {
		return nil, b.Errorf(e.Lo, "it is "+b.lookup(e).formulas[0].body,
			"%s takes no DISTINCT, OVER, IGNORE NULLS or RESPECT NULLS", e.Name)
	}
	sc, err := b.filtered(e, sc)
	if err != nil {
		return nil, err
	}
	return b.formulaCall(e, sc)
}

// formulaParams are the parameters of the formulas that have no list of their own.
var formulaParams = []string{"a", "b", "c"}

// formula binds a body in the standard dialect for the call e. It calls the arguments a, b and c.
func (b *binder) formula(body string, e *ast.Call, sc *scope, args ...plan.Expr) (plan.Expr, error) {
	params := strings.Join(formulaParams[:len(args)], ", ")
	return b.builtInMacro("CREATE MACRO m("+params+") AS "+body, e, args, sc)
}

// callIn binds e as a call of the function that has a name in the dialect d.
func (b *binder) callIn(d syntax.Dialect, name string, e *ast.Call, sc *scope) (plan.Expr, error) {
	args, err := b.exprs(e.Args, sc)
	if err != nil || len(args) > len(formulaParams) {
		return nil, err
	}
	params := "(" + strings.Join(formulaParams[:len(args)], ", ") + ")"
	return b.builtInMacro(d.String()+" CREATE MACRO m"+params+" AS "+name+params, e, args, sc)
}

// builtInMacro binds e as a call of the macro that a statement creates.
func (b *binder) builtInMacro(macro string, e *ast.Call, args []plan.Expr, sc *scope) (plan.Expr, error) {
	m, err := ParseMacro(macro)
	if err != nil {
		return nil, err
	}
	v := b.nested(m.Query, e.Name)
	v.macro = &expansion{CreateMacro: m, args: args, builtIn: true}
	v.zone = b.zone
	v.sizes, v.depth, v.inExpr = b.sizes, b.depth, true
	*b.varies = *b.varies || len(b.params) > 0 // the macro may look at their values
	inner := &scope{clause: sc.clause, aggs: sc.aggs, windows: sc.windows, inAgg: sc.inAgg, filter: sc.filter}
	x, err := v.expr(m.Expr, inner)
	if err != nil {
		return nil, b.within(e.Lo, "function", strings.ToLower(b.NameAt(e.Lo)), err)
	}
	return b.compacted(x), nil
}
