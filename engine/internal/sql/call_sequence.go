package sql

import (
	"errors"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/pg/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// sequencePrivileges has those of which a function needs one.
var sequencePrivileges = map[string]access.Privilege{
	"NEXTVAL": access.Usage | access.Update, "CURRVAL": access.Usage | access.Select, "SETVAL": access.Update,
}

// sequenceCall binds NEXTVAL(name), CURRVAL(name) or SETVAL(name, value[, called]). The calls run
// on the coordinator.
func (b *binder) sequenceCall(e *ast.Call, sc *scope) (plan.Expr, error) {
	least, most, usage := 1, 1, e.Name+"(sequence)"
	if e.Name == "SETVAL" {
		least, most, usage = 2, 3, "SETVAL(sequence, value[, called])"
	}
	if err := b.wantArgs(e.Lo, least, most, e.Args, usage); err != nil {
		return nil, err
	}
	if sc.outer != nil && e.Name != "CURRVAL" && sc.clause != inDefault {
		return nil, b.CodedErrorf(sqlstate.FeatureNotSupported, e.Lo, "call it in the outer query",
			"%s cannot stand in a subquery of an expression, whose rows may share values", e.Name)
	}
	args, err := b.setvalArgs(e.Args[1:], sc)
	if err != nil {
		return nil, err
	}
	b.varies = true
	q, err := b.sequence(e.Args[0], sequencePrivileges[e.Name], sc)
	if err != nil {
		return nil, err
	}
	o := function.Overload{Result: column.Int, Eval: func(args []*vector.Vec, out *vector.Vec) (err error) {
		switch {
		case q == nil:
			for row := range out.Len() {
				out.SetNull(row)
			}
		case e.Name == "NEXTVAL":
			err = q.Next(out.Int[:out.Len()])
		default:
			for row := 0; row < out.Len() && err == nil; row++ {
				if e.Name == "CURRVAL" {
					out.Int[row], err = q.Current()
				} else if !out.IsNull(row) {
					out.Int[row], err = args[0].Int[row], q.Set(args[0].Int[row], len(args) < 2 || args[1].Bool[row])
				}
			}
		}
		return err
	}}
	for _, x := range args {
		o.Args = append(o.Args, x.Type())
	}
	f := &function.Func{Name: strings.ToLower(e.Name), Class: function.Closure, Varies: function.PerRow, Partial: true, Overloads: []function.Overload{o}}
	// A reader may use the other columns of a view with NEXTVAL.
	f.HasSideEffects = e.Name == "SETVAL" || e.Name == "NEXTVAL" && (q == nil || !q.ReadOnly())
	return &plan.Call{Func: f, Overload: &f.Overloads[0], Args: args}, nil
}

// setvalArgs binds the INT and the BOOL of SETVAL.
func (b *binder) setvalArgs(written []ast.Expr, sc *scope) (args []plan.Expr, err error) {
	for i, e := range written {
		t := []sqltype.Type{intType, boolType}[i]
		b.want(t, e)
		x, err := b.expr(e, sc)
		if err == nil {
			x, err = b.literalAs(x, t.Storage)
		}
		if err != nil {
			return nil, err
		}
		args = append(args, plan.Convert(x, t.Storage))
	}
	return args, nil
}

// sequence returns the sequence that the constant e names. It is nil for NULL, and where a default
// is only checked.
func (b *binder) sequence(e ast.Expr, anyOf access.Privilege, sc *scope) (Sequence, error) {
	for b.aliasType(e) == "regclass" {
		e = ast.Bare(e).(*ast.Cast).X
	}
	b.want(stringType, e)
	name, err := b.constant(e, sc)
	if err != nil || !name.Valid || b.cat.Session() == nil || b.noValues {
		return nil, err
	}
	var caller access.Reader // the owner of a view lends no rights on sequences
	q, err := b.cat.Session().Sequence(b.ctx, caller, b.inPath(pgcatalog.ParseName(name.String())), anyOf)
	if errors.Is(err, ErrNoTable) {
		return nil, b.CodedErrorf(sqlstate.UndefinedTable, start(e), "CREATE SEQUENCE makes one", "unknown sequence %.100s", name)
	}
	return q, b.at(start(e), err)
}

// sequenceTable returns the one row of a sequence in FROM, or nil if there is none of that name.
func (b *binder) sequenceTable(name string) (*rel, error) {
	if b.cat.Session() == nil {
		return nil, nil
	}
	q, err := b.cat.Session().Sequence(b.ctx, b.reader, b.inPath(name), access.Select)
	if errors.Is(err, access.ErrDenied) {
		return nil, err
	} else if err != nil {
		return nil, nil
	}
	b.varies = true
	last, called := q.State()
	v := &plan.Values{Rows: [][]column.Value{{column.IntValue(last), column.IntValue(0), column.BoolValue(called)}}}
	v.Add("last_value", intType)
	v.Add("log_cnt", intType)
	v.Add("is_called", boolType)
	return relOf(v), nil
}
