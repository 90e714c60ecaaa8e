package storage

import (
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/schemacodec"
	"github.com/eau2db/eau2/internal/sqltype"
)

func init() {
	schemacodec.Encode = func(s any) []byte { return encodeSchema(s.(*Schema)) }
	schemacodec.Decode = func(b []byte, s any) error { return decodeSchema(b, s.(*Schema)) }
}

// encodeSchema returns a schema and its tagged fields, for the index of a backup.
func encodeSchema(s *Schema) []byte {
	return appendFields(appendSchema(nil, s), append(typeFields(declarationsOf(s)), fieldsOfSchema(s)...))
}

// decodeSchema reads what encodeSchema wrote.
func decodeSchema(b []byte, s *Schema) error {
	r := manifestReader{Reader: codec.Reader{B: b}}
	*s = *r.schema()
	declaration := func(col int) *sqltype.Declaration { return &s.Columns[col].Declared }
	for _, f := range readFields(&r.Reader, tag.isKnown) {
		f.readValue(&r.Reader, func(value *codec.Reader) {
			if part := schemaFieldOf(f.tag); part != nil {
				part.read(value, s)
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
