package format

import (
	"context"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/buffers"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/files/workbook"
	"github.com/eau2db/eau2/sor"
)

// formats has the code for each format of rows, in the order in which messages list them.
var formats = []*Format{
	{fileformat.SoR, newSoR, nil},
	{fileformat.CSV, newCSV, nil},
	{fileformat.TSV, newTSV, nil},
	{fileformat.JSON, newJSON, nil},
	{fileformat.JSONL, newJSONL, nil},
	{fileformat.Arrow, newArrow, openArrow},
	{fileformat.Parquet, newParquet, openParquet},
	XLSX,
}

// XLSX is the format of Excel. Importing engine/xlsx gives it its Writer. Package sor reads it.
var XLSX = &Format{Format: fileformat.Excel, NewWriter: func(io.Writer, []column.Field, Options) (Writer, error) {
	return nil, workbook.ErrNotLinked
}}

// Format is a file format, with the code that writes and reads it.
type Format struct {
	*fileformat.Format
	// NewWriter returns a Writer to w for rows with the given columns. There must be at least one.
	NewWriter func(w io.Writer, columns []column.Field, o Options) (Writer, error)
	// Open returns a Reader of s. It is nil for formats that are read row by row.
	Open func(ctx context.Context, s Source, l buffers.Limits) (Reader, error)
}

// Writer writes the rows of one result. It writes nothing before the first call of a method. Only
// one goroutine may use it at a time.
type Writer interface {
	// Write writes the rows of a batch. The caller must not use the batch afterwards. Text formats
	// have passed all rows to the io.Writer when Write returns.
	Write(b *vector.Batch) error
	// Close writes the remaining rows and the end of the format. It does not close the io.Writer.
	Close() error
}

// Named returns the format with the given name.
func Named(name string) (*Format, error) {
	if i := slices.IndexFunc(formats, func(f *Format) bool { return f.Name == name }); i >= 0 {
		return formats[i], nil
	}
	return nil, fmt.Errorf("there is no format %q: the formats are %s", name, list(func(f *Format) string { return f.Name }))
}

// OfFile returns the format for the extension of a file name, before that of its compression. It
// returns nil if there is none.
func OfFile(name string) *Format { return codeFor(fileformat.OfName(objstore.Name(name))) }

const magicBytes = 8

// ofContent returns the format with a Reader for the beginning of a file, or nil if there is none.
func ofContent(start []byte) *Format { return codeFor(fileformat.OfContent(start)) }

// codeFor returns the code for a format, or nil if there is none.
func codeFor(of *fileformat.Format) *Format {
	if i := slices.IndexFunc(formats, func(f *Format) bool { return f.Format == of }); i >= 0 {
		return formats[i]
	}
	return nil
}

// HasColumns reports whether the name of a file, a pattern or a directory stands for files of a
// format with a Reader.
func HasColumns(path string) bool {
	if f := OfFile(path); f != nil {
		return f.Open != nil
	}
	files := sor.Files(path)
	return len(files) > 0 && files[0] != path && HasColumns(files[0])
}

// IsColumns reports whether the files of an input have a format with a Reader. Their names tell, or
// else the content.
func IsColumns(ctx context.Context, in *sor.Input) (bool, error) {
	files := in.Files()
	f := OfFile(files[0].Name())
	if f == nil {
		start, err := files[0].Start(ctx, magicBytes)
		if err != nil {
			return false, err
		}
		f = ofContent(start)
	}
	columns := f != nil && f.Open != nil
	for _, other := range files[1:] {
		if f := OfFile(other.Name()); f != nil && (f.Open != nil) != columns {
			return false, fmt.Errorf("%s has another format than %s: a pattern such as '*%s' chooses files",
				other.Name(), files[0].Name(), path.Ext(other.Name()))
		}
	}
	return columns, nil
}

// Endings returns the first extension of every format, for messages.
func Endings() string { return list(func(f *Format) string { return f.Endings[0] }) }

// list returns the results of the function of for all formats, as "a, b and c".
func list(of func(*Format) string) string {
	var names []string
	for _, f := range formats {
		names = append(names, of(f))
	}
	last := len(names) - 1
	return strings.Join(names[:last], ", ") + " and " + names[last]
}
