package cluster

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
)

// tableVersion is one version of a table that has changed since it was made. Its pieces have its
// rows. A piece is a Table without a tableVersion.
type tableVersion struct {
	*layout
	pieces  []*Table
	withIDs []column.Field // the fields and the row id, or nil; see Table.WithRowIDs
}

// newVersion returns a table with the rows of all pieces. It takes over the pieces, also after an
// error.
func newVersion(name string, pieces []*Table) (*Table, error) {
	if len(pieces) == 1 {
		return pieces[0], nil
	}
	first := pieces[0]
	l, err := first.stored.layoutOf(pieces)
	if err != nil {
		return nil, storage.WithCleanup(failTable("open", name, err), releaseAll(pieces))
	}
	return &Table{stored: first.stored, content: first.content, name: name, version: &tableVersion{layout: l, pieces: pieces}}, nil
}

// noContent is the content of a Table whose columns are those of a state.
var noContent = &content{manifest: &storage.Manifest{}}

func releaseAll(pieces []*Table) error {
	var errs []error
	for _, p := range pieces {
		errs = append(errs, p.Release())
	}
	return errors.Join(errs...)
}

// acquire returns the same version of t with a Release of its own.
func (g *tableVersion) acquire(t *Table) (*Table, error) {
	again := *g
	again.pieces = make([]*Table, 0, len(g.pieces))
	for _, p := range g.pieces {
		p, err := p.Acquire()
		if err != nil {
			return nil, storage.WithCleanup(err, releaseAll(again.pieces))
		}
		again.pieces = append(again.pieces, p)
	}
	return &Table{stored: t.stored, content: t.content, name: t.name, version: &again}, nil
}

// liveVersion tells apart the arrays that the live rows of a stored one may have.
type liveVersion struct {
	deleted *storage.Deletions
	codes   *recoding
}

// array returns the live rows of an array. Its codes, if it has any, are those of the merged
// dictionary.
func (g *tableVersion) array(ctx context.Context, chunk, col int) (*column.Array, error) {
	if g.isRowID(col) {
		return rowIDs(chunk, 0, g.liveRows(g.chunks[chunk]), nil), nil
	}
	return g.arrayOf(ctx, g.source(chunk, col), col)
}

func (g *tableVersion) arrayOf(ctx context.Context, c chunkRef, col int) (a *column.Array, err error) {
	p, at := g.pieces[c.piece], g.positions[c.piece][col]
	switch {
	case at < 0:
		if a, err = g.recoded(ctx, g.fill(col), c, col); err == nil {
			a = repeat(a, g.liveRows(c))
		}
	case c.deleted == nil:
		if a, err = p.array(ctx, c.index, at); err == nil {
			a, err = g.recoded(ctx, a, c, col)
		}
	default:
		a, err = g.liveArray(ctx, c, col)
	}
	if err != nil || !storage.IsCoded(a.Layout) {
		return a, err
	}
	d, err := g.dict(ctx, col)
	if err == nil && a.Dict != d.dict {
		same := *a
		same.Dict = d.dict
		a = &same
	}
	return a, err
}

// repeat returns n rows with the only value of a.
func repeat(a *column.Array, n int) *column.Array { return a.Gather(make([]int32, n)) }

// liveArray returns an array of a chunk with deletions. The cache has one version of it, the last
// that was read, in place of the array with the deleted rows.
func (g *tableVersion) liveArray(ctx context.Context, c chunkRef, col int) (*column.Array, error) {
	p, at := g.pieces[c.piece], g.positions[c.piece][col]
	version := liveVersion{deleted: c.deleted}
	if p.content.manifest.HasDict[at] {
		d, err := g.dict(ctx, col)
		if err != nil {
			return nil, err
		}
		version.codes = d.codes[c.piece]
	}
	cache := p.stored.node.unpacked
	p.content.live.Store(cache)
	return cache.GetVersion(ctx, p.content.liveKey(c.index, at), version, func() (*column.Array, int64, error) {
		a, err := p.array(ctx, c.index, at)
		if err != nil {
			return nil, 0, err
		}
		p.content.values.Uncache(c.index, at)
		a = a.Without(c.deleted.Bits)
		if version.codes != nil && version.codes.codes != nil {
			a = a.Recode(version.codes.codes)
		}
		return a, a.Size(), nil
	})
}

// recoded returns an array of a piece with the codes of the merged dictionary.
func (g *tableVersion) recoded(ctx context.Context, a *column.Array, c chunkRef, col int) (*column.Array, error) {
	if !storage.IsCoded(a.Layout) {
		return a, nil
	}
	d, err := g.dict(ctx, col)
	if err != nil {
		return nil, err
	}
	r, cache := d.codes[c.piece], g.pieces[c.piece].stored.node.recoded
	if r == nil || r.codes == nil {
		return a, nil
	}
	a, err = cache.Get(ctx, storage.CacheKey{Owner: r.id, Value: storage.ValueID{Chunk: c.index}}, func() (*column.Array, int64, error) {
		a := a.Recode(r.codes)
		return a, a.Size(), nil
	})
	if r.gone.Load() {
		cache.Invalidate(map[uint64]bool{r.id: true})
	}
	return a, err
}

// recodedBytes limits the size of the cached arrays of segments.
const recodedBytes = 256 << 20

// mergedDict is the dictionary of a column of a version.
type mergedDict struct {
	mu    ctxMutex // held while the dictionaries are fetched and merged
	done  bool
	dict  *column.Dict
	codes []*recoding // indexed by piece; nil for the first, whose codes stay the same

	sizing sync.Once
	size   int64 // see Table.MergedDictSize
}

// dict returns the merged dictionary of a column. It is merged when it is first needed.
func (g *tableVersion) dict(ctx context.Context, col int) (*mergedDict, error) {
	if len(g.pieces) == 0 || g.isRowID(col) {
		return &mergedDict{}, nil
	}
	m := &g.columns[col].mergedDict
	if err := m.mu.lock(ctx); err != nil {
		return nil, err
	}
	defer m.mu.unlock()
	if m.done {
		return m, nil
	}
	key := dictKey{position: g.positions[0][col]}
	if key.position < 0 {
		key.added = g.state.Schema.Columns[col]
	}
	var err error
	m.dict, m.codes, err = g.pieces[0].sharedDicts().merge(ctx, g.pieces, g.shared, key, func(piece int) (*column.Dict, error) {
		p, at := g.pieces[piece], g.positions[piece][col]
		if at < 0 && g.isPatch(piece) {
			return nil, nil
		} else if at < 0 {
			return g.fill(col).Dict, nil
		}
		return p.content.dict(ctx, p.stored.node.remote, at)
	})
	m.done = err == nil
	return m, err
}

// RowIDName is the name of the column that Table.WithRowIDs adds. It is not UTF-8, so no other
// column has it.
const RowIDName = "\xffrow"

// WithRowIDs returns t with a last INT column that identifies each row, for a RowSet, and without
// other leaves than those of decimals. It is valid as long as t, and needs no Release.
func (t *Table) WithRowIDs() *Table {
	g := *t.asVersion()
	g.layout = g.besideRowIDs()
	g.withIDs = append(slices.Clip(g.fields), column.Field{Name: RowIDName, Type: column.Int})
	return &Table{stored: t.stored, content: t.content, name: t.name, version: &g}
}

// asVersion returns the version of t, which for a piece is a new one that borrows it.
func (t *Table) asVersion() *tableVersion {
	if t.version != nil {
		return t.version
	}
	l, _ := t.stored.layoutOf([]*Table{t}) // a single piece always fits its own columns
	return &tableVersion{layout: l, pieces: []*Table{t}}
}

func (g *tableVersion) isRowID(col int) bool { return g.withIDs != nil && col == len(g.fields) }

// rowID returns the id of a live row of a chunk.
func rowID(chunk, row int) int64 { return int64(chunk)<<32 | int64(row) }

// rowIDs returns the ids of some live rows of a chunk, or of n rows from lo on if rows is nil.
func rowIDs(chunk, lo, n int, rows []int32) *column.Array {
	ids, first := make([]int64, n), rowID(chunk, lo)
	for i := range ids {
		ids[i] = first + int64(i)
		if rows != nil {
			ids[i] = first + int64(rows[i])
		}
	}
	a := &column.Array{Type: column.Int, Layout: column.Int64, N: n, I64: ids, Transient: true}
	if n > 0 {
		a.Stats = rowIDStats(ids[0], ids[n-1], n)
	}
	return a
}

func rowIDStats(first, last int64, n int) column.Stats {
	return column.Stats{Rows: int64(n), Distinct: int64(n), Min: column.IntValue(first), Max: column.IntValue(last)}
}
