package sql

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/tables/summary"
	"github.com/eau2db/eau2/internal/types/times"
)

// withoutPlaceholders returns x for a test for NULL. Among dates, NA and the like are NULL there,
// as they are for COUNT. The test stays plain if no table can have any, since only then does it
// prune chunks and reach attached databases.
func (b *binder) withoutPlaceholders(x plan.Expr) plan.Expr {
	if !b.Dialect.Rules().CanonicalText || !plan.KindOf(x).Shown().IsTime() {
		return x
	}
	if !b.anyTimeColumn(mayHavePlaceholders) && !slices.ContainsFunc(b.readTables(), isSample) {
		return x
	}
	if present := plan.PresentTime(x); present != x {
		return plan.WithKind(present, plan.TypeOf(x).Kind)
	}
	return x
}

// mayHold reports whether x may have a text that is no time from a column of times. A column is
// found by its name; under another name, it may be any of the statement. The usual placeholders
// count wherever text can be stored, so that a statement still runs when it has removed them. For
// other texts, the error has the whole file of a sample read.
func (b *binder) mayHold(x plan.Expr, text string) bool {
	if !plan.KindOf(x).Of.IsTime() || isConstant(x) || plan.MakesTimes(x) {
		return false
	}
	name := nameOfColumn(x)
	isNamed := func(t plan.Table, col int) bool { return strings.EqualFold(t.Fields()[col].Name, name) }
	isKnown := b.anyTimeColumn(isNamed)
	return b.anyTimeColumn(func(t plan.Table, col int) bool {
		if isKnown && !isNamed(t, col) {
			return false
		}
		return mayHavePlaceholders(t, col) || !t.Traits().Typed && times.IsMissing(text)
	})
}

// readTables returns the tables that the statement has used so far.
func (b *binder) readTables() (tables []plan.Table) {
	if b.Target != nil && b.Target.Rows != nil {
		tables = append(tables, b.Target.Rows)
	}
	for name, t := range b.tables {
		isChecked := names.Macro.Has(name) // constraints see the values that are stored
		if t != nil && !isChecked {
			tables = append(tables, t)
		}
	}
	return tables
}

// anyTimeColumn reports whether a column of times of the readTables passes a test.
func (b *binder) anyTimeColumn(test func(t plan.Table, col int) bool) bool {
	for _, t := range b.readTables() {
		for col, k := range t.Kinds() {
			if k.Of.IsTime() && test(t, col) {
				return true
			}
		}
	}
	return false
}

// isSample reports whether t has only some rows of a file without types.
func isSample(t plan.Table) bool { return t.Traits().Sample && !t.Traits().Typed }

// mayHavePlaceholders reports whether a column of times may have other strings.
func mayHavePlaceholders(t plan.Table, col int) bool {
	if t.Traits().Typed {
		return false
	}
	hasOdd := func(chunk int) bool {
		notes := t.ChunkStats(chunk, col).Times
		return notes != nil && notes.Odd != ""
	}
	key := summary.Key{Name: "has placeholders", Col: col}
	return summary.Any(t.Traits().Summaries, key, summary.Chunks(t.Chunks()), hasOdd)
}
