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
	var segments []Entry
	segments, r.Rows = n.seenSegments(e.ID, replacement)
	hashed := map[string]int64{} // rows, by node
	for _, s := range slices.Backward(segments) {
		node, seen := s.Made.Node, storage.SpanOf(s)
		// A member may miss the announcement, and then the deleted rows must not count as late.
		if hashed[node] < maxMergedRows && (!n.isMember(node) || replacement != nil && replacement.check != nil && node != n.id) {
			seen.Rows, seen.Hash = n.hashSegment(ctx, s.ID, maxMergedRows-hashed[node])
			hashed[node] += cmp.Or(seen.Rows, maxMergedRows)
		}
		r.Seen[node] = append(r.Seen[node], seen)
	}
	for _, spans := range r.Seen {
		slices.Reverse(spans)
	}
	e.Name, e.Named, e.View = storage.SupersededName(e.Name), n.nextStamp(), r.Mark().String()
	return e
}

// seenSegments returns the entries and the rows of the segments of a table that a replacement has
// read. If that is nil or has read nothing, they are all segments.
func (n *Node) seenSegments(of string, by *Replacement) (entries []Entry, rows storage.RowRanges) {
	n.mu.RLock()
	defer n.mu.RUnlock()
	ids := n.catalogue.segments.Get(of)
	if by != nil && by.seen != "" { // others may have arrived since checkCommit has looked
		read := map[string]bool{}
		for id := range strings.SplitSeq(by.seen, idSeparator) {
			read[pieceID(id)] = true
		}
		ids = slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return !read[id] })
	}
	for _, id := range ids {
		entries = append(entries, n.catalogue.live()[id])
	}
	return entries, n.catalogue.adopting(nil, ids)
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
