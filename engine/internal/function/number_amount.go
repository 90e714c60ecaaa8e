package function

import (
	"fmt"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

var (
	// AmountOf returns the number in an amount. Its second argument is the type of that.
	AmountOf = withKind("NUMBER OF", amountsAs(column.Float), amountsAs(column.Int))
	// UnitOf returns the currency of an amount, or NULL.
	UnitOf = withKind("UNIT OF", Overload{Args: []column.Type{column.String}, Result: column.String, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		out.Own()
		for i, s := range args[0].Strings() {
			if unit := sqltype.UnitOf(s); unit == "" {
				out.SetNull(i)
			} else {
				out.SetTail(i, append(out.Tail(), unit...))
			}
		}
		return nil
	}})
	// OneUnit returns a sum, and reports it if the least and the greatest of its currencies differ.
	OneUnit = withKind("IN ONE UNIT", Overload{Args: []column.Type{column.Float, column.String, column.String}, Result: column.Float, NullSafe: true,
		Eval: func(args []*vector.Vec, out *vector.Vec) error {
			copy(out.Float, args[0].Float)
			out.AddNulls(args[0].Null)
			for i := range out.Float {
				if !args[1].IsNull(i) && args[1].Text(i) != args[2].Text(i) {
					out.Lost = append(out.Lost, int32(i))
				}
			}
			return nil
		}})
)

func amountsAs(result column.Type) Overload {
	return Overload{Args: []column.Type{column.String, column.String}, Result: result, Prepare: WithType(1, func(t sqltype.Type) Kernel {
		return func(args []*vector.Vec, out *vector.Vec) error {
			texts := args[0].Strings()
			return eachRow(out, func(i int) error {
				a, ok := sqltype.ParseAmount(texts[i], t.Point)
				if ok && result == column.Int {
					out.Int[i], ok = ParseInt(string(a.Append(nil)))
				} else if ok {
					out.Float[i], ok = a.Float()
				}
				if !ok {
					return errNull
				}
				if a.Unclear || t.Whole && result == column.Int && a.HasFraction() {
					out.Lost = append(out.Lost, int32(i))
				}
				return nil
			})
		}
	})}.safe()
}

// parseNumber is PARSE_NUMBER.
func parseNumber(s, point string) (float64, error) {
	if point != "." && point != "," {
		return 0, fmt.Errorf("the decimal mark is '.' or ',', not '%s'", point)
	}
	if a, ok := sqltype.ParseAmount(s, point[0]); ok && (a.Point == 0 || a.Point == point[0]) {
		if x, ok := a.Float(); ok {
			return x, nil
		}
	}
	return 0, errNull
}

func allDigits(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }

func isAmount(s string) bool {
	_, ok := sqltype.ParseAmount(s, 0)
	return ok
}

// IsUnclearAmount reports whether s is one number with a decimal point, and another with a comma.
func IsUnclearAmount(s string) bool {
	a, ok := sqltype.ParseAmount(s, 0)
	return ok && a.Unclear
}

// DescribeAmount returns what f, AmountOf or OneUnit, did to a value that it reports, and the
// advice.
func (f *Func) DescribeAmount(x, s string) (effect, advice string) {
	switch {
	case f == OneUnit:
		return "different currencies were added up for", "GROUP BY REGEXP_REPLACE(" + x + `, '[-+−()0-9., ]', '', 'g') keeps them apart`
	case IsUnclearAmount(s):
		return pointAssumed, pointAdvice(x)
	case isAmount(s) && len(s) < 20:
		return "a column of whole amounts rounded", "CAST(" + x + " AS DOUBLE) keeps the fraction"
	}
	return "AMOUNT gave NULL for", excludeAdvice(x, s)
}

const pointAssumed = "a decimal point, and commas between thousands, were assumed for"

func pointAdvice(x string) string {
	return "decimal = '.' or decimal = ',' in read_csv and LOAD says what the separator means, as does PARSE_NUMBER(" +
		x + ", '.') or PARSE_NUMBER(" + x + ", ',')"
}
