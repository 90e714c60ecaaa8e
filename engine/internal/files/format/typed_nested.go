package format

import (
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

const otherType = "values of another type became NULL"

// cursor is the memory in which the parts of one level of nested values are found.
type cursor struct {
	nested.Finder
	lists  nested.Lists
	places []int32
}

var cursors = sync.Pool{New: func() any { return new(cursor) }}

// nestedValues is convert for lists, structs and maps.
func (c *Converter) nestedValues(name string, t sqltype.Type, v *vector.Vec) parquet.Typed {
	r := parquet.Plain(vector.Make(column.Bool, v.Len())) // only its NULLs count
	r.AddNulls(v.Null)
	f := cursors.Get().(*cursor)
	defer cursors.Put(f)
	if t.IsStruct() && v.IsNested() && v.Nested.Layout == column.Struct {
		r.Children = c.children(name, t.Members(), v, f)
		return r
	}
	c.open(name, t, v, r.Vec, &f.lists)
	if t.IsStruct() {
		r.Children = c.members(name, t.Members(), f)
	} else {
		r.Offsets, r.Children = c.elements(name, t, f)
	}
	return r
}

// open sets l to the elements or entries of v. It makes the rows NULL whose values have none.
func (c *Converter) open(name string, t sqltype.Type, v, rows *vector.Vec, l *nested.Lists) {
	*l = nested.Lists{Start: l.Start, End: l.End}
	open := (*nested.Lists).OpenMaps
	if t.IsList() {
		open = (*nested.Lists).Open
	}
	_ = open(l, v, nil) // open cannot fail without a room
	if len(l.Wrong) > 0 {
		c.Lose(name, otherType, v.Text(int(l.Wrong[0])))
	}
	l.LoseWrong(rows)
}

const otherMembers = "members that its type does not have are left out"

// children returns the members of a vector of structs.
func (c *Converter) children(name string, members []sqltype.Member, v *vector.Vec, f *cursor) []parquet.Typed {
	var children []parquet.Typed
	a := v.Nested.Array
	for k, own := range a.Names {
		isOwn := func(m sqltype.Member) bool { return m.Name == own }
		hasValue := func(row int32) bool { return !a.Children[k].IsNull(int(row)) }
		if !slices.ContainsFunc(members, isOwn) && slices.ContainsFunc(v.Nested.Rows, hasValue) {
			c.Lose(name, otherMembers, own)
		}
	}
	for _, m := range members {
		f.Begin(a, v.Nested.Rows, v.Null)
		f.Follow(jsontext.Path{{Key: m.Name}})
		children = append(children, c.parts(name+"."+m.Name, m.Type, f))
	}
	return children
}

// members is children for structs that are opened as maps.
func (c *Converter) members(name string, members []sqltype.Member, f *cursor) (children []parquet.Typed) {
	l := &f.lists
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
	for _, m := range members {
		f.Begin(l.Elements, all[m.Name].places, all[m.Name].missing)
		children = append(children, c.parts(name+"."+m.Name, m.Type, f))
	}
	return children
}

// elements returns the offsets of lists and their elements, or those of maps and their entries.
func (c *Converter) elements(name string, t sqltype.Type, f *cursor) (offsets []int32, _ []parquet.Typed) {
	l, places := &f.lists, f.places[:0]
	offsets = make([]int32, len(l.Start)+1)
	for row, start := range l.Start {
		places = nested.AppendRange(places, start, l.End[row])
		offsets[row+1] = int32(len(places))
	}
	f.places = places
	f.Begin(l.Elements, places, nil)
	values := c.parts(name, t.Elem(), f)
	if t.IsList() {
		return offsets, []parquet.Typed{values}
	}
	keyType := t.KeyType()
	f.Begin(l.Keys, places, nil)
	if keyType.Storage != column.String || keyType.IsNested() {
		f.Begin(nested.UnquotedKeys(l.Keys, places), vector.Range(0, len(places)), nil)
	}
	keys := c.parts(name, keyType, f)
	keys.Null = nil // a key is never NULL
	return offsets, []parquet.Typed{{N: len(places), Vec: new(vector.Vec), Children: []parquet.Typed{keys, values}}}
}

// parts returns what f has found.
func (c *Converter) parts(name string, t sqltype.Type, f *cursor) parquet.Typed {
	if t.IsHuge() && c.Converts(t.Kind) {
		t = hugeDecimal
	}
	var v vector.Vec
	f.Load(&v, &t)
	if len(v.Lost) > 0 {
		var texts vector.Vec
		f.Load(&texts, &sqltype.AnyJSON)
		c.Lose(name, otherType, texts.Text(int(v.Lost[0])))
	}
	if t.Of == column.Decimal {
		f.LoadDigits(&v)
	}
	if !c.Converts(t.Kind) {
		if digits := v.FirstDigits(); digits != "" {
			c.Rounds(name, digits)
		}
		return parquet.Plain(&v)
	}
	return c.convert(name, t, c.arrowType(t), &v)
}
