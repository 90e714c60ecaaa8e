package lower

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// A list, a struct or a map has all digits of a wide number in its text, as a number of JSON. So a
// wide number enters it as a part of the type JSON, and leaves it as a STRING.

var textType = sqltype.Type{Storage: column.String}

// asPart returns the text that n, a value of the type t, has within a nested value.
func (n number) asPart(t sqltype.Type) plan.Expr {
	scale := int64(function.AsFloat)
	if n.storage == column.Int || plan.IsLongWhole(t) {
		scale = 0
	}
	return n.widened().as(function.WideText, plan.IntConst(scale))
}

// asJSON is asPart with null for NULL.
func (n number) asJSON(t sqltype.Type) plan.Expr {
	return plan.Operator("COALESCE", n.asPart(t), plan.TextConst("null"))
}

// needsDigits reports whether n, a value of the type t, must enter a nested value by asPart.
func (n number) needsDigits(t sqltype.Type) bool {
	return t.IsWide() && n.mayBeLong() || plan.IsLongWhole(t)
}

// ofDigits returns the numbers of the type t whose digits are in the STRING x.
func ofDigits(x plan.Expr, t sqltype.Type) number {
	n := plain(plan.NewColumn(0, "", t)).with(plan.MustCall(function.WideOfText, x), 0)
	if t.Storage == column.Float {
		n.asFloat = &plan.Cast{X: x, To: column.Float}
	}
	return n
}

// staysShort reports whether e is short, if it gets its children in their storage types.
func staysShort(e plan.Expr, kids []number) bool {
	if c, ok := e.(*plan.Call); e.Type() != column.String || ok && c.Func.CastsNested() {
		return false
	}
	return !slices.ContainsFunc(kids, func(n number) bool {
		_, constant := n.x.(*plan.Const)
		mayBeNested := n.storage == column.String && (!constant || kindOf(n.x).IsNested())
		return mayBeNested && !n.short
	})
}

// ofScannedParts returns n, the nested column i of a scan, with what its leaves tell of its parts.
func (n number) ofScannedParts(s *plan.Scan, i int) number {
	k, leaves := kindOf(n.x), plan.LeavesOf(s.Table)
	magnitude := slices.Index(leaves, shapes.MagnitudeLeaf(s.Cols[i]))
	if magnitude < 0 || shapes.HasNumberKeys(k) {
		n.short = hasShortLeaves(s, s.Cols[i], k)
		return n
	}
	n.short, n.partBound = true, once(func() float64 { return math.Pow(10, s.LargestIn(magnitude)) })
	lengths := shapes.Leaf{Col: s.Cols[i], Path: "$", Type: sqltype.Type{Storage: column.Int}, Length: true}
	if at := slices.Index(leaves, lengths); at >= 0 {
		n.lengthBound = once(func() float64 { return min(s.LargestIn(at), math.MaxInt32) })
	}
	return n
}

// partOf returns n, a value of the type t, with what is known of the parts of a nested value.
func (n number) partOf(whole number, t sqltype.Type) number {
	n.short, n.partBound = whole.short, whole.partBound
	if t.IsWide() || t.Of == column.Decimal {
		n.bound = whole.partBound
	}
	return n
}

// hasShortLeaves reports whether a table has a leaf of FLOATs with all digits for each wide part of
// a column.
func hasShortLeaves(s *plan.Scan, col int, k sqltype.Kind) bool {
	var covers func(path string, k sqltype.Kind) bool
	covers = func(path string, k sqltype.Kind) bool {
		switch {
		case !k.HasWideParts():
			return true
		case k.AnyScale: // the leaf may have rounded the number
			return false
		case k.IsList():
			return covers(path+shapes.Elements, k.Elem().Kind)
		case k.IsStruct():
			return !slices.ContainsFunc(k.Members(), func(m sqltype.Member) bool {
				return !covers(path+jsontext.Path{{Key: m.Name}}.String()[1:], m.Type.Kind)
			})
		}
		leaf := slices.IndexFunc(plan.LeavesOf(s.Table), func(l shapes.Leaf) bool {
			isShort := l.Type.Storage != column.String || l.Type.Elem().Storage != column.String
			usable := isShort && !l.Unused && !l.Length
			return usable && l.Col == col && l.Path == path
		})
		return leaf >= 0 && hasAllDigits(s, leaf, k)
	}
	return k.IsNested() && k.HasWideParts() && covers("$", k)
}

// hasAllDigits reports whether a leaf has the exact numbers of a wide part of the kind k. Files
// have no other leaves. But a table stores the nearest FLOAT there, and the digits in the column.
func hasAllDigits(s *plan.Scan, leaf int, k sqltype.Kind) bool {
	if t := s.Table.Traits(); t.ReadsFile || t.Sample || k.IsHuge() {
		return true
	}
	return s.LargestIn(leaf)*math.Pow10(int(k.Scale)) < function.MaxUnits
}

// typeAt returns the type in an argument of a call.
func typeAt(e *plan.Call, arg int) sqltype.Type {
	t, _ := sqltype.DecodeType(e.Args[arg].(*plan.Const).Value.Str)
	return t
}

// nested returns a call that has a lambda, or that puts wide numbers into a nested value or takes
// them out.
func (s rowScope) nested(e *plan.Call, args []number) (_ number, ok bool) {
	switch f, t := e.Func, plan.TypeOf(e); {
	case f == function.Let:
		return s.let(e, args), true
	case e.Body != nil:
		return s.lambda(e, args), true
	case f == function.Path || f == function.Element:
		if t.IsWide() && !args[0].short {
			return ofDigits(partAsText(f, args[0].x, args[1].narrowed()), t), true
		}
		if args[0].partBound != nil {
			n := s.onNarrow(e, args, number.narrowed).partOf(args[0], t)
			if t.Storage == column.Int && kindOf(e.Args[0]).IsStruct() {
				n.bound = n.partBound
			}
			return n, true
		}
	case f == function.MakeList || f == function.MakeStruct:
		isWhole := func(x plan.Expr) bool { return plan.IsLongWhole(plan.TypeOf(x)) }
		if slices.ContainsFunc(args, number.mayBeLong) || slices.ContainsFunc(e.Args, isWhole) {
			return literal(e, args[1:]), true
		}
		if f == function.MakeList && t.Elem().Storage == column.Int {
			n := s.onNarrow(e, args, number.narrowed)
			n.partBound, n.lengthBound = largest(args[1:]), func() float64 { return float64(len(args)) }
			return n, true
		}
	case f == function.BuiltIn("TO_JSON") && args[0].needsDigits(plan.TypeOf(e.Args[0])):
		return plain(args[0].asJSON(plan.TypeOf(e.Args[0]))), true
	}
	return number{}, false
}

// partAsText returns the text of the part of x that f, function.Path or function.Element, finds.
func partAsText(f *function.Func, x, at plan.Expr) plan.Expr {
	return plan.TypedCall(f, textType, x, at, plan.TypeArg(textType))
}

// literal returns the list or struct e of some parts.
func literal(e *plan.Call, parts []number) number {
	t := typeAt(e, 0)
	members, asDigits := t.Members(), t.Elem().IsWide()
	xs := make([]plan.Expr, len(parts))
	for i, x := range parts {
		switch {
		case asDigits:
			xs[i] = x.asPart(t.Elem())
		case members != nil && x.needsDigits(members[i].Type):
			xs[i], members[i].Type = x.asPart(members[i].Type), sqltype.AnyJSON
		default:
			xs[i] = x.narrowed()
		}
	}
	if members != nil {
		t = sqltype.StructOf(members...)
	} else if asDigits {
		t = sqltype.ListOf(sqltype.AnyJSON)
	}
	return plain(rebuilt(e, slices.Insert(xs, 0, plan.TypeArg(t))...))
}

// collecting returns g with all digits, if it puts wide numbers into a list or a map.
func collecting(g plan.Agg, args []number) (_ plan.Agg, ok bool) {
	at := 0
	if g.Func == aggregate.Collect {
		at = 1
	}
	if len(args) == 0 || !args[at].needsDigits(plan.TypeOf(g.Args[at])) {
		return g, false
	}
	t := plan.TypeOf(g.Args[at])
	g.Args = arguments(g, args)
	switch x := args[at]; g.Func {
	case aggregate.Collect:
		g.Func, g.Args[1] = aggregate.CollectJSON, x.asJSON(t)
	case aggregate.MinN, aggregate.MaxN:
		g.Args[0], g.Args[3] = x.asPart(t), &plan.Const{Value: column.BoolValue(true)}
	case aggregate.Histogram:
		g.Func, g.Args[0] = aggregate.WideHistogram, x.key()
		if x.storage == column.Int || plan.IsLongWhole(t) {
			g.Func = aggregate.HugeHistogram
		}
	default:
		return g, false
	}
	return g, true
}

// unnest reads the wide parts of the elements as their digits.
func (w *widener) unnest(n *plan.FlatMap, in relation) relation {
	lists, count := number{short: true}, 0
	f := withInputs(plan.MapExprs(n, func(e plan.Expr) plan.Expr {
		list := w.over(in.cols).number(e)
		lists.short, lists.partBound, count = lists.short && list.short, list.partBound, count+1
		return list.x
	}), in).(*plan.FlatMap)
	if count > 1 {
		lists.partBound = nil
	}
	cols := append(in.columns(), unknownColumns(n)[len(in.cols):]...)
	for i, p := range n.Parts {
		at := len(in.cols) + i
		cols[at] = cols[at].partOf(lists, p.Type)
		if p.Type.IsWide() && !lists.short {
			f = new(*f)
			f.Parts = slices.Clone(f.Parts)
			f.Parts[i].Type = textType
			cols[at] = ofDigits(plan.NewColumn(at, p.Name, textType), p.Type)
		}
	}
	return computed(f, cols, plan.NamesOf(n))
}
