package plan

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// A subtype has no collation key. It changes only the constants that are compared with a value, and
// it is passed on by the few functions whose result is of the same sort.

// SubtypeOf returns the subtype of an expression.
func SubtypeOf(e Expr) sqltype.Subtype { return DeclaredKind(e).Sub }

// withSubtype returns x, which is f of args, with the subtype that follows from theirs.
func withSubtype(x Expr, f *function.Func, args []Expr) Expr {
	has := func(s sqltype.Subtype) bool {
		return slices.ContainsFunc(args, func(x Expr) bool { return SubtypeOf(x) == s })
	}
	k := DeclaredKind(x)
	switch {
	case f.IsUser() || x.Type() < column.Float:
		return x
	case f.Class == "conditional":
		k.Sub = commonKind(args[min(f.Conditions, len(args)):]).Sub
	case slices.Contains(keepBytes, f.Name) && has(sqltype.Blob):
		k.Sub = sqltype.Blob
	case f.Time.Zone == function.KeepsZone:
		return WithZoneOf(x, args...)
	}
	if own := k.Sub.Type(); k == DeclaredKind(x) || own.Storage != x.Type() || own.Of != k.Of {
		return x
	}
	return WithKind(x, k)
}

// keepBytes has the functions whose result is a BLOB if an argument is.
var keepBytes = []string{"CONCAT", "SUBSTRING", "LEFT", "RIGHT", "REPEAT", "REPLACE"}

// applyToSubtypes returns what f of args means for their subtypes, or nil if that is nothing
// special.
func applyToSubtypes(f *function.Func, args []Expr) Expr {
	switch {
	case f.IsUser():
	case f.Name == "LENGTH" && len(args) == 1 && SubtypeOf(args[0]) == sqltype.Blob:
		return MustCall(function.BuiltIn("OCTET_LENGTH"), args[0])
	case !f.IsComparison() || len(args) != 2:
	case SubtypeOf(args[0]) == sqltype.Float32:
		return compareFloat32(f.Name, args[0], args[1])
	case SubtypeOf(args[1]) == sqltype.Float32:
		return compareFloat32(f.Flipped, args[1], args[0])
	}
	return nil
}

// compareFloat32 returns the comparison of a FLOAT32 with y, or nil if y is no constant number. For
// values of 32 bits it is the comparison with the rounded constant. A column of a table may have
// been given the constant with all its digits later, so that counts as equal, too.
func compareFloat32(op string, x, y Expr) Expr {
	exact, ok := floatConstant(y)
	if !ok {
		return nil
	}
	rounded := nearestFloat32(exact)
	// The constants are always new ones, because a cached plan would be wrong for other values.
	with := func(op string, c float64) Expr { return Operator(op, x, &Const{Value: column.FloatValue(c)}) }
	either := &In{X: x, List: []column.Value{column.FloatValue(min(exact, rounded)), column.FloatValue(max(exact, rounded))}}
	switch {
	case exact == rounded:
		return with(op, exact)
	case op == "<" || op == ">=":
		return with(op, min(exact, rounded))
	case op == ">" || op == "<=":
		return with(op, max(exact, rounded))
	case op == "=":
		return either
	case op == "<>":
		return &Not{X: either}
	}
	return Or(with(op, exact), with(op, rounded))
}

// floatConstant returns the value of an INT or a FLOAT that is a constant, or one that is cast to
// FLOAT.
func floatConstant(e Expr) (_ float64, ok bool) {
	switch e := e.(type) {
	case *Cast:
		if e.To == column.Float {
			return floatConstant(e.X)
		}
	case *Const:
		if e.Value.Type == column.Int {
			return float64(e.Value.Int), e.Value.Valid
		}
		return e.Value.Float, e.Value.Valid && e.Value.Type == column.Float
	}
	return 0, false
}

// nearestFloat32 returns x rounded to 32 bits, or x itself if it is beyond their range.
func nearestFloat32(x float64) float64 {
	rounded := float64(float32(x))
	if rounded == 0 || math.IsInf(rounded, 0) {
		return x
	}
	return rounded
}

// ListFor returns the constants that stand for a list in x IN (list): see compareFloat32.
func ListFor(x Expr, list []column.Value) []column.Value {
	if SubtypeOf(x) != sqltype.Float32 {
		return list
	}
	for _, v := range list {
		if rounded := nearestFloat32(v.Float); rounded != v.Float {
			list = append(list, column.FloatValue(rounded))
		}
	}
	return list
}

// withUsualUUIDs returns the operands of a comparison. If one is a UUID, the texts that are UUIDs
// get their usual spelling.
func withUsualUUIDs(es []Expr) []Expr {
	if !slices.ContainsFunc(es, func(e Expr) bool { return SubtypeOf(e) == sqltype.UUID }) {
		return es
	}
	es = slices.Clone(es)
	for i, e := range es {
		if IsConst(e) || TypeOf(e).Is(StringType) {
			es[i] = storedUUID(e)
		}
	}
	return es
}

// storedUUID returns x as a column of UUIDs stores it. A constant that needs no change stays the
// same one, so that its plan can be cached.
func storedUUID(x Expr) Expr {
	c, ok := x.(*Const)
	switch {
	case SubtypeOf(x) == sqltype.UUID || x.Type() != column.String:
		return x
	case !ok:
		return TypedCall(function.StoredUUID, sqltype.UUID.Type(), x)
	}
	if usual, _ := sqltype.UsualUUID(c.Value.Str); usual != c.Value.Str {
		return TextConst(usual)
	}
	return x
}

// ToUUID returns CAST(x AS UUID). With strict, a text that is no UUID is an error.
func ToUUID(x Expr, strict bool) Expr {
	if SubtypeOf(x) == sqltype.UUID {
		return x
	}
	t := sqltype.UUID.Type()
	if c, ok := x.(*Const); ok {
		if usual, ok := sqltype.UsualUUID(c.Value.Str); ok {
			return &Const{Value: column.StringValue(usual), Kind: t.Kind}
		}
	}
	if strict {
		return TypedCall(function.ToUUID.Strict, t, Convert(x, column.String))
	}
	return TypedCall(function.ToUUID, t, Convert(x, column.String))
}
