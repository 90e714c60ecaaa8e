package parquet

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// access says what is read of a leaf of a nested column.
type access struct {
	take take
	list *part // the outermost list
}

type take uint8

const (
	each      take = iota + 1 // a row for each of its slots; see nestedReader
	listed                    // the list with only this leaf of each element
	lengths                   // the list's lengths, which need only the levels
	magnitude                 // nothing: see addMagnitudeLeaf
)

const maxLeaves = 1 << 11

// NoLeaves makes the files that are opened have no leaves. It is for tests.
var NoLeaves atomic.Bool

// Leaves returns the parts of nested columns that can be read without their text, and the numbers
// of times of day, intervals and wide decimals.
func (f *File) Leaves() []shapes.Leaf { return f.parts }

// addLeaves adds the leaves in p, which is at a path of a column.
func (f *File) addLeaves(col int, path string, p *part, a access) {
	add := func(path string, leaf *node, a access) {
		n := new(*leaf)
		n.access, n.name = a, f.fields[col].Name+path[1:]
		l := shapes.Leaf{Col: col, Path: path, Type: sqltype.Type{Storage: column.Int}, Length: a.take == lengths}
		if a.take < lengths {
			l.Type = leaf.value().shape(0)
		}
		if a.take == listed {
			l.Type = sqltype.ListOf(l.Type)
		}
		f.columns, f.parts = append(f.columns, n), append(f.parts, l)
	}
	switch {
	case len(f.parts) >= maxLeaves || len(f.groups) == 0 || p.variant != nil || p.hidden:
	case p.members != nil:
		seen := map[string]bool{} // a path finds the first of equal names
		for _, m := range p.members {
			if !seen[m.name] && utf8.ValidString(m.name) {
				f.addLeaves(col, path+jsontext.Path{{Key: m.name}}.String()[1:], m, a)
			}
			seen[m.name] = true
		}
	case p.items == nil: // ->> gives neither the bytes of a BLOB nor the quotes of JSON
		differs := p.leafType().Sub == sqltype.Blob || p.logical == jsonType
		if p.logical != nullType && (a.take == listed || !differs) {
			add(path, p.node, a)
		}
	case a.list == nil:
		sizes := f.groups[0].columns
		smallest := slices.MinFunc(p.appendLeaves(nil), func(a, b *node) int { return cmp.Compare(sizes[a.leaf].plain, sizes[b.leaf].plain) })
		add(path, smallest, access{take: lengths, list: p})
		if p.key == nil && (path != "$" || p.elem.members != nil) { // else it is the column
			f.addLeaves(col, path+shapes.Elements, p.elem, access{take: listed, list: p})
		}
	}
}

// part returns what a leaf of a list reads.
func (a access) part(leaf *node) *part {
	return &part{node: a.list.node, present: a.list.present, items: a.list.items, elem: leaf.value()}
}

// lengths collects the lengths of the lists of a chunk.
func (d *Decoder) lengths(ctx context.Context, p chunk) error {
	present, element := uint32(d.node.list.present), uint32(d.node.list.items.def)
	ints := d.wide[:0]
	err := d.pages(ctx, p.lo, p.lo+p.n, func(_ pageHeader, _ []byte, reps, defs []uint32, _ int) error {
		for i, def := range defs {
			if reps[i] == 0 {
				d.defs = append(d.defs, one(def >= present))
				if def >= present {
					ints = append(ints, 0)
				}
			}
			if reps[i] <= 1 && def >= element {
				ints[len(ints)-1]++
			}
		}
		return nil
	})
	d.wide, d.ints, d.plain, d.n = ints, ints, true, len(d.defs)
	d.dropDefsUnlessNull()
	return err
}

func one(b bool) uint32 {
	if b {
		return 1
	}
	return 0
}
