package format

import (
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

const keepDigits = "CAST(x AS STRING) keeps all digits"

// Narrow is for a caller that takes a value of the column called name as a double or an int64,
// which does not hold its digits. It warns for a FLOAT, and returns an error for an INT.
func (c *Converter) Narrow(name string, t column.Type, digits string) error {
	if t == column.Int {
		return sqlstate.Errorf(sqlstate.NumericValueOutOfRange, "INT overflow: column %s has %s; %s", name, digits, keepDigits)
	}
	c.Rounds(name, digits)
	return nil
}

// Rounds warns once that a double stands for some digits of the column called name.
func (c *Converter) Rounds(name, digits string) {
	c.warnOnce(name, keepDigits, func() string {
		return "decimals are rounded to the nearest double, such as " + digits + "; " + keepDigits
	})
}

// NarrowBatch calls Narrow for the columns of b that have too many digits for the types that c
// gives them.
func (c *Converter) NarrowBatch(columns []column.Field, b *vector.Batch) error {
	for i, f := range columns {
		if f.Type == column.String || f.Type == column.Bool || c.Converts(c.Kinds.At(i)) {
			continue
		}
		if _, _, _, isArray := b.AnyArray(i); isArray {
			continue
		}
		if digits := b.Col(i).FirstDigits(); digits != "" {
			if err := c.Narrow(f.Name, f.Type, digits); err != nil {
				return err
			}
		}
	}
	return nil
}

// isDecimal128 reports whether the values of a kind are numbers with a fixed scale that Arrow has a
// type for. Without a fixed scale, no decimal128 is known to hold all of them.
func isDecimal128(k sqltype.Kind) bool {
	declared := k.Of == column.LongDigits && k.Precision > 0 && k.Precision <= maxDigits
	return !k.AnyScale && (k.Of == column.Decimal || declared)
}

// TakesWide reports whether the Writer of f takes wide decimals of a kind as a plan has computed
// them, in place of FLOATs or INTs with Digits: as STRINGs with keys, or as column.Decimals.
func (f *Format) TakesWide(y Typing, k sqltype.Kind) bool {
	return f.isText() || f.IsParallel() && y.Converts(k) && k.Of == column.Decimal
}

// wideNumbers returns the numbers of a vector that TakesWide describes.
func wideNumbers(v *vector.Vec) func(row int) decimal.Number {
	if !v.IsNested() {
		return func(row int) decimal.Number { return decimal.OfKey(v.Text(row)) }
	}
	low, high := wordsIn(v)
	return func(row int) decimal.Number {
		n, _ := decimal.Split{High: high[row], Low: low[row]}.Number(int(v.Nested.Scale))
		return n
	}
}

// hasUnits reports whether v has the layout column.Decimals, with INTs as children.
func hasUnits(v *vector.Vec) bool {
	return v.IsNested() && v.Nested.Layout == column.Decimals && v.Nested.Children[0].Type == column.Int
}

// wordsIn returns the shapes.Words for the rows of such a vector.
func wordsIn(v *vector.Vec) (low, high []int64) { return shapes.Words(v.Nested.Gather(v.Nested.Rows)) }

// storedUnits returns the units of v, if it has them at a scale, and none is near or beyond a
// precision.
func storedUnits(v *vector.Vec, precision, scale int) (t parquet.Typed, ok bool) {
	if !hasUnits(v) || v.Nested.Lengths != nil || int(v.Nested.Scale) != scale {
		return t, false
	}
	low, high := wordsIn(v)
	t = parquet.Plain(&vector.Vec{Type: column.Int, Int: low, Null: v.Null})
	t.Words = make([][2]uint64, t.N)
	limit := math.Pow10(precision) * (1 - 1e-12)
	for i, word := range low {
		if math.Abs(float64(float64(high[i])*0x1p64)+float64(word)) > limit {
			return t, false
		}
		t.Words[i][0], t.Words[i][1] = uint64(word), uint64(high[i]+word>>63)
	}
	return t, true
}

// The digits that every FLOAT, and every INT, holds.
const floatDigits, intDigits = 15, 18

// decimals returns FLOATs, wide decimals, or the digits in STRINGs, in units of their scale. Those
// with too many digits become NULL.
func (c *Converter) decimals(name string, t sqltype.Type, v *vector.Vec) parquet.Typed {
	precision, scale := int(min(t.Precision, maxDigits)), int(min(t.Scale, maxDigits))
	factor, limit := math.Pow10(scale), math.Pow10(min(precision, floatDigits))
	if units := shortUnits(v, factor, limit); units != nil {
		return parquet.Plain(&vector.Vec{Type: column.Int, Int: units, Null: v.Null})
	}
	if units, ok := storedUnits(v, precision, scale); ok {
		return units
	}
	var wide func(row int) decimal.Number
	if v.Type == column.String && t.Storage != column.String {
		wide = wideNumbers(v)
	}
	r := wordsOf(v, func(dst *[2]uint64, row int) bool {
		if wide != nil {
			n := wide(row)
			units, fits := n.Split(scale)
			dst[0], dst[1] = uint64(units.Low), uint64(units.High+units.Low>>63)
			return fits && n.Magnitude() <= precision-scale || c.putUnits(dst, name, t, column.StringValue(n.String()))
		}
		if v.Type == column.Float && v.DigitsAt(row) == "" {
			if units := math.Round(v.Float[row] * factor); math.Abs(units) < limit {
				dst[0], dst[1] = uint64(int64(units)), uint64(int64(units)>>63)
				return true
			}
		}
		return c.putUnits(dst, name, t, v.Value(row))
	})
	if precision <= intDigits {
		r.Type, r.Int = column.Int, make([]int64, r.N)
		for i := range r.Words {
			r.Int[i] = int64(r.Words[i][0])
		}
	}
	return r
}

// shortUnits returns the FLOATs of v times factor. It returns nil unless all are nearly whole then,
// and below a limit.
func shortUnits(v *vector.Vec, factor, limit float64) []int64 {
	if v.Type != column.Float || v.Digits != nil {
		return nil
	}
	const rounds = 3 << 51 // a sum with it has no fraction
	units := make([]int64, len(v.Float))
	for i, x := range v.Float {
		x = float64(x * factor)
		whole := x + rounds - rounds
		if math.Abs(whole) < limit && math.Abs(x-whole) < 0.5 {
			units[i] = int64(whole)
		} else if !v.IsNull(i) {
			return nil
		}
	}
	return units
}

// putUnits writes the two words of a number whose units a FLOAT cannot compute exactly. It returns
// false if the value becomes NULL.
func (c *Converter) putUnits(words *[2]uint64, name string, t sqltype.Type, v column.Value) bool {
	precision, scale := int(min(t.Precision, maxDigits)), int(min(t.Scale, maxDigits))
	n, exact, ok := decimal.Number{}, true, v.Float-v.Float == 0
	if v.Type == column.String || v.Str != "" {
		n, exact, ok = decimal.Parse(v.Str)
	} else if ok {
		n = decimal.OfFloat(v.Float)
	}
	if !ok && v.Type == column.String {
		c.Lose(name, "texts that are no numbers became NULL", v.Str)
		return false
	}
	n, whole := n.Round(scale, decimal.HalfAway)
	hi, lo, fits := n.Units(scale)
	if !ok || !fits || n.Sign() != 0 && n.Magnitude() > precision-scale {
		c.Lose(name, "numbers with more digits than "+sqltype.Decimal(int(t.Precision), int(t.Scale)).String()+" has became NULL", v.String())
		return false
	}
	if v.Str != "" && (!exact || !whole) {
		c.Lose(name, "digits beyond the scale are rounded", v.Str)
	}
	words[0], words[1] = lo, uint64(hi)
	return true
}
