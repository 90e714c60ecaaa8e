package sor

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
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

// locateFindings gives the findings in joined files their files and lines.
func (rd *reader) locateFindings(ctx context.Context) error {
	found := &rd.report.SQL
	if rd.in.joined == nil || rd.o.SQL.Lines == readoptions.No || !found.HasPlaces() {
		return nil
	}
	var offsets []int64
	found.MapPlaces(func(p readoptions.Place) readoptions.Place {
		offsets = append(offsets, p.Offset)
		return p
	})
	slices.Sort(offsets)
	rows := make([]Problem, len(offsets))
	for i, offset := range offsets {
		rows[i].Offset = offset
	}
	if err := rd.in.joined.locateAll(ctx, rows); err != nil {
		return err
	}
	found.MapPlaces(func(p readoptions.Place) readoptions.Place {
		i, _ := slices.BinarySearch(offsets, p.Offset)
		return rows[i].place()
	})
	return nil
}
