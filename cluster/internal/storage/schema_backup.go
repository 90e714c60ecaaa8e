package storage

import (
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/tables/loaded"
	"github.com/eau2db/eau2/internal/tables/schemacodec"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

func init() {
	schemacodec.Encode = func(s any, files loaded.Files) []byte { return encodeSchema(s.(*Schema), files) }
	schemacodec.Decode = func(b []byte, s any, files *loaded.Files) error { return decodeSchema(b, s.(*Schema), files) }
}

// encodeSchema returns a schema, its tagged fields and the loaded files, for the index of a backup.
func encodeSchema(s *Schema, files loaded.Files) []byte {
	fields := append(typeFields(declarationsOf(s)), fieldsOfSchema(s)...)
	return appendFields(appendSchema(nil, s), append(fields, loadedFields(loaded.Files{}, files)...))
}

// decodeSchema reads what encodeSchema wrote.
func decodeSchema(b []byte, s *Schema, files *loaded.Files) error {
	r := manifestReader{Reader: codec.Reader{B: b}}
	*s = *r.schema()
	declaration := func(col int) *sqltype.Declaration { return &s.Columns[col].Declared }
	for _, f := range readFields(&r.Reader, tag.isKnown) {
		f.readValue(&r.Reader, func(value *codec.Reader) {
			if part := schemaFieldOf(f.tag); part != nil {
				part.read(value, s)
			} else if f.tag == tagLoaded {
				*files = loaded.ReadChanges(value, *files)
			} else {
				readTypeField(value, f.tag, len(s.Columns), declaration)
			}
		})
	}
	if err := r.End(); err != nil {
		return undecodable(err)
	}
	return nil
}
