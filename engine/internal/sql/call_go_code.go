package sql

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/share"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// The calls through which a DataFrame has Go code in its SQL. Their first argument is a parameter
// with a syntax.GoCode, which no text and no client can give. So the names are not reserved.
const (
	// GoCall takes a *function.Func and its arguments, or a Condition and one.
	GoCall = "GO_CALL"
	// GoTable stands in FROM. It takes a FlatMap, Local or share.Share, and the name of a CTE.
	GoTable = "GO_TABLE"
)

// Condition returns its argument, which must be a BOOL.
type Condition struct {
	Hint string // may be ""
}

// FlatMap adds a column with the values that Func makes of each row.
type FlatMap struct {
	Func    *function.Flat
	Columns []string // the names of the input columns
	Name    string
}

// Local keeps the rows from the chunks of this node.
type Local struct{}

// goCode returns the Go code that is the first argument of e, or nil.
func (b *binder) goCode(e *ast.Call) any {
	if e.Name != GoCall && e.Name != GoTable || len(e.Args) == 0 {
		return nil
	}
	if code := b.params[start(e.Args[0])].Code; code != nil && !code.IsFrame {
		return code.Value
	}
	return nil
}

// goCall binds a GoCall.
func (b *binder) goCall(e *ast.Call, sc *scope) (plan.Expr, error) {
	args, err := b.exprs(e.Args[1:], sc)
	if err != nil {
		return nil, err
	}
	if f, ok := b.goCode(e).(*function.Func); ok {
		b.varies = true
		return b.applyFunc(f, e.Lo, args)
	}
	x := args[0]
	if x.Type() == column.Bool || plan.IsAlwaysNull(x) {
		return x, nil
	}
	what := x.String()
	if name, ok := e.Args[1].(*ast.Name); ok {
		what = name.Name
	}
	why := strings.TrimSuffix("not a condition; "+b.goCode(e).(Condition).Hint, "; ")
	return nil, b.CodedErrorf(sqlstate.DatatypeMismatch, e.Lo, "", "%s is %s, %s", what, b.typeNameOf(x), why)
}

// goTable binds a GoTable.
func (b *binder) goTable(e *ast.Source, call *ast.Call, outer *scope) (*rel, error) {
	b.varies = true
	in, err := b.with(e.With, call.Args[1].(*ast.Name), outer)
	if err != nil {
		return nil, err
	}
	if f, ok := b.goCode(call).(FlatMap); ok {
		rows := renamed(in.node, f.Columns)
		return relOf(&plan.FlatMap{Input: rows, Func: f.Func, Name: f.Name, Kinds: plan.SchemaOf(rows).Base().Kinds}), nil
	}
	if s, ok := b.goCode(call).(share.Share); ok {
		n, err := b.cat.(Runner).Share(b.ctx, in.node, s, b.readsClock)
		return &rel{node: n, cols: in.cols}, err
	}
	n, err := b.cat.(Runner).Local(b.ctx, in.node)
	return &rel{node: n, cols: in.cols}, err
}

// frameArgument binds the DataFrame that is the value of the parameter at token at, in FROM.
func (b *binder) frameArgument(e *ast.Source, at int) (*rel, error) {
	runner, ok := b.cat.(Runner)
	if !ok || e.Options != nil {
		return nil, b.CodedErrorf(sqlstate.FeatureNotSupported, at, "", "a DataFrame is not possible here")
	}
	rows, err := runner.BindFrame(b.ctx, b.params[at].Code.Value)
	if err != nil {
		return nil, err
	}
	b.varies, b.warnings = true, append(b.warnings, rows.Warnings...)
	b.showsTypes, b.allMembers = b.showsTypes || rows.ShowsTypes, b.allMembers || rows.AllMembers
	r := relOf(rows.Plan)
	for i, isNull := range rows.Nulls {
		r.cols[i].null = isNull
	}
	return r.as(aliasOf(e, "")), nil
}
