package parquet

import (
	"context"
	"math"
	"strconv"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/jsontext"
	"github.com/eau2db/eau2/internal/kernel"
)

// maxText is the greatest length of the text of a column of a chunk.
const maxText = math.MaxInt32

// nested collects rows of a column with groups or lists, as JSON.
func (d *Decoder) nested(ctx context.Context, f *File, p chunk, rows []int32) error {
	root, streams := d.node.part(), map[*node]*stream{}
	for _, leaf := range root.appendLeaves(nil) {
		r := reader{scratch: d.scratch}
		r.open(f, leaf, p.group)
		s, err := r.stream(ctx, p.lo, p.lo+p.n)
		if err != nil {
			return err
		}
		streams[leaf] = s
	}
	root.readFrom(streams)
	var variants variantDecoder
	d.codes, d.plain = d.codes[:0], true
	for row := range p.n {
		for _, s := range root.streams {
			if s.at >= len(s.defs) || s.rep() != 0 {
				return damaged("its columns have different rows")
			}
		}
		if rows != nil && (d.n == len(rows) || int(rows[d.n]) != row) {
			for _, s := range root.streams {
				for s.next(); s.rep() != 0; {
					s.next()
				}
			}
			continue
		}
		from := len(d.text)
		d.text = root.append(d.text, &variants)
		if variants.err != nil {
			return variants.err
		}
		if err := column.CheckString(len(d.text) - from); err != nil {
			return err
		}
		switch {
		case len(d.text) > maxText:
			return column.ErrTooMuchText
		case string(d.text[from:]) == "null":
			d.padDefs(true)
			d.text, d.defs = d.text[:from], append(d.defs, 0)
		default:
			d.off = append(d.off, int32(len(d.text)))
		}
		d.n++
	}
	return nil
}

// stream has the values of one column in a group, as JSON, with their levels.
type stream struct {
	defs, reps []uint8
	text       []byte
	start, end []uint32 // of the text of each value that is not NULL
	most       uint8
	at, value  int // the next levels, and the next value
}

// stream reads the rows lo to hi.
func (r *reader) stream(ctx context.Context, lo, hi int) (*stream, error) {
	defer r.drop()
	s, dict := &stream{most: uint8(r.node.def)}, stream{}
	return s, r.pages(ctx, lo, hi, func(h pageHeader, data []byte, reps, defs []uint32, skip int) error {
		r.codes = r.codes[:0]
		n, values := len(s.defs), countOf(defs, uint32(s.most))
		if err := r.values(h, data, skip, values, nil); err != nil || r.checks {
			return err
		}
		s.reps, s.defs = resize(s.reps, n+len(reps)), resize(s.defs, n+len(defs))
		kernel.Convert(s.reps[n:], reps)
		kernel.Convert(s.defs[n:], defs)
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
	return jsontext.AppendString(b, unsafe.String(unsafe.SliceData(s), len(s))) // which keeps nothing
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

// append appends the next value of p (Dremel's record assembly). The levels of its first leaf tell
// what there is of it.
func (p *part) append(b []byte, variants *variantDecoder) []byte {
	if p.variant != nil {
		return p.variant.appendVariant(b, variants)
	}
	s, brackets := p.streams[0], "[]"
	if p.elem == nil && p.members == nil {
		return append(b, s.next()...)
	}
	if p.key != nil || p.elem == nil {
		brackets = "{}"
	}
	if def := s.def(); def < p.present || p.items != nil && def < p.items.def {
		p.skip()
		if def < p.present {
			return append(b, null...)
		}
		return append(b, brackets...)
	}
	from := len(b)
	for _, m := range p.members {
		b = m.append(append(append(grow(b, 0), ','), m.label...), variants)
	}
	for more := p.items != nil; more && variants.err == nil; more = s.rep() == p.items.rep {
		b = append(grow(b, 0), ',')
		if p.key != nil {
			at := len(b)
			if b = p.key.append(b, variants); len(b) > at && b[at] != '"' {
				b = jsontext.AppendString(b[:at], string(b[at:]))
			}
			b = append(b, ':')
		}
		b = p.elem.append(b, variants)
	}
	if variants.err != nil {
		return b
	}
	b[from] = brackets[0] // in place of the first comma
	return append(b, brackets[1])
}
