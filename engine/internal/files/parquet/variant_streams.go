package parquet

import (
	"context"
	"strconv"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// variants returns the JSON texts of the variants p in the slots of the chunk.
func (r *nestedReader) variants(ctx context.Context, p *part, in slots) (*column.Array, error) {
	streams := map[*node]*stream{}
	for _, leaf := range p.appendLeaves(nil) {
		own := reader{scratch: r.scratch}
		own.open(r.file, leaf, r.chunk.group)
		s, err := own.stream(ctx, r.chunk.lo, r.chunk.lo+r.chunk.n, &r.lost)
		if err != nil {
			return nil, err
		}
		streams[leaf] = s
	}
	p.readFrom(streams)
	first := p.streams[0]
	r.levels = first.levelRuns
	decoder := variantDecoder{lost: r.lost}
	var texts nested.Texts
	var text []byte
	for first.at < len(first.defs) {
		for _, s := range p.streams {
			if s.at >= len(s.defs) || s.rep() > int(in.rep) {
				return nil, errRows
			}
		}
		if first.def() < int(in.def) {
			p.skip()
			continue
		}
		text = p.variant.appendVariant(text[:0], &decoder)
		if decoder.err != nil {
			return nil, decoder.err
		}
		if err := column.CheckString(len(text)); err != nil {
			return nil, err
		}
		if texts.Weight()+int64(len(text)) > maxText {
			return nil, column.ErrTooMuchText
		}
		texts.AddJSON(unsafe.String(unsafe.SliceData(text), len(text)))
	}
	r.lost = decoder.lost
	return texts.Child(true), nil
}

// stream has the values of one column in a variant, as JSON, with their levels.
type stream struct {
	levelRuns
	text       []byte
	start, end []uint32 // the range in text of each value that is not NULL
	most       uint8
	at, value  int // the next levels, and the next value
}

// stream reads the rows lo to hi, and counts the numbers that become null in lost.
func (r *reader) stream(ctx context.Context, lo, hi int, lost *loss.NonFinite) (*stream, error) {
	defer r.close()
	s, dict := &stream{most: uint8(r.node.def)}, stream{}
	return s, r.pages(ctx, lo, hi, func(h pageHeader, data []byte, reps, defs []uint32, skip int) error {
		r.codes = r.codes[:0]
		values := countOf(defs, uint32(s.most))
		if err := r.values(h, data, skip, values, nil); err != nil || r.checks {
			return err
		}
		s.add(reps, defs)
		if r.node.scalar() == column.Float {
			r.countNonFinite(lost, h, values)
		}
		if !h.encoding.coded() {
			s.start, s.end = s.addJSON(s.start, s.end, r.node, &r.page, values)
			return nil
		}
		if dict.start == nil {
			dict.start, dict.end = s.addJSON(nil, nil, r.node, &r.dict, r.entries)
		}
		s.start, s.end = grow(s.start, values), grow(s.end, values)
		for _, code := range r.codes {
			s.start, s.end = append(s.start, dict.start[code]), append(s.end, dict.end[code])
		}
		return nil
	})
}

// countNonFinite adds the n FLOATs that were just read from a page to lost.
func (r *reader) countNonFinite(lost *loss.NonFinite, h pageHeader, n int) {
	for i := range n {
		if h.encoding.coded() {
			lost.Add(r.dict.floats[r.codes[i]])
		} else {
			lost.Add(r.page.floats[i])
		}
	}
}

// addJSON adds the text of n values of a column to s, and appends where each starts and ends.
func (s *stream) addJSON(start, end []uint32, of *node, v *values, n int) (_, _ []uint32) {
	for i, t := 0, of.scalar(); i < n; i++ {
		start, s.text = append(start, uint32(len(s.text))), grow(s.text, 0)
		switch {
		case t == column.Bool:
			s.text = strconv.AppendBool(s.text, v.ints[i] != 0)
		case t == column.Int:
			s.text = strconv.AppendInt(s.text, v.ints[i], 10)
		case t == column.String && (of.mayBeWide() || of.bytesAs == rawBytes):
			s.text = append(s.text, v.text[v.start[i]:v.end[i]]...)
		case t == column.String && of.bytesAs == base64Bytes:
			s.text = appendBase64(s.text, v.text[v.start[i]:v.end[i]])
		case t == column.String:
			s.text = appendJSON(s.text, v.text[v.start[i]:v.end[i]])
		default:
			s.text = appendFloat(s.text, v.floats[i])
		}
		end = append(end, uint32(len(s.text)))
		if len(s.text) > maxText {
			panic(column.ErrTooMuchText)
		}
	}
	return start, end
}

// appendFloat appends a JSON number, or null for NaN and infinite numbers.
func appendFloat(b []byte, x float64) []byte {
	if x-x != 0 {
		return append(b, null...)
	}
	return column.AppendFloat(b, x)
}

// appendJSON appends a JSON string.
func appendJSON(b, s []byte) []byte {
	return jsontext.AppendString(b, unsafe.String(unsafe.SliceData(s), len(s))) // AppendString does not retain s
}

// def returns the next definition level, or 0 after the last.
func (s *stream) def() int {
	if s.at < len(s.defs) {
		return int(s.defs[s.at])
	}
	return 0
}

// rep returns the next repetition level, or 0 after the last.
func (s *stream) rep() int {
	if s.at < len(s.reps) {
		return int(s.reps[s.at])
	}
	return 0
}

var null = []byte("null")

// next moves to the next levels, and returns the value of the last as JSON, or null.
func (s *stream) next() []byte {
	has := s.at < len(s.defs) && s.defs[s.at] == s.most
	s.at++
	if !has {
		return null
	}
	s.value++
	return s.text[s.start[s.value-1]:s.end[s.value-1]]
}

// readFrom gives p and all parts in it the streams of their leaves.
func (p *part) readFrom(streams map[*node]*stream) {
	for _, leaf := range p.appendLeaves(nil) {
		p.streams = append(p.streams, streams[leaf])
	}
	p.label = append(jsontext.AppendString(nil, p.name), ':')
	for _, inner := range append([]*part{p.key, p.elem}, p.members...) {
		if inner != nil {
			inner.readFrom(streams)
		}
	}
}

// isNull reports whether the next value of p, which may be nil, is NULL.
func (p *part) isNull() bool { return p == nil || p.streams[0].def() < p.present }

// skip passes a value of p, which may be nil, that is NULL or an empty list. Each stream has
// one entry for it.
func (p *part) skip() {
	if p == nil {
		return
	}
	for _, s := range p.streams {
		s.next()
	}
}
