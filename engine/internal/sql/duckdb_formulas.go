package sql

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// formula is a function of a dialect that is written with others. It stands for the calls of a
// built-in function or, if neither a function nor a macro has its name, is a function of its own.
type formula struct {
	call string // the name of the function, and not an alias, with the parameters
	body string // in the standard dialect
	// applies is nil, or tells the calls that the formula stands for.
	applies func(e *ast.Call, args []plan.Expr) bool
}

// formulas returns the formulas of the rule of that name. The first that fits a call is used.
func formulas() []formula {
	return []formula{
		{"DAYOFWEEK(d)", "ISODOW(d) % 7", nil},
		{"WEEKDAY(d)", "ISODOW(d) % 7", nil},
		{"MICROSECOND(t)", "SECOND(t) * 1000000 + MICROSECOND(t)", nil},
		{"UNIX_TIMESTAMP(t)", "EPOCH_US(t) / 1e6", calledAs("EPOCH")},
		{"DATEDIFF(unit, a, b)", "DATEDIFF('day', a, b) DIV 7", inWeeks},
		{"TO_DAYS(n)", "INTERVAL (n) DAY", ofNumber},

		{"LENGTH(l)", "LEN(l)", ofList},
		{"CONTAINS(l, x)", "LIST_CONTAINS(l, x)", ofList},
		{"CONCAT(a)", "a", ofLists},
		{"CONCAT(a, b)", "LIST_CONCAT(a, b)", ofLists},
		{"CONCAT(a, b, c)", "LIST_CONCAT(a, b, c)", ofLists},
		{"REPEAT(l, n)", "IF(l IS NULL, NULL, FLATTEN(LIST_TRANSFORM(RANGE(n), lambda i: l)))", ofList},
		{"STRING_SPLIT(s, separator)", "IF(separator IS NULL AND s IS NOT NULL, [s], STRING_SPLIT(s, separator))", mayEndWithNull},
	}
}

func calledAs(name string) func(*ast.Call, []plan.Expr) bool {
	return func(e *ast.Call, _ []plan.Expr) bool { return e.Name == name }
}

func ofNumber(_ *ast.Call, args []plan.Expr) bool { return args[0].Type() != column.String }

func ofList(_ *ast.Call, args []plan.Expr) bool { return plan.KindOf(args[0]).IsList() }

func ofLists(_ *ast.Call, args []plan.Expr) bool {
	return slices.ContainsFunc(args, func(x plan.Expr) bool { return plan.KindOf(x).IsList() })
}

func inWeeks(_ *ast.Call, args []plan.Expr) bool {
	unit, ok := args[0].(*plan.Const)
	return ok && keywordIn(unit.Value.Str, "week", "weeks", "w")
}

func mayEndWithNull(_ *ast.Call, args []plan.Expr) bool {
	c, ok := args[len(args)-1].(*plan.Const)
	return !ok || !c.Value.Valid
}

// byFormula binds e, a call of the function with a name, by its formula. It returns nil if there is
// none for these arguments.
func (b *binder) byFormula(name string, e *ast.Call, args []plan.Expr, sc *scope) (plan.Expr, error) {
	for _, f := range b.dialect.calls()[name].formulas {
		if f.arity() == len(args) && (f.applies == nil || f.applies(e, args)) && !isOwn(name) {
			return b.builtInMacro("CREATE MACRO m"+f.call[len(name):]+" AS "+f.body, e, args, sc)
		}
	}
	return nil, nil
}

func (f formula) arity() int {
	if strings.HasSuffix(f.call, "()") {
		return 0
	}
	return strings.Count(f.call, ",") + 1
}

// formulaCall binds a call whose name no function and no macro has.
func (b *binder) formulaCall(e *ast.Call, sc *scope) (plan.Expr, error) {
	known := b.dialect.calls()[e.Name].formulas
	if known == nil {
		return nil, b.unknownFunction(e.Name, e.Lo)
	}
	args, err := b.exprs(e.Args, sc)
	if err != nil {
		return nil, err
	}
	if x, err := b.byFormula(e.Name, e, args, sc); x != nil || err != nil {
		return x, err
	}
	return nil, b.codedErrorf(sqlstate.UndefinedFunction, e.Lo, "", "%s does not take these arguments: %s", e.Name, known[0].call)
}
