package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Assign returns x for a column of a table that has the type to. It converts what needs the type of
// x. The writer of the table does the rest, as it does for values without a type: it rounds
// decimals, and drops the time of day for a DATE, and the day for a TIME.
func Assign(x Expr, to sqltype.Type) (Expr, error) {
	if to.StoresDigits() {
		return assignDigits(x, to)
	}
	if k := KindOf(x); k.Days && to.Storage != column.String || k.Of.IsNumber() && to.Storage >= k.NumberType() && to.Storage != column.String {
		return ConvertID(x, to.Storage), nil
	} else if to.Storage != column.String || to.Of.IsNumber() && k.Days {
		x = AsNumber(x)
	}
	switch from := TypeOf(x); {
	case IsAlwaysNull(x):
		return &Const{Value: column.Null(to.Storage)}, nil
	case from.Storage == column.Int && to.Storage == column.Float:
		return ConvertID(x, column.Float), nil
	case from.Of == column.Decimal && from.Scale == 0 && to.Storage == column.Int:
		return Convert(x, column.Int), nil
	case from.Storage == column.String && to.Of == column.Decimal && from.Of == column.NoKind:
		return Convert(x, column.Float), nil
	case from.Storage == column.Int && to.Of.IsNumber():
		return Convert(x, column.String), nil
	case from.Storage == column.Float && to.Of == column.LongDigits && (from.Of == column.Decimal || to.RoundsDigits()):
		return DigitsOf(x), nil
	case from.Storage == column.Float && (to.Of == column.Amount || to.Of == column.LongDigits):
		return Respell(WithKind(Convert(x, column.String), sqltype.Kind{Of: column.Amount, Point: '.'}), to.Kind), nil
	case from.Storage != to.Storage:
		return nil, function.TypeErrorf(sqlstate.DatatypeMismatch, "is %s, and the query returns %s for it; CAST(… AS %s) converts it",
			to, from, sqltype.BriefName(to.NameIn(sqltype.AllDialects)))
	case to.Sub == sqltype.UUID:
		return storedUUID(x), nil
	case to.Of == column.Time && from.Of == column.Timestamp:
		return Respell(x, sqltype.Timestamp), nil
	}
	return Respell(x, to.Kind), nil
}

// Respell returns x in spellings that keep their meaning in a column of another kind.
func Respell(x Expr, to sqltype.Kind) Expr {
	switch from := KindOf(x); {
	case from.Of.IsTime() && to.Of.IsTime() && from.Order.Known() && !to.Unclear() && from.Order|to.Order != to.Order:
		iso := DeclaredKind(x)
		iso.Order = 0
		return WithKind(wrap(function.ISO, x, from), iso)
	case from.Of == column.Amount && to.Of.IsNumber() && from.Point != 0 && from.Point != to.Point:
		t := from.Type()
		t.Point = to.Point
		return TypedCall(function.RespellAmount, t, x, TypeArg(from.Type()), TypeArg(to.Type()))
	}
	return x
}

// ConvertID is Convert for a value that enters a column. If e may be an id or a code, it warns of
// values that lose digits.
func ConvertID(e Expr, t column.Type) Expr {
	x, of := Convert(e, t), KindOf(e).Of
	if _, isColumn := e.(*Column); x == e || t == column.String || t == column.Bool || IsAlwaysNull(e) ||
		of != column.Digits && of != column.LongDigits && (!isColumn || e.Type() != column.Int) {
		return x
	}
	return TypedCall(function.SameID, sqltype.Type{Storage: t}, e, x)
}

// CodeAsNumber is ConvertID for digits that enter a column of DECIMALs. Any other e stays.
func CodeAsNumber(e Expr) Expr {
	if KindOf(e).Of == column.Digits {
		return ConvertID(e, column.Int)
	}
	return e
}

// ConvertAll returns es as the values of one column with the storage type t. If their dates have
// different orders, or their amounts different separators, the first one decides.
func ConvertAll(es []Expr, t column.Type) []Expr {
	es = slices.Clone(es)
	if t == column.Float {
		asDecimals(es, sqltype.Kind.RoundsDigits)
	}
	var common sqltype.Kind
	for i, e := range es {
		if e = ConvertID(e, t); common.Clashes(KindOf(e)) {
			e = Respell(e, common)
		}
		es[i], common = e, common.With(KindOf(e))
	}
	return es
}

// AsStored returns x, which has the type that is seen in a column of the type t, as the column
// stores it.
func AsStored(x Expr, t sqltype.Type) Expr {
	if !t.StoresDigits() || x.Type() == column.String {
		return x
	}
	return WithKind(digitsFor(x, t), t.Kind)
}

// AsSeen returns the numbers that queries will see if a column of the type t, whose numbers are
// wide, gets x from Assign.
func AsSeen(x Expr, t sqltype.Type) Expr {
	if t.StoresDigits() {
		x = OfDigits(WithKind(x, sqltype.Kind{}), sqltype.Numeric)
	}
	if t.Seen().IsHuge() {
		return Huge(ToDecimal(x, sqltype.Decimal(decimal.MaxDigits, 0)))
	}
	return ToDecimal(x, t.Seen())
}

// AssignText returns the text x for a column of wide numbers. number is its conversion to a FLOAT,
// which says whether it is valid.
func AssignText(x, number Expr, to sqltype.Type) Expr {
	c, constant := x.(*Const)
	switch {
	case !to.StoresDigits():
		return number
	case !constant:
		return ifNumber(x, number)
	}
	if _, _, ok := to.Fit(c.Value.Str); ok {
		return x
	}
	return number
}

// digitsFor returns the text of the number x for a column that stores digits.
func digitsFor(x Expr, t sqltype.Type) Expr {
	if t.AnyScale {
		return Spelled(x)
	}
	if IsConst(x) {
		return DigitsOf(x)
	}
	return MustCall(function.WideDigits, x, IntConst(0), IntConst(int64(t.Scale)))
}

// assignDigits is Assign for a column that stores digits. It takes what the type that is seen
// takes, but no value passes a FLOAT.
func assignDigits(x Expr, to sqltype.Type) (Expr, error) {
	from := TypeOf(x)
	switch {
	case IsAlwaysNull(x):
		return &Const{Value: column.Null(column.String)}, nil
	case from.Of == column.LongDigits:
		return x, nil
	case from.Storage == column.Int, from.Storage == column.Float, from.Of == column.Digits:
		return digitsFor(CodeAsNumber(x), to), nil
	}
	number, err := Assign(x, to.Seen())
	switch {
	case err != nil:
		return nil, err
	case from.Of == column.NoKind && from.Storage == column.String:
		return ifNumber(x, number), nil
	case from.Of == column.Amount:
		return ifNumber(TypedCall(function.RespellAmount, to.Coarse(), x, TypeArg(from), TypeArg(to)), number), nil
	}
	return DigitsOf(number), nil
}

// ifNumber returns the STRING x as LONG_DIGITS in the rows where its conversion to a number is not
// NULL. The conversion reports the others.
func ifNumber(x, number Expr) Expr {
	null := &Const{Value: column.Null(column.String)}
	digits := &Case{Whens: []When{{&IsNull{X: number, Negate: true}, x}}, Else: null, T: column.String}
	return WithKind(digits, sqltype.WideNumbers(0, 0).Kind)
}
