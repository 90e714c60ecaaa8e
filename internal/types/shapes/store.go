package shapes

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// A table stores a nested column as a nested array. Those of its children that are leaves are
// columns of their own, with dictionaries and statistics, and the array has only a column.Leaf in
// their place. JoinLeaves puts them back.

// MinStoredBytes is the text of a chunk's column from which it is stored as a nested array. Less
// is not worth a frame for each child. Tests may change it.
var MinStoredBytes = 16 << 10

// childDictLimit is the largest dictionary of a child, which serves only one chunk.
const childDictLimit = 1 << 15

// storer makes the stored form of one column of a chunk.
type storer struct {
	leaves []*leafBuilder // the column's leaves that have no rows yet
}

// stored returns a in narrow layouts and memory of its own. t is its type, and path where it is, or
// "" within a list.
func (s *storer) stored(a *column.Array, t *sqltype.Tree, path string) *column.Array {
	var r *column.Array
	switch b := s.takeLeaf(a, path); {
	case a.Layout.IsNested():
		r = new(*a)
		r.Transient, r.Off, r.Valid = false, slices.Clone(a.Off), slices.Clone(a.Valid)
		r.Children = s.storedChildren(a, t, path)
		if b != nil {
			b.addLengths(a)
		}
	case b != nil:
		if t.Sub == sqltype.UUID {
			b.FindUUIDs()
		}
		b.addArray(a)
		r = &column.Array{Layout: column.Leaf, N: a.N}
	case t.Sub == sqltype.UUID:
		r = compactUUIDs(a)
	default:
		r = Compact(a, t.Of)
	}
	if a.Spelling != nil {
		r.Spelling = Compact(a.Spelling, column.JSON)
	}
	return r
}

func (s *storer) storedChildren(a *column.Array, t *sqltype.Tree, path string) (children []*column.Array) {
	for k, c := range a.Children {
		of, at := t.Inner, ""
		switch {
		case a.Layout == column.Struct:
			if i := t.Index(a.Names[k]); i >= 0 {
				of = t.Parts[i]
			}
			if path != "" {
				at = memberPath(path, a.Names[k])
			}
		case a.Layout == column.Map && k == 0:
			of = sqltype.AnyTree
		}
		children = append(children, s.stored(c, of, at))
	}
	return children
}

func memberPath(path, name string) string { return path + jsontext.Path{{Key: name}}.String()[1:] }

// takeLeaf returns the leaf that has the values or the lengths of a, or nil.
func (s *storer) takeLeaf(a *column.Array, path string) *leafBuilder {
	i := slices.IndexFunc(s.leaves, func(b *leafBuilder) bool { return b.Path == path })
	if i < 0 {
		return nil
	}
	b := s.leaves[i]
	fits := a.Layout == column.List
	if !b.Length {
		fits = !a.Layout.IsNested() && (a.AllNull() || a.Type == b.Leaf.Type.Storage && !a.JSON)
	}
	if !fits {
		return nil
	}
	s.leaves = slices.Delete(s.leaves, i, i+1)
	return b
}

// Compact returns the values of a child without children in the narrowest layout, with a dictionary
// of their own. Strings of a kind of times may become numbers.
func Compact(a *column.Array, of column.TextKind) *column.Array {
	if a.AllNull() && (a.N > 0 || a.Type != column.String) {
		return column.NewNulls(a.N)
	}
	var dict *column.DictBuilder
	if a.Type == column.String {
		dict = column.NewDictBuilder(childDictLimit)
	}
	b := column.NewBuilder(a.Type, dict)
	if of.IsTime() && !a.JSON {
		b.FindTimes(of)
	}
	b.Brief()
	b.Reserve(a.N)
	appendInSteps(b, a, func(int) {
		if a.Layout == column.Plain && b.TextLen() > 0 { // the dictionary has given up
			b.ReserveText(a.N-b.Len(), int(a.Off[a.N]-a.Off[b.Len()]))
		}
	})
	r := b.Finish()
	r.JSON = a.JSON
	if r.Layout >= column.Code8 && r.Layout <= column.Code32 {
		r.Dict = dict.Dict()
	}
	return r
}

// compactUUIDs is Compact for a child of that type. It keeps their bytes, unless a dictionary has
// room for them and is smaller.
func compactUUIDs(a *column.Array) *column.Array {
	few := min(childDictLimit, a.N/4)
	hasStrings := a.Layout == column.Plain || a.Dict != nil && a.Dict.Len() > few
	if a.Layout == column.UUIDs || hasStrings && !a.JSON {
		b := column.NewBuilder(column.String, nil).FindUUIDs()
		b.AppendArray(a, 0, a.N)
		if ids := b.Finish(); ids.Layout == column.UUIDs && ids.Stats.Distinct > int64(few) {
			return ids
		}
	}
	return Compact(a, column.NoKind)
}

// appendInSteps appends a to b in parts that stay in the processor's cache, and passes the number
// of values in each to added.
func appendInSteps(b *column.Builder, a *column.Array, added func(values int)) {
	const step = 512
	for lo := 0; lo < a.N; lo += step {
		hi := min(lo+step, a.N)
		b.AppendArray(a, lo, hi)
		values := hi - lo
		for row := lo; row < hi && a.Valid != nil; row++ {
			if a.IsNull(row) {
				values--
			}
		}
		added(values)
	}
}

func (b *leafBuilder) addArray(a *column.Array) {
	if a.Type == b.Leaf.Type.Storage {
		appendInSteps(b.Builder, a, b.dict.countLookups)
		return
	}
	for range a.N {
		b.AppendNull()
	}
}

func (b *leafBuilder) addLengths(a *column.Array) {
	lengths := b.ExtendInts(a.N)
	for row := range lengths {
		lengths[row] = int64(a.Off[row+1] - a.Off[row])
		if a.IsNull(row) {
			b.SetNull(row)
		}
	}
}

// JoinLeaves returns a stored nested array with the leaves that read returns for their paths. Where
// that is nil, the column.Leaf stays.
func JoinLeaves(a *column.Array, read func(path string) (*column.Array, error)) (*column.Array, error) {
	return joinLeaves(a, "$", read)
}

func joinLeaves(a *column.Array, path string, read func(path string) (*column.Array, error)) (*column.Array, error) {
	switch a.Layout {
	case column.Leaf:
		leaf, err := read(path)
		if leaf == nil || err != nil {
			return a, err
		}
		if leaf.N != a.N || leaf.Layout.IsNested() {
			return nil, column.ErrCorrupt
		}
		leaf = new(*leaf)
		leaf.Spelling = a.Spelling
		return leaf, nil
	case column.Struct, column.Decimals:
		r := new(*a)
		r.Children = make([]*column.Array, len(a.Children))
		for k, c := range a.Children {
			at := a.Names[k]
			if a.Layout == column.Struct {
				at = memberPath(path, at)
			}
			var err error
			if r.Children[k], err = joinLeaves(c, at, read); err != nil {
				return nil, err
			}
		}
		return r, nil
	}
	return a, nil
}

// Dense returns those of the leaves that the first rows of their columns have as children. The
// others are so rare that their columns would be mostly NULL. texts returns an array of the column,
// or nil.
func Dense(leaves []Leaf, kinds sqltype.Kinds, texts func(col int) *column.Array) []Leaf {
	const sampled = 1 << 12
	parsed := map[int]*column.Array{}
	return slices.DeleteFunc(leaves, func(l Leaf) bool {
		a, known := parsed[l.Col]
		if !known {
			if a = texts(l.Col); a != nil && !a.Layout.IsNested() {
				a = NewParser(kinds[l.Col].Type()).Parse(a.Slice(0, min(a.N, sampled)))
			}
			parsed[l.Col] = a
		}
		path, err := jsontext.ParsePath(l.Path)
		return a == nil || err != nil || ChildAt(a, path) == nil
	})
}

// ChildAt returns the child of a at a path through structs, or nil.
func ChildAt(a *column.Array, path jsontext.Path) *column.Array {
	for _, step := range path {
		k := slices.Index(a.Names, step.Key)
		if k < 0 || step.Array {
			return nil
		}
		a = a.Children[k]
	}
	return a
}
