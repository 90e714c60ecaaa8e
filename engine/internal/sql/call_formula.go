package sql

import (
	"strings"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// sqlFormula is a function, or its variant in a dialect, that is written with other functions.
type sqlFormula struct {
	call string // the name of the function, and not an alias, with the parameters
	body string // an expression in the standard dialect
	// applies is nil, or tells the calls that the formula stands for.
	applies func(e *ast.Call, args []plan.Expr) bool
}

func (f sqlFormula) arity() int {
	if strings.HasSuffix(f.call, "()") {
		return 0
	}
	return strings.Count(f.call, ",") + 1
}

// bind binds f for the call e.
func (f sqlFormula) bind(b *binder, e *ast.Call, sc *scope, args []plan.Expr) (plan.Expr, error) {
	params := strings.FieldsFunc(f.call, func(r rune) bool { return strings.ContainsRune("(, )", r) })[1:]
	return b.formulaIn(syntax.Standard, f.body, params, e, sc, args...)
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
		b.dependOnArgs(args...) // applies may look at their values
		if f.arity() == len(args) && (f.applies == nil || f.applies(e, args)) {
			return f.bind(b, e, sc, args)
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
	return b.formulaIn(syntax.Standard, body, formulaParams, e, sc, args...)
}

// callIn binds e as a call of the function that has a name in the dialect d.
func (b *binder) callIn(d syntax.Dialect, name string, e *ast.Call, sc *scope) (plan.Expr, error) {
	args, err := b.exprs(e.Args, sc)
	if err != nil || len(args) > len(formulaParams) {
		return nil, err
	}
	body := name + "(" + strings.Join(formulaParams[:len(args)], ", ") + ")"
	return b.formulaIn(d, body, formulaParams, e, sc, args...)
}

// formulaIn is formula for a body in the dialect d. The first of params name the arguments.
func (b *binder) formulaIn(
	d syntax.Dialect, body string, params []string, e *ast.Call, sc *scope, args ...plan.Expr,
) (plan.Expr, error) {
	q, err := ParserOf(d).ParseExpr(body)
	if err != nil {
		return nil, err
	}
	b.dependOn(args...) // the formula may look at their values
	text := storedText{
		Query: q, kind: "function", name: strings.ToLower(b.NameAt(e.Lo)), reader: b.reader, keepsZone: true,
		macro: &expansion{params: params[:len(args)], args: args, builtIn: true},
	}
	o, err := b.bindStored(e.Lo, text, func(v *binder) (outcome, error) {
		x, err := v.expr(q.Expr, sc.forBody())
		return outcome{expr: x}, err
	})
	if err != nil {
		return nil, err
	}
	return b.compacted(o.expr), nil
}
