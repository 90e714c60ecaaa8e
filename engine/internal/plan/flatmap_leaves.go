package plan

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/jsontext"
	"github.com/eau2db/eau2/internal/shapes"
)

// Scan returns the scan whose batches reach n with their Place, or nil.
func (n *FlatMap) Scan() *Scan {
	for in := n.Input; ; in = in.Inputs()[0] {
		switch in := in.(type) {
		case *Scan:
			return in
		case *Filter, *Project, *FlatMap:
		default:
			return nil
		}
	}
}

// spans returns the leaf that n wants in place of its list.
func (n *FlatMap) spans() (wanted []part) {
	if col, path, ok := placeOf(n.Lists[0].X); ok && len(n.Lists) == 1 && n.Lists[0].Separator == "" && !n.Lists[0].Members && n.Scan() != nil {
		wanted = append(wanted, part{col: col, path: path + shapes.Spans})
	}
	return wanted
}

// findLeaves notes the leaves that have the Parts of n. spans is the column of the input that has
// those of the list.
func (n *FlatMap) findLeaves(spans *Column) {
	in, c := n.Input, spans
	for s := Origin(in, c); s.Input != nil; s = Origin(in, c) {
		in, c = s.Input, s.Expr.(*Column)
	}
	scan := in.(*Scan)
	leaves, width := LeavesOf(scan.Table), len(scan.Table.Fields())
	of := leaves[scan.Cols[c.Index]-width]
	list := strings.TrimSuffix(of.Path, shapes.Spans)
	n.Spans, n.Parts = spans, slices.Clone(n.Parts)
	for i, p := range n.Parts {
		path := list + shapes.Positions
		if p.Of != Position {
			path = list + shapes.Elements + p.Path[1:]
		}
		at := slices.IndexFunc(leaves, func(l shapes.Leaf) bool { return l.Col == of.Col && l.Path == path && l.Type.Storage == p.Type.Storage })
		if at >= 0 && p.Of != Length && !p.Type.IsNested() {
			n.Parts[i].Leaf = width + at
		}
	}
}

// addPaths gives n the Parts that are wanted of its elements, and notes them in found. The wanted
// ones count the Parts that n has from column first on.
func (n *FlatMap) addPaths(wanted []part, first int, found leafColumns) {
	for _, w := range wanted {
		steps, err := jsontext.ParsePath(w.path) // it fails for shapes.Spans
		if err != nil || w.col < first || n.Parts[w.col-first].Of != Value || !n.Parts[w.col-first].Type.IsNested() {
			continue
		}
		p := n.Parts[w.col-first]
		for _, step := range steps {
			members := p.Type.Members()
			if i := slices.IndexFunc(members, func(m collate.Member) bool { return m.Name == step.Key && !step.Array }); i >= 0 {
				p.Type = members[i].Type
			} else {
				p.Type = p.Type.Elem()
			}
		}
		p.Name, p.Path = p.Name+w.path[1:], w.path
		if w.length {
			p.Name, p.Of, p.Type = "length of "+p.Name, Length, collate.Type{Storage: column.Int}
		} else if p.Type.IsNested() { // as ->> returns it
			p.Type = collate.Type{Storage: column.String}
		}
		found[w] = n.addPart(p)
	}
}
