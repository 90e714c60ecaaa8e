package source

import (
	"errors"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// A stream has the leaves of its sample. It checks only the types on their paths, unless the query
// also reads the text of their column. Then the shape of all rows must be that of the plan.

var errShape = errors.New("the first nested values of the file are not like the others")

// leafReader makes the leaves among some columns of a stream.
type leafReader struct {
	read      []int // the column to read for each column: itself, or that of its leaf
	shapeless []int // the columns that are only read for leaves
	leaf      []int // each column's number for the splitter, or -1
	splitter  *shapes.Splitter
}

func (s *stream) newLeafReader(cols []int) *leafReader {
	r := &leafReader{}
	var leaves []shapes.Leaf
	for _, c := range cols {
		at := -1
		if c >= len(s.fields) {
			l := s.Leaves()[c-len(s.fields)]
			at, c = slices.Index(leaves, l), l.Col
			if at < 0 {
				at, leaves = len(leaves), append(leaves, l)
			}
			if !slices.Contains(cols, c) {
				r.shapeless = append(r.shapeless, c)
			}
		}
		r.read, r.leaf = append(r.read, c), append(r.leaf, at)
	}
	if leaves != nil {
		r.splitter = shapes.NewStreamSplitter(leaves, s.Kinds())
	}
	return r
}

// hasLeavesOf reports whether r takes the texts of a column apart.
func (r *leafReader) hasLeavesOf(col int) bool {
	for i, at := range r.leaf {
		if at >= 0 && r.read[i] == col {
			return true
		}
	}
	return false
}

// split replaces the texts in arrays by the leaves that they were read for.
func (r *leafReader) split(rows int, arrays []*column.Array) error {
	if r.splitter == nil {
		return nil
	}
	leaves := r.splitter.Split(rows, func(col int) *column.Array { return arrays[slices.Index(r.read, col)] })
	if slices.ContainsFunc(r.splitter.Leaves(), func(l shapes.Leaf) bool { return l.Unused }) {
		return errSchemaChanged
	}
	for i, at := range r.leaf {
		if at >= 0 {
			arrays[i] = leaves[at]
		}
	}
	return nil
}

// Kinds returns the kinds of the sample, with the shapes of all rows where a stream has found them.
func (s *sample) Kinds() sqltype.Kinds {
	kinds := s.Table.Kinds()
	for col, k := range s.shapes {
		if kinds.At(col).IsNested() && k.IsNested() {
			kinds.Set(col, k)
		}
	}
	return kinds
}

// checkShapes returns errShape if the report of all rows has other shapes than the sample, which
// then takes them.
func (s *sample) checkShapes(r *sor.Report) (err error) {
	for col, old := range s.Kinds() {
		if k := r.Declaration(col).Kind; k.IsNested() && k != old {
			if s.shapes.At(col).IsNested() { // the file is changing
				return errSchemaChanged
			}
			s.shapes.Set(col, k)
			err = errShape
		}
	}
	return err
}
