package plan

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// StringType is STRING without a kind.
var StringType = sqltype.Type{Storage: column.String}

// AsJSON returns x with the type JSON if its strings are JSON of no shape: those of a column of an
// old table, and the results of JSON_EXTRACT on a plain string.
func AsJSON(x Expr) Expr {
	if DeclaredKind(x).Is(sqltype.JSON) || isExtract(x) {
		return WithKind(x, sqltype.AnyJSON.Kind)
	}
	return x
}

func isExtract(x Expr) bool {
	c, ok := x.(*Call)
	return ok && c.Func.JSON.Extracts == function.PartAsJSON
}

// ToJSON returns x as JSON text, which is null for NULL. A nested value is not quoted again.
func ToJSON(x Expr) Expr {
	if t := TypeOf(x); t.IsNested() || t.Sub == sqltype.Blob {
		return TypedCall(function.AsPart, sqltype.AnyJSON, x, TypeArg(t))
	} else if t.Of == column.Decimal && t.AnyScale {
		return WithKind(Operator("COALESCE", Spelled(x), TextConst("null")), sqltype.AnyJSON.Kind)
	} else if isExtract(x) {
		return ToJSON(AsJSON(x))
	}
	f, _ := function.Lookup("TO_JSON")
	return TypedCall(f, sqltype.AnyJSON, x)
}

// PartType returns the type that x has within a nested value.
func PartType(x Expr) sqltype.Type {
	if _, constant := x.(*Const); IsAlwaysNull(x) && (constant || x.Type() != column.String) {
		return sqltype.Unknown
	}
	return TypeOf(AsJSON(x)).WithoutLiteral()
}

// ListLiteral returns the list of elems, which have the same storage type.
func ListLiteral(elems []Expr) (Expr, error) {
	elem := sqltype.Unknown
	elems = slices.Clone(elems)
	for i, x := range elems {
		elems[i] = AsJSON(x)
		if !PartType(x).IsUnknown() {
			elem = PartType(x)
		}
	}
	if !elem.IsUnknown() {
		elem, _, _ = CommonType(elems...)
	}
	for i, x := range elems {
		if elem.IsNested() && !IsAlwaysNull(x) && !KindOf(x).IsNested() {
			x, _ = ConvertNested(x, elem) // a string always fits
		} else if !elem.IsNested() && KindOf(x).IsNested() {
			x = WithKind(x, elem.Kind)
		}
		elems[i] = x
	}
	return literalOf(function.MakeList, sqltype.ListOf(elem), elems)
}

// StructLiteral returns the struct with these members.
func StructLiteral(names []string, values []Expr) (Expr, error) {
	members, seen := make([]sqltype.Member, len(names)), map[string]bool{}
	for i, name := range names {
		if seen[name] {
			return nil, fmt.Errorf("two members are called %s", name)
		}
		members[i], seen[name] = sqltype.Member{Name: name, Type: PartType(values[i])}, true
	}
	return literalOf(function.MakeStruct, sqltype.StructOf(members...), values)
}

// maxShape limits the encoded type of a literal, which may double in each subquery.
const maxShape = 1 << 20

// literalOf returns the value of type t that f makes of its parts.
func literalOf(f *function.Func, t sqltype.Type, parts []Expr) (Expr, error) {
	args := append([]Expr{TypeArg(t)}, parts...)
	if t.Elem().AnyScale { // the text has the display scales
		args[0] = TypeArg(sqltype.ListOf(sqltype.AnyJSON))
		for i, x := range parts {
			args[1+i] = Spelled(Convert(x, column.Float))
		}
	}
	members := t.Members()
	for i, m := range members {
		if m.Type.AnyScale {
			members[i].Type, args[1+i] = sqltype.AnyJSON, Spelled(parts[i])
			args[0] = TypeArg(sqltype.StructOf(members...))
		}
	}
	return TypedCall(f, t, args...), checkShape(t)
}

// literalString returns a list or a struct as SQL, and "" for any other call.
func literalString(c *Call) string {
	switch c.Func {
	case function.MakeList:
		return "[" + list(c.Args[1:]) + "]"
	case function.MakeStruct:
		t, _ := sqltype.DecodeType(ConstAt(c, 0).Str)
		var members []string
		for i, m := range t.Members() {
			members = append(members, TextConst(m.Name).String()+": "+c.Args[min(1+i, len(c.Args)-1)].String())
		}
		return "{" + strings.Join(members, ", ") + "}"
	}
	return ""
}

// Collected returns the aggregate LIST(x) with a separator.
func Collected(x Expr, separator string) Agg {
	g := Agg{Func: aggregate.Collect, Args: []Expr{BoolConst(true), x}, Separator: separator, T: column.String}
	if t := TypeOf(AsJSON(x)); t.IsNested() || t.AnyScale || t.Sub == sqltype.Blob {
		g.Func, g.Args[1] = aggregate.CollectJSON, ToJSON(x)
	}
	return g
}

// DistinctByValue returns a list of the distinct texts of x without those that have the same value.
func DistinctByValue(list, x Expr) (Expr, error) {
	l := NewLambda(TypeOf(list).Elem(), true)
	if Equal(KeyOf(x), x) {
		return list, nil
	}
	return l.Call(function.DistinctElements, TypeOf(list), list, KeyOf(l.ElementOf(list)))
}

func checkShape(t sqltype.Type) error {
	if len(t.Shape) > maxShape || t.Depth() > sqltype.MaxDepth {
		return sqlstate.Errorf(sqlstate.ProgramLimitExceeded,
			"the type is too large: the limits are %d levels and %d MiB of names", sqltype.MaxDepth, maxShape>>20)
	}
	return nil
}

// ConvertNested returns x as a value of the nested type to, as CAST does. A string is read as JSON,
// or as DuckDB prints such values. Members are matched by name, and those of a ROW by position; one
// that to lacks is dropped. A part that does not convert becomes NULL, with a warning.
func ConvertNested(x Expr, to sqltype.Type) (Expr, error) {
	from := TypeOf(x)
	switch {
	case IsAlwaysNull(x):
		return &Cast{X: Convert(x, column.String), To: column.String, Kind: to.Kind}, nil
	case from.Is(to):
		return InDomain(x, to.Kind), nil
	case to.IsAnyJSON() && from.IsNested():
		return WithKind(x, to.Kind), nil
	case to.IsAnyJSON() && (from.Storage != column.String || from.Shown() != column.NoKind):
		return TypedCall(function.NestedCast, to, ToJSON(x), TypeArg(to), TypeArg(sqltype.Unknown)), nil // null is NULL again
	case !castable(sqltype.NewTree(from), sqltype.NewTree(to)):
		return nil, sqlstate.Errorf(sqlstate.InvalidTextRepresentation, "cannot convert %s to %s", from.Brief(), to.Brief())
	}
	return TypedCall(function.NestedCast, to, x, TypeArg(from), TypeArg(to)), nil
}

// castable reports whether values of one type may convert to another.
func castable(from, to *sqltype.Tree) bool {
	open := func(t *sqltype.Tree) bool {
		return t.IsAnyJSON() || t.IsUnknown() || t.Storage == column.String && t.Shown() == column.NoKind
	}
	switch {
	case open(from) || open(to) || !from.IsNested() && !to.IsNested():
		return true
	case from.IsNested() != to.IsNested() || from.IsList() != to.IsList():
		return false
	case !from.IsStruct() || !to.IsStruct():
		return castable(from.Inner, to.Inner)
	case from.IsRowFor(to):
		return slices.EqualFunc(from.Parts, to.Parts, castable)
	}
	common := len(from.Names) == 0
	for i, name := range from.Names {
		if at := to.Find(name); at >= 0 {
			common = true
			if !castable(from.Parts[i], to.Parts[at]) {
				return false
			}
		}
	}
	return common
}

// Unquoted returns a JSON value as a CAST to a scalar type reads it: a string without its quotes,
// and null as NULL. It returns any other x as it is.
func Unquoted(x Expr) Expr {
	if t := TypeOf(x); !t.IsAnyJSON() && !t.IsUnknown() {
		return x
	}
	return NewPath(x, nil, StringType)
}

// nestedKinds is comparisonKinds for values whose common kind is nested. Beside a plain string they
// are compared as text.
func nestedKinds(all sqltype.Kind, es []Expr) ([]sqltype.Kind, error) {
	plain := slices.IndexFunc(es, func(e Expr) bool { return !IsAlwaysNull(e) && !KindOf(AsJSON(e)).IsNested() })
	if plain < 0 {
		return slices.Repeat([]sqltype.Kind{all}, len(es)), nil
	}
	for _, e := range es {
		c, constant := es[plain].(*Const)
		if _, _, t, path := PathOf(e); path && t.IsAnyJSON() && !(constant && json.Valid([]byte(c.Value.Str))) {
			return nil, fmt.Errorf("%s is JSON, whose strings have quotes; compare CAST(%[1]s AS STRING)", e)
		}
	}
	return nil, nil
}

// applyJSON is Apply for the functions of JSON.
func applyJSON(f *function.Func, args []Expr) (Expr, error) {
	x, err := NewCallOf(f, args...)
	if err != nil {
		return nil, err
	}
	args = x.(*Call).Args
	path := ""
	if len(args) == 2 && !f.JSON.NoPath {
		path = ConstAt(x.(*Call), 1).Str
	}
	switch _, _, wildcard := function.CutWildcard(path); {
	case wildcard != 0 && f.JSON.Extracts != function.NoPart:
		all := TypedCall(function.AllMatches, sqltype.ListOf(sqltype.AnyJSON), args...)
		if f.JSON.Extracts == function.PartAsJSON {
			return all, nil
		}
		return ConvertNested(all, sqltype.ListOf(StringType))
	case strings.HasPrefix(path, "/"):
		part := TypedCall(function.Pointer, StringType, args...)
		if f.Name == "JSON_EXISTS" {
			return &IsNull{X: part, Negate: true}, nil
		}
		x = MustCall(f, part, TextConst("$"))
	}
	switch {
	case f.Name == "TO_JSON":
		return ToJSON(args[0]), nil
	case f.HasShape():
		return WithKind(x, f.Shape.Kind), nil
	case f.JSON.Extracts == function.PartAsJSON && KindOf(args[0]).IsNested(): // parts of plain strings compare as text
		return WithKind(x, sqltype.AnyJSON.InDomainOf(DeclaredKind(args[0]))), nil
	}
	return x, nil
}
