package cluster

import (
	"context"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// maxPatchShare limits the bytes that patches replace, as a part of the live ones. At this share a
// third of all that is stored is dead.
const maxPatchShare = 0.5

// Patch returns a Writer for new values of some columns of t, which must be the version of its
// table that tx has, opened after Lock. Chunk i of the Writer replaces these columns in chunk i of
// t, and must have as many rows, or none. Its Commit checks NOT NULL, but no other constraint. The
// rows keep their ids. share is about the size of patches for all chunks, as a part of the table's.
//
// w is nil if the rows should be deleted and appended instead: see Patches in the package's
// documentation. Patch is for package engine.
func (tx *Tx) Patch(ctx context.Context, t *Table, cols []int) (w *Writer, share float64, err error) {
	g := t.asVersion()
	if len(cols) == 0 || slices.Min(cols) < 0 || slices.Max(cols) >= len(g.fields) {
		return nil, 0, failTable("update", t.name, fmt.Errorf("it lacks the columns %v", cols))
	}
	share = g.shareOf(cols)
	if share >= maxPatchShare || tx.logError() != nil {
		return nil, share, nil
	}
	w = newPatchWriter(t, cols)
	w.bases = g.bases()
	w.publisher = logPublisher(func(ctx context.Context, w *Writer, p *Table) error {
		return failTable("update", t.name, tx.addPatch(ctx, t, p, w.schema))
	})
	return w, share, w.begin(ctx)
}

// bases returns the chunks of l as those of patches with their numbers.
func (l *layout) bases() (bases storage.Bases) {
	for i, c := range l.chunks {
		m := l.contents[c.piece].manifest
		bases = bases.With(i, m.ID, m.Chunks[c.index])
	}
	return bases
}

// patchCopies returns how many copies a patch has for each of its chunk. Protocol 8 wrote no bases,
// so its patches are on all nodes.
func (n *Node) patchCopies(bases storage.Bases) float64 {
	if bases == nil {
		return max(1, float64(len(n.Members()))/float64(n.replicas))
	}
	return 1
}

// newPatchWriter returns a Writer for some columns of t, and their leaves.
func newPatchWriter(t *Table, cols []int) *Writer {
	schema, kinds := t.Schema(), t.Kinds()
	w := &Writer{node: t.stored.node, name: t.name, isPatch: true, schema: &Schema{Enforced: schema.Enforced}}
	w.partOf = t.stored.id
	for i, col := range cols {
		c := schema.Columns[col]
		w.schema.Columns, w.fields = append(w.schema.Columns, c), append(w.fields, c.Field)
		w.kinds.Set(i, kinds.At(col))
	}
	w.tableLeaves = leavesAt(&storage.Manifest{Leaves: t.appendedLeaves()}, cols)
	return w
}

// addPatch gives the chunks of t those of the piece p as patches. p has the columns of s.
func (tx *Tx) addPatch(ctx context.Context, t, p *Table, s *Schema) error {
	p.stored.isPatch.Store(true)
	if err := tx.keep(p.stored); err != nil {
		return err
	}
	read, readChunks := t.asVersion(), t.newState().Chunks
	return tx.editRows(ctx, t.name, func(now *Table, next *storage.TableState) error {
		for i, patch := range chunksOf(p, s) {
			chunk := p.content.manifest.Chunks[i]
			if !sameChunk(now.asVersion(), read, chunk) || !samePatches(next.Chunks[chunk], readChunks[chunk]) {
				return errChanged(t.name)
			} else if p.ChunkRows(i) != t.ChunkRows(chunk) {
				return fmt.Errorf("chunk %d has %d rows, and its patch %d", chunk, t.ChunkRows(chunk), p.ChunkRows(i))
			}
			patch.Piece.IsPatch = true
			c := &next.Chunks[chunk]
			c.Patches = patchesInUse(append(slices.Clip(c.Patches), patch), next.Schema)
		}
		return nil
	})
}

// patchesInUse returns those of the patches of a chunk that are the last with a column of s.
func patchesInUse(patches []storage.Chunk, s *Schema) (used []storage.Chunk) {
	for i, p := range patches {
		isLastWith := func(c Column) bool {
			has := func(p storage.Chunk) bool { return slices.Contains(p.Piece.Columns, c.ID) }
			return has(p) && !slices.ContainsFunc(patches[i+1:], has)
		}
		if slices.ContainsFunc(s.Columns, isLastWith) {
			used = append(used, p)
		}
	}
	return used
}

// samePatches reports whether two versions of a chunk have the same patches, whatever is deleted.
func samePatches(c, d storage.Chunk) bool {
	same := func(p, q storage.Chunk) bool { return chunkKeyOf(p) == chunkKeyOf(q) }
	return slices.EqualFunc(c.Patches, d.Patches, same)
}

// patchesAreDue reports whether compaction should rewrite a chunk because of its patches. liveRows
// has the rows of each piece that are in use.
func (g *tableVersion) patchesAreDue(chunk int, liveRows []int64) bool {
	c := g.chunks[chunk]
	if len(c.patches) == 0 {
		return false
	}
	stored, live := g.contents[c.piece].rowWidth(), 0.0
	for _, p := range c.patches { // each keeps its whole file
		piece := g.pieces[p.piece]
		copies := piece.stored.node.patchCopies(piece.content.manifest.Bases)
		bytes := piece.content.rowWidth() * float64(piece.Rows()) * copies
		stored += bytes / float64(liveRows[p.piece])
	}
	for col := range g.fields {
		live += g.width(chunk, col)
	}
	return stored-live >= maxPatchShare*live
}

// shareOf returns the part of the live bytes that some columns have.
func (l *layout) shareOf(cols []int) float64 {
	some, all := 0.0, 0.0
	for col := range l.fields {
		bytes := 0.0
		for chunk, c := range l.chunks {
			bytes += float64(float64(l.liveRows(c)) * l.width(chunk, col))
		}
		all += bytes
		if slices.Contains(cols, col) {
			some += bytes
		}
	}
	return some / max(all, 1)
}

// width returns about the stored bytes of one value of a column in a chunk.
func (l *layout) width(chunk, col int) float64 {
	piece := l.source(chunk, col).piece
	if at := l.positions[piece][col]; at >= 0 {
		return l.contents[piece].columnWidths()[at]
	}
	return 0
}
