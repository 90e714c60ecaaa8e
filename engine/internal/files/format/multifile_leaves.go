package format

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/shapes"
)

// findLeaves gives t the leaves that all files with their column have, with the same type.
func (t *multiFile) findLeaves() {
	for col := range t.fields {
		first := slices.IndexFunc(t.columns, func(from []int) bool { return t.constants[col] == nil && from[col] >= 0 })
		if first < 0 || t.aligned[col] != nil {
			continue
		}
		for i, l := range t.readers[first].Leaves() {
			if l.Col == t.columns[first][col] {
				l.Col = col
				t.addLeaf(l, i)
			}
		}
	}
}

// addLeaf adds a leaf unless a file lacks it. Most files have it at index i.
func (t *multiFile) addLeaf(l shapes.Leaf, i int) {
	from := make([]int, len(t.readers))
	for file, r := range t.readers {
		own, all := l, r.Leaves()
		own.Col, from[file] = t.columns[file][l.Col], -1
		if own.Col < 0 {
			continue
		}
		if i >= len(all) || all[i] != own {
			if i = slices.Index(all, own); i < 0 {
				return
			}
		}
		from[file] = len(r.Fields()) + i
	}
	t.leaves, t.leafColumns = append(t.leaves, l), append(t.leafColumns, from)
}

func (t *multiFile) Leaves() []shapes.Leaf { return t.leaves }

// TypeOf returns the storage type of a column or a leaf.
func TypeOf(r Reader, col int) column.Type {
	if fields := r.Fields(); col >= len(fields) {
		return r.Leaves()[col-len(fields)].Type.Storage
	}
	return r.Fields()[col].Type
}
