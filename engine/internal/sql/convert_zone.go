package sql

import (
	"cmp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// This file has the conversions of the rule SessionZones: between texts, local times and instants.

// sessionZone is the zone in which a statement is bound. It is zero without the rule SessionZones.
// The body of a formula has that of its call.
type sessionZone struct {
	name  string // the name in package times
	rules *syntax.Rules
}

func zoneNameOf(cat Catalogue) string {
	if cat == nil || cat.Session() == nil {
		return syntax.Utc
	}
	return cat.Session().Zone()
}

// zoneIn returns the zone for a text of the dialect d.
func (s *shared) zoneIn(d syntax.Dialect) sessionZone {
	if !d.Rules().SessionZones {
		return sessionZone{}
	}
	return sessionZone{s.zoneName, d.Rules()}
}

// exists reports whether the dialect tells local times from instants.
func (z sessionZone) exists() bool { return z.name != "" }

// shifts reports whether local times differ from those in UTC.
func (z sessionZone) shifts() bool { return z.exists() && z.name != syntax.Utc }

// readTime returns the constant s as a value of the kind k. Of the constants that lose something,
// only the first one gets a warning.
func (b *binder) readTime(s string, k sqltype.Kind, style function.TimeStyle) string {
	texts, err := function.NewTimeTexts(b.zone.name, style)
	if err != nil { // SET has checked the zone
		return s
	}
	k.Order = cmp.Or(k.Order, times.OrdersOf(s))
	read, dropped := texts.Read(s, k)
	if !dropped {
		return read
	}
	l := loss.Loss{Column: "a constant", Example: function.Quote(s), Rows: 1, AtLeast: true}
	l.Effect, l.Advice = loss.OfTimeInput(s)
	if !slices.ContainsFunc(b.warnings, func(w string) bool { return strings.HasSuffix(w, l.Advice) }) {
		b.warn(l.String())
	}
	return read
}

// written returns x with its times as the dialect writes them. It keeps its type.
func (z sessionZone) written(x plan.Expr) plan.Expr {
	if !z.exists() || !plan.TypeOf(x).HasTimes() {
		return x
	}
	return plan.WriteTimes(x, z.name, z.rules.TimeStyle&^function.WithT)
}

// withOffsets is written for a value that has instants. Any other x stays.
func (z sessionZone) withOffsets(x plan.Expr) plan.Expr {
	if !plan.TypeOf(x).HasInstants() {
		return x
	}
	return z.written(x)
}

// forJSON is written for a value that becomes JSON.
func (z sessionZone) forJSON(x plan.Expr) plan.Expr {
	if !z.exists() || !plan.TypeOf(x).HasTimes() {
		return x
	}
	return plan.WriteTimes(x, z.name, z.rules.TimeStyle)
}

// inZone returns x so that it has the dialect's meaning as a value of the type to. It does only
// what depends on zones, and leaves the rest to the cast or to the writer of the table.
func (b *binder) inZone(x plan.Expr, to sqltype.Type) plan.Expr {
	if !b.zone.exists() {
		return x
	}
	return b.inZoneWith(x, to, b.zone.rules.TimeStyle)
}

func (b *binder) inZoneWith(x plan.Expr, to sqltype.Type, style function.TimeStyle) plan.Expr {
	z, from := b.zone, plan.TypeOf(x)
	c, constant := x.(*plan.Const)
	switch {
	case x.Type() != column.String || plan.IsAlwaysNull(x):
	case to.IsNested():
		return z.partsInZone(x, to)
	case !to.HasTimes():
	case isText(x) && constant:
		if s := b.readTime(c.Value.Str, to.Kind, style); s != c.Value.Str {
			return stringConst(s)
		}
	case isText(x):
		return plan.ReadTimes(x, to, z.name, style)
	case !z.shifts() || !from.Shown().IsTime():
	case from.IsGoTime() && to.Of == column.Date:
		return constantIf(constant, plan.GoTimeForDate(x, z.name))
	case from.IsInstant() == to.IsInstant():
	case from.IsGoTime(): // the target is an instant
		return plan.WithKind(x, sqltype.Instant)
	case to.IsInstant():
		return constantIf(constant, plan.InstantOf(x, z.name))
	default:
		return constantIf(constant, plan.LocalTime(x, z.name))
	}
	return x
}

// partsInZone is inZone for a nested type. Instants become texts with offsets, which the new types
// of the parts then read.
func (z sessionZone) partsInZone(x plan.Expr, to sqltype.Type) plan.Expr {
	from := plan.TypeOf(x)
	switch {
	case from.Shape == to.Shape:
		return x
	case to.Depth() == 0:
		return z.forJSON(x)
	case !to.HasTimes():
		return z.withOffsets(x)
	case from.HasTimes() && !z.shifts():
		return x
	}
	if from.HasScalar(sqltype.Type.IsGoTime) {
		x = plan.WithKind(x, from.ZipParts(to, goTimeAsInstant).Kind)
	}
	texts := z.withOffsets(x)
	read := plan.ReadTimes(texts, to, z.name, z.rules.TimeStyle)
	if texts != x { // the offsets are those of the zone, so nothing is lost
		return plan.Try(read, texts)
	}
	return read
}

func goTimeAsInstant(part, target sqltype.Type) sqltype.Type {
	if part.IsGoTime() && target.IsInstant() {
		return target
	}
	return part
}

func isGoTime(a syntax.Arg) bool {
	return !a.Typed && a.Kind.Of == column.Timestamp && !a.Kind.IsInstant()
}

// paramInZone is inZone for v, the value of the parameter at token at, which enters a column.
func (b *binder) paramInZone(v column.Value, at, col int) column.Value {
	a, to := b.params[at], b.Target.Type(col)
	isString := a.List == nil && a.Kind.IsPlain()
	if isGoTime(a) || !to.Of.IsTime() && !isString {
		return v
	}
	x := b.inZone(&plan.Const{Value: v, Kind: a.Kind}, to)
	if c, ok := x.(*plan.Const); ok {
		return c.Value
	}
	if read, err := eval.Cell(x, b.Target.Columns[col].Name, b.losses); err == nil {
		return read
	}
	return v
}

// constantIf returns the value of x if constant says that it needs no row, and else x.
func constantIf(constant bool, x plan.Expr) plan.Expr {
	if constant {
		if v, err := eval.Constant(x); err == nil && v.Valid {
			return &plan.Const{Value: v, Kind: plan.TypeOf(x).Kind}
		}
	}
	return x
}

// inOneZone applies inZone for their common type to values that are compared or chosen among.
func (b *binder) inOneZone(xs []plan.Expr) {
	hasTimes := func(x plan.Expr) bool { return plan.TypeOf(x).HasTimes() }
	if !b.zone.exists() || !slices.ContainsFunc(xs, hasTimes) {
		return
	}
	common, _, ok := plan.CommonType(xs...)
	for i := 0; i < len(xs) && ok && common.HasTimes(); i++ {
		xs[i] = b.besideTimes(xs[i], common)
	}
}

// besideTimes is inOneZone for one value. A text that it reads gets the common type, so that it is
// not read again.
func (b *binder) besideTimes(x plan.Expr, common sqltype.Type) plan.Expr {
	c, constant := x.(*plan.Const)
	if !constant && !(b.zone.shifts() && common.HasInstants()) {
		return x
	}
	var style function.TimeStyle
	hasNanos := constant && isText(x) && times.HasNanos(c.Value.Str)
	if hasNanos && !b.mayReadNanos() {
		style = b.zone.rules.TimeStyle
	}
	y := b.inZoneWith(x, common, style)
	switch {
	case y == x:
		return x
	case common.IsNested():
		return plan.WithKind(y, common.Kind)
	case common.IsInstant():
		return plan.WithKind(y, sqltype.Instant)
	}
	return y
}

// mayReadNanos reports whether a table of the statement may have timestamps that are finer than
// microseconds. No type says so, and a literal must still find them.
func (b *binder) mayReadNanos() bool {
	for _, t := range b.tables {
		for col, k := range t.Kinds() {
			if k.Of != column.Timestamp {
				continue
			}
			if s := plan.ScaleOf(t, col); s == nil || s.Unit%times.Micro != 0 {
				return true
			}
		}
	}
	return false
}

// timesBeside returns r with its times as they can share their columns with those of other, in a
// set operation.
func (b *binder) timesBeside(r, other *rel) *rel {
	if !b.zone.exists() {
		return r
	}
	out, exprs := r, plan.ColumnsOf(r.node)
	for i, x := range exprs {
		beside := columnOf(other.cols, i)
		common, _, ok := plan.CommonType(x, beside)
		switch textWins := b.zone.rules.CanonicalText; {
		case r.cols[i].null || other.cols[i].null:
		case textWins && isText(beside) && (plan.IsLength(x) || plan.KindOf(x).Shown().IsTime()):
			exprs[i] = b.canonicalText(x)
		case textWins && (isText(x) || isText(beside)):
		case ok:
			exprs[i] = b.besideTimes(x, common)
		}
		if exprs[i] == x {
			continue
		}
		if out == r {
			p := &plan.Project{Input: r.node, Exprs: exprs, Names: plan.NamesOf(r.node)}
			out = &rel{node: p, cols: slices.Clone(r.cols)}
		}
		out.cols[i].t = plan.TypeOf(exprs[i])
	}
	return out
}

// shownValue returns a column of a result as the dialect shows it.
func (b *binder) shownValue(x plan.Expr) plan.Expr {
	if b.Dialect.Rules().CanonicalText {
		return withShortDigits(b.canonicalTime(x))
	}
	if plan.TypeOf(x).IsNested() && plan.TypeOf(x).HasInstants() {
		return b.zone.forJSON(x)
	}
	if s := b.cat.Session(); s != nil && s.EncodesTimes() {
		return x
	}
	return b.zone.withOffsets(x)
}

// withShownValues returns the rows of n with shownValue of each column.
func (b *binder) withShownValues(n plan.Node) plan.Node {
	p, changed := &plan.Project{Input: n, Exprs: plan.ColumnsOf(n), Names: plan.NamesOf(n)}, false
	for i, x := range p.Exprs {
		if b.IsBinary == nil || !b.IsBinary(p.Names[i]) {
			p.Exprs[i] = b.shownValue(x)
		}
		changed = changed || p.Exprs[i] != x
	}
	if !changed {
		return n
	}
	return p
}
