package sql

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector/set"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// comparison binds the comparison operators, IN, LIKE, REGEXP and IS DISTINCT FROM.
func (b *binder) comparison(e *ast.Compare, sc *scope) (plan.Expr, error) {
	if q, ok := e.Right.(*ast.Quantified); ok {
		return b.quantified(e, q, sc)
	}
	x, err := b.compared(e, sc)
	return negate(x, e.Not, err)
}

func (b *binder) compared(e *ast.Compare, sc *scope) (plan.Expr, error) {
	name := e.Op
	switch name {
	case "IN":
		return b.in(e, sc)
	case "LIKE", "REGEXP", syntax.SimilarTo:
		return b.match(name, e, sc)
	case syntax.Overlaps:
		return b.overlaps(e, sc)
	case "GLOB":
		return b.glob(e, sc)
	case "^@":
		return b.call(&ast.Call{Span: e.Span, Name: "STARTS_WITH", Args: []ast.Expr{e.Left, e.Right}}, sc)
	case "@>", "<@":
		return b.containment(e, sc)
	case "?", "?|", "?&":
		return b.jsonbOperands(name, opAfter(e.Left), e.Left, e.Right, sc)
	}
	lt, lok := tuple(e.Left)
	rt, rok := tuple(e.Right)
	if lok || rok {
		return b.compareRows(name, lt, rt, e, sc)
	}
	l, err := b.expr(e.Left, sc)
	if err != nil {
		return nil, err
	}
	if x := b.comparedWithNaN(l, e); x != nil {
		return x, nil
	}
	defer b.allowLongNumbers(l)()
	r, err := b.expr(e.Right, sc)
	if err != nil {
		return nil, err
	}
	if c, ok := r.(*plan.Const); ok && (name == "=" || name == "<>") && plan.KindOf(l).IsList() && !c.Kind.IsNested() &&
		strings.HasPrefix(c.Value.Str, "[") && !json.Valid([]byte(c.Value.Str)) {
		b.warn("a list is compared with a string by its JSON text; write a list such as ['a', 'b'], or CAST the string")
	}
	if name == "<=>" {
		b.warnOfDistance(l, r, opAfter(e.Left))
	}
	return b.compare(name, l, r, opAfter(e.Left))
}

// warnOfDistance warns of <=> between lists, which means another thing in DuckDB and pgvector.
func (b *binder) warnOfDistance(l, r plan.Expr, at int) {
	hasList := plan.KindOf(l).IsList() || plan.KindOf(r).IsList()
	if hasList && b.Dialect.Rules().WarnsOfDistance && b.TextOf(ast.Span{Lo: at, Hi: at}) == "<=>" {
		b.warn("<=> tests whether two lists are equal, as IS NOT DISTINCT FROM does; " +
			"for their cosine distance, write LIST_COSINE_DISTANCE(a, b)")
	}
}

// typeNameOf returns the type of x for an error, by its name in the dialect.
func (b *binder) typeNameOf(x plan.Expr) string { return plan.TypeNameIn(b.Vocabulary(), x) }

// commonTypeName is typeNameOf for the type that expressions have together.
func (b *binder) commonTypeName(xs []plan.Expr) string { return plan.TypeNameIn(b.Vocabulary(), xs...) }

func negate(x plan.Expr, not bool, err error) (plan.Expr, error) {
	if err != nil || !not {
		return x, err
	}
	return &plan.Not{X: x}, nil
}

const compareHint = "write the string as a number, or turn one side into the other's type with CAST(x AS BIGINT), CAST(x AS DOUBLE) or CAST(x AS STRING)"

// equalInNullIf is = for compare, but the text beside a time need not be one: NULLIF(day, 'n/a').
const equalInNullIf = "NULLIF"

// compare binds a comparison. The operator is token at.
func (b *binder) compare(name string, l, r plan.Expr, at int) (plan.Expr, error) {
	if b.isSlice(l) && !plan.KindOf(r).IsNested() || b.isSlice(r) && !plan.KindOf(l).IsNested() {
		return nil, b.Errorf(at, "", "a slice can be compared only with a list, or be the right side of IN: x IN ?")
	}
	sides := []plan.Expr{l, r}
	switch name {
	case "<", "<=", ">", ">=":
		b.warnOfTextOrder(sides)
	}
	if err := b.comparable(at, name, sides); err != nil {
		return nil, err
	}
	if name == equalInNullIf {
		name = "="
	}
	if name == "=" || name == "<>" || name == "<=>" {
		b.textsAsNumbers(sides)
	}
	l, r = sides[0], sides[1]
	if _, _, ok := plan.Unify(plan.AsDates(l, r)...); !ok {
		hint := compareHint
		for _, p := range [][2]plan.Expr{{l, r}, {r, l}} {
			if p[1].Type() != column.String {
				continue
			}
			c, constant := p[0].(*plan.Const)
			switch day, isTime := bareDate(p[0]), plan.KindOf(p[1]).Of.IsTime(); {
			case day != "":
				hint = "dates need quotes: write '" + day + "'"
			case plan.IsLength(p[1]):
				hint = "compare it with a string such as '01:30', or its seconds with a number: EPOCH(x)"
			case isTime && constant:
				hint = compareDateHint
			case isTime:
				hint = function.NumberAsDateHint
			case constant:
				hint = stringsHint(name, p[1], c.Value)
			}
		}
		if b.MeansOr(at) {
			hint = syntax.OrHint
		}
		return nil, b.CodedErrorf(sqlstate.UndefinedFunction, at, hint,
			"cannot compare %s with %s", b.typeNameOf(l), b.typeNameOf(r))
	}
	return b.apply(at, name, l, r)
}

const compareDateHint = "compare a date with a date in quotes, such as '2024-01-31', " +
	"or a part of it with a number: YEAR(date)"

// compareHintFor returns the hint for operands of IN that have no common type.
func compareHintFor(operands ...plan.Expr) string {
	for _, x := range operands {
		if plan.KindOf(x).Of.IsTime() {
			return compareDateHint
		}
	}
	return compareHint
}

// stringsHint returns the hint for a comparison of the string x with the constant v. A CAST to INT
// would round 1.4 to 1, and only equality has the same answer for strings as for numbers.
func stringsHint(op string, x plan.Expr, v column.Value) string {
	written, to := x.String(), v.Type.String()
	if _, ok := x.(*plan.Column); ok && !strings.Contains(written, ".") {
		written = syntax.Name(written)
	}
	switch {
	case v.Type == column.Int && (v.Int >= 1<<53 || v.Int <= -1<<53): // a FLOAT would round it
		to = "LONG_DIGITS"
	case v.Type == column.Int, v.Type == column.Float:
		to = "DOUBLE"
	}
	hint := fmt.Sprintf("%s holds strings: write CAST(%s AS %s)", x, written, to)
	if op == "=" || op == "<>" {
		hint += fmt.Sprintf(", or compare the text with '%s'", v)
	}
	return hint
}

// bareDate returns the date that e looks like if it is a subtraction such as 2018-01-01, or else
// "".
func bareDate(e plan.Expr) string {
	var parts [3]int64
	for i := 2; i > 0; i-- {
		c, ok := e.(*plan.Call)
		if !ok || c.Func.Name != "-" || len(c.Args) != 2 {
			return ""
		}
		e = c.Args[0]
		if n, ok := c.Args[1].(*plan.Const); ok && n.Value.Type == column.Int {
			parts[i] = n.Value.Int
		}
	}
	if n, ok := e.(*plan.Const); ok && n.Value.Type == column.Int {
		parts[0] = n.Value.Int
	}
	day := fmt.Sprintf("%04d-%02d-%02d", parts[0], parts[1], parts[2])
	if _, err := time.Parse(time.DateOnly, day); err != nil || parts[0] == 0 {
		return ""
	}
	return day
}

// tuple returns the elements of a row such as (a, b).
func tuple(e ast.Expr) ([]ast.Expr, bool) {
	if r, ok := ast.Bare(e).(*ast.Row); ok && len(r.Items) > 1 {
		return r.Items, true
	}
	return nil, false
}

// compareRows binds (a, b) op (c, d). Rows are ordered by their first values that differ.
func (b *binder) compareRows(name string, l, r []ast.Expr, e *ast.Compare, sc *scope) (plan.Expr, error) {
	at := opAfter(e.Left)
	if l == nil || r == nil {
		return b.compareWithStruct(name, e, sc)
	}
	if len(l) != len(r) {
		return nil, b.CodedErrorf(sqlstate.SyntaxError, at, "", unequalRows)
	}
	ls, err := b.exprs(l, sc)
	if err != nil {
		return nil, err
	}
	rs, err := b.exprs(r, sc)
	if err != nil {
		return nil, err
	}
	return b.writtenRows(name, ls, rs, at)
}

const unequalRows = "both rows of a comparison need the same number of values"

// compareWithStruct binds s op (a, b) or the reverse. The row takes the names of the members of s.
func (b *binder) compareWithStruct(name string, e *ast.Compare, sc *scope) (_ plan.Expr, err error) {
	sides, xs, row := []ast.Expr{e.Left, e.Right}, make([]plan.Expr, 2), 1
	if _, ok := tuple(e.Left); ok {
		row = 0
	}
	if xs[1-row], err = b.expr(sides[1-row], sc); err != nil {
		return nil, err
	}
	s := &ast.Struct{Span: e.Span}
	if k := plan.KindOf(xs[1-row]); k.IsStruct() {
		b.allMembers = true
		for _, m := range k.Members() {
			s.Keys = append(s.Keys, &ast.Name{Name: m.Name})
		}
	}
	if s.Values, _ = tuple(sides[row]); len(s.Values) != len(s.Keys) {
		return nil, b.CodedErrorf(sqlstate.SyntaxError, opAfter(e.Left), "", unequalRows)
	}
	if xs[row], err = b.expr(s, sc); err != nil {
		return nil, err
	}
	return b.compare(name, xs[0], xs[1], opAfter(e.Left))
}

// rows compares rows of bound expressions.
func (b *binder) rows(name string, l, r []plan.Expr, at int) (plan.Expr, error) {
	each := func(name string, n int) ([]plan.Expr, error) {
		var cs []plan.Expr
		for i := range n {
			c, err := b.compare(name, l[i], r[i], at)
			if err != nil {
				return nil, err
			}
			cs = append(cs, c)
		}
		return cs, nil
	}
	switch name {
	case "=", "<=>":
		cs, err := each(name, len(l))
		if err != nil {
			return nil, err
		}
		return plan.And(cs...), nil
	case "<>":
		cs, err := each(name, len(l))
		if err != nil {
			return nil, err
		}
		return plan.Or(cs...), nil
	}
	// (a, b) < (c, d) is a < c OR a = c AND b < d.
	var ors []plan.Expr
	for i := range l {
		equal, err := each("=", i)
		if err != nil {
			return nil, err
		}
		op := name[:1]
		if i == len(l)-1 {
			op = name
		}
		last, err := b.compare(op, l[i], r[i], at)
		if err != nil {
			return nil, err
		}
		ors = append(ors, plan.And(append(equal, last)...))
	}
	return plan.Or(ors...), nil
}

// match binds LIKE, REGEXP and SIMILAR TO.
func (b *binder) match(name string, e *ast.Compare, sc *scope) (plan.Expr, error) {
	operands := []ast.Expr{e.Left, e.Right}
	if e.Escape != nil {
		operands = append(operands, e.Escape)
	}
	args, err := b.exprs(operands, sc)
	if err != nil {
		return nil, err
	}
	for i, a := range args {
		if a.Type() != column.String && !plan.IsAlwaysNull(a) {
			return nil, b.CodedErrorf(sqlstate.UndefinedFunction, start(operands[i]), b.asTextHint(a),
				"%s takes strings, not %s", name, b.typeNameOf(a))
		}
	}
	at := opAfter(e.Left)
	if name == "LIKE" {
		args = b.withoutEscape(args)
	}
	args[0] = b.asArgument(args[0])
	switch {
	case name == syntax.SimilarTo:
		return b.similar(at, args)
	case e.Fold && name == "REGEXP":
		if args[1], err = b.apply(at, "CONCAT", &plan.Const{Value: column.StringValue("(?i)")}, args[1]); err != nil {
			return nil, err
		}
	case e.Fold:
		for i := range args {
			if args[i], err = b.apply(at, "LOWER", args[i]); err != nil {
				return nil, err
			}
		}
	}
	return b.apply(at, name, args...)
}

// between binds x BETWEEN a AND b as two comparisons.
func (b *binder) between(e *ast.Between, sc *scope) (plan.Expr, error) {
	args, err := b.exprs([]ast.Expr{e.X, e.From, e.To}, sc)
	if err != nil {
		return nil, err
	}
	at := opAfter(e.X)
	lo, err := b.compare(">=", args[0], args[1], at)
	if err != nil {
		return nil, err
	}
	hi, err := b.compare("<=", args[0], args[2], at)
	if err != nil {
		return nil, err
	}
	return negate(plan.And(lo, hi), e.Not, nil)
}

// in binds x IN (list) and x IN (SELECT …). The caller handles NOT.
func (b *binder) in(e *ast.Compare, sc *scope) (plan.Expr, error) {
	at := opAfter(e.Left)
	if q, ok := e.Right.(*ast.Subquery); ok {
		if _, isRow := tuple(e.Left); !isRow && sc.namesLambdaParam(e.Left) {
			return b.inRowsAsList(*e, *q, sc)
		}
		return b.anyRow("IN", "=", false, e.Left, q, sc)
	}
	if list, ok := e.Right.(*ast.Elements); ok {
		return b.inElements(e.Left, list, sc)
	}
	if t, ok := tuple(e.Left); ok {
		return b.rowIn(t, e.Right, sc)
	}
	x, err := b.expr(e.Left, sc)
	if err != nil {
		return nil, err
	}
	defer b.allowLongNumbers(x)()
	items := []ast.Expr{e.Right}
	if r, ok := e.Right.(*ast.Row); ok {
		items = r.Items
	}
	if s := b.set(items); s != nil {
		return b.inSet(x, s, at)
	}
	switch list, toks, err := b.inConstants(x, items); {
	case err != nil:
		return nil, err
	case slices.ContainsFunc(items, func(e ast.Expr) bool { return b.isListLike(e, x) }):
	case len(list) > 0:
		if isDecimal(x) {
			b.decimalsInList(list, toks)
		}
		return b.inList(x, list, func(i int) int { return toks[i] }, at)
	case list != nil: // the parameter is an empty slice
		return &plan.Const{Value: column.BoolValue(false)}, nil
	}
	list, err := b.exprs(items, sc)
	if err != nil {
		return nil, err
	}
	whole, err := b.inList(x, list, func(i int) int { return start(items[i]) }, at)
	if err != nil {
		return nil, err
	}
	return callOnce(x, whole, sc), nil
}

// isListLike reports whether e is a slice that compares with the list x as a whole, because its
// elements cannot.
func (b *binder) isListLike(e ast.Expr, x plan.Expr) bool {
	a := b.params[start(e)]
	if len(a.List) == 0 || !plan.KindOf(x).IsList() {
		return false
	} else if a.Kind.IsNested() {
		return a.Kind.Depth() < plan.KindOf(x).Depth()
	}
	return !slices.ContainsFunc(a.List, func(v column.Value) bool { return strings.HasPrefix(v.Str, "[") })
}

// set returns the set if the list is a single parameter with a set as its value, or else nil.
func (b *binder) set(list []ast.Expr) *set.Set {
	if len(list) != 1 || ast.LiteralOf(list[0], ast.Param) == nil {
		return nil
	}
	return b.params[start(list[0])].Set
}

// inSet binds x IN s.
func (b *binder) inSet(x plan.Expr, s *set.Set, at int) (plan.Expr, error) {
	in, err := plan.InSet(x, s)
	if err != nil {
		return nil, b.Wrap(at, "", err)
	}
	return in, nil
}

// manyInts is the number of INTs above which IN gets a set instead of a list. More rules of the
// optimizer know lists.
const manyInts = 1000

// inList binds x IN (list). The constants become one In. Each other expression becomes a
// comparison, joined by OR.
func (b *binder) inList(x plan.Expr, list []plan.Expr, tok func(i int) int, at int) (plan.Expr, error) {
	all := append([]plan.Expr{x}, list...)
	if err := b.comparable(at, "=", all); err != nil {
		return nil, err
	}
	b.textsAsNumbers(all)
	keys, err := plan.Keys(false, all...)
	if err != nil {
		return nil, b.callError(at, err)
	}
	operands := append([]plan.Expr{x}, list...)
	x, list = keys[0], keys[1:]
	t, bad, ok := plan.Unify(keys...)
	if !ok {
		where := at
		if bad > 0 {
			where = tok(bad - 1)
		}
		bad = max(1, bad)
		return nil, b.CodedErrorf(sqlstate.UndefinedFunction, where, compareHintFor(operands...),
			"cannot compare %s with %s", b.commonTypeName(operands[:bad]), b.typeNameOf(operands[bad]))
	}
	in := &plan.In{X: plan.Convert(x, t)}
	var ors []plan.Expr
	in.List = make([]column.Value, 0, len(list))
	for i, e := range list {
		c, ok := plan.Convert(e, t).(*plan.Const)
		switch {
		case !ok:
			eq, err := b.compare("=", x, e, tok(i))
			if err != nil {
				return nil, err
			}
			ors = append(ors, eq)
		case !c.Value.Valid:
			in.HasNull = true
		default:
			in.List = append(in.List, c.Value)
		}
	}
	if t == column.Int && len(in.List) > manyInts {
		ints := make([]int64, len(in.List))
		for i, v := range in.List {
			ints[i] = v.Int
		}
		c := set.NewCollector(1, 0)
		set.Collect(c, ints)
		in.List, in.Set = nil, set.Union(c)
	} else {
		in.List = unique(plan.ListFor(in.X, in.List))
	}
	switch {
	case len(in.List) > 0, in.Set != nil:
		ors = append([]plan.Expr{in}, ors...)
	case in.HasNull:
		ors = append(ors, &plan.Const{Value: column.Null(column.Bool)})
	}
	return plan.Or(ors...), nil
}

// unique returns vs without repeated values.
func unique(vs []column.Value) []column.Value {
	seen := make(map[column.Value]bool, len(vs))
	return slices.DeleteFunc(vs, func(v column.Value) bool {
		if seen[v] {
			return true
		}
		seen[v] = true
		return false
	})
}

// rowIn binds (a, b) IN ((1, 2), …) as an OR of ANDs: see plan.ManyTuples.
func (b *binder) rowIn(left []ast.Expr, right ast.Expr, sc *scope) (plan.Expr, error) {
	list, ok := right.(*ast.Row)
	if !ok {
		return nil, b.Errorf(start(right), "", "IN needs a list of rows or a subquery")
	}
	ls, err := b.exprs(left, sc)
	if err != nil {
		return nil, err
	}
	var ors []plan.Expr
	for _, e := range list.Items {
		t, ok := tuple(e)
		if !ok || len(t) != len(left) {
			return nil, b.Errorf(start(e), "", "the list needs rows of %s", syntax.Count(len(left), "value"))
		}
		rs, err := b.exprs(t, sc)
		if err != nil {
			return nil, err
		}
		c, err := b.writtenRows("=", ls, rs, start(e))
		if err != nil {
			return nil, err
		}
		// A comparison counts as its larger operand, so that 50,000 tuples are not too many.
		b.sizes[c] = 0
		for i := range ls {
			b.sizes[c] += max(b.size(ls[i]), b.size(rs[i]))
		}
		ors = append(ors, c)
	}
	return plan.Or(ors...), nil
}
