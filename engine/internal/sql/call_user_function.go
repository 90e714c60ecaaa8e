package sql

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// userCall binds a call of a function that has a Signature.
func (b *binder) userCall(f *function.Func, tok int, args []plan.Expr) (plan.Expr, error) {
	if len(args) != len(f.Signature.Params) {
		return nil, b.CodedErrorf(sqlstate.UndefinedFunction, tok, "", "%s does not take %s: %s",
			f.Name, syntax.Count(len(args), "argument"), f.Usage)
	}
	args, kinds := b.userArgs(args, f.Signature.Params)
	args = slices.Insert(args, 0, plan.Expr(&plan.Const{Value: column.StringValue(string(kinds.Bytes()))}))
	return plan.TypedCall(f, f.Signature.Result, args...), nil
}

// userArgs returns the arguments for Go parameters of some types, and their kinds. A wide number
// becomes its digits, since a kernel would get only the nearest INT or FLOAT.
func (b *binder) userArgs(given []plan.Expr, params []sqltype.Type) (args []plan.Expr, kinds sqltype.Kinds) {
	for i, x := range given {
		x = b.argAs(x, params[i])
		if typed, err := b.literalAs(x, params[i].Storage); err == nil { // else the function refuses it
			x = typed
		}
		k := plan.TypeOf(x).Kind
		wantsDigits := x.Type() == column.Int && params[i].Of == column.LongDigits // a sum may pass 64 bits
		if wantsDigits || k.IsWide() && params[i].Storage != column.Float {
			x, k = plan.DigitsOf(x), sqltype.Kind{Of: column.LongDigits, Point: '.'}
		}
		args = append(args, x)
		kinds.Set(i, k)
	}
	return args, kinds
}

// wantParams gives the open arguments of a Go function the types of its parameters.
func (b *binder) wantParams(params []sqltype.Type, args []ast.Expr) {
	for i := range min(len(params), len(args)) {
		b.want(params[i], args[i])
	}
}

// userTable returns the user-defined table function that e calls, or nil.
func userTable(e *ast.Call) *function.Table {
	f, _ := function.Tables.Lookup(writtenName(e))
	return f
}

// userTableRows is the number of rows that the optimizer expects of a table function.
const userTableRows = 100_000

// userTableCall binds a call of a user-defined table function.
func (b *binder) userTableCall(f *function.Table, call *ast.Call, outer *scope) (*rel, error) {
	b.varies = true
	if b.cat.Session() == nil {
		return nil, b.CodedErrorf(sqlstate.FeatureNotSupported, call.Lo, "", "%s needs a session", f.Name)
	}
	if err := b.cat.Session().CheckTableFunc(b.ctx, b.reader); err != nil {
		return nil, b.Wrap(call.Lo, "", err)
	}
	if err := b.wantArgs(call.Lo, len(f.Params), len(f.Params), call.Args, f.Usage); err != nil {
		return nil, err
	}
	b.wantParams(f.Params, call.Args)
	args, err := b.exprs(call.Args, &scope{outer: outer, clause: inFrom})
	if err != nil {
		return nil, err
	}
	args, kinds := b.userArgs(args, f.Params)
	values := make([]*vector.Vec, len(args))
	for i, x := range args {
		if !isConstant(x) {
			return nil, b.Errorf(start(call.Args[i]), "", "the arguments of %s must be constants or parameters", f.Name)
		}
		v, err := eval.Constant(x)
		if err != nil {
			return nil, b.Wrap(start(call.Args[i]), "", err)
		}
		values[i] = new(vector.Vec)
		values[i].Fill(v, 1)
	}
	rows := func(ctx context.Context, _ []int, emit func(*vector.Batch) error) error {
		return f.Rows(ctx, values, kinds, emit)
	}
	return relOf(plan.AllOf(plan.NewGoTable(f.Name, f.Columns, userTableRows, rows))), nil
}

// FreeTableName is FreeName for a table function.
func FreeTableName(name string) error {
	if isReservedInFrom(name) {
		return fmt.Errorf("%s is a function of SQL", strings.ToUpper(name))
	}
	return FreeName(name)
}
