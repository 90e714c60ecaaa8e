package parquet

import (
	"cmp"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/typetext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Kinds returns the kinds that the schema gives to the columns.
func (f *File) Kinds() (kinds sqltype.Kinds) {
	for i, n := range f.columns[:len(f.fields)] {
		if n.flat() {
			kinds.Set(i, n.leafType().OrEncoded(f.types[n.name]).Kind)
		} else {
			kinds.Set(i, n.part().shape(sqltype.MaxDepth).OrEncoded(f.types[n.name]).Kind)
		}
	}
	return kinds
}

// WithWidths returns t, the type of a column, with the widths of its integers.
func (f *File) WithWidths(t sqltype.Type, col int) sqltype.Type {
	return f.columns[col].part().withWidths(t).AsDeclared(f.declared[f.columns[col].name])
}

func (p *part) withWidths(t sqltype.Type) sqltype.Type {
	isInteger := p.logical == integer || p.logical == noLogical && p.kind == int32s
	switch members := t.Members(); {
	case t.IsMap() && p.key != nil:
		return sqltype.MapOf(p.key.withWidths(t.KeyType()), p.elem.withWidths(t.Elem()))
	case t.IsList() && p.elem != nil:
		return sqltype.ListOf(p.elem.withWidths(t.Elem()))
	case t.IsStruct() && len(members) == len(p.members):
		for i, m := range members {
			members[i].Type = p.members[i].withWidths(m.Type)
		}
		return sqltype.StructOf(members...)
	case isInteger && p.kind == int32s:
		return t.AsDeclared(sqltype.IntegerOf(cmp.Or(p.bits, 32), p.unsigned).Declared)
	case isInteger:
		return t.AsDeclared(sqltype.IntegerOf(64, p.unsigned).Declared)
	}
	return t
}

// leafType returns the logical type of the values of a flat column, or of a leaf.
func (n *node) leafType() sqltype.Type {
	var k sqltype.Kind
	switch {
	case n.logical == date:
		k = sqltype.Date
	case (n.logical == timestamp || n.kind == int96s) && n.inUTC:
		k = sqltype.WithZone.Type().Kind
	case n.logical == timestamp, n.kind == int96s:
		k = sqltype.Timestamp
	case n.logical == timeOfDay:
		k.Of = column.Time
	case n.logical == interval:
		k.Of = column.Interval
	case n.logical == uuid:
		k.Sub = sqltype.UUID
	case n.logical == noLogical && n.kind == floats && !n.promoted:
		k.Sub = sqltype.Float32
	case n.logical == noLogical && n.kind >= byteArrays && !n.isText:
		k.Sub = sqltype.Blob
	case n.logical == jsonType:
		k = sqltype.AnyJSON.Kind
	case n.logical == decimal && n.scale <= n.precision && n.precision > 0 && n.precision <= 76:
		k = sqltype.Decimal(max(n.precision, n.promotedPrecision), n.scale).Kind
	}
	switch {
	case n.width == typetext.Narrow:
		return sqltype.NewType(n.scalar(), k)
	case n.unsigned:
		return n.width.Type(sqltype.Type{Storage: column.Int})
	}
	return n.width.Type(k.Type())
}

// A part is a nested value or a piece of one, without the groups that only wrap others: a list or
// map if it has items, a struct if it has members, and else a leaf.
type part struct {
	*node
	present int // the definition level from which it is not NULL

	items     *node // what repeats
	key, elem *part // key is nil for a list
	members   []*part
	variant   *shredded // set for a variant, whose fields are in members

	// In a variant: the streams of its leaves, and its name as that of a member.
	streams []*stream
	label   []byte
}

// part returns what n is in its parent.
func (n *node) part() *part {
	if n.repetition == repeated {
		return &part{node: n, present: n.def - 1, items: n, elem: n.value()}
	}
	return n.value()
}

// value returns what a value of n is. If n is repeated, this is one of its elements.
func (n *node) value() *part {
	p := n.plain()
	if n.isVariant {
		p.variant = shreddedOf(p, true)
	}
	return p
}

// plain is value, but takes a variant for the struct that stores it.
func (n *node) plain() *part {
	p := &part{node: n, present: n.def}
	if (n.logical == listType || n.logical == mapType) && len(n.children) == 1 && n.children[0].repetition == repeated {
		switch items := n.children[0]; {
		case n.logical == mapType && len(items.children) == 2:
			p.items, p.key, p.elem = items, items.children[0].part(), items.children[1].part()
		case n.logical == mapType && len(items.children) == 1 || n.logical == listType && items.wraps(n):
			p.items, p.elem = items, items.children[0].part()
		case n.logical == listType:
			p.items, p.elem = items, items.value()
		}
	}
	for i := 0; p.items == nil && i < len(n.children); i++ {
		p.members = append(p.members, n.children[i].part())
	}
	return p
}

// wraps reports whether the elements of a list are not n, which repeats, but the only field in it.
// These are the backward-compatibility rules in LogicalTypes.md of the format.
func (n *node) wraps(list *node) bool {
	return len(n.children) == 1 && n.children[0].repetition != repeated && n.name != "array" && n.name != list.name+"_tuple"
}

// shape returns the type of p within a nested value. What lies deeper than depth is JSON.
func (p *part) shape(depth int) sqltype.Type {
	switch leaf := p.items == nil && p.members == nil; {
	case leaf && p.logical == nullType:
		return sqltype.Unknown
	case leaf:
		return p.leafType()
	case depth == 0, p.variant != nil:
		return sqltype.AnyJSON
	case p.key != nil:
		return sqltype.MapOf(p.key.shape(depth-1), p.elem.shape(depth-1))
	case p.items != nil:
		return sqltype.ListOf(p.elem.shape(depth - 1))
	}
	members := make([]sqltype.Member, len(p.members))
	for i, m := range p.members {
		members[i] = sqltype.Member{Name: m.name, Type: m.shape(depth - 1)}
	}
	return sqltype.StructOf(p.wantedTypes(members)...)
}
