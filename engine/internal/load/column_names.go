package load

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/files/fileset"
	"github.com/eau2db/eau2/internal/files/matching"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// NameColumns prepares the load of a file by name: it sets o.Columns to the columns of the file.
// One without names gets the first ones of inOrder, and one without rows may get none. The file
// must be one that can be opened again.
func (l *Loader) NameColumns(ctx context.Context, file *input.Files, o *sor.Options, inOrder []column.Field) error {
	from := file.With(o)
	in, err := from.Open()
	if err != nil {
		return err
	}
	defer in.Close()
	hasReader, err := l.unpack(ctx, in, &from, Options{Options: *o})
	if err != nil {
		return fileset.Wrap("load", from.Name, err)
	}
	if hasReader {
		r, _, err := from.Reader(ctx, in, l.Dir, l.Runner.Memory)
		if err != nil {
			return fileset.Wrap("load", from.Name, err)
		}
		o.Columns = columnsNamed(r.Fields())
		return nil
	}
	inOrder = slices.DeleteFunc(slices.Clone(inOrder), func(f column.Field) bool { return from.Partitions.Has(f.Name) })
	fields, err := l.namedFields(ctx, from, o, inOrder)
	if len(fields) == 0 || err != nil {
		return err
	}
	o.Columns, file.Partitions = columnsNamed(fields), nil
	if from.Partitions == nil {
		return nil
	}
	further := slices.DeleteFunc(columnsNamed(from.Partitions.Fields), func(c sor.Column) bool {
		return slices.ContainsFunc(fields, func(f column.Field) bool { return strings.EqualFold(f.Name, c.Name) })
	})
	o.Columns, o.SQL.Partitions = append(o.Columns, further...), readoptions.Default
	if len(further) > 0 {
		_, file.Partitions = from.Partitions.Among(further)
	}
	return nil
}

// Header returns the names in the header of a file, or those of a Parquet or Arrow file. It returns
// nil if there are none, or if the file cannot be read.
func (l *Loader) Header(ctx context.Context, file input.Files, o sor.Options) (names []string) {
	o.Columns, o.Types, o.FileColumn = nil, nil, ""
	o.SQL.TypeList, o.SQL.Fields.NotNull, o.SQL.Partitions = nil, nil, readoptions.No
	o.SQL.Hooks.Header = func(header, _ []string) error {
		names = header
		return errInferred
	}
	from := file.With(&o)
	in, err := from.Open()
	if err != nil {
		return nil
	}
	defer in.Close()
	if hasReader, _ := l.unpack(ctx, in, &from, Options{Options: o}); !hasReader {
		_, _, _ = l.inferFields(ctx, from, o, 1)
	} else if r, _, err := from.Reader(ctx, in, l.Dir, l.Runner.Memory); err == nil {
		names = sqltype.FieldNames(r.Fields())
	}
	return names
}

// chooseColumns returns the positions of the Columns among the names of a Parquet or Arrow file,
// or all positions if there are no Columns.
func (o *Options) chooseColumns(file []string) (positions []int, warnings []string, _ error) {
	if len(o.Columns) == 0 {
		return plan.Identity(len(file)), nil, nil
	}
	columns := input.ColumnNames(o.Columns)
	positions = matching.Positions(columns, file)
	lacking := slices.Index(positions, -1)
	switch {
	case lacking < 0:
		return positions, nil, nil
	case o.subset == nil || len(columns) != len(file):
		return nil, nil, sqlstate.Errorf(sqlstate.UndefinedColumn,
			"it has no column %s, but %s", columns[lacking], strings.Join(file, ", "))
	}
	// A list with other names takes the columns by position.
	positions = plan.Identity(len(file))
	if o.SQL.Order != nil {
		positions, file = matching.Positions(o.SQL.Order, file), o.SQL.Order
	} else if see := o.SQL.Hooks.Header; see != nil {
		if err := see(file, columns); err != nil {
			return nil, nil, err
		}
	}
	if c := matching.FindConflict(columns, file); c != nil {
		warnings = []string{c.Warning()}
	}
	return positions, warnings, nil
}

func columnsNamed(fields []column.Field) (columns []sor.Column) {
	for _, f := range fields {
		columns = append(columns, sor.Column{Name: f.Name})
	}
	return columns
}

// namedFields returns the columns of a text, or nil if it has no rows. It settles o.Header.
func (l *Loader) namedFields(
	ctx context.Context, from input.Files, o *sor.Options, inOrder []column.Field,
) ([]column.Field, error) {
	fields, format, err := l.inferFields(ctx, from, *o, sor.DefaultSample)
	switch {
	case errors.Is(err, sor.ErrNoRows):
		return nil, nil
	case err != nil:
	case format == sor.JSON && o.SQL.Renames():
		err = sqlstate.New(sqlstate.FeatureNotSupported, "by_name cannot rename the keys of JSON")
	case format == sor.JSON: // a key may appear only in the last object
		fields, _, err = l.inferFields(ctx, from, *o, -1)
	case o.SQL.Renames(), o.Header == sor.WithHeader:
	case format != sor.CSV || o.Header == sor.NoHeader:
		if len(fields) < len(inOrder) { // a later row may be longer
			fields, _, err = l.inferFields(ctx, from, *o, -1)
		}
		fields = inOrder[:min(len(fields), len(inOrder))]
	case o.Header == sor.AnyHeader: // a header cannot always be told from a row of text
		o.Header = sor.WithHeader
		fields, _, err = l.inferFields(ctx, from, *o, sor.DefaultSample)
	}
	return fields, err
}

var errInferred = errors.New("the columns are known")

// inferFields returns the columns in a sample of a text, and its format.
func (l *Loader) inferFields(
	ctx context.Context, from input.Files, o sor.Options, sample int,
) (fields []column.Field, format sor.Format, _ error) {
	in, err := from.Open()
	if err != nil {
		return nil, format, err
	}
	defer in.Close()
	o.Sample, o.SQL.Casts = sample, readoptions.Casts{}
	o = l.readOptions(ctx, Options{Options: o})
	o.SQL.Hooks.Inferred = func(found []column.Field, of int) error {
		fields, format = found, sor.Format(of)
		return errInferred
	}
	_, _, err = in.Read(ctx, o, func(sor.Chunk) error { return nil })
	if errors.Is(err, errInferred) {
		err = nil
	}
	return fields, format, err
}
