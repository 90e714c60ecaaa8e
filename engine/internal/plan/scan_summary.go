package plan

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tables/summary"
)

// SummariesFor returns the summaries of t, or nil if they do not pay for a number of its chunks.
func SummariesFor(t Table, chunks int) *summary.Cache {
	if chunks < summary.MinChunks {
		return nil
	}
	return t.Traits().Summaries
}

// The ways in which Scan.Stats shows a column, for summary.Key.
const (
	asStored = iota
	asHiddenDigits
	asTimeNumbers
	asFormCodes
)

// summaryKey returns the key for a summary of the Stats of column i.
func (n *Scan) summaryKey(name string, i int) summary.Key {
	key, view := summary.Key{Name: name, Col: n.Cols[i], View: asStored}, n.View(i)
	if n.HidesDigits(i) {
		key.View = asHiddenDigits
	} else if view.Scale != nil {
		scale := *view.Scale
		if !scale.HasOdd() { // no number depends on the bounds then, which most appends change
			scale.Lo, scale.Hi = 0, 0
		}
		key.View, key.Variant = asTimeNumbers, scale.Encode()
		if view.Codes {
			key.View = asFormCodes
		}
	}
	return key
}

// FoldChunks is summary.Fold for column i in the chunks of a scan.
func FoldChunks[T any](n *Scan, name string, i int, summarize func(i int, chunks []int) T, merge func(a, b T) T) T {
	chunks := n.ChunkList()
	cache := SummariesFor(n.Table, len(chunks))
	if cache == nil {
		return summarize(i, chunks)
	}
	return summary.Fold(cache, n.summaryKey(name, i), chunks, func(some []int) T { return summarize(i, some) }, merge)
}

// AnyChunk reports whether a test of column i, which has a name, is true for a chunk of the scan.
func (n *Scan) AnyChunk(name string, i int, test func(chunk int) bool) bool {
	return FoldChunks(n, name, i,
		func(_ int, chunks []int) bool { return slices.ContainsFunc(chunks, test) },
		func(a, b bool) bool { return a || b })
}

// SumChunks adds up a number for each of some chunks of t. A name always stands for one function.
func SumChunks(t Table, name string, chunks []int, number func(chunk int) int) int64 {
	return summary.Fold(SummariesFor(t, len(chunks)), summary.Key{Name: name}, chunks, func(some []int) (sum int64) {
		for _, c := range some {
			sum += int64(number(c))
		}
		return sum
	}, func(a, b int64) int64 { return a + b })
}

// ZoneMap sums up the statistics of a column in some chunks.
type zoneMap struct {
	Incomplete   bool // a chunk does not count its NULLs, and the other fields mean nothing
	Rows, Nulls  int64
	hasNullChunk bool // a chunk has only NULLs

	// These describe the chunks with values. A bound is NULL if one of them lacks it.
	Min, Max column.Value
	Loose    bool
}

// zoneMapName is the summary.Key.Name of a ZoneMap.
const zoneMapName = "zone map"

func (z *zoneMap) HasValues() bool { return z.Nulls < z.Rows }

func (z *zoneMap) add(o *zoneMap) {
	if o.HasValues() {
		if !z.HasValues() || o.Min.Compare(z.Min) < 0 { // NULL is the least value
			z.Min = o.Min
		}
		raises := z.Max.Valid && (!o.Max.Valid || o.Max.Compare(z.Max) > 0)
		if !z.HasValues() || raises {
			z.Max = o.Max
		}
		z.Loose = z.Loose || o.Loose
	}
	z.Rows, z.Nulls = z.Rows+o.Rows, z.Nulls+o.Nulls
	z.Incomplete = z.Incomplete || o.Incomplete
	z.hasNullChunk = z.hasNullChunk || o.hasNullChunk
}

// ZoneMap returns the zone map of column i in the chunks of the scan.
func (n *Scan) ZoneMap(i int) zoneMap {
	return FoldChunks(n, zoneMapName, i, n.zoneMapOf, func(a, b zoneMap) zoneMap {
		a.add(&b)
		return a
	})
}

func (n *Scan) zoneMapOf(i int, chunks []int) (z zoneMap) {
	for _, c := range chunks {
		s := n.Stats(c, i)
		if s.Rows != int64(n.Table.ChunkRows(c)) {
			return zoneMap{Incomplete: true}
		}
		z.add(&zoneMap{
			Rows: s.Rows, Nulls: s.Nulls, hasNullChunk: s.Nulls == s.Rows, Min: s.Min, Max: s.Max, Loose: s.Loose,
		})
	}
	return z
}

// GroupStats is Stats for the whole group of a chunk. It never tells more than each chunk does, so
// that nodes with and without summaries prune alike, and so give morsels the same numbers.
func (n *Scan) GroupStats(cache *summary.Cache, chunk, i int) column.Stats {
	key := n.summaryKey(zoneMapName, i)
	z := summary.Group(cache, key, chunk, func(chunks []int) zoneMap { return n.zoneMapOf(i, chunks) })
	if z.hasNullChunk {
		return column.Stats{Rows: z.Rows, Nulls: z.Nulls}
	}
	return column.Stats{Rows: z.Rows, Nulls: z.Nulls, Min: z.Min, Max: z.Max}
}

// SkipToValue returns some chunks from the first on in which the bounds of column i allow a value.
func (n *Scan) SkipToValue(chunks []int, i int, v column.Value) []int {
	excludes := func(s column.Stats) bool {
		above := s.Max.Valid && v.Compare(s.Max) > 0
		return above || s.Min.Valid && v.Compare(s.Min) < 0
	}
	for len(chunks) > 0 {
		c := chunks[0]
		if c%summary.GroupChunks == 0 {
			if cache := SummariesFor(n.Table, len(chunks)); cache != nil && excludes(n.GroupStats(cache, c, i)) {
				chunks = chunks[len(summary.Leading(chunks)):]
				continue
			}
		}
		if !excludes(n.Stats(c, i)) {
			break
		}
		chunks = chunks[1:]
	}
	return chunks
}
