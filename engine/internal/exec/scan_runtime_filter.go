package exec

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/join"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/set"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/sorting"
)

// Once a join is built, it knows which probe rows can have a match. So the scans of the probe side
// get a runtime filter, which drops the other rows early and skips chunks.

const (
	// maxSelectivity is the largest fraction of a column's values that a worthwhile filter lets pass.
	maxSelectivity = 0.7
	// maxFilterStrings is the largest number of strings in a runtime filter.
	maxFilterStrings = 1 << 16
	// maxFilterText is the length of the longest one, unless they have a dictionary.
	maxFilterText = 256
	// maxSparseRows is the largest number of build rows from which a filter is made if their keys are
	// sparse numbers or UUIDs, or strings without a dictionary. Making a larger set takes longer than
	// the join.
	maxSparseRows = 1 << 12
	// maxRemoteSparseRows is the same for a scan on other nodes, whose dropped rows need not travel.
	maxRemoteSparseRows = 1 << 19
	// sparseBytes is the maximum memory per number in a sparse set.
	sparseBytes = 160
	// listedBytes is the memory per string in a list, with the sets that a scan makes of it.
	listedBytes = 256
	// A filter is a bitmap if that takes up to bitmapBytes for each build row, or if it fits in
	// cachedBytes and has fewer bytes than the scan has rows.
	bitmapBytes, cachedBytes = 32, 1 << 20
)

// runtimeFilter is a condition for a scan, and the fraction of the values that passes it.
type runtimeFilter struct {
	cond        plan.Expr
	selectivity float64
}

// addRuntimeFilters gives the scans below probe the runtime filters that follow from the build rows
// of j, which are those of from. It leaves out those that do not fit in memory.
func (q *query) addRuntimeFilters(j *join.Join, from, probe plan.Node, memory *Memory) {
	build, by := j.Needed()
	share := 1.0 // the fraction of all build rows, and so of all keys, that this node has
	if plan.IsPartition(from) {
		share = float64(build.Len()+1) / float64(plan.MaxRows(from)+1)
	}
	for _, k := range by {
		var in *plan.In
		whole := false // the build rows are a whole table, which probably has all foreign keys
		keys := 0.0    // the distinct values of that table
		optimize.PushRuntimeFilter(from, k.Build, func(s *plan.Scan, col int) {
			whole = whole || s.Table.Rows() == int64(build.Len())
			keys = max(keys, optimize.Distinct(s, &plan.Column{Index: col, T: s.Field(col).Type}))
		})
		optimize.PushRuntimeFilter(probe, k.Probe, func(s *plan.Scan, col int) {
			c := &plan.Column{Index: col, Name: s.Field(col).Name, T: s.Field(col).Type}
			all := foreignKeys(s, c, keys) * share
			maxValues := cmp.Or(q.opt.Trial.Useful, maxSelectivity) * all
			if whole && float64(build.Len()) > maxValues/8 && plan.Ranges(s, c) != nil {
				return // the estimate for a sorted column is too high if it has runs of equal values
			}
			if in == nil {
				maxSparse := maxSparseRows
				if j.OnlyFilters() || plan.Has[*plan.Remote](probe) {
					maxSparse = max(maxSparse, int(min(s.Rows()/16, maxRemoteSparseRows)))
				} else if s.Table.Traits().ReadsFile { // dropped rows are not decoded
					maxSparse = max(maxSparse, int(min(s.Rows()/128, maxRemoteSparseRows)))
				}
				cheapBytes, isSorted := min(s.Rows(), cachedBytes), plan.Ranges(s, c) != nil
				if share < 1 || j.OnlyFilters() { // the keys are spread thinly, or the rows would travel
					cheapBytes = s.Rows()
				} else if isSorted { // the bitmap is read in its order, so it need not fit in the cache
					cheapBytes = max(cheapBytes, s.Rows()/2)
				}
				in = q.valuesOf(build, k, filterLimits{maxValues, maxSparse, cheapBytes, share < 0.5 && isSorted}, memory)
			}
			if in.List == nil && in.Set == nil {
				return
			}
			values := float64(len(in.List))
			if in.Set != nil {
				if values = float64(build.Len()); values > maxValues/4 { // else counting them decides nothing
					values = float64(in.Set.Len())
				}
			}
			if values > maxValues {
				return
			}
			cond := *in
			cond.X = c
			q.addRuntimeFilter(s, &cond, values/all)
		})
	}
}

// foreignKeys estimates the distinct values of a column that refers to some keys. Statistics count
// far too few if some values are frequent. So an INT is taken to have all keys within its bounds.
func foreignKeys(s *plan.Scan, c *plan.Column, keys float64) float64 {
	values := optimize.Distinct(s, c)
	if b := plan.BoundsOf(s, c); b.Min.Valid && c.T == column.Int {
		values = max(values, min(keys, float64(b.Max.Int)-float64(b.Min.Int)+1, float64(s.Rows())))
	}
	return values
}

// addRuntimeFilter is narrowScan for a filter that EXPLAIN ANALYZE shows.
func (q *query) addRuntimeFilter(s *plan.Scan, cond plan.Expr, selectivity float64) {
	q.narrowScan(s, cond, selectivity)
	if q.opt.Stats != nil {
		f := q.opt.Stats.Node(s)
		f.RuntimeFilters = append(f.RuntimeFilters, cond)
	}
}

// narrowScan lets s drop the rows that fail cond.
func (q *query) narrowScan(s *plan.Scan, cond plan.Expr, selectivity float64) {
	if q.runtimeFilters == nil {
		q.runtimeFilters = map[*plan.Scan][]runtimeFilter{}
	}
	q.runtimeFilters[s] = append(slices.Clip(q.runtimeFilters[s]), runtimeFilter{cond, selectivity})
	sorting.Stable(q.runtimeFilters[s], func(a, b runtimeFilter) int { return cmp.Compare(a.selectivity, b.selectivity) })
}

// filterBy runs a join that only makes runtime filters. It does without them if its build rows do
// not fit in memory.
func (q *query) filterBy(n *plan.Join, s sink) error {
	memory := q.opt.Memory.child()
	defer memory.close()
	j := join.New(n, q.threads, memory)
	build := buildSink{j: j, text: q.text}
	err := q.isolated(func(q *query) error { return q.feed(n.Right, q.observe(n.Right, n, build)) })
	if err == nil {
		q.addRuntimeFilters(j, n.Right, n.Left, memory)
	}
	j.Release()
	if err != nil && !errors.Is(err, ErrOutOfMemory) {
		return err
	}
	return q.feed(n.Left, q.observe(n.Left, n, s))
}

// filterLimits say which forms of a runtime filter pay.
type filterLimits struct {
	values     float64
	sparseRows int // the most build rows with sparse keys, unless their bitmap fits in cheapBytes
	cheapBytes int64
	inRanges   bool // the node has some ranges of the keys, by which the scan is sorted
}

// bitmapOf returns the dense set of an INT column of the build rows, whose array is a. It
// returns nil if the query ends meanwhile.
func (q *query) bitmapOf(build *vector.Batch, a *column.Array, k join.KeyColumns, inRanges bool, memory *Memory) (s *set.Set) {
	switch {
	case !inRanges || a.Valid != nil || a.N == 0 || uint64(k.Hi-k.Lo)/8 < cachedBytes:
	case a.Layout == column.Int32:
		s = set.InPieces(a.I32)
	case a.Layout == column.Int64:
		s = set.InPieces(a.I64)
	}
	if s != nil {
		return s
	}
	numbers, copies := set.NewCollector(k.Lo, k.Hi), set.CopyBytes*int64(a.N)
	isWide := a.Layout == column.Int32 || a.Layout == column.Int64
	if !isWide || a.Valid != nil || memory.TryGrow(copies, "a join") != nil {
		CollectInts(numbers, build, k.Build)
		return numbers.Set()
	}
	defer memory.Shrink(copies)
	var err error
	if a.Layout == column.Int32 {
		err = set.CollectAll(q.ctx, q.threads, numbers, a.I32[:a.N])
	} else {
		err = set.CollectAll(q.ctx, q.threads, numbers, a.I64[:a.N])
	}
	if err != nil {
		return nil
	}
	return numbers.Set()
}

// valuesOf returns an In with the values of a build column, which may be an INT or a STRING. It
// returns an empty In for other columns, if there are too many values, and if memory has no room
// for them.
func (q *query) valuesOf(build *vector.Batch, k join.KeyColumns, limits filterLimits, memory *Memory) *plan.In {
	a, _, _, encoded := build.AnyArray(k.Build)
	switch {
	case encoded && a.Type == column.Int:
		bytes := int64((uint64(k.Hi) - uint64(k.Lo)) / 8)
		if bytes <= max(bitmapBytes*int64(a.N), limits.cheapBytes) && memory.TryGrow(bytes, "a join") == nil {
			return &plan.In{Set: q.bitmapOf(build, a, k, limits.inRanges, memory)}
		}
		if a.N <= limits.sparseRows && memory.TryGrow(sparseBytes*int64(a.N), "a join") == nil {
			numbers := set.NewCollector(1, 0)
			CollectInts(numbers, build, k.Build)
			return &plan.In{Set: set.Union(numbers)}
		}
	case encoded && a.Dict != nil:
		return &plan.In{List: usedStrings(build, k.Build, a, int(min(limits.values, maxFilterStrings)))}
	case encoded && a.Layout == column.UUIDs:
		if a.N <= min(limits.sparseRows, maxFilterStrings) && memory.TryGrow(listedBytes*int64(a.N), "a join") == nil {
			return &plan.In{List: distinctUUIDs(a)}
		}
	case !encoded && build.Len() <= maxSparseRows:
		return &plan.In{List: distinctStrings(build.Col(k.Build), memory)}
	}
	return &plan.In{}
}

// usedStrings returns the strings of a, which is column i of b, or nil if there are more than most.
func usedStrings(b *vector.Batch, i int, a *column.Array, most int) []column.Value {
	codes := key.ColumnOperand(column.String, i)
	if codes.Load(b) != nil {
		return nil
	}
	used, values := make([]uint64, a.Dict.Len()/64+1), []string{}
	for k := range a.N {
		c := codes.All.Code(k)
		if used[c/64]&(1<<(c%64)) != 0 || a.IsNull(k) {
			continue
		}
		used[c/64] |= 1 << (c % 64)
		if len(values) == most {
			return nil
		}
		values = append(values, a.Dict.Value(c))
	}
	return stringValues(values)
}

// distinctUUIDs returns the texts of an array of UUIDs, each once.
func distinctUUIDs(a *column.Array) []column.Value {
	var ids []key.UUID
	for row, id := range vector.UUIDsOf(a)[:a.N] {
		if !a.IsNull(row) {
			ids = append(ids, id)
		}
	}
	var distinct kernel.UUIDSet
	distinct.Add(make([]uint32, len(ids)), ids, nil)
	texts := make([]string, len(distinct.All))
	vector.FormatUUIDs(texts, distinct.All)
	return stringValues(texts)
}

// distinctStrings returns copies of the strings of v, each once. It returns nil if one is long.
func distinctStrings(v *vector.Vec, memory *Memory) []column.Value {
	if v.Type != column.String {
		return nil
	}
	bytes := listedBytes*int64(v.Len()) + v.TextLen()
	if memory.TryGrow(bytes, "a join") != nil {
		return nil
	}
	var distinct vector.Interner
	distinct.Reserve(v.Len())
	for row, s := range v.Strings() {
		if v.IsNull(row) {
			continue
		}
		if len(s) > maxFilterText {
			memory.Shrink(bytes)
			return nil
		}
		if code, isNew := distinct.Code(s); isNew {
			distinct.Strings[code] = strings.Clone(s)
		}
	}
	if len(distinct.Strings) == 0 {
		return nil
	}
	return stringValues(distinct.Strings)
}

func stringValues(strs []string) []column.Value {
	values := make([]column.Value, len(strs))
	for i, s := range strs {
		values[i] = column.StringValue(s)
	}
	return values
}

// withRuntimeFilters returns n with the runtime filters that joins have pushed down to it.
func (q *query) withRuntimeFilters(n *plan.Scan) *plan.Scan {
	if len(q.runtimeFilters[n]) == 0 {
		return n
	}
	s := *n
	for _, f := range q.runtimeFilters[n] {
		s.RuntimeFilter = plan.And(s.RuntimeFilter, f.cond)
	}
	return &s
}

// hasRuntimeFilter reports whether a scan in n has got a runtime filter.
func (q *query) hasRuntimeFilter(n plan.Node) bool {
	s, ok := n.(*plan.Scan)
	return ok && q.runtimeFilters[s] != nil || slices.ContainsFunc(n.Inputs(), q.hasRuntimeFilter)
}
