package optimize

import (
	"cmp"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector/set"
)

// Statistics give the distinct count of each key, but not the correlation between keys. A
// customer's id, name and town make few groups, while three other columns with as many values make
// a group of each row. A sample of the table cannot tell either, since the other rows of their
// groups may lie far away. So MeasureGroups takes the keys of some rows, and counts all rows that
// have these keys.

const (
	seedRows = 32 // the rows whose keys are taken
	// maxMeasuredFraction is the largest fraction of the rows that is counted.
	maxMeasuredFraction = 1.0 / 256
)

// Reader returns the rows of a small plan, or false if it cannot. It may stop after some thousand
// rows.
type Reader func(plan.Node) (rows [][]column.Value, ok bool)

// MeasureGroups returns a low and a high estimate of the groups of n, as a fraction of the rows of
// its table. It ignores filters. It returns false unless the keys are columns of one table, and
// have enough values.
func MeasureGroups(n *plan.Aggregate, read Reader) (low, high float64, ok bool) {
	keys := keyScan(n)
	if keys == nil {
		return 0, 0, false
	}
	middle := *keys
	middle.Chunks = keys.ChunkList()[len(keys.ChunkList())/2:][:1]
	seeds, ok := read(&plan.Limit{Input: &middle, Limit: seedRows})
	if !ok || len(seeds) == 0 {
		return 0, 0, false
	}
	if keys.Filter, ok = likeSeeds(keys, seeds); !ok {
		return 0, 0, false
	}
	groups, ok := read(&plan.Project{
		Input: &plan.Aggregate{
			Input: keys, Keys: plan.ColumnsOf(keys), Names: append(plan.NamesOf(keys), "rows"),
			Aggs: []plan.Agg{{Func: aggregate.Count, T: column.Int}},
		},
		Exprs: []plan.Expr{&plan.Column{Index: len(keys.Cols), Name: "rows", T: column.Int}}, Names: []string{"rows"},
	})
	// Large groups are more likely to have a seed, and small ones are more numerous.
	rows := 0.0
	for _, g := range groups {
		rows, high = rows+float64(g[0].Int), high+1/float64(g[0].Int)
	}
	return float64(len(groups)) / rows, high / float64(len(groups)), ok && len(groups) > 0
}

// keyScan returns a scan of all rows with the keys of n as its columns, or nil if there is none.
func keyScan(n *plan.Aggregate) *plan.Scan {
	var keys, first *plan.Scan
	for _, k := range n.Keys {
		scan, col := plan.ScanOf(n.Input, k)
		if first = cmp.Or(first, scan); scan == nil || scan != first || len(scan.ChunkList()) == 0 {
			return nil
		}
		if keys == nil {
			keys = &plan.Scan{Table: scan.Table, Chunks: scan.Chunks, Kinds: scan.Kinds}
		}
		keys.Cols = append(keys.Cols, scan.Cols[col])
		if scan.Views != nil {
			keys.Views = append(keys.Views, scan.Views[col])
		}
	}
	return keys
}

// likeSeeds returns a condition for the rows of a scan that is true for the seeds, and for few
// other rows. It returns false if there is none.
func likeSeeds(scan *plan.Scan, seeds [][]column.Value) (plan.Expr, bool) {
	columns := plan.ColumnsOf(scan)
	worth := func(e plan.Expr) float64 {
		if e.Type() == column.Int {
			return Distinct(scan, e)
		}
		return Distinct(scan, e) / 4 // such a key takes longer to look up
	}
	slices.SortStableFunc(columns, func(a, b plan.Expr) int { return cmp.Compare(worth(b), worth(a)) })
	var conds []plan.Expr
	for _, c := range columns {
		conds = append(conds, among(c.(*plan.Column), seeds))
		if cond := plan.And(conds...); Selectivity(scan, cond) <= maxMeasuredFraction {
			return cond, true
		}
	}
	return nil, false
}

// among returns the condition that c has the value that it has in one of the rows.
func among(c *plan.Column, rows [][]column.Value) plan.Expr {
	in, null := &plan.In{X: c}, false
	var ints []int64
	for _, row := range rows {
		if v := row[c.Index]; !v.Valid {
			null = true
		} else if !slices.Contains(in.List, v) {
			in.List, ints = append(in.List, v), append(ints, v.Int)
		}
	}
	if in.List == nil {
		return &plan.IsNull{X: c}
	}
	if c.T == column.Int {
		in.List, in.Set = nil, set.Of(ints...)
	}
	if null {
		return plan.Or(in, &plan.IsNull{X: c})
	}
	return in
}
