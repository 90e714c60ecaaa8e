package storage

import (
	"encoding/base64"

	"github.com/eau2db/eau2/internal/codec"
)

// Provisional is a DROP, RENAME or replacement of a table that was made without a majority. It is
// an entry of its own and leaves that of the table alone, so its tombstone undoes it.
type Provisional struct {
	Next  Entry  // what the entry of the table becomes
	Name  string // the name that the table had
	Named Stamp  // the version of that name

	Successor string   // the id of the table that replaces it, if there is one
	Views     []string // ids of the views that used the table
}

// provisionalParent is the Of of a provisional change. No table has that id, so nodes store and
// spread the entry like a segment whose table is still to come.
const provisionalParent = "provisional"

// IsProvisional reports whether e is the entry of a provisional change.
func IsProvisional(e Entry) bool { return e.Of == provisionalParent }

// ProvisionalIDs returns the ids of the provisional changes. The caller must not change the map.
func ProvisionalIDs(s *Entries) map[string]struct{} { return SegmentIDs(s, provisionalParent) }

// The fields of a provisional change.
const (
	tagNextEntry  tag = 13<<1 | required
	tagFormerName tag = 14<<1 | required // Name and Named
	tagSuccessor  tag = 15<<1 | required
	tagDependent  tag = 16<<1 | required // one of the Views
)

// Entry returns p as an entry with a new id and stamp.
func (p Provisional) Entry(id string, made Stamp) Entry {
	name := codec.AppendText(appendNumbers(codec.AppendText(nil, p.Name), p.Named.Count), p.Named.Node)
	next := codec.AppendText(appendTableEntry(nil, p.Next), p.Next.Name)
	next = codec.AppendFlag(codec.AppendText(next, p.Next.View), p.Next.Dropped)
	fields := []field{{tagNextEntry, next}, {tagFormerName, name}, {tagSuccessor, []byte(p.Successor)}}
	for _, view := range p.Views {
		fields = append(fields, field{tagDependent, []byte(view)})
	}
	mark := Mark{MarkProvisional, base64.RawStdEncoding.EncodeToString(appendFields(nil, fields))}
	return Entry{ID: id, Of: provisionalParent, Named: made, Made: made, View: mark.String()}
}

// ProvisionalOf reads what Provisional.Entry wrote. A garbled change concerns no table.
func ProvisionalOf(e Entry) Provisional {
	decode, text := provisionalFromJSON, e.View
	if mark := ParseMark(e.View); mark.Kind == MarkProvisional {
		decode, text = provisionalFromFields, mark.body
	}
	p, err := decode(text)
	if err != nil || p.Next.Check() != nil {
		return Provisional{}
	}
	return p
}

func provisionalFromFields(text string) (p Provisional, err error) {
	r := new(codec.Reader)
	if r.B, err = base64.RawStdEncoding.DecodeString(text); err != nil {
		return p, err
	}
	for _, f := range readFields(r, func(t tag) bool { return tagNextEntry <= t && t <= tagDependent }) {
		switch f.tag {
		case tagNextEntry:
			f.readValue(r, func(v *codec.Reader) {
				p.Next = readTableEntry(v)
				p.Next.Name, p.Next.View, p.Next.Dropped = v.Text(), v.Text(), v.Flag()
			})
		case tagFormerName:
			f.readValue(r, func(v *codec.Reader) { p.Name, p.Named = v.Text(), Stamp{v.Uvarint(), v.Text()} })
		case tagSuccessor:
			p.Successor = string(f.value)
		case tagDependent:
			p.Views = append(p.Views, string(f.value))
		}
	}
	return p, r.End()
}
