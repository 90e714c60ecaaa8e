package eval

import (
	"cmp"
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// tupleIndex has tuples of one shape. Once they are added, any number of goroutines may use it.
type tupleIndex struct {
	tupleShape
	values []valueIDs // for each field
	ids    [][]int32  // for each field, the id of each tuple's value
	root   tupleTrie
}

func newTupleIndex(s tupleShape) *tupleIndex {
	s.fields = slices.Clone(s.fields)
	x := &tupleIndex{tupleShape: s, values: make([]valueIDs, len(s.fields)), ids: make([][]int32, len(s.fields))}
	x.root.unknown = s.unknown
	return x
}

func (x *tupleIndex) add(tuple []column.Value) {
	x.root.tuples = append(x.root.tuples, int32(len(x.root.tuples)))
	for f, v := range tuple {
		x.ids[f] = append(x.ids[f], x.values[f].add(v))
	}
}

// tupleTrie has the tuples that some first fields of a row do not exclude. Its children are made
// when the first row gets there, since each pattern of NULLs in the rows has a subtree of its own.
type tupleTrie struct {
	tuples  []int32
	unknown bool // a comparison on the way was NULL

	once     sync.Once
	ids      []int32     // ascending
	children []tupleTrie // for each of ids
}

// child returns the subtree for a value of field f, or nil if that excludes all tuples.
func (t *tupleTrie) child(x *tupleIndex, f int, id int32) *tupleTrie {
	t.once.Do(func() { t.expand(x.ids[f], x.fields[f].nullSafe) })
	if int(id) < len(t.ids) && t.ids[id] == id { // the root has all ids
		return &t.children[id]
	}
	if i, ok := slices.BinarySearch(t.ids, id); ok {
		return &t.children[i]
	}
	return nil
}

// expand divides the tuples of t by the ids of their next field.
func (t *tupleTrie) expand(idOf []int32, nullSafe bool) {
	if !nullSafe { // NULL = x excludes no tuple
		t.ids, t.children = []int32{nullID}, []tupleTrie{{tuples: t.tuples, unknown: true}}
	}
	rest := slices.Clone(t.tuples)
	slices.SortFunc(rest, func(a, b int32) int { return cmp.Compare(idOf[a], idOf[b]) })
	for len(rest) > 0 {
		id, n := idOf[rest[0]], 1
		for n < len(rest) && idOf[rest[n]] == id {
			n++
		}
		t.ids, t.children = append(t.ids, id), append(t.children, tupleTrie{tuples: rest[:n], unknown: t.unknown})
		rest = rest[n:]
	}
}

// The ids of NULL, and of a value that no tuple has. Those of other values start at 1.
const nullID, absentID = 0, -1

// valueIDs numbers the distinct values of a field.
type valueIDs struct {
	list    []column.Value
	numbers map[uint64]int32
	strings map[string]int32

	once sync.Once
	set  *constants // of list; it rules out absent values faster than the maps
}

func (s *valueIDs) add(v column.Value) int32 {
	switch {
	case !v.Valid:
		return nullID
	case v.Type == column.String:
		return addID(s, &s.strings, v.Str, v)
	case v.Type == column.Float:
		return addID(s, &s.numbers, floatBits(v.Float), v)
	}
	return addID(s, &s.numbers, uint64(v.Int), v)
}

func addID[K comparable](s *valueIDs, ids *map[K]int32, key K, v column.Value) int32 {
	if *ids == nil {
		*ids = map[K]int32{}
	}
	id, ok := (*ids)[key]
	if !ok {
		s.list = append(s.list, v)
		id = int32(len(s.list))
		(*ids)[key] = id
	}
	return id
}

// idReader finds the ids of the values of vectors, for one worker.
type idReader struct {
	ids    []int32
	found  []bool
	dict   *column.Dict
	byCode []int32 // 0 until a row has that code
}

// read returns the ids of the rows of v. They are valid until the next call.
func (r *idReader) read(s *valueIDs, v *vector.Vec) []int32 {
	r.ids = grow(r.ids, v.Len())
	if v.Dict != nil && v.Dict.Len() <= smallDict {
		r.readCodes(s, v)
	} else {
		r.readValues(s, v)
	}
	for i, null := range v.Null {
		if null {
			r.ids[i] = nullID
		}
	}
	return r.ids
}

func (r *idReader) readCodes(s *valueIDs, v *vector.Vec) {
	if r.dict != v.Dict {
		r.dict, r.byCode = v.Dict, grow(r.byCode, v.Dict.Len())
		clear(r.byCode)
	}
	for i, code := range v.Code {
		if v.IsNull(i) {
			continue
		}
		if r.byCode[code] == 0 {
			r.byCode[code] = cmp.Or(s.strings[v.Dict.Value(code)], absentID)
		}
		r.ids[i] = r.byCode[code]
	}
}

func (r *idReader) readValues(s *valueIDs, v *vector.Vec) {
	s.once.Do(func() { s.set = newSet(v.Type, s.list) })
	r.found = grow(r.found, v.Len())
	s.set.find(r.found, v)
	var texts []string
	if v.Type == column.String {
		texts = v.Strings()
	}
	for i, found := range r.found {
		switch {
		case !found:
			r.ids[i] = absentID
		case v.Type == column.Int:
			r.ids[i] = s.numbers[uint64(v.Int[i])]
		case v.Type == column.Float:
			r.ids[i] = s.numbers[floatBits(v.Float[i])]
		case v.Type == column.Bool:
			r.ids[i] = s.numbers[bit64(v.Bool[i])]
		default:
			r.ids[i] = s.strings[texts[i]]
		}
	}
}
