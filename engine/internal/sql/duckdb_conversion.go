package sql

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// This file has the rules NestedLiterals, WholeIntervals and FiniteResults.

// unless returns x, which fails with a message where the condition is true.
func unless(cond plan.Expr, message string, x plan.Expr) plan.Expr {
	return plan.OnlyWhere(&plan.Not{X: plan.TypedCall(function.Refuse, boolType, cond, stringConst(message))}, x)
}

// nestedLiterals gives the literals in quotes among xs the type of a list, struct or map among
// them, under the rule of that name. Rows get the names of a struct. Errors refer to token at.
func (b *binder) nestedLiterals(at int, xs []plan.Expr) (err error) {
	nested := slices.IndexFunc(xs, func(x plan.Expr) bool { return plan.KindOf(x).IsNested() && !plan.TypeOf(x).IsAnyJSON() })
	named := slices.IndexFunc(xs, func(x plan.Expr) bool { return plan.KindOf(x).IsNested() && !isRow(plan.TypeOf(x)) && !hasRows(x) })
	for i := 0; i < len(xs) && nested >= 0 && err == nil && b.Dialect.Rules().NestedLiterals; i++ {
		if b.isQuoted(xs[i]) {
			text, t := xs[i], plan.TypeOf(xs[nested])
			if xs[i], err = b.castParts(readBareText(text, t), t, assignmentCast); err == nil { // no range limits it
				xs[i] = plan.InDomain(b.orFailure(xs[i], text, t, explicitCast), t.Kind)
			}
		} else if named >= 0 && (isRow(plan.TypeOf(xs[i])) || hasRows(xs[i])) {
			xs[i], err = plan.ConvertNested(xs[i], withNamesOf(plan.TypeOf(xs[i]), plan.TypeOf(xs[named])))
		}
	}
	return b.at(at, err)
}

// withMemberNames returns r, an operand of a UNION, with the names of the other one's structs for
// its rows.
func (b *binder) withMemberNames(r, other *rel) *rel {
	for i, c := range r.cols {
		if !c.t.IsNested() {
			continue
		}
		own := plan.Expr(columnOf(r.cols, i))
		xs := []plan.Expr{own, columnOf(other.cols, i)}
		if b.nestedLiterals(b.Lo, xs) == nil && xs[0] != own {
			r = r.withColumn(i, xs[0])
		}
	}
	return r
}

// hasRows reports whether x is a list of structs without names, whose members count by position.
func hasRows(x plan.Expr) bool {
	t := plan.TypeOf(x)
	for t.IsList() {
		t = t.Elem()
	}
	return isList(x) && isRow(t)
}

// isRow reports whether t is a struct without names.
func isRow(t sqltype.Type) bool {
	return len(t.Members()) > 0 && t.Members()[0].Name == sqltype.RowMember(0)
}

// canonicalTime returns a date, a time or an interval in its usual form, without zeros at the end
// of its fraction. It returns any other x as it is.
func (b *binder) canonicalTime(x plan.Expr) plan.Expr {
	switch t := plan.TypeOf(x); {
	case t.IsNested():
		return b.zone.withOffsets(x)
	case t.Of == column.Interval:
		return plan.TypedCall(function.ToInterval, t, x)
	}
	return b.zone.written(x)
}

// asArgument returns x for a function of texts, which under the rule canonicalText sees no other
// spellings of times.
func (b *binder) asArgument(x plan.Expr) plan.Expr {
	if !b.Dialect.Rules().CanonicalText {
		return x
	}
	return b.timeAsText(x)
}

// timeAsText is canonicalTime for a value that is used as text. DuckDB reads some formats in files
// as text, so they stay, but a declared time has the usual form however it was written.
func (b *binder) timeAsText(x plan.Expr) plan.Expr {
	if b.zone.exists() && isDeclaredTime(x) {
		return plan.WriteTimes(x, b.zone.name, b.zone.rules.TimeStyle&^function.KeepUnusual)
	}
	return b.canonicalTime(x)
}

// isDeclaredTime reports whether x is a date or a time of day or both, and takes these only from
// strict tables.
func isDeclaredTime(x plan.Expr) bool {
	if of := plan.KindOf(x).Of; !of.IsTime() && of != column.Time {
		return false
	}
	var inputs []plan.Expr
	switch x := x.(type) {
	case *plan.Column:
		return x.IsDeclared
	case *aggRef:
		inputs = x.agg.Args
	case *windowRef:
		inputs = x.agg.Args
	case *plan.Subquery: // its children are not its values
	default:
		inputs = plan.Children(x)
	}
	found := false
	for _, in := range inputs {
		if plan.IsConst(in) || plan.KindOf(in).Of != plan.KindOf(x).Of {
			continue
		}
		if found = isDeclaredTime(in); !found {
			break
		}
	}
	return found
}

// unitCount returns the n of INTERVAL n unit. Under the rule WholeIntervals, only seconds and
// milliseconds have a fraction.
func (b *binder) unitCount(n plan.Expr, unit string) plan.Expr {
	if !b.Dialect.Rules().WholeIntervals || syntax.KeywordIn(unit, "second", "seconds", "millisecond", "milliseconds") {
		return n
	}
	if s, _ := b.quoted(n); syntax.PlainNumber().MatchString(s) {
		n = plan.Convert(n, column.Float)
	}
	if n.Type() != column.Float {
		return n
	}
	whole, _ := plan.Apply(function.BuiltIn("TRUNCATE"), n)
	return plan.Convert(whole, column.Int)
}

// withNamesOf returns t with names for its rows, where other has a struct of as many members.
func withNamesOf(t, other sqltype.Type) sqltype.Type {
	if t.IsList() && other.IsList() {
		return sqltype.ListOf(withNamesOf(t.Elem(), other.Elem()))
	}
	members, named := t.Members(), other.Members()
	if !isRow(t) || len(members) != len(named) {
		return t
	}
	for i, m := range named {
		members[i] = sqltype.Member{Name: m.Name, Type: withNamesOf(members[i].Type, m.Type)}
	}
	return sqltype.StructOf(members...)
}

// withFiniteFloats returns the rows of n, which fail for a FLOAT that is near the greatest one.
// That stands for infinity, so such a result was computed from it.
func withFiniteFloats(n plan.Node) plan.Node {
	p := &plan.Project{Input: n, Exprs: plan.ColumnsOf(n), Names: plan.NamesOf(n)}
	for i, x := range p.Exprs {
		if plan.TypeOf(x).Is(floatType) || isFloat32(x) {
			size, _ := plan.NewCall("ABS", x)
			huge, _ := plan.NewCall(">", size, &plan.Const{Value: column.FloatValue(1e290)})
			p.Exprs[i] = unless(huge, "a result is infinite, which a FLOAT cannot be", x)
		}
	}
	return p
}

// isInfinite reports whether x is a constant infinity under the rule FiniteResults.
func (b *binder) isInfinite(x plan.Expr) bool {
	applies := b.infinite && b.Dialect.Rules().FiniteResults
	if !applies || x.Type() != column.Float || !isConstant(x) {
		return false
	}
	v, err := eval.Constant(x)
	return err == nil && math.Abs(v.Float) == math.MaxFloat64
}
