package sql

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// series binds GENERATE_SERIES or RANGE in FROM. A row with the arguments becomes one for each
// value. The column has the name of the table.
func (b *binder) series(call *ast.Call, name string, outer *scope) (*rel, error) {
	args, t, err := b.seriesArgs(call, &scope{outer: outer, clause: inFrom})
	if err != nil {
		return nil, err
	}
	row := &plan.Project{Input: &plan.Values{Rows: [][]column.Value{{}}}, Exprs: args, Names: make([]string, len(args))}
	flat := &plan.FlatMap{Input: row, Func: function.Series, Name: name}
	if t.Storage == column.String {
		flat.Func = function.Dates
	}
	var x plan.Expr = plan.NewColumn(len(args), name, t)
	if b.countsLocalDays(args, t) {
		x = plan.InstantOf(x, b.zone.name)
	}
	return relOf(&plan.Project{Input: flat, Exprs: []plan.Expr{x}, Names: []string{name}}).as(name), nil
}

// seriesList binds GENERATE_SERIES or RANGE as a value.
func (b *binder) seriesList(f *function.Func, call *ast.Call, sc *scope) (plan.Expr, error) {
	args, t, err := b.seriesArgs(call, sc)
	if err != nil {
		return nil, err
	}
	list, err := plan.NewCallOf(f, args...)
	if err != nil {
		return nil, b.callError(call.Lo, err)
	}
	if b.countsLocalDays(args, t) {
		list = plan.ReadTimes(list, collate.ListOf(t), b.zone.name, 0)
	}
	return plan.WithKind(list, collate.ListOf(t).Kind), nil
}

// countsLocalDays reports whether a series of instants is computed in local times, because its step
// has days or months. It takes the results of seriesArgs.
func (b *binder) countsLocalDays(args []plan.Expr, values collate.Type) bool {
	return b.zone.shifts() && values.IsInstant() && !function.IsShortUnit(textOfConst(args[len(args)-1]))
}

// seriesBound returns a bound of a series. A date is its midnight beside an instant, and under the
// rule canonicalText.
func (b *binder) seriesBound(x plan.Expr, ofInstants bool) plan.Expr {
	switch {
	case ofInstants && b.zone.exists() && x.Type() == column.String:
		return plan.InstantOf(x, syntax.Utc)
	case b.Dialect.Rules().CanonicalText && plan.KindOf(x).Of.IsTime():
		return plan.LocalTime(x, syntax.Utc)
	}
	return x
}

// seriesArgs returns the columns that function.Series or Dates takes, and the type of its values.
func (b *binder) seriesArgs(call *ast.Call, sc *scope) (args []plan.Expr, values collate.Type, err error) {
	f, tok := call.Name, call.Lo
	usage := f + "(from, to[, step])"
	written, err := b.callArgs(call.Args, f, tok)
	if err != nil {
		return nil, values, err
	}
	if err := b.wantArgs(tok, 1, 3, written, usage); err != nil {
		return nil, values, err
	}
	b.inferSeries(written, sc)
	constant := func(v column.Value) plan.Expr { return &plan.Const{Value: v} }
	step, unit, err := b.step(written, sc)
	if err != nil {
		return nil, values, err
	} else if unit != nil {
		written = written[:len(written)-1]
	}
	args, err = b.exprs(written, sc)
	if err != nil {
		return nil, values, err
	}
	b.inOneZone(args)
	ofInstants := slices.ContainsFunc(args, plan.IsInstant)
	for i, x := range plan.InISO(args) {
		args[i] = b.seriesBound(b.wholeAsInt(plan.AsNumber(x)), ofInstants)
	}
	if step != nil {
		args = append(args, step)
	}
	if len(args) == 1 {
		args = append([]plan.Expr{constant(column.IntValue(0))}, args...)
	}
	if len(args) == 2 {
		args = append(args, constant(column.IntValue(1)))
	}
	t := column.Int
	if args[0].Type() == column.String {
		t = column.String
		if unit == nil && len(written) == 2 {
			unit = constant(column.StringValue("DAY"))
		}
	}
	for i, x := range args {
		if want := []column.Type{t, t, column.Int}[i]; x.Type() != want && !plan.IsAlwaysNull(x) || (unit != nil) != (t == column.String) {
			return nil, values, b.CodedErrorf(sqlstate.UndefinedFunction, tok, "write "+f+"(1, 10, 2) or "+f+"('2024-01-01', '2024-12-01', INTERVAL 1 MONTH)", "%s takes INTs, or two dates and an INTERVAL", f)
		}
	}
	args = append(args, constant(column.BoolValue(f == "RANGE")))
	values.Storage = t
	if unit != nil {
		args, values.Of = append(args, unit), function.KindOfShift(plan.KnownOf([]plan.Expr{args[0], unit}))
		if b.hasTyped(call.Args[len(call.Args)-1]) { // one type for all steps
			values.Of = column.Timestamp
		}
		values.Kind = values.WithZoneOf(plan.TypeOf(args[0]).Kind)
	}
	for i := 0; i < 2 && b.countsLocalDays(args, values); i++ {
		args[i] = plan.LocalTime(plan.Convert(args[i], t), b.zone.name)
	}
	return args, values, nil
}
