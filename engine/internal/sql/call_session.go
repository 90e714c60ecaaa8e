package sql

import (
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// sessionFunctions are the functions of PostgreSQL that are about the session. Their arguments are
// constants.
var sessionFunctions = map[string]struct {
	least, most int
	flag        int // the position of a last argument that is a BOOL, from 1, or 0
}{
	"CURRENT_SETTING": {1, 2, 2},
	"SET_CONFIG":      {3, 3, 3},
	"PG_BACKEND_PID":  {0, 0, 0},
}

// sessionCall binds a call of one of sessionFunctions. The statement must have a session.
func (b *binder) sessionCall(e *ast.Call, sc *scope) (_ plan.Expr, err error) {
	session := b.cat.Session()
	f := sessionFunctions[e.Name]
	if err := b.wantArgs(e.Lo, f.least, f.most, e.Args, b.lookup(e).usage); err != nil {
		return nil, err
	}
	if e.Name == "SET_CONFIG" && isNamed(e.Args[0], "name") { // pg_dump does so for no row
		return b.notForRows(e, sc)
	}
	var args [3]column.Value
	for i, a := range e.Args {
		if args[i], err = b.constant(a, sc); err != nil {
			return nil, err
		}
	}
	isOn := func(v column.Value) bool { return v.Valid && (v.String() == "true" || v.String() == "t") }
	b.varies = true
	null := &plan.Const{Value: column.Null(column.String)}
	if e.Name == "PG_BACKEND_PID" {
		return &plan.Const{Value: column.IntValue(session.ProcessID())}, nil
	} else if b.noValues && b.hasTyped(e) {
		return &plan.Const{Value: column.StringValue("")}, nil
	} else if !args[0].Valid {
		return null, nil
	}
	s, err := syntax.FindSetting(args[0].Str)
	value, known := session.Setting(s.Name)
	switch {
	case e.Name == "CURRENT_SETTING" && !known && isOn(args[1]):
		return null, nil
	case e.Name == "CURRENT_SETTING" && !known:
		err = syntax.SettingError(sqlstate.UndefinedObject, "there is no setting %.100s", args[0].Str)
	case e.Name == "SET_CONFIG" && err == nil:
		a := syntax.Assignment{Name: s.Name, Value: s.Default, Reset: true}
		if args[1].Valid {
			a, err = s.Assign(args[1].String())
		}
		a.Local, value = isOn(args[2]), a.Value
		session.SetLater(a)
	}
	if err != nil {
		return nil, b.Wrap(e.Lo, "", err)
	}
	if s.Name == syntax.Threads && e.Name == "CURRENT_SETTING" && b.Dialect.Rules().Formulas {
		n, err := strconv.ParseInt(value, 10, 64)
		return &plan.Const{Value: column.IntValue(n)}, err
	}
	return &plan.Const{Value: column.StringValue(value)}, nil
}

// notForRows binds a call whose first argument is a column. It fails if a row needs its value.
func (b *binder) notForRows(e *ast.Call, sc *scope) (plan.Expr, error) {
	x, err := b.expr(e.Args[0], sc)
	if err != nil {
		return nil, err
	}
	refusal := b.Errorf(start(e.Args[0]), "", "this argument must be a constant")
	f := &function.Func{Name: e.Name, Class: function.Closure, Varies: function.PerRow}
	refuse := func(_ []*vector.Vec, out *vector.Vec) error {
		if out.Len() == 0 {
			return nil
		}
		return refusal
	}
	f.Overloads = []function.Overload{{Args: []column.Type{x.Type()}, Result: column.String, Eval: refuse}}
	return &plan.Call{Func: f, Overload: &f.Overloads[0], Args: []plan.Expr{x}}, nil
}
