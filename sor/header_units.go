package sor

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
)

// Between the names of a CSV and its values may stand a line that is drawn there, and the units of
// the columns.

// endOfHeader returns the number of the last row before the values, given that of the names, and
// warnings about the rows between. With WithHeader, it leaves out only a rule.
func (h *head) endOfHeader(names int, given Header) (last int, doubts []string) {
	last = names
	for i := names + 1; i < min(names+maxHeaderRows, len(h.rows)); i++ {
		if isRule(h.rows[i]) {
			last = i
			continue
		}
		what, sure := h.annotation(i, names)
		if what == "" || !sure && given != AnyHeader || slices.Equal(h.rows[i], h.rows[names]) {
			break
		}
		if h.isRowOfTarget(i) {
			h.overruled = true
			if !sure {
				break
			}
			sure = false
		}
		if !sure || given != AnyHeader {
			advice := fmt.Sprintf(", and skip=%d, header=false, names=[…] leaves it out", h.linesBefore(i)+1)
			return last, append(doubts, h.doubtOnRival(names, i)+advice)
		}
		last = i
		doubts = append(doubts, fmt.Sprintf("left out %s below the header, as a row of %s; %s %s reads it as values",
			h.excerpt(i), what, h.optionsFor(names), csvOptions))
	}
	return last, doubts
}

// annotation returns what row i may have in place of values, or "". names is the header's row.
func (h *head) annotation(i, names int) (what string, sure bool) {
	if isDashes(h.rows[i]) && !slices.ContainsFunc(h.rows[i+1:], isDashes) { // else they are NULLs
		return "dashes", true
	}
	rows := withoutRepeats(h.rows[names], h.rows[i:])
	if maybe, sure := hasUnits(rows); maybe {
		return "units", sure && !hasRow(h.rows[i+1:], h.rows[i]) // only the first would be left out
	}
	return "", false
}

// withoutRepeats returns the rows below a header without those that repeat the header or the first
// of them, as files do that were concatenated.
func withoutRepeats(header []headField, rows [][]headField) [][]headField {
	isRepeat := func(r []headField) bool { return slices.Equal(r, header) || slices.Equal(r, rows[0]) }
	return slices.Concat(rows[:1], slices.DeleteFunc(slices.Clone(rows[1:]), isRepeat))
}

func hasRow(rows [][]headField, row []headField) bool {
	return slices.ContainsFunc(rows, func(r []headField) bool { return slices.Equal(r, row) })
}

// recursAboveUnits reports whether the first row comes again, and the second may have its units.
func recursAboveUnits(rows [][]headField) bool {
	if len(rows) < 3 || !hasRow(rows[2:], rows[0]) {
		return false
	}
	maybe, _ := hasUnits(withoutRepeats(rows[0], rows[1:]))
	return maybe
}

// strokes are the characters with which lines are drawn.
const strokes = "-=_~–—─━═"

// longestStroke returns the most strokes that a field has, or 0 if the row has other text.
func longestStroke(row []headField) (longest int) {
	for _, f := range row {
		n := 0
		for _, c := range f.text {
			if !strings.ContainsRune(strokes+"+:|┼ ", c) {
				return 0
			}
			n += oneIf(strings.ContainsRune(strokes, c))
		}
		longest = max(longest, n)
	}
	return longest
}

// isRule reports whether a row is a line drawn below the names, as sqlcmd and Markdown have it.
func isRule(row []headField) bool {
	hasHyphens := func(f headField) bool { return strings.Contains(f.text, "---") }
	return longestStroke(row) > 0 && slices.ContainsFunc(row, hasHyphens)
}

// isDashes reports whether a row is drawn like a rule, but may also stand for missing values.
func isDashes(row []headField) bool {
	n := longestStroke(row)
	return !isRule(row) && (n >= 3 || n > 0 && filled(row) > 1)
}

// hasUnits reports whether the first of the rows may have units: it has no figures, and words above
// figures. That is sure if all are known units, and a sign or a gap sets them apart from values.
func hasUnits(rows [][]headField) (maybe, sure bool) {
	isValue := func(f headField) bool { return f.isFigure() && !f.isUnit() }
	if slices.ContainsFunc(rows[0], isValue) {
		return false, false
	}
	if len(rows) > 1 && longestStroke(rows[1]) > 0 {
		rows = slices.Delete(slices.Clone(rows), 1, 2)
	}
	words, units, aboveFigures := 0, 0, 0
	likely, marked := false, false
	for col, f := range rows[0] {
		if f.missing || strings.Trim(f.text, strokes+"()[]") == "" {
			marked = true
			continue
		}
		words++
		units += oneIf(f.isUnit())
		if figuresBelow(rows, col, false) || f.isUnit() && onlyNumbersBelow(rows, col) {
			aboveFigures++
			likely = likely || f.isUnit() || strings.ContainsAny(f.text[:1], "([")
			marked = marked || strings.ContainsFunc(f.text, noLetter) && !f.numeric()
		}
	}
	alone := words == 1 && len(rows[0]) > 1 && rows[0][0].shape() == 0
	maybe = likely || aboveFigures > 1 || aboveFigures == 1 && alone
	return maybe, likely && marked && units == words
}

func onlyNumbersBelow(rows [][]headField, col int) bool {
	below := valuesBelow(rows, col)
	return below.numbers > 0 && below.numbers == below.all
}

// isUnit reports whether the value is like kg, (m/s²), °C, in 1000 $ or hh:mm.
func (f *headField) isUnit() bool {
	text := strings.ToLower(f.text)
	for word := range strings.FieldsFuncSeq(text, noLetter) {
		if !unitWords[word] {
			return false
		}
	}
	isSign := func(c rune) bool { return unicode.Is(unicode.Sc, c) || strings.ContainsRune("%‰°#", c) }
	if f.shape() == aNumber || !hasWord(text) && !strings.ContainsFunc(text, isSign) {
		return false
	}
	isFactor := strings.HasPrefix(text, "1/") || strings.HasPrefix(text, "1000 ")
	return isFactor || !f.numeric() && !f.isFigure()
}

var unitWords = setOf("unit units in per of nm µm um mm cm m km ft mi inch inches feet miles meters metres ha " +
	"µg μg ug mg g kg t kt lb lbs oz grams tons tonnes ml dl l gal liters litres mol mmol µmol umol ppm ppb " +
	"ns µs ms s sec seconds min minutes h hr hours d day days weeks months yr yrs year years yyyy dd hh ss utc " +
	"c f k deg degc degf degree degrees celsius kelvin rad north east pa hpa kpa mpa bar mbar dbar psi mmhg " +
	"n kn j kj mj cal kcal w kw mw gw wh kwh mwh gwh v mv kv a ma ohm hz khz mhz ghz db rpm bpm mph kph knots " +
	"bytes kb mb gb usd eur gbp chf jpy dollars euros percent pct count number pcs pieces persons " +
	"thousand thousands million millions")
