package plan

import (
	"fmt"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// Operators compare strings by their bytes. Where a string has a kind, the functions in this file
// put its collation key into the plan. So a rule can never carry a condition from one collation to
// another.

// Apply is NewCallOf for what a user has written: it respects the kinds of args, and gives the
// result its own.
func Apply(f *function.Func, args ...Expr) (Expr, error) {
	if !slices.ContainsFunc(args, func(x Expr) bool { return SubtypeOf(x) != sqltype.NoSubtype || IsGoTime(x) }) {
		return applyToKinds(f, args)
	}
	if x := applyToSubtypes(f, args); x != nil {
		return x, nil
	}
	x, err := applyToKinds(f, args)
	if err != nil {
		return x, err
	}
	return withSubtype(x, f, args), nil
}

// applyToKinds is Apply without regard to subtypes.
func applyToKinds(f *function.Func, args []Expr) (Expr, error) {
	if x := applyToLengths(f, args); x != nil {
		return x, nil
	}
	if x := ApplyDecimal(f, args); x != nil {
		return x, nil
	}
	var err error
	switch {
	case f.IsUser():
	case f.IsComparison() && len(args) == 2:
		if args, err = Keys(f.Orders, args...); err != nil {
			return nil, err
		}
		return NewCallOf(f, args...)
	case f.List.OnlySQL:
		return nil, fmt.Errorf("%s works only in SQL", f.Name)
	case f.Class == "json":
		return applyJSON(f, args)
	case f.HasShape():
		c := &listCall{f: f, args: args}
		return c.result(c.typed(f.Shape, args...))
	case f.Class == function.ClassList:
		return applyList(f, args)
	case f.Class == "conditional":
		return applyConditional(f, args)
	case f.TakesTimes():
		return applyToTimes(f, args)
	}
	x, err := applyToNumbers(f, args)
	if c, ok := x.(*Call); ok && c.Type() == column.String {
		c.Kind.Of, _ = f.KindOf(KnownOf(c.Args))
	}
	return x, err
}

// ApplyNamed is Apply for the function with a name.
func ApplyNamed(name string, args ...Expr) (Expr, error) {
	if f, ok := function.Lookup(name); ok {
		return Apply(f, args...)
	}
	return NewCall(name, args...) // NewCall makes the error
}

// applyConditional is Apply for a function that returns one of its arguments.
func applyConditional(f *function.Func, args []Expr) (Expr, error) {
	args = slices.Clone(args)
	values := args[min(f.Conditions, len(args)):]
	domain := CommonDomain(values...)
	copy(values, unified(values))
	if !slices.ContainsFunc(values, func(x Expr) bool { return x.Type() != column.String }) {
		copy(values, ConvertAll(values, column.String))
	}
	kind := CommonKind(values...)
	if f.Name == "NULLIF" && len(args) == 2 && kind.Of != column.NoKind {
		equal, err := ApplyNamed("=", args...)
		return &Case{Whens: []When{{equal, &Const{Value: column.Null(column.String)}}}, Else: args[0], T: column.String}, err
	}
	var kinds []sqltype.Kind
	var err error
	if f.Orders {
		if kinds, err = comparisonKinds(true, values); err != nil {
			return nil, err
		}
	}
	for i, k := range kinds {
		values[i] = wrap(function.Sortable, skipping(function.SkipUnplaced, values[i], k.Of.IsTime()), k)
	}
	x, err := NewCallOf(f, args...)
	if err != nil {
		return nil, err
	}
	if kinds != nil {
		x = MustCall(function.Original, x)
	}
	return WithKind(x, kind.InDomainOf(domain)), nil
}

// unified returns es in one type if some have a kind, so that numeric strings mix with numbers.
func unified(es []Expr) []Expr {
	t, _, ok := Unify(es...)
	hasEnum := t == column.String && slices.ContainsFunc(es, func(e Expr) bool { return DeclaredKind(e).IsEnum() })
	if !ok || CommonKind(es...).Of == column.NoKind && !hasEnum {
		return es
	}
	es = slices.Clone(es)
	if t == column.Float {
		asDecimals(es, func(sqltype.Kind) bool { return true })
	}
	for i := range es {
		es[i] = Convert(es[i], t)
	}
	return es
}

// asNumbers returns args with numbers in place of numeric strings, where f takes numbers.
func asNumbers(f *function.Func, args []Expr) []Expr {
	if !slices.ContainsFunc(args, func(x Expr) bool { k := KindOf(x); return k.Of.IsNumber() || k.Days || k.IsUnknown() }) {
		return args
	}
	if f.Name == "TO_JSON" && !f.IsUser() && KindOf(args[0]).Of.IsNumber() { // JSON output does the same
		return args
	}
	numbers := make([]Expr, len(args))
	for i, x := range args {
		numbers[i] = AsNumber(x)
	}
	x, err := NewCallOf(f, numbers...)
	if i := slices.IndexFunc(args, func(x Expr) bool { return KindOf(x).Days }); err != nil && i >= 0 && !f.TakesTimes() {
		numbers[i] = Convert(args[i], column.Int) // whole days
		x, err = NewCallOf(f, numbers...)
	}
	if err != nil {
		return args
	}
	for i, taken := range x.(*Call).Args {
		if taken.Type() == column.String {
			numbers[i] = args[i]
		}
	}
	return numbers
}

// AsNumber returns the number that a numeric string stands for, and any other e as it is. A part of
// a nested value that has only been null counts as a number.
func AsNumber(e Expr) Expr {
	if k := KindOf(e); k.Of.IsNumber() || k.Days || k.IsUnknown() {
		return Convert(e, k.NumberType())
	}
	return e
}

// InISO returns the arguments of a date function so that they need no order of day and month.
func InISO(args []Expr) []Expr {
	all := CommonKind(args...)
	args = slices.Clone(args)
	for i, x := range args {
		k := KindOf(x).Beside(all)
		if c, ok := x.(*Const); ok {
			orders := times.OrdersOf(c.Value.Str)
			if _, isTime := k.Time(c.Value.Str); !isTime {
				k.Order = orders
			}
		}
		if x.Type() == column.String && k.Order.Known() {
			args[i] = WithKind(wrap(function.ISO, x, k), sqltype.Kind{Of: k.Of}.WithZoneOf(DeclaredKind(x)))
		}
	}
	return args
}

// Keys returns the collation keys to compare in place of es. ordered says that their order counts,
// and not only their equality.
func Keys(ordered bool, es ...Expr) ([]Expr, error) {
	written := es
	es = unified(AsDates(withUsualUUIDs(es)...))
	kinds, err := comparisonKinds(ordered, es)
	if !ordered && len(kinds) > 0 && kinds[0].Of.IsNumber() {
		kinds = equalityKinds(kinds, written)
	}
	for i, k := range kinds {
		es[i] = key(skipping(function.SkipUnplaced, es[i], ordered && k.Of.IsTime()), k)
	}
	return es, err
}

// OrderHint is the advice for dates whose order of day and month is not known.
const OrderHint = "LOAD … WITH (dates = 'dmy'), 'mdy' or 'ymd' says which, and read_csv takes the same option"

// Unclear returns the cause why e, whose kind is unclear, is no time.
func Unclear(e Expr) string {
	if KindOf(e).Order&times.ShortYears != 0 {
		return fmt.Sprintf("%s does not show which of day, month and year comes first in 01/02/24", e)
	}
	return fmt.Sprintf("%s does not show whether 01/02/2024 is 1 February or January 2", e)
}

// comparisonKinds returns the kind in which each of es is read next to the others, or nil if they
// are compared as they are.
func comparisonKinds(ordered bool, es []Expr) ([]sqltype.Kind, error) {
	if err := checkIntervals(ordered, es); err != nil {
		return nil, err
	}
	all := CommonKind(es...)
	switch {
	case slices.ContainsFunc(es, func(e Expr) bool { return e.Type() != column.String }):
		return nil, nil
	case all.Of == column.NoKind && ordered:
		return enumKinds(es)
	case all.Of == column.NoKind:
		return nil, nil
	case all.IsNested():
		return nestedKinds(all, es)
	}
	kinds := make([]sqltype.Kind, len(es))
	var unclear, time Expr
	for i, e := range es {
		kinds[i] = KindOf(e).Beside(all)
		k := &kinds[i]
		if own := KindOf(e); own.Unclear() && k.Unclear() {
			unclear = e
		} else if own.Of.IsTime() {
			time = e
		}
		c, ok := e.(*Const)
		if !ok || !k.Of.IsTime() {
			continue
		}
		if _, ok := times.Parse(c.Value.Str, 0); ok {
			time = e
		} else if k.Order == 0 {
			var err error
			if k.Order, err = orderOf(c.Value.Str); ordered && err != nil {
				return nil, err
			}
		} else {
			o := times.OrdersOf(c.Value.Str)
			if k.Order.Known() {
				k.Order |= o & times.ShortYears
			}
		}
	}
	switch {
	case unclear == nil:
		return kinds, nil
	case time == nil:
		return nil, nil
	}
	return nil, fmt.Errorf("%s, so it cannot be compared with %s; %s", Unclear(unclear), time, OrderHint)
}

// orderOf returns the order of day and month that a string shows by itself.
func orderOf(s string) (times.Order, error) {
	o := times.OrdersOf(s)
	if !o.Unclear() {
		return o, nil
	} else if o&times.ShortYears != 0 {
		return 0, sqlstate.Errorf(sqlstate.InvalidDatetimeFormat, "'%s' can be several dates; write the year first, with four digits", s)
	}
	a, _ := times.Parse(s, times.DayFirst)
	b, _ := times.Parse(s, times.MonthFirst)
	if a == b {
		return times.DayFirst, nil
	}
	return 0, sqlstate.Errorf(sqlstate.InvalidDatetimeFormat, "'%s' can be %s or %s; write the year first",
		s, times.Date.Append(nil, a), times.Date.Append(nil, b))
}

func key(e Expr, k sqltype.Kind) Expr {
	c, ok := e.(*Const)
	switch {
	case !ok:
		return wrap(function.Key, e, k)
	case !c.Value.Valid:
		return &Const{Value: c.Value}
	}
	return &Const{Value: column.StringValue(string(k.AppendKey(nil, c.Value.Str))), Shown: c.String()}
}

// KeyOf returns the collation key by which the values of e are grouped. See also OrderKeyOf.
func KeyOf(e Expr) Expr {
	if !needsKey(e) {
		return e
	}
	return ownKey(e, KindOf(e))
}

// ownKey returns the key that tells the values of one column apart, also codes with the same
// number.
func ownKey(e Expr, k sqltype.Kind) Expr {
	if k.IsCode() {
		return wrap(function.Sortable, e, k)
	}
	k.Units = k.Of == column.Amount
	return key(e, k)
}

// needsKey reports whether the strings of e may have another order or equality than its values.
func needsKey(e Expr) bool {
	if KindOf(e).Shown() == column.NoKind {
		return false
	}
	c, ok := e.(*Call)
	if !ok {
		return true
	}
	_, oneForm := c.Func.KindOf(KnownOf(c.Args))
	return !oneForm
}

// Grouped returns a plan with the columns of a that respects the kinds of its keys and arguments. A
// group shows the smallest string of its rows.
func Grouped(a *Aggregate) Node {
	hasKeys := slices.ContainsFunc(Exprs(a), needsKey) || slices.ContainsFunc(a.Aggs, Agg.ordersEnums)
	if !hasKeys && !slices.ContainsFunc(a.Aggs, AddsAmounts) {
		return a
	}
	if n := groupedByMembers(a); n != nil {
		return n
	}
	g := &Aggregate{Input: a.Input, Keys: slices.Clone(a.Keys), Aggs: slices.Clone(a.Aggs), Names: slices.Clone(a.Names)}
	p := &Project{Input: g, Exprs: ColumnsOf(a), Names: a.Names}
	written := func(col, from int) {
		p.Exprs[col] = WithKind(MustCall(function.Original, &Column{Index: from, Name: a.Names[col], T: column.String}), DeclaredKind(p.Exprs[col]))
	}
	for i, agg := range a.Aggs {
		var sortable bool
		if g.Aggs[i], sortable = keyed(countedByMembers(agg)); sortable {
			written(len(a.Keys)+i, len(a.Keys)+i)
		} else if x := addedAmounts(agg); x != nil {
			p.Exprs[len(a.Keys)+i] = withOneUnit(g, p.Exprs[len(a.Keys)+i], x)
		}
	}
	for i, x := range a.Keys {
		if !needsKey(x) || KindOf(x).IsCode() {
			continue
		}
		shown := wrap(function.Sortable, x, KindOf(x))
		if KindOf(x).IsNested() { // the long key need not be made twice
			shown, p.Exprs[i] = WithKind(x, sqltype.Kind{}), NewColumn(len(g.Names), a.Names[i], TypeOf(x))
		} else {
			written(i, len(g.Names))
		}
		g.Keys[i], g.Names = KeyOf(x), append(g.Names, a.Names[i])
		g.Aggs = append(g.Aggs, Agg{Func: aggregate.Min, Args: []Expr{shown}, T: column.String})
	}
	return p
}

// keyed returns a with keys for the arguments that it compares. sortable means that its result is
// then one of function.Sortable.
func keyed(a Agg) (_ Agg, sortable bool) {
	a.Args = slices.Clone(a.Args)
	for j, x := range a.Args {
		switch f, k := a.Func, KindOf(x); {
		case a.ordersEnum(j) && j == 1:
			a.Args[j] = OrderKeyOf(x)
		case a.ordersEnum(j):
			a.Args[j], sortable = wrap(function.Sortable, x, DeclaredKind(x)), true
		case !needsKey(x), k.IsCode() && !f.Picks():
		case f.Counts && !f.User:
			a.Args[j] = skipping(function.SkipMissing, x, k.Of.IsTime())
			if a.Distinct || f != aggregate.Count {
				a.Args[j] = ownKey(a.Args[j], k)
			}
		case f.Picks() && j == 1:
			a.Args[j] = ownKey(skipping(function.SkipUnplaced, x, k.Of.IsTime() && !f.WindowOnly()), k)
		case f.Picks() && !f.Ordered:
			a.Args[j], sortable = wrap(function.Sortable, skipping(function.SkipUnplaced, x, k.Of.IsTime() && f.Extreme != 0), k), true
		}
	}
	return a, sortable
}

// PresentTime returns the time x, or NULL for the placeholders that COUNT skips.
func PresentTime(x Expr) Expr { return Try(skipping(function.SkipMissing, x, true), x) }

// DistinctRows returns n without repeated rows.
func DistinctRows(n Node) Node {
	return Grouped(&Aggregate{Input: n, Keys: ColumnsOf(n), Names: NamesOf(n)})
}

func wrap(f *function.Func, e Expr, k sqltype.Kind) Expr {
	k.Local = false // no key depends on it
	return MustCall(f, e, &Const{Value: k.Arg()})
}

// NestedIn returns the list, struct or map to which e applies function.Key or function.Sortable,
// and its kind. It returns nil if e is anything else.
func NestedIn(f *function.Func, e Expr) (Expr, sqltype.Kind) {
	if args := CallOf(f, e); args != nil {
		if k := sqltype.OfArg(ConstAt(e.(*Call), 1)); k.IsNested() {
			return args[0], k
		}
	}
	return nil, sqltype.Kind{}
}
