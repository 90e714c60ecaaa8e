package sql

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// concatForm binds CONCAT, which leaves out NULLs, except in the dialect of MySQL.
func concatForm(b *binder, tok int, args []ast.Expr, sc *scope) (plan.Expr, error) {
	if err := b.wantArgs(tok, 1, 1<<20, args, "CONCAT(a, …)"); err != nil {
		return nil, err
	}
	xs, err := b.exprs(args, sc)
	if err != nil {
		return nil, err
	}
	if b.Dialect.Rules().Formulas && slices.ContainsFunc(xs, isList) {
		return b.applyFunc(function.BuiltIn("LIST_CONCAT"), tok, xs)
	}
	if b.Dialect.Rules().ConcatKeepsNull {
		return b.apply(tok, "CONCAT", xs...)
	}
	return b.apply(tok, "CONCAT_WS", append([]plan.Expr{&plan.Const{Value: column.StringValue("")}}, xs...)...)
}

// decodeForm binds DECODE(x, a, b, …, otherwise) of Oracle, which is CASE x WHEN a THEN b … ELSE
// otherwise END, but finds NULL, too.
func decodeForm(b *binder, tok int, args []ast.Expr, sc *scope) (plan.Expr, error) {
	if len(args) == 1 { // the text in a BLOB
		return b.formulaCall(&ast.Call{Span: ast.Span{Lo: tok, Hi: tok}, Name: "DECODE", Args: args}, sc)
	}
	if err := b.wantArgs(tok, 3, 1<<20, args, "DECODE(x, value, result, …[, otherwise])"); err != nil {
		return nil, err
	}
	xs, err := b.exprs(args, sc)
	if err != nil {
		return nil, err
	}
	c, results := &plan.Case{Else: &plan.Const{Value: column.Null(column.Bool)}}, []int{}
	for i := 1; i+1 < len(xs); i += 2 {
		equal, err := b.compare("<=>", xs[0], xs[i], start(args[i]))
		if err != nil {
			return nil, err
		}
		c.Whens, results = append(c.Whens, plan.When{Cond: equal, Then: xs[i+1]}), append(results, i+1)
	}
	if last := len(xs) - 1; last%2 == 1 {
		c.Else, results = xs[last], append(results, last)
	}
	return b.unifyCase(c, func(i int) int { return start(args[results[i]]) })
}

// now returns the time of the statement if x is the string 'now', and else x.
func (b *binder) now(x plan.Expr) plan.Expr {
	if c, ok := x.(*plan.Const); !ok || !c.Value.Valid || c.Value.Type != column.String || !strings.EqualFold(c.Value.Str, "now") {
		return x
	}
	f, _ := function.Lookup("NOW")
	if now, err := b.currentTime(f, "", -1); err == nil {
		return now
	}
	return x
}

// dateForm binds DATE(x) and DATETIME(x), also with the modifiers of SQLite, such as '-7 days' and
// 'start of month'.
func dateForm(b *binder, call *ast.Call, sc *scope) (plan.Expr, error) {
	tok, args, name := call.Lo, call.Args, writtenName(call)
	if err := b.wantArgs(tok, 1, 1<<20, args, name+"(date)"); err != nil {
		return nil, err
	}
	x, err := b.expr(args[0], sc)
	if err != nil {
		return nil, err
	}
	x = b.now(x)
	for _, e := range args[1:] {
		at, text, isString := start(e), "", false
		if l, ok := e.(*ast.Literal); ok {
			text, isString = b.stringOf(l)
		}
		if !isString {
			return nil, b.Errorf(at, "write date + INTERVAL n unit", "%s takes a date, and strings such as '-7 days'", name)
		}
		if unit, ok := strings.CutPrefix(strings.ToLower(text), "start of "); ok {
			x, err = b.apply(at, "DATE_TRUNC", &plan.Const{Value: column.StringValue(unit)}, x)
		} else {
			x, err = b.shiftByText("DATE_ADD", x, text, at, at)
		}
		if err != nil {
			return nil, err
		}
	}
	return b.apply(tok, name, b.inZone(x, sqltype.Timestamp.Type()))
}

// jsonForm binds JSON_OBJECT(name, value, …) and JSON_ARRAY(value, …).
func jsonForm(b *binder, call *ast.Call, sc *scope) (plan.Expr, error) {
	tok, args, name := call.Lo, call.Args, writtenName(call)
	marks, between := "{}", []string{": ", ", "}
	if syntax.KeywordIn(name, "json_array", "json_build_array", "jsonb_build_array") {
		marks, between = "[]", []string{", "}
	} else if len(args)%2 == 1 {
		return nil, b.Errorf(tok, "", "%s needs a value for each name", name)
	}
	compact := b.Dialect.Rules().CompactJSON && syntax.KeywordIn(name, "json_object", "json_array")
	for i := 0; compact && i < len(between); i++ {
		between[i] = strings.TrimSpace(between[i])
	}
	parts := []plan.Expr{&plan.Const{Value: column.StringValue(marks[:1])}}
	for i, e := range args {
		x, err := b.expr(e, sc)
		if err != nil {
			return nil, err
		}
		if marks == "{}" && i%2 == 0 {
			if b.Dialect.Rules().TextsOfServer {
				x = b.serverJSON(x)
			}
			x = plan.WithKind(plan.Convert(x, column.String), sqltype.Kind{})
		}
		if i > 0 {
			parts = append(parts, &plan.Const{Value: column.StringValue(between[(i-1)%len(between)])})
		}
		part := plan.ToJSON(b.forJSON(x))
		if compact && plan.TypeOf(x).IsAnyJSON() {
			if part, err = plan.NewCallOf(function.BuiltIn("JSON"), part); err != nil {
				return nil, err
			}
		}
		parts = append(parts, part)
	}
	x, err := b.apply(tok, "CONCAT", append(parts, &plan.Const{Value: column.StringValue(marks[1:])})...)
	if err != nil {
		return nil, err
	}
	return plan.WithKind(x, sqltype.AnyJSON.Kind), nil
}
