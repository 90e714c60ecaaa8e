package format

import (
	"math"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/typetext"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// isNestedArrow reports whether the values of a type are lists, structs or maps.
func isNestedArrow(t arrow.DataType) bool {
	_, nested := valuesOf(t).(arrow.NestedType)
	return nested && !arrow.IsUnion(valuesOf(t).ID())
}

// arrowChildren makes nested arrays and children of the arrays of one column. It panics for those
// of a damaged file, as Arrow does.
type arrowChildren struct {
	bytes uint64 // the size of the column
}

// childOfArrow returns the rows lo to hi of a as a nested array, or as a child of one.
func childOfArrow(f arrow.Field, a arrow.Array, lo, hi int) *column.Array {
	return arrowChildren{a.Data().SizeInBytes()}.child(f, a, lo, hi)
}

func (c arrowChildren) child(f arrow.Field, a arrow.Array, lo, hi int) *column.Array {
	c.checkCount(int64(hi - lo))
	switch a := a.(type) {
	case *array.Null:
		return column.NewNulls(hi - lo)
	case array.ExtensionArray:
		return c.child(f, a.Storage(), lo, hi)
	case *array.Dictionary:
		return c.some(f, a.Dictionary(), placesOf(a, lo, hi, a.GetValueIndex))
	case *array.RunEndEncoded:
		return c.some(f, a.Values(), placesOf(a, lo, hi, a.GetPhysicalIndex))
	case array.Union:
		return c.union(a, lo, hi)
	case *array.Struct:
		var names []string
		var members []*column.Array
		places := placesOf(a, lo, hi, func(i int) int { return i })
		for k, field := range a.DataType().(*arrow.StructType).Fields() {
			names, members = append(names, field.Name), append(members, c.some(field, a.Field(k), places))
		}
		return column.NewStruct(hi-lo, validOf(a, lo, hi), names, members)
	case *array.Map:
		t := a.DataType().(*arrow.MapType)
		off, places := c.elements(a, lo, hi)
		return column.NewMap(off, validOf(a, lo, hi), nested.AsKeys(c.some(t.KeyField(), a.Keys(), places)), c.some(t.ItemField(), a.Items(), places))
	case array.ListLike:
		off, places := c.elements(a, lo, hi)
		return column.NewList(off, validOf(a, lo, hi), c.some(a.DataType().(arrow.ListLikeType).ElemField(), a.ListValues(), places))
	}
	return leafChild(f, a, lo, hi)
}

// checkCount refuses many values of the type Null, or in runs.
func (c arrowChildren) checkCount(n int64) {
	if n > 1<<20 && uint64(n)/8 > c.bytes || n > math.MaxInt32/8 {
		panic("a list has more than a million elements that take no space")
	}
}

// placesOf returns at of the rows lo to hi, and -1 for the NULLs.
func placesOf(a arrow.Array, lo, hi int, at func(i int) int) []int32 {
	places := make([]int32, hi-lo)
	for i := range places {
		places[i] = -1
		if !a.IsNull(lo + i) {
			places[i] = int32(at(lo + i))
		}
	}
	return places
}

func validOf(a arrow.Array, lo, hi int) []byte {
	valid := make([]byte, (hi-lo+7)/8)
	for i := range hi - lo {
		if !a.IsNull(lo + i) {
			valid[i>>3] |= 1 << (i & 7)
		}
	}
	return valid
}

// elements returns the offsets of some lists, and where their elements are.
func (c arrowChildren) elements(a array.ListLike, lo, hi int) (off, places []int32) {
	off = make([]int32, hi-lo+1)
	for i := lo; i < hi; i++ {
		if !a.IsNull(i) {
			from, to := a.ValueOffsets(i)
			c.checkCount(int64(len(places)) + to - from)
			places = nested.AppendRange(places, int32(from), int32(to))
		}
		off[i-lo+1] = int32(len(places))
	}
	return off, places
}

// some returns some rows of a. A negative one is NULL.
func (c arrowChildren) some(f arrow.Field, a arrow.Array, rows []int32) *column.Array {
	lo, hi, adjacent := int32(math.MaxInt32), int32(0), true
	for i, row := range rows {
		adjacent = adjacent && row == rows[0]+int32(i) && row >= 0
		if row >= 0 {
			lo, hi = min(lo, row), max(hi, row+1)
		}
	}
	if hi == 0 {
		return column.NewNulls(len(rows))
	}
	if int(hi) > a.Len() {
		panic("an index is beyond its array")
	}
	all := c.child(f, a, int(lo), int(hi))
	if adjacent {
		return all
	}
	within := make([]int32, len(rows))
	for i, row := range rows {
		within[i] = max(row-lo, -1)
	}
	return c.pick(all, within)
}

func (c arrowChildren) pick(a *column.Array, rows []int32) *column.Array {
	if weight := vector.WeightOf(a, rows); weight > shapes.MaxWeight || weight > ArrowStreamBytes && uint64(weight)/64 > c.bytes+stringBatchBytes/4 {
		panic("a list has far more text than its column has bytes")
	}
	return shapes.Pick(a, rows)
}

// union returns the values of all fields of a union together, as JSON if their types differ.
func (c arrowChildren) union(a array.Union, lo, hi int) *column.Array {
	var parts []*column.Array
	places, n := make([]int32, hi-lo), 0
	for k, field := range a.UnionType().Fields() {
		var rows []int32
		for i := lo; i < hi; i++ {
			_, at := unionChild(a, i)
			if a.ChildID(i) == k {
				places[i-lo], rows = int32(n+len(rows)), append(rows, int32(at))
			}
		}
		parts, n = append(parts, c.some(field, a.Field(k), rows)), n+len(rows)
	}
	return shapes.Concat(parts).Gather(places)
}

// leafChild is child for values without parts.
func leafChild(f arrow.Field, a arrow.Array, lo, hi int) *column.Array {
	if digits := wideChild(a, lo, hi); digits != nil {
		return digits
	}
	b := column.NewBuilder(typeOfArrow(a.DataType()), nil)
	b.Brief()
	appendArrow(b, f, a, lo, hi)
	values := b.Finish()
	values.Transient = true
	if kindOfField(f).Sub != sqltype.Blob {
		return values
	}
	var bytes vector.Vec
	vector.Load(&bytes, values, 0, values.N, nil)
	return nested.BlobChild(&bytes)
}

// wideChild returns numbers as JSON texts if a FLOAT or INT does not hold some of them, and else
// nil.
func wideChild(a arrow.Array, lo, hi int) *column.Array {
	if !mayBeWide(arrow.Field{Type: a.DataType()}) {
		return nil
	}
	var texts nested.Texts
	wide := false
	for i := lo; i < hi; i++ {
		if a.IsNull(i) {
			texts.AddNull()
		} else if uints, ok := a.(*array.Uint64); ok {
			texts.Add(a.ValueStr(i))
			wide = wide || uints.Value(i) > math.MaxInt64
		} else {
			units, scale := decimalAt(new([32]byte), a, i)
			x, width := typetext.Decimal(units, scale)
			if isHugeDecimal(a.DataType()) { // 1 is no 1.0
				width = typetext.WideInt
			}
			wide = wide || width != typetext.Narrow
			if width == typetext.Narrow {
				texts.Add(column.FormatFloat(x))
			} else {
				texts.Add(string(typetext.AppendDecimal(nil, units, scale)))
			}
		}
	}
	if !wide {
		return nil
	}
	return texts.Child(true)
}
