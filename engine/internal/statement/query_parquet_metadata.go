package statement

import (
	"context"
	"fmt"
	"iter"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// ParquetMetadata implements sql.Catalogue.
func (pl *planner) ParquetMetadata(
	ctx context.Context, reader access.Reader, patterns []string, schema bool,
) (*plan.Values, error) {
	fields, rows := parquet.MetadataFields, (*parquet.File).Metadata
	if schema {
		fields, rows = parquet.SchemaFields, (*parquet.File).SchemaRows
	}
	v := &plan.Values{}
	v.Add("file_name", sqltype.Type{Storage: column.String})
	for _, f := range fields {
		v.Add(f.Name, sqltype.Type{Storage: f.Type})
	}
	pl.uncacheable = true
	for _, pattern := range patterns {
		ctx, address, err := pl.locate(ctx, sql.FileRef{Path: pattern, Reader: reader})
		if err != nil {
			return nil, err
		}
		found, err := objstore.Find(ctx, address)
		if err != nil {
			return nil, err
		}
		paths := sor.Files(found)
		if len(paths) == 0 {
			return nil, fmt.Errorf("no file matches %s", address)
		}
		for _, path := range paths {
			if err := pl.tables.texts.addMetadata(ctx, v, path, rows); err != nil {
				return nil, err
			}
		}
	}
	return v, nil
}

// addMetadata adds the rows for one file to v.
func (s *textFiles) addMetadata(
	ctx context.Context, v *plan.Values, path string, rows func(*parquet.File) iter.Seq[[]column.Value],
) error {
	in, err := sor.Open(path)
	if err != nil {
		return err
	}
	defer in.Close()
	from, err := in.Content(ctx, "")
	if err != nil {
		return err
	}
	f, err := parquet.Open(from, from.Size())
	if err != nil {
		return fmt.Errorf("%s: %w", in.Name(), err)
	}
	name := column.StringValue(objstore.Name(path))
	for row := range rows(f) {
		row, size := slices.Insert(row, 0, name), int64(0)
		for _, x := range row {
			size += metadataValueSize + int64(len(x.Str))
		}
		if err := s.memory.Grow(size, "PARQUET_METADATA"); err != nil {
			return err
		}
		s.reserved += size
		v.Rows = append(v.Rows, row)
	}
	return ctx.Err()
}

// metadataValueSize is about the bytes of a column.Value.
const metadataValueSize = 48
