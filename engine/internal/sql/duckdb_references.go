package sql

import (
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
)

// This file binds the expressions of the rules StarExpressions and MoreReferences.

// selectOf returns a binder for the stars in a scope.
func (b *binder) selectOf(sc *scope) *selectBinder {
	s := &selectBinder{binder: b, cols: sc.cols, outer: sc.outer}
	for i, c := range sc.cols {
		if !c.hidden && !c.system {
			s.starCols = append(s.starCols, i)
		}
	}
	return s
}

// filteredStar returns the columns of a call that starFilter has made.
func (s *selectBinder) filteredStar(call *ast.Call, sc *scope) ([]item, error) {
	all, err := s.starColumns(call.Args[0].(*ast.Star), sc)
	if err != nil {
		return nil, err
	}
	kept, _, err := s.columnsArgument(&ast.Call{Span: call.Span, Args: call.Args[1:]}, all)
	if err != nil {
		return nil, err
	}
	return s.listedColumns(call, kept.Str, all)
}

// expandedKeys returns keys with one for each column of a COLUMNS(…).
func (b *binder) expandedKeys(keys []*ast.Key, sc *scope) (all []*ast.Key, _ error) {
	for _, k := range keys {
		if k.Columns == nil {
			all = append(all, k)
			continue
		}
		items, err := b.selectOf(sc).eachColumn(&ast.Item{X: k.X, Columns: k.Columns}, sc)
		if err != nil {
			return nil, err
		}
		for _, it := range items {
			all = append(all, &ast.Key{X: &bound{k.X.Place(), it.expr}, Desc: k.Desc, NullsFirst: k.NullsFirst})
		}
	}
	return all, nil
}

// distinctKeys returns the keys of DISTINCT ON, with one for each column of a COLUMNS(…).
func (s *selectBinder) distinctKeys(sc *scope) ([]ast.Expr, error) {
	keys := slices.Clone(s.stmt.On)
	for i, e := range keys {
		if c, ok := e.(*ast.Call); ok && c.Name == "COLUMNS" && s.Dialect.Rules().StarExpressions {
			keys[i] = &ast.Unpack{Span: c.Span, Item: &ast.Item{X: c, Columns: c}}
		}
	}
	return s.unpackAll(keys, false, sc)
}

func isUnpack(e ast.Expr) bool {
	_, ok := e.(*ast.Unpack)
	return ok
}

// unpacked returns e with columns in place of each *COLUMNS(…) among its operands.
func (b *binder) unpacked(e ast.Expr, sc *scope) (_ ast.Expr, err error) {
	switch e := e.(type) {
	case *ast.Call:
		if slices.ContainsFunc(e.Args, isUnpack) {
			call := *e
			call.Args, err = b.unpackAll(e.Args, e.Name == "STRUCT_PACK", sc)
			return &call, err
		}
	case *ast.List:
		if slices.ContainsFunc(e.Items, isUnpack) {
			items, err := b.unpackAll(e.Items, false, sc)
			return &ast.List{Span: e.Span, Items: items}, err
		}
	case *ast.Compare:
		if row, ok := e.Right.(*ast.Row); ok && slices.ContainsFunc(row.Items, isUnpack) {
			items, err := b.unpackAll(row.Items, false, sc)
			in := *e
			in.Right = &ast.Row{Span: row.Span, Items: items}
			return &in, err
		}
	}
	return e, nil
}

// unpackAll is unpacked for a list of operands. With named, the columns keep their names.
func (b *binder) unpackAll(es []ast.Expr, named bool, sc *scope) (all []ast.Expr, _ error) {
	for _, e := range es {
		u, ok := e.(*ast.Unpack)
		if !ok {
			all = append(all, e)
			continue
		}
		items, err := b.selectOf(sc).eachColumn(u.Item, sc)
		if err != nil {
			return nil, err
		}
		for _, it := range items {
			var x ast.Expr = &bound{u.Span, it.expr}
			if named {
				x = &ast.Named{Span: u.Span, Name: it.name, X: x}
			}
			all = append(all, x)
		}
	}
	return all, nil
}

// columnAt binds #n, which counts the columns of FROM.
func (b *binder) columnAt(e *ast.Position, sc *scope) (plan.Expr, error) {
	n, _ := strconv.Atoi(e.Number.Text)
	for i, c := range sc.cols {
		if !c.system {
			b.noteColumn(&sc.cols[i], e.Lo, false)
			n--
			if n == 0 {
				return columnOf(sc.cols, i), nil
			}
		}
	}
	return nil, b.CodedErrorf(sqlstate.InvalidColumnReference, e.Lo, "", "FROM has no column #%s", e.Number.Text)
}

// reference binds alias.x or schema.table.column. It returns nil for other names.
func (b *binder) reference(n *ast.Name, sc *scope) (plan.Expr, error) {
	switch {
	case !b.Dialect.Rules().MoreReferences:
	case len(n.Qualifiers) > 1 && sc.lambdaParam(n.Qualifiers[0]) == nil:
		return b.schemaColumn(n, sc)
	case len(n.Qualifiers) == 1 && strings.EqualFold(n.Qualifiers[0], "alias") && !sc.has("alias", n.Name) && !sc.has("", "alias"):
		if x, err := b.alias(sc, n.Name, -1, n.Hi); x != nil || err != nil {
			return x, err
		}
		return b.namedItem(sc, n.Name, n.Hi)
	}
	return nil, nil
}

// unionKey binds a key of the ORDER BY after body. If the columns of the result do not make it,
// the rule MoreReferences looks for it in the SELECT lists.
func (b *binder) unionKey(e ast.Expr, body ast.Node, sc *scope) (plan.Expr, error) {
	x, err := b.expr(e, sc)
	if err == nil || !b.Dialect.Rules().MoreReferences {
		return x, err
	}
	if at := slices.Compact(b.itemPositions(b.TextOf(e), body)); len(at) == 1 && at[0] < len(sc.cols) {
		return columnOf(sc.cols, at[0]), nil
	}
	return nil, err
}

// itemPositions returns the columns of a query for which a SELECT has a text or an alias.
func (b *binder) itemPositions(text string, n ast.Node) (at []int) {
	switch n := n.(type) {
	case *ast.Query:
		return b.itemPositions(text, n.Body)
	case *ast.Set:
		at = b.itemPositions(text, n.First)
		for _, o := range n.Rest {
			if !o.ByName {
				at = append(at, b.itemPositions(text, o.Body)...)
			}
		}
	case *ast.Select:
		for i, it := range n.Items {
			_, star := it.X.(*ast.Star)
			if call, ok := ast.Bare(it.X).(*ast.Call); star || it.Columns != nil || ok && b.isUnnest(call) {
				break // the item may be several columns
			}
			if strings.EqualFold(b.TextOf(it.X), text) || it.Alias != nil && strings.EqualFold(it.Alias.Name, text) {
				return []int{i}
			}
		}
	}
	return at
}

// schemaColumn binds a name that begins with a schema, a table and a column, even if these could be
// a table, a column and a member. It returns nil for other names.
func (b *binder) schemaColumn(n *ast.Name, sc *scope) (plan.Expr, error) {
	parts := append(slices.Clip(n.Qualifiers), n.Name)
	table := names.Qualified(parts[0], parts[1])
	if i, _ := sc.find(table, parts[2]); i < 0 || sc.cols[i].schema == "" || len(parts) > maxDepth {
		return nil, nil
	}
	name := *n.First(3)
	name.Qualifiers = []string{table}
	x, err := b.columnName(sc, &name)
	for i := 3; i < len(parts) && err == nil; i++ {
		x, err = b.member(x, parts[i], n.Lo+2*i)
	}
	return x, err
}
