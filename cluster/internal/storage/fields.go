package storage

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/tables/loaded"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// From TaggedFormat on, a manifest or a record of the log may have a list of fields: their number,
// and of each its tag, the length of its value, and the value. A tag may come several times.
//
// A new part of a Schema needs only a row in schemaFields, and step 3. To add another field:
//
//  1. Give it the next tag, and add that to isKnown. Make it ignorable if a release may skip it and
//     lose it without a wrong answer. Otherwise make it required: a release that does not know it
//     refuses the table or the log as "written by a newer version".
//  2. Return it from taggedFields of Manifest or Edit, unless it has its default. Read it in
//     manifestReader.fields or readEditField.
//  3. A required field also needs a protocol and a feature: refuse the statement unless allConfirm
//     holds, and then keep older nodes out with requireFeature (cluster/protocol_features_gate.go).
//  4. Add a seed to FuzzFields, a directory to sqltest/testdata/formats, and a statement to the
//     test of make upgrade.

// A tag says what a field is. Its meaning never changes, and its number is never used again.
type tag uint64

// The lowest bit of a tag says what a release does that does not know it.
const (
	ignorable = 0 // the release skips the field, and loses it if it writes the table again
	required  = 1 // the release returns ErrVersion
)

// The value of each of these is a list of columns, each as its position and a text.
const (
	tagTypeDetails tag = 1<<1 | required  // see sqltype.Kind.Details
	tagTypeNames   tag = 2<<1 | ignorable // see sqltype.Declaration.Name
)

// tagBinary has no value, and is only for manifests: see Manifest.HasBinary.
const tagBinary tag = 3<<1 | required

// tagPatches has no value, and is only for records: the table has Chunk.Patches.
const tagPatches tag = 4<<1 | required

// tagRoles marks an edit of the roles, which a node must enforce, and not show. It has no value.
const tagRoles tag = 9<<1 | required

// isKnown reports whether t is a field of a table.
func (t tag) isKnown() bool {
	own := []tag{
		tagTypeDetails, tagTypeNames, tagBinary, tagPatches, tagVersions, tagObjects, tagRoles,
		tagBases, tagSortedBy, tagLoaded, tagUsers,
	}
	return slices.Contains(own, t) || schemaFieldOf(t) != nil
}

type field struct {
	tag   tag
	value []byte
}

func appendFields(b []byte, fields []field) []byte {
	return appendList(b, fields, func(b []byte, f field) []byte {
		return append(appendCount(binary.AppendUvarint(b, uint64(f.tag)), len(f.value)), f.value...)
	})
}

// readFields reads what appendFields wrote, and returns the known fields. They point into r.B.
func readFields(r *codec.Reader, isKnown func(tag) bool) (known []field) {
	for n := r.Count(len(r.B)); n > 0 && r.Err == nil; n-- {
		f := field{tag(r.Uvarint()), r.Bytes()}
		if isKnown(f.tag) {
			known = append(known, f)
		} else if f.tag&required != 0 {
			r.Fail(fmt.Errorf("%w: it needs field %d, which this program does not know", ErrVersion, f.tag>>1))
		}
	}
	return known
}

// readValue calls read for the value of f, and makes r fail unless that reads all of it.
func (f field) readValue(r *codec.Reader, read func(value *codec.Reader)) {
	value := codec.Reader{B: f.value}
	read(&value)
	if err := value.End(); err != nil {
		r.Failf("field %d: %w", f.tag>>1, err)
	}
}

// undecodable returns the error of a decoder as ErrCorrupt, unless it is ErrVersion.
func undecodable(err error) error {
	if errors.Is(err, ErrVersion) {
		return err
	}
	return fmt.Errorf("%w: %w", ErrCorrupt, err)
}

func (m *Manifest) taggedFields() []field {
	fields := typeFields(m.Declared[:min(len(m.Declared), len(m.Fields))])
	if m.SortedBy != nil {
		fields = append(fields, field{tagSortedBy, appendList(nil, m.SortedBy, appendCount)})
	}
	if m.HasBinary {
		fields = append(fields, field{tag: tagBinary})
	}
	if m.Bases != nil {
		fields = append(fields, field{tagBases, m.Bases.encode()})
	}
	return append(fields, fieldsOfSchema(m.Schema)...)
}

// fields reads the fields at the end of a manifest.
func (r *manifestReader) fields(m *Manifest) {
	for _, f := range readFields(&r.Reader, tag.isKnown) {
		f.readValue(&r.Reader, func(value *codec.Reader) {
			if f.tag == tagBinary {
				m.HasBinary = true
			} else if f.tag == tagSortedBy {
				m.SortedBy = readSortedBy(value, len(m.Fields))
			} else if f.tag == tagBases {
				m.Bases = readBases(value)
			} else if part := schemaFieldOf(f.tag); part != nil {
				part.read(value, m.Schema)
			} else {
				readTypeField(value, f.tag, len(m.Fields), m.declarationAt)
			}
		})
	}
}

func (e Edit) hasRoles() bool { return e.New != nil && names.Role.Has(e.New.Name) }

// taggedFields returns the fields for what differs from a state of the table, which may be nil.
func (e Edit) taggedFields(old *TableState) (fields []field) {
	if e.HasPatches() {
		fields = append(fields, field{tag: tagPatches})
	}
	if e.hasRoles() {
		fields = append(fields, field{tag: tagRoles})
	}
	if e.New != nil && e.New.History != nil {
		fields = append(fields, field{tagVersions, encodeVersions(HistoryOf(old), e.New.History)})
		fields = append(fields, userFields(HistoryOf(old), e.New.History)...)
		if e.New.History.runs {
			fields = append(fields, field{tag: tagRuns})
		}
		fields = append(fields, objectFields(HistoryOf(old), e.New.History)...)
	}
	if e.New != nil {
		fields = append(fields, loadedFields(LoadedOf(old), e.New.Loaded)...)
		fields = append(fields, e.Effect.fields()...)
	}
	hasSchema := e.New != nil && e.New.Schema != nil
	if !hasSchema || old != nil && old.Schema == e.New.Schema {
		return fields
	}
	return slices.Concat(fields, typeFields(declarationsOf(e.New.Schema)), fieldsOfSchema(e.New.Schema))
}

// appendRecordFields begins a tagged record: with a zero, which alone is a record without edits,
// and the fields. Each value begins with the position of its edit. So a node can tell without a
// State whether it understands the record. The fields in ofLog belong to no edit. Without any
// fields, it appends nothing.
func appendRecordFields(b []byte, s *State, edits []Edit, ofLog ...field) []byte {
	all := slices.Clone(ofLog)
	for i, e := range edits {
		for _, f := range e.taggedFields(s.Tables.Get(e.ID)) {
			all = append(all, field{f.tag, append(appendCount(nil, i), f.value...)})
		}
	}
	if len(all) == 0 {
		return b
	}
	return appendFields(append(b, 0), all)
}

func isTaggedRecord(record []byte) bool { return len(record) > 1 && record[0] == 0 }

// readRecordFields reads what appendRecordFields wrote, if the record begins with that.
func readRecordFields(r *codec.Reader) []field {
	if !isTaggedRecord(r.B) {
		return nil
	}
	r.Byte()
	return readFields(r, func(t tag) bool { return t.isKnown() || t == tagTerms || t == tagRuns || t == tagEffect })
}

// readEditField adds a field to one of the edits that were just read for s.
func readEditField(value *codec.Reader, t tag, s *State, edits []Edit) {
	i := value.Count(len(edits))
	if i == len(edits) || edits[i].New == nil {
		value.Failf("edit %d has no table", i)
		return
	}
	if t == tagPatches || t == tagRoles {
		return
	}
	if t == tagEffect {
		edits[i].Effect = readEffect(value)
		return
	}
	if t == tagLoaded {
		edits[i].New.Loaded = loaded.ReadChanges(value, edits[i].New.Loaded)
		return
	}
	if t == tagObjects {
		edits[i].New.History = readObjects(value, HistoryOf(edits[i].New))
		return
	}
	schema, old := edits[i].New.Schema, s.Tables.Get(edits[i].ID)
	if t == tagVersions {
		edits[i].New.History = readVersions(value, HistoryOf(old))
		return
	}
	if t == tagUsers {
		readUsers(value, HistoryOf(old), edits[i].New.History)
		return
	}
	if t == tagRuns {
		readRuns(value, edits[i].New.History)
		return
	}
	if schema == nil || old != nil && old.Schema == schema { // the schema of s must not change
		value.Failf("edit %d has no schema", i)
		return
	}
	if part := schemaFieldOf(t); part != nil {
		part.read(value, schema)
		return
	}
	declaration := func(col int) *sqltype.Declaration { return &schema.Columns[col].Declared }
	readTypeField(value, t, len(schema.Columns), declaration)
}

// record returns that of the proposal in e, or nil.
func (e LogEntry) record() []byte {
	if e.IsConfig || len(e.Data) == 0 {
		return nil
	}
	p, _ := decodeProposal(e.Data) // all nodes reject a garbled one alike
	return p.Record
}

// checkFields returns ErrVersion if e has a required field that is unknown. The node must then stop
// following the log: if it only rejected the proposal, its state would differ from that of others.
func (e LogEntry) checkFields() error {
	r := codec.Reader{B: e.record()}
	readRecordFields(&r)
	if errors.Is(r.Err, ErrVersion) {
		return fmt.Errorf("entry %d of the log: %w", e.Index, r.Err)
	}
	return nil
}
