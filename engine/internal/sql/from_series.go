package sql

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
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
	if isStepwise(args) {
		flat.Func = function.StepwiseDates
	} else if t.Storage == column.String {
		flat.Func = function.Dates
	}
	x := plan.NewColumn(len(args), name, t)
	return relOf(&plan.Project{Input: flat, Exprs: []plan.Expr{x}, Names: []string{name}}).as(name), nil
}

// seriesList binds GENERATE_SERIES or RANGE as a value.
func (b *binder) seriesList(f *function.Func, call *ast.Call, sc *scope) (plan.Expr, error) {
	args, t, err := b.seriesArgs(call, sc)
	if err != nil {
		return nil, err
	}
	if isStepwise(args) {
		f = function.StepwiseList
	}
	list, err := plan.NewCallOf(f, args...)
	if err != nil {
		return nil, b.callError(call.Lo, err)
	}
	return plan.WithKind(list, sqltype.ListOf(t).Kind), nil
}

// isStepwise reports whether the results of seriesArgs are for function.StepwiseDates.
func isStepwise(args []plan.Expr) bool { return plan.IsLength(args[2]) }

// makeStepwise changes the arguments of function.Dates to those of StepwiseDates, if the dialect
// computes series in that way and the values may differ. written is the last argument of the call.
func (b *binder) makeStepwise(args []plan.Expr, values sqltype.Type, written ast.Expr, sc *scope) {
	unit, zone := textOfConst(args[4]), syntax.Utc
	if !b.zone.exists() || !function.IsUnit(unit) {
		return
	}
	if values.IsInstant() {
		zone = b.zone.name
	}
	step := plan.IntervalOf(args[2], unit)
	parts, _ := times.IntervalUnit(unit)
	if unit == "MICROSECOND" { // step has counted the days of '1 day 6 hours' in them
		v, _ := b.constant(written, sc)
		parts, _ = times.ParseInterval(v.Str)
		step = &plan.Const{Value: v, Kind: sqltype.Interval}
	}
	if parts.Months != 0 || parts.Days != 0 && zone != syntax.Utc {
		args[2], args[4] = step, stringConst(zone)
	}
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

// seriesArgs returns the columns that function.Series, Dates or StepwiseDates takes, and the type
// of its values.
func (b *binder) seriesArgs(call *ast.Call, sc *scope) (args []plan.Expr, values sqltype.Type, err error) {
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
	written = b.withIntervalStep(written, sc)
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
			return nil, values, b.CodedErrorf(sqlstate.UndefinedFunction, tok,
				"write "+f+"(1, 10, 2) or "+f+"('2024-01-01', '2024-12-01', INTERVAL 1 MONTH)", "%s takes INTs, or two dates and an INTERVAL", f)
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
		b.makeStepwise(args, values, call.Args[len(call.Args)-1], sc)
	}
	return args, values, nil
}

// withIntervalStep returns the arguments of a series of times with the step asInterval.
func (b *binder) withIntervalStep(args []ast.Expr, sc *scope) []ast.Expr {
	if len(args) < 3 || b.asInterval(args[2]) == args[2] {
		return args
	}
	if t, _ := b.typeOf(sc, args[0]); t.Storage != column.String {
		return args
	}
	return []ast.Expr{args[0], args[1], b.asInterval(args[2])}
}
