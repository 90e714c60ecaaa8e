package engine

import (
	"fmt"
	"math"
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/types/decimal"
)

// ColumnSlice is the values of a column, as Slice makes it.
type ColumnSlice struct {
	column Column
	n      int
	nulls  []bool
	text   []string // the values of a STRING column
	add    func(b *column.Builder, lo, hi int)
	check  func() error
	asText func() ColumnSlice // converts numbers for a column of digits
	floats []float64          // the values of a FLOAT column
}

// Slice returns values as those of the column called name. They must not change while they are
// used.
func Slice[T Native](name string, values []T) ColumnSlice { return SliceNulls(name, values, nil) }

// SliceNulls is Slice for a column with NULLs: row i is NULL if nulls[i] is true.
func SliceNulls[T Native](name string, values []T, nulls []bool) ColumnSlice {
	s := ColumnSlice{column: Column{Name: name, Type: nativeType[T]()}, n: len(values), nulls: nulls, check: func() error { return nil }}
	switch v := any(values).(type) {
	case []bool:
		s.add = func(b *column.Builder, lo, hi int) { copy(b.ExtendBools(hi-lo), v[lo:hi]) }
	case []int64:
		s.asText = func() ColumnSlice {
			texts := make([]string, len(v))
			for i, n := range v {
				texts[i] = strconv.FormatInt(n, 10)
			}
			return SliceNulls(name, texts, nulls)
		}
		s.add = func(b *column.Builder, lo, hi int) { copy(b.ExtendInts(hi-lo), v[lo:hi]) }
	case []float64:
		s.floats = v
		s.asText = func() ColumnSlice {
			texts := make([]string, len(v))
			for i, f := range v {
				if nulls == nil || !nulls[i] {
					texts[i] = decimal.OfFloat(f).String()
				}
			}
			return SliceNulls(name, texts, nulls)
		}
		s.add = func(b *column.Builder, lo, hi int) { copy(b.ExtendFloats(hi-lo), v[lo:hi]) }
		s.check = func() error {
			for i, f := range v {
				if (math.IsNaN(f) || math.IsInf(f, 0)) && (nulls == nil || !nulls[i]) {
					return fmt.Errorf("row %d: %v is not a value: FLOAT has no NaN and no infinity", i, f)
				}
			}
			return nil
		}
	case []string:
		s.text = v
		s.check = func() error {
			for i, text := range v {
				if err := column.CheckString(len(text)); err != nil {
					return fmt.Errorf("row %d: %w", i, err)
				}
			}
			return nil
		}
		s.add = func(b *column.Builder, lo, hi int) {
			for i := lo; i < hi; i++ {
				if nulls != nil && nulls[i] {
					b.AppendNull()
				} else {
					b.AppendString(v[i])
				}
			}
		}
		return s
	}
	dense := s.add
	s.add = func(b *column.Builder, lo, hi int) {
		from := b.Len()
		dense(b, lo, hi)
		if nulls != nil {
			for i, null := range nulls[lo:hi] {
				if null {
					b.SetNull(from + i)
				}
			}
		}
	}
	return s
}

// finite returns s with NULL for each NaN and infinity, and counts these in a Tally.
func (s ColumnSlice) finite(losses *loss.Tally) ColumnSlice {
	isMalformed := s.nulls != nil && len(s.nulls) != s.n // checkSlices reports that
	if s.floats == nil || isMalformed || s.check() == nil {
		return s
	}
	var lost loss.NonFinite
	nulls := make([]bool, s.n)
	copy(nulls, s.nulls)
	for i, f := range s.floats {
		if !nulls[i] && (math.IsNaN(f) || math.IsInf(f, 0)) {
			nulls[i] = true
			lost.Add(f)
		}
	}
	lost.Report(losses, s.column.Name)
	return SliceNulls(s.column.Name, s.floats, nulls)
}

func checkSlices(fields []Column, slices []ColumnSlice) (rows int, err error) {
	if len(slices) != len(fields) {
		return 0, fmt.Errorf("%d slices for %d columns", len(slices), len(fields))
	}
	for i, s := range slices {
		switch f := fields[i]; {
		case s.column != f:
			return 0, fmt.Errorf("slice %s %s for column %s %s", s.column.Name, s.column.Type, f.Name, f.Type)
		case s.n != slices[0].n:
			return 0, fmt.Errorf("column %s has %d rows, column %s has %d", f.Name, s.n, fields[0].Name, slices[0].n)
		case s.nulls != nil && len(s.nulls) != s.n:
			return 0, fmt.Errorf("column %s has %d rows, but whether they are NULL is said of %d", f.Name, s.n, len(s.nulls))
		}
		if err := s.check(); err != nil {
			return 0, fmt.Errorf("column %s: %w", s.column.Name, err)
		}
	}
	return slices[0].n, nil
}
