package storage

import (
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/internal/codec"
)

// SupersededSuffix ends the name of a superseded table, which no list of tables shows.
const SupersededSuffix = "@replaced"

// SupersededName returns the name that the entry of a table gets when it is superseded.
func SupersededName(name string) string { return WithSuffix(name, SupersededSuffix) }

// WithSuffix returns a name with a suffix. It leaves room for a number.
func WithSuffix(name, suffix string) string {
	return strings.ToValidUTF8(name[:min(len(name), MaxName-len(suffix)-10)], "") + suffix
}

// Supersession says which segments of a table its replacement has seen. All others are late:
// another node accepted them while it was out of reach. See the package documentation.
type Supersession struct {
	At     time.Time
	Absent []string          // ids of the nodes that were missing then
	Seen   map[string][]Span // the segments in order, by the node that made them
	// Rows has the rows of these segments. A mark lacks them before protocol 9, or if they do not fit.
	Rows RowRanges

	Version uint64 // the table's version in the commit log, or 0. Later commits were missed
}

// Span stands for a segment, by the counters of the first and the last append in it.
type Span struct {
	first, last uint64
	// The size and a hash of its rows find them again if their node compacts them with late ones.
	Rows int64 // 0 if that is not expected, or they could not be read
	Hash uint64
}

// SpanOf returns the span of a segment.
func SpanOf(e Entry) Span { return Span{first: cmp.Or(e.From, e.Made.Count), last: e.Made.Count} }

// Contains reports whether all appends of t are in s.
func (s Span) Contains(t Span) bool { return s.first <= t.first && t.last <= s.last }

// IsSuperseded reports whether e is the entry of a table that was replaced, and waits for late
// segments.
func IsSuperseded(e Entry) bool { return e.Of == "" && ParseMark(e.View).Kind == MarkSuperseded }

// saw reports whether the replacement has seen all rows of a segment.
func (r *Supersession) saw(e Entry) bool {
	mark := ParseMark(e.View)
	if r.Rows != nil {
		if o := mark.Origin(); o != nil {
			return r.Rows.ContainsAll(o.Rows)
		}
	}
	spans, s := r.Seen[e.Made.Node], SpanOf(e)
	i, _ := slices.BinarySearchFunc(spans, s.last, func(s Span, last uint64) int { return cmp.Compare(s.last, last) })
	return i < len(spans) && spans[i].Contains(s) && !mark.IsRecovered()
}

const (
	// rowsKey takes the place of a node's id before Supersession.Rows. Each range has four numbers,
	// so that nodes of protocol 8 read it as a span of a node without segments.
	rowsKey       = "\x00rows"
	maxSeenRanges = 1024
)

// Mark returns r as the mark of an entry. Segments that do not fit are left out, and count as late.
func (r *Supersession) Mark() Mark {
	b := binary.AppendVarint(nil, r.At.Unix())
	b = appendList(b, r.Absent, codec.AppendText)
	if r.Version > 0 { // the version stands in the place of a node without an id
		b = codec.AppendText(codec.AppendText(b, ""), string(binary.AppendUvarint(nil, r.Version)))
	}
	if r.Rows != nil && len(r.Rows) <= maxSeenRanges {
		var ranges []byte
		for _, seen := range r.Rows {
			ranges = appendNumbers(ranges, seen.Stream, uint64(seen.Lo), uint64(seen.Hi), 0)
		}
		b = codec.AppendText(codec.AppendText(b, rowsKey), string(ranges))
	}
	room := base64.RawStdEncoding.DecodedLen(MaxView-len(MarkSuperseded)) - 2*MaxID
	for _, node := range slices.Sorted(maps.Keys(r.Seen)) {
		var spans []byte
		last := uint64(0)
		for _, s := range r.Seen[node] {
			if len(b)+len(spans) > room || s.first < last {
				break
			}
			for _, v := range []uint64{s.first - last, s.last - s.first, uint64(s.Rows), s.Hash} {
				spans = binary.AppendUvarint(spans, v)
			}
			last = s.last
		}
		if spans != nil {
			b = codec.AppendText(codec.AppendText(b, node), string(spans))
		}
	}
	return Mark{MarkSuperseded, base64.RawStdEncoding.EncodeToString(b)}
}

// Supersession reads what Supersession.Mark wrote. Of a garbled one, all segments are late.
func (m Mark) Supersession() *Supersession {
	b, _ := base64.RawStdEncoding.DecodeString(m.body)
	in := codec.Reader{B: b}
	r := &Supersession{At: time.Unix(in.Varint(), 0), Seen: map[string][]Span{}}
	for range in.Count(len(in.B)) {
		r.Absent = append(r.Absent, in.Text())
	}
	for len(in.B) > 0 && in.Err == nil {
		node, spans := in.Text(), codec.Reader{B: in.Bytes()}
		switch node {
		case "":
			r.Version = spans.Uvarint()
		case rowsKey:
			r.Rows = readSeenRows(&spans)
		default:
			r.readSpans(node, &spans)
		}
		if spans.Err != nil {
			in.Fail(spans.Err)
		}
	}
	if in.Err != nil {
		return &Supersession{}
	}
	return r
}

func (r *Supersession) readSpans(node string, in *codec.Reader) {
	for last := uint64(0); len(in.B) > 0 && in.Err == nil; {
		s := Span{first: last + in.Uvarint()}
		s.last, s.Rows, s.Hash = s.first+in.Uvarint(), in.Size(), in.Uvarint()
		r.Seen[node], last = append(r.Seen[node], s), s.last
	}
}

func readSeenRows(in *codec.Reader) RowRanges {
	var ranges []RowRange
	for len(in.B) > 0 && in.Err == nil {
		ranges = append(ranges, RowRange{in.Uvarint(), in.Size(), in.Size()})
		in.Uvarint()
	}
	return RowRanges{}.With(ranges...)
}
