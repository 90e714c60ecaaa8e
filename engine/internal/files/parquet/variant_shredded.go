package parquet

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
)

// A variant is a group with the metadata that has its keys, and with a value. A shredded value is
// in columns of its own type where it fits them: see VariantShredding.md of the format. Each part
// of it is again a group with such a value.

// shredded is a group with a value of a variant.
type shredded struct {
	group    *part
	metadata *part // nil within a variant
	encoded  *part // the field value; may be nil
	typed    *part // the field typed_value; may be nil

	elem    *shredded   // set if typed is an array
	members []*shredded // set if typed is an object; sorted by name
}

// findVariants prepares the variants in n for reading. A group that is not laid out as one stays a
// struct.
func (n *node) findVariants() {
	if n.logical == variantType {
		if s := shreddedOf(n.plain(), true); s != nil {
			n.isVariant = true
			s.markBinary()
			return
		}
		n.unread = logicalNames[variantType]
	}
	for _, c := range n.children {
		c.findVariants()
	}
}

// shreddedOf returns the value that a group has, or nil if it has other fields than it should. top
// says that the group is a whole variant.
func shreddedOf(group *part, top bool) *shredded {
	s := &shredded{group: group}
	for _, m := range group.members {
		isBinary := m.leaf >= 0 && m.items == nil && m.kind == byteArrays && m.logical != decimal
		switch {
		case m.name == "metadata" && isBinary && top && s.metadata == nil:
			s.metadata = m
		case m.name == "value" && isBinary && s.encoded == nil:
			s.encoded = m
		case m.name == "typed_value" && m.repetition != repeated && m.key == nil && s.typed == nil:
			s.typed = m
		default:
			return nil
		}
	}
	switch {
	case top && s.metadata == nil, s.encoded == nil && s.typed == nil:
		return nil
	case s.typed == nil:
		return s
	case s.typed.elem != nil:
		if s.elem = shreddedOf(s.typed.elem, false); s.elem == nil {
			return nil
		}
	}
	for _, m := range s.typed.members {
		s.members = append(s.members, shreddedOf(m, false))
	}
	if slices.Contains(s.members, nil) {
		return nil
	}
	slices.SortStableFunc(s.members, func(a, b *shredded) int { return strings.Compare(a.group.name, b.group.name) })
	return s
}

// markBinary says how the streams of the leaves in s keep their bytes.
func (s *shredded) markBinary() {
	for _, p := range []*part{s.metadata, s.encoded} {
		if p != nil {
			p.bytesAs = rawBytes
		}
	}
	if t := s.typed; t != nil && t.leaf >= 0 && t.kind == byteArrays && t.logical == noLogical {
		t.bytesAs = base64Bytes
	}
	if s.elem != nil {
		s.elem.markBinary()
	}
	for _, m := range s.members {
		m.markBinary()
	}
}

// appendVariant appends the next value of a whole variant.
func (s *shredded) appendVariant(b []byte, d *variantDecoder) []byte {
	if s.group.isNull() {
		s.group.skip()
		return append(b, null...)
	}
	if s.metadata.isNull() {
		d.fail(damaged("a variant has no metadata"))
	}
	d.setMetadata(s.metadata.streams[0].next())
	d.most = len(b) + min(column.MaxString, maxText-len(b))
	return s.append(b, d)
}

// isMissing reports whether the next value is in neither field, as that of a member that an object
// lacks.
func (s *shredded) isMissing() bool { return s.encoded.isNull() && s.typed.isNull() }

// append appends the next value. One that is missing is null.
func (s *shredded) append(b []byte, d *variantDecoder) []byte {
	var encoded []byte
	hasEncoded := !s.encoded.isNull()
	if s.encoded != nil {
		encoded = s.encoded.streams[0].next()
	}
	switch {
	case s.typed.isNull() && hasEncoded:
		s.typed.skip()
		return d.appendWhole(b, encoded)
	case s.typed.isNull():
		s.typed.skip()
		return append(b, null...)
	case !hasEncoded && s.members != nil:
		return s.appendObject(b, d, variantParts{})
	case !hasEncoded && s.elem != nil:
		return s.appendArray(b, d)
	case !hasEncoded:
		return append(b, s.typed.streams[0].next()...)
	case s.members == nil || len(encoded) == 0 || encoded[0]&3 != objectVariant:
		d.fail(damaged("a variant has two values"))
		return b
	}
	d.unread = len(encoded)
	return s.appendObject(b, d, d.parts(encoded))
}

func (s *shredded) appendArray(b []byte, d *variantDecoder) []byte {
	levels, items := s.typed.streams[0], s.typed.items
	if levels.def() < items.def {
		s.typed.skip()
		return append(b, "[]"...)
	}
	b = s.elem.append(append(b, '['), d)
	for levels.rep() == items.rep && d.err == nil {
		b = s.elem.append(append(grow(b, 0), ','), d)
	}
	return append(b, ']')
}

// appendObject appends the shredded members and the others, which are encoded, in the order of
// their keys.
func (s *shredded) appendObject(b []byte, d *variantDecoder, others variantParts) []byte {
	b = append(b, '{')
	start, unread := len(b), d.unread
	separated := func() []byte {
		if len(b) == start {
			return b
		}
		return append(grow(b, 0), ',')
	}
	for members, i := s.members, 0; (len(members) > 0 || i < others.n) && d.err == nil; {
		var key []byte
		if i < others.n {
			key = d.key(others.ids.at(i))
		}
		if len(members) == 0 || i < others.n && string(key) < members[0].group.name {
			if !s.hasMember(key) { // else the shredded one counts
				d.unread = unread
				b = d.append(append(appendJSON(separated(), key), ':'), others.value(i), 1)
				unread = d.unread
			}
			i++
			continue
		}
		if m := members[0]; m.isMissing() {
			m.group.skip()
		} else {
			b = m.append(append(separated(), m.group.label...), d)
		}
		members = members[1:]
	}
	return append(b, '}')
}

func (s *shredded) hasMember(key []byte) bool {
	_, found := slices.BinarySearchFunc(s.members, string(key), func(m *shredded, key string) int { return strings.Compare(m.group.name, key) })
	return found
}
