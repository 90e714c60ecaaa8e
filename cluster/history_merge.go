package cluster

import (
	"context"
	"math"
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// versionMerge moves earlier versions from a run of small chunks to a copy that has their rows in
// the same order. Deletion vectors hide the rows that a version lacks. A version keeps a small
// chunk if it has rows, values or columns that were not copied.
type versionMerge struct {
	copied  []chunkRange                // one run, or the single chunks of a bundle
	columns map[int]sqltype.Declaration // the copied columns, by id
	sources map[chunkKey]mergeSource
	oldest  uint64 // before this version, the first one without a source ends the search

	targets []mergeTarget
}

// mergeSource is a small chunk as it is copied.
type mergeSource struct {
	storage.Chunk
	rows  int // deleted ones included
	first int // the number of its first live row in the copy
}

// mergeTarget is a chunk of the copy.
type mergeTarget struct {
	storage.Chunk
	rowRange
	nulls [][]uint64 // a bitmap for each stored column that has both NULLs and values
}

// rowRange is the rows of a copy from lo to before hi, counted through all its chunks.
type rowRange struct{ lo, hi int }

func (r rowRange) overlaps(other rowRange) bool { return r.lo < other.hi && other.lo < r.hi }

func newVersionMerge(t *Table, copied ...chunkRange) *versionMerge {
	m := &versionMerge{
		columns: declarationsByID(t.Schema().Columns), sources: map[chunkKey]mergeSource{}, oldest: math.MaxUint64,
		copied: copied,
	}
	first := 0
	for _, run := range copied {
		for i := run.lo; i < run.hi; i++ {
			c := t.state().Chunks[i]
			m.sources[chunkKeyOf(c)] = mergeSource{c, t.ChunkRows(i) + c.Deleted.Len(), first}
			first += t.ChunkRows(i)
		}
	}
	return m
}

func declarationsByID(columns []Column) map[int]sqltype.Declaration {
	all := make(map[int]sqltype.Declaration, len(columns))
	for _, c := range columns {
		all[c.ID] = c.Declared
	}
	return all
}

// hasColumnsOf reports whether all columns of s are among some, with the same types.
func hasColumnsOf(some map[int]sqltype.Declaration, s *Schema) bool {
	return !slices.ContainsFunc(s.Columns, func(c Column) bool {
		d, has := some[c.ID]
		return !has || d != c.Declared
	})
}

// mergeWithVersions copies the chunks of t for which m was made. It commits the copy to the present
// version and to the earlier ones, as far as they have these chunks.
func (n *Node) mergeWithVersions(ctx context.Context, t *Table, m *versionMerge) error {
	r, err := rewriteChunks(ctx, t, m.copied, false)
	if err != nil {
		return err
	}
	defer r.piece.Release()
	if err := m.readTargets(ctx, r); err != nil {
		n.removeValues(r.piece.stored)
		return err
	}
	r.versions = m
	return n.commitRewritten(ctx, t, r)
}

// readTargets reads the NULLs of the copy once, because the deletions of each version count them.
func (m *versionMerge) readTargets(ctx context.Context, r *rewritten) error {
	from, first := r.piece.newCursor(), 0
	defer from.Close()
	var chunks []storage.Chunk
	for _, run := range r.runs {
		chunks = append(chunks, run.to...)
	}
	for _, c := range chunks {
		target := mergeTarget{Chunk: c, rowRange: rowRange{first, first + r.piece.ChunkRows(c.Index)}}
		for _, col := range r.piece.mixedColumns(c.Index) {
			a, err := from.Read(task.Once(ctx), c.Index, col, nil)
			if err != nil {
				return err
			}
			nulls := make([]uint64, (a.N+63)/64)
			for row := range a.N {
				if a.IsNull(row) {
					nulls[row>>6] |= 1 << (row & 63)
				}
			}
			target.nulls = append(target.nulls, make([][]uint64, col+1-len(target.nulls))...)
			target.nulls[col] = nulls
		}
		m.targets, first = append(m.targets, target), target.hi
	}
	return nil
}

// record returns the commit of the next state of a table with a history. piece is the id of the
// copy.
func (m *versionMerge) record(old, next *storage.TableState, piece string) (record, error) {
	e := revise(old, *next)
	if err := e.MoveVersions(m.move); err != nil {
		return record{}, err
	} else if !e.New.History.HasPiece(piece) && !slices.Contains(pieceIDs(next), piece) {
		return record{}, errOutdated
	}
	return record{edits: []storage.Edit{e}, hasVersions: true}, nil
}

func (m *versionMerge) isSource(c storage.Chunk) bool { return m.sources[chunkKeyOf(c)].Piece != nil }

// move is a storage.Move.
func (m *versionMerge) move(number uint64, version *storage.TableState) ([]storage.Chunk, bool) {
	runs := m.movable(version)
	if runs == nil {
		return version.Chunks, number >= m.oldest || slices.ContainsFunc(version.Chunks, m.isSource)
	}
	chunks, next := make([]storage.Chunk, 0, len(version.Chunks)), 0
	for _, run := range runs {
		chunks = append(chunks, version.Chunks[next:run.lo]...)
		chunks, next = m.appendCopy(chunks, version.Chunks[run.lo:run.hi]), run.hi
	}
	return append(chunks, version.Chunks[next:]...), true
}

// appendCopy appends the chunks that take the place of a movable run.
func (m *versionMerge) appendCopy(chunks, run []storage.Chunk) []storage.Chunk {
	var live []rowRange
	for _, c := range run {
		live = m.sources[chunkKeyOf(c)].appendLive(live, c.Deleted)
	}
	for _, target := range m.targets {
		if slices.ContainsFunc(live, target.overlaps) {
			chunks = append(chunks, target.withOnly(live))
		}
	}
	return chunks
}

// movable returns runs of a version's chunks whose rows the copy has in the same order. Unless that
// is a bundle, only the longest run can move, because no chunk may be twice in a list.
func (m *versionMerge) movable(version *storage.TableState) (runs []chunkRange) {
	if !hasColumnsOf(m.columns, version.Schema) {
		return nil
	}
	start, previous := 0, -1
	for i, c := range version.Chunks {
		s, copied := m.sources[chunkKeyOf(c)]
		if !copied || !samePatches(s.Chunk, c) || s.Deleted.CountBeyond(c.Deleted) > 0 {
			start = i + 1
			continue
		}
		if s.first < previous {
			start = i
		}
		previous = s.first
		if len(m.copied) > 1 {
			runs = append(runs, chunkRange{i, i + 1})
		} else if runs == nil || i+1-start >= runs[0].hi-runs[0].lo {
			runs = append(runs[:0], chunkRange{start, i + 1})
		}
	}
	return runs
}

// appendLive appends the copied rows of s that are not among some deletions.
func (s mergeSource) appendLive(ranges []rowRange, deleted *storage.Deletions) []rowRange {
	next := s.first
	add := func(rows int, isLive bool) {
		if last := len(ranges) - 1; isLive && last >= 0 && ranges[last].hi == next {
			ranges[last].hi += rows
		} else if isLive {
			ranges = append(ranges, rowRange{next, next + rows})
		}
		next += rows
	}
	for word := 0; 64*word < s.rows; word++ {
		all := ^uint64(0) >> max(64*(word+1)-s.rows, 0)
		copied := all &^ s.Deleted.Word(word)
		live := copied &^ deleted.Word(word)
		if live == 0 || live == copied {
			add(bits.OnesCount64(copied), live != 0)
			continue
		}
		for ; copied != 0; copied &= copied - 1 {
			add(1, live&copied&-copied != 0)
		}
	}
	return ranges
}

// withOnly returns the chunk without the rows outside some ranges, one of which overlaps it.
func (t mergeTarget) withOnly(live []rowRange) storage.Chunk {
	rows := t.hi - t.lo
	d := &storage.Deletions{Bits: make([]uint64, (rows+63)/64), Count: rows, Nulls: make([]int, len(t.nulls))}
	storage.FlipRange(d.Bits, 0, rows)
	for _, r := range live {
		if lo, hi := max(r.lo, t.lo), min(r.hi, t.hi); lo < hi {
			storage.FlipRange(d.Bits, lo-t.lo, hi-t.lo)
			d.Count -= hi - lo
		}
	}
	if d.Count == 0 {
		return t.Chunk
	}
	for col, nulls := range t.nulls {
		for i, word := range nulls {
			d.Nulls[col] += bits.OnesCount64(word & d.Bits[i])
		}
	}
	return storage.Chunk{Piece: t.Piece, Index: t.Index, Deleted: d}
}
