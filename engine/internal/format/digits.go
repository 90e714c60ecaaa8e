package format

import (
	"math"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/decimal"
	"github.com/eau2db/eau2/internal/sqlstate"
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
func isDecimal128(k collate.Kind) bool {
	declared := k.Of == column.LongDigits && k.Precision > 0 && k.Precision <= maxDigits
	return !k.AnyScale && (k.Of == column.Decimal || declared)
}

// decimals returns FLOATs, or the digits in STRINGs, in units of their scale, as 128 bits. Those
// with too many digits become NULL.
func (c *Converter) decimals(name string, t collate.Type, typ arrow.DataType, v *vector.Vec) arrow.ArrayData {
	precision, scale, rows := int(min(t.Precision, maxDigits)), int(min(t.Scale, maxDigits)), v.Len()
	factor, limit := math.Pow10(scale), math.Pow10(min(precision, 15))
	words := make([]int64, 2*rows)
	valid, nulls := make([]byte, (rows+7)/8), rows
	for row := range rows {
		if v.IsNull(row) {
			continue
		}
		units := math.Inf(1)
		if v.Type == column.Float && v.DigitsAt(row) == "" {
			units = math.Round(v.Float[row] * factor)
		}
		if math.Abs(units) < limit {
			words[2*row], words[2*row+1] = int64(units), int64(units)>>63
		} else if !c.putUnits(words[2*row:], name, t, v.Value(row)) {
			continue
		}
		valid[row>>3] |= 1 << (row & 7)
		nulls--
	}
	buffers := []*memory.Buffer{memory.NewBufferBytes(valid), memory.NewBufferBytes(arrow.GetBytes(words))}
	return array.NewData(typ, rows, buffers, nil, nulls, 0)
}

// putUnits writes the two words of a number whose units a FLOAT cannot compute exactly. It returns
// false if the value becomes NULL.
func (c *Converter) putUnits(words []int64, name string, t collate.Type, v column.Value) bool {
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
		c.Lose(name, "numbers with more digits than "+collate.Decimal(int(t.Precision), int(t.Scale)).String()+" has became NULL", v.String())
		return false
	}
	if v.Str != "" && (!exact || !whole) {
		c.Lose(name, "digits beyond the scale are rounded", v.Str)
	}
	words[0], words[1] = int64(lo), hi
	return true
}
