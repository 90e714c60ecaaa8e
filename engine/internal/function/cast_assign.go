package function

import (
	"math"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// RespellAmount takes an amount, its type, and that of another column. It returns the amount in a
// spelling that is the same number there.
var RespellAmount = withKind("AMOUNT FOR", Overload{Args: []column.Type{column.String, column.String, column.String}, Result: column.String,
	Prepare: WithType(1, func(from sqltype.Type) Kernel {
		return WithType(2, func(to sqltype.Type) Kernel {
			return func(args []*vector.Vec, out *vector.Vec) error {
				return eachString(out, func(dst []byte, i int) ([]byte, error) { return to.AppendAmount(dst, args[0].Text(i), from.Point), nil })
			}
		})()
	})})

// SameID takes an INT or digits, and the number that it was converted to. It returns the number,
// and notes the rows in which that may stand for another id or code, too.
var SameID = withKind("SAME ID", sameID(column.Int, column.Float), sameID(column.String, column.Int), sameID(column.String, column.Float))

func sameID(from, to column.Type) Overload {
	return Overload{Args: []column.Type{from, to}, Result: to, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		copy(out.Int, args[1].Int)
		copy(out.Float, args[1].Float)
		for i := range out.Len() {
			wide := to == column.Float && math.Abs(out.Float[i]) >= 1<<53
			if !wide && from == column.Int || out.IsNull(i) {
				continue
			}
			s := strings.TrimLeft(args[0].Value(i).String(), "+-")
			if len(s) > 1 && s[0] == '0' && s[1] != '.' || wide && s != strconv.FormatFloat(math.Abs(out.Float[i]), 'f', 0, 64) {
				out.Lost = append(out.Lost, int32(i))
			}
		}
		return nil
	}}.safe()
}

// SameNumber takes a FLOAT, the BOOL, INT or whole FLOAT that it was converted to for a column, the
// name of that column, and advice. It returns the second, and notes the rows in which that is
// another number.
var SameNumber = since(10, withKind("SAME NUMBER", sameNumber(column.Bool), sameNumber(column.Int), sameNumber(column.Float)))

func sameNumber(to column.Type) Overload {
	types := []column.Type{column.Float, to, column.String, column.String}
	return Overload{Args: types, Result: to, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		copy(out.Bool, args[1].Bool)
		copy(out.Float, args[1].Float)
		copy(out.Int, args[1].Int)
		for i, x := range args[0].Float[:out.Len()] {
			isNoBool := to == column.Bool && x != 0 && x != 1
			if (x != math.Trunc(x) || isNoBool) && !out.IsNull(i) {
				out.Lost = append(out.Lost, int32(i))
			}
		}
		return nil
	}}.safe()
}

// SameFloat is SameNumber for a text and the FLOAT that it was converted to. It notes the rows in
// which that is 0 only because the number is too small.
var SameFloat = since(11, withKind("SAME FLOAT", Overload{
	Args: []column.Type{column.String, column.Float, column.String, column.String}, Result: column.Float,
	Eval: func(args []*vector.Vec, out *vector.Vec) error {
		copy(out.Float, args[1].Float)
		for i, x := range out.Float {
			if x == 0 && !out.IsNull(i) && Underflows(args[0].Text(i)) {
				out.Lost = append(out.Lost, int32(i))
			}
		}
		return nil
	},
}.safe()))

// ExactNumber takes a FLOAT, and the end of an error message. It returns the BOOL or INT that is
// the same number, and fails if there is none.
var ExactNumber = since(10, withKind("EXACT NUMBER", try2(exactBool), try2(exactInt)))

func exactBool(x float64, context string) (bool, error) {
	if x != 0 && x != 1 {
		return false, errInexact(x, column.Bool, context)
	}
	return x == 1, nil
}

func exactInt(x float64, context string) (int64, error) {
	if x != math.Trunc(x) || math.Abs(x) >= 1<<53 { // a larger FLOAT may have lost digits
		return 0, errInexact(x, column.Int, context)
	}
	return int64(x), nil
}

func errInexact(x float64, to column.Type, context string) error {
	number := strings.TrimSuffix(column.FloatValue(x).String(), ".0")
	return sqlstate.Errorf(sqlstate.DatatypeMismatch, "%s does not fit the %s %s", number, to, context)
}
