package sql

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// This file makes the parts of lists, structs and maps follow the rules that the dialect DuckDB has
// for scalars.

// inCommonParts converts the numbers within the nested values among xs to their common types, under
// the rule SizedDecimals.
func (b *binder) inCommonParts(xs []plan.Expr) {
	first := slices.IndexFunc(xs, func(x plan.Expr) bool { return plan.KindOf(x).IsNested() })
	if first < 0 || !b.Dialect.Rules().SizedDecimals {
		return
	}
	common, differ := plan.TypeOf(xs[first]).AsNumber(), false
	for _, x := range xs[first+1:] {
		if t := plan.TypeOf(x).AsNumber(); t != common {
			common, differ = common.ZipParts(t, b.commonPart), true
		}
	}
	for i := 0; i < len(xs) && differ; i++ {
		x := b.asDeclared(xs[i])
		to := plan.TypeOf(x).ZipParts(common, func(own, all sqltype.Type) sqltype.Type {
			if isNumberType(own) && all.Storage == column.Float {
				return all
			}
			return own
		})
		if to.IsNested() && !to.Is(plan.TypeOf(x)) {
			xs[i], _ = plan.ConvertNested(x, to) // scalars always convert
		}
	}
}

func isNumberType(t sqltype.Type) bool { return t.Storage == column.Int || t.Storage == column.Float }

// commonPart returns the type that two parts are converted to. For numbers it is that of a CASE.
func (b *binder) commonPart(first, second sqltype.Type) sqltype.Type {
	if first.IsUnknown() {
		return second
	} else if !isNumberType(first) || !isNumberType(second) {
		return first
	}
	xs := []plan.Expr{plan.NewColumn(0, "", first), plan.NewColumn(1, "", second)}
	b.sizeDecimals(xs)
	b.asFloat32s(xs)
	t, _, _ := plan.CommonType(xs...)
	return t
}

// commonElements is inCommonParts for the arguments of a function that joins lists.
func commonElements(b *binder, _ int, args []plan.Expr) ([]plan.Expr, error) {
	b.inCommonParts(args)
	return args, nil
}

// addedElement is commonElements for a list and the element at an index.
func addedElement(at int) adjustArguments {
	return func(b *binder, _ int, args []plan.Expr) ([]plan.Expr, error) {
		if len(args) != 2 {
			return args, nil
		}
		single, err := plan.ListLiteral(args[at : at+1])
		if err != nil {
			return nil, err
		}
		lists := []plan.Expr{args[1-at], single}
		b.inCommonParts(lists)
		args[1-at] = lists[0]
		if lists[1] != single {
			args[at] = newPath(lists[1], jsontext.Step{Array: true}, plan.TypeOf(lists[1]).Elem())
		}
		return args, nil
	}
}

// partsAsText returns the nested value x with the canonicalText of the parts that are texts in the
// type to.
func (b *binder) partsAsText(x plan.Expr, to sqltype.Type) plan.Expr {
	from := plan.TypeOf(x)
	texts := from.ZipParts(to, func(own, other sqltype.Type) sqltype.Type {
		if other.Is(stringType) && hasOwnText(own) {
			return stringType
		}
		return own
	})
	if texts.Is(from) {
		return x
	}
	return plan.TypedCall(function.PartsAsText, texts, b.zone.written(x), plan.TypeArg(from), plan.TypeArg(texts))
}

// besideTextParts applies partsAsText to values that are compared or united, under the rule
// CanonicalText. The answer then does not depend on how a source spells a number or a time.
func (b *binder) besideTextParts(xs []plan.Expr) {
	if !b.Dialect.Rules().CanonicalText {
		return
	}
	seen := map[sqltype.Type]bool{}
	for _, other := range xs {
		t := plan.TypeOf(other)
		if !t.IsNested() || seen[t] {
			continue
		}
		seen[t] = true
		for i, x := range xs {
			if to := withTextParts(plan.TypeOf(x), t); !to.Is(plan.TypeOf(x)) {
				xs[i], _ = plan.ConvertNested(b.partsAsText(x, to), to) // scalars always convert
			}
		}
	}
}

// withTextParts returns t with text for its scalars where the nested type o has plain text.
func withTextParts(t, o sqltype.Type) sqltype.Type {
	return t.ZipParts(o, func(own, other sqltype.Type) sqltype.Type {
		if other.Is(stringType) && !own.IsNested() && !own.IsEnum() {
			return stringType
		}
		return own
	})
}

// hasOwnText reports whether canonicalText of a part may differ from its text in JSON.
func hasOwnText(t sqltype.Type) bool { return t.Depth() > 0 || t.HasTimes() || hasOwnJSON(t) }

// hasOwnJSON reports whether the rule CompactJSON has its own spelling for t or a part of it.
func hasOwnJSON(t sqltype.Type) bool {
	return t.HasScalar(func(part sqltype.Type) bool { return part.Storage == column.Float || part.Sub == sqltype.Blob })
}

// forJSON returns x with the spellings that its parts have in the JSON of the dialect. A list stays
// one, and a scalar may become JSON.
func (b *binder) forJSON(x plan.Expr) plan.Expr {
	x = b.zone.forJSON(x)
	t, to := plan.TypeOf(x), sqltype.AnyJSON
	switch {
	case b.Dialect.Rules().TextsOfServer:
		return b.serverJSON(x)
	case !b.Dialect.Rules().CompactJSON || plan.IsAlwaysNull(x) || !hasOwnJSON(t):
		return x
	case t.IsList():
		to = sqltype.ListOf(to)
	case !t.IsNested():
		x, _ = plan.NewCall("NULLIF", plan.ToJSON(x), stringConst("null"))
	}
	return plan.TypedCall(function.CanonicalJSON, to, x, plan.TypeArg(t))
}
