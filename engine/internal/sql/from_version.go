package sql

import (
	"errors"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// hasVersions reports whether any table has a history. NOW() must then tell its versions apart.
func (b *binder) hasVersions() bool {
	session := b.cat.Session()
	return session != nil && session.HasVersions()
}

// tableAt binds a table with AT (…): one with a history, or one of an attached catalogue.
func (b *binder) tableAt(e *ast.Source, n *ast.Name, written string) (*rel, error) {
	at := n.Hi
	point, err := b.pointAt(e.At)
	if err != nil {
		return nil, err
	}
	t, err := b.cat.Table(b.ctx, TableRef{Name: b.inPath(written), Reader: b.reader, At: point})
	if errors.Is(err, ErrNoTable) {
		unknown := b.CodedErrorf(sqlstate.UndefinedTable, at, syntax.AtIsFor, "unknown table %s", written)
		unknown.Err = err
		return nil, unknown
	} else if err != nil {
		return nil, b.Wrap(at, "", err)
	}
	r, err := b.declaredScan(t)
	if err != nil {
		return nil, b.Wrap(at, "", err)
	}
	return r.as(aliasOf(e, n.Name)).ofTable(t), b.charge(at, len(t.Fields()))
}

// pointAt returns the version that AT (…) chooses. Without the values of its parameters, that is
// the last one.
func (b *binder) pointAt(at *ast.At) (*timetravel.Point, error) {
	x, v, err := b.valueAt(at)
	switch {
	case err != nil:
		return nil, err
	case b.noValues && b.hasTyped(at.X):
		return &timetravel.Point{}, nil
	case !v.Valid || v.String() == "":
		return nil, b.CodedErrorf(sqlstate.InvalidParameterValue, start(at.X), "", "the value of AT is NULL or empty")
	case !at.ByTime:
		return &timetravel.Point{Version: v.String()}, nil
	}
	instant, err := eval.Constant(b.inZone(x, zonedType))
	t, isTime := plan.KindOf(x).Time(instant.Str)
	if err != nil || !isTime {
		return nil, b.CodedErrorf(sqlstate.InvalidDatetimeFormat, start(at.X), "",
			"AT needs a time such as '2024-01-31 12:00:00', not %.100s", v)
	}
	return &timetravel.Point{Time: new(t.UTC()), TimeText: v.Str}, nil
}

// valueAt binds and computes the expression of AT (…).
func (b *binder) valueAt(at *ast.At) (plan.Expr, column.Value, error) {
	if b.inference != nil && at.ByTime {
		b.want(zonedType, at.X)
	} else if b.inference != nil {
		b.want(intType, at.X)
	}
	x, err := b.expr(at.X, &scope{clause: inFrom})
	if err != nil {
		return nil, column.Value{}, err
	} else if !isConstant(x) {
		return nil, column.Value{}, b.Errorf(start(at.X), "SET VARIABLE can store the result of a query",
			"the value of AT must be a constant")
	}
	v, err := eval.Constant(x)
	if err != nil {
		return nil, v, b.Wrap(start(at.X), "", err)
	}
	return x, v, nil
}
