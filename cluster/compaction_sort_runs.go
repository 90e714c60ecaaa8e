package cluster

import (
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// The sizes of the runs of a table with a sort key, in full chunks. A key is in about one chunk of
// each run, and a range of time in all chunks of its runs. So larger runs help the first, and hurt
// the second.
const (
	maxRunChunks     = 24
	historyRunChunks = 6 // under a history, rows stay unsorted until they fill a run
	minCommitChunks  = 3 // a commit leaves fewer to the sorter
)

// maxRunBytes limits the stored size of a run of wide rows, and so the time and room for one sort.
const maxRunBytes = 512 << 20

// sortRun is neighbouring chunks of a table with a sort key.
type sortRun struct {
	chunkRange
	rows     int  // live rows
	isSorted bool // the chunks are from one piece that is sorted by the key
}

// sortPolicy decides which chunks are sorted together. Its methods take the result of sortRuns.
type sortPolicy struct {
	minRows, maxRows int
	onlyFull         bool // compaction sorts each row only once
}

// canSort reports whether the node sorts a table with the schema s, which may be nil.
func (n *Node) canSort(s *Schema) bool {
	return storage.HasSortKey(s) && n.rewriter != nil && sortKey(s) != nil
}

// sortPolicy returns that for a table that the node can sort.
func (n *Node) sortPolicy(g *tableVersion) sortPolicy {
	return newSortPolicy(n.chunkRows(), g.storedRowBytes(), g.state.Schema.History != "")
}

func newSortPolicy(chunkRows int, rowBytes int64, hasHistory bool) sortPolicy {
	chunks := maxRunChunks
	if hasHistory {
		chunks = historyRunChunks
	}
	maxRows := min(chunks*chunkRows, int(maxRunBytes/max(rowBytes, 1)))
	return sortPolicy{minRows: maxRows / chunks, maxRows: maxRows, onlyFull: hasHistory}
}

// storedRowBytes returns the mean size of the rows that this node stores.
func (g *tableVersion) storedRowBytes() int64 {
	var bytes, rows int64
	for _, p := range g.pieces {
		bytes += p.Bytes()
		for chunk, n := range p.content.manifest.Rows {
			if p.content.values.Has(chunk) {
				rows += int64(n)
			}
		}
	}
	if rows == 0 {
		return 0
	}
	return bytes / rows
}

// sortKey returns the positions of the columns in s.ClusterBy.
func sortKey(s *Schema) (key []int) {
	for _, name := range s.ClusterBy {
		if col := slices.IndexFunc(s.Columns, func(c Column) bool { return c.Name == name }); col >= 0 {
			key = append(key, col)
		}
	}
	return key
}

// isSortedBy reports whether the piece of a chunk was sorted by a key, which may be nil.
func (l *layout) isSortedBy(c chunkRef, key []int) bool {
	sortedBy := l.contents[c.piece].manifest.SortedBy
	isSame := func(col, stored int) bool { return l.positions[c.piece][col] == stored }
	return key != nil && slices.EqualFunc(key, sortedBy[:min(len(key), len(sortedBy))], isSame)
}

// sortRuns cuts the first n chunks into sorted runs and single unsorted chunks.
func (l *layout) sortRuns(n int) (runs []sortRun) {
	key := sortKey(l.state.Schema)
	for i, c := range l.chunks[:n] {
		isSorted := l.isSortedBy(c, key)
		if i == 0 || !isSorted || l.chunks[i-1].piece != c.piece {
			runs = append(runs, sortRun{chunkRange: chunkRange{lo: i}, isSorted: isSorted})
		}
		last := &runs[len(runs)-1]
		last.hi, last.rows = i+1, last.rows+l.liveRows(c)
	}
	return runs
}

// pack joins neighbours up to maxRows. A sorted run of more than half of that stays alone.
func (p sortPolicy) pack(runs []sortRun) (packed []sortRun) {
	isFull := func(r sortRun) bool { return r.isSorted && r.rows > p.maxRows/2 }
	joins := func(a, b sortRun) bool {
		fits := a.hi == b.lo && a.rows+b.rows <= p.maxRows
		return fits && !isFull(a) && !isFull(b)
	}
	for _, r := range runs {
		if last := len(packed) - 1; last >= 0 && joins(packed[last], r) {
			packed[last] = sortRun{chunkRange: chunkRange{packed[last].lo, r.hi}, rows: packed[last].rows + r.rows}
		} else {
			packed = append(packed, r)
		}
	}
	return packed
}

// unsorted is pack for only the unsorted chunks, without the results of less than minRows.
func (p sortPolicy) unsorted(runs []sortRun) []sortRun {
	chunks := slices.DeleteFunc(slices.Clone(runs), func(r sortRun) bool { return r.isSorted })
	return slices.DeleteFunc(p.pack(chunks), func(r sortRun) bool { return r.rows < p.minRows })
}

// next returns the one run that compaction should sort next, or nil: neighbours that no later rows
// can join, or else enough unsorted ones. So a row is sorted at most twice while none is deleted.
func (p sortPolicy) next(runs []sortRun) []sortRun {
	packed := p.pack(runs)
	for i, r := range packed {
		if !r.isSorted && i < len(packed)-1 {
			return packed[i : i+1]
		}
	}
	if due := p.unsorted(runs); len(due) > 0 && !p.onlyFull {
		return due[:1]
	}
	return nil
}

// dueSort is p.next for the chunks of g's state. A sorted run is also due if dueRuns has one of its
// chunks, because a copy of only that would split the run.
func (g *tableVersion) dueSort(p sortPolicy, limit int64) []sortRun {
	runs := g.sortRuns(len(g.state.Chunks))
	if due := p.next(runs); due != nil {
		return due
	}
	for _, due := range g.dueRuns(limit) {
		overlaps := func(r sortRun) bool { return r.isSorted && r.lo < due.hi && due.lo < r.hi }
		if i := slices.IndexFunc(runs, overlaps); i >= 0 {
			return runs[i : i+1]
		}
	}
	return nil
}
