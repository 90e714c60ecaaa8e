package plan

import "sync"

// scanMemo caches what follows from the statistics of all chunks of a scan. Unlike the
// summaries of its table, that depends on its filter and its list of chunks.
type scanMemo struct {
	of    *Scan    // copies of the scan may differ, and do not use the cache
	facts sync.Map // the keys are scanFacts
}

type scanFact struct {
	name   string
	column int
}

// Memoized returns a copy of n that reads the statistics of each column only once, or n itself if
// they may change. The result must not be changed.
func (n *Scan) Memoized() *Scan {
	if n.Table.Traits().BaseID == "" {
		return n
	}
	c := *n
	c.memo = &scanMemo{of: &c}
	return &c
}

// IsMemoized reports whether n is a result of Memoized, and not a copy of one.
func (n *Scan) IsMemoized() bool { return n.memo != nil && n.memo.of == n }

// Memoize returns the result of compute for a column, from the cache of n if it has one.
func Memoize[T any](n *Scan, name string, column int, compute func(column int) T) T {
	if !n.IsMemoized() {
		return compute(column)
	}
	v, ok := n.memo.facts.Load(scanFact{name, column})
	if !ok {
		v, _ = n.memo.facts.LoadOrStore(scanFact{name, column}, compute(column))
	}
	return v.(T)
}
