package sql

import (
	"regexp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// starColumns returns the columns of *, t.*, or * EXCLUDE … as items.
func (s *selectBinder) starColumns(e *ast.Star, sc *scope) ([]item, error) {
	items, err := s.starOf(e, sc)
	for i := 0; i < len(e.Changes) && err == nil; i++ {
		if err := s.ctx.Err(); err != nil { // each change looks at all columns
			return nil, err
		}
		items, err = s.changeStar(items, e.Changes[i], sc)
	}
	return items, err
}

// changeStar changes the columns of a * by one element of EXCLUDE, REPLACE or RENAME.
func (s *selectBinder) changeStar(items []item, a ast.Change, sc *scope) ([]item, error) {
	at, word := start(a.X), a.Op
	name, _ := a.X.(*ast.Name)
	if word == "REPLACE" {
		name = a.Alias
	}
	if name == nil || (a.Alias == nil) != (word != "REPLACE" && word != "RENAME") {
		return nil, s.errorf(at, "write * EXCLUDE (a, b), * REPLACE (expression AS a) or * RENAME (a AS b)", "wrong element of %s", word)
	}
	table := strings.Join(name.Qualifiers, ".")
	named := func(it item) bool {
		c, plain := it.expr.(*plan.Column)
		return strings.EqualFold(it.name, name.Name) && (table == "" || plain && strings.EqualFold(s.cols[c.Index].table, table))
	}
	i := slices.IndexFunc(items, named)
	if i < 0 && word != "" {
		var names []string
		for _, it := range items {
			names = append(names, it.name)
		}
		return nil, s.errorf(name.Hi, DidYouMean(name.Name, names), "* has no column %s", name.Name)
	}
	var err error
	switch word {
	case "REPLACE":
		items[i].expr, err = s.expr(a.X, sc)
		items[i].alias = true // so that ORDER BY means the new column
	case "RENAME":
		items[i].name, items[i].alias = a.Alias.Name, true
	default:
		items = slices.DeleteFunc(items, named)
	}
	return items, err
}

// eachColumn binds an expression with COLUMNS(…) once for each column that this stands for.
func (s *selectBinder) eachColumn(e *ast.Item, sc *scope) ([]item, error) {
	call, at := e.Columns, e.Columns.Lo
	columns, err := s.matchedColumns(call, sc)
	if err != nil {
		return nil, err
	}
	if len(columns) == 0 {
		return nil, s.errorf(at, "", "no column matches %s", s.textOf(call))
	}
	defer func() { s.column = nil }()
	for i := range columns {
		it := &columns[i]
		s.column = it.expr
		if it.expr, err = s.expr(e.X, sc); err != nil {
			return nil, err
		}
		if e.Alias != nil {
			it.name, it.alias = e.Alias.Name, true
		} else if e.X != call {
			it.name = it.expr.String()
		}
	}
	return columns, nil
}

// matchedColumns returns the columns that COLUMNS(*) or COLUMNS('pattern') stands for.
func (s *selectBinder) matchedColumns(call *ast.Call, sc *scope) ([]item, error) {
	at := call.Lo
	wrong := s.errorf(at, "write COLUMNS(*), COLUMNS(* EXCLUDE (a)) or COLUMNS('regular expression')", "COLUMNS chooses columns by their names")
	if len(call.Args) != 1 {
		return nil, wrong
	}
	if star, ok := call.Args[0].(*ast.Star); ok {
		return s.starColumns(star, sc)
	}
	v, ok := call.Args[0].(*ast.Literal)
	if !ok {
		return nil, wrong
	}
	x, err := s.literal(v)
	if err != nil || x.Value.Type != column.String || !x.Value.Valid {
		return nil, wrong
	}
	pattern, err := regexp.Compile(x.Value.Str)
	if err != nil {
		return nil, s.wrap(at+2, "", err)
	}
	items, err := s.star(&ast.Star{Span: call.Span})
	return slices.DeleteFunc(items, func(it item) bool { return !pattern.MatchString(it.name) }), err
}

// columnsCall binds COLUMNS(…), at token tok, as the column that it now stands for.
func (b *binder) columnsCall(tok int) (plan.Expr, error) {
	if b.column == nil {
		return nil, b.errorf(tok, "name the columns", "COLUMNS works only in the SELECT list, and once in an expression")
	}
	return b.column, nil
}
