package sql

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// expr binds an expression. Its names are columns of sc.
func (b *binder) expr(e ast.Expr, sc *scope) (plan.Expr, error) {
	if b.depth++; b.depth > maxDepth {
		b.depth--
		return nil, b.CodedErrorf(sqlstate.StatementTooComplex, b.Lo, "", "an expression is nested too deeply")
	}
	defer func() { b.depth-- }()
	if err := b.ctx.Err(); err != nil {
		return nil, err
	}
	part := b.inExpr
	b.inExpr = true
	x, err := b.formOrFormer(b.reading.Of(e), sc)
	b.inExpr = part
	if err == nil {
		x = b.asDeclared(x)
	}
	if err == nil && (!part || b.size(x) > b.budget) {
		err = b.charge(start(e), b.size(x))
	}
	return x, err
}

// formOrFormer is form with the former types if the current ones fail. The rest of the statement
// keeps the current ones.
func (b *binder) formOrFormer(e ast.Expr, sc *scope) (plan.Expr, error) {
	f, around, inBranch := b.fallback, b.fallback.relevant, b.inBranch
	f.relevant, b.inBranch = 0, inBranch || isConditional(e)
	b.infer(e, sc)
	x, err := b.form(e, sc)
	if err != nil && f.relevant != 0 && !errors.Is(err, f.final) {
		x, err = withFormerTypes(f, err, func() (plan.Expr, error) {
			x, failed := b.form(e, sc)
			if failed == nil && f.active&storedNumbers != 0 && plan.TypeOf(x).AsNumber() != plan.TypeOf(x) {
				return nil, err // The rest of the statement would take COALESCE(digits, 'none') for a number.
			}
			return x, failed
		})
	}
	f.relevant, b.inBranch = f.relevant|around, inBranch
	return x, err
}

// isConditional reports whether e evaluates only those of its parts that it needs.
func isConditional(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.Case:
		return true
	case *ast.Call:
		return e.Name == "IF" || e.Name == "COALESCE" || e.Name == "IFNULL"
	}
	return false
}

// form binds an expression according to its kind.
func (b *binder) form(e ast.Expr, sc *scope) (plan.Expr, error) {
	if b.hasCatalog() {
		if x, err := b.catalogExpr(e, sc); x != nil || err != nil {
			return x, err
		}
	}
	e, err := b.unpacked(e, sc)
	if err != nil {
		return nil, err
	}
	switch e := e.(type) {
	case *ast.Literal:
		if b.isTyped(e.Lo) {
			return b.typedParam(e.Lo, sc), nil
		}
		return b.literal(e)
	case *ast.Name:
		if x, err := b.reference(e, sc); x != nil || err != nil {
			return x, err
		}
		return b.dotted(sc, e)
	case *ast.Position:
		return b.columnAt(e, sc)
	case *ast.Unpack:
		return nil, b.Errorf(e.Lo, "", "unpacked columns can only be arguments, elements of a list, or follow IN")
	case *ast.Value:
		return &plan.Const{Value: e.Value}, nil
	case *bound:
		return e.x, nil
	case *ast.Lambda:
		return nil, b.Errorf(e.Lo, "", "only LIST_TRANSFORM, LIST_FILTER and LIST_REDUCE take a lambda, after the list")
	case *pivotCell:
		return b.pivotCell(e, sc)
	case *ast.Paren:
		return b.expr(e.X, sc)
	case *ast.Logic:
		return b.logic(e, sc)
	case *ast.Unary:
		return b.unary(e, sc)
	case *ast.Binary:
		return b.binary(e, sc)
	case *ast.Compare:
		return b.comparison(e, sc)
	case *ast.Between:
		return b.between(e, sc)
	case *ast.Is:
		return b.is_(e, sc)
	case *ast.Case:
		return b.caseExpr(e, sc)
	case *ast.Cast:
		return b.cast(e, sc)
	case *ast.Call:
		return b.call(e, sc)
	case *ast.Subquery:
		return b.subquery(e, sc)
	case *ast.Quantified:
		return nil, b.Errorf(e.Lo, "put the comparison in parentheses", "%s (SELECT …) must be the whole right side of a comparison", e.Word)
	case *ast.Row:
		if len(e.Items) > 1 {
			return b.rowLiteral(e, sc)
		}
		return nil, b.Errorf(start(e), "", "the parentheses are empty")
	case *ast.Interval:
		return b.interval(e, sc)
	}
	return b.nestedExpr(e, sc)
}

// exprs binds several expressions.
func (b *binder) exprs(es []ast.Expr, sc *scope) ([]plan.Expr, error) {
	r := make([]plan.Expr, len(es))
	for i, e := range es {
		x, err := b.expr(e, sc)
		if err != nil {
			return nil, err
		}
		r[i] = x
	}
	return r, nil
}

// cond binds a condition.
func (b *binder) cond(e ast.Expr, sc *scope) (plan.Expr, error) {
	b.want(boolType, e)
	x, err := b.expr(e, sc)
	if err != nil {
		return nil, err
	}
	return b.asCondition(x, e)
}

// asCondition turns a bound expression into a condition. A number is true unless it is 0.
func (b *binder) asCondition(x plan.Expr, e ast.Expr) (plan.Expr, error) {
	x, err := b.literalAs(x, column.Bool)
	switch x = plan.AsNumber(x); {
	case err != nil:
		return nil, b.Wrap(start(e), "", err)
	case plan.IsAlwaysNull(x):
		return plan.Convert(x, column.Bool), nil
	case x.Type() == column.Bool:
		return x, nil
	case x.Type() == column.String:
		what, hint := "a "+b.typeNameOf(x), "compare it: s <> ''"
		if name := plan.TypeName(x); name != "STRING" {
			what, hint = "a value of type "+name, "compare it, or write x IS NOT NULL"
		}
		return nil, b.CodedErrorf(sqlstate.DatatypeMismatch, start(e), hint,
			"%s is not a condition", what).Because(errStringCondition)
	}
	return plan.NewCall("<>", x, plan.Convert(&plan.Const{Value: column.IntValue(0)}, x.Type()))
}

// logic binds AND and OR.
func (b *binder) logic(e *ast.Logic, sc *scope) (plan.Expr, error) {
	conds := make([]plan.Expr, 0, len(e.Args))
	for i := 0; i < len(e.Args); i++ {
		arg := e.Args[i]
		x, err := b.expr(arg, sc)
		if err == nil && i+1 < len(e.Args) && e.Symbols[i] == "&&" && plan.KindOf(x).IsList() {
			i++
			x, err = b.ofLists("LIST_HAS_ANY", &bound{Span: arg.Place(), x: x}, e.Args[i], sc)
		} else if err == nil {
			x, err = b.asCondition(x, arg)
		}
		conds = append(conds, x)
		if err == nil {
			continue
		}
		if bound, ok := err.(*syntax.Error); ok && errors.Is(err, errStringCondition) && e.Symbols[max(i-1, 0)] == "||" {
			bound.Hint = "|| is OR in the dialect of MySQL: use CONCAT(a, b), or SET dialect = 'standard'"
		}
		return nil, err
	}
	if e.Or {
		return plan.Or(conds...), nil
	}
	return plan.And(conds...), nil
}

func (b *binder) not(e ast.Expr, sc *scope) (plan.Expr, error) {
	x, err := b.cond(e, sc)
	if err != nil {
		return nil, err
	}
	return &plan.Not{X: x}, nil
}

// apply returns a call of a function or operator. Errors refer to token at.
func (b *binder) apply(at int, name string, args ...plan.Expr) (plan.Expr, error) {
	f, ok := function.Lookup(name)
	if !ok {
		return nil, b.unknownFunction(name, at)
	}
	return b.applyFunc(f, at, args)
}

// callError returns an error at token at for a call with wrong types. If the message of err has
// advice after a semicolon, that becomes the hint.
func (b *binder) callError(at int, err error) *syntax.Error {
	msg, hint, _ := strings.Cut(b.withTypeNames(err).Error(), "; ")
	if e, ok := err.(*function.TypeError); ok && e.NoOverload {
		msg = "there is " + msg
	}
	e := b.Errorf(at, hint, "%s", msg)
	e.Err = argumentError{err}
	return e
}

// withTypeNames makes err, which is new, call types as the dialect does, and returns it.
func (b *binder) withTypeNames(err error) error {
	if e, ok := err.(*function.TypeError); ok {
		e.Vocabulary = b.Vocabulary()
	}
	return err
}

func (b *binder) unary(e *ast.Unary, sc *scope) (plan.Expr, error) {
	at := start(e)
	switch e.Op {
	case "NOT":
		return b.not(e.X, sc)
	case "-":
		if l := ast.LiteralOf(e.X, ast.Number); l != nil {
			n, err := b.number(l, "-")
			return b.numberConst(n, l.Value()), err
		}
	}
	x, err := b.expr(e.X, sc)
	if err != nil {
		return nil, err
	}
	switch e.Op {
	case "-":
		return b.sign(at, "NEG", x)
	case "~":
		return b.sign(at, "~", x)
	case "+":
		if x.Type() == column.Bool {
			return plan.Convert(x, column.Int), nil
		}
		return x, nil
	case "BINARY":
		return x, nil // strings are always compared by their bytes
	}
	return nil, b.CodedErrorf(sqlstate.FeatureNotSupported, at, "", "unsupported operator %s", e.Op)
}

// sign binds an operator before its operand, at token at.
func (b *binder) sign(at int, name string, x plan.Expr) (plan.Expr, error) {
	r, err := plan.ApplyNamed(name, x)
	if err != nil {
		e := b.callError(at, err)
		e.Code = sqlstate.UndefinedFunction
		e.Msg = fmt.Sprintf("there is no %s%s", b.TextOf(ast.Span{Lo: at, Hi: at}), b.typeNameOf(x))
		return nil, e
	}
	rules := b.Dialect.Rules()
	if rules.ShortFloats && isFloat32(x) {
		return plan.WithKind(r, float32Type.Kind), nil
	}
	if least, all, _ := plan.TypeOf(x).Definition().Range(); name == "~" && least == 0 && rules.SizedCasts {
		r, _ = plan.NewCall("&", r, plan.IntConst(all))
	}
	return b.withResultWidth(r, function.BuiltIn(name), x), nil
}

func (b *binder) is_(e *ast.Is, sc *scope) (plan.Expr, error) {
	if e.What == "NULL" {
		x, err := b.expr(e.X, sc)
		if err != nil {
			return nil, err
		}
		return &plan.IsNull{X: b.withoutPlaceholders(x), Negate: e.Not}, nil
	}
	x, err := b.cond(e.X, sc)
	if err != nil {
		return nil, err
	}
	want := e.What == "TRUE"
	c, err := b.apply(opAfter(e.X), "<=>", x, &plan.Const{Value: column.BoolValue(want)})
	if err != nil {
		return nil, err
	}
	if e.Not {
		return &plan.Not{X: c}, nil
	}
	return c, nil
}

// caseExpr binds CASE. CASE x WHEN a compares x = a.
func (b *binder) caseExpr(e *ast.Case, sc *scope) (plan.Expr, error) {
	var subject plan.Expr
	var err error
	if e.X != nil {
		if subject, err = b.expr(e.X, sc); err != nil {
			return nil, err
		}
	}
	c := &plan.Case{}
	results := make([]ast.Expr, 0, len(e.Whens)+1)
	for i, w := range e.Whens {
		var when plan.When
		if subject == nil {
			when.Cond, err = b.cond(w, sc)
		} else {
			var x plan.Expr
			if x, err = b.expr(w, sc); err == nil {
				when.Cond, err = b.compare("=", subject, x, start(w))
			}
		}
		if err != nil {
			return nil, err
		}
		if when.Then, err = b.expr(e.Thens[i], sc); err != nil {
			return nil, err
		}
		c.Whens = append(c.Whens, when)
		results = append(results, e.Thens[i])
	}
	c.Else = &plan.Const{Value: column.Null(column.Bool)}
	if e.Else != nil {
		if c.Else, err = b.expr(e.Else, sc); err != nil {
			return nil, err
		}
		results = append(results, e.Else)
	}
	whole, err := b.unifyCase(c, func(i int) int { return start(results[i]) })
	if err != nil {
		return nil, err
	}
	return callOnce(subject, whole, sc), nil
}

// unifyCase converts the results of a Case to one type. at returns the token of result i.
func (b *binder) unifyCase(c *plan.Case, at func(i int) int) (plan.Expr, error) {
	results := make([]plan.Expr, 0, len(c.Whens)+1)
	for _, w := range c.Whens {
		results = append(results, w.Then)
	}
	results = append(results, c.Else)
	if !slices.ContainsFunc(results, func(x plan.Expr) bool { return !plan.IsAlwaysNull(x) }) {
		return c.Else, nil
	}
	b.decimalParams(results)
	if err := b.typeLiterals(at(0), results); err != nil {
		return nil, err
	}
	t, bad, ok := plan.Unify(results...)
	if !ok {
		return nil, b.CodedErrorf(sqlstate.DatatypeMismatch, at(bad), "CAST one of them",
			"one result is %s and another %s", b.commonTypeName(results[:bad]), b.typeNameOf(results[bad]))
	}
	results = plan.ConvertAll(results, t)
	for i := range c.Whens {
		c.Whens[i].Then = results[i]
	}
	c.Else, c.T = results[len(c.Whens)], t
	return c, nil
}
