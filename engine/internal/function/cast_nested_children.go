package function

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// children converts a nested vector child by child. It leaves out as it is if a part would be lost
// or must be noted, since only the texts tell in which row.
func (c *caster) children(v, out *vector.Vec, from, to *sqltype.Tree) (done bool, err error) {
	if err := out.TakeElements(v.Weight()); err != nil {
		return false, err
	}
	c.lost, c.rounded = false, false
	a, err := c.child(v.Compact(), out, from, to)
	if isExact := !c.lost && !c.rounded; err != nil || !isExact || !a.Layout.IsNested() {
		return false, err
	}
	out.ReplaceByNested(a, nil)
	return true, nil
}

// child returns what value makes of each row of a.
func (c *caster) child(a *column.Array, out *vector.Vec, from, to *sqltype.Tree) (_ *column.Array, err error) {
	var inner *column.Array
	switch {
	case from.Type == to.Type, to.IsAnyJSON() && !c.readsJSON(from), to.IsUnknown(), a.AllNull():
		return a, nil
	case a.Layout == column.List && to.IsList():
		inner, err = c.child(a.Children[0], out, from.Inner, to.Inner)
		return column.NewList(a.Off, a.Valid, inner), err
	case a.Layout == column.Map && from.IsMap() && to.IsMap() && from.Key.Type == to.Key.Type:
		inner, err = c.child(a.Children[1], out, from.Inner, to.Inner)
		return column.NewMap(a.Off, a.Valid, a.Children[0], inner), err
	case a.Layout == column.Struct && to.IsStruct():
		if members := membersFor(a, from, to); members != nil {
			return c.structOf(a, members, out, from, to)
		}
	}
	isText := a.Type == column.String && !a.Layout.IsNested() && !a.JSON
	isText = isText && !c.keepsQuotes(from, to)
	if isText && !to.IsNested() && !to.IsWide() {
		return c.ofStrings(a.Texts(), from, to), nil
	}
	isNumber := a.Type == column.Int || a.Type == column.Float
	isNumber = isNumber && (c.rules == 0 || to.Domain != sqltype.UBigInt) // leaf checks its range
	if !isNumber || !to.IsPlain() || to.Storage != column.Float && to.Storage != a.Type {
		if a, err = c.eachPart(a, out, from, to); err != nil || to.IsNested() || to.IsWide() {
			return a, err
		}
	}
	var values vector.Vec
	nested.Load(&values, a, 0, a.N, nil, &to.Type)
	if least, greatest, narrow := to.Definition().Range(); narrow {
		for i, n := range values.Int {
			if (n < least || n > greatest) && !values.IsNull(i) {
				c.lost = true
			}
		}
	}
	return nested.Child(out, &values, &to.Type)
}

// ofStrings is child for strings that become scalars.
func (c *caster) ofStrings(a *column.Array, from, to *sqltype.Tree) *column.Array {
	b := c.scalars[to]
	if b == nil {
		b = newChildBuilder(to)
		c.scalars[to] = b
	}
	b.truncate(0)
	for row := range a.N {
		if a.IsNull(row) {
			b.addNull()
		} else {
			b.addCast(c, a.Text(row), from)
		}
	}
	return b.finish()
}

// membersFor returns for each member of to the child of a that it takes, or -1. It returns nil if
// several match one.
func membersFor(a *column.Array, from, to *sqltype.Tree) []int {
	members := make([]int, len(to.Names))
	for i := range members {
		members[i] = -1
	}
	byPosition := from.IsRowFor(to)
	for k, name := range a.Names {
		i := memberIndex(name, from, to, byPosition)
		if i < 0 || i >= len(members) {
			continue
		}
		if members[i] >= 0 {
			return nil
		}
		members[i] = k
	}
	return members
}

func (c *caster) structOf(a *column.Array, members []int, out *vector.Vec, from, to *sqltype.Tree) (_ *column.Array, err error) {
	children := make([]*column.Array, len(members))
	for i, k := range members {
		if err := out.TakeElements(int64((1 + len(to.Names[i])) * a.N)); err != nil {
			return nil, err
		}
		if k < 0 {
			children[i] = column.NewNulls(a.N)
			continue
		}
		of := from.Inner
		if at := from.Index(a.Names[k]); at >= 0 {
			of = from.Parts[at]
		}
		if children[i], err = c.child(a.Children[k], out, of, to.Parts[i]); err != nil {
			return nil, err
		}
	}
	return column.NewStruct(a.N, a.Valid, to.Names, children), nil
}

// eachPart is child by way of the texts. It returns JSON texts.
func (c *caster) eachPart(a *column.Array, out *vector.Vec, from, to *sqltype.Tree) (*column.Array, error) {
	var parts nested.Texts
	var text, converted []byte
	f := column.NewFormatter(a)
	for row := 0; row < a.N && !c.lost; row++ {
		text = f.Append(text[:0], row)
		converted = c.value(converted[:0], string(text), from, to)
		if err := out.TakeElements(int64(len(converted))); err != nil {
			return nil, err
		}
		parts.AddJSON(string(converted))
	}
	for parts.Len() < a.N {
		parts.AddNull()
	}
	return parts.Child(true), nil
}
