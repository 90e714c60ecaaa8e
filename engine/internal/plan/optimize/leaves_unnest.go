package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// UNNEST returns the members of its elements that operators above use as Parts of their own. A file
// may have a leaf for each, the list of just that member. Then UNNEST reads these side by side.

// memberLeaf returns the leaf of the input that has a path of all elements of the only list of n.
func memberLeaf(n *plan.FlatMap, path string) (_ part, ok bool) {
	col, list, ok := placeOf(n.Lists[0].X)
	return part{col: col, path: list + shapes.Elements + path[1:]}, ok && len(n.Lists) == 1 && n.Lists[0].Separator == "" && !n.Lists[0].Members
}

// wantedMembers returns the leaves for the wanted parts of the elements, which count the Parts of n
// from column first on. If there are none, it returns one for the number of elements.
func wantedMembers(n *plan.FlatMap, wanted []part, first int) (leaves []part) {
	for _, w := range wanted {
		if l, ok := memberLeaf(n, w.path); ok && w.col >= first && !w.length {
			leaves = append(leaves, l)
		}
	}
	for _, p := range n.Parts {
		members := p.Type.Members()
		i := slices.IndexFunc(members, func(m sqltype.Member) bool { return !m.Type.IsNested() })
		if i < 0 || leaves != nil {
			continue
		}
		if l, ok := memberLeaf(n, jsontext.Path{{Key: members[i].Name}}.String()); ok {
			leaves = append(leaves, l)
		}
	}
	return leaves
}

// addLeaves adds those of some leaves of the input as Lists that found has. It returns the number
// of each.
func addLeaves(n *plan.FlatMap, leaves []part, found leafColumns) map[part]int {
	lists := map[part]int{}
	for _, l := range leaves {
		if c := found[l]; c != nil && lists[l] == 0 {
			lists[l], n.Lists, n.Aligned = len(n.Lists), append(slices.Clip(n.Lists), plan.List{X: c}), true
		}
	}
	return lists
}

// addPaths gives n the Parts that are wanted of its elements, and notes them in found. The wanted
// ones count the Parts that n has from column first on. listOf returns the List that has a path of
// the elements alone, or 0.
func addPaths(n *plan.FlatMap, wanted []part, first int, found leafColumns, listOf func(path string) int) {
	for _, w := range wanted {
		steps, err := jsontext.ParsePath(w.path) // shapes.Elements is no path
		if err != nil || w.col < first || n.Parts[w.col-first].Of != plan.Value || !n.Parts[w.col-first].Type.IsNested() {
			continue
		}
		p := n.Parts[w.col-first]
		for _, step := range steps {
			members := p.Type.Members()
			if i := slices.IndexFunc(members, func(m sqltype.Member) bool { return m.Name == step.Key && !step.Array }); i >= 0 {
				p.Type = members[i].Type
			} else {
				p.Type = p.Type.Elem()
			}
		}
		p.Name, p.Path = p.Name+w.path[1:], w.path
		switch list := listOf(w.path); {
		case w.length:
			p.Name, p.Of, p.Type = "length of "+p.Name, plan.Length, sqltype.Type{Storage: column.Int}
		case p.Type.IsNested(): // ->> returns a text
			p.Type = sqltype.Type{Storage: column.String}
		case list > 0:
			p.List, p.Path = list, "$"
		}
		found[w] = n.AddPart(p)
	}
}

// withUsedLists returns an Aligned n without the Lists that none of the needed Parts uses.
func withUsedLists(n *plan.FlatMap, need []bool) *plan.FlatMap {
	m := new(*n)
	m.Lists, m.Parts, m.Aligned = nil, slices.Clone(n.Parts), false
	at := map[int]int{}
	for i := range m.Parts {
		p := &m.Parts[i]
		if p.Of == plan.Position || !need[i] {
			p.List = -1
			continue
		}
		if _, ok := at[p.List]; !ok {
			at[p.List], m.Lists = len(m.Lists), append(m.Lists, n.Lists[p.List])
		}
		p.List = at[p.List]
	}
	if m.Lists == nil {
		m.Lists = n.Lists[len(n.Lists)-1:]
	}
	return m
}

// unnestOf returns n if it is an UNNEST, and else nil.
func unnestOf(n plan.Node) *plan.FlatMap {
	if f, ok := n.(*plan.FlatMap); ok && f.Func == nil {
		return f
	}
	return nil
}
