package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// Statistics only estimate the distinct values of a column, and know nothing of their frequencies.
// Where a plan depends on more, the optimizer runs a small query through Options.Read.
//
// A constraint is no proof that a column is unique, since it may not be enforced. The rows are: a
// plan is for one version of each table, also in the plan cache.

// tableColumn is a column of a table.
type tableColumn struct {
	table plan.Table
	col   int
	view  plan.View
}

func columnOf(s *plan.Scan, col int) tableColumn {
	return tableColumn{s.Table, s.Cols[col], s.View(col)}
}

// wholeColumn returns a scan of all rows of one column of s.
func wholeColumn(s *plan.Scan, col int) *plan.Scan {
	whole := &plan.Scan{Table: s.Table, Cols: []int{s.Cols[col]}, Kinds: s.Kinds}
	if s.Views != nil {
		whole.Views = []plan.View{s.Views[col]}
	}
	return whole
}

// looksUnique reports whether the statistics of a column suggest that no value is repeated.
func (s *estimator) looksUnique(scan *plan.Scan, col int) bool {
	const tolerance = 0.9 // the counts of distinct values are estimates
	key := columnOf(scan, col)
	unique, ok := s.lookUnique[key]
	if !ok {
		whole := wholeColumn(scan, col)
		z := whole.ZoneMap(0)
		values := whole.Rows()
		if !z.Incomplete {
			values -= z.Nulls
		}
		unique = scanDistinct(whole, 0) >= tolerance*float64(values)
		s.lookUnique[key] = unique
	}
	return unique
}

// A column is read for a proof if it has up to proofFactor times the rows whose work that can save,
// or at most cheapProofRows. It is never read if it has more than maxProofRows.
const proofFactor, cheapProofRows, maxProofRows = 4, 1 << 13, 1 << 25

// canProveUnique reports whether reading a column pays, if that can save the work on some rows. It
// does not for a file, since no later query could use the answer.
func (s *estimator) canProveUnique(scan *plan.Scan, col int, gain float64) bool {
	isPlain := scan.View(col) == plan.View{} && !scan.HidesDigits(col)
	if s.Read == nil || scan.Table.Traits().BaseID == "" || !isPlain {
		return false
	}
	return paysToRead(float64(scan.Table.Rows()), gain)
}

func paysToRead(rows, gain float64) bool {
	return rows <= min(max(proofFactor*gain, cheapProofRows), maxProofRows)
}

// isKnownUnique reports whether proveUnique has been true for a column.
func (s *estimator) isKnownUnique(scan *plan.Scan, col int) bool {
	return s.areUnique[columnOf(scan, col)]
}

// proveUnique reports whether no value of a column is repeated, except for NULL.
func (s *estimator) proveUnique(scan *plan.Scan, col int) bool {
	key := columnOf(scan, col)
	unique, ok := s.areUnique[key]
	if !ok {
		whole := wholeColumn(scan, col)
		count := plan.Agg{Func: aggregate.Count, Args: plan.ColumnsOf(whole), T: column.Int}
		distinct := count
		distinct.Distinct = true
		rows, ok := s.Read(&plan.Aggregate{Input: whole, Aggs: []plan.Agg{count, distinct}, Names: []string{"all", "distinct"}})
		unique = ok && rows[0][0] == rows[0][1]
		s.areUnique[key], s.lookUnique[key] = unique, unique
	}
	return unique
}

// provesNoError reports whether n has been run without an error. It does not run a plan that reads
// a file, or many more rows than gain.
func (o Options) provesNoError(n plan.Node, gain func() float64) bool {
	isFile := func(s *plan.Scan) bool { return s.Table.Traits().BaseID == "" }
	if o.Read == nil || !repeatable(n) || !runsAlone(n) {
		return false
	}
	if slices.ContainsFunc(plan.Leaves[*plan.Scan](n), isFile) || !paysToRead(scannedRows(n), gain()) {
		return false
	}
	counts := &plan.Aggregate{Input: n, Names: plan.NamesOf(n)}
	for _, c := range plan.ColumnsOf(n) {
		counts.Aggs = append(counts.Aggs, plan.Agg{Func: aggregate.Count, Args: []plan.Expr{c}, T: column.Int})
	}
	_, ok := o.Read(OptimizeWith(counts, o))
	return ok
}

// runsAlone reports whether n needs neither the result of a subquery nor a round of a recursion.
func runsAlone(n plan.Node) bool { return !hasSubqueries(n) && !plan.ReadsWorking(n) }

// frequencies has the fractions of the rows that have the most frequent values of a column.
type frequencies map[column.Value]float64

const (
	// Frequent values are counted in frequencyRows rows, which come from up to frequencyChunks
	// chunks.
	frequencyRows, frequencyChunks = 4096, 4
	// A frequent value has at least one in rarestFrequent of these.
	rarestFrequent = 128
)

// frequentValues returns the frequent values of e in the table from which n has it, without those
// that the filter of its scan excludes.
func (s *estimator) frequentValues(n plan.Node, e plan.Expr) frequencies {
	scan, col := plan.ScanOf(n, e)
	if scan == nil || plan.DeferredOf(scan) != nil || e.Type() == column.Float {
		return nil
	}
	all, ok := s.frequent[columnOf(scan, col)]
	if !ok {
		all = s.countFrequent(wholeColumn(scan, col))
		s.frequent[columnOf(scan, col)] = all
	}
	passing, p := frequencies{}, newPruner()
	for v, part := range all {
		if !p.excludes(scan.Filter, col, v) {
			passing[v] = part
		}
	}
	return passing
}

// excludes reports whether cond is true for no row that has a value in a column. cond may be nil.
func (p *pruner) excludes(cond plan.Expr, col int, v column.Value) bool {
	if cond == nil {
		return false
	}
	p.stats = func(i int) column.Stats {
		if i == col {
			return column.Stats{Rows: 1, Min: v, Max: v}
		}
		return column.Stats{}
	}
	return !p.outcomes(cond).t
}

// countFrequent returns the frequent values in a sample of a scan of one column.
func (s *estimator) countFrequent(whole *plan.Scan) frequencies {
	chunks := whole.ChunkList()
	if len(chunks) == 0 || len(chunks) > 1 && plan.Ranges(whole, plan.ColumnsOf(whole)[0]) != nil {
		return nil // in a sorted column, each value seems frequent among its neighbors
	}
	parts, sample, size := min(len(chunks), frequencyChunks), &plan.Union{}, 0
	if whole.Table.Traits().ReadsFile {
		parts = 1
	}
	for i := range parts {
		part := *whole
		part.Chunks = []int{chunks[(2*i+1)*len(chunks)/(2*parts)]}
		rows := min(frequencyRows/parts, whole.Table.ChunkRows(part.Chunks[0]))
		sample.Ins, size = append(sample.Ins, &plan.Limit{Input: &part, Limit: int64(rows)}), size+rows
	}
	counts := &plan.Aggregate{
		Input: sample, Keys: plan.ColumnsOf(sample), Names: []string{"value", "rows"},
		Aggs: []plan.Agg{{Func: aggregate.Count, T: column.Int}},
	}
	least := plan.IntConst(int64(max(2, size/rarestFrequent)))
	rows, _ := s.Read(&plan.Filter{Input: counts, Cond: plan.Operator(">=", plan.ColumnsOf(counts)[1], least)})
	all := frequencies{}
	for _, row := range rows {
		if row[0].Valid {
			all[row[0]] = float64(row[1].Int) / float64(size)
		}
	}
	return all
}

// keySkew describes the columns of a join that must be equal, each of another input.
type keySkew []frequencies

// minSkewedPairs is the size of a cross product below which frequent keys do no harm.
const minSkewedPairs = 1 << 16

// skewOf returns the frequent values of keys that must be equal, each over one of ins. It returns
// nil unless two of them can repeat: a unique key has at most one match for each row.
func (s *estimator) skewOf(ins []plan.Node, keys []plan.Expr) keySkew {
	if s.Read == nil {
		return nil
	}
	most := 1.0
	for _, in := range ins {
		most *= max(1, s.rows(in))
	}
	if most < minSkewedPairs {
		return nil
	}
	var repeating []int
	pairs := 1.0
	for i, in := range slices.Backward(ins) { // the first may be a deep tree, which is slow to analyze
		if len(repeating)+i == 0 {
			break
		}
		if !s.likelyClosure(in, columnsAmong(in, keys[i])).unique {
			repeating, pairs = append(repeating, i), pairs*s.rows(in)
		}
	}
	if len(repeating) < 2 || pairs < minSkewedPairs {
		return nil
	}
	skew := make(keySkew, len(ins))
	for _, i := range repeating {
		skew[i] = s.frequentValues(ins[i], keys[i])
	}
	return skew
}

// selectivity returns the fraction of the cross product of some inputs in which all keys have one
// value that is frequent in at least two of them. domain returns the distinct values of an input.
func (k keySkew) selectivity(inputs []int, domain func(input int) float64) float64 {
	var parts []float64
	for first, i := range inputs {
		for v := range k[i] {
			has := func(i int) bool { return k[i][v] > 0 }
			if slices.ContainsFunc(inputs[:first], has) || !slices.ContainsFunc(inputs[first+1:], has) {
				continue
			}
			part := 1.0
			for _, i := range inputs {
				part *= max(k[i][v], 1/domain(i))
			}
			parts = append(parts, part)
		}
	}
	slices.Sort(parts) // the plan must not depend on the order of a map
	sum := 0.0
	for _, part := range parts {
		sum += part
	}
	return sum
}
