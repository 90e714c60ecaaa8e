package storage

import (
	"slices"

	"github.com/eau2db/eau2/internal/codec"
)

// schemaField is a part of a Schema that is stored as a tagged field, in manifests and records.
type schemaField struct {
	tag tag
	// logged means that the table is in the log from the start, and that only a majority can make,
	// drop, rename or replace it.
	logged bool
	isSet  func(s *Schema) bool
	encode func(s *Schema) []byte
	decode func(value *codec.Reader, s *Schema)
}

const tagMaterialized tag = 5<<1 | required

var schemaFields = []schemaField{
	{tag: tagRights, isSet: hasRights, encode: encodeRights, decode: decodeRights},
	{tag: tagIndexMethods, isSet: hasIndexMethods, encode: encodeIndexMethods, decode: decodeIndexMethods},
	{tag: tagFirstIDs, isSet: hasFirstIDs, encode: encodeFirstIDs, decode: decodeFirstIDs},
	{tag: tagSortKey, logged: true, isSet: HasSortKey, encode: encodeSortKey, decode: decodeSortKey},
	{
		tag: tagHistory, logged: true,
		isSet:  func(s *Schema) bool { return s.History != "" },
		encode: func(s *Schema) []byte { return codec.AppendText(nil, s.History) },
		decode: func(value *codec.Reader, s *Schema) { s.History = value.Text() },
	},
	{
		tag: tagMaterialized, logged: true,
		isSet: func(s *Schema) bool { return s.Materialized.Query != "" },
		encode: func(s *Schema) []byte {
			return codec.AppendFlag(codec.AppendText(nil, s.Materialized.Query), s.Materialized.Unpopulated)
		},
		decode: func(value *codec.Reader, s *Schema) {
			s.Materialized = Materialized{Query: value.Text(), Unpopulated: value.Flag()}
		},
	},
}

// schemaFieldOf returns the field with a tag, or nil.
func schemaFieldOf(t tag) *schemaField {
	if i := slices.IndexFunc(schemaFields, func(f schemaField) bool { return f.tag == t }); i >= 0 {
		return &schemaFields[i]
	}
	return nil
}

// NeedsFields reports whether s, which may be nil, cannot be stored without tagged fields.
func NeedsFields(s *Schema) bool {
	return s != nil && slices.ContainsFunc(schemaFields, func(f schemaField) bool { return f.isSet(s) })
}

// NeedsLog reports whether s, which may be nil, has a field that ties its table to the log.
func NeedsLog(s *Schema) bool {
	return s != nil && slices.ContainsFunc(schemaFields, func(f schemaField) bool { return f.logged && f.isSet(s) })
}

// fieldsOfSchema returns the fields that are set in s, which may be nil.
func fieldsOfSchema(s *Schema) (fields []field) {
	for _, f := range schemaFields {
		if s != nil && f.isSet(s) {
			fields = append(fields, field{f.tag, f.encode(s)})
		}
	}
	return fields
}

// read adds the value of f to s, which is nil in a damaged manifest.
func (f *schemaField) read(value *codec.Reader, s *Schema) {
	if s == nil {
		value.Failf("there is no schema")
		return
	}
	f.decode(value, s)
	if !f.isSet(s) {
		value.Failf("it is empty")
	}
}
