package cluster

import (
	"context"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// In a cluster, segments reach a node in any order, and their maker merges them without asking the
// log. So a node numbers the rows that it appends, and a commit adopts rows by their numbers; see
// storage.Origin. A segment is irregular if only some of its rows are adopted, or if it was written
// for an earlier schema.

// marksSegments reports whether new segments get an origin.
func (n *Node) marksSegments() bool {
	if n.net == nil {
		return n.backend.Replica() != nil && n.hasPeers()
	}
	return n.hasLog() || !n.knowsOlder()
}

// originMark returns the View of the entry of the segment that w has written.
func (w *Writer) originMark() string {
	n := w.node
	if w.entry.View != "" || !n.marksSegments() {
		return w.entry.View
	}
	o := storage.Origin{SchemaVersion: w.schemaVersion}
	if size := w.knownSize(); size != nil {
		o.Final = isLarge(size.rows, size.bytes, n.mergeLimit())
	}
	o.Append(w.mergedRows...)
	o.Columns = w.columnIDs
	if w.entry.From == 0 {
		o.Append(n.numberRows(w.entry.Of, w.writtenSize().rows))
	}
	return o.Mark().String()
}

// numberRows returns the next rows of this process's stream for a table.
func (n *Node) numberRows(table string, rows int64) storage.RowRange {
	n.mu.Lock()
	defer n.mu.Unlock()
	last, known := n.streams[table]
	if !known {
		last.Stream = rand.Uint64()
		if len(n.streams) > 2*len(n.tables) {
			maps.DeleteFunc(n.streams, func(id string, _ storage.RowRange) bool { return n.tables[id] == nil })
		}
	}
	n.streams[table] = storage.RowRange{Stream: last.Stream, Lo: last.Hi, Hi: last.Hi + rows}
	return n.streams[table]
}

// columnIDs returns the ids of a table's columns, or nil if they are 1, 2, … state may be nil.
func columnIDs(state *storage.TableState) (ids []int) {
	if state == nil {
		return nil
	}
	plain := true
	for col, c := range state.Schema.Columns {
		ids, plain = append(ids, c.ID), plain && c.ID == col+1
	}
	if plain {
		return nil
	}
	return ids
}

// isIrregular reports whether a segment of a table is. Both arguments may be nil.
func isIrregular(state *storage.TableState, o *storage.Origin) bool {
	return state != nil && o != nil && (o.SchemaVersion != state.SchemaVersion || slices.ContainsFunc(o.Rows, state.AdoptedRows.Overlaps))
}

// segmentRefs returns references to segments of a table. That to an irregular one has its origin
// after its id, because a worker may not have its entry.
func (n nameIndex) segmentRefs(state *storage.TableState, ids []string) []string {
	if state == nil || n.origins.Len() == 0 {
		return ids
	}
	refs := slices.Clone(ids)
	for i, id := range ids {
		if o := n.origins.Get(id); isIrregular(state, o) {
			refs[i] += originSeparator + o.Mark().String()
		}
	}
	return refs
}

// pieceID returns the id in a reference.
func pieceID(ref string) string {
	id, _, _ := strings.Cut(ref, originSeparator)
	return id
}

// irregularSegment is how an irregular segment shows in a version of its table.
type irregularSegment struct {
	ref    string
	piece  *storage.Piece
	chunks []storage.Chunk // the adopted rows are left out
}

// describeSegments returns the irregular segments among some pieces, by their positions.
func describeSegments(ctx context.Context, state *storage.TableState, refs []string, pieces []*Table) (map[int]irregularSegment, error) {
	all := map[int]irregularSegment{}
	for i, ref := range refs {
		id, mark, irregular := strings.Cut(ref, originSeparator)
		if !irregular {
			continue
		}
		o, p := storage.ParseMark(mark).Origin(), pieces[i]
		if o == nil || o.Len() != p.Rows() || o.Columns != nil && len(o.Columns) != len(p.Fields()) {
			return nil, errOtherColumns
		}
		piece := &storage.Piece{ID: id, Columns: o.Columns}
		for col := len(o.Columns); col < len(p.Fields()); col++ {
			piece.Columns = append(piece.Columns, col+1)
		}
		chunks, err := chunksWithout(ctx, p, chunksOfPiece(p, piece), state.AdoptedRows.Positions(o.Rows))
		if err != nil {
			return nil, err
		}
		all[i] = irregularSegment{ref, piece, chunks}
	}
	return all, nil
}

// maxMergedRanges limits the ranges in the origin of a merged segment, so that it fits an entry.
const maxMergedRanges = 2 * maxMergeInputs

// mayMerge reports whether a segment may be merged with later ones. If the rows after it are
// adopted, the result would seem to cover their segment, to which the log may refer.
func mayMerge(state *storage.TableState, o *storage.Origin) bool {
	if o == nil {
		return true
	} else if o.Final || len(o.Rows) > maxMergedRanges/2 || isIrregular(state, o) {
		return false
	} else if state == nil || len(o.Rows) == 0 {
		return true
	}
	last := o.Rows[len(o.Rows)-1]
	return !state.AdoptedRows.Overlaps(storage.RowRange{Stream: last.Stream, Lo: last.Hi, Hi: last.Hi + 1})
}

// isInherited reports whether a segment of this node was made by an earlier process. stream is that
// of this one.
func isInherited(o *storage.Origin, stream uint64) bool {
	return o == nil || slices.ContainsFunc(o.Rows, func(r storage.RowRange) bool { return r.Stream != stream })
}

// learnEarlierMerges reports whether the node may merge its inherited segments of a table. An
// earlier process may have merged them already, without a trace in this directory, and two merges
// with a common input would show its rows twice. So the node first gets the entries of all others.
func (n *Node) learnEarlierMerges(ctx context.Context, of string) bool {
	members := n.Members()
	if len(members) < 2 || len(n.missing()) > 0 {
		return false
	}
	for _, m := range members {
		if m.ID != n.id && n.pullEntries(ctx, m.ID, n.nameOf(of)) != nil {
			return false
		}
	}
	return true
}

// acceptsEarlierRows reports whether rows that were written for the schema old are valid under
// next. A column that goes while another comes may be the same one with another type.
func acceptsEarlierRows(old, next *Schema) bool {
	if addsRowChecks(old, next) {
		return false
	}
	kept := 0
	for _, c := range next.Columns {
		at := slices.IndexFunc(old.Columns, func(was Column) bool { return was.ID == c.ID })
		filled := at < 0 && c.Fill.Valid || at >= 0 && old.Enforced && old.Columns[at].NotNull
		if next.Enforced && c.NotNull && !filled || at < 0 && c.Default != "" && !c.Fill.Valid {
			return false
		} else if at >= 0 {
			kept++
		}
	}
	return !needsTx(next) && (kept == len(old.Columns) || kept == len(next.Columns))
}
