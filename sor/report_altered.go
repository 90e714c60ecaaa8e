package sor

import (
	"bytes"
	"encoding/binary"
	"math"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/kernel"
)

// SoR defines <02134> as an INT, and a number of any length as a FLOAT. Unlike those of a CSV, such
// columns cannot keep their texts, so with Options.ForTable a read reports the first number that
// each has altered.

// floatDigits is the number of digits that every FLOAT holds.
const floatDigits = 15

// reportsAltered reports whether values have chosen the type of column j: those of this SoR file,
// or those from which its table was made. A caller who gives a type has asked for the conversion.
func (rd *reader) reportsAltered(j int) bool {
	if !rd.schema.Typed[j] {
		return rd.layout.Format == SoR && rd.schema.Kinds != nil && !rd.standsForDecimal(j)
	}
	declared := rd.o.SQL.Casts.Types[rd.schema.Fields[j].Name]
	return declared.IsInferred && declared.Type().Of == column.NoKind
}

// seeksAltered reports whether an altered number of column j would be the first of the part to
// report.
func (w *worker) seeksAltered(j int) bool {
	return w.reportsAltered[j] && !w.unused[j] && w.tally.altered[j] == ""
}

// noteAltered notes a number of column j that has lost digits.
func (w *worker) noteAltered(j int, text []byte) {
	if w.tally.altered == nil {
		w.tally.altered = map[int]string{}
	}
	w.tally.altered[j] = strings.ReplaceAll(excerpt(text), `"`, "")
	w.tally.findings.AddAltered(j, w.place())
}

// isAltered reports whether the number v lacks digits of its text.
func isAltered(text []byte, v column.Value) bool {
	return hasLeadingZero(text) || v.Type == column.Float && isRounded(text, v.Float)
}

// isRounded reports whether a text has digits that are not those of x, the FLOAT nearest to it.
// Programs print a FLOAT with its fewest digits or with a fixed number, and neither counts.
func isRounded(text []byte, x float64) bool {
	const leastNormal = 0x1p-1022
	var given, printed [40]byte
	digits := significantDigits(given[:0], text)
	if len(digits) <= floatDigits && math.Abs(x) >= leastNormal {
		return false
	}
	hasDigits := func(precision int) bool {
		own := strconv.AppendFloat(printed[:0], x, 'e', precision, 64)
		return bytes.Equal(significantDigits(own[:0], own), digits)
	}
	return !hasDigits(-1) && (shapeOf(text) == shapeInt || !hasDigits(len(digits)-1))
}

// significantDigits returns the digits before a number's exponent, without zeros around them. It
// uses the memory of buf, which must be empty.
func significantDigits(buf, number []byte) []byte {
	for _, c := range number {
		if c == 'e' || c == 'E' {
			break
		}
		if isDigit(c) {
			buf = append(buf, c)
		}
	}
	return bytes.Trim(buf, "0")
}

// unroundedFloat reads a number that is too long for text.float. ok is false unless arithmetic
// proves that it is not rounded, which is much faster than parse and isRounded.
func unroundedFloat(text []byte) (x float64, ok bool) {
	const exactPowers = 22 // a float64 holds the powers of ten up to this one
	number, negative := bytes.CutPrefix(text, []byte{'-'})
	units, scale, ok := unitsOf(number)
	if !ok || scale < 0 || scale > exactPowers || scale == 0 && units >= 1e15 {
		return 0, false
	}
	// The quotient is rounded twice. The excess of its exact product over units corrects it.
	power := math.Pow10(scale)
	guess := float64(units) / power
	product := float64(guess * power)
	whole := uint64(product)
	excess := float64(int64(whole-units)) + (product - float64(whole)) + math.FMA(guess, power, -product)
	const margin = 1e-9 // far above the relative error of a step that matters
	step := excess / power
	x = guess - float64(step*(1-margin))
	isTie := x != guess-float64(step*(1+margin))
	ok = !isTie && math.Abs(math.FMA(x-guess, power, excess)) < 0.5-margin
	if negative {
		x = -x
	}
	return x, ok
}

// unitsOf returns a number without a sign as units / 10^scale. ok is false for other texts, and for
// more than 19 digits.
func unitsOf(text []byte) (units uint64, scale int, ok bool) {
	units, rest := withDigits(0, text)
	if len(rest) == len(text) {
		return 0, 0, false
	}
	if len(rest) > 0 && rest[0] == '.' {
		fraction := rest[1:]
		units, rest = withDigits(units, fraction)
		scale = len(fraction) - len(rest)
	}
	if len(rest) == 0 || rest[0] != 'e' && rest[0] != 'E' {
		return units, scale, len(rest) == 0
	}
	exponent, err := strconv.ParseInt(string(rest[1:]), 10, 16)
	return units, scale - int(exponent), err == nil
}

// withDigits appends the first digits of a text to n, until that has 19.
func withDigits(n uint64, text []byte) (_ uint64, rest []byte) {
	for len(text) >= 8 && n < 1e11 {
		eight, ok := kernel.EightDigits(binary.LittleEndian.Uint64(text), 8)
		if !ok {
			break
		}
		n, text = 1e8*n+eight, text[8:]
	}
	for i, c := range text {
		if !isDigit(c) || n >= 1e18 {
			return n, text[i:]
		}
		n = 10*n + uint64(c-'0')
	}
	return n, nil
}

// addAltered adds the altered numbers of the next part.
func (r *Report) addAltered(examples map[int]string) {
	for col, text := range examples {
		if r.Altered == nil {
			r.Altered = map[int]string{}
		}
		if r.Altered[col] == "" {
			r.Altered[col] = text
		}
	}
}
