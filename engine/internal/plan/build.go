package plan

import (
	"fmt"
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/engine/internal/vector/set"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// NewCall returns a call of the function or operator called name. It casts args to the types that
// the function takes.
func NewCall(name string, args ...Expr) (Expr, error) {
	f, ok := function.Lookup(name)
	if !ok {
		return nil, sqlstate.Errorf(sqlstate.UndefinedFunction, "unknown function %s", name)
	}
	return NewCallOf(f, args...)
}

// NewCallOf is like NewCall for a function that the caller has looked up.
func NewCallOf(f *function.Func, args ...Expr) (Expr, error) {
	types, null := make([]column.Type, len(args)), make([]bool, len(args))
	for i, a := range args {
		types[i], null[i] = a.Type(), FitsAnyType(a)
	}
	o, want, err := f.Resolve(types, null)
	if err != nil {
		given := make([]sqltype.Type, len(args))
		for i, a := range args {
			given[i] = reportedType(a)
		}
		return nil, f.Mismatch(given, null)
	}
	c := &Call{Func: f, Overload: o, Args: make([]Expr, len(args))}
	for i, a := range args {
		c.Args[i] = Convert(a, want[i])
	}
	return c, nil
}

// IsAlwaysNull reports whether e is known to be always NULL, which can have any type.
func IsAlwaysNull(e Expr) bool {
	switch e := e.(type) {
	case *Column:
		return e.Null
	case *Const:
		return !e.Value.Valid
	}
	return false
}

// Convert returns e as an expression of type t: e itself if it has that type, else a constant or a
// Cast.
func Convert(e Expr, t column.Type) Expr {
	if e.Type() == t {
		return e
	}
	if isRaise(e) {
		return TypedCall(function.Raise, sqltype.Type{Storage: t}, e.(*Call).Args...)
	}
	if KindOf(e).Of == column.Amount {
		return fromAmount(e, t)
	}
	if KindOf(e).Days {
		return Convert(inDays(LengthOf(e)), t)
	}
	if c, ok := e.(*Const); ok {
		v := c.Value
		switch {
		case !v.Valid:
			return &Const{Value: column.Null(t)}
		case v.Type == column.Int && t == column.String:
			return TextConst(v.String())
		case t == column.Float && times.Infinity(v.Str) != "": // the largest FLOAT stands for infinity
			if v.Str[0] == '-' {
				return &Const{Value: column.FloatValue(-math.MaxFloat64)}
			}
			return &Const{Value: column.FloatValue(math.MaxFloat64)}
		case v.Type == column.Bool && t == column.Int:
			return &Const{Value: column.IntValue(v.Int)}
		case (v.Type == column.Bool || v.Type == column.Int) && t == column.Float:
			return &Const{Value: nested.DecimalValue(decimal.OfInt(v.Int))}
		}
	}
	if from := TypeOf(e); t == column.String && from.Of == column.Decimal && from.Scale == 0 && !from.AnyScale {
		return TypedCall(function.ToText, sqltype.Type{Storage: t}, e, IntConst(0)) // 7, and not 7.0
	}
	return &Cast{X: e, To: t}
}

// Unify returns the widest type of es, in the order BOOL, INT, FLOAT. NULL constants fit any type,
// and alone they are BOOL, or what the columns among them are. STRING does not mix with other
// types: ok is then false, and at is the index of the first expression that does not fit.
func Unify(es ...Expr) (t column.Type, at int, ok bool) {
	if t, at, ok = unify(es); ok {
		return t, 0, true
	}
	// Numeric strings mix with numbers. Long ones stay strings next to INTs, because a FLOAT would
	// round them.
	numbers, floats := make([]Expr, len(es)), false
	for i, e := range es {
		numbers[i], floats = AsNumber(e), floats || e.Type() == column.Float || KindOf(e).Days
	}
	if wide, _, ok := unify(numbers); ok {
		if wide == column.Float && !floats {
			wide = column.String
		}
		return wide, 0, true
	}
	return t, at, false
}

func unify(es []Expr) (t column.Type, at int, ok bool) {
	first, nulls := true, column.Bool
	for i, e := range es {
		if FitsAnyType(e) || e.Type() == column.String && TypeOf(e).IsUnknown() {
			nulls = max(nulls, e.Type())
			continue
		}
		et := e.Type()
		switch {
		case first:
			t, first = et, false
		case (t == column.String) != (et == column.String):
			return t, i, false
		default:
			t = max(t, et)
		}
	}
	if first {
		t = nulls
	}
	return t, 0, true
}

// And joins conditions by AND, and flattens nested ones. It returns nil if there are none.
func And(conds ...Expr) Expr { return logic(false, conds) }

// Or joins conditions by OR, and flattens nested ones. It returns nil if there are none.
func Or(conds ...Expr) Expr { return logic(true, conds) }

func logic(or bool, conds []Expr) Expr {
	all := Conjoin(or, conds)
	switch len(all) {
	case 0:
		return nil
	case 1:
		return all[0]
	}
	return &Logic{Or: or, Args: all}
}

// Conjuncts returns the conditions that e joins by AND. It returns none if e is nil.
func Conjuncts(e Expr) []Expr {
	if e == nil {
		return nil
	}
	if l, ok := e.(*Logic); ok && !l.Or {
		return l.Args
	}
	return []Expr{e}
}

// ColumnsOf returns an expression for every column of n.
func ColumnsOf(n Node) []Expr {
	s := SchemaOf(n)
	es := make([]Expr, len(s.Columns))
	for i, f := range s.Columns {
		es[i] = NewColumn(i, f.Name, s.Type(i))
	}
	return es
}

// NamesOf returns the names of n's columns.
func NamesOf(n Node) []string {
	return sqltype.FieldNames(n.Fields())
}

// NewScan returns a scan of all rows and columns of t.
func NewScan(t Table) *Scan {
	s := &Scan{Table: t, Kinds: t.Kinds()}
	for i := range t.Fields() {
		s.Cols = append(s.Cols, i)
	}
	return s
}

// InSet returns the condition x IN s.
func InSet(x Expr, s *set.Set) (Expr, error) {
	if IsAlwaysNull(x) || x.Type() == column.Bool || KindOf(x).Of.IsNumber() {
		x = Convert(x, column.Int)
	}
	if x.Type() != column.Int {
		return nil, fmt.Errorf("%s is %s, but the set has INTs", x, x.Type())
	}
	return &In{X: x, Set: s}, nil
}

// IntConst returns an INT constant.
func IntConst(n int64) Expr { return &Const{Value: column.IntValue(n)} }

// FloatConst returns a FLOAT constant.
func FloatConst(x float64) Expr { return &Const{Value: column.FloatValue(x)} }

// TextConst returns a STRING constant.
func TextConst(s string) Expr { return &Const{Value: column.StringValue(s)} }

// MustCall returns a call whose arguments are known to fit.
func MustCall(f *function.Func, args ...Expr) Expr {
	x, err := NewCallOf(f, args...)
	if err != nil {
		panic(err)
	}
	return x
}

// Operator is MustCall for the operator with a name.
func Operator(name string, x, y Expr) Expr {
	f, _ := function.Lookup(name)
	return MustCall(f, x, y)
}

// CallOf returns the arguments of e if it is a call of f, and else nil.
func CallOf(f *function.Func, e Expr) []Expr {
	if c, ok := e.(*Call); ok && c.Func == f {
		return c.Args
	}
	return nil
}

// IsNullConst reports whether e is the constant NULL.
func IsNullConst(e Expr) bool {
	c, ok := e.(*Const)
	return ok && !c.Value.Valid
}

// OnlyWhere returns x where cond is true, and else NULL, which aggregates ignore. It returns nil
// for nil.
func OnlyWhere(cond, x Expr) Expr {
	if x == nil {
		return nil
	}
	return &Case{Whens: []When{{cond, x}}, Else: &Const{Value: column.Null(x.Type())}, T: x.Type()}
}

// Ascending returns the keys that sort by es in ascending order.
func Ascending(es []Expr) (keys []SortKey) {
	for _, e := range es {
		keys = append(keys, SortKey{Expr: e})
	}
	return keys
}

// AllOf returns a plan for all rows of t, with the types that queries see.
func AllOf(t Table) Node { return RowsOf(t, t.Kinds()) }

// RowsOf is AllOf for columns with some kinds, whose Base is that of the table.
func RowsOf(t Table, kinds sqltype.Kinds) Node {
	n := (&Scan{Table: t, Kinds: kinds, Cols: Identity(len(t.Fields()))}).Seen()
	if f, ok := t.(Foreign); ok {
		return ReadInstead(n, t, f, t.Rows())
	}
	return n
}

// BoolConst returns TRUE or FALSE.
func BoolConst(b bool) Expr { return &Const{Value: column.BoolValue(b)} }

// Conjoin returns conds, and replaces each nested OR (or AND) in it by its arguments.
func Conjoin(or bool, conds []Expr) []Expr {
	var all []Expr
	for _, c := range conds {
		if l, ok := c.(*Logic); ok && l.Or == or {
			all = append(all, l.Args...)
		} else if c != nil {
			all = append(all, c)
		}
	}
	return all
}

// ConstAt returns an argument that is a constant, and else NULL.
func ConstAt(c *Call, arg int) column.Value {
	if k, ok := c.Args[arg].(*Const); ok {
		return k.Value
	}
	return column.Value{}
}
