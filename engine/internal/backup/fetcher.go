package backup

import (
	"context"
	"errors"
	"slices"

	"github.com/eau2db/eau2/internal/system/task"
)

// fetcher reads the files of some columns ahead, within the memory budget. Close it after use.
type fetcher struct {
	*task.Ahead[fetchedColumn]
	release func()
}

func (p *Place) newFetcher(ctx context.Context, columns []*storedColumn) *fetcher {
	size := func(i int) int64 { return columns[i].size + columns[i].deletions.size }
	total := int64(0)
	for i := range columns {
		total += size(i)
	}
	bytes, release := reserveTransfer(ctx, total)
	fetch := func(ctx context.Context, i int) (fetchedColumn, error) { return p.fetch(ctx, *columns[i]) }
	return &fetcher{task.NewAhead(ctx, task.Limits{Calls: p.requests(), Bytes: bytes}, len(columns), size, fetch), release}
}

func (f *fetcher) Close() {
	f.Ahead.Close()
	f.release()
}

// placeSource is the source for a backup in a place. It reads ahead, also into later tables, and
// restarts if it is asked for another chunk than the next.
type placeSource struct {
	place *Place
	index *Index // that of the Reader

	fetcher *fetcher        // may be nil
	ctx     context.Context // that of fetcher
	left    []*storedColumn // the columns that fetcher has not returned
}

func (s *placeSource) chunk(ctx context.Context, o Object, seq int) ([][]byte, error) {
	chunk := o.Chunks[seq]
	if len(s.left) == 0 || s.left[0] != &chunk.files[0] || s.ctx.Err() != nil {
		s.begin(ctx, o, seq)
	}
	files, err := s.next(ctx, o, chunk)
	if err != nil || len(s.left) == 0 {
		s.stop()
	}
	if errors.As(err, new(*Damage)) {
		return nil, &skippable{err}
	}
	return files, err
}

// begin fetches the columns from a chunk on.
func (s *placeSource) begin(ctx context.Context, o Object, seq int) {
	s.stop()
	add := func(chunks []Chunk) {
		for _, c := range chunks {
			for col := range c.files {
				s.left = append(s.left, &c.files[col])
			}
		}
	}
	add(o.Chunks[seq:])
	at := slices.IndexFunc(s.index.Objects, func(other Object) bool { return other.Name == o.Name })
	for _, later := range s.index.Objects[at+1:] {
		add(later.Chunks)
	}
	s.fetcher, s.ctx = s.place.newFetcher(ctx, s.left), ctx
}

// next returns the files of a chunk, without the rows that are deleted.
func (s *placeSource) next(ctx context.Context, o Object, chunk Chunk) ([][]byte, error) {
	files := make([][]byte, len(chunk.files))
	var withDeletions []int
	fetched := make([]fetchedColumn, len(files))
	for col := range files {
		c, err := s.fetcher.Next()
		if err != nil {
			return nil, inColumn(o, col, err)
		}
		s.left = s.left[1:]
		if c.deletedRows == 0 {
			files[col] = c.content
		} else {
			fetched[col], withDeletions = c, append(withDeletions, col)
		}
	}
	return files, task.ForEach(ctx, parallelFiles, len(withDeletions), func(_ context.Context, _, i int) error {
		col := withDeletions[i]
		a, err := fetched[col].liveRows(o.Schema.Columns[col].Type, chunk.Rows)
		fetched[col] = fetchedColumn{}
		if err == nil {
			files[col], err = encodeColumn(o.Schema.Columns[col], a)
		}
		if err != nil {
			return inColumn(o, col, err)
		}
		return nil
	})
}

func (s *placeSource) stop() {
	if s.fetcher != nil {
		s.fetcher.Close()
	}
	s.fetcher, s.left = nil, nil
}

func (s *placeSource) Close() {
	s.stop()
	s.place.Close()
}
