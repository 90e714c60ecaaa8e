package parquet

import (
	"fmt"
	"iter"
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// SchemaFields are the columns of File.SchemaRows, under the names that DuckDB has for them.
var SchemaFields = []column.Field{
	{Name: "name", Type: column.String}, {Name: "type", Type: column.String},
	{Name: "type_length", Type: column.String}, {Name: "repetition_type", Type: column.String},
	{Name: "num_children", Type: column.Int}, {Name: "converted_type", Type: column.String},
	{Name: "scale", Type: column.Int}, {Name: "precision", Type: column.Int}, {Name: "field_id", Type: column.Int},
	{Name: "logical_type", Type: column.String}, {Name: "duckdb_type", Type: column.String},
	{Name: "column_id", Type: column.Int},
}

// These are the names that the format has for its numbers.
var (
	repetitionNames = []string{"REQUIRED", "OPTIONAL", "REPEATED"}
	convertedNames  = []string{"UTF8", "MAP", "MAP_KEY_VALUE", "LIST", "ENUM", "DECIMAL", "DATE", "TIME_MILLIS",
		"TIME_MICROS", "TIMESTAMP_MILLIS", "TIMESTAMP_MICROS", "UINT_8", "UINT_16", "UINT_32", "UINT_64",
		"INT_8", "INT_16", "INT_32", "INT_64", "JSON", "BSON", "INTERVAL"}
	annotationNames = []string{"", "String", "Map", "List", "Enum", "Decimal", "Date", "Time", "Timestamp", "Interval",
		"Int", "Null", "Json", "Bson", "UUID", "Float16", "Variant", "Geometry", "Geography"}
	timeUnitNames = []string{"", "MILLIS", "MICROS", "NANOS"}
)

// SchemaRows yields a row of SchemaFields for each element of the schema, from its root on. The
// caller may keep the rows.
func (f *File) SchemaRows() iter.Seq[[]column.Value] {
	return func(yield func([]column.Value) bool) {
		id, more := 0, yield(f.root.describe("", 0))
		var visit func(n *node, t sqltype.Type)
		visit = func(n *node, t sqltype.Type) {
			id++
			more = more && yield(n.describe(t.NameIn(sqltype.OfDuckDB), id))
			items := n.plain().items
			for _, child := range n.children {
				if child == items {
					visit(child, t)
				} else {
					p := child.part()
					visit(child, p.withWidths(p.shape(sqltype.MaxDepth)))
				}
			}
		}
		kinds := f.Kinds()
		for col, field := range f.fields {
			visit(f.columns[col], f.WithWidths(sqltype.NewType(field.Type, kinds.At(col)), col))
		}
	}
}

// describe returns the row of SchemaFields for e.
func (e *element) describe(typeName string, id int) []column.Value {
	textIf := func(s string, known bool) column.Value {
		if !known {
			return column.Null(column.String)
		}
		return column.StringValue(s)
	}
	return []column.Value{
		column.StringValue(e.name), textIf(nameAmong(physicalNames, int(e.kind)), !e.group),
		textIf(strconv.Itoa(e.length), e.length > 0), column.StringValue(nameAmong(repetitionNames, e.repetition)),
		intIf(e.children, e.group), textIf(nameAmong(convertedNames, e.statedConverted), e.statedConverted >= 0),
		intIf(e.scale, e.logical == decimal), intIf(e.precision, e.logical == decimal), intIf(e.id, e.hasID),
		textIf(e.annotationText(), e.statedLogical != noLogical), textIf(typeName, typeName != ""),
		column.IntValue(int64(id)),
	}
}

// annotationText returns the LogicalType of e with its parameters.
func (e *element) annotationText() string {
	params, unit := "", nameAmong(timeUnitNames, e.unit/3)
	switch e.statedLogical {
	case decimal:
		params = fmt.Sprintf("scale=%d, precision=%d", e.scale, e.precision)
	case integer:
		params = fmt.Sprintf("bitWidth=%d, isSigned=%t", e.bits, !e.unsigned)
	case timestamp:
		params = fmt.Sprintf("isAdjustedToUTC=%t, unit=%s", e.inUTC, unit)
	case timeOfDay:
		params = "unit=" + unit
	}
	return nameAmong(annotationNames, int(e.statedLogical)) + "Type(" + params + ")"
}
