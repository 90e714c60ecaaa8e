package cluster

import (
	"context"
	"encoding/binary"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/codec"
)

// withoutRows returns a chunk of the piece p without some of its live rows, which ascend. It counts
// their NULLs, so that the statistics of the others stay exact.
func withoutRows(ctx context.Context, p *Table, c storage.Chunk, rows []int32) (storage.Chunk, error) {
	switch len(rows) {
	case 0:
		return c, nil
	case p.ChunkRows(c.Index) - c.Deleted.Len():
		return storage.Chunk{}, nil
	}
	if c.Deleted != nil {
		rows = c.Deleted.Rows(rows)
	}
	nulls := p.countNullsAtHome(ctx, c.Index, rows)
	if nulls == nil {
		var err error
		if nulls, err = p.countNulls(ctx, c.Index, rows); err != nil {
			return c, err
		}
	}
	d := c.Deleted.With(rows)
	d.Nulls = append(d.Nulls, make([]int, max(0, len(nulls)-len(d.Nulls)))...)
	for col, n := range nulls {
		d.Nulls[col] += n
	}
	c.Deleted = d
	return c, nil
}

// withoutRows is the function of this name for a chunk of g and its patches. ref says where c is.
func (g *tableVersion) withoutRows(
	ctx context.Context, ref chunkRef, c storage.Chunk, rows []int32,
) (storage.Chunk, error) {
	c, err := withoutRows(ctx, g.pieces[ref.piece], c, rows)
	c.Patches = slices.Clone(c.Patches)
	for i := 0; i < len(c.Patches) && err == nil; i++ {
		c.Patches[i], err = withoutRows(ctx, g.pieces[ref.patches[i].piece], c.Patches[i], rows)
	}
	return c, err
}

// mixedColumns returns the stored columns of a piece that have both NULLs and values in a chunk.
func (t *Table) mixedColumns(chunk int) (cols []int) {
	for col, all := range t.content.manifest.Stats {
		if s := all[chunk]; s.Nulls > 0 && s.Nulls < s.Rows {
			cols = append(cols, col)
		}
	}
	return cols
}

// countNulls returns the NULLs in some rows of a piece, as storage.Deletions has them.
func (t *Table) countNulls(ctx context.Context, chunk int, rows []int32) (nulls []int, _ error) {
	from := t.newCursor()
	from.Expect(int64(t.ChunkRows(chunk)))
	for _, col := range t.mixedColumns(chunk) {
		a, err := from.Read(ctx, chunk, col, rows)
		if err != nil {
			return nil, err
		}
		nulls = append(nulls, make([]int, col+1-len(nulls))...)
		for row := range a.N {
			if a.IsNull(row) {
				nulls[col]++
			}
		}
	}
	return nulls, nil
}

// countNullsAtHome lets a home of the chunk run countNulls, which spares sending the columns. It
// returns nil if that is not needed, or fails.
func (t *Table) countNullsAtHome(ctx context.Context, chunk int, rows []int32) (nulls []int) {
	n := t.stored.node
	if n.net == nil || t.Has(chunk) || t.mixedColumns(chunk) == nil {
		return nil
	}
	request, last := binary.AppendUvarint(codec.AppendText(nil, t.ID()), uint64(chunk)), int32(-1)
	for _, row := range rows {
		request, last = binary.AppendUvarint(request, uint64(row-last-1)), row
	}
	for _, m := range n.preferenceList(t.ID(), t.content.manifest.Chunks[chunk], n.Members()) {
		if m.ID == n.id {
			continue
		}
		if b, err := n.exchange(ctx, m.ID, kindNulls, request); err == nil && Decode(b, &nulls) == nil {
			return nulls
		}
	}
	return nil
}

func (n *Node) serveNulls(ctx context.Context, request []byte) ([]byte, error) {
	r := codec.Reader{B: request}
	s, name, err := n.findID(r.Text())
	if err != nil {
		return nil, err
	}
	t, err := s.table(ctx, name)
	if err != nil {
		return nil, err
	}
	defer t.Release()
	chunk := r.Count(storage.MaxChunks)
	if !t.Has(chunk) {
		return nil, ErrMoved
	}
	var rows []int32
	for row := -1; len(r.B) > 0; {
		if row += 1 + r.Count(t.ChunkRows(chunk)); r.Err != nil || row >= t.ChunkRows(chunk) {
			return nil, ErrGarbled
		}
		rows = append(rows, int32(row))
	}
	nulls, err := t.countNulls(ctx, chunk, rows)
	return Encode(nulls), err
}

// chunksWithout returns whole chunks of a piece without some rows, which count through all of them.
func chunksWithout(ctx context.Context, piece *Table, whole []storage.Chunk, rows []int) (chunks []storage.Chunk, err error) {
	first := 0
	for _, c := range whole {
		var own []int32
		end := first + piece.ChunkRows(c.Index)
		for ; len(rows) > 0 && rows[0] < end; rows = rows[1:] {
			own = append(own, int32(rows[0]-first))
		}
		if c, err = withoutRows(ctx, piece, c, own); err != nil {
			return nil, err
		}
		chunks, first = append(chunks, c), end
	}
	return slices.DeleteFunc(chunks, isGone), nil
}

// isGone reports whether withoutRows has left nothing of a chunk.
func isGone(c storage.Chunk) bool { return c.Piece == nil }
