package optimize

import (
	"cmp"
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// estimator computes and caches cardinality estimates: how many rows operators return.
type estimator struct {
	Options
	acrossStages bool // see Estimator

	cache   map[plan.Node]float64
	domains map[nodeColumn]float64
	sampled map[sampledFilter]float64
	costs   map[plan.Node]float64
	ordered map[plan.Node]plan.Node // the results of order for relations

	lookUnique, areUnique map[tableColumn]bool
	frequent              map[tableColumn]frequencies
}

type sampledFilter struct {
	table  plan.Table
	filter string
}

func newEstimator(o Options) *estimator {
	return &estimator{
		Options: o, cache: map[plan.Node]float64{}, sampled: map[sampledFilter]float64{}, costs: map[plan.Node]float64{},
		ordered: map[plan.Node]plan.Node{}, domains: map[nodeColumn]float64{},
		lookUnique: map[tableColumn]bool{}, areUnique: map[tableColumn]bool{}, frequent: map[tableColumn]frequencies{},
	}
}

// Rows estimates how many rows n returns.
func Rows(n plan.Node) float64 { return newEstimator(Options{}).rows(n) }

// Estimator returns Rows with the estimates that OptimizeWith has with some options. They ignore
// how a plan has since been cut into stages.
func Estimator(o Options) func(plan.Node) float64 {
	s := newEstimator(o)
	s.acrossStages = true
	return s.rows
}

// CrossRows estimates the rows of the largest join in n that has no condition and that no LIMIT
// ends early. It returns 0 if there is no such join.
func CrossRows(n plan.Node) float64 { return newEstimator(Options{}).crossRows(n) }

func (s *estimator) crossRows(n plan.Node) float64 {
	rows := 0.0
	switch n := n.(type) {
	case *plan.Filter:
		if j := joinTestedBy(n); j != nil {
			return max(s.crossRows(j.Left), s.crossRows(j.Right))
		}
	case *plan.Limit:
		return 0
	case *plan.Join:
		if n.Kind == plan.Inner && n.On == nil {
			rows = max(s.rows(n.Left)*s.rows(n.Right), n.Ungrouped)
		}
	}
	for _, in := range n.Inputs() {
		rows = max(rows, s.crossRows(in))
	}
	return rows
}

// scanRows returns how many rows pass the filter of n.
func (s *estimator) scanRows(n *plan.Scan) float64 {
	n = sampledScan(n)
	rows := float64(n.Rows())
	if n.Filter == nil || rows == 0 {
		return rows
	}
	f := sampledFilter{n.Table, n.Filter.String()}
	part, ok := s.sampled[f]
	if !ok {
		part = s.sample(n)
		s.sampled[f] = part
	}
	return rows * part
}

// sampledScan returns the scan that a sample reads for n.
func sampledScan(n *plan.Scan) *plan.Scan {
	if n = prunedScan(n); n.Filter == nil || !plan.AnySubexpr(n.Filter, plan.IsChecked) {
		return n
	}
	unchecked := *n // a sample must start no check
	unchecked.Filter = plan.Rewrite(n.Filter, plan.WithoutCheck)
	return &unchecked
}

// sample returns the fraction of the rows of n that pass its filter.
func (o Options) sample(n *plan.Scan) float64 {
	if o.Sample != nil {
		if part, ok := o.Sample(n); ok {
			return part
		}
	}
	return Selectivity(n, n.Filter)
}

// sampleFiles samples the filters on files in some plans together, since each decodes a chunk.
func (s *estimator) sampleFiles(plans []plan.Node) {
	if s.Together == nil {
		return
	}
	var scans []*plan.Scan
	var filters []sampledFilter
	for _, n := range plan.Leaves[*plan.Scan](&plan.Union{Ins: plans}) {
		if n.Filter == nil || !n.Table.Traits().ReadsFile {
			continue
		}
		if n = sampledScan(n); n.Filter == nil || n.Rows() == 0 {
			continue
		}
		f := sampledFilter{n.Table, n.Filter.String()}
		if _, known := s.sampled[f]; !known && !slices.Contains(filters, f) {
			scans, filters = append(scans, n), append(filters, f)
		}
	}
	parts, done := make([]float64, len(scans)), make([]bool, len(scans))
	s.Together(scans, func(i int) { parts[i], done[i] = s.sample(scans[i]), true })
	for i, f := range filters {
		if done[i] {
			s.sampled[f] = parts[i]
		}
	}
}

// rows returns how many rows n returns, but at least 1.
func (s *estimator) rows(n plan.Node) float64 {
	r, ok := s.cache[n]
	if !ok {
		r = s.estimate(n)
		if s.Distort != nil {
			r = s.Distort(r)
		}
		r = max(1, r)
		s.cache[n] = r
	}
	return r
}

func (s *estimator) estimate(n plan.Node) float64 {
	switch n := n.(type) {
	case *plan.Scan:
		return s.scanRows(n)
	case *plan.Read:
		return float64(n.Estimate)
	case *plan.Filter:
		if r, ok := n.Input.(*plan.Read); ok && plan.Subqueries(n) == nil {
			return s.rows(r) * max(0.5, s.scanRows(Narrow(r.Sample, plan.Conjuncts(n.Cond)...))) / float64(max(1, r.Sample.Rows()))
		}
		if w, ok := n.Input.(*plan.Window); ok && w.Top > 0 {
			return s.topRows(w, n.Cond)
		}
		return s.rows(n.Input) * Selectivity(n.Input, n.Cond)
	case *plan.Sort, *plan.Limit:
		return min(s.rows(n.Inputs()[0]), float64(plan.MaxRows(n)))
	case *plan.Aggregate:
		return s.groups(n.Input, n.Keys)
	case *plan.Merge:
		if s.acrossStages {
			return s.rows(n.Aggregate)
		}
	case *plan.Partial:
		if s.acrossStages {
			return s.rows(n.Aggregate)
		}
	case *plan.Exchange:
		if s.acrossStages && n.Input != nil {
			return s.rows(n.Input)
		}
	case *plan.Union:
		rows := 0.0
		for _, in := range n.Ins {
			rows += s.rows(in)
		}
		return rows
	case *plan.Working:
		if n.Number > 0 {
			return n.Estimate
		}
		return unknownDistinct
	case *plan.Recursion:
		return s.rows(n.First) + 10*s.rows(n.Next)
	case *plan.Join:
		return s.joinRows(n)
	case *plan.FlatMap:
		if n.Func == nil {
			return s.rows(n.Input) * elementsOf(n)
		}
		if v := constantRows(n.Input); v != nil && n.Func == function.Series {
			return seriesRows(v)
		}
		if n.Func == function.Dates || n.Func == function.StepwiseDates {
			return s.rows(n.Input) * unknownDistinct
		}
	}
	if in := n.Inputs(); len(in) > 0 {
		return s.rows(in[0])
	}
	return float64(plan.MaxRows(n))
}

// topRows estimates the rows of n that pass cond, from which its Top has come.
func (s *estimator) topRows(n *plan.Window, cond plan.Expr) float64 {
	width := plan.WidthOf(n.Input)
	testsNumber := func(e plan.Expr) bool { return refersTo(e, func(col int) bool { return col >= width }) }
	_, others := split(plan.Conjuncts(cond), testsNumber)
	return min(s.rows(n.Input), float64(n.Top)*s.groups(n.Input, n.Partition)) * Selectivity(n, plan.And(others...))
}

// seriesRows returns how many INTs the function Series returns for the rows of v.
func seriesRows(v *plan.Values) float64 {
	rows := 0.0
	for _, r := range v.Rows {
		if step := float64(r[2].Int); step != 0 {
			rows += max(0, (float64(r[1].Int)-float64(r[0].Int))/step)
		}
	}
	return rows
}

// groups estimates how many distinct values some keys have together in the rows of n.
func (s *estimator) groups(n plan.Node, keys []plan.Expr) float64 {
	keys = slices.Clone(keys)
	values := make(map[plan.Expr]float64, len(keys))
	for _, k := range keys {
		values[k] = s.combinations(n, []plan.Expr{k})
	}
	slices.SortStableFunc(keys, func(a, b plan.Expr) int { return cmp.Compare(values[b], values[a]) })
	var independent []plan.Expr
	known := columnsAmong(n)
	for i, k := range keys {
		if i > 0 && known.computes(k) {
			continue
		}
		independent = append(independent, k)
		if known.add(k) && i < min(len(keys)-1, maxDeterminingKeys) {
			known = s.likelyClosure(n, known).columns
		}
	}
	return min(s.combinations(n, independent), s.operandCombinations(n, independent))
}

// operandCombinations returns the combinations of the columns from which some keys are computed.
// That bounds the groups of the keys. The method combinations misses this bound, since it follows
// only plain columns into the inputs of n.
func (s *estimator) operandCombinations(n plan.Node, keys []plan.Expr) float64 {
	if !slices.ContainsFunc(keys, isComputed) || slices.ContainsFunc(keys, plan.Volatile) {
		return math.Inf(1)
	}
	columns := plan.ColumnsOf(n)
	var operands []plan.Expr
	for _, i := range plan.ColumnsIn(keys...) {
		operands = append(operands, columns[i])
	}
	return s.combinations(n, operands)
}

// maxDeterminingKeys is the number of keys of an aggregate of which groups asks what they
// determine.
const maxDeterminingKeys = 4

// combinations is groups for independent keys. Those from one input have no more combinations than
// it has rows.
func (s *estimator) combinations(n plan.Node, keys []plan.Expr) float64 {
	if len(keys) == 0 {
		return 1
	}
	all, inputs := 1.0, n.Inputs()
	below := make([][]plan.Expr, len(inputs))
	for _, k := range keys {
		var from plan.Source
		if c, ok := k.(*plan.Column); ok {
			from = plan.Origin(n, c)
		}
		if i := slices.Index(inputs, from.Input); i >= 0 {
			below[i] = append(below[i], from.Expr)
		} else {
			all *= s.domain(n, k)
		}
	}
	for i, in := range inputs {
		all *= s.combinations(in, below[i])
	}
	return min(all, s.rows(n))
}

// matches describes a join by its sides.
type matches struct {
	pairs       float64 // the number of pairs of rows that match
	left, right float64 // the fraction of the rows of each side whose keys have a match
	residual    float64 // the selectivity of the conditions beside the keys
}

// matchesOf estimates how the sides of n match.
func (s *estimator) matchesOf(n *plan.Join) matches {
	left, right := s.rows(n.Left), s.rows(n.Right)
	keys, rest := n.Keys()
	m := matches{left: 1, right: 1}
	l, r := compositeKey{rows: float64(plan.MaxRows(n.Left))}, compositeKey{rows: float64(plan.MaxRows(n.Right))}
	for _, k := range keys {
		d := s.keyDomains(n.Inputs(), []plan.Expr{k.Left, k.Right})
		l.keys, r.keys = append(l.keys, d[0]), append(r.keys, d[1])
		m.left, m.right = m.left*min(1, d[1]/d[0]), m.right*min(1, d[0]/d[1])
	}
	m.left, m.right = min(m.left, right/r.distinct()), min(m.right, left/l.distinct())
	selectivity := 1 / joinDivisor(l, r)
	if len(keys) == 1 && n.Kind == plan.Inner {
		if skew := s.skewOf(n.Inputs(), []plan.Expr{keys[0].Left, keys[0].Right}); skew != nil {
			selectivity = max(selectivity, skew.selectivity([]int{0, 1}, func(int) float64 { return math.Inf(1) }))
		}
	}
	m.residual = 1
	for _, c := range plan.Conjuncts(rest) {
		if pattern := patternOf(c); pattern != nil {
			m.residual *= patternSelectivity(&plan.Join{Left: n.Left, Right: n.Right}, pattern)
		} else if !isRecheck(c) {
			m.residual *= defaultSelectivity
		}
	}
	m.pairs = left * right * selectivity * m.residual
	return m
}

// joinRows estimates the rows of a join.
func (s *estimator) joinRows(n *plan.Join) float64 {
	left := s.rows(n.Left)
	if n.Kind == plan.Mark {
		return left
	}
	m := s.matchesOf(n)
	switch n.Kind {
	case plan.Semi:
		return left * m.left
	case plan.Anti:
		return left * max(0.1, 1-m.left*m.residual)
	case plan.Single:
		m.pairs = min(m.pairs, left)
	}
	rows := m.pairs
	if n.KeepLeft {
		rows += left - min(left*m.left, m.pairs)
	}
	if n.KeepRight {
		right := s.rows(n.Right)
		rows += right - min(right*m.right, m.pairs)
	}
	return rows
}

// domain estimates how many distinct values e has in n before conditions on other columns. These
// remove rows from both sides of a join, but not values from its domain.
func (s *estimator) domain(n plan.Node, e plan.Expr) float64 {
	c, ok := e.(*plan.Column)
	if !ok {
		return Distinct(n, e)
	}
	switch n.(type) {
	case *plan.Project, *plan.Join: // they add no conditions on one column
		if from := plan.OriginBelowJoins(n, c); from.Input != nil {
			return s.domain(from.Input, from.Expr)
		}
	}
	d, ok := s.domains[nodeColumn{n, c.Index}]
	if !ok {
		d = columnDomain(n, c)
		s.domains[nodeColumn{n, c.Index}] = d
	}
	return d
}

type nodeColumn struct {
	node plan.Node
	col  int
}

func columnDomain(n plan.Node, c *plan.Column) float64 {
	d := Distinct(n, c)
	var about []plan.Expr
	eachFact(n, 0, func(f plan.Expr) {
		if x := comparedColumn(f); x != nil && x.Index == c.Index && !contains(about, f) {
			about = append(about, f)
		}
	})
	if cond := plan.And(about...); cond != nil {
		d *= Selectivity(n, cond)
	}
	return max(1, d)
}

// overlap returns how many INTs lie within all bounds, as far as these are known.
func overlap(bounds ...plan.Bounds) float64 {
	lo, hi := math.Inf(-1), math.Inf(1)
	for _, b := range bounds {
		if b.Min.Valid && b.Min.Type == column.Int {
			lo, hi = max(lo, float64(b.Min.Int)), min(hi, float64(b.Max.Int))
		}
	}
	return max(hi-lo+1, 1)
}

// keyDomains returns the domains of keys that must be equal, each over one of ins. A column of
// which little more is known than its number of rows is taken for a foreign key: it has no more
// values than any of the others.
func (s *estimator) keyDomains(ins []plan.Node, keys []plan.Expr) []float64 {
	bounds, domains := make([]plan.Bounds, len(ins)), make([]float64, len(ins))
	for i, in := range ins {
		bounds[i] = plan.BoundsOf(in, keys[i])
	}
	for i, in := range ins {
		domains[i] = s.domainIn(in, keys[i], overlap(bounds...))
		if scan, col := plan.ScanOf(in, keys[i]); lacksDistinctCount(in, keys[i]) && 2*scanDistinct(scan, col) > float64(scan.Rows()) {
			for k, other := range ins {
				domains[i] = min(domains[i], Distinct(other, keys[k]))
			}
		}
	}
	return domains
}

// domainIn is domain for the key of a join, of which only some values can match. Conditions usually
// choose among those: a calendar has 200 years, but a query asks for one of the five with sales.
func (s *estimator) domainIn(n plan.Node, e plan.Expr, matching float64) float64 {
	d := s.domain(n, e)
	if scan, ok := n.(*plan.Scan); ok && d > matching {
		return max(matching, min(d, Distinct(n, e)*s.rows(n)/float64(max(1, scan.Rows()))))
	}
	if c, ok := e.(*plan.Column); ok && d > matching {
		if from := plan.OriginBelowJoins(n, c); from.Input != nil {
			return min(d, s.domainIn(from.Input, from.Expr, matching))
		}
	}
	return d
}

// compositeKey describes the join key on one side: the number of distinct values of each column,
// and the unfiltered row count.
type compositeKey struct {
	keys []float64
	rows float64
}

func (c compositeKey) distinct() float64 {
	d := 1.0
	for _, k := range c.keys {
		d *= k
	}
	return min(d, max(1, c.rows))
}

// joinDivisor returns the factor by which an equi-join of two sides is smaller than their cross
// join.
func joinDivisor(l, r compositeKey) float64 {
	most := 1.0
	for i := range l.keys {
		most *= max(l.keys[i], r.keys[i])
	}
	if len(l.keys) < 2 {
		return most
	}
	// Several columns have fewer combinations than the product of their values, and not more than
	// there are rows: an order has few of all parts.
	a, b := l.distinct(), r.distinct()
	if a == l.rows && b == r.rows {
		return min(most, a, b)
	}
	return min(most, max(a, b))
}

// usualElements is the estimated length of a list.
const usualElements = 4

// elementsOf estimates the rows that n returns for each row of its input.
func elementsOf(n *plan.FlatMap) float64 {
	if c, ok := n.Lists[0].X.(*plan.Const); ok && n.Lists[0].Separator == "" {
		return float64(jsontext.Len(c.Value.Str))
	}
	return usualElements
}

// prunedScan is Prune for estimates. The result must not be changed.
func prunedScan(n *plan.Scan) *plan.Scan {
	if !n.IsMemoized() || n.Filter == nil {
		return Prune(n)
	}
	return plan.Memoize(n, "pruned", 0, func(int) *plan.Scan { return Prune(n).Memoized() })
}
