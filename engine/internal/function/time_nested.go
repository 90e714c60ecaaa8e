package function

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// These functions return the times within nested values as the packed numbers of a times.Scale,
// which must have them all. Their arguments are the value, the scale, and a jsontext.Path.
var (
	// TimeAtPath is Path for such a number.
	TimeAtPath = ofNestedTimes("TIME AT PATH", column.Int, (*nestedTimes).atPath)
	// TimesOfElements returns the list of the numbers at the path in each element of a list.
	TimesOfElements = ofNestedTimes("TIMES OF ELEMENTS", column.String, (*nestedTimes).ofElements)
)

// nestedTimes is the state of their kernels.
type nestedTimes struct {
	scale  *times.Scale
	path   jsontext.Path
	finder nested.Finder
	lists  nested.Lists
	picks  []int32
	parts  []string
	texts  vector.Vec
}

func ofNestedTimes(name string, result column.Type, run func(k *nestedTimes, v, out *vector.Vec) error) *Func {
	start := func(s *times.Scale, args []*vector.Vec) (Kernel, error) {
		path, err := jsontext.ParsePath(strings.Clone(args[2].Text(0)))
		k := &nestedTimes{scale: s, path: path}
		return func(args []*vector.Vec, out *vector.Vec) error { return run(k, args[0], out) }, err
	}
	return withKind(name, Overload{Args: slices.Repeat(str1, 3), Result: result, Nested: true, Prepare: withScale(start)})
}

func (k *nestedTimes) atPath(v, out *vector.Vec) error {
	if v.IsNested() {
		k.finder.Begin(v.Nested.Array, v.Nested.Rows, out.Null)
		k.finder.Follow(k.path)
		return k.finder.LoadTimes(out, k.scale)
	}
	k.parts = append(k.parts[:0], make([]string, v.Len())...)
	for i, text := range v.Strings() {
		if !v.IsNull(i) {
			k.parts[i], _, _ = k.path.Search(text)
		}
	}
	nested.Decode(&k.texts, k.parts, &sqltype.Type{Storage: column.String})
	return nested.ParseTimes(out, &k.texts, k.scale)
}

func (k *nestedTimes) ofElements(v, out *vector.Vec) error {
	if v.IsNested() && v.Nested.Layout == column.List {
		if same := nested.AsNumbers(shapes.ChildAt(v.Nested.Children[0], k.path), k.scale); same != nil {
			lists := *v.Nested.Array
			lists.Children, lists.Spelling = []*column.Array{same}, nil
			out.ReplaceByNested(&lists, v.Nested.Rows)
			return nil
		}
	}
	l, n := &k.lists, 0
	if err := l.Open(v, out); err != nil {
		return err
	}
	off, ends := make([]int32, out.Len()+1), l.End
	for row, start := range l.Start {
		n += int(ends[row] - start)
		off[row+1] = int32(n)
	}
	const elementBytes = 16 // an element's number, and the memory to find it
	if err := out.TakeElements(elementBytes * int64(n)); err != nil {
		return err
	}
	var numbers vector.Vec
	child := shapes.ChildAt(l.Elements, k.path)
	if child == nil || !l.Adjacent() || !nested.LoadTimes(&numbers, child, int(l.Start[0]), n, nil, k.scale) {
		k.picks = k.picks[:0]
		for row, start := range l.Start {
			k.picks = nested.AppendRange(k.picks, start, l.End[row])
		}
		k.finder.Begin(l.Elements, k.picks, nil)
		k.finder.Follow(k.path)
		if err := k.finder.LoadTimes(&numbers, k.scale); err != nil {
			return err
		}
	}
	elements := column.Ints(vector.ZeroNulls(numbers.Int, numbers.Null), numbers.Valid())
	elements.Transient = true
	out.ReplaceByNested(column.NewList(off, nil, elements), nil)
	return nil
}
