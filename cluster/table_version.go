package cluster

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/shapes"
)

// tableVersion is a table to which rows were appended, in one version. Its pieces are the table as
// it was made, and then its segments. A piece is a Table without a tableVersion.
type tableVersion struct {
	id     string // see Table.ID
	pieces []*Table
	first  []int // the number of the first chunk of each piece
	chunks int
	rows   int64
	dicts  *mergedDicts
	leaves []shapes.Leaf
}

// idSeparator stands between the ids of the pieces in the id of a version.
const idSeparator = "+"

// newVersion returns a table with the rows of all pieces. It takes over the pieces, also after an
// error.
func newVersion(name string, pieces []*Table) (*Table, error) {
	first := pieces[0]
	if len(pieces) == 1 {
		return first, nil
	}
	g := &tableVersion{pieces: pieces, first: make([]int, len(pieces)), leaves: commonLeaves(pieces)}
	ids, all := make([]string, len(pieces)), make([]*content, len(pieces))
	for i, p := range pieces {
		if !slices.Equal(p.Fields(), first.Fields()) {
			return nil, storage.WithCleanup(errorOfPiece(p, ErrCorrupt), releaseAll(pieces))
		}
		ids[i], all[i] = p.ID(), p.content
		g.first[i] = g.chunks
		g.chunks += p.Chunks()
		g.rows += p.Rows()
	}
	g.id = strings.Join(ids, idSeparator)
	g.dicts = first.stored.dictsOf(all)
	return &Table{stored: first.stored, content: first.content, name: name, version: g}, nil
}

func errorOfPiece(p *Table, err error) error {
	return storage.Wrap(Error{Op: "open a segment of", Table: p.name, Chunk: -1}, errors.Join(err, errors.New("its columns are others")))
}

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

// at returns the piece of a chunk, as its position, and the number of the chunk there.
func (g *tableVersion) at(chunk int) (piece, at int) {
	// Pieces without chunks begin where the next one does, so take the last that begins there.
	piece, _ = slices.BinarySearchFunc(g.first, chunk, func(first, chunk int) int {
		if first <= chunk {
			return -1
		}
		return 1
	})
	piece--
	return piece, chunk - g.first[piece]
}

// array returns an array whose codes, if it has any, are those of the merged dictionary.
func (g *tableVersion) array(ctx context.Context, chunk, col int) (*column.Array, error) {
	piece, at := g.at(chunk)
	p := g.pieces[piece]
	a, err := p.array(ctx, at, col)
	if err != nil || !storage.IsCoded(a.Layout) {
		return a, err
	}
	d, err := g.dict(ctx, col)
	if err != nil {
		return nil, err
	}
	if r := d.codes[piece]; r != nil && r.codes != nil {
		a, err = p.stored.node.recoded.Get(ctx, storage.CacheKey{Owner: r.id, Value: storage.ValueID{Chunk: at, Col: col}}, func() (*column.Array, int64, error) {
			a := a.Recode(r.codes)
			return a, a.Size(), nil
		})
		if err != nil {
			return nil, err
		}
		if r.gone.Load() {
			p.stored.node.recoded.Invalidate(map[uint64]bool{r.id: true})
		}
	}
	if storage.IsCoded(a.Layout) && a.Dict != d.dict {
		same := *a
		same.Dict = d.dict
		a = &same
	}
	return a, nil
}

// recodedBytes limits the size of the cached arrays of segments.
const recodedBytes = 256 << 20

// mergedDicts are the dictionaries of a version. All Tables of the version share them. They may
// contain strings of the first piece, which the Tables hold.
type mergedDicts struct {
	contents []*content
	columns  []mergedDict
}

type mergedDict struct {
	mu    ctxMutex // held while the dictionaries are fetched and merged
	done  bool
	dict  *column.Dict
	codes []*recoding // by piece; nil for the first, whose codes stay the same

	sizing sync.Once
	size   int64 // see Table.MergedDictSize
}

// dictsOf returns the merged dictionaries of a table with these contents. It caches those of the
// last version.
func (s *stored) dictsOf(all []*content) *mergedDicts {
	if m := s.merged.Load(); m != nil && slices.Equal(m.contents, all) {
		return m
	}
	m := &mergedDicts{contents: all, columns: make([]mergedDict, len(all[0].manifest.Fields))}
	for i := range m.columns {
		m.columns[i].mu = newCtxMutex()
	}
	s.merged.Store(m)
	return m
}

// dict returns the merged dictionary of a column. It is merged when it is first needed.
func (g *tableVersion) dict(ctx context.Context, col int) (*mergedDict, error) {
	m := &g.dicts.columns[col]
	if err := m.mu.lock(ctx); err != nil {
		return nil, err
	}
	defer m.mu.unlock()
	if m.done {
		return m, nil
	}
	var err error
	if m.dict, m.codes, err = g.pieces[0].sharedDicts().merge(ctx, g.pieces, col); err != nil {
		return nil, err
	}
	m.done = true
	return m, nil
}
