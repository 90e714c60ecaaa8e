package storage

import (
	"slices"

	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// tagObjects is only for records, and follows tagVersions. It has the number of one earlier version
// there, and all its objects with their ids. A release that skips it finds objects by name.
const tagObjects tag = 16<<1 | ignorable

// ObjectsOf returns the objects of a version, given those of the present one. Only the last version
// with a definition has them, so each name means what it means in the nearest later version. The
// rights are the latest ones.
func (h *History) ObjectsOf(number uint64, present []timetravel.Object) []timetravel.Object {
	latest := map[string]timetravel.Object{}
	note := func(objects []timetravel.Object) {
		for _, o := range objects {
			if _, known := latest[o.ID]; !known && o.ID != "" {
				latest[o.ID] = o
			}
		}
	}
	objects := present
	note(present)
	for _, d := range h.earlier.All() {
		if d.Number >= number && d.objects != nil {
			note(d.objects)
			objects = d.objectsWith(objects)
		}
	}
	objects = slices.Clone(objects)
	for i, o := range objects {
		if o.ID != "" {
			o = latest[o.ID]
		}
		objects[i].LatestText, objects[i].Rights = o.Text, o.Rights
	}
	return objects
}

// changedObjects returns the objects of d for tagVersions. Release 0.10 would take any others
// for sequences that it must restore.
func (d *delta) changedObjects() []timetravel.Object {
	return slices.DeleteFunc(slices.Clone(d.objects), func(o timetravel.Object) bool {
		return o.ID != "" && (!o.Changed || names.Macro.Has(o.Name))
	})
}

// objectFields returns a field for each version of h that has objects with ids, and differs in old.
func objectFields(old, h *History) (fields []field) {
	hasID := func(o timetravel.Object) bool { return o.ID != "" }
	for key := range h.earlier.Diff(old.earlier) {
		if d := h.earlier.Get(key); d != nil && slices.ContainsFunc(d.objects, hasID) {
			value := appendList(appendNumbers(nil, d.Number), d.objects, appendObjectWithID)
			fields = append(fields, field{tagObjects, value})
		}
	}
	return fields
}

// readObjects returns old with the value of tagObjects.
func readObjects(r *codec.Reader, old *History) *History {
	h, key := *old, versionKey(r.Uvarint())
	if !h.earlier.Has(key) {
		r.Failf("the objects belong to no version")
		return &h
	}
	d := *h.earlier.Get(key)
	d.objects = readList(r, func() timetravel.Object { return readObjectWithID(r) })
	h.earlier.Set(key, &d)
	return &h
}

func appendObjectWithID(b []byte, o timetravel.Object) []byte {
	b = codec.AppendFlag(codec.AppendText(appendObject(b, o), o.ID), o.Changed)
	return appendList(b, o.Columns, func(b []byte, c timetravel.Column) []byte {
		return codec.AppendText(appendCount(b, c.ID), c.Name)
	})
}

func readObjectWithID(r *codec.Reader) timetravel.Object {
	o := readObject(r)
	o.ID, o.Changed = r.Text(), r.Flag()
	o.Columns = readList(r, func() timetravel.Column { return timetravel.Column{ID: int(r.Size()), Name: r.Text()} })
	return o
}
