package exec

import (
	"cmp"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/join"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/set"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// When a join has its build rows, it knows which rows of the other side can have a match. So the
// scans of that side get a runtime filter, which drops the other rows early, and leaves out
// chunks.

const (
	// usefulFilter is the part of a column's values up to which a condition is worth its cost.
	usefulFilter = 0.7
	// maxFilterStrings is the largest number of strings in a condition.
	maxFilterStrings = 1 << 16
	// maxFarApart is the largest number of build rows from which a condition is made if their
	// numbers are far apart. To make a larger set takes longer than the join.
	maxFarApart = 1 << 12
	// maxToSend is the same for a scan on other nodes, whose dropped rows need not travel.
	maxToSend = 1 << 19
	// setBytes and sparseBytes are the most memory for a number in a set, if the numbers are close
	// together, and if they are far apart.
	setBytes, sparseBytes = 8, 160
)

// runtimeFilter is a condition for a scan, and the part of the values that passes it.
type runtimeFilter struct {
	cond plan.Expr
	part float64
}

// narrow gives the scans below probe the conditions that follow from the build rows of j. It
// leaves out those that do not fit in memory.
func (q *query) narrow(j *join.Join, probe plan.Node, memory *Memory) {
	build, by := j.Needed()
	for _, k := range by {
		var in *plan.In
		plan.PushRuntimeFilter(probe, k.Probe, func(s *plan.Scan, col int) {
			c := &plan.Column{Index: col, Name: s.Fields()[col].Name, T: s.Fields()[col].Type}
			all := plan.Distinct(s, c)
			useful := cmp.Or(q.opt.Trial.Useful, usefulFilter) * all
			if in == nil {
				apart := maxFarApart
				if plan.Has[*plan.Remote](probe) {
					apart = max(apart, int(min(s.Rows()/16, maxToSend)))
				}
				in = valuesOf(build, k, useful, apart, memory)
			}
			if in.List == nil && in.Set == nil || in.Set != nil && float64(in.Set.Len()) > useful {
				return
			}
			cond := *in
			cond.X = c
			if q.also == nil {
				q.also = map[*plan.Scan][]runtimeFilter{}
			}
			values := float64(len(in.List))
			if in.Set != nil {
				values = float64(in.Set.Len())
			}
			q.also[s] = append(slices.Clip(q.also[s]), runtimeFilter{&cond, values / all})
			slices.SortStableFunc(q.also[s], func(a, b runtimeFilter) int { return cmp.Compare(a.part, b.part) })
			if q.opt.Stats != nil {
				f := q.opt.Stats.Node(s)
				f.Narrowed = append(f.Narrowed, &cond)
			}
		})
	}
}

// valuesOf returns an In with the values of a build column, which may be an INT or have a
// dictionary. It returns an empty In for other columns, if there are too many values, and if memory
// has no room for them. apart limits the rows if their numbers are far apart.
func valuesOf(build *vector.Batch, k join.KeyColumns, most float64, apart int, memory *Memory) *plan.In {
	a, _, _, encoded := build.Array(k.Build)
	switch {
	case encoded && a.Type == column.Int:
		lo, hi, size := k.Lo, k.Hi, int64(setBytes)
		if words := (uint64(hi) - uint64(lo)) / bitsPerRow; words > uint64(a.N) {
			if size = sparseBytes; a.N > apart {
				break
			}
			if words > sparseBytes/16*uint64(a.N) { // else a window is faster, and fits in that size
				lo, hi = 1, 0
			}
		}
		if memory.Grow(size*int64(a.N), "a join") != nil {
			break
		}
		numbers := set.NewCollector(lo, hi)
		CollectInts(numbers, build, k.Build)
		return &plan.In{Set: set.Union(numbers)}
	case encoded && a.Dict != nil:
		return &plan.In{List: usedStrings(build, k.Build, a, int(min(most, maxFilterStrings)))}
	}
	return &plan.In{}
}

// usedStrings returns the strings of a, which is column i of b, or nil if there are more than most.
func usedStrings(b *vector.Batch, i int, a *column.Array, most int) []column.Value {
	codes := key.ColumnOperand(column.String, i)
	if codes.Load(b) != nil {
		return nil
	}
	used, values := make([]bool, a.Dict.Len()), []column.Value{}
	for k := range a.N {
		c := codes.All.Code(k)
		if used[c] || a.IsNull(k) {
			continue
		}
		if used[c] = true; len(values) == most {
			return nil
		}
		values = append(values, column.StringValue(a.Dict.Value(c)))
	}
	return values
}

// narrowed returns n with the conditions that joins have given it.
func (q *query) narrowed(n *plan.Scan) *plan.Scan {
	if len(q.also[n]) == 0 {
		return n
	}
	s := *n
	for _, f := range q.also[n] {
		s.RuntimeFilter = plan.And(s.RuntimeFilter, f.cond)
	}
	return &s
}

// narrows reports whether a scan in n has got a runtime filter.
func (q *query) narrows(n plan.Node) bool {
	s, ok := n.(*plan.Scan)
	return ok && q.also[s] != nil || slices.ContainsFunc(n.Inputs(), q.narrows)
}
