package cluster

import (
	"cmp"
	"context"
	"encoding/binary"
	"math"
	"slices"
	"strings"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/codec"
)

// recoveredSuffix ends the name of the table with the late rows. A number may follow.
const recoveredSuffix = "@recovered"

// supersede returns the entry of a table as that of a superseded one. replacement is the
// Replacement, or nil.
func (n *Node) supersede(ctx context.Context, e Entry, replacement *Replacement) Entry {
	r := &storage.Supersession{At: n.sharedTime(), Absent: n.absent(), Seen: map[string][]storage.Span{}}
	if t := n.logged(e.ID); t != nil && (replacement == nil || replacement.seen == "") {
		r.Version = t.Version
	} else if replacement != nil {
		r.Version = replacement.version
	}
	segments := n.segmentEntries(e.ID)
	if replacement != nil && replacement.seen != "" { // others may have arrived since checkCommit has looked
		read := map[string]bool{}
		for id := range strings.SplitSeq(replacement.seen, idSeparator) {
			read[pieceID(id)] = true
		}
		segments = slices.DeleteFunc(segments, func(s Entry) bool { return !read[s.ID] })
	}
	hashed := map[string]int64{} // rows, by node
	var rows []storage.RowRange
	for _, s := range slices.Backward(segments) {
		rows = append(rows, storage.ParseMark(s.View).Origin().Ranges(s.ID, math.MaxInt64)...)
		node, seen := s.Made.Node, storage.SpanOf(s)
		// A member may miss the announcement, and then the deleted rows must not count as late.
		if hashed[node] < maxMergedRows && (!n.isMember(node) || replacement != nil && replacement.check != nil && node != n.id) {
			seen.Rows, seen.Hash = n.hashSegment(ctx, s.ID, maxMergedRows-hashed[node])
			hashed[node] += cmp.Or(seen.Rows, maxMergedRows)
		}
		r.Seen[node] = append(r.Seen[node], seen)
	}
	r.Rows = r.Rows.With(rows...)
	for _, spans := range r.Seen {
		slices.Reverse(spans)
	}
	e.Name, e.Named, e.View = storage.SupersededName(e.Name), n.nextStamp(), r.Mark().String()
	return e
}

// segmentEntries returns the entries of the segments of a table, in their order.
func (n *Node) segmentEntries(of string) (entries []Entry) {
	n.mu.RLock()
	defer n.mu.RUnlock()
	for _, id := range n.catalogue.segments.Get(of) {
		entries = append(entries, n.catalogue.live()[id])
	}
	return entries
}

// hashSegment returns the number of rows of a segment and their hash, or zeros if there are more
// than limit, or they cannot be read.
func (n *Node) hashSegment(ctx context.Context, id string, limit int64) (rows int64, hash uint64) {
	t, err := n.TableOf(ctx, id)
	if err != nil {
		return 0, 0
	}
	defer t.Release()
	if t.Rows() > limit {
		return 0, 0
	}
	if hash, err = hashRows(ctx, t, 0, t.Rows()); err != nil {
		return 0, 0
	}
	return t.Rows(), hash
}

// hashRows returns a hash of the rows from lo to before hi, whatever their chunks and layouts.
func hashRows(ctx context.Context, t *Table, lo, hi int64) (uint64, error) {
	h := xxh3.New()
	var b []byte
	for col := range t.Fields() {
		for chunk, at := 0, int64(0); chunk < t.Chunks() && at < hi; chunk++ {
			begin := at
			if at += int64(t.ChunkRows(chunk)); at <= lo {
				continue
			}
			a, err := t.Column(ctx, chunk, col)
			if err != nil {
				return 0, err
			}
			for row := max(lo, begin); row < min(hi, at); row++ {
				v := a.Value(int(row - begin))
				b = binary.AppendUvarint(codec.AppendFlag(b[:0], v.Valid), uint64(v.Int)^math.Float64bits(v.Float))
				b = codec.AppendText(b, v.Str)
				_, _ = h.Write(b) // cannot fail
			}
		}
	}
	return h.Sum64(), nil
}
