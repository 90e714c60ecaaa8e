package sor

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sorting"
)

// Warnings returns a few sentences that say what was lost and which option would have kept it. It
// returns none if nothing was lost.
func (r *Report) Warnings() []string { return r.WarningsFor(readoptions.Statement{}) }

// TextWarnings returns those of the Warnings that are about workbooks, headers, rows of totals,
// notes, separators of thousands, altered numbers and invalid bytes.
func (r *Report) TextWarnings() []string {
	w := &warningList{Report: r}
	w.addTextWarnings()
	return w.lines
}

// WarningsFor is Warnings for a statement of the engine. They name the file, include the Problems,
// leave out the columns that the statement does not read, and have advice that suits it.
func (r *Report) WarningsFor(s readoptions.Statement) []string {
	w := &warningList{Report: r, statement: s}
	if s.IsSample {
		w.addTextWarnings()
		if r.Dropped > 0 {
			w.addProblems(" among the first " + count(r.Rows+r.Dropped, "row"))
		}
		w.addMismatches()
		return w.lines
	}
	if r.Latin {
		w.add("read as Windows-1252, because the text is not UTF-8; " + w.option("encoding=…") + " names another")
	}
	w.addTextWarnings()
	if r.Headers > 0 {
		w.add("the names of the columns came again, and were left out: " + count(r.Headers, "line"))
	}
	if r.Loose > 0 {
		w.addAt(readoptions.Place{Line: r.LooseLine},
			"a quote that begins a value and does not enclose it was kept, as in %s; %s keeps all quotes",
			count(r.Loose, "value"), w.option("quote=none"))
	}
	if s.File == "" {
		w.addDroppedRows()
	} else {
		w.addProblems("")
	}
	w.addMismatches()
	if r.ExtraFields > 0 {
		w.add("more fields than columns in " + count(r.ExtraFields, "row") + "; the rest were dropped" + w.adviceForFields())
	}
	return w.lines
}

// warningList puts a Report into words, with one line for each kind of loss.
type warningList struct {
	*Report
	statement readoptions.Statement
	lines     []string
}

// add adds warnings about the whole input.
func (w *warningList) add(texts ...string) {
	for _, text := range texts {
		w.addAt(readoptions.Place{}, "%s", text)
	}
}

// addAt adds a warning that begins with as much of its place as is known.
func (w *warningList) addAt(at readoptions.Place, format string, args ...any) {
	where := ""
	switch file := cmp.Or(at.File, w.statement.File); {
	case file != "" && at.Line > 0:
		where = fmt.Sprintf("%s:%d: ", file, at.Line)
	case file != "":
		where = file + ": "
	case at.Line > 0:
		where = fmt.Sprintf("line %d: ", at.Line)
	}
	w.lines = append(w.lines, where+fmt.Sprintf(format, args...))
}

func (w *warningList) addTextWarnings() {
	if w.workbooks == nil || w.statement.Columns == nil {
		w.add(w.Sheets...)
	} else {
		w.add(joinWorkbooks(w.workbooks, w.statement)...)
	}
	w.add(w.Doubts...)
	if !w.statement.IsSample {
		w.add(totalsWarnings(w.Totals, cmp.Or(w.options, csvOptions))...)
	}
	w.addAlteredNumbers()
	w.addChanges()
	if w.statement.IsSample {
		return
	}
	for _, s := range w.Suspects {
		w.add(s.warning())
	}
	isUnread := func(name string) bool { return !w.statement.Reads(name) }
	if unclear := slices.DeleteFunc(slices.Clone(w.unclear), isUnread); len(unclear) > 0 {
		w.add(fmt.Sprintf("numbers such as 1.250 in %s were read as fractions; if the point separates thousands, "+
			"write decimal = ',' %s, and else decimal = '.'", strings.Join(unclear, ", "), csvOptions))
	}
	if w.Long > 0 {
		w.add("the declared DECIMAL is exact up to 15 digits, which is too few for " + count(w.Long, "value") +
			"; DECIMAL(38, s) keeps 38 digits")
	}
	w.addInvalidBytes()
}

func (w *warningList) addInvalidBytes() {
	if w.Invalid == 0 {
		return
	}
	what := "bytes that are not UTF-8, or no characters of the encoding given, show as \ufffd"
	if w.Repaired {
		what = "values that are not UTF-8 were read as Windows-1252"
	}
	w.add(fmt.Sprintf("%s in %s, first in %s; for a CSV, the option encoding=… names another encoding",
		what, count(w.Invalid, "row"), cmp.Or(w.InvalidFile, fmt.Sprint("line ", w.InvalidLine))))
}

// addDroppedRows says why rows were dropped, for a caller that has the Problems themselves.
func (w *warningList) addDroppedRows() {
	if w.Malformed > 0 {
		w.add(count(w.Malformed, "malformed row") + " dropped")
	}
	if n := w.Dropped - w.Malformed; n > 0 {
		w.add(count(n, "row") + " dropped because a value did not fit its column: " +
			"sample=all, or types given by hand, would keep them")
	}
}

// addProblems adds the first Problems, after the number of dropped rows and a clause about it.
func (w *warningList) addProblems(clause string) {
	if w.Dropped > 0 {
		w.add(count(w.Dropped, "row") + " dropped" + clause)
	}
	valuesDropRows := w.Dropped > w.Malformed
	last := len(w.lines) + maxProblems
	for _, p := range w.Problems {
		switch {
		case len(w.lines) == last:
			return
		case p.Column == "":
			w.addAt(p.place(), "%s", p.Reason)
		case valuesDropRows || w.statement.Reads(p.Column):
			w.addAt(p.place(), "column %s: %s", p.Column, p.Reason)
		}
	}
}

// addChanges adds a line for each effect, which describes the first column that has it.
func (w *warningList) addChanges() {
	if len(w.SQL.Changes) == 0 {
		return
	}
	positions := map[string]int{}
	for i, f := range w.Fields {
		positions[f.Name] = i
	}
	changes := slices.Clone(w.SQL.Changes) // their order depends on where the parts begin
	sorting.Sort(changes, func(a, b readoptions.Change) int {
		return cmp.Or(positions[a.Column]-positions[b.Column], cmp.Compare(a.Column, b.Column))
	})
	byEffect := map[string][]readoptions.Change{}
	for _, c := range changes {
		if w.statement.Reads(c.Column) && c.Effect != readoptions.Unfit {
			byEffect[c.Effect] = append(byEffect[c.Effect], c)
		}
	}
	for _, effect := range slices.Sorted(maps.Keys(byEffect)) {
		var others otherColumns
		for _, c := range byEffect[effect][1:] {
			others.add(w.nameInTable(c.Column), c.Values)
		}
		c := byEffect[effect][0]
		c.Column = w.nameInTable(c.Column)
		if effect == readoptions.UnclearOrder {
			w.addUnclearDates(c, others.fields)
			continue
		}
		w.addAt(c.First, "column %s: %s such as %s %s%s%s",
			c.Column, count(c.Values, "value"), c.Example, effect, others, w.adviceForChanges(byEffect[effect]))
	}
}

func (w *warningList) addUnclearDates(first readoptions.Change, others []column.Field) {
	likewise := ""
	if others != nil {
		likewise = "; likewise in " + namesOf(others)
	}
	w.addAt(first.First, "column %s: %s in dates such as %s, so they stay as text%s; %s, 'mdy' or 'ymd' says which",
		first.Column, first.Effect, first.Example, likewise, w.option("dates='dmy'"))
}

// addMismatches adds one line for all columns with values that became NULL.
func (w *warningList) addMismatches() {
	var cols []int
	for col, n := range w.Mismatches {
		if n > 0 && w.statement.Reads(w.Fields[col].Name) {
			cols = append(cols, col)
		}
	}
	if cols == nil {
		return
	}
	var others otherColumns
	for _, col := range cols[1:] {
		others.add(w.Fields[col].Name, w.Mismatches[col])
	}
	first := cols[0]
	w.addAt(w.SQL.Mismatches[first].First, "column %s: values that are not %s became NULL in %s%s; %s",
		w.Fields[first].Name, w.typeName(first), count(w.Mismatches[first], "row"), others, w.adviceForMismatches(cols))
}

func (r *Report) typeName(col int) string {
	f := r.Fields[col]
	return cmp.Or(r.SQL.TypeNames[f.Name], r.Kinds[col].String(), f.Type.String())
}

// addAlteredNumbers adds one line for all columns with altered numbers.
func (w *warningList) addAlteredNumbers() {
	const maxExamples = 3
	var examples []string
	var cols []int
	var first readoptions.Place
	for col, f := range w.Fields {
		text := w.Altered[col]
		if text == "" || !w.statement.Reads(f.Name) {
			continue
		}
		effect := "are rounded"
		if hasLeadingZero([]byte(text)) {
			effect = "lose their leading zeros"
		}
		if examples == nil {
			first = w.SQL.Altered[col]
		}
		if len(examples) < maxExamples {
			examples = append(examples, fmt.Sprintf("numbers such as %s in column %s %s", text, f.Name, effect))
		}
		cols = append(cols, col)
	}
	if cols != nil {
		w.addAt(first, "%s; %s keeps all digits", strings.Join(examples, ", and "), w.adviceForTypes(cols, w.digitsType))
	}
}

// otherColumns are the columns that have lost values in the same way as the one that a warning
// describes.
type otherColumns struct {
	fields []column.Field
	values int64
}

func (o *otherColumns) add(name string, values int64) {
	o.fields = append(o.fields, column.Field{Name: name})
	o.values += values
}

// String returns the clause that the warning gets, or "".
func (o otherColumns) String() string {
	if o.fields == nil {
		return ""
	}
	return "; likewise " + count(o.values, "value") + " in " + namesOf(o.fields)
}
