package remote

import (
	"context"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/flight"
	"github.com/apache/arrow-go/v18/arrow/flight/flightsql"
	"github.com/apache/arrow-go/v18/arrow/flight/flightsql/schema_ref"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"google.golang.org/grpc/metadata"

	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/tables/names"
)

// GetFlightInfoTables tells the client how to fetch the list of tables.
func (f *flightSQL) GetFlightInfoTables(_ context.Context, r flightsql.GetTables, d *flight.FlightDescriptor) (*flight.FlightInfo, error) {
	return info(d, d.Cmd, tablesSchema(r)), nil
}

func tablesSchema(r flightsql.GetTables) *arrow.Schema {
	if r.GetIncludeSchema() {
		return schema_ref.TablesWithIncludedSchema
	}
	return schema_ref.Tables
}

// DoGetTables returns the tables. They have no catalog, and those of public no schema.
func (f *flightSQL) DoGetTables(ctx context.Context, r flightsql.GetTables) (*arrow.Schema, <-chan flight.StreamChunk, error) {
	if err := f.WaitReady(ctx); err != nil {
		return nil, nil, err
	}
	b := array.NewRecordBuilder(memory.DefaultAllocator, tablesSchema(r))
	defer b.Release()
	var records []arrow.RecordBatch
	bytes := 0
	for _, t := range f.conn(ctx).Tables(ctx) {
		kind := tableType
		if t.View != "" {
			kind = viewType
		}
		schema, own := names.Split(t.Name)
		if !wanted(r, schema, own, kind) {
			continue
		}
		b.Field(0).AppendNull()
		if schema == "" {
			b.Field(1).AppendNull()
		} else {
			b.Field(1).(*array.StringBuilder).Append(schema)
		}
		b.Field(2).(*array.StringBuilder).Append(own)
		b.Field(3).(*array.StringBuilder).Append(kind)
		if r.GetIncludeSchema() {
			schema := flight.SerializeSchema(format.ArrowSchema(t.Columns), memory.DefaultAllocator)
			b.Field(4).(*array.BinaryBuilder).Append(schema)
			bytes += len(schema)
		}
		if bytes += len(t.Name); bytes >= recordBytes {
			records, bytes = append(records, b.NewRecordBatch()), 0
		}
	}
	return ready(append(records, b.NewRecordBatch())...)
}

// wanted reports whether the client wants to see a table of that schema, name and type.
func wanted(r flightsql.GetTables, schema, name, kind string) bool {
	if schemas := r.GetDBSchemaFilterPattern(); schema == "" && !unnamed(r.GetCatalog(), schemas) {
		return false
	} else if schema != "" && (!unnamed(r.GetCatalog(), nil) || schemas != nil && (*schemas == "" || !match.Name(*schemas, schema))) {
		return false
	}
	if kinds := r.GetTableTypes(); len(kinds) > 0 && !slices.Contains(kinds, kind) {
		return false
	}
	pattern := r.GetTableNameFilterPattern()
	return pattern == nil || match.Name(*pattern, name)
}

// ready returns complete records as a result. There must be at least one.
func ready(records ...arrow.RecordBatch) (*arrow.Schema, <-chan flight.StreamChunk, error) {
	ch := make(chan flight.StreamChunk, len(records))
	for _, r := range records {
		ch <- flight.StreamChunk{Data: r}
	}
	close(ch)
	return records[0].Schema(), ch, nil
}

// sqlInfos is a request for SqlInfo values.
type sqlInfos []uint32

// GetInfo returns their ids.
func (s sqlInfos) GetInfo() []uint32 { return s }

// DoGetSqlInfo returns the SqlInfo values that the client asks for, or all if it names
// none.
func (f *flightSQL) DoGetSqlInfo(ctx context.Context, q flightsql.GetSqlInfo) (*arrow.Schema, <-chan flight.StreamChunk, error) {
	var known sqlInfos
	for id := range f.infos {
		if slices.Contains(q.GetInfo(), id) {
			known = append(known, id)
		}
	}
	if len(known) == 0 && len(q.GetInfo()) > 0 {
		return noRows(schema_ref.SqlInfo)
	}
	if !slices.Contains(metadata.ValueFromIncomingContext(ctx, announceHeader), "true") {
		return f.autocommit.DoGetSqlInfo(ctx, known)
	}
	return f.BaseServer.DoGetSqlInfo(ctx, known)
}

// GetFlightInfoCatalogs tells the client how to fetch the list of catalogs.
func (f *flightSQL) GetFlightInfoCatalogs(_ context.Context, d *flight.FlightDescriptor) (*flight.FlightInfo, error) {
	return info(d, d.Cmd, schema_ref.Catalogs), nil
}

// DoGetCatalogs returns an empty list of catalogs.
func (f *flightSQL) DoGetCatalogs(context.Context) (*arrow.Schema, <-chan flight.StreamChunk, error) {
	return noRows(schema_ref.Catalogs)
}

// GetFlightInfoSchemas tells the client how to fetch the list of schemas.
func (f *flightSQL) GetFlightInfoSchemas(_ context.Context, _ flightsql.GetDBSchemas, d *flight.FlightDescriptor) (*flight.FlightInfo, error) {
	return info(d, d.Cmd, schema_ref.DBSchemas), nil
}

// DoGetDBSchemas returns one schema without a name, because some clients look for tables only in
// schemas.
func (f *flightSQL) DoGetDBSchemas(_ context.Context, r flightsql.GetDBSchemas) (*arrow.Schema, <-chan flight.StreamChunk, error) {
	b := array.NewRecordBuilder(memory.DefaultAllocator, schema_ref.DBSchemas)
	defer b.Release()
	if unnamed(r.GetCatalog(), r.GetDBSchemaFilterPattern()) {
		b.Field(0).AppendNull()
		b.Field(1).(*array.StringBuilder).Append("")
	}
	return ready(b.NewRecordBatch())
}

// unnamed reports whether a catalog and a schema pattern, nil for any, match the unnamed ones that
// hold all tables.
func unnamed(catalog, schema *string) bool {
	return (catalog == nil || *catalog == "") && (schema == nil || match.Name(*schema, ""))
}

func emptyColumns(s *arrow.Schema) (cols []arrow.Array) {
	for _, f := range s.Fields() {
		cols = append(cols, array.MakeArrayOfNull(memory.DefaultAllocator, f.Type, 0))
	}
	return cols
}

// GetFlightInfoTableTypes tells the client how to fetch the list of table types.
func (f *flightSQL) GetFlightInfoTableTypes(_ context.Context, d *flight.FlightDescriptor) (*flight.FlightInfo, error) {
	return info(d, d.Cmd, schema_ref.TableTypes), nil
}

// Types of tables.
const (
	tableType = "TABLE"
	viewType  = "VIEW"
)

// DoGetTableTypes returns the types of tables.
func (f *flightSQL) DoGetTableTypes(context.Context) (*arrow.Schema, <-chan flight.StreamChunk, error) {
	b := array.NewRecordBuilder(memory.DefaultAllocator, schema_ref.TableTypes)
	defer b.Release()
	b.Field(0).(*array.StringBuilder).AppendValues([]string{tableType, viewType}, nil)
	return ready(b.NewRecordBatch())
}
