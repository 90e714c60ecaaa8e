package parquet

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/buffers"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// Field is a column in the schema of a table, or a part of one. The files of the table may be older
// than its name and its type, or than the field itself.
type Field struct {
	Name string
	Type sqltype.Type
	Unit times.Unit // the table's unit for dates or timestamps; else 0
	// ID is the field id under which files have it, if HasID is set.
	ID    int32
	HasID bool
	// Stored has its names in files without ids. They match in any case unless it HasID.
	Stored []string
	// Children are the members of a struct, the element of a list, or the key and the value of a map.
	Children []*Field
	// Default is the JSON of a member in the files that lack it, or "" for NULL.
	Default string
}

// projection is what OpenAs changes in a node.
type projection struct {
	wanted []*Field // the members of a struct; nil for those that the file has
	found  []int    // the index of each wanted member's child, or -1
	hidden bool     // the table lacks it, and only its levels are needed
	// promoted says that dates are read as timestamps, or that 32-bit floats count as doubles.
	promoted          bool
	promotedPrecision int // a decimal's precision in the table's schema
}

// OpenAs is Open for a file of a table. The File has only columns among the fields, with their
// names and their members. columns has the number of each field there, or -1.
func OpenAs(
	ctx context.Context, r io.ReaderAt, size int64, fields []*Field, l buffers.Limits,
) (f *File, columns []int, err error) {
	if f, err = openFooter(r, size); err != nil {
		return nil, nil, err
	}
	hasIDs := slices.ContainsFunc(f.columns, func(n *node) bool { return n.hasID })
	hasNames := slices.ContainsFunc(fields, func(f *Field) bool { return f.Stored != nil })
	if !hasIDs && !hasNames && slices.ContainsFunc(fields, func(f *Field) bool { return f.HasID }) {
		return nil, nil, errors.New("its columns have no field ids, and the table has no name mapping")
	}
	f.stats.Clear()
	if f.columns, columns, err = project(f.columns, fields); err != nil {
		return nil, nil, err
	}
	f.types = nil
	f.findFields(ctx, l)
	return f, columns, nil
}

// project returns the nodes that are among the fields, and for each field its index there, or -1.
func project(nodes []*node, fields []*Field) (kept []*node, found []int, err error) {
	nodes = slices.Clone(nodes)
	for _, f := range fields {
		i := slices.IndexFunc(nodes, f.matches)
		if i < 0 {
			found = append(found, -1)
			continue
		}
		n := nodes[i]
		nodes[i] = nodes[0]
		nodes = nodes[1:] // the next field is then first in most files
		if err := n.part().project(f); err != nil {
			return nil, nil, err
		}
		n.name = f.Name
		found, kept = append(found, len(kept)), append(kept, n)
	}
	return kept, found, nil
}

func (f *Field) matches(n *node) bool {
	switch {
	case f.HasID && n.hasID:
		return f.ID == n.id
	case f.HasID:
		return slices.Contains(f.Stored, n.name)
	}
	return slices.ContainsFunc(f.Stored, func(name string) bool { return strings.EqualFold(name, n.name) })
}

// project changes the nodes of p, so that they are read as f.
func (p *part) project(f *Field) error {
	switch t := f.Type; {
	case p.items == nil && p.members == nil && (!t.IsNested() || p.kind == byteArrays || p.logical == nullType):
		p.adapt(t)
		if p.canBe(t) {
			return nil
		}
	case t.IsAnyJSON() && p.variant == nil && p.members != nil: // some writers do not mark variants
		p.logical = variantType
		p.findVariants()
		return nil
	case t.IsAnyJSON():
		return nil
	case t.IsMap() && p.key != nil:
		return errors.Join(p.key.project(f.Children[0]), p.elem.project(f.Children[1]))
	case t.IsList() && p.items != nil && p.key == nil:
		if p.elem.node == p.items {
			p.items.name = "array" // keeps the result of wraps independent of renamed or dropped members
		}
		return p.elem.project(f.Children[0])
	case t.IsStruct() && p.members != nil && p.variant == nil:
		return p.projectMembers(f.Children)
	}
	return fmt.Errorf("its column %s does not have the type that the table has for it", f.Name)
}

func (n *node) projectMembers(fields []*Field) error {
	kept, found, err := project(n.children, fields)
	if kept == nil {
		kept = n.children[:1]
		kept[0].hidden = true
	}
	n.children, n.wanted, n.found = kept, append([]*Field{}, fields...), found
	return err
}

// adapt gives a leaf the logical type t, if its values can have that.
func (n *node) adapt(t sqltype.Type) {
	switch {
	case t.Of == column.Timestamp:
		if n.logical == date {
			n.logical, n.unit, n.promoted = timestamp, 3, true
		}
		n.inUTC = t.Sub == sqltype.WithZone
	case t.Of == column.Decimal && n.logical == decimal && n.scale == int(t.Scale):
		n.promotedPrecision = int(t.Precision)
	case n.logical != noLogical:
	case t.Sub == sqltype.UUID && n.kind == fixedArrays && n.length == sqltype.UUIDBytes:
		n.logical = uuid
	case t.IsOnly(column.String):
		n.isText = true
	case t.IsOnly(column.Float):
		n.promoted = n.kind == floats
	}
}

// canBe reports whether the values of a leaf keep their meaning in the type t. Plain numbers are
// no times, since they have no unit.
func (n *node) canBe(t sqltype.Type) bool {
	isTime := t.Of.IsTime() || t.Of == column.Time
	return !isTime || n.logical == nullType || n.scalar() == column.String
}

// wantedTypes returns the members that the table has for a struct, given those of the file.
func (p *projection) wantedTypes(own []sqltype.Member) []sqltype.Member {
	if p.wanted == nil {
		return own
	}
	members := make([]sqltype.Member, len(p.wanted))
	for i, f := range p.wanted {
		members[i] = sqltype.Member{Name: f.Name, Type: f.Type}
		if at := p.found[i]; at >= 0 {
			members[i] = own[at]
		}
	}
	return members
}

// wantedArrays is wantedTypes for the arrays of structs. valid says which of them are not NULL.
func (p *projection) wantedArrays(own []*column.Array, valid []byte) (names []string, members []*column.Array) {
	for i, f := range p.wanted {
		names = append(names, f.Name)
		if at := p.found[i]; at >= 0 {
			members = append(members, own[at])
		} else {
			members = append(members, f.defaults(own[0].N, valid))
		}
	}
	return names, members
}

// defaults returns the default of f as a member of n structs.
func (f *Field) defaults(n int, valid []byte) *column.Array {
	if f.Default == "" {
		return column.NewNulls(n)
	}
	a := column.NarrowCodes(make([]uint32, n), valid, column.NewTextDict([]int32{0, int32(len(f.Default))}, []byte(f.Default)))
	a.JSON, a.Transient = true, true
	return a
}
