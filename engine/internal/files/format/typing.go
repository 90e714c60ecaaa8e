package format

import (
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/ipc"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// Typing says which logical types other programs get as types of their own.
type Typing uint8

// The levels of Typing.
const (
	Untyped    Typing = iota // strings and doubles
	TypedTimes               // the option times: only dates and timestamps
	Typed                    // the option typed: also times of day, intervals, decimals and nested values
)

// TypingOf returns the Typing for the options times and typed.
func TypingOf(times, typed bool) Typing {
	switch {
	case typed:
		return Typed
	case times:
		return TypedTimes
	}
	return Untyped
}

// Converts reports whether values of a kind get a type of their own.
func (y Typing) Converts(k sqltype.Kind) bool {
	switch k.Shown() {
	case column.Date, column.Timestamp:
		return y >= TypedTimes
	case column.Time, column.Interval:
		return y == Typed
	case column.Decimal, column.LongDigits:
		return y == Typed && isDecimal128(k)
	}
	return y == Typed && (k.IsList() || k.IsMap() || len(k.Members()) > 0)
}

// Converter turns strings and doubles into the types that Arrow and Parquet have for their logical
// types. The zero value leaves all values as they are.
type Converter struct {
	Typing
	Style
	Kinds sqltype.Kinds `json:"-"` // one for each column
	// Nanos says for the first columns whether they are timestamps that get nanoseconds in place of
	// microseconds.
	Nanos []bool
	// LocalTimes says that only a TIMESTAMPTZ is in UTC. In files that is always so.
	LocalTimes bool
	// Warn gets a message for the first value of a column that is lost. It may get the same again.
	Warn func(text string) `json:"-"`

	file    bool // the rows go into a file
	parquet bool // intervals are limited to what Parquet can store
	warned  map[[2]string]bool
	kept    *[]warning // collects warnings in place of Warn: see Fork
	forks   []*[]warning
}

// warning says what has happened to some values of a column.
type warning struct{ name, what, message string }

// Fork returns a Converter like c for another goroutine. Its warnings wait for Join.
func (c *Converter) Fork() *Converter {
	fork := *c
	fork.warned, fork.kept, fork.forks = nil, new([]warning), nil
	c.forks = append(c.forks, fork.kept)
	return &fork
}

// Join gives the warnings of the forks, in the order of these. Nobody may use them any more.
func (c *Converter) Join() {
	for _, kept := range c.forks {
		for _, w := range *kept {
			c.warnOnce(w.name, w.what, func() string { return w.message })
		}
	}
	c.forks = nil
}

// Lose warns once of what happens to some values of a column. text is one of them.
func (c *Converter) Lose(name, what, text string) {
	c.warnOnce(name, what, func() string { return what + ", as in " + times.Quote(text) })
}

// warnOnce warns of a column, unless it has done so for the same cause.
func (c *Converter) warnOnce(name, what string, message func() string) {
	if c.warned[[2]string{name, what}] || c.Warn == nil {
		return
	}
	if c.warned == nil {
		c.warned = map[[2]string]bool{}
	}
	c.warned[[2]string{name, what}] = true
	if c.kept != nil {
		*c.kept = append(*c.kept, warning{name, what, message()})
	} else {
		c.Warn("column " + name + ": " + message())
	}
}

// maxDigits is the precision of Arrow's decimal128.
const maxDigits = 38

// arrowType returns the type that values of t get.
func (c *Converter) arrowType(t sqltype.Type) arrow.DataType {
	switch {
	case !c.Converts(t.Kind):
		return ArrowType(t.Storage)
	case subtypesInArrow[t.Sub] != nil:
		return subtypesInArrow[t.Sub]
	case t.IsHuge():
		return c.arrowType(hugeDecimal)
	case t.Of == column.Date:
		return arrow.FixedWidthTypes.Date32
	case t.Of == column.Timestamp && c.lacksZone(t.Kind):
		return &arrow.TimestampType{Unit: arrow.Microsecond}
	case t.Of == column.Timestamp:
		return arrow.FixedWidthTypes.Timestamp_us
	case t.Of == column.Time:
		return arrow.FixedWidthTypes.Time64us
	case t.Of == column.Interval:
		return arrow.FixedWidthTypes.MonthDayNanoInterval
	case isDecimal128(t.Kind):
		return &arrow.Decimal128Type{Precision: int32(min(max(t.Precision, 1), maxDigits)), Scale: int32(min(t.Scale, maxDigits))}
	case t.IsList():
		return arrow.ListOf(c.arrowType(t.Elem()))
	case t.IsMap():
		return arrow.MapOf(c.arrowType(t.KeyType()), c.arrowType(t.Elem()))
	}
	var fields []arrow.Field
	for _, m := range t.Members() {
		fields = append(fields, arrow.Field{Name: m.Name, Type: c.arrowType(m.Type), Nullable: true})
	}
	return arrow.StructOf(fields...)
}

// lacksZone reports whether timestamps of the kind k go out without a zone, and not in UTC.
func (c *Converter) lacksZone(k sqltype.Kind) bool {
	isLocal := k.Local || c.file || c.LocalTimes
	return isLocal && !k.IsInstant() && c.Typing == Typed
}

// columnType returns the type that a column gets.
func (c *Converter) columnType(col int, storage column.Type) arrow.DataType {
	typ := c.arrowType(sqltype.NewType(storage, c.Kinds.At(col)))
	if t, ok := typ.(*arrow.TimestampType); ok && col < len(c.Nanos) && c.Nanos[col] {
		return &arrow.TimestampType{Unit: arrow.Nanosecond, TimeZone: t.TimeZone}
	}
	return typ
}

// Schema returns the schema of what Record makes of records with the schema plain.
func (c *Converter) Schema(plain *arrow.Schema) *arrow.Schema {
	if !slices.ContainsFunc(c.Kinds, c.Converts) {
		return plain
	}
	fields := plain.Fields()
	for i := range fields {
		if k := c.Kinds.At(i); c.Converts(k) {
			fields[i].Type = c.columnType(i, k.Type().Storage)
		}
	}
	return arrow.NewSchema(fields, nil)
}

// Record returns r with its columns converted. It takes ownership of r. digits is nil, or has the
// vector.Vec.Digits of each column.
func (c *Converter) Record(r arrow.RecordBatch, digits [][]string) arrow.RecordBatch {
	if !slices.ContainsFunc(c.Kinds, c.Converts) {
		return r
	}
	defer r.Release()
	columns, schema := slices.Clone(r.Columns()), c.Schema(r.Schema())
	for i, plain := range columns {
		if c.Converts(c.Kinds.At(i)) {
			v := VectorOf(plain, 0, plain.Len())
			if digits != nil {
				v.Digits = digits[i]
			}
			columns[i] = c.array(i, schema.Field(i), v)
			defer columns[i].Release()
		}
	}
	return array.NewRecordBatch(schema, columns, r.NumRows())
}

// array returns the values of a column as an array for a field of Schema.
func (c *Converter) array(col int, f arrow.Field, v *vector.Vec) arrow.Array {
	k := c.Kinds.At(col)
	if !c.Converts(k) {
		return array.MakeFromData(arrowData(ArrowType(v.Type), parquet.Plain(v)))
	}
	return array.MakeFromData(arrowData(f.Type, c.convert(f.Name, k.Type(), f.Type, v)))
}

// The keys of a column's logical type, its details and its domains in the metadata of an Arrow
// field.
const typeKey, detailsKey, declaredKey = "eau2.type", "eau2.details", "eau2.declared"

// written returns the logical type and the details that the metadata of a file has for a column.
// Each may be "".
func (c *Converter) written(col int) (encoded, details string) {
	k := c.Kinds.At(col)
	if c.Converts(k) {
		k.Order = 0
	}
	if k.Coarse().IsPlain() {
		return "", k.Details()
	}
	return k.Type().Encode(), k.Details()
}

// metadata returns that of the Arrow field for a column.
func (c *Converter) metadata(col int) arrow.Metadata {
	var keys, values []string
	encoded, details := c.written(col)
	if encoded != "" {
		keys, values = append(keys, typeKey), append(values, encoded)
	}
	if details != "" {
		keys, values = append(keys, detailsKey), append(values, details)
	}
	if name := c.declaredName(col); name != "" {
		keys, values = append(keys, declaredKey), append(values, name)
	}
	if k := c.Kinds.At(col); k.Sub == sqltype.UUID && c.Converts(k) {
		keys, values = append(keys, ipc.ExtensionTypeKeyName, ipc.ExtensionMetadataKeyName), append(values, uuidExtension, "")
	}
	return arrow.NewMetadata(keys, values)
}

// writtenType returns the type that the metadata of f has, or else t, which its schema says.
func writtenType(f arrow.Field, t sqltype.Type) sqltype.Type {
	encoded, _ := f.Metadata.GetValue(typeKey)
	details, _ := f.Metadata.GetValue(detailsKey)
	return t.OrEncoded(encoded).OrEncoded(details)
}

// LeftAsText returns the names of the columns that go out as strings, but would not with Typed.
// The first skip columns are not written.
func (c *Converter) LeftAsText(columns []column.Field, skip int) (names []string) {
	for i, f := range columns {
		if k := c.Kinds.At(i); i >= skip && f.Type == column.String && Typed.Converts(k) && !c.Converts(k) {
			names = append(names, f.Name)
		}
	}
	return names
}

// TextOfArrow returns a value that is not NULL as the text that it has when it is read from a file.
func TextOfArrow(a arrow.Array, i int) string {
	return string(stringAppender(arrow.Field{}, a)(nil, i))
}
