package pgtype

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// OID is the number of a type.
type OID uint32

// The types that code refers to. Type.Array has those of their arrays.
const (
	Bool, Bytea, Char, Name     OID = 16, 17, 18, 19
	Int8, Int2, Int4, Text, Oid OID = 20, 21, 23, 25, 26
	JSON, JSONB, UUID           OID = 114, 3802, 2950
	Float4, Float8, Numeric     OID = 700, 701, 1700
	Unknown, Bpchar, Varchar    OID = 705, 1042, 1043
	Date, Time, Interval        OID = 1082, 1083, 1186
	Timestamp, Timestamptz      OID = 1114, 1184
	Regproc, Regclass, Regtype  OID = 24, 2205, 2206
	Regnamespace, Regrole, Void OID = 4089, 4096, 2278
)

// Type is a row of pg_type.
type Type struct {
	OID           OID
	Array, Elem   OID    // the type of its arrays, and that of its elements; 0 if there is none
	Name, SQLName string // such as int8 and bigint
	Len           int16  // the size in bytes; negative if it varies
	Category      byte   // A for arrays, P and X for pseudo-types
	Align         byte
	// Functions begins the names of typinput, typoutput, typreceive and typsend, which end in in,
	// out, recv and send.
	Functions string
}

var all = func() []Type {
	types := []Type{
		{Bool, 1000, 0, "bool", "boolean", 1, 'B', 'c', "bool"},
		{Bytea, 1001, 0, "bytea", "bytea", -1, 'U', 'i', "bytea"},
		{Char, 1002, 0, "char", `"char"`, 1, 'Z', 'c', "char"},
		{Name, 1003, 0, "name", "name", 64, 'S', 'c', "name"},
		{Int8, 1016, 0, "int8", "bigint", 8, 'N', 'd', "int8"},
		{Int2, 1005, 0, "int2", "smallint", 2, 'N', 's', "int2"},
		{Int4, 1007, 0, "int4", "integer", 4, 'N', 'i', "int4"},
		{Regproc, 1008, 0, "regproc", "regproc", 4, 'N', 'i', "regproc"},
		{Text, 1009, 0, "text", "text", -1, 'S', 'i', "text"},
		{Oid, 1028, 0, "oid", "oid", 4, 'N', 'i', "oid"},
		{JSON, 199, 0, "json", "json", -1, 'U', 'i', "json_"},
		{Float4, 1021, 0, "float4", "real", 4, 'N', 'i', "float4"},
		{Float8, 1022, 0, "float8", "double precision", 8, 'N', 'd', "float8"},
		{Unknown, 0, 0, "unknown", "unknown", -2, 'X', 'c', "unknown"},
		{Bpchar, 1014, 0, "bpchar", "character", -1, 'S', 'i', "bpchar"},
		{Varchar, 1015, 0, "varchar", "character varying", -1, 'S', 'i', "varchar"},
		{Date, 1182, 0, "date", "date", 4, 'D', 'i', "date_"},
		{Time, 1183, 0, "time", "time without time zone", 8, 'D', 'd', "time_"},
		{Timestamp, 1115, 0, "timestamp", "timestamp without time zone", 8, 'D', 'd', "timestamp_"},
		{Timestamptz, 1185, 0, "timestamptz", "timestamp with time zone", 8, 'D', 'd', "timestamptz_"},
		{Interval, 1187, 0, "interval", "interval", 16, 'T', 'd', "interval_"},
		{Numeric, 1231, 0, "numeric", "numeric", -1, 'N', 'i', "numeric_"},
		{Regclass, 2210, 0, "regclass", "regclass", 4, 'N', 'i', "regclass"},
		{Regtype, 2211, 0, "regtype", "regtype", 4, 'N', 'i', "regtype"},
		{Void, 0, 0, "void", "void", 4, 'P', 'i', "void_"},
		{2279, 0, 0, "trigger", "trigger", 4, 'P', 'i', "trigger_"},
		{2281, 0, 0, "internal", "internal", 8, 'P', 'd', "internal_"},
		{UUID, 2951, 0, "uuid", "uuid", 16, 'U', 'c', "uuid_"},
		{JSONB, 3807, 0, "jsonb", "jsonb", -1, 'U', 'i', "jsonb_"},
		{Regnamespace, 4090, 0, "regnamespace", "regnamespace", 4, 'N', 'i', "regnamespace"},
		{Regrole, 4097, 0, "regrole", "regrole", 4, 'N', 'i', "regrole"},
	}
	for _, t := range types {
		if t.Align != 'd' {
			t.Align = 'i'
		}
		if t.Array != 0 {
			types = append(types, Type{t.Array, 0, t.OID, "_" + t.Name, t.SQLName + "[]", -1, 'A', t.Align, "array_"})
		}
	}
	return types
}()

// All returns the types, with arrays after their elements. The caller must not change them.
func All() []Type { return all }

// ByOID returns the type with an OID.
func ByOID(oid OID) (Type, bool) {
	for i := range all {
		if all[i].OID == oid {
			return all[i], true
		}
	}
	return Type{}, false
}

// ByName returns the type with a Name or SQLName.
func ByName(name string) (Type, bool) {
	if i := slices.IndexFunc(all, func(t Type) bool { return t.Name == name || t.SQLName == name }); i >= 0 {
		return all[i], true
	}
	return Type{}, false
}

// Of returns the type that clients see for a column. modifier has the precision and the scale of a
// numeric, and is -1 for other types.
func Of(t sqltype.Type) (oid OID, modifier int32) {
	switch {
	case t.Sub != sqltype.NoSubtype && !t.Unclear():
		return ofSubtype[t.Sub], -1
	case t.AnyScale:
		return Numeric, -1
	case t.Storage == column.Float && t.Of == column.Decimal, t.Of == column.LongDigits && t.Precision > 0 && t.Precision <= decimal.MaxDigits:
		return Numeric, int32(max(t.Precision, t.Scale, 1))<<16 + int32(t.Scale) + 4
	case t.Storage != column.String:
		return [...]OID{column.Bool: Bool, column.Int: Int8, column.Float: Float8}[t.Storage], -1
	case t.IsUnknown():
		return Text, -1
	case t.IsList() && (!t.Elem().IsNested() || t.Elem().IsUnknown()):
		oid, modifier = Of(t.Elem())
		elem, _ := ByOID(oid)
		return elem.Array, modifier
	}
	if oid, ok := ofKind[t.Shown()]; ok {
		return oid, -1
	}
	return Text, -1
}

// Declared is Of with regard to the domain of t, or of its elements. If that makes no difference,
// ok is false.
func Declared(t sqltype.Type) (oid OID, modifier int32, ok bool) {
	oid, modifier = Of(t)
	if t.IsList() && oid != JSON {
		of, modifier, ok := Declared(t.Elem())
		typ, _ := ByOID(of)
		return typ.Array, modifier, ok
	}
	if t.Domain == sqltype.TinyInt {
		return Int2, modifier, true
	}
	if t.Domain == sqltype.NoDomain || t.Definition().Exact {
		return oid, modifier, false
	}
	declared, ok := ByName(t.Definition().Postgres)
	if !ok {
		return oid, modifier, false
	}
	if t.Length > 0 && t.Length < 1<<30 {
		modifier = int32(t.Length) + 4
	}
	return declared.OID, modifier, true
}

var ofKind = map[column.TextKind]OID{column.Date: Date, column.Timestamp: Timestamp, column.Time: Time, column.Interval: Interval, column.Nested: JSON}

// Engine returns the type that a Decoder gives to the values of a type. An array is a list. If ok
// is false the type is not known, and its text is taken as a STRING.
func Engine(oid OID) (_ sqltype.Type, ok bool) {
	t, ok := ByOID(oid)
	switch {
	case t.Elem != 0:
		elem, _ := Engine(t.Elem)
		return sqltype.ListOf(elem), true
	case oid == Bool:
		return sqltype.Type{Storage: column.Bool}, true
	case oid == Int2 || oid == Int4 || oid == Int8 || oid == Oid:
		return sqltype.Type{Storage: column.Int}, true
	case oid == Numeric:
		return sqltype.Numeric, true
	case oid == Float4 || oid == Float8:
		return sqltype.Type{Storage: column.Float}, true
	case strings.HasPrefix(t.Name, "json"):
		return sqltype.AnyJSON, true
	}
	return kinds[oid].Type(), ok
}

var kinds = map[OID]sqltype.Kind{
	Date: sqltype.Date, Timestamp: sqltype.Timestamp, Time: sqltype.TimeOfDay, Interval: sqltype.Interval,
	Timestamptz: sqltype.WithZone.Type().Kind, Bytea: sqltype.Blob.Type().Kind, UUID: sqltype.UUID.Type().Kind,
}
