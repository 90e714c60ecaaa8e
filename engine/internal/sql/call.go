package sql

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// call binds a call of a program's function, or else of a macro, or else of a built-in function.
func (b *binder) call(e *ast.Call, sc *scope) (plan.Expr, error) {
	x, err := b.callOfBase(e, sc)
	if d := callsOf(b.Dialect)[writtenName(e)].domain; d != sqltype.NoDomain && err == nil && !b.callsMacro(e) {
		x = plan.InDomain(x, sqltype.Kind{Domain: d})
	}
	return x, err
}

// callOfBase is call without the domain that the function declares.
func (b *binder) callOfBase(e *ast.Call, sc *scope) (plan.Expr, error) {
	tok, name := e.Lo, e.Name
	if name == "COLUMNS" && e.Over == nil { // syntax, and no function
		return b.columnsCall(e)
	} else if b.goCode(e) != nil {
		return b.goCall(e, sc)
	}
	entry := b.lookup(e)
	if entry.exists() && b.callsMacro(e) {
		return b.macroCall(e, sc)
	}
	for _, bind := range entry.early {
		if x, err := bind(b, e, sc); x != nil || err != nil {
			return x, err
		}
	}
	if e.Over != nil {
		return b.over(e, sc)
	}
	if entry.aggregate != nil {
		return b.ordered(entry.aggregate, e, sc)
	}
	if w := entry.window; w != nil {
		return nil, b.CodedErrorf(sqlstate.WrongObjectType, tok, "", "%s is a window function and needs OVER: %s", name, w.Usage)
	}
	if err := b.noNulls(e); err != nil {
		return nil, err
	}
	if e.Order != nil { // a user-defined function with the name of a window function
		return nil, b.Errorf(tok, "", "%s does not take ORDER BY", name)
	}
	if e.Filter != nil {
		return nil, b.Errorf(start(e.Filter)-3, "", "FILTER works only with aggregates, and %s is not one", name)
	}
	if e.Distinct {
		return nil, b.Errorf(tok+2, "", "DISTINCT works only with aggregates, and %s is not one", name)
	}
	if _, err := b.callArgs(e.Args, name, tok); err != nil {
		return nil, err
	}
	if e.Side != "" {
		return b.trim(e, sc)
	}
	switch {
	case entry.bind != nil:
		if x, err := entry.bind(b, e, sc); x != nil || err != nil {
			return x, err
		}
		return nil, b.CodedErrorf(sqlstate.UndefinedFunction, tok, "",
			"%s does not take these arguments: %s", name, entry.usage)
	case entry.function != nil:
		return b.scalarCall(entry.function, e, sc)
	}
	return b.macroCall(e, sc)
}

// scalarCall binds a call of the scalar function f.
func (b *binder) scalarCall(f *function.Func, e *ast.Call, sc *scope) (plan.Expr, error) {
	if bind := callsOf(b.Dialect)[f.Name].scalar; bind != nil && len(e.Args) > 0 {
		if x, err := bind(b, f, e, sc); x != nil || err != nil {
			return x, err
		}
	}
	if f.Varies == function.PerStatement && f.TakesTimes() && len(e.Args) == 0 {
		return b.currentTime(f, e.Name, e.Lo)
	}
	args, err := b.exprs(e.Args, sc)
	if err != nil {
		return nil, err
	}
	if x, err := b.variant(f, e, args, sc); x != nil || err != nil {
		return x, err
	}
	if x, err := b.ofList(e, f, args, sc); x != nil || err != nil {
		return x, err
	}
	for i := range args {
		if f.Class == "date" {
			args[i] = b.now(args[i])
		} else if f.Class == "string" {
			args[i] = b.asArgument(b.revealed(args[i]))
		}
	}
	x, err := b.applyFunc(f, e.Lo, b.withMode(f, args))
	if err == nil && strings.HasPrefix(e.Name, "TRY_") && !f.IsUser() {
		x = plan.Try(x, args[0])
	}
	return x, err
}

// withMode returns the arguments of a function. In the dialect of MySQL, weeks are counted as MySQL
// counts them.
func (b *binder) withMode(f *function.Func, args []plan.Expr) []plan.Expr {
	if f != nil && f.Time.WeekMode && len(args) == 1 && b.Dialect.Rules().WeeksFromSunday {
		args = append(args, &plan.Const{Value: column.IntValue(0)})
	}
	return args
}

// applyFunc returns a call of f. If f has one value in a statement, such as NOW(), it returns this
// value instead.
func (b *binder) applyFunc(f *function.Func, tok int, args []plan.Expr) (plan.Expr, error) {
	b.varies = b.varies || f.Varies != function.Never || f.IsUser()
	b.readsClock = b.readsClock || f.Varies == function.PerStatement && f.TakesTimes()
	if f.Signature != nil {
		return b.userCall(f, tok, args)
	}
	if f.Varies == function.PerStatement && len(args) == 0 {
		if x, ok := b.once[f]; ok {
			return x, nil
		}
	}
	x, err := b.applied(f, tok, b.argsOfCall(f, args)...)
	if err != nil && b.otherForms(args) != nil {
		return b.applyFunc(f, tok, b.otherForms(args))
	}
	if _, placed := err.(*syntax.Error); placed {
		return nil, err
	} else if err != nil {
		return nil, b.callError(tok, err)
	}
	if c, ok := x.(*plan.Call); b.warnOfKinds(f, args) && ok {
		c.Try = true // one warning is enough
	}
	if f.Varies != function.PerStatement {
		return x, nil
	}
	v, err := eval.Constant(x)
	if err != nil {
		return nil, b.Wrap(tok, "", err)
	} else if f == function.BuiltIn("NOW") && (b.isStrict() || b.hasVersions()) { // NOW() has microseconds then
		v.Str = time.Now().UTC().Format(time.DateTime + ".999999")
	}
	if session := b.cat.Session(); session != nil {
		v = session.FirstValue(x.String(), v)
	}
	c := &plan.Const{Value: v, Kind: plan.KindOf(x)}
	if len(args) == 0 {
		b.once[f] = c
	}
	return c, nil
}

// shiftByInterval binds DATE_ADD(date, INTERVAL n unit) and DATE_SUB.
func (b *binder) shiftByInterval(f *function.Func, e *ast.Call, sc *scope) (plan.Expr, error) {
	iv, ok := e.Args[len(e.Args)-1].(*ast.Interval)
	if !ok || len(e.Args) != 2 {
		return nil, nil
	}
	return b.shiftDate(f.Name, e.Args[0], iv, e.Lo, sc)
}

// withBareUnit binds a call such as TIMESTAMPDIFF(MONTH, a, b), whose unit has no quotes.
func (b *binder) withBareUnit(f *function.Func, e *ast.Call, sc *scope) (plan.Expr, error) {
	unit, ok := e.Args[0].(*ast.Name)
	if !ok || f.Name == "DATEDIFF" && len(e.Args) != 3 {
		return nil, nil
	}
	return b.applyAfter(f, e.Lo, &plan.Const{Value: column.StringValue(strings.ToUpper(unit.Name))}, e.Args[1:], sc)
}

// withWidth binds TIME_BUCKET(INTERVAL n unit, …) and DATE_BIN.
func (b *binder) withWidth(f *function.Func, e *ast.Call, sc *scope) (plan.Expr, error) {
	iv, ok := e.Args[0].(*ast.Interval)
	if !ok {
		return nil, nil
	}
	width, err := b.width(iv, sc)
	if width == nil || err != nil {
		return nil, err
	}
	args, err := b.exprs(e.Args[1:], sc)
	if err != nil {
		return nil, err
	}
	args = slices.Insert(args, 0, width)
	if x, err := b.variant(f, e, args, sc); x != nil || err != nil {
		return x, err
	}
	return b.applyFunc(f, e.Lo, args)
}

// ageToday binds AGE(date), which counts up to today. The age of a transaction in the catalogue is
// 0, so that a client which asks for recent changes gets all rows.
func (b *binder) ageToday(f *function.Func, e *ast.Call, sc *scope) (plan.Expr, error) {
	if len(e.Args) != 1 || f.IsUser() {
		return nil, nil
	}
	x, err := b.expr(e.Args[0], sc)
	if err != nil {
		return nil, err
	} else if x.Type() == column.Int && b.hasCatalog() {
		return plan.OnlyWhere(&plan.IsNull{X: x, Negate: true}, plan.IntConst(0)), nil
	}
	today, err := b.currentTime(function.BuiltIn("CURDATE"), "", e.Lo)
	if err != nil {
		return nil, err
	}
	return b.applyFunc(f, e.Lo, []plan.Expr{today, x})
}

// applyAfter returns a call of f whose first argument is bound already.
func (b *binder) applyAfter(f *function.Func, tok int, first plan.Expr, rest []ast.Expr, sc *scope) (plan.Expr, error) {
	args, err := b.exprs(rest, sc)
	if err != nil {
		return nil, err
	}
	return b.applyFunc(f, tok, append([]plan.Expr{first}, args...))
}

// wantArgs returns an error if a form has too few or too many arguments.
func (b *binder) wantArgs(tok, min, max int, args []ast.Expr, usage string) error {
	if len(args) < min || len(args) > max {
		return b.CodedErrorf(sqlstate.UndefinedFunction, tok, "", "%s does not take %s: %s",
			strings.ToUpper(b.NameAt(tok)), syntax.Count(len(args), "argument"), usage)
	}
	return nil
}

func extractForm(b *binder, tok int, args []ast.Expr, sc *scope) (plan.Expr, error) {
	if err := b.wantArgs(tok, 2, 2, args, "EXTRACT(unit FROM date)"); err != nil {
		return nil, err
	}
	unit := ""
	switch args[0].(type) {
	case *ast.Literal, *ast.Value:
		unit = b.unitIn(args[0], sc)
	}
	return b.partOf(tok, unit, args, sc)
}

// unitIn returns the unit that a word or a constant names, or "".
func (b *binder) unitIn(e ast.Expr, sc *scope) string {
	switch e := e.(type) {
	case *ast.Literal:
		unit, _ := b.stringOf(e)
		return unit
	case *ast.Value:
		return e.Value.Str
	case *ast.Name:
		if e.Qualifiers == nil {
			return e.Name
		}
	case *ast.Cast:
		if start(e.X) == e.Lo { // $1::text
			return b.unitIn(e.X, sc)
		}
	case *ast.Binary: // 'day' || 's'
		b.varies = b.varies || len(b.params) > 0
		v, _ := b.constant(e, sc)
		return v.Str
	}
	return ""
}

// datePartForm binds DATE_PART('year', date), which is EXTRACT with ISO weeks.
func datePartForm(b *binder, tok int, args []ast.Expr, sc *scope) (plan.Expr, error) {
	if err := b.wantArgs(tok, 2, 2, args, "DATE_PART(unit, date)"); err != nil {
		return nil, err
	}
	unit := b.unitIn(args[0], sc)
	if b.noValues && b.isTyped(start(args[0])) {
		unit = "year"
	} else if strings.EqualFold(unit, "week") {
		unit = "isoweek"
	}
	x, err := b.partOf(tok, unit, args, sc)
	if err == nil && b.isTyped(start(args[0])) { // one type for all units
		x = asDouble(x)
	}
	return x, err
}

// namedParts has the functions for parts of a date that have no function of the same name.
var namedParts = map[string]string{"DOW": "DAYOFWEEK", "DOY": "DAYOFYEAR", "EPOCH": "UNIX_TIMESTAMP", "ISODOW": "ISODOW", "ISOWEEK": "WEEKOFYEAR",
	"ISOYEAR": "ISOYEAR", "MILLISECOND": "MILLISECOND", "MS": "MILLISECOND",
	"DECADE": "DECADE", "CENTURY": "CENTURY", "MILLENNIUM": "MILLENNIUM", "ERA": "ERA", "JULIAN": "JULIAN", "YEARWEEK": "YEARWEEK",
	"TIMEZONE": "TIMEZONE_HOUR", "TIMEZONE_HOUR": "TIMEZONE_HOUR", "TIMEZONE_MINUTE": "TIMEZONE_MINUTE"}

// partOf binds the part of the date args[1] that unit, which is args[0], names.
func (b *binder) partOf(tok int, unit string, args []ast.Expr, sc *scope) (plan.Expr, error) {
	unit = cmp.Or(otherUnitNames[strings.ToUpper(unit)], unit)
	if unit = strings.ToUpper(unit); unit == "MICROSECONDS" || unit == "US" { // MICROSECOND is that of MySQL
		unit = "SECOND_MICROSECOND"
	} else if unit != "MS" {
		unit = strings.TrimSuffix(unit, "S")
	}
	parts := function.Parts(unit)
	if name := namedParts[unit]; name != "" {
		parts = []string{name}
	}
	if parts == nil {
		return nil, b.Errorf(start(args[0]),
			"common units are YEAR, QUARTER, MONTH, WEEK, DAY, DOW, DOY, HOUR, MINUTE, SECOND, MICROSECOND, EPOCH and pairs "+
				"such as DAY_HOUR", "unknown unit in %s", strings.ToUpper(b.NameAt(tok)))
	}
	x, err := b.expr(args[1], sc)
	if err != nil {
		return nil, err
	}
	if x = plan.AsDate(plan.AsInterval(x)); x.Type() != column.String && !plan.IsAlwaysNull(x) {
		return nil, b.CodedErrorf(sqlstate.UndefinedFunction, start(args[1]),
			"a - b of two dates is a number of days; TIMESTAMPDIFF(SECOND, b, a) counts its seconds",
			"%s needs a date, not %s", strings.ToUpper(b.NameAt(tok)), b.typeNameOf(x))
	}
	call := func(name string, args ...plan.Expr) (r plan.Expr) {
		if err == nil {
			r, err = b.applyFunc(function.BuiltIn(name), tok, b.withMode(function.BuiltIn(name), args))
		}
		return r
	}
	sum := call(parts[0], x)
	for _, p := range parts[1:] { // the parts form one number: DAY_HOUR is 3112
		scale := int64(100)
		if p == "MICROSECOND" {
			scale = 1_000_000
		}
		sum = call("+", call("*", sum, &plan.Const{Value: column.IntValue(scale)}), call(p, x))
	}
	if unit == "TIMEZONE" { // the offset counts seconds
		sum = call("+", call("*", sum, plan.IntConst(3600)), call("*", call("TIMEZONE_MINUTE", x), plan.IntConst(60)))
	}
	if unit == "DOW" { // 0 for Sunday, but DAYOFWEEK counts from 1
		sum = call("-", sum, &plan.Const{Value: column.IntValue(1)})
	}
	if err == nil && b.Dialect.Rules().FractionalSeconds && unit != "JULIAN" {
		return b.numericPart(tok, unit, x, sum)
	}
	if err == nil && b.Dialect.Rules().SecondsInSmallUnits {
		return b.smallPart(tok, unit, x, sum)
	}
	return sum, err
}

// trim binds TRIM(BOTH part FROM s).
func (b *binder) trim(e *ast.Call, sc *scope) (plan.Expr, error) {
	xs, err := b.exprs(e.Args, sc)
	if err != nil {
		return nil, err
	}
	if len(xs) == 2 {
		xs = []plan.Expr{xs[1], xs[0], &plan.Const{Value: column.BoolValue(true)}}
	}
	return b.apply(e.Lo, map[string]string{"BOTH": "TRIM", "LEADING": "LTRIM", "TRAILING": "RTRIM"}[e.Side], xs...)
}

func ifForm(b *binder, tok int, args []ast.Expr, sc *scope) (plan.Expr, error) {
	if err := b.wantArgs(tok, 3, 3, args, "IF(condition, a, b)"); err != nil {
		return nil, err
	}
	cond, err := b.cond(args[0], sc)
	if err != nil {
		return nil, err
	}
	xs, err := b.exprs(args[1:], sc)
	if err != nil {
		return nil, err
	}
	c := &plan.Case{Whens: []plan.When{{Cond: cond, Then: xs[0]}}, Else: xs[1]}
	return b.unifyCase(c, func(i int) int { return start(args[i+1]) })
}

// coalesceForm binds COALESCE(a, …) and IFNULL(a, b). If an argument after the first is not a
// column or constant, it returns a CASE, which evaluates the argument only if needed. The argument
// could fail or take long.
func coalesceForm(b *binder, call *ast.Call, sc *scope) (plan.Expr, error) {
	tok, args, name := call.Lo, call.Args, writtenName(call)
	minArgs, most := 1, 1<<20
	usage := "COALESCE(a, …)"
	if name != "COALESCE" {
		minArgs, most, usage = 2, 2, "IFNULL(a, b)"
	}
	if err := b.wantArgs(tok, minArgs, most, args, usage); err != nil {
		return nil, err
	}
	xs, err := b.exprs(args, sc)
	if err == nil {
		b.decimalParams(xs)
		err = b.typeLiterals(tok, xs)
	}
	if err != nil {
		return nil, err
	}
	t, bad, ok := plan.Unify(xs...)
	if !ok {
		return nil, b.CodedErrorf(sqlstate.DatatypeMismatch, start(args[bad]), "CAST one of them",
			"one argument is %s and another %s", b.commonTypeName(xs[:bad]), b.typeNameOf(xs[bad]))
	}
	plain := true
	xs = plan.ConvertAll(xs, t)
	for i := range xs {
		switch xs[i].(type) {
		case *plan.Column, *plan.Const:
		default:
			plain = plain && i == 0
		}
		if i < len(xs)-1 {
			xs[i] = b.withoutPlaceholders(xs[i])
		}
	}
	if len(xs) == 1 {
		return xs[0], nil
	}
	if plain {
		return b.apply(tok, "COALESCE", xs...)
	}
	c := &plan.Case{T: t, Else: xs[len(xs)-1]}
	for _, x := range xs[:len(xs)-1] {
		c.Whens = append(c.Whens, plan.When{Cond: &plan.IsNull{X: x, Negate: true}, Then: x})
	}
	return c, nil
}

func nullIfForm(b *binder, tok int, args []ast.Expr, sc *scope) (plan.Expr, error) {
	if err := b.wantArgs(tok, 2, 2, args, "NULLIF(a, b)"); err != nil {
		return nil, err
	}
	xs, err := b.exprs(args, sc)
	if err != nil {
		return nil, err
	}
	eq, err := b.compare(equalInNullIf, xs[0], xs[1], tok)
	if err != nil {
		return nil, err
	}
	t := xs[0].Type()
	c := &plan.Case{Whens: []plan.When{{Cond: eq, Then: &plan.Const{Value: column.Null(t)}}}, Else: xs[0], T: t}
	return callOnce(xs[0], c, sc), nil
}

func isNullForm(b *binder, tok int, args []ast.Expr, sc *scope) (plan.Expr, error) {
	if err := b.wantArgs(tok, 1, 1, args, "ISNULL(x)"); err != nil {
		return nil, err
	}
	x, err := b.expr(args[0], sc)
	if err != nil {
		return nil, err
	}
	return &plan.IsNull{X: b.withoutPlaceholders(x)}, nil
}

// FreeName returns an error if name cannot be the name of a registered Go function, because SQL
// uses it for something else.
func FreeName(name string) error {
	upper := strings.ToUpper(name)
	if _, own := function.Registered(upper); own != nil || function.IsReserved(upper) {
		return fmt.Errorf("%s is a function of SQL", upper)
	}
	if _, err := ParserOf(syntax.Standard).ParseExpr(name + "(1)"); err != nil {
		return fmt.Errorf("%q cannot be the name of a function: use letters, digits and _, and no keyword of SQL", name)
	}
	return nil
}
