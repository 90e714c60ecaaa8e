package plan

import (
	"cmp"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

var (
	BoolType  = sqltype.Type{Storage: column.Bool}
	IntType   = sqltype.Type{Storage: column.Int}
	floatType = sqltype.Type{Storage: column.Float}
)

// ElementType returns the type of the elements of a list. A plain STRING counts as a JSON array,
// whose elements are read as the type beside them, unless that is AnyJSON.
func ElementType(list Expr, beside sqltype.Type) sqltype.Type {
	switch t := TypeOf(list).Elem(); {
	case IsAlwaysNull(list):
		return sqltype.Unknown
	case !t.IsAnyJSON() || beside.IsUnknown():
		return t
	}
	return beside
}

// CheckList returns an error if x cannot be the list that f takes.
func CheckList(f string, x Expr) error {
	if t := TypeOf(x); !IsAlwaysNull(x) && (t.Storage != column.String || t.IsStruct() || t.IsMap() || t.Collation().Of != column.NoKind && !t.IsNested()) {
		return function.TypeErrorf(sqlstate.UndefinedFunction, "%s takes a list, but %s is %s", f, x, t)
	}
	return nil
}

// listCall writes a call of a function of lists. After an error, its methods return anything.
type listCall struct {
	f    *function.Func
	args []Expr
	err  error
}

// applyList is Apply for the functions of function.ClassList.
func applyList(f *function.Func, args []Expr) (Expr, error) {
	c, shortest := &listCall{f: f, args: args}, BoolConst(false)
	switch last := len(args) - 1; f.Name {
	case "MAP":
		if last < 0 {
			return applyList(f, []Expr{WithKind(TextConst("[]"), emptyList), WithKind(TextConst("[]"), emptyList)})
		}
	case "LIST_ZIP":
		if last > 0 && args[last].Type() == column.Bool && !IsAlwaysNull(args[last]) {
			shortest, c.args = args[last], args[:last]
		}
	}
	c.checkArgs()
	if c.err != nil {
		return nil, c.err
	}
	if x := c.byRule(shortest); x != nil || c.err != nil {
		return c.result(x)
	}
	return c.result(c.byFields())
}

// byFields returns the call of a function that has no rule of its own.
func (c *listCall) byFields() Expr {
	if c.f.List.Aggregate != "" {
		return c.aggregate(c.f.List.Aggregate, nil)
	}
	var t sqltype.Type
	if c.f.List.KeepsElements {
		t = c.listType(0)
		for i := 1; i < len(c.args); i++ {
			t = sqltype.Merge(t, c.listType(i))
		}
	}
	return c.typed(t, c.args...)
}

var emptyList = sqltype.ListOf(sqltype.Unknown).Kind

func (c *listCall) result(x Expr) (Expr, error) {
	if c.err != nil {
		return nil, c.err
	}
	return x, checkShape(TypeOf(x))
}

// byRule returns the call of a function that has a rule of its own, or nil. shortest is for
// LIST_ZIP.
func (c *listCall) byRule(shortest Expr) Expr {
	switch f, args := c.f, c.args; f.Name {
	case "LIST_CONTAINS":
		return c.search(BoolType, "=", &IsNull{X: args[1]})
	case "LIST_POSITION":
		return c.search(IntType, "<=>")
	case "LIST_HAS_ANY":
		if x := c.hasAnyConstant(); x != nil {
			return x
		}
		return c.apply(">", lengthOf(c.apply("LIST_INTERSECT", args...)), IntConst(0))
	case "LIST_HAS_ALL":
		return c.ofTwo(BoolType)
	case "LIST_INTERSECT":
		return c.ofTwo(sqltype.ListOf(ElementType(args[0], c.elem(1))))
	case "LIST_DISTINCT":
		return c.byKeys(f, c.listType(0), args[0], c.elem(0), false)
	case "LIST_UNIQUE":
		return lengthOf(c.apply("LIST_DISTINCT", args...))
	case "LIST_SORT":
		return c.byKeys(f, c.listType(0), args[0], c.elem(0), true, c.choice(1, "ASC", "DESC"), c.choice(2, "NULLS LAST", "NULLS FIRST"))
	case "LIST_REVERSE_SORT":
		return c.apply("LIST_SORT", slices.Insert(slices.Clone(args), 1, TextConst("DESC"))...)
	case "LIST_APPEND":
		return c.apply("LIST_CONCAT", args[0], c.singleton(args[1], c.elem(0)))
	case "LIST_PREPEND":
		return c.apply("LIST_CONCAT", c.singleton(args[0], c.elem(1)), args[1])
	case "LIST_SELECT":
		return c.choose(IntType)
	case "LIST_WHERE":
		return c.choose(BoolType)
	case "LIST_RESIZE":
		return c.resize()
	case "FLATTEN":
		return c.flatten()
	case "LIST_ZIP":
		members := make([]sqltype.Member, len(args))
		for i := range args {
			members[i] = sqltype.Member{Name: function.ZipMember(i + 1), Type: c.elem(i)}
		}
		return c.typed(sqltype.ListOf(sqltype.StructOf(members...)), append([]Expr{shortest}, args...)...)
	case "ARRAY_TO_STRING":
		l := NewLambda(ElementType(args[0], StringType), true)
		return c.check(l.Call(f, StringType, args[0], Convert(l.Element("x"), column.String), Convert(args[1], column.String)))
	case "LIST_FIRST":
		return NewPath(Convert(args[0], column.String), jsontext.Path{{Array: true}}, c.elem(0))
	case "LIST_LAST":
		return NewPath(Convert(args[0], column.String), jsontext.Path{{Array: true, Index: -1}}, c.elem(0))
	case "LIST_AGGREGATE":
		return c.aggregate(c.constant(1).Str, args[2:])
	case "MAP":
		return c.check(NewMap(args[0], args[1], true))
	case "MAP_FROM_ENTRIES":
		return c.fromEntries()
	case "MAP_CONTAINS":
		return c.apply("LIST_CONTAINS", c.apply("MAP_KEYS", args[0]), args[1])
	case "MAP_EXTRACT":
		l, at := NewLambda(c.elem(0), true), c.apply("LIST_POSITION", c.apply("MAP_KEYS", args[0]), args[1])
		return c.check(l.Call(LookupFunc("LIST_FILTER"), c.listType(0), c.apply("MAP_VALUES", args[0]),
			c.apply("=", l.Param(function.LambdaIndex, "i", IntType), at)))
	case "MAP_CONCAT":
		return c.concatMaps()
	case "MAP_KEYS":
		return c.ofEntries(TypeOf(args[0]).KeyType())
	case "MAP_VALUES":
		return c.ofEntries(c.elem(0))
	case "MAP_ENTRIES":
		key := sqltype.Member{Name: "key", Type: TypeOf(args[0]).KeyType()}
		return c.ofEntries(sqltype.StructOf(key, sqltype.Member{Name: "value", Type: c.elem(0)}))
	}
	return nil
}

// fromEntries returns the map of a list of structs with a key and a value.
func (c *listCall) fromEntries() Expr {
	entries := c.args[0]
	var lists []Expr
	for _, m := range c.elem(0).Members() {
		l := NewLambda(c.elem(0), true)
		lists = append(lists, c.check(l.Transform(entries, NewPath(l.Element("x"), jsontext.Path{{Key: m.Name}}, m.Type))))
	}
	if c.elem(0).IsUnknown() {
		lists = []Expr{entries, entries}
	} else if len(lists) != 2 {
		c.check(nil, function.TypeErrorf(sqlstate.UndefinedFunction, "%s takes a list of structs with two members, not %s", c.f.Name, TypeOf(entries)))
	}
	return c.apply("MAP", lists...)
}

// concatMaps returns a call whose type holds the entries of all its arguments.
func (c *listCall) concatMaps() Expr {
	t := sqltype.MapOf(sqltype.Unknown, sqltype.Unknown)
	for i, m := range c.args {
		if !IsAlwaysNull(m) {
			t = sqltype.Merge(t, sqltype.MapOf(TypeOf(m).KeyType(), c.elem(i)))
		}
	}
	return c.typed(t, c.args...)
}

// ofEntries returns a call that makes an element of a list of each entry of a map.
func (c *listCall) ofEntries(elem sqltype.Type) Expr {
	key := TypeOf(c.args[0]).KeyType()
	quoted := key.Storage == column.String && (!key.IsNested() || key.IsAnyJSON())
	return c.typed(sqltype.ListOf(elem), c.args[0], BoolConst(quoted))
}

// checkArgs compares the arguments with the Params of the function.
func (c *listCall) checkArgs() {
	letters, repeats := strings.CutSuffix(cmp.Or(c.f.List.Params, "l"), "+")
	needed, optional, _ := strings.Cut(letters, " ")
	if letters = needed + optional; len(c.args) < len(needed) || len(c.args) > len(letters) && !repeats {
		c.check(nil, sqlstate.Errorf(sqlstate.UndefinedFunction, "%s does not take %s: %s", c.f.Name, Plural(int64(len(c.args)), "argument"), c.f.Usage))
	}
	for i, x := range c.args {
		switch letter, t := letters[min(i, len(letters)-1)], TypeOf(x); {
		case letter == 'l':
			c.check(nil, CheckList(c.f.Name, x))
		case letter == 'x' || IsAlwaysNull(x):
		case t.Storage != column.String || letter == 'm' && t.IsList():
			c.failf("%s takes a %s, but %s is %s", c.f.Name, map[byte]string{'m': "map", 's': "string"}[letter], x, t)
		}
	}
}

func (c *listCall) constant(arg int) column.Value { return ConstAt(&Call{Args: c.args}, arg) }

func (c *listCall) failf(format string, args ...any) {
	c.check(nil, function.TypeErrorf("", format, args...))
}

// check returns x, or after an error a NULL.
func (c *listCall) check(x Expr, err error) Expr {
	if c.err == nil {
		c.err = err
	}
	if c.err != nil {
		return &Const{Value: column.Null(column.String)}
	}
	return x
}

// LookupFunc returns a built-in function, even if the program has registered one with its name.
func LookupFunc(name string) *function.Func { return function.BuiltIn(name) }

func (c *listCall) apply(name string, args ...Expr) Expr {
	return c.check(Apply(LookupFunc(name), args...))
}

func (c *listCall) elem(arg int) sqltype.Type     { return ElementType(c.args[arg], sqltype.AnyJSON) }
func (c *listCall) listType(arg int) sqltype.Type { return sqltype.ListOf(c.elem(arg)) }

// typed returns a call of the function's own overload for lists or maps.
func (c *listCall) typed(result sqltype.Type, args ...Expr) Expr {
	return WithKind(c.check(NewCallOf(c.f, args...)), result.Kind)
}

func lengthOf(list Expr) Expr { return MustCall(function.Cardinality, list) }

// choice returns whether an optional argument is the second of two words.
func (c *listCall) choice(arg int, first, second string) Expr {
	if arg >= len(c.args) {
		return BoolConst(false)
	}
	word := strings.ToUpper(c.constant(arg).Str)
	if word != first && word != second {
		c.failf("%s takes '%s' or '%s', not %s", c.f.Name, first, second, c.args[arg])
	}
	return BoolConst(word == second)
}

// search returns a call whose body compares the elements with the second argument.
func (c *listCall) search(result sqltype.Type, op string, more ...Expr) Expr {
	l, x := NewLambda(ElementType(c.args[0], PartType(c.args[1])), true), c.args[1]
	elem := l.ElementOf(c.args[0])
	if _, _, ok := Unify(elem, x); !ok {
		c.failf("%s cannot compare %s with %s; CAST one of them", c.f.Name, l.elem, TypeOf(x))
	}
	return c.check(l.Call(c.f, result, c.args[0], c.apply(op, elem, x), more...))
}

// byKeys returns a call whose body has the keys of the elements. ordered is as for Keys.
func (c *listCall) byKeys(f *function.Func, result sqltype.Type, list Expr, elem sqltype.Type, ordered bool, more ...Expr) Expr {
	l := NewLambda(elem, true)
	key := KeyOf(l.ElementOf(c.args[0]))
	if ordered {
		key = checkOrder(nil, OrderKeyOf(l.ElementOf(c.args[0])))
	}
	return c.check(l.Call(f, result, list, key, more...))
}

// hasAnyConstant returns LIST_HAS_ANY as one search if its second list is a literal of a few plain
// constants, and else nil.
func (c *listCall) hasAnyConstant() Expr {
	const few = 8
	literal, t := CallOf(function.MakeList, c.args[1]), c.elem(0)
	if len(literal) < 2 || len(literal) > 1+few || !t.Is(c.elem(1)) || !t.Is(StringType) && !t.Is(IntType) {
		return nil
	}
	l := NewLambda(t, true)
	var tests []Expr
	for _, x := range literal[1:] {
		if k, ok := x.(*Const); !ok || !k.Value.Valid {
			return nil
		}
		tests = append(tests, c.apply("=", l.ElementOf(c.args[0]), x))
	}
	return c.check(l.Call(LookupFunc("LIST_CONTAINS"), BoolType, c.args[0], Or(tests...), BoolConst(false)))
}

// ofTwo returns a call that compares the elements of two lists.
func (c *listCall) ofTwo(result sqltype.Type) Expr {
	a, b := ElementType(c.args[0], c.elem(1)), ElementType(c.args[1], c.elem(0))
	switch {
	case a.IsUnknown() || b.IsUnknown():
		a = sqltype.Merge(a, b)
	case (a.Storage == column.String) == (b.Storage == column.String):
		a = a.With(b)
	case b.Of.IsNumber():
		a = b
	case !a.Of.IsNumber():
		c.failf("%s cannot compare %s with %s; CAST one of them", c.f.Name, a, b)
	}
	return c.byKeys(c.f, result, c.check(NewCallOf(function.JoinedLists, c.args...)), a, false, lengthOf(c.args[0]))
}

func (c *listCall) flatten() Expr {
	t := c.elem(0)
	if !t.IsList() && !t.IsAnyJSON() && !t.IsUnknown() {
		c.check(nil, sqlstate.Errorf(sqlstate.UndefinedFunction, "FLATTEN takes a list of lists, but %s is %s", c.args[0], TypeOf(c.args[0])))
	} else if !t.IsList() {
		t = sqltype.ListOf(t)
	}
	return c.typed(t, c.args...)
}

// aggregate returns the aggregate with a name of the elements. more may have its parameter.
func (c *listCall) aggregate(name string, more []Expr) Expr {
	list := c.args[0]
	f := aggregate.BuiltIn(name)
	switch {
	case f == nil:
		c.failf("%s needs the name of an aggregate in quotes, such as 'sum', not %s", c.f.Name, c.args[1])
		return nil
	case f == aggregate.GroupConcat:
		joined := c.apply("ARRAY_TO_STRING", list, append(slices.Clip(more), TextConst(","))[0])
		return c.apply("IF", c.apply(">", c.aggregate("COUNT", nil), IntConst(0)), joined, &Const{Value: column.Null(column.String)})
	case len(more) > 0 != (f.Param == aggregate.Fraction):
		c.failf("%s has other arguments than %s", c.f.Name, f.Usage)
		return nil
	case f == aggregate.First || f == aggregate.Last:
		return c.apply("LIST_"+f.Name, list)
	case f == aggregate.ArrayAgg:
		return list
	}
	g, beside := Agg{Func: f}, sqltype.AnyJSON
	if f.Is != nil {
		g.Func, g.Param = f.Is, f.At
	} else if len(more) > 0 {
		g.Param = -1
		if p := c.constant(2); p.Valid && p.Type != column.String {
			g.Param = p.Float + float64(p.Int)
		}
	}
	if !g.Func.OfElements() {
		c.failf("%s cannot compute %s", c.f.Name, f.Name)
		return nil
	}
	if _, ok := f.Takes(column.String); !ok {
		beside = floatType
		if _, ok := f.Takes(column.Float); !ok {
			beside = BoolType
		}
	}
	l := NewLambda(ElementType(list, beside), true)
	g.Args = []Expr{l.ElementOf(list)}
	if _, ok := f.Takes(AsNumber(g.Args[0]).Type()); !ok && l.elem.Storage == column.String && !l.elem.IsUnknown() {
		c.failf("%s does not take the elements of %s; CAST the list, as in l::DOUBLE[], or use LIST_REDUCE", f.Name, TypeOf(list))
	}
	g, err := NewAgg(g)
	if err != nil {
		return c.check(nil, err)
	}
	result := sqltype.NewType(g.T, g.Kind())
	g, sortable := keyed(g)
	x, err := l.Call(LookupFunc("LIST_AGGREGATE"), result, list, checkAgg(nil, g).Args[0], TextConst(g.Func.Name), &Const{Value: column.FloatValue(g.Param)})
	if sortable {
		x = WithKind(MustCall(function.Original, x), result.Kind)
	}
	return c.check(x, err)
}

// Transform returns LIST_TRANSFORM of a list and a body.
func (l *Lambda) Transform(list, body Expr) (Expr, error) {
	return l.Call(LookupFunc("LIST_TRANSFORM"), sqltype.ListOf(PartType(body)), list, AsJSON(body))
}

// singleton returns the list of one element. A plain string takes the kind of the elements beside
// it.
func (c *listCall) singleton(x Expr, beside sqltype.Type) Expr {
	if _, constant := x.(*Const); constant && TypeOf(x).Is(StringType) && beside.Storage == column.String && !beside.IsNested() {
		x = WithKind(x, beside.Kind)
	}
	return c.check(ListLiteral([]Expr{x}))
}

// ValueAt returns the value of a map whose key equals key, however the two are written.
func ValueAt(m, key Expr) (Expr, error) {
	c := &listCall{}
	return c.result(c.apply("LIST_FIRST", c.apply("MAP_EXTRACT", m, key)))
}

// NewMap returns the map of two lists. Unless the keys must be unique, it is only some JSON object.
func NewMap(keys, values Expr, unique bool) (Expr, error) {
	c := &listCall{args: []Expr{keys, values}}
	key, t := ElementType(keys, StringType), sqltype.AnyJSON
	if unique {
		t = sqltype.MapOf(key, c.elem(1))
	}
	x := c.byKeys(LookupFunc("MAP"), t, keys, key, false, Convert(values, column.String), BoolConst(unique))
	return x, c.err
}
