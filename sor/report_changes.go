package sor

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// isNonFinite reports whether a text is a word for NaN or infinity.
func isNonFinite(text []byte) bool {
	s := borrow(trimBlanks(text))
	return strings.EqualFold(strings.TrimPrefix(s, "-"), "nan") || times.Infinity(s) != ""
}

// noteNull counts a word that is NULL among the numbers of column j, if it is a number elsewhere.
func (w *worker) noteNull(j int, text []byte) {
	if w.rd.schema.Kinds != nil && w.hasNumbers(j) && isNonFinite(text) {
		w.noteChange(j, readoptions.NonFinite, borrow(text))
	}
}

// noteUnderflow counts a number of column j that is too small for its type, and so becomes 0. x is
// the FLOAT nearest to its text.
func (w *worker) noteUnderflow(j int, text []byte, x float64) {
	const leastShort = math.SmallestNonzeroFloat32 / 2 // it is rounded to the even neighbour
	if math.Abs(x) > leastShort || w.rd.schema.Kinds == nil {
		return
	}
	var digits [40]byte
	if len(significantDigits(digits[:0], text)) == 0 {
		return
	}
	if x == 0 && !w.reportsAltered[j] || x != 0 && w.queriesShortFloats(j) {
		w.noteChange(j, readoptions.Underflow, borrow(text))
	}
}

// queriesShortFloats reports whether a query gives column j floats of 32 bits. A table tells of all
// that it rounds to these.
func (w *worker) queriesShortFloats(j int) bool {
	casts := &w.o.SQL.Casts
	if casts.Into != readoptions.Query || !w.rd.schema.Typed[j] {
		return false
	}
	return casts.Types[w.o.givenName(w.rd.schema.Fields[j].Name)].Type().Sub == sqltype.Float32
}

// noteBareNaNs counts the NaNs among the numbers of a JSON vector. Python writes them for missing
// values of any type, so the scanner has taken them for null.
func (w *worker) noteBareNaNs(v *vector) {
	if w.rd.layout.Format != JSON || w.rd.schema.Kinds == nil || v.n == 0 {
		return
	}
	names := w.rd.layout.Names[:min(len(w.rd.layout.Names), len(w.types))]
	for rest := borrow(v.buf[v.at(0):v.lines[v.n-1].hi]); ; {
		before, after, found := strings.Cut(rest, "NaN")
		if !found {
			return
		}
		rest = after
		before, isValue := strings.CutSuffix(strings.TrimRight(before, " "), ":")
		before = strings.TrimSuffix(strings.TrimRight(before, " "), `"`)
		j := slices.Index(names, before[strings.LastIndexByte(before, '"')+1:])
		if isValue && j >= 0 && w.hasNumbers(j) {
			w.current = v.lines[v.n-1].hi - len(rest) - len("NaN")
			w.noteChange(j, readoptions.NonFinite, "NaN")
		}
	}
}

func (w *worker) hasNumbers(j int) bool {
	return w.types[j] == column.Int || w.types[j] == column.Float || w.kinds[j].IsNumber()
}

// atRow makes a row of the vector the current one.
func (w *worker) atRow(row int) { w.current = w.scanner.vector.at(row) }

// place returns the place of the current row. That takes a pass over the block.
func (w *worker) place() readoptions.Place { return w.describe(w.current, -1, "").place() }

// isBefore reports whether the current row comes before a place. Casts do not keep to the order of
// the rows.
func (w *worker) isBefore(p readoptions.Place) bool {
	return w.block.offset+int64(w.current-w.block.lo) < p.Offset
}

// noteChange counts a value of column j in the current row that fits only with a loss.
func (w *worker) noteChange(j int, effect, text string) {
	if w.unused[j] {
		return
	}
	c, isNew := w.tally.findings.Count(w.rd.schema.Fields[j].Name, effect, 1)
	if isNew || w.isBefore(c.First) {
		c.Example, c.First = excerpt([]byte(text)), w.place()
	}
}

// noteMismatch counts a value of column j in the current row that becomes NULL.
func (w *worker) noteMismatch(j int, text []byte) {
	w.tally.mismatches[j]++
	m, isKnown := w.tally.findings.Mismatches[j]
	if !isKnown || w.isBefore(m.First) {
		m.First = w.place()
	} else if m.Class == readoptions.TextClass {
		return
	}
	m.Class = classOfNumber(w.castText(text, false))
	w.tally.findings.AddMismatch(j, m)
}

// classOfNumber is readoptions.ClassOf for a field that may be an integer such as 3e9 or $3,000.
func classOfNumber(field string) readoptions.Class {
	if class := readoptions.ClassOf(field); class != readoptions.TextClass {
		return class
	}
	a, ok := sqltype.ParseAmount(field, 0)
	if isOdd := a.Doubtful || a.Irregular || a.Unit == "%"; !ok || isOdd {
		return readoptions.TextClass
	}
	x, err := strconv.ParseFloat(string(a.Append(nil)), 64)
	if err != nil || readoptions.ClassOf(strconv.FormatFloat(x, 'f', -1, 64)) != readoptions.IntegerClass {
		return readoptions.TextClass
	}
	return readoptions.IntegerClass
}

// locateFindings gives the findings in joined or rewritten files their files and lines.
func (rd *reader) locateFindings(ctx context.Context) error {
	invalid := Problem{Line: rd.report.InvalidLine}
	rd.origins.locate(&invalid)
	rd.report.InvalidLine = invalid.Line
	found := &rd.report.SQL
	if rd.o.SQL.Lines == readoptions.No || !found.HasPlaces() {
		return nil
	}
	var before []readoptions.Place
	found.MapPlaces(func(p readoptions.Place) readoptions.Place {
		before = append(before, p)
		return p
	})
	byOffset := func(a, b readoptions.Place) int { return cmp.Compare(a.Offset, b.Offset) }
	sorting.Sort(before, byOffset)
	rows := make([]Problem, len(before))
	for i, p := range before {
		rows[i] = Problem{Line: p.Line, Offset: p.Offset}
	}
	if err := rd.locateAll(ctx, rows); err != nil {
		return err
	}
	found.MapPlaces(func(p readoptions.Place) readoptions.Place {
		i, _ := slices.BinarySearchFunc(before, p, byOffset)
		return rows[i].place()
	})
	return nil
}
