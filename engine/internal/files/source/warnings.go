package source

import (
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/sor"
)

// losses is what was lost when the table of a file was made. Each statement puts the part that
// concerns it into words. Statements share it, so it never changes.
type losses struct {
	texts    []string    // about the file as a whole
	types    []string    // see columnfile.File.Warnings
	report   *sor.Report // nil for Parquet and Arrow
	isSample bool        // the report is that of the first rows
}

// warnings returns the lines for a statement. l may be nil.
func (l *losses) warnings(s readoptions.Statement) []string {
	if l == nil {
		return nil
	}
	all := slices.Clone(l.texts)
	for _, w := range l.types {
		if !isAboutUnread(w, s.Columns) {
			all = append(all, w)
		}
	}
	if l.report == nil {
		return all
	}
	s.IsSample = l.isSample
	return append(all, l.report.WarningsFor(s)...)
}

// isAboutUnread reports whether a warning is about a column that is not read. nil means all.
func isAboutUnread(warning string, read map[string]bool) bool {
	_, rest, _ := strings.Cut(warning, ": column ")
	if read == nil || !strings.Contains(rest, ": ") {
		return false
	}
	for name := range read {
		if strings.Contains(warning, "column "+name+": ") || strings.Contains(warning, "column "+name+" ") {
			return false
		}
	}
	return true
}

// NoteReads notes which columns of the files a bound plan reads. Warnings leaves out the others.
// Bind does that for the plan of a query, but not for those that run while it is bound.
func (s *Files) NoteReads(n plan.Node) {
	for _, f := range s.files {
		isStreamed := s.stream != nil && s.stream.file == f
		if f.table == nil || !isStreamed && f.lost.warnings(readoptions.Statement{File: f.name()}) == nil {
			continue // the analysis takes as long as a small query
		}
		cols, scans := optimize.ReadColumns(n, f.table)
		if scans > 0 && f.read == nil {
			f.read = map[string]bool{}
		}
		for col, field := range f.table.Fields() {
			if _, found := slices.BinarySearch(cols, col); found || scans > 0 && hasOnlyNulls(f.table, col) {
				f.read[field.Name] = true
			}
		}
	}
}

// hasOnlyNulls reports whether the binder may have replaced a column by NULL. The plan then does
// not show its use.
func hasOnlyNulls(t Table, col int) bool {
	for chunk := range t.Chunks() {
		if s := t.ChunkStats(chunk, col); s.Rows == 0 || s.Nulls < s.Rows {
			return false
		}
	}
	return true
}

// Warnings returns what was lost when the files were read, and which schemas are estimates.
// quoteName writes the name of a column in advice, and table is that of an INSERT in SQL, or "".
func (s *Files) Warnings(quoteName func(string) string, table string) (all []string) {
	for _, f := range s.files {
		o := f.loadOptions()
		query := readoptions.Statement{File: f.name(), HasList: o.Columns != nil && o.Types == nil, QuoteName: quoteName}
		if f.hasOnlyTypesOfTable() {
			query.Table, query.Appends, query.Inserts = table, true, true
		}
		if !s.readsAll {
			query.Columns = f.read
		}
		own := slices.Concat(f.found, f.lost.warnings(query))
		query.Columns = nil // NoteReads does not know the tables of shares
		for _, lost := range f.shares.lost {
			own = append(own, lost.warnings(query)...)
		}
		all = append(all, f.redacted(own)...)
		t := f.estimate
		if first, ok := f.table.(*sample); ok && s.purpose == forSchema {
			t = first
		}
		if t != nil {
			all = append(all, fmt.Sprintf("%s: the columns are estimated from its first %s; SUMMARIZE reads all",
				f.name(), plan.Plural(t.first, "row")))
		}
	}
	return append(all, s.unitWarnings()...)
}
