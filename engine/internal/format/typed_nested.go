package format

import (
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/nested"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/jsontext"
)

const otherType = "values of another type became NULL"

// nestedArray is convert for lists, structs and maps.
func (c *Converter) nestedArray(name string, t collate.Type, typ arrow.DataType, v *vector.Vec) arrow.ArrayData {
	n := v.Len()
	rows := vector.Make(column.Bool, n) // only its NULLs count
	rows.AddNulls(v.Null)
	var children []arrow.ArrayData
	var offsets []int32
	if t.IsStruct() && v.IsNested() && v.Nested.Layout == column.Struct {
		children = c.children(name, t.Members(), v)
	} else {
		l := c.open(name, t, v, rows)
		if t.IsStruct() {
			children = c.members(name, t.Members(), l)
		} else {
			offsets, children = c.elements(name, t, l)
		}
	}
	valid, nulls := validity(rows)
	buffers := []*memory.Buffer{memory.NewBufferBytes(valid)}
	if offsets != nil {
		buffers = append(buffers, memory.NewBufferBytes(arrow.GetBytes(offsets)))
	}
	return array.NewData(typ, n, buffers, children, nulls, 0)
}

// open returns the elements or entries of v. It makes the rows NULL whose values have none.
func (c *Converter) open(name string, t collate.Type, v, rows *vector.Vec) *nested.Lists {
	l, open := new(nested.Lists), (*nested.Lists).OpenMaps
	if t.IsList() {
		open = (*nested.Lists).Open
	}
	_ = open(l, v, nil) // without a room it does not fail
	if len(l.Wrong) > 0 {
		c.Lose(name, otherType, v.Text(int(l.Wrong[0])))
	}
	l.LoseWrong(rows)
	return l
}

const otherMembers = "members that its type does not have are left out"

// children returns the members of a vector of structs.
func (c *Converter) children(name string, members []collate.Member, v *vector.Vec) (children []arrow.ArrayData) {
	a := v.Nested.Array
	for k, own := range a.Names {
		isOwn := func(m collate.Member) bool { return m.Name == own }
		hasValue := func(row int32) bool { return !a.Children[k].IsNull(int(row)) }
		if !slices.ContainsFunc(members, isOwn) && slices.ContainsFunc(v.Nested.Rows, hasValue) {
			c.Lose(name, otherMembers, own)
		}
	}
	var f nested.Finder
	for _, m := range members {
		f.Begin(a, v.Nested.Rows, v.Null)
		f.Follow(jsontext.Path{{Key: m.Name}})
		children = append(children, c.parts(name+"."+m.Name, m.Type, &f))
	}
	return children
}

// members is children for structs that are opened as maps.
func (c *Converter) members(name string, members []collate.Member, l *nested.Lists) (children []arrow.ArrayData) {
	type found struct {
		places  []int32
		missing []bool
	}
	all := make(map[string]found, len(members))
	for _, m := range members {
		all[m.Name] = found{make([]int32, len(l.Start)), slices.Repeat([]bool{true}, len(l.Start))}
	}
	for row, at := range l.Start {
		for ; at < l.End[row]; at++ {
			if m, ok := all[l.Keys.Text(int(at))]; !ok {
				c.Lose(name, otherMembers, l.Keys.Text(int(at)))
			} else if m.missing[row] {
				m.places[row], m.missing[row] = at, false
			}
		}
	}
	var f nested.Finder
	for _, m := range members {
		f.Begin(l.Elements, all[m.Name].places, all[m.Name].missing)
		children = append(children, c.parts(name+"."+m.Name, m.Type, &f))
	}
	return children
}

// elements returns the offsets of lists and their elements, or those of maps and their entries.
func (c *Converter) elements(name string, t collate.Type, l *nested.Lists) (offsets []int32, _ []arrow.ArrayData) {
	var places []int32
	offsets = make([]int32, len(l.Start)+1)
	for row, start := range l.Start {
		places = nested.AppendRange(places, start, l.End[row])
		offsets[row+1] = int32(len(places))
	}
	var f nested.Finder
	f.Begin(l.Elements, places, nil)
	values := c.parts(name, t.Elem(), &f)
	if t.IsList() {
		return offsets, []arrow.ArrayData{values}
	}
	keyType := t.KeyType()
	f.Begin(l.Keys, places, nil)
	if keyType.Storage != column.String || keyType.IsNested() {
		f.Begin(nested.UnquotedKeys(l.Keys, places), vector.Range(0, len(places)), nil)
	}
	k := c.parts(name, keyType, &f)
	k = array.NewData(k.DataType(), k.Len(), append([]*memory.Buffer{nil}, k.Buffers()[1:]...), k.Children(), 0, 0) // a key is never NULL
	return offsets, []arrow.ArrayData{array.NewData(c.arrowType(t).(*arrow.MapType).Elem(), len(places), []*memory.Buffer{nil}, []arrow.ArrayData{k, values}, 0, 0)}
}

// parts returns what f has found.
func (c *Converter) parts(name string, t collate.Type, f *nested.Finder) arrow.ArrayData {
	var v vector.Vec
	f.Load(&v, &t)
	if len(v.Lost) > 0 {
		var texts vector.Vec
		f.Load(&texts, &collate.AnyJSON)
		c.Lose(name, otherType, texts.Text(int(v.Lost[0])))
	}
	if t.Of == column.Decimal {
		f.LoadDigits(&v)
	}
	if !c.Converts(t.Kind) {
		if digits := v.FirstDigits(); digits != "" {
			c.Rounds(name, digits)
		}
		return arrowArray(&v).Data()
	}
	return c.convert(name, t, c.arrowType(t), &v)
}
