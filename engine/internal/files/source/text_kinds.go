package source

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
	"github.com/eau2db/eau2/sor"
)

// decideKinds sets the kinds of t as a table of all rows would. report declares its columns.
func (t *textTable) decideKinds(ctx context.Context, s *sample, report *sor.Report) error {
	for col, k := range s.Kinds() {
		if col < len(t.fields) && t.fields[col] == s.fields[col] {
			t.kinds.Set(col, k)
		}
	}
	for i, col := range t.cols {
		d, first := report.Declaration(col), s.times.Profile(col)
		if t.fields[col].Type != column.String {
			t.kinds.Set(col, sqltype.NewType(t.fields[col].Type, d.Kind).Kind)
			continue
		}
		if !first.First.IsSettled() {
			first = times.Profile{} // the ranges have these rows, too
		}
		d.Order = cmp.Or(s.times.Order, d.Order)
		d, err := t.declaration(ctx, i, d, first)
		if err != nil {
			return err
		}
		all := slices.Values(t.statsOfColumn(i))
		t.kinds.Set(col, d.Decide(all, all))
	}
	return nil
}

// statsOfColumn returns the statistics of t.cols[i] in each range.
func (t *textTable) statsOfColumn(i int) []column.Stats {
	all := make([]column.Stats, len(t.stats))
	for r, stats := range t.stats {
		all[r] = stats[i]
	}
	return all
}

// declaration returns d with the kind of t.cols[i], a column of strings, unless d has one. p
// describes the rows before those of t.
func (t *textTable) declaration(
	ctx context.Context, i int, d sqltype.Declaration, p times.Profile,
) (_ sqltype.Declaration, err error) {
	all := t.statsOfColumn(i)
	hasTimes := len(p.First) > 0 || slices.ContainsFunc(all, func(s column.Stats) bool { return s.Times != nil })
	if d.Given || d.Of != column.NoKind || !hasTimes {
		return d, nil
	}
	for r, s := range all {
		var first times.Sample
		if s.Nulls < s.Rows && !p.First.IsSettled() {
			if first, err = t.firstValues(ctx, r, t.cols[i]); err != nil {
				return d, err
			}
		}
		p.Add(times.ProfileOf(first, s.Times, s.Rows-s.Nulls))
	}
	k := sqltype.KindOfProfile(p, d.Order)
	if p.IsPartial && k.Of.IsTime() {
		return d, errIrregular
	}
	return sqltype.Declaration{Kind: k, Given: true}, nil
}

// firstValues returns the classes of the first values of a column in a range. It parses the range
// unless this node has done so.
func (t *textTable) firstValues(ctx context.Context, r, col int) (times.Sample, error) {
	key := [2]int{r, col}
	if _, isKnown := t.parsed.firstValues.Load(key); !isKnown {
		if _, err := t.parse(ctx, r, t.cols, false); err != nil && !errors.Is(err, errEmptyRange) {
			return nil, err
		}
	}
	found, _ := t.parsed.firstValues.Load(key)
	first, _ := found.(times.Sample)
	return first, nil
}

func (p *parsedRanges) putFirstValues(r int, cols []int, found readoptions.InferredTimes) {
	for _, col := range cols {
		p.firstValues.Store([2]int{r, col}, found.Profile(col).First)
	}
}
