package input

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/buffers"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/files/lakehouse"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/sor"
)

// Files are the file, the pattern or the table that a statement reads.
type Files struct {
	Name string            // messages show this name
	Path *objstore.Address // under which other nodes find the file; nil means the absolute path of Name
	Size int64             // the size in bytes, if Open does not tell; or 0
	Open func() (*sor.Input, error)
	// Partitions are the columns that come from the directories of the files, or nil.
	Partitions *format.Partitions
	// Table has the files of an Iceberg or Delta table. It is nil for plain files.
	Table *lakehouse.Selection
	// Warnings are about the choice of the files.
	Warnings []string
	// Limits are those of the chunks of a Reader.
	Limits buffers.Limits

	path string       // the path of the files, if they have been looked up
	how  *sor.Options // see With; may be nil
}

// With returns the input as options make it that concern files of any format. o may be nil.
func (in Files) With(o *sor.Options) Files {
	in.how = o
	switch {
	case o == nil || in.Table != nil:
	case o.SQL.Partitions == readoptions.No:
		in.Partitions = nil
	case o.SQL.Partitions == readoptions.Yes && in.Partitions == nil && in.path == "":
		in.Partitions = format.PartitionsOf([]string{in.Name})
	case o.SQL.Partitions == readoptions.Yes && in.Partitions == nil:
		in.Partitions = format.PartitionsOf(sor.Files(in.path))
	}
	if o != nil {
		in.Partitions = in.Partitions.With(&o.SQL)
	}
	return in
}

// HasColumns reports whether the name is that of a columnar format.
func (in Files) HasColumns() bool { return format.HasColumns(cmp.Or(in.path, in.Name)) }

// Found returns the Files for a path that Locate has looked up. table is nil for plain files.
func Found(path string, table *lakehouse.Selection) Files {
	if table != nil {
		return Files{Name: objstore.Name(path), Table: table, Open: table.Open}
	}
	return Files{Name: objstore.Name(path), Partitions: PartitionsOf(path), path: path, Open: func() (*sor.Input, error) { return sor.Open(path) }}
}

// PartitionsOf returns the columns that directories give to the files of a pattern or a directory,
// or nil. A file that is named itself has none.
func PartitionsOf(path string) *format.Partitions {
	files := sor.Files(path)
	if len(files) == 1 && files[0] == path {
		return nil
	}
	return format.PartitionsOf(files)
}

// ColumnNames returns the names in a list of columns.
func ColumnNames(columns []sor.Column) (names []string) {
	for _, c := range columns {
		names = append(names, c.Name)
	}
	return names
}

// Reader returns a Reader of the open files of the input, as format.Open does.
func (in Files) Reader(
	ctx context.Context, open *sor.Input, temp string, memory *exec.Memory,
) (format.Reader, int64, error) {
	o := cmp.Or(in.how, &sor.Options{})
	if err := CheckColumnOptions(o); err != nil {
		return nil, 0, err
	}
	in.Limits.Remote = IsRemote(open)
	if in.Table == nil {
		return format.Open(ctx, open,
			format.OpenOptions{FileColumn: o.FileColumn, Partitions: in.Partitions, LikeFirst: o.SQL.UnionByName == readoptions.No, Temp: temp,
				Parquet: o.SQL.Parquet, Columns: ColumnNames(o.Columns), Limits: in.Limits})
	}
	if o.SQL.Partitions == readoptions.No {
		return nil, 0, errors.New("the metadata of a table gives its partition columns: leave out hive_partitioning")
	}
	if o.SQL.Parquet != (readoptions.Parquet{}) || o.SQL.TypesPartitions() {
		return nil, 0, errors.New("the metadata of a table gives its columns: leave out the options that change them")
	}
	return in.Table.Reader(ctx, open, o.FileColumn, memory, in.Limits)
}

// IsRemote reports whether some files of an input have URLs.
func IsRemote(in *sor.Input) bool {
	return slices.ContainsFunc(in.Files(), func(file *sor.Input) bool { return objstore.Is(file.Name()) })
}

// ErrSliceOfColumns refuses a range of bytes of a columnar file.
var ErrSliceOfColumns = errors.New("only text can be loaded in part, with from and len")

// CheckColumnOptions returns an error for options that Parquet and Arrow files would not follow.
func CheckColumnOptions(o *sor.Options) error {
	if o.SQL.Renames() {
		return errors.New("the options names and normalize_names are for text files; AS t(a, b) renames the columns of any file")
	}
	if o.SQL.NeedsCSV() || o.SQL.NeedsJSON() || o.SQL.TypeList != nil {
		return errors.New("options such as force_not_null and records are for text files")
	}
	if o.From != 0 || o.Len != 0 {
		return ErrSliceOfColumns
	}
	return nil
}
