package exec

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/sorting"
)

// threshold is the cutoff of a top-k. It finds the rows that can still be among the first rows of
// an ORDER BY with a limit. It compares them with the last row that was kept.
type threshold struct {
	*mark // the last row that was kept
	// later is for rows that come after the last row in the input. It is true if they come before
	// it in the order. earlier is for all other rows, and is also true for equal keys.
	later, earlier *eval.Evaluator
}

func newThreshold(keys []plan.SortKey, m *mark) *threshold {
	all := len(keys) <= thresholdKeys
	keys = keys[:min(len(keys), thresholdKeys)]
	return &threshold{
		mark:  m,
		later: eval.New(sortsBefore(keys, m.keys, !all)), earlier: eval.New(sortsBefore(keys, m.keys, true)),
	}
}

// filter returns the rows of b that pass. A stricter threshold may follow after any batch, so no
// further rows are expected, for which it would pay to compare all strings of a dictionary.
func (t *threshold) filter(b *vector.Batch) ([]int32, error) {
	expected := b.Expected
	b.Expected = int64(b.Len())
	defer func() { b.Expected = expected }()
	if b.Seq < t.seq {
		return t.earlier.Filter(b)
	}
	return t.later.Filter(b)
}

// thresholdKeys is the number of keys that a threshold compares. Rows with the same first keys pass
// it, and are discarded later.
const thresholdKeys = 8

// sortsBefore returns the condition that a row comes before the row with the keys last. With
// orTies, it is also true for equal keys.
func sortsBefore(keys []plan.SortKey, last []column.Value, orTies bool) plan.Expr {
	never := &plan.Const{Value: column.BoolValue(false)}
	if len(keys) == 1 && !orTies {
		return cmp.Or[plan.Expr](keyBefore(keys[0], last[0]), never)
	}
	before := keyBefore(keys[0], last[0])
	notAfter := plan.Or(before, ties(keys[0].Expr, last[0])) // first, because most rows fail it
	if len(keys) == 1 {
		return notAfter
	}
	return plan.And(notAfter, plan.Or(before, sortsBefore(keys[1:], last[1:], orTies)))
}

// keyBefore returns the condition that a key comes before v, or nil if no key does. NULLs come
// first in ascending order and last in descending order.
func keyBefore(key plan.SortKey, v column.Value) plan.Expr {
	null, isNull := key.Expr.(*plan.IsNull)
	switch {
	case isNull && v.Bool() == key.Desc:
		return nil
	case isNull:
		return ties(null, column.BoolValue(key.Desc))
	case v.Valid && key.Desc:
		return compared(">", key.Expr, v)
	case v.Valid:
		return plan.Or(compared("<", key.Expr, v), &plan.IsNull{X: key.Expr})
	case key.Desc:
		return &plan.IsNull{X: key.Expr, Negate: true}
	}
	return nil
}

func ties(key plan.Expr, v column.Value) plan.Expr {
	if null, ok := key.(*plan.IsNull); ok { // IS NULL, unlike a comparison, works on encoded data
		return &plan.IsNull{X: null.X, Negate: null.Negate == v.Bool()}
	}
	if !v.Valid {
		return &plan.IsNull{X: key}
	}
	return compared("=", key, v)
}

func compared(op string, key plan.Expr, v column.Value) plan.Expr {
	c, err := plan.NewCall(op, key, &plan.Const{Value: v})
	if err != nil { // impossible, because both sides have the same type
		panic(err)
	}
	return c
}

// leadingKeys returns the first key, or the two that it takes for NULLS FIRST or NULLS LAST.
func leadingKeys(keys []plan.SortKey) []plan.SortKey {
	if null, ok := keys[0].Expr.(*plan.IsNull); ok && !null.Negate && len(keys) > 1 && plan.Equal(null.X, keys[1].Expr) {
		return keys[:2]
	}
	return keys[:1]
}

// keysOver returns leadingKeys with c in place of their expression.
func keysOver(c *plan.Column, keys []plan.SortKey) []plan.SortKey {
	return []plan.SortKey{{Expr: &plan.IsNull{X: c}, Desc: keys[0].Desc}, {Expr: c, Desc: keys[len(keys)-1].Desc}}[2-len(keys):]
}

// textCutoff drops the rows whose first key, a STRING column, comes after a threshold. Thresholds
// only get stricter, so it compares each string of a dictionary once for all of them. If the
// dictionary has ranks, one string also decides for all that come after it.
type textCutoff struct {
	dict  *column.Dict
	after []bool // whether each code is after the threshold; only without ranks
	bound uint32 // greater ranks are after the threshold; they are inverted for DESC
	rows  []int32
}

// narrowUUIDs does the work of narrow if the column has the bytes of UUIDs, and last is one.
func (c *textCutoff) narrowUUIDs(b *vector.Batch, col int, last string, sign int) bool {
	var id [kernel.UUIDBytes]byte
	a, lo, sel, ok := b.UUIDs(col)
	if !ok || !kernel.ParseUUID(&id, last) {
		return false
	}
	bound := kernel.WordsOfUUID(&id)
	c.rows = c.rows[:0]
	for i := range b.Len() {
		row := lo + i
		if sel != nil {
			row = lo + int(sel[i])
		}
		if a.IsNull(row) || kernel.WordsOfUUID(vector.UUIDAt(a, row)).Compare(bound) != sign {
			c.rows = append(c.rows, int32(i))
		}
	}
	b.Select(c.rows)
	return true
}

// narrow drops such rows from b. keys are the leadingKeys.
func (c *textCutoff) narrow(b *vector.Batch, keys []plan.SortKey, t *threshold) {
	key, last := keys[len(keys)-1], t.keys[len(keys)-1]
	col, ok := key.Expr.(*plan.Column)
	if !ok || col.T != column.String || !last.Valid {
		return
	}
	sign, flip := 1, uint32(0)
	if key.Desc {
		sign, flip = -1, math.MaxUint32
	}
	if c.narrowUUIDs(b, col.Index, last.Str, sign) {
		return
	}
	v := b.Col(col.Index)
	var rank []uint32
	if v.Dict != nil && v.Dict.Ranked() {
		rank = v.Dict.Rank()
	}
	if v.Dict != nil && v.Dict != c.dict {
		c.dict, c.bound, c.after = v.Dict, math.MaxUint32, append(c.after[:0], make([]bool, v.Dict.Len()-len(rank))...)
	}
	c.rows = c.rows[:0]
	for i, n := 0, b.Len(); i < n; i++ {
		if rank != nil && v.Null == nil {
			if i += firstRanked(v.Code[i:n], rank, flip, c.bound); i == n {
				break
			}
		}
		switch {
		case v.IsNull(i):
			c.rows = append(c.rows, int32(i))
		case rank != nil && rank[v.Code[i]]^flip > c.bound, rank == nil && v.Dict != nil && c.after[v.Code[i]]:
		case strings.Compare(v.Text(i), last.Str) != sign:
			c.rows = append(c.rows, int32(i))
		case rank != nil:
			c.bound = max(rank[v.Code[i]]^flip, 1) - 1
		case v.Dict != nil:
			c.after[v.Code[i]] = true
		}
	}
	b.Select(c.rows)
}

// firstRanked returns the index of the first code whose rank, XOR flip, is at most bound, or the
// number of codes.
func firstRanked(codes, rank []uint32, flip, bound uint32) int {
	for i, c := range codes {
		if rank[c]^flip <= bound {
			return i
		}
	}
	return len(codes)
}

// pruner makes a scan begin with the chunks that have the first rows of an ORDER BY with a limit,
// and skip chunks that cannot have any of them. It uses their minimum and maximum.
type pruner struct {
	sorter           *sorter
	scan             *plan.Scan
	column           int            // column of the scan that is the first key
	keys             []plan.SortKey // over the scan: this column, perhaps after an IS NULL of it
	desc, nullsFirst bool
	lossy            bool // the rows may give warnings on their way to the sort
	callsUser        bool // a user-defined function sees them on that way
}

// newPruner returns nil if s has no limit, or if its first key is not a column of a scan below n,
// the input of s.
func newPruner(s *sorter, n plan.Node) *pruner {
	keys := leadingKeys(s.node.Keys)
	first := keys[len(keys)-1]
	key, b := first.Expr, &pruner{sorter: s, desc: first.Desc, nullsFirst: keys[0].Desc == (len(keys) == 2)}
	for s.keep >= 0 {
		c, ok := key.(*plan.Column)
		if !ok {
			break
		}
		b.lossy = b.lossy || plan.Reporters(plan.Exprs(n)...) > 0
		b.callsUser = b.callsUser || slices.ContainsFunc(plan.Exprs(n), plan.CallsUser)
		switch in := n.(type) {
		case *plan.Read:
			n = in.Sample
		case *plan.Scan:
			b.scan, b.column = in, c.Index
			b.keys = keysOver(c, keys)
			return b
		case withRowIDs:
			n = in.Scan
		case *plan.Filter:
			n = in.Input
		case *plan.Project:
			key, n = in.Exprs[c.Index], in.Input
		default:
			return nil
		}
	}
	return nil
}

// order sorts parts, so that the chunks with the first rows come first.
func (b *pruner) order(parts []scanMorsel) {
	firsts := map[int]column.Value{}
	for _, p := range parts {
		if _, ok := firsts[p.chunk]; !ok {
			firsts[p.chunk], _ = b.first(p.chunk)
		}
	}
	sorting.Stable(parts, func(x, y scanMorsel) int { return b.compare(firsts[x.chunk], firsts[y.chunk]) })
}

// first returns the value of a chunk that comes first in the order. ok is false if the statistics
// do not say.
func (b *pruner) first(chunk int) (v column.Value, ok bool) {
	s := b.scan.Stats(chunk, b.column)
	v = s.Min
	if b.desc {
		v = s.Max // may be missing even if Min is there: see column.Stats
	}
	if s.Nulls > 0 && s.Nulls == s.Rows || b.nullsFirst && (s.Nulls > 0 || s.Rows == 0) {
		return column.Value{}, true // Rows is 0 if the number of NULLs is not known
	}
	return v, v.Valid
}

func (b *pruner) compare(v, w column.Value) int {
	if v.Valid && w.Valid && b.desc || v.Valid != w.Valid && !b.nullsFirst {
		v, w = w, v
	}
	return v.Compare(w)
}

// cutoff returns the last row that the workers may still need, or nil. ties says whether rows of p
// that equal it in b.keys may come before it. b may be nil.
func (b *pruner) cutoff(p scanMorsel) (t *mark, ties bool) {
	if b != nil {
		t = b.sorter.cutoff.Load()
	}
	return t, t != nil && (len(b.keys) < len(t.keys) || p.seq <= t.seq)
}

// canSkip reports whether all rows of a part come after the cutoff.
func (b *pruner) canSkip(p scanMorsel) bool {
	t, ties := b.cutoff(p)
	if t == nil {
		return false
	}
	first, ok := b.first(p.chunk)
	if !ok {
		return false
	}
	c := b.compare(first, t.keys[len(b.keys)-1])
	return c > 0 || c == 0 && !ties
}

// stage returns the condition that a row of p may come before the cutoff. It returns nil unless
// that is cheaper than a filter.
func (b *pruner) stage(p scanMorsel) plan.Expr {
	t, ties := b.cutoff(p)
	if t == nil || !b.hasStage() {
		return nil
	}
	if cond := sortsBefore(b.keys, t.keys, ties); plan.ColumnsIn(cond) != nil {
		return cond
	}
	return nil
}

// hasStage reports whether stage may return a condition.
func (b *pruner) hasStage() bool {
	return !b.lossy && b.keys[len(b.keys)-1].Expr.Type() != column.String
}

// top is the breaker of a plan.Top. It selects rows like a sort, but keeps them in the order of the
// input.
type top struct {
	*sorter
	parts      [][]sortPart // the parts of each morsel
	globalSeqs []uint64     // the global Seq of each of parts
	memory     int64
}

func newTop(n *plan.Top, threads int, mem *Memory) *top {
	return &top{sorter: newSort(&plan.Sort{Keys: n.Keys, Limit: n.K}, threads, mem)}
}

func (t *top) finish(ctx context.Context) error {
	rows, err := t.collect()
	if err != nil {
		return err
	}
	n := int64(rows.n) * 40
	if err := t.mem.Grow(n, "ORDER BY"); err != nil {
		return err
	}
	defer t.mem.Shrink(n)
	c, err := rows.comparer(onThreads(ctx, t.threads), entryBits)
	if err != nil {
		return err
	}
	order, err := sortParallel(ctx, t.threads, c)
	if err != nil {
		return err
	}
	kept := rows.pick(order[:min(int64(len(order)), t.keep)])
	t.memory = kept.bytes()
	if err := t.mem.Grow(t.memory, "ORDER BY"); err != nil {
		t.memory = 0
		return err
	}
	for _, p := range kept.parts {
		if k := len(t.globalSeqs); k == 0 || t.globalSeqs[k-1] != p.seq {
			t.parts, t.globalSeqs = append(t.parts, nil), append(t.globalSeqs, p.seq)
		}
		k := len(t.parts) - 1
		t.parts[k] = append(t.parts[k], p)
	}
	return nil
}

func (t *top) morsels() int { return len(t.parts) }

func (t *top) read(_ context.Context, _, m int, push func(*vector.Batch) error) error {
	for _, p := range t.parts[m] {
		if err := push(vector.NewBatch(p.n, p.vecs)); err != nil {
			return err
		}
	}
	return nil
}

func (t *top) release() {
	t.mem.Shrink(t.memory)
	t.sorter.release()
}

func (q *query) top(n *plan.Top, s sink) error {
	t := newTop(n, q.threads, q.memory(n))
	defer t.release()
	q.pruner = newPruner(t.sorter, n.Input)
	if err := q.feed(n.Input, q.observe(n.Input, n, t)); err != nil {
		return err
	}
	if input := q.globalSeq; input != nil {
		q.globalSeq = func(m uint64) uint64 { return input(t.globalSeqs[m]) }
	}
	return q.run(n, t, s)
}
