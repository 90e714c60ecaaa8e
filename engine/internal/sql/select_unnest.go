package sql

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// While a SELECT is bound, UNNEST and GENERATE_SUBSCRIPTS are calls of these functions, so that
// groups and windows treat their arguments like any other. expand replaces them by columns.
var unnestFunc, subscriptsFunc = placeholder("UNNEST"), placeholder("GENERATE_SUBSCRIPTS")

const (
	unnestHint  = "it stands in the SELECT list or in FROM: FROM t, UNNEST(list) AS u(x)"
	keepParents = "keep_parent_names"
)

func placeholder(name string) *function.Func {
	f := &function.Func{Name: name}
	for t := column.Bool; t <= column.String; t++ {
		f.Overloads = append(f.Overloads, function.Overload{Args: []column.Type{column.String}, Result: t, NullSafe: true,
			Eval: func([]*vector.Vec, *vector.Vec) error {
				return errors.New("it cannot be used here; " + unnestHint)
			}})
	}
	return f
}

// asUnnest returns e if it is a call of a placeholder, and else nil.
func asUnnest(e plan.Expr) *plan.Call {
	if c, ok := e.(*plan.Call); ok && (c.Func == unnestFunc || c.Func == subscriptsFunc) {
		return c
	}
	return nil
}

// isUnnest reports whether e makes rows. A program may have a function of the same name.
func (b *binder) isUnnest(e *ast.Call) bool {
	named := e.Name == unnestFunc.Name || e.Name == subscriptsFunc.Name
	plain := isPlain(e) && e.Order == nil
	return named && plain && (b.inFormula() || !isOwn(e.Name))
}

// asList checks that x, which is written as e, can be unnested. A STRING without a shape can.
func (b *binder) asList(x plan.Expr, e ast.Expr) (plan.Expr, error) {
	switch t := plan.TypeOf(x); {
	case plan.IsAlwaysNull(x):
		return &plan.Const{Value: column.Null(column.String), Kind: sqltype.ListOf(sqltype.Unknown).Kind}, nil
	case t.IsStruct():
		return nil, b.Errorf(start(e), "UNNEST of a struct stands alone in the SELECT list; JSON_EACH makes rows of its members",
			"%s is a struct, not a list", b.TextOf(e))
	case t.IsMap():
		return nil, b.Errorf(start(e), "take its MAP_KEYS, MAP_VALUES or MAP_ENTRIES", "%s is a map, not a list", b.TextOf(e))
	case t.Storage != column.String || !t.IsNested() && t.Collation().Of != column.NoKind:
		return nil, b.Errorf(start(e), "", "%s is %s, not a list", b.TextOf(e), t)
	}
	return x, nil
}

// unnestCall binds UNNEST or GENERATE_SUBSCRIPTS in an expression.
func (b *binder) unnestCall(e *ast.Call, sc *scope) (plan.Expr, error) {
	x, depth, err := b.unnested(e, sc)
	if err == nil && depth > 0 && plan.TypeOf(x).IsStruct() {
		return b.asList(x, e.Args[0])
	}
	return x, err
}

// mayUnnest reports whether an expression in sc may make rows.
func (sc *scope) mayUnnest() bool {
	return !sc.inAgg && slices.Contains([]clause{inSelect, inGroupBy, inOrderBy}, sc.clause)
}

// unnested binds a call as far as it makes rows. depth is the number of levels that are left for
// structs, whose members become columns.
func (b *binder) unnested(e *ast.Call, sc *scope) (x plan.Expr, depth int, err error) {
	if !sc.mayUnnest() {
		return nil, 0, b.Errorf(e.Lo, unnestHint, "%s cannot be used here", e.Name)
	}
	if depth, err = b.unnestDepth(e); err == nil {
		x, err = b.expr(e.Args[0], sc)
	}
	if err != nil || e.Name == unnestFunc.Name && plan.TypeOf(x).IsStruct() {
		return x, depth, err
	}
	if x, err = b.asList(x, e.Args[0]); err != nil {
		return nil, 0, err
	}
	if e.Name == subscriptsFunc.Name && len(e.Args) == 2 && b.hasCatalog() && isVector(e.Args[0]) {
		// The call does not come from expandArray.
		x, err = b.apply(e.Lo, "-", plan.TypedCall(subscriptsFunc, intType, x), plan.IntConst(1))
		return x, 0, err
	} else if e.Name == subscriptsFunc.Name {
		return plan.TypedCall(subscriptsFunc, intType, x), 0, nil
	}
	for more := true; more; more = depth > 0 && plan.TypeOf(x).IsList() {
		x, depth = plan.TypedCall(unnestFunc, plan.TypeOf(x).Elem(), x), depth-1
	}
	return x, depth, nil
}

// unnestDepth returns the number of levels that the options of a call ask for.
func (b *binder) unnestDepth(e *ast.Call) (int, error) {
	usage, recursive, depth := "UNNEST(list[, recursive := true][, max_depth := n][, keep_parent_names := true])", 1, 0
	if e.Name == subscriptsFunc.Name {
		usage = "GENERATE_SUBSCRIPTS(list, 1)"
	}
	if err := b.wantArgs(e.Lo, 1, 4, e.Args, usage); err != nil {
		return 0, err
	}
	for _, arg := range e.Args[1:] {
		name, v := e.Name, column.Value{}
		if named, ok := arg.(*ast.Named); ok {
			name, arg = strings.ToLower(named.Name), named.X
		}
		if x, _ := b.expr(arg, &scope{clause: inUnnest}); x != nil {
			if c, ok := x.(*plan.Const); ok && c.Value.Valid && c.Type() <= column.Int {
				v = c.Value
			}
		}
		if b.hasTyped(arg) {
			v, _ = b.constant(arg, &scope{clause: inUnnest})
		}
		switch {
		case b.noValues && b.hasTyped(arg):
		case name == "recursive" && v.Valid:
			recursive = map[bool]int{true: sqltype.MaxDepth, false: 1}[v.Int != 0]
		case name == "max_depth" && v.Int > 0:
			depth = int(min(v.Int, sqltype.MaxDepth))
		case name == keepParents && v.Valid:
		case name != subscriptsFunc.Name || v.Int != 1:
			return 0, b.Errorf(start(arg), "write "+usage, "wrong argument of %s", e.Name)
		}
	}
	return cmp.Or(depth, recursive), nil
}

// unnestItems binds an UNNEST that is a whole element of the SELECT list.
func (s *selectBinder) unnestItems(a *ast.Item, e *ast.Call, sc *scope) ([]item, error) {
	x, depth, err := s.unnested(e, sc)
	if err != nil {
		return nil, err
	}
	it := item{name: s.TextOf(e), expr: x, tok: e.Lo}
	_, written := e.Args[0].(*ast.List)
	if a.Alias != nil {
		it.name, it.alias = a.Alias.Name, true
	} else if written && s.stmt.From == nil && len(s.stmt.Items) == 1 {
		it.name = strings.ToLower(e.Name) // SELECT * FROM UNNEST([1, 2]) has the same name
	}
	items := appendMembers(nil, it, depth, "", slices.ContainsFunc(e.Args, func(arg ast.Expr) bool {
		named, ok := arg.(*ast.Named)
		if !ok || !strings.EqualFold(named.Name, keepParents) {
			return false
		}
		return ast.LiteralOf(named.X, ast.False) == nil && !ast.IsZero(named.X)
	}))
	s.allMembers = s.allMembers || depth > 0 && plan.KindOf(x).IsStruct()
	if items == nil {
		return nil, s.Errorf(e.Lo, "", "%s has no members", s.TextOf(e.Args[0]))
	}
	return items, s.charge(e.Lo, len(items)*s.size(x))
}

// appendMembers appends an item, or the members of structs in it down to some depth. With
// dotted, their names begin with those of the structs around them, which prefix has.
func appendMembers(items []item, it item, depth int, prefix string, dotted bool) []item {
	t := plan.TypeOf(it.expr)
	if depth == 0 || !t.IsStruct() {
		return append(items, it)
	}
	for _, m := range t.Members() {
		member := item{name: m.Name, alias: true, tok: it.tok, expr: plan.NewPath(it.expr, jsontext.Path{{Key: m.Name}}, m.Type)}
		if dotted {
			member.name = prefix + m.Name
		}
		items = appendMembers(items, member, depth-1, member.name+".", dotted)
	}
	return items
}

// unnest adds the rows that UNNEST makes in the list and in ORDER BY.
func (s *selectBinder) unnest() error {
	var results []plan.Expr
	s.qualified = nil // QUALIFY has been applied
	s.mapResults(func(e plan.Expr) plan.Expr { results = append(results, e); return e })
	for n := s.node; n != s.source && len(n.Inputs()) > 0; n = n.Inputs()[0] {
		if c := outermostUnnests(plan.Exprs(n)); c != nil {
			return s.Errorf(s.at, unnestHint, "%s cannot be used in an aggregate, a window, HAVING or QUALIFY", c[0].Func.Name)
		}
	}
	s.expand(results)
	s.mapResults(func(plan.Expr) (e plan.Expr) { e, results = results[0], results[1:]; return e })
	return nil
}

func outermostUnnests(es []plan.Expr) (calls []*plan.Call) {
	for _, e := range es {
		plan.Walk(e, func(e plan.Expr) bool {
			c := asUnnest(e)
			if c != nil {
				calls = append(calls, c)
			}
			return c == nil
		})
	}
	return calls
}

// expand adds a FlatMap for the outermost calls of UNNEST in es, side by side, and replaces them by
// its columns. Those in their arguments come before.
func (s *selectBinder) expand(es []plan.Expr) {
	calls := outermostUnnests(es)
	if calls == nil {
		return
	}
	lists := make([]plan.Expr, len(calls))
	for i, c := range calls {
		lists[i] = c.Args[0]
	}
	s.expand(lists)
	f, columns := &plan.FlatMap{Input: s.node}, map[plan.Expr]plan.Expr{}
	for i, c := range calls {
		l, p := plan.NewList(lists[i])
		p.Type = plan.TypeOf(c)
		if c.Func == subscriptsFunc {
			p = plan.Part{Of: plan.Position, Type: intType}
		}
		p.Name = strings.ToLower(c.Func.Name) + "(" + l.X.String() + ")"
		columns[c] = f.Add(l, p)
	}
	var replace func(e plan.Expr) (plan.Expr, error)
	replace = func(e plan.Expr) (plan.Expr, error) {
		if asUnnest(e) != nil {
			return columns[e], nil
		}
		return plan.MapChildren(e, replace)
	}
	for i := range es {
		es[i], _ = replace(es[i])
	}
	s.node = f
}
