package sql

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// enum returns the enum type with a name of the kind names.Type, with its present labels.
func (b *binder) enum(name string) (sqltype.Type, error) {
	t, err := b.findTable(name)
	if err != nil {
		return stringType, err
	}
	e, _ := catalog.DecodeEnum(t.Traits().View)
	return sqltype.EnumOf(t.Name(), e.Labels), nil
}

// withLabels returns the kind of a stored column with the labels of its enums. A table that is not
// strict may outlive such a type, and then has text.
func (b *binder) withLabels(k sqltype.Kind) (_ sqltype.Kind, err error) {
	k = k.MapEnums(func(name string) sqltype.Type {
		t, failed := b.enum(names.Absolute(name))
		if !errors.Is(failed, ErrNoTable) {
			err = cmp.Or(err, failed)
		}
		return t
	})
	return k, err
}

// withLabelsIn is withLabels for a column of t, which may be a version with outdated names.
func (b *binder) withLabelsIn(t plan.Table, k sqltype.Kind) (sqltype.Kind, error) {
	if session := b.cat.Session(); session != nil && k.HasEnums() {
		if enums := session.VersionEnums(t); enums != nil {
			return k.MapEnums(func(name string) sqltype.Type { return enums[name] }), nil
		}
	}
	return b.withLabels(k)
}

// resolved returns a written type with the stored names and the labels of its enums.
func (b *binder) resolved(t *ast.Type) (sqltype.Type, error) {
	for _, n := range t.Enums {
		if _, err := b.enum(names.Type.Of(n.Name)); errors.Is(err, ErrNoTable) {
			return t.Type, UnknownType(b.Source, syntax.Ref{Name: n.Name, Pos: b.Pos(n.Hi)})
		} else if err != nil {
			return t.Type, b.Wrap(n.Lo, "", err)
		}
	}
	return sqltype.Type{Storage: t.Storage, Kind: t.MapEnums(func(name string) sqltype.Type {
		enum, _ := b.enum(name)
		return enum
	})}, nil
}

// UnknownType returns the error for a type at byte pos of a statement that is neither built in nor
// an enum.
func UnknownType(text string, typ syntax.Ref) error {
	return syntax.NewCodedError(sqlstate.UndefinedObject, text, typ.Pos, "unknown type "+typ.Name, syntax.TypesHint, nil)
}

func isEnum(x plan.Expr) bool { return plan.TypeOf(x).IsEnum() }

// textBesideEnums keeps the literals in quotes among xs from becoming values of an enum beside
// them, under the rule LabelsNeedCasts.
func (b *binder) textBesideEnums(xs []plan.Expr) {
	if !b.Dialect.Rules().LabelsNeedCasts || !slices.ContainsFunc(xs, isEnum) {
		return
	}
	for i, x := range xs {
		if b.isQuoted(x) {
			xs[i] = plan.InDomain(x, stringType.In(sqltype.Varchar).Kind)
		}
	}
}

// warnOfTextOrder warns if xs are to be ordered, and textBesideEnums will make text of them.
func (b *binder) warnOfTextOrder(xs []plan.Expr) {
	if !b.Dialect.Rules().LabelsNeedCasts || !slices.ContainsFunc(xs, isEnum) {
		return
	}
	for _, x := range xs {
		if b.isQuoted(x) {
			name := names.Show(plan.TypeOf(xs[slices.IndexFunc(xs, isEnum)]).EnumName())
			b.warn(fmt.Sprintf("an enum is compared with %s as text; %[1]s::%s has the order of the labels", x, name))
		}
	}
}

// inOrderOfLabels returns x, the result of g, with sorted keys if it is the HISTOGRAM of an enum.
func (b *binder) inOrderOfLabels(g plan.Agg, x plan.Expr, tok int, sc *scope) (plan.Expr, error) {
	if g.Func != aggregate.Histogram || !isEnum(g.Args[0]) {
		return x, nil
	}
	call := &ast.Call{Span: ast.Span{Lo: tok, Hi: tok}, Name: g.Func.Name}
	return b.formula("MAP_FROM_ENTRIES(LIST_SORT(MAP_ENTRIES(a)))", call, sc, x)
}

// withLabelLiterals returns a side of a set operation, whose literals have the enum types of the
// other side if they are labels of these.
func withLabelLiterals(side, other *rel) *rel {
	out := side
	for i, c := range other.cols[:min(len(other.cols), len(side.cols))] {
		if c.t.IsEnum() && isLiteralColumn(side.node, i) {
			common := plan.CommonDomain(columnOf(other.cols, i), side.node.(*plan.Project).Exprs[i])
			out = out.withColumn(i, plan.InDomain(columnOf(side.cols, i), common))
		}
	}
	return out
}
