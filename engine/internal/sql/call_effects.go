package sql

import (
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
)

// The functions in this file are called for their effect, and return no value.

// raise binds ERROR(message).
func (b *binder) raise(e *ast.Call, sc *scope) (plan.Expr, error) {
	if err := b.wantArgs(e.Lo, 1, 1, e.Args, function.Raise.Usage); err != nil {
		return nil, err
	}
	b.want(stringType, e.Args[0])
	message, err := b.expr(e.Args[0], sc)
	if err != nil {
		return nil, err
	}
	return plan.Raise(message), nil
}

// setSeed binds SETSEED(x). The statement must have a session.
func (b *binder) setSeed(e *ast.Call, sc *scope) (plan.Expr, error) {
	b.want(floatType, e.Args...)
	args, err := b.exprs(e.Args, sc)
	if err != nil {
		return nil, err
	}
	return b.applyFunc(b.cat.Session().Generator(true).SetSeed, e.Lo, args)
}

// seededRand binds RAND() in a session that has called SETSEED.
func (b *binder) seededRand(_ *function.Func, e *ast.Call, _ *scope) (plan.Expr, error) {
	session := b.cat.Session()
	if session == nil || len(e.Args) > 0 {
		return nil, nil
	}
	g := session.Generator(false)
	if g == nil {
		return nil, nil
	}
	return b.applyFunc(g.Rand, e.Lo, nil)
}
