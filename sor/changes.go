package sor

import (
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/readoptions"
	"github.com/eau2db/eau2/internal/times"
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
			w.noteChange(j, readoptions.NonFinite, "NaN")
		}
	}
}

func (w *worker) hasNumbers(j int) bool {
	return w.types[j] == column.Int || w.types[j] == column.Float || w.kinds[j].IsNumber()
}

func (w *worker) noteChange(j int, effect, text string) {
	if !w.unused[j] {
		w.tally.findings.Count(w.rd.schema.Fields[j].Name, effect, 1, func() string { return excerpt([]byte(text)) })
	}
}

// changeWarnings returns a warning for each of the first changes.
func (r *Report) changeWarnings() (warnings []string) {
	const most = 10
	for _, c := range r.SQL.Changes {
		warnings = append(warnings, fmt.Sprintf("column %s: %s such as %s %s",
			c.Column, count(c.Values, "value"), c.Example, c.Effect))
	}
	slices.Sort(warnings) // the order of the changes depends on where the parts begin
	if more := len(warnings) - most; more > 1 {
		return append(warnings[:most], fmt.Sprintf("%d more columns have values that were changed", more))
	}
	return warnings
}
