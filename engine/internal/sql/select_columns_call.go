package sql

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// chosenColumn is the column that a COLUMNS(…) stands for while its expression is bound.
type chosenColumn struct {
	call *ast.Call
	expr plan.Expr
}

// eachColumn binds an expression with COLUMNS(…) once for each column that this stands for. A
// result keeps the name of its column, unless it is an aggregate or a window function.
func (s *selectBinder) eachColumn(e *ast.Item, sc *scope) ([]item, error) {
	call, at := e.Columns, e.Columns.Lo
	columns, pattern, err := s.matchedColumns(call, sc)
	if err != nil {
		return nil, err
	}
	if len(columns) == 0 {
		return nil, s.Errorf(at, "", "no column matches %s", s.TextOf(call))
	}
	defer func(around chosenColumn) { s.column = around }(s.column)
	for i := range columns {
		it := &columns[i]
		s.column = chosenColumn{call, it.expr}
		if it.expr, err = s.expr(e.X, sc); err != nil {
			return nil, err
		}
		switch {
		case e.Alias != nil:
			it.name, it.alias = expandAlias(e.Alias.Name, it.name, pattern), true
		case e.X == call:
		case hasAggregate(it.expr) || plan.HasExpr[*windowRef](it.expr):
			it.name = it.expr.String()
		default:
			it.alias, it.inherited = true, true
		}
	}
	return columns, nil
}

// yieldNames calls the items by their expressions if the names that they have from COLUMNS(…) are
// those of other items, too.
func yieldNames(items []item) {
	if !slices.ContainsFunc(items, func(it item) bool { return it.inherited }) {
		return
	}
	uses := map[string]int{}
	for _, it := range items {
		uses[strings.ToLower(it.name)]++
	}
	for i, it := range items {
		if it.inherited && uses[strings.ToLower(it.name)] > 1 {
			items[i].name, items[i].alias = it.expr.String(), false
		}
	}
}

// expandAlias returns alias with \0 replaced by the name of a column, and \1 to \9 by what the
// groups of pattern match in it. pattern may be nil.
func expandAlias(alias, name string, pattern *regexp.Regexp) string {
	pairs := []string{`\0`, name}
	if pattern != nil {
		groups := pattern.FindStringSubmatch(name)
		for i := 1; i < min(len(groups), 10); i++ {
			pairs = append(pairs, `\`+string(rune('0'+i)), groups[i])
		}
	}
	return strings.NewReplacer(pairs...).Replace(alias)
}

// matchedColumns returns the columns that a call of COLUMNS stands for, in the order of the table.
// If a regular expression has chosen them, it returns that, too.
func (s *selectBinder) matchedColumns(call *ast.Call, sc *scope) ([]item, *regexp.Regexp, error) {
	if len(call.Args) == 2 && start(call.Args[0]) == call.Lo { // see starFilter
		items, err := s.filteredStar(call, sc)
		return items, nil, err
	}
	if len(call.Args) != 1 {
		return nil, nil, s.wrongColumns(call)
	}
	if star, ok := call.Args[0].(*ast.Star); ok {
		items, err := s.starColumns(star, sc)
		return items, nil, err
	}
	all, err := s.star(&ast.Star{Span: call.Span})
	if err != nil {
		return nil, nil, err
	}
	v, t, err := s.columnsArgument(call, all)
	switch {
	case err != nil:
		return nil, nil, err
	case t.IsList():
		items, err := s.listedColumns(call, v.Str, all)
		return items, nil, err
	}
	pattern, err := regexp.Compile(v.Str)
	if err != nil {
		return nil, nil, s.Wrap(call.Lo+2, "", err)
	}
	return slices.DeleteFunc(all, func(it item) bool { return !pattern.MatchString(it.name) }), pattern, nil
}

func (b *binder) wrongColumns(call *ast.Call) error {
	return b.Errorf(call.Lo, "write COLUMNS(*), COLUMNS(* EXCLUDE (a)) or COLUMNS('regular expression')", "COLUMNS chooses columns by their names")
}

// columnsArgument computes the argument of COLUMNS: a pattern or a list of names. A lambda gives
// the list of those of all for which it is true.
func (b *binder) columnsArgument(call *ast.Call, all []item) (v column.Value, t sqltype.Type, err error) {
	arg := call.Args[0]
	if _, ok := arg.(*ast.Lambda); ok {
		text, err := json.Marshal(itemNames(all))
		if err != nil {
			return v, t, err
		}
		names := &plan.Const{Value: column.StringValue(string(text)), Kind: sqltype.ListOf(stringType).Kind}
		arg = &ast.Call{Span: call.Span, Name: "LIST_FILTER", Args: []ast.Expr{&bound{call.Span, names}, arg}}
	}
	for i := call.Lo; i < call.Hi; i++ { // the plan is one for these values of the parameters
		b.varies = b.varies || b.isParam(i)
	}
	x, err := b.expr(arg, &scope{clause: inColumns})
	if err != nil {
		return v, t, err
	}
	if !isConstant(x) {
		return v, t, b.wrongColumns(call)
	}
	if v, err = eval.Constant(x); err != nil {
		return v, t, b.Wrap(start(arg), "", err)
	}
	if !v.Valid || v.Type != column.String {
		return v, t, b.wrongColumns(call)
	}
	return v, plan.TypeOf(x), nil
}

// listedColumns returns those of all whose names are in a list, which is given as JSON.
func (b *binder) listedColumns(call *ast.Call, list string, all []item) ([]item, error) {
	var names []*string
	if json.Unmarshal([]byte(list), &names) != nil || slices.Contains(names, nil) {
		return nil, b.wrongColumns(call)
	}
	exact, folded := map[string]bool{}, map[string]bool{}
	for _, it := range all {
		exact[it.name] = false
		folded[strings.ToLower(it.name)] = false
	}
	for _, name := range names {
		lower := strings.ToLower(*name)
		if _, ok := exact[*name]; ok {
			exact[*name] = true
		} else if _, ok := folded[lower]; ok {
			folded[lower] = true
		} else {
			return nil, b.CodedErrorf(sqlstate.UndefinedColumn, start(call.Args[0]),
				syntax.DidYouMean(*name, itemNames(all)), "unknown column %s", *name)
		}
	}
	return slices.DeleteFunc(all, func(it item) bool { return !exact[it.name] && !folded[strings.ToLower(it.name)] }), nil
}

func itemNames(items []item) []string {
	names := make([]string, len(items))
	for i, it := range items {
		names[i] = it.name
	}
	return names
}

// columnsCall binds COLUMNS(…) as the column that it now stands for.
func (b *binder) columnsCall(e *ast.Call) (plan.Expr, error) {
	switch first := b.column.call; {
	case first == nil:
		return nil, b.Errorf(e.Lo, "name the columns", "COLUMNS works only in the SELECT list")
	case first != e && !b.SameArguments(first, e):
		return nil, b.Errorf(e.Lo, "name the columns", "all COLUMNS of an expression need the same argument")
	}
	return b.column.expr, nil
}
