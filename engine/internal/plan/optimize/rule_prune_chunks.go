package optimize

import (
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/tables/summary"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// PruneChunks removes the chunks from a scan in which no row passes the filter, according to the
// statistics. If all rows of the other chunks pass, it removes the filter.
func PruneChunks(n plan.Node) plan.Node {
	return plan.Transform(n, func(n plan.Node) plan.Node {
		if s, ok := n.(*plan.Scan); ok {
			return Prune(s)
		}
		return n
	})
}

// Prune is PruneChunks for one scan. It returns s itself if there is no filter.
func Prune(s *plan.Scan) *plan.Scan {
	if s.Filter == nil {
		return s
	}
	kept, open := Candidates(s)
	r := *s
	if len(kept) < s.Table.Chunks() {
		r.Chunks = kept
	}
	if len(open) == 0 {
		r.Filter = nil
	}
	return &r
}

// Candidates returns the chunks in which some row may pass the filter according to the statistics,
// and those of them in which some row may not.
func Candidates(s *plan.Scan) (kept, open []int) {
	kept, open = []int{}, []int{}
	if s.Filter == nil {
		return s.ChunkList(), open
	}
	p := newPruner()
	add := func(o outcomes, chunks []int) {
		if o.t {
			kept = append(kept, chunks...)
			if o.f || o.n {
				open = append(open, chunks...)
			}
		}
	}
	all, chunk := s.ChunkList(), 0
	tested := min(len(all), maxPruning/max(plan.ExprSize(s.Filter, nil, maxPruning), 1))
	ofChunk := func(i int) column.Stats { return s.Stats(chunk, i) }
	for rest := all[:tested]; len(rest) > 0; {
		some := summary.Leading(rest)
		rest = rest[len(some):]
		if o := p.inGroup(s, some); !o.t || !o.f && !o.n {
			add(o, some)
			continue
		}
		p.stats = ofChunk
		for i := range some {
			chunk = some[i]
			add(p.outcomes(s.Filter), some[i:i+1])
		}
	}
	add(anything, all[tested:])
	return kept, open
}

// WithRuntimeFilter returns n with RuntimeFilter as a part of its Filter, and without the chunks
// that this excludes.
func WithRuntimeFilter(n *plan.Scan) *plan.Scan {
	if n.RuntimeFilter == nil {
		return n
	}
	s := Narrow(n, plan.Conjuncts(n.RuntimeFilter)...)
	s.RuntimeFilter = nil
	return Prune(s)
}

// maxPruning limits how many subexpressions are evaluated to prune one scan. Beyond that, reading
// the chunks is faster.
const maxPruning = 5_000_000

// outcomes are the possible values of a condition in a chunk: true, false and NULL.
type outcomes struct{ t, f, n bool }

var anything = outcomes{true, true, true}

// pruner finds the possible outcomes of conditions from the statistics of a chunk.
type pruner struct {
	stats  func(col int) column.Stats
	lists  map[*plan.In][]column.Value                      // sorted values of each list
	probes map[*plan.Call]func([]column.Value) column.Value // see probe
}

func newPruner() *pruner { return &pruner{lists: map[*plan.In][]column.Value{}} }

// deciding returns sorted values of a list, with one in the range r if the list has any. Most ranges
// are so wide that one of the first values is in them, and the list need not be sorted.
func (p *pruner) deciding(in *plan.In, r valueRange) []column.Value {
	const tried = 16
	if sorted := p.lists[in]; sorted != nil {
		return sorted
	}
	for i, v := range in.List[:min(len(in.List), tried)] {
		if v.Compare(r.lo) >= 0 && v.Compare(r.hi) <= 0 {
			return in.List[i : i+1]
		}
	}
	p.lists[in] = sortedValues(in.List)
	return p.lists[in]
}

// sortedValues returns values of one type, none of them NULL, in their order.
func sortedValues(list []column.Value) []column.Value {
	if len(list) == 0 || list[0].Type != column.String {
		return slices.SortedFunc(slices.Values(list), column.Value.Compare)
	}
	strs, sorted := make([]string, len(list)), make([]column.Value, len(list))
	for i, v := range list {
		strs[i] = v.Str
	}
	slices.Sort(strs) // several times faster than the sort of Values
	for i, s := range strs {
		sorted[i] = column.StringValue(s)
	}
	return sorted
}

// inGroup returns the possible outcomes of the filter of s in some chunks of one group.
func (p *pruner) inGroup(s *plan.Scan, chunks []int) outcomes {
	cache := plan.SummariesFor(s.Table, len(chunks))
	if cache == nil {
		return anything
	}
	p.stats = func(i int) column.Stats { return s.GroupStats(cache, chunks[0], i) }
	return p.outcomes(s.Filter)
}

// outcomes returns the possible outcomes of e.
func (p *pruner) outcomes(e plan.Expr) outcomes {
	switch e := e.(type) {
	case *plan.Const:
		return outcomes{e.Value.Valid && e.Value.Bool(), e.Value.Valid && !e.Value.Bool(), !e.Value.Valid}
	case *plan.Logic:
		return p.logic(e)
	case *plan.Not:
		o := p.outcomes(e.X)
		return outcomes{o.f, o.t, o.n}
	case *plan.Column:
		if r, ok := p.rangeOf(e); ok && r.bounded {
			return outcomes{r.hi.Bool(), !r.lo.Bool(), r.nulls}
		} else if ok && r.all {
			return outcomes{n: true}
		}
	case *plan.IsNull:
		if r, ok := p.rangeOf(e.X); ok {
			o := outcomes{t: r.nulls, f: !r.all}
			if e.Negate {
				o.t, o.f = o.f, o.t
			}
			return o
		}
	case *plan.In:
		if r, ok := p.rangeOf(e.X); ok && r.bounded {
			return inOutcomes(e, p.deciding(e, r), r)
		} else if ok {
			return inOutcomes(e, e.List, r)
		}
	case *plan.Call:
		if isRecheck(e) || plan.IsChecked(e) {
			return p.outcomes(e.Args[0])
		}
		if cond := prefiltered(e); cond != nil { // it need not pass the rows that its condition drops
			return p.outcomes(cond)
		}
		if compares := e.Func.IsComparison() || e.Func.Name == "LIKE"; compares {
			if k, ok := e.Args[1].(*plan.Const); ok {
				if r, ok := p.rangeOf(e.Args[0]); ok {
					return callOutcomes(e.Func.Name, r, k.Value, len(e.Args))
				}
			}
		}
		if p.isNull(e) {
			return outcomes{n: true}
		}
		if e.Func.IsComparison() && !e.Overload.NullSafe && !plan.IsConst(e.Args[1]) {
			return p.disjoint(e)
		}
	}
	return anything
}

// isNull reports whether e is NULL in all rows.
func (p *pruner) isNull(e plan.Expr) bool {
	switch e := e.(type) {
	case *plan.Const:
		return !e.Value.Valid
	case *plan.Column:
		s := p.stats(e.Index)
		return s.Rows > 0 && s.Nulls == s.Rows
	case *plan.Cast:
		return p.isNull(e.X)
	case *plan.Call:
		return !e.Overload.NullSafe && slices.ContainsFunc(e.Args, p.isNull)
	}
	return false
}

// rejectsNulls reports whether cond is never true in rows where all columns for which null returns
// true are NULL.
func rejectsNulls(cond plan.Expr, null func(col int) bool) bool {
	p := newPruner()
	p.stats = func(i int) column.Stats {
		if null(i) {
			return column.Stats{Rows: 1, Nulls: 1}
		}
		return column.Stats{}
	}
	return !p.outcomes(cond).t
}

func (p *pruner) logic(l *plan.Logic) outcomes {
	// An AND can be true if all arguments can, and false if one can. It can be NULL if one argument
	// can, and none must be false. For OR, exchange true and false.
	o := outcomes{t: true}
	noneFalse := true
	for _, a := range l.Args {
		x := p.outcomes(a)
		if l.Or {
			x.t, x.f = x.f, x.t
		}
		if x == (outcomes{f: true}) { // this argument decides
			return outcomes{t: l.Or, f: !l.Or}
		}
		o.t = o.t && x.t
		o.f = o.f || x.f
		o.n = o.n || x.n
		noneFalse = noneFalse && (x.t || x.n)
	}
	o.n = o.n && noneFalse
	if l.Or {
		o.t, o.f = o.f, o.t
	}
	return o
}

// valueRange describes the values of an expression in a chunk.
type valueRange struct {
	lo, hi  column.Value
	bounded bool // lo and hi are known
	nulls   bool // a value may be NULL
	all     bool // all values are NULL
}

// rangeOf returns the range of a column, or of monotonic functions of columns. Of other
// expressions it only knows whether they are always NULL.
func (p *pruner) rangeOf(e plan.Expr) (valueRange, bool) {
	if r, ok := p.onlyValue(e); ok {
		return r, true
	}
	c, ok := e.(*plan.Column)
	if !ok {
		if r, ok := p.mappedRange(e); ok {
			return r, true
		}
		return valueRange{nulls: true, all: true}, p.isNull(e)
	}
	s := p.stats(c.Index)
	r := valueRange{lo: s.Min, hi: s.Max, bounded: s.Min.Valid && s.Max.Valid, nulls: true}
	if s.Rows > 0 {
		r.nulls, r.all = s.Nulls > 0, s.Nulls == s.Rows
	}
	return r, true
}

// onlyValue returns the range of the key or the number of a column that has a single value, such as
// a partition column from directory names. The bounds of other strings say nothing about these.
func (p *pruner) onlyValue(e plan.Expr) (valueRange, bool) {
	if c, ok := e.(*plan.Cast); ok && c.To == column.Int && c.X.Type() == column.String {
		r, ok := p.rangeOf(c.X)
		n, err := strconv.ParseInt(r.lo.Str, 10, 64)
		ok = ok && r.bounded && r.lo == r.hi && err == nil
		r.lo, r.hi = column.IntValue(n), column.IntValue(n)
		return r, ok
	}
	args := plan.CallOf(function.Key, e)
	if args == nil {
		return valueRange{}, false
	}
	r, ok := p.rangeOf(args[0])
	if r.bounded = r.bounded && r.lo == r.hi; r.bounded {
		r.lo.Str = string(sqltype.OfArg(plan.ConstAt(e.(*plan.Call), 1)).AppendKey(nil, r.lo.Str))
		r.hi = r.lo
	}
	return r, ok
}

// inOutcomes returns the possible outcomes of in if its X is in range r. list has the sorted values
// of in.
func inOutcomes(in *plan.In, list []column.Value, r valueRange) outcomes {
	if r.all {
		return outcomes{n: true}
	}
	o := outcomes{f: true, n: r.nulls || in.HasNull}
	if in.Set != nil {
		o.t = !r.bounded || in.Set.Within(r.lo.Int, r.hi.Int)
		return o
	}
	if !r.bounded {
		o.t = len(list) > 0
		return o
	}
	i, _ := slices.BinarySearchFunc(list, r.lo, column.Value.Compare)
	if i < len(list) && list[i].Compare(r.hi) <= 0 {
		o.t = true
		if r.lo.Compare(r.hi) == 0 {
			o.f, o.n = false, r.nulls // the only value of x is in the list
		}
	}
	return o
}

// callOutcomes returns the possible outcomes of the comparison "x name k" if x is in range r.
func callOutcomes(name string, r valueRange, k column.Value, args int) outcomes {
	if name == "<=>" {
		return nullSafeOutcomes(r, k)
	}
	if r.all || !k.Valid {
		return outcomes{n: true}
	}
	if !r.bounded {
		return anything
	}
	o := outcomes{n: r.nulls}
	lo, hi := r.lo.Compare(k), r.hi.Compare(k)
	switch name {
	case "=", "<>":
		o.t, o.f = lo <= 0 && hi >= 0, lo != 0 || hi != 0
		if name == "<>" {
			o.t, o.f = o.f, o.t
		}
	case "<":
		o.t, o.f = lo < 0, hi >= 0
	case "<=":
		o.t, o.f = lo <= 0, hi > 0
	case ">":
		o.t, o.f = hi > 0, lo <= 0
	case ">=":
		o.t, o.f = hi >= 0, lo < 0
	case "LIKE":
		o.t, o.f = true, true
		if p := likePrefix(k.Str); p != "" && args == 2 {
			o.t = r.hi.Str >= p && (r.lo.Str <= p || strings.HasPrefix(r.lo.Str, p))
		}
	}
	return o
}

func nullSafeOutcomes(r valueRange, k column.Value) outcomes {
	if !k.Valid {
		return outcomes{t: r.nulls, f: !r.all}
	}
	if r.all {
		return outcomes{f: true}
	}
	if !r.bounded {
		return outcomes{t: true, f: true}
	}
	o := callOutcomes("=", r, k, 2)
	return outcomes{t: o.t, f: o.f || o.n}
}

// likePrefix returns the prefix with which every match of a LIKE pattern begins.
func likePrefix(pattern string) string {
	if i := strings.IndexAny(pattern, `%_\`); i >= 0 {
		return pattern[:i]
	}
	return pattern
}
