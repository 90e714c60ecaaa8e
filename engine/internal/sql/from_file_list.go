package sql

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// computedFiles binds a reader such as READ_CSV whose file or list of files is an expression.
func (b *binder) computedFiles(e *ast.Source, call *ast.Call) (*rel, error) {
	v, err := b.fileArgument(call)
	if err != nil {
		return nil, err
	}
	at := call.Args[0].Place()
	paths, ok := pathsIn(v.Value, isList(v))
	isEmpty := !v.Value.Valid || ok && len(paths) == 0
	switch {
	case isEmpty && e.Options != nil && e.Options.SQL.AllowsNoFiles:
		return noFiles(), nil
	case isEmpty:
		return nil, b.Errorf(at.Lo, "", "%s has no file to read: its argument is NULL or an empty list", call.Name)
	case !ok:
		return nil, b.notFiles(call)
	case !isList(v):
		return b.file(e, paths[0], at.Lo)
	case len(paths) >= maxSize/tableSize:
		return nil, b.tooManyFiles(at.Lo, len(paths))
	}
	files := make([]*ast.Name, len(paths))
	for i, path := range paths {
		files[i] = &ast.Name{Span: ast.Span{Lo: at.Lo, Hi: at.Lo}, Name: path, Spelling: ast.AsString}
	}
	union := syntax.UnionOfFiles(e, at, files)
	b.inserted.addList(e, union)
	r, err := b.query(union, nil)
	if errors.Is(err, errTooLarge) {
		return nil, b.tooManyFiles(at.Lo, len(paths)).Because(errTooLarge)
	}
	return r, err
}

func (b *binder) tooManyFiles(at, count int) *syntax.Error {
	return b.CodedErrorf(sqlstate.StatementTooComplex, at,
		"read a part of the list at a time, or use a pattern; LOAD with the option once takes only its new files",
		"the query is too large with a list of %s", plan.Plural(int64(count), "file"))
}

// filePatterns returns the argument of a function such as GLOB, which has the same columns for all
// files, and so takes an empty list. The text of a list counts as one.
func (b *binder) filePatterns(call *ast.Call) ([]string, error) {
	v, err := b.fileArgument(call)
	if err != nil {
		return nil, err
	}
	patterns, ok := pathsIn(v.Value, true)
	if !ok && !isList(v) {
		patterns, ok = pathsIn(v.Value, false)
	}
	if !ok {
		return nil, b.notFiles(call)
	}
	return patterns, nil
}

func (b *binder) notFiles(call *ast.Call) error {
	return b.Errorf(start(call.Args[0]), "", "%s takes the name of a file, or a list of names without NULLs", call.Name)
}

// pathsIn returns the names in a string or in a list. ok is false if it has anything else.
func pathsIn(v column.Value, isList bool) (paths []string, ok bool) {
	if !v.Valid || v.Type != column.String {
		return nil, false
	} else if !isList {
		return []string{v.Str}, true
	}
	var all []*string
	if json.Unmarshal([]byte(v.Str), &all) != nil || slices.Contains(all, nil) {
		return nil, false
	}
	for _, path := range all {
		paths = append(paths, *path)
	}
	return paths, true
}

// fileArgument computes the only argument of a function that reads files.
func (b *binder) fileArgument(call *ast.Call) (*plan.Const, error) {
	if err := b.wantArgs(call.Lo, 1, 1, call.Args, call.Name+"('file')"); err != nil {
		return nil, err
	}
	return b.valueNow(call.Args[0])
}

// valueNow computes an expression of constants and uncorrelated subqueries.
func (b *binder) valueNow(e ast.Expr) (*plan.Const, error) {
	b.varies = true
	x, err := b.expr(e, &scope{clause: inFrom})
	if err != nil {
		return nil, err
	}
	c := &plan.Const{Kind: plan.KindOf(x)}
	// The argument of a macro may have columns of the query around it.
	usesRows := plan.AnySubexpr(x, func(x plan.Expr) bool {
		_, isSubquery := x.(*plan.Subquery)
		return !isSubquery && len(plan.Children(x)) == 0 && !isConstant(x)
	})
	if plan.HasSubquery(x) && !usesRows {
		c.Value, err = b.runOnce(x, start(e))
	} else {
		c.Value, err = b.constantValue(x, e)
	}
	return c, err
}

// runOnce is runNow for a statement that is bound again when it knows what it needs of its files.
// A second run could name other files, and would make the statement read all their columns.
func (b *binder) runOnce(x plan.Expr, at int) (column.Value, error) {
	session := b.cat.Session()
	if session == nil || b.macro != nil { // each call of a macro has its own value
		return b.runNow(x, at)
	}
	key := fmt.Sprint(b.views, b.params, at, " ", b.Source)
	if v := session.FirstValue(key, column.Value{}); v.Valid {
		return v, nil
	}
	v, err := b.runNow(x, at)
	v.Str = strings.Clone(v.Str)
	return session.FirstValue(key, v), err
}

// clientCatalogue is all that a client knows without its node.
type clientCatalogue struct {
	EmptyCatalogue
	variables []syntax.Arg
}

// ClientPaths returns the name or the list of names that e, an expression of q, stands for. It
// returns nil if e needs more than constants, the parameters of q and some variables.
func ClientPaths(ctx context.Context, q *syntax.Query, e ast.Expr, variables []syntax.Arg) []string {
	b := newBinder(ctx, q, clientCatalogue{variables: variables})
	if b.bindParams(nil) != nil {
		return nil
	}
	v, err := b.valueNow(e)
	if err != nil {
		return nil
	}
	paths, _ := pathsIn(v.Value, isList(v))
	return paths
}

// PathsOf returns the name or the list of names in a variable, or nil.
func PathsOf(variable syntax.Arg) []string {
	paths, _ := pathsIn(variable.Value, variable.Kind.IsList())
	return paths
}
