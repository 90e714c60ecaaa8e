package sql

import (
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/names"
	"github.com/eau2db/eau2/internal/summary"
)

// withoutPlaceholders returns x for a test for NULL. Among dates, NA and the like are NULL there,
// as they are for COUNT. The test stays plain if no table can have any, since only then does it
// prune chunks and reach attached databases.
func (b *binder) withoutPlaceholders(x plan.Expr) plan.Expr {
	if !b.Dialect.Rules().CanonicalText || !plan.KindOf(x).Shown().IsTime() {
		return x
	}
	found := b.Target != nil && b.Target.Rows != nil && mayHavePlaceholders(b.Target.Rows)
	for name, t := range b.tables {
		isChecked := names.Macro.Has(name) // constraints see the values that are stored
		found = found || !isChecked && mayHavePlaceholders(t)
	}
	if !found {
		return x
	}
	if present := plan.PresentTime(x); present != x {
		return plan.WithKind(present, plan.TypeOf(x).Kind)
	}
	return x
}

// mayHavePlaceholders reports whether a column of times of t may have other strings.
func mayHavePlaceholders(t plan.Table) bool {
	if t == nil || t.Traits().Typed {
		return false
	}
	for col, k := range t.Kinds() {
		hasOdd := func(chunk int) bool {
			notes := t.ChunkStats(chunk, col).Times
			return notes != nil && notes.Odd != ""
		}
		key := summary.Key{Name: "has placeholders", Col: col}
		if k.Of.IsTime() && summary.Any(t.Traits().Summaries, key, summary.Chunks(t.Chunks()), hasOdd) {
			return true
		}
	}
	return t.Traits().Sample
}
