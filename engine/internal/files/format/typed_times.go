package format

import (
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/calendar"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// ConvertsTimes reports whether a column has dates or timestamps that get a type of their own.
func (c *Converter) ConvertsTimes(col int) bool {
	k := c.Kinds.At(col)
	return k.Of.IsTime() && c.Converts(k)
}

// input returns a column of b for c: with the numbers of times if c converts these.
func (c *Converter) input(b *vector.Batch, col int) *vector.Vec {
	if c.ConvertsTimes(col) {
		return b.Native(col)
	}
	if v := c.uuidRows(b, col); v != nil {
		return v
	}
	if k := c.Kinds.At(col); subtypesInArrow[k.Sub] == nil && c.Converts(k) && b.IsNested(col) {
		if v := b.Nested(col); hasUnits(v) || k.IsNested() && v.IsLight() {
			return v
		}
	}
	return b.Col(col)
}

// Instants returns a column of b for which ConvertsTimes holds, as the INTs that its type stores.
// Record takes these in place of the strings.
func (c *Converter) Instants(name string, b *vector.Batch, col int) *vector.Vec {
	return c.instants(name, c.Kinds.At(col), unitOf(c.columnType(col, column.String)), b.Native(col))
}

// instants returns dates or timestamps as INTs in a unit. v has their strings, the numbers of a
// scale, or such INTs already.
func (c *Converter) instants(name string, k sqltype.Kind, unit times.Unit, v *vector.Vec) *vector.Vec {
	if v.Type == column.Int && v.Times == nil {
		return v
	}
	if t := v.Times; t != nil && t.Unit == unit && !t.HasOdd() && !slices.ContainsFunc(t.Forms, times.Form.Verbatim) {
		return &vector.Vec{Type: column.Int, Int: v.Int, Null: v.Null}
	}
	out := &vector.Vec{Type: column.Int, Int: make([]int64, v.Len())}
	out.AddNulls(v.Null)
	read := func(row int, text string) {
		var ok bool
		if out.Int[row], ok = c.instant(name, k, unit, text); !ok {
			out.SetNull(row)
		}
	}
	if v.Times == nil {
		for row := range out.Int {
			if !v.IsNull(row) {
				read(row, v.Text(row))
			}
		}
		return out
	}
	common := unit.Common(v.Times.Unit)
	factor, divisor := int64(v.Times.Unit/common), int64(unit/common)
	warned := false
	for row, n := range v.Int {
		switch {
		case v.IsNull(row):
		case !v.IsInstant(row):
			read(row, v.TimeText(row))
		case divisor == 1:
			out.Int[row] = n * factor
		default:
			var rest int64
			out.Int[row], rest = calendar.Divide(n*factor, divisor)
			if rest != 0 && !warned {
				c.Lose(name, leftOut(unit), v.TimeText(row))
				warned = true
			}
		}
	}
	return out
}

// instant returns the number of a date or timestamp. It returns false if the value becomes NULL.
func (c *Converter) instant(name string, k sqltype.Kind, unit times.Unit, text string) (n int64, ok bool) {
	infinite := int64(math.MaxInt64) // DuckDB writes infinity so
	if unit == times.Day {
		infinite = math.MaxInt32
	}
	switch times.Infinity(text) {
	case "infinity":
		return infinite, true
	case "-infinity":
		return -infinite, true
	}
	at, ok := k.Time(text)
	if ok {
		n, ok = unit.Number(at) // a column has nanoseconds only if they reach all its times
	}
	if !ok {
		c.Lose(name, "texts that are no times became NULL", text)
		return 0, false
	}
	at.Clock = false
	if unit.Time(n) != at {
		c.Lose(name, leftOut(unit), text)
	}
	return n, true
}

// leftOut says what happens to times that are finer than a unit.
func leftOut(unit times.Unit) string {
	if unit == times.Day {
		return "times of day are left out"
	}
	return "digits beyond microseconds are left out"
}
