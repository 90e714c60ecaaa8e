package cluster

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/binary"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/internal/codec"
)

// Values of Entry.View that are no queries. View is a fact of which the greater one wins, so these
// marks reach all nodes and never go away, even through nodes that do not know them.
const (
	markPrefix     = "\x00"
	supersededMark = markPrefix + "superseded " // of a table; its supersession follows
	recoveredMark  = markPrefix + "recovered"   // of a late segment whose rows are in another table
)

// Endings of the names of tables.
const (
	supersededSuffix = "@replaced"  // only nodes that do not know supersessions show this name
	recoveredSuffix  = "@recovered" // the table with the late rows; a number may follow
)

// supersession says which segments of a table its replacement has seen. All others are late:
// another node accepted them while it was out of reach. See the package documentation.
type supersession struct {
	at     time.Time
	absent []string          // ids of the nodes that were missing then
	seen   map[string][]span // by the node that made the segments, in order
}

// span stands for a segment, by the counters of the first and the last append in it.
type span struct {
	first, last uint64
	// The size and a hash of its rows find them again if their node compacts them with late ones.
	rows int64 // 0 if that is not expected, or they could not be read
	hash uint64
}

func (e Entry) span() span { return span{first: cmp.Or(e.From, e.Made.Count), last: e.Made.Count} }

func (s span) contains(t span) bool { return s.first <= t.first && t.last <= s.last }

// superseded reports whether e is the entry of a table that was replaced, and waits for late
// segments.
func (e Entry) superseded() bool { return e.Of == "" && strings.HasPrefix(e.View, supersededMark) }

// hasValues reports whether nodes store values for e.
func (e Entry) hasValues() bool { return !e.Dropped && !e.superseded() }

// query returns the query of a view, or "".
func (e Entry) query() string {
	if strings.HasPrefix(e.View, markPrefix) {
		return ""
	}
	return e.View
}

// supersedable reports whether other nodes may append to the table of e.
func (e Entry) supersedable() bool { return e.Named.Count > 0 && e.View == "" }

// saw reports whether the replacement has seen all rows of a segment.
func (r *supersession) saw(e Entry) bool {
	spans, s := r.seen[e.Made.Node], e.span()
	i, _ := slices.BinarySearchFunc(spans, s.last, func(s span, last uint64) int { return cmp.Compare(s.last, last) })
	return i < len(spans) && spans[i].contains(s)
}

// mark returns r as the View of an entry. Segments that do not fit are left out, and count as late.
func (r *supersession) mark() string {
	b := binary.AppendVarint(nil, r.at.Unix())
	b = binary.AppendUvarint(b, uint64(len(r.absent)))
	for _, id := range r.absent {
		b = codec.AppendText(b, id)
	}
	room := base64.RawStdEncoding.DecodedLen(maxView-len(supersededMark)) - 2*MaxID
	for _, node := range slices.Sorted(maps.Keys(r.seen)) {
		var spans []byte
		last := uint64(0)
		for _, s := range r.seen[node] {
			if len(b)+len(spans) > room || s.first < last {
				break
			}
			for _, v := range []uint64{s.first - last, s.last - s.first, uint64(s.rows), s.hash} {
				spans = binary.AppendUvarint(spans, v)
			}
			last = s.last
		}
		if spans != nil {
			b = codec.AppendText(codec.AppendText(b, node), string(spans))
		}
	}
	return supersededMark + base64.RawStdEncoding.EncodeToString(b)
}

// supersession reads what mark wrote. Of a garbled one, all segments are late.
func (e Entry) supersession() *supersession {
	b, _ := base64.RawStdEncoding.DecodeString(strings.TrimPrefix(e.View, supersededMark))
	in := codec.Reader{B: b}
	r := &supersession{at: time.Unix(in.Varint(), 0), seen: map[string][]span{}}
	for range in.Count(len(in.B)) {
		r.absent = append(r.absent, in.Text())
	}
	for len(in.B) > 0 && in.Err == nil {
		node, spans := in.Text(), codec.Reader{B: in.Bytes()}
		for last := uint64(0); len(spans.B) > 0 && spans.Err == nil; {
			s := span{first: last + spans.Uvarint()}
			s.last, s.rows, s.hash = s.first+spans.Uvarint(), spans.Size(), spans.Uvarint()
			r.seen[node], last = append(r.seen[node], s), s.last
		}
		if spans.Err != nil {
			in.Fail(spans.Err)
		}
	}
	if in.Err != nil {
		return &supersession{}
	}
	return r
}

// supersede returns the entry of a table as that of a superseded one. over is the Replacement, or
// nil.
func (n *Node) supersede(ctx context.Context, e Entry, over *Replacement) Entry {
	r := &supersession{at: time.Now(), absent: n.absent(), seen: map[string][]span{}}
	segments := n.segmentEntries(e.ID)
	if over != nil && over.seen != "" { // others may have arrived since allows has looked
		read := map[string]bool{}
		for id := range strings.SplitSeq(over.seen, idSeparator) {
			read[id] = true
		}
		segments = slices.DeleteFunc(segments, func(s Entry) bool { return !read[s.ID] })
	}
	hashed := map[string]int64{} // rows, by node
	for _, s := range slices.Backward(segments) {
		node, seen := s.Made.Node, s.span()
		if hashed[node] < mergedRows && !n.isMember(node) {
			seen.rows, seen.hash = n.hashSegment(ctx, s.ID, mergedRows-hashed[node])
			hashed[node] += cmp.Or(seen.rows, mergedRows)
		}
		r.seen[node] = append(r.seen[node], seen)
	}
	for _, spans := range r.seen {
		slices.Reverse(spans)
	}
	e.Name, e.Named, e.View = withSuffix(e.Name, supersededSuffix), n.next(), r.mark()
	return e
}

// withSuffix returns a name with an ending. It leaves room for a number.
func withSuffix(name, suffix string) string {
	return strings.ToValidUTF8(name[:min(len(name), maxName-len(suffix)-10)], "") + suffix
}

// segmentEntries returns the entries of the segments of a table, in their order.
func (n *Node) segmentEntries(of string) (entries []Entry) {
	n.mu.RLock()
	defer n.mu.RUnlock()
	for _, id := range n.catalogue.segments[of] {
		entries = append(entries, n.catalogue.entries.live[id])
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
