package parquet

import (
	"context"
	"math"
	"strconv"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/jsontext"
)

// nested collects rows of a column with groups or lists, as JSON.
func (d *Decoder) nested(ctx context.Context, f *File, p chunk, rows []int32) error {
	n, a := d.node, assembler{}
	for _, leaf := range n.appendLeaves(nil) {
		r := reader{scratch: d.scratch}
		r.open(f, leaf, p.group)
		s, err := r.stream(ctx, p.lo, p.lo+p.n)
		if err != nil {
			return err
		}
		a[leaf] = s
	}
	d.codes, d.plain = d.codes[:0], true
	for row := range p.n {
		if !a.aligned() {
			return damaged("its columns have different rows")
		}
		from, null := len(d.text), n.repetition == optional && a.first(n).def() < n.def
		d.text = a.append(d.text, n)
		if err := column.CheckString(len(d.text) - from); err != nil {
			return err
		}
		switch {
		case len(d.text) > math.MaxInt32:
			return column.ErrTooMuchText
		case rows != nil && (d.n == len(rows) || int(rows[d.n]) != row):
			d.text = d.text[:from]
			continue
		case null:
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
	defs, reps []uint32
	text       []byte
	end        []int // of the text of each value that is not NULL
	most       uint32
	at, value  int // the next levels, and the next value
}

// stream reads the rows lo to hi.
func (r *reader) stream(ctx context.Context, lo, hi int) (*stream, error) {
	s, row := &stream{most: uint32(r.node.def)}, -1
	// Only the next row or the end of the values shows where a row ends.
	for row < hi-1 || row < hi && r.left > 0 {
		h, err := r.next(ctx)
		if err != nil {
			return nil, err
		}
		r.left -= int64(h.values)
		if r.body, err = r.data(h, r.body[:0], h.size); err != nil {
			return nil, err
		}
		reps, data, err := levels(h, r.body, h.reps, r.node.rep)
		if err != nil {
			return nil, err
		}
		defs, data, err := levels(h, data, h.defs, r.node.def)
		if err != nil {
			return nil, err
		}
		all := make([]uint32, 2*h.values)
		rep, def := all[:h.values], all[h.values:]
		if r.node.rep > 0 && !reps.read(rep) || r.node.def > 0 && !defs.read(def) {
			return nil, damaged("a page has too few levels")
		}
		from, skip, n := len(s.defs), 0, 0
		for i := range def {
			if rep[i] == 0 {
				if row++; row == hi {
					break
				}
			}
			has := 0
			if def[i] == s.most {
				has = 1
			}
			if row < lo {
				skip += has
				continue
			}
			n += has
			s.reps, s.defs = append(s.reps, rep[i]), append(s.defs, def[i])
		}
		if len(s.defs) > from {
			r.codes = r.codes[:0]
			if err := r.values(h, data, skip, n, nil); err != nil {
				return nil, err
			}
			if !r.checks {
				r.jsons(s, h.encoding.coded(), n)
			}
		}
		r.at += int64(h.packed)
	}
	return s, nil
}

// jsons appends the n values that were read.
func (r *reader) jsons(s *stream, coded bool, n int) {
	v := &r.page
	if coded {
		v = &r.dict
	}
	for i := range n {
		if coded {
			i = int(r.codes[i])
		}
		switch r.node.scalar() {
		case column.Bool:
			s.text = strconv.AppendBool(s.text, v.ints[i] != 0)
		case column.Int:
			s.text = strconv.AppendInt(s.text, v.ints[i], 10)
		case column.Float:
			if x := v.floats[i]; x-x != 0 {
				s.text = append(s.text, "null"...)
			} else {
				s.text = column.AppendFloat(s.text, x)
			}
		case column.String:
			if text := v.text[v.start[i]:v.end[i]]; r.node.mayBeWide() {
				s.text = append(s.text, text...)
			} else {
				s.text = appendJSON(s.text, text)
			}
		}
		s.end = append(s.end, len(s.text))
	}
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

// next moves to the next levels, and returns the value of the last as JSON, or null.
func (s *stream) next() []byte {
	has := s.at < len(s.defs) && s.defs[s.at] == s.most
	if s.at++; !has {
		return []byte("null")
	}
	from := 0
	if s.value > 0 {
		from = s.end[s.value-1]
	}
	s.value++
	return s.text[from:s.end[s.value-1]]
}

// assembler assembles records from the columns of a group (Dremel's record assembly).
type assembler map[*node]*stream

// aligned reports whether all columns are at the beginning of a row.
func (a assembler) aligned() bool {
	for _, s := range a {
		if s.at >= len(s.defs) || s.rep() != 0 {
			return false
		}
	}
	return true
}

// first returns the first column in n, whose levels tell what there is of n.
func (a assembler) first(n *node) *stream {
	for n.leaf < 0 {
		n = n.children[0]
	}
	return a[n]
}

// skip leaves out a part that is NULL or empty. It has one entry in each column.
func (a assembler) skip(n *node) {
	for _, leaf := range n.appendLeaves(nil) {
		a[leaf].next()
	}
}

// append appends the next value of n.
func (a assembler) append(b []byte, n *node) []byte {
	switch {
	case n.repetition == repeated:
		return a.list(b, n, n)
	case n.repetition == optional && a.first(n).def() < n.def:
		a.skip(n)
		return append(b, "null"...)
	}
	return a.value(b, n)
}

// value appends a value of n that is there. If n is repeated, this is one of its elements.
func (a assembler) value(b []byte, n *node) []byte {
	if n.leaf >= 0 {
		return append(b, a[n].next()...)
	}
	if (n.logical == listType || n.logical == mapType) && len(n.children) == 1 && n.children[0].repetition == repeated {
		switch items := n.children[0]; {
		case n.logical == mapType && len(items.children) == 2:
			return a.pairs(b, items)
		case n.logical == mapType && len(items.children) == 1 || n.logical == listType && items.wraps(n):
			return a.list(b, items, items.children[0])
		case n.logical == listType:
			return a.list(b, items, items)
		}
	}
	return a.object(b, n)
}

// list appends a list. items is what repeats, and each is the part of it that makes an element.
func (a assembler) list(b []byte, items, each *node) []byte {
	return a.repeat(b, items, "[]", func(b []byte) []byte {
		if each != items {
			return a.append(b, each)
		}
		return a.value(b, items)
	})
}

// pairs appends a map as an object.
func (a assembler) pairs(b []byte, items *node) []byte {
	return a.repeat(b, items, "{}", func(b []byte) []byte {
		key := a.append(nil, items.children[0])
		if len(key) > 0 && key[0] != '"' {
			key = appendJSON(nil, key)
		}
		return a.append(append(append(b, key...), ':'), items.children[1])
	})
}

// repeat appends what item appends for each of items, in brackets and with commas between them.
func (a assembler) repeat(b []byte, items *node, brackets string, item func([]byte) []byte) []byte {
	s := a.first(items)
	if s.def() < items.def {
		a.skip(items)
		return append(b, brackets...)
	}
	b = append(b, brackets[0])
	for b = item(b); s.rep() == items.rep; {
		b = item(append(b, ','))
	}
	return append(b, brackets[1])
}

func (a assembler) object(b []byte, n *node) []byte {
	b = append(b, '{')
	for i, c := range n.children {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(jsontext.AppendString(b, c.name), ':')
		b = a.append(b, c)
	}
	return append(b, '}')
}
