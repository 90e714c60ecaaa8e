package parquet

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/jsontext"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/shapes"
)

// access says what is read of a leaf within a list that no other list contains.
type access struct {
	take  take
	index int // for nth, from 0
	list  *part
}

type take uint8

const (
	each      take = iota + 1 // a row for each element
	nth                       // one element of each list
	lengths                   // this and those below need only the levels
	spans                     // see shapes.Spans
	positions                 // see shapes.Positions
)

const (
	maxLeaves  = 1 << 11
	maxIndexes = 3 // the first elements of a list that are leaves
)

// NoLeaves makes the files that are opened have no leaves. It is for tests.
var NoLeaves atomic.Bool

// Leaves returns the parts of nested columns that can be read without their text.
func (f *File) Leaves() []shapes.Leaf { return f.parts }

// addLeaves adds the leaves in p, which is at a path of a column.
func (f *File) addLeaves(col int, path string, p *part, a access) {
	add := func(path string, leaf *node, a access) {
		n := new(*leaf)
		n.access, n.name = a, f.fields[col].Name+path[1:]
		l := shapes.Leaf{Col: col, Path: path, Type: collate.Type{Storage: column.Int}, Length: a.take == lengths}
		if a.take < lengths {
			l.Type = leaf.value().shape(0)
		}
		f.columns, f.parts = append(f.columns, n), append(f.parts, l)
	}
	switch {
	case len(f.parts) >= maxLeaves || len(f.groups) == 0 || p.variant != nil:
	case p.members != nil:
		seen := map[string]bool{} // a path finds the first of equal names
		for _, m := range p.members {
			if !seen[m.name] && utf8.ValidString(m.name) {
				f.addLeaves(col, path+jsontext.Path{{Key: m.name}}.String()[1:], m, a)
			}
			seen[m.name] = true
		}
	case p.items == nil: // JSON cannot have all bytes, so the text of binary values differs
		if p.logical != nullType && (p.kind < byteArrays || p.logical != noLogical) {
			add(path, p.node, a)
		}
	case a.list == nil:
		sizes := f.groups[0].columns
		smallest := slices.MinFunc(p.appendLeaves(nil), func(a, b *node) int { return cmp.Compare(sizes[a.leaf].plain, sizes[b.leaf].plain) })
		add(path, smallest, access{take: lengths, list: p})
		if p.key != nil {
			break
		}
		add(path+shapes.Spans, smallest, access{take: spans, list: p})
		add(path+shapes.Positions, smallest, access{take: positions, list: p})
		f.addLeaves(col, path+shapes.Elements, p.elem, access{take: each, list: p})
		for i := range maxIndexes {
			f.addLeaves(col, path+jsontext.Path{{Index: int64(i), Array: true}}.String()[1:], p.elem, access{nth, i, p})
		}
	}
}

// list collects what the access of d.node takes from the lists of a chunk.
func (d *Decoder) list(ctx context.Context, p chunk) error {
	a, most := d.node.access, uint32(d.node.def)
	element := uint32(a.list.items.def) // the definition level from which there is one
	var seen, all int64                 // the elements of the current list, and of all
	ints := d.wide[:0]
	err := d.pages(ctx, p.lo, p.lo+p.n, func(h pageHeader, data []byte, reps, defs []uint32, skip int) error {
		n, values, picks := len(d.defs), 0, d.picks[:0]
		d.defs, ints = resize(d.defs, n+len(defs)+1), grow(ints, len(defs))
		switch out := d.defs; a.take {
		case each:
			for _, def := range defs {
				out[n] = one(def == most)
				n += int(one(def >= element))
			}
			values, picks = int(kernel.Sum(out[d.n:n])), nil
		case nth:
			for i, def := range defs {
				seen++
				if reps[i] == 0 {
					out[n], n, seen = 0, n+1, 0
				}
				if seen == int64(a.index) && def == most {
					out[n-1], picks = 1, append(picks, uint32(values))
				}
				values += int(one(def == most))
			}
			d.picks = picks
			if len(picks) == 0 {
				values = 0
			}
		default:
			for i, def := range defs {
				if reps[i] == 0 {
					seen = 0
					switch {
					case a.take == spans:
						ints = append(ints, all<<32)
					case a.take == lengths:
						out[n], n = one(def >= uint32(a.list.present)), n+1
						if out[n-1] == 1 {
							ints = append(ints, 0)
						}
					}
				}
				if reps[i] > 1 || def < element {
					continue
				}
				seen, all = seen+1, all+1
				if a.take == positions {
					ints = append(ints, seen)
				} else {
					ints[len(ints)-1]++
				}
			}
		}
		d.defs, d.n = d.defs[:n], n
		if values == 0 {
			return nil
		}
		if !h.encoding.coded() {
			d.expand()
		}
		err := d.values(h, data, skip, values, picks)
		if err == nil && !h.encoding.coded() {
			d.addValues(false)
		}
		return err
	})
	if a.take >= lengths {
		d.wide, d.ints, d.plain, d.n = ints, ints, true, max(d.n, len(ints))
	}
	if int(kernel.Sum(d.defs)) == len(d.defs) {
		d.defs = d.defs[:0]
	}
	return err
}

func one(b bool) uint32 {
	if b {
		return 1
	}
	return 0
}

// pages calls f for each page with rows from lo to hi: with its encoded values, the levels of these
// rows, and the number of values before them. It stays on a page that has later rows.
func (r *reader) pages(ctx context.Context, lo, hi int, f func(h pageHeader, data []byte, reps, defs []uint32, skip int) error) error {
	// Only the next row or the end of the values shows where a row ends.
	for r.row < hi || r.node.rep > 0 && r.left > 0 {
		h, err := r.next(ctx)
		if err != nil {
			return err
		}
		rows, _ := r.file.begun.Load(h.at)
		if r.node.rep == 0 {
			rows = h.values
		}
		if rows == nil || r.row+rows.(int) > lo {
			reps, defs, data, err := r.readLevels(h)
			if err != nil {
				return err
			}
			rows = countOf(reps, 0)
			r.file.begun.Store(h.at, rows)
			from, to := startOf(reps, lo-r.row, rows.(int)), startOf(reps, hi-r.row, rows.(int))
			if from < to {
				err = f(h, data, reps[from:to], defs[from:to], countOf(defs[:from], uint32(r.node.def)))
			}
			if err != nil || to < len(reps) {
				r.at = h.at
				return err
			}
		}
		r.row, r.left, r.at = r.row+rows.(int), r.left-int64(h.values), r.at+int64(h.packed)
	}
	return nil
}

// readLevels returns all levels of a page, and its encoded values.
func (r *reader) readLevels(h pageHeader) (reps, defs []uint32, data []byte, err error) {
	if data, err = r.hold(h); err != nil {
		return nil, nil, nil, err
	}
	r.levels = resize(r.levels[:0], 2*h.values)
	for i, most := range []int{r.node.rep, r.node.def} {
		var encoded hybrid
		if encoded, data, err = levels(h, data, []int{h.reps, h.defs}[i], most); err != nil {
			return nil, nil, nil, err
		}
		all := r.levels[i*h.values:][:h.values]
		if most == 0 {
			clear(all)
		} else if !encoded.read(all) {
			return nil, nil, nil, damaged("a page has too few levels")
		}
	}
	return r.levels[:h.values], r.levels[h.values:], data, nil
}

func countOf(levels []uint32, level uint32) (n int) {
	for _, l := range levels {
		n += int(one(l == level))
	}
	return n
}

// startOf returns the index of the repetition level that begins a row of those that a page begins.
func startOf(reps []uint32, row, rows int) (i int) {
	if row >= rows {
		return len(reps)
	}
	for ; row >= 0; i++ {
		row -= int(one(reps[i] == 0))
	}
	return max(i-1, 0)
}
