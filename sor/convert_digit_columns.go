package sor

import (
	"strconv"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Options.Logical may give a FLOAT column a type that stores digits: see sqltype.Type.Seen. Such a
// column takes the fields that a FLOAT takes, and has their digits as strings.

// storesDigits reports whether an encoded type is such a one.
func storesDigits(encoded string) bool {
	t, _ := sqltype.DecodeType(encoded)
	return t.StoresDigits()
}

// roundedKinds returns the kinds of the columns whose digits are rounded while they are read.
func (s *Schema) roundedKinds() (kinds sqltype.Kinds) {
	for j, encoded := range s.Logical {
		if t, _ := sqltype.DecodeType(encoded); t.RoundsDigits() && j >= 0 && j < len(s.Fields) && s.Fields[j].Type == column.String {
			kinds.Set(j, t.Kind)
		}
	}
	return kinds
}

// digitStrings reads a column that stores digits.
func (w *worker) digitStrings(j int) {
	v, k := &w.scanner.vector, w.rounded[j]
	starts, ends := w.starts[:v.n], w.ends[:v.n]
	place, stride := v.column(j), 2*v.stride
	groups := w.spelling(j).PointsGroup
	text := append(w.text[:0], 0) // NULL ends before it starts
	for i := range starts {
		s, e := place[i*stride]+2, place[i*stride+1]
		digits, ok := k.TrimDigits(unsafe.String(unsafe.SliceData(v.buf[s:e]), e-s))
		if !ok || groups {
			digits = w.unusual(j, i, s, e).Str
		}
		starts[i], ends[i] = uint32(len(text)), 0
		if digits != "" {
			text = append(text, digits...)
			ends[i] = uint32(len(text))
		}
	}
	w.text, w.nulls = text, w.nulls[:0]
	if w.converters[j] != nil {
		text = w.castStrings(j, text, starts, ends)
	}
	if w.unused[j] {
		w.builders[j].ExtendBools(v.n)
		return
	}
	w.builders[j].ExtendStrings(text, starts, ends)
}

// asDecimal returns a field as a value of column j, which stores digits.
func (w *worker) asDecimal(j int, text []byte, quoted bool) (column.Value, fit) {
	v, fit := w.typedAs(j, column.Float, text, quoted)
	if !v.Valid {
		return column.Null(column.String), fit
	}
	k, digits := w.rounded[j], allDigits(text, v.Float)
	if _, whole, _ := decimal.Parse(digits); whole { // a query that must round the others warns
		var exact bool
		if digits, exact, _ = k.Fit(digits); !exact {
			w.noteChange(j, readoptions.Rounded, borrow(text))
		}
	}
	return column.StringValue(digits), fit
}

// allDigits returns those of a field that has been read as the FLOAT x.
func allDigits(text []byte, x float64) string {
	if len(text) > floatDigits {
		s := string(trimBlanks(text))
		if _, _, ok := decimal.Parse(s); ok && parsesAs(s, x) {
			return s
		}
	}
	return decimal.OfFloat(x).String()
}

func parsesAs(s string, x float64) bool {
	own, err := strconv.ParseFloat(s, 64)
	return err == nil && own == x
}
