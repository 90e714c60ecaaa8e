package sql

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// This file has the rules for calls and operators that the dialect DuckDB has brought.

// addVariants adds the adjustments of these rules. They replace those of StrictFunctions.
func (t callTable) addVariants(rules *syntax.Rules) {
	if rules.QuietFloats {
		t.result(asWritten, "/", "SQRT", "POW", "LN", "LOG", "LOG10", "LOG2", "ASIN", "ACOS")
	}
	if rules.RelativeSubstrings {
		t.result(relativeSubstring, "SUBSTRING")
	}
	if rules.CheckedShifts {
		t.arguments(checkedShift, "<<")
	}
	if rules.CanonicalText {
		t.arguments(canonicalTexts, "CONCAT")
		t.arguments(separatedTexts, "CONCAT_WS")
		t.arguments(elementTexts, "ARRAY_TO_STRING")
	}
	if rules.Formulas {
		t.addForms()
		t.early(ofBuiltIn((*binder).reduceSome), withAliases("LIST_REDUCE")...)
		t.formulas(duckDBFormulas()...)
	}
}

// asWritten keeps a call from its strict variant.
func asWritten(_ *function.Func, _ []plan.Expr, x plan.Expr) (plan.Expr, error) { return x, nil }

func relativeSubstring(f *function.Func, args []plan.Expr, x plan.Expr) (plan.Expr, error) {
	if plain, _ := plainIfPositive(f, args, x); plain != nil {
		return plain, nil
	}
	return plan.NewCallOf(function.RelativeSubstring, args...)
}

func checkedShift(_ *binder, _ int, args []plan.Expr) ([]plan.Expr, error) {
	most := int64(62)
	if t := plan.TypeOf(args[0]); t.IsHuge() {
		most = int64(min(t.Definition().Bits-1, 126))
	}
	if args[1].Type() == column.Int {
		args[1] = within(args[1], column.IntValue(0), column.IntValue(most), false)
	}
	return args, nil
}

func canonicalTexts(b *binder, _ int, args []plan.Expr) ([]plan.Expr, error) {
	for i, x := range args {
		if t := plan.TypeOf(x); t.Storage == column.Float || timeCasts[t.Shown()] != "" || t.IsNested() && !t.IsAnyJSON() {
			args[i] = b.canonicalText(x)
		}
	}
	return args, nil
}

// separatedTexts is textsWithEscapes for CONCAT_WS, in which a list stands for its elements.
func separatedTexts(b *binder, at int, args []plan.Expr) ([]plan.Expr, error) {
	for i := 1; i < len(args); i++ {
		if !isList(args[i]) {
			continue
		}
		texts, err := elementTexts(b, at, args[i:i+1])
		if err != nil {
			return nil, err
		}
		args[i], err = plan.Apply(function.BuiltIn("LIST_AGGREGATE"), texts[0], stringConst("string_agg"), args[0])
		if err != nil {
			return nil, err
		}
	}
	return textsWithEscapes(b, at, args)
}

// textsWithEscapes is canonicalTexts for a function whose result is text even for BLOBs.
func textsWithEscapes(b *binder, at int, args []plan.Expr) ([]plan.Expr, error) {
	args, _ = formattedTexts(b, at, args)
	return canonicalTexts(b, at, args)
}

// isArg reports whether x is the value of a parameter, for which a cached plan may get another.
func (b *binder) isArg(x plan.Expr) bool {
	c, _ := x.(*plan.Const)
	_, ok := b.fromArgs[c]
	return ok
}

// withoutEscape returns the operands of LIKE, with an empty escape under the rule LikeHasNoEscape.
func (b *binder) withoutEscape(args []plan.Expr) []plan.Expr {
	pattern, constant := args[1].(*plan.Const)
	constant = constant && !b.isArg(pattern)
	if !b.Dialect.Rules().LikeHasNoEscape || len(args) > 2 || constant && !strings.Contains(pattern.Value.Str, `\`) {
		return args
	}
	return append(args, stringConst(""))
}

// writtenRows compares rows such as (a, b). The operator is token at.
func (b *binder) writtenRows(name string, l, r []plan.Expr, at int) (plan.Expr, error) {
	switch {
	case !b.Dialect.Rules().RowsAreValues:
		return b.rows(name, l, r, at)
	case name == "=" || name == "<>" || name == "<=>":
		same, err := b.rows("<=>", l, r, at)
		return negate(same, name == "<>", err)
	case name[0] == '>':
		l, r = r, l
	}
	var before plan.Expr = &plan.Const{Value: column.BoolValue(len(name) == 2)} // the result for equal rows
	for i := range slices.Backward(l) {
		less, err := b.compare("<", l[i], r[i], at)
		if err != nil {
			return nil, err
		}
		same, err := b.compare("<=>", l[i], r[i], at)
		if err != nil {
			return nil, err
		}
		present := &plan.IsNull{X: l[i], Negate: true}
		before = plan.Or(plan.And(present, plan.Or(&plan.IsNull{X: r[i]}, less)), plan.And(same, before))
	}
	return before, nil
}

// reduceSome binds LIST_REDUCE, which fails for an empty list without an initial value.
func (b *binder) reduceSome(f *function.Func, e *ast.Call, sc *scope) (plan.Expr, error) {
	if len(e.Args) != 2 {
		return nil, nil
	}
	list, err := b.expr(e.Args[0], sc)
	if err != nil {
		return nil, err
	}
	if isList(list) {
		n, _ := plan.NewCallOf(function.Cardinality, list)
		empty, _ := plan.NewCall("<=>", n, plan.IntConst(0))
		list = unless(empty, "LIST_REDUCE of an empty list needs an initial value", list)
	}
	call := *e
	call.Args = []ast.Expr{&bound{Span: e.Args[0].Place(), x: list}, e.Args[1]}
	return b.listReduce(f, &call, sc)
}

// try binds TRY(x), in which casts, formats and divisions give NULL where they would fail.
func (b *binder) try(e *ast.Call, sc *scope) (plan.Expr, error) {
	if err := b.wantArgs(e.Lo, 1, 1, e.Args, "TRY(x)"); err != nil {
		return nil, err
	}
	defer func(around bool) { b.trying = around }(b.trying)
	b.trying = true
	return b.expr(e.Args[0], sc)
}

// structMembers binds the first of the n arguments of e, which is a struct, and returns its
// members.
func (b *binder) structMembers(e *ast.Call, n int, usage string, sc *scope) (s plan.Expr, members []plan.Expr, err error) {
	if err := b.wantArgs(e.Lo, n, n, e.Args, e.Name+usage); err != nil {
		return nil, nil, err
	}
	if s, err = b.expr(e.Args[0], sc); err != nil {
		return nil, nil, err
	}
	if !plan.KindOf(s).IsStruct() {
		return nil, nil, b.Errorf(e.Lo, "", "%s needs a STRUCT, not %s", e.Name, b.typeNameOf(s))
	}
	b.allMembers = true
	for _, m := range plan.KindOf(s).Members() {
		members = append(members, newPath(s, jsontext.Step{Key: m.Name}, m.Type))
	}
	return s, members, nil
}

// structValues binds STRUCT_VALUES(s), the row of its members.
func (b *binder) structValues(e *ast.Call, sc *scope) (plan.Expr, error) {
	s, members, err := b.structMembers(e, 1, "(struct)", sc)
	if err != nil {
		return nil, err
	}
	names := make([]string, len(members))
	for i := range names {
		names[i] = sqltype.RowMember(i)
	}
	row, err := plan.StructLiteral(names, members)
	if err != nil {
		return nil, b.at(e.Lo, err)
	}
	return plan.OnlyWhere(&plan.IsNull{X: s, Negate: true}, row), nil
}

// inStruct binds STRUCT_POSITION(s, x) and STRUCT_CONTAINS(s, x). Members of other types differ
// from x.
func (b *binder) inStruct(e *ast.Call, sc *scope) (plan.Expr, error) {
	s, members, err := b.structMembers(e, 2, "(struct, x)", sc)
	if err != nil {
		return nil, err
	}
	x, err := b.expr(e.Args[1], sc)
	if err != nil {
		return nil, err
	}
	none := &plan.Const{Value: column.Null(column.Int)}
	position := &plan.Case{T: column.Int, Whens: []plan.When{{Cond: &plan.IsNull{X: s}, Then: none}}, Else: none}
	for i, member := range members {
		if same, err := b.compare("<=>", member, x, e.Lo); err == nil {
			position.Whens = append(position.Whens, plan.When{Cond: same, Then: plan.IntConst(int64(i + 1))})
		}
	}
	if e.Name == "STRUCT_POSITION" {
		return position, nil
	}
	known := plan.And(&plan.IsNull{X: s, Negate: true}, &plan.IsNull{X: x, Negate: true})
	return plan.OnlyWhere(known, &plan.IsNull{X: position, Negate: true}), nil
}

// glob binds s GLOB pattern.
func (b *binder) glob(e *ast.Compare, sc *scope) (plan.Expr, error) {
	args, err := b.exprs([]ast.Expr{e.Left, e.Right}, sc)
	if err != nil {
		return nil, err
	}
	if e.Escape != nil {
		return nil, b.Errorf(start(e.Escape), "", "GLOB takes no ESCAPE")
	}
	return b.applyFunc(function.Glob, opAfter(e.Left), args)
}

// whereCondition binds WHERE. A condition with COLUMNS(…) must hold for each of the columns.
func (s *selectBinder) whereCondition(sc *scope) (plan.Expr, error) {
	if s.stmt.WhereColumns == nil {
		return s.cond(s.stmt.Where, sc)
	}
	items, err := s.eachColumn(&ast.Item{X: s.stmt.Where, Columns: s.stmt.WhereColumns}, sc)
	conds := make([]plan.Expr, len(items))
	for i := 0; i < len(items) && err == nil; i++ {
		conds[i], err = s.asCondition(items[i].expr, s.stmt.Where)
	}
	if err != nil {
		return nil, err
	}
	return plan.And(conds...), nil
}

// keepsNull reports whether f respects NULLs unless its call says otherwise.
func (b *binder) keepsNull(f *aggregate.Func) bool {
	return b.Dialect.Rules().FirstKeepsNull && (f == aggregate.First || f == aggregate.Last)
}

// arbitrary binds ARBITRARY(x), which is a FIRST that respects NULLs in all dialects.
func (b *binder) arbitrary(e *ast.Call, sc *scope) (plan.Expr, error) {
	if e.Synonym != "ARBITRARY" || e.Nulls != "" || b.keepsNull(aggregate.First) {
		return nil, nil
	}
	call := *e
	call.Synonym, call.Nulls = "", "RESPECT"
	return b.call(&call, sc)
}

// aggregateVariant binds a call of an aggregate that a rule gives another meaning, or returns nil.
func (b *binder) aggregateVariant(f *aggregate.Func, e *ast.Call, sc *scope) (plan.Expr, error) {
	switch {
	case e.Nulls == "" && len(e.Args) == 1 && b.keepsNull(f):
		return b.respectNulls(f, e, sc)
	case f == aggregate.Mode && e.Order != nil && b.Dialect.Rules().AnyOrderedAggregate:
		return b.orderedMode(e, sc)
	case e.Name == "MEDIAN" && !f.User && len(e.Args) == 1 && f != aggregate.QuantileDisc && b.Dialect.Rules().DiscreteQuantile:
		return b.discreteMedian(e, sc)
	case f == aggregate.Quantile && e.Name == f.Name && b.Dialect.Rules().DiscreteQuantile:
		return b.ordered(aggregate.QuantileDisc, e, sc)
	}
	return nil, nil
}

// scaled returns the result x of g, with the scale of the rule QuantilesKeepScale.
func (b *binder) scaled(g plan.Agg, x plan.Expr) plan.Expr {
	if g.Func != aggregate.Quantile && g.Func != aggregate.Mad {
		return x
	}
	return b.inScaleOf(plan.TypeOf(g.Args[0]), x)
}

// inScaleOf is scaled for x, a quantile of values of the type t.
func (b *binder) inScaleOf(t sqltype.Type, x plan.Expr) plan.Expr {
	switch {
	case !b.Dialect.Rules().QuantilesKeepScale:
		return x
	case t.Sub == sqltype.Float32:
		return toFloat32(x, false)
	case t.Of != column.Decimal || t.AnyScale:
		return x
	}
	// The further digits keep the error of a FLOAT from being cut to the number below.
	exact := plan.ToDecimal(x, sqltype.Decimal(38, min(int(t.Scale)+4, 38)))
	cut, _ := plan.Apply(function.BuiltIn("TRUNCATE"), exact, plan.IntConst(int64(t.Scale)))
	return plan.ToDecimal(cut, t.Base())
}

// smallPart returns a part of the time x under the rule SecondsInSmallUnits. whole is the part
// without that rule.
func (b *binder) smallPart(tok int, unit string, x, whole plan.Expr) (plan.Expr, error) {
	name := map[string]string{"EPOCH": "UNIX_TIMESTAMP", "MICROSECOND": "MICROSECOND"}[unit]
	if name == "" {
		return whole, nil
	}
	return b.byFormula(name, &ast.Call{Span: ast.Span{Lo: tok, Hi: tok}, Name: unit}, []plan.Expr{x}, &scope{})
}

// canonicalName returns the name of a column without an alias under the rule CanonicalNames. Rarer
// forms keep their text.
func (b *binder) canonicalName(e ast.Expr) string {
	switch e := ast.Bare(e).(type) {
	case *ast.Call:
		if e.Over != nil || e.Filter != nil || e.Order != nil || e.Side != "" || e.Nulls != "" || e.Name == "EXTRACT" || e.Lo == e.Hi {
			break
		}
		if e.Name == "COUNT" && (len(e.Args) == 0 || isStar(e.Args[0])) {
			return "count_star()"
		}
		args, distinct := make([]string, len(e.Args)), ""
		for i, x := range e.Args {
			args[i] = b.canonicalName(x)
		}
		if e.Distinct {
			distinct = "DISTINCT "
		}
		name := strings.ToLower(writtenName(e))
		if name == "coalesce" {
			name = e.Name
		}
		return name + "(" + distinct + strings.Join(args, ", ") + ")"
	case *ast.Binary:
		if e.Symbol != "" {
			return "(" + b.canonicalName(e.Left) + " " + e.Symbol + " " + b.canonicalName(e.Right) + ")"
		}
	case *ast.Compare:
		if syntax.Comparisons[e.Op] && !e.Not && e.Op != "<=>" {
			return "(" + b.canonicalName(e.Left) + " " + strings.Replace(e.Op, "<>", "!=", 1) + " " + b.canonicalName(e.Right) + ")"
		}
	}
	return b.TextOf(ast.Bare(e))
}
