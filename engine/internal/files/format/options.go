package format

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/system/task"
)

// Options say how a file is written.
type Options struct {
	// NoHeader leaves out the header line, in formats that have one.
	NoHeader bool
	// Delimiter separates the fields of csv and tsv. 0 is that of the format.
	Delimiter byte
	// Null stands for NULL in csv and tsv.
	Null string
	// EscapeFormulas puts an apostrophe before text in csv and tsv that a spreadsheet would run.
	EscapeFormulas bool
	// KeepsEmpty tells the empty string from NULL in tsv and in the names of partitions, too.
	KeepsEmpty bool
	// Layout may be nil, which is the usual one, and faster.
	Layout *Layout
	// Compression is gzip, zstd, snappy, lz4 or Uncompressed. "" is that of the format.
	Compression string
	// FileBytes makes Copy take no more batches once the file has that size. 0 is no limit.
	FileBytes int64
	Parquet   parquet.Options
	// Sheet is the name of the sheet of xlsx. "" is Sheet1.
	Sheet string
	// Macros marks xlsx as a workbook that may have macros, as the extension .xlsm requires.
	Macros bool
	// Threads limits the goroutines that encode and compress.
	Threads *task.Team `json:"-"`
	// Budget is the memory of the statement, of which buffers and row groups take a share. 0 is no
	// limit.
	Budget int64 `json:"-"`
	// Converter has the kinds of the columns, and says which of them arrow and parquet convert. json
	// and jsonl write nested values without quotes.
	Converter
}

// Uncompressed is the Compression of a file without one.
const Uncompressed = "none"

// CompressionOf returns the Compression for the extension of a file name, or "".
func CompressionOf(name string) string {
	if f := fileformat.OfEnding(name); f.Is(fileformat.Compression) {
		return f.Name
	}
	return ""
}

// Ending returns the extension of a file name for the format and the compression of its text.
func (f *Format) Ending(o Options) string {
	if c := fileformat.Named(o.Compression); c != nil && f.Open == nil {
		return f.Endings[0] + c.Endings[0]
	}
	return f.Endings[0]
}

// Check returns an error if files of the format cannot be written in this way.
func (f *Format) Check(o Options) error {
	if f != XLSX && o.Sheet != "" {
		return fmt.Errorf("%s has no sheets: xlsx has", f.Name)
	}
	if err := f.checkParquet(o); err != nil {
		return err
	}
	if o.Layout != nil {
		separator, ok := map[string]byte{"csv": ',', "tsv": '\t'}[f.Name]
		if !ok {
			return fmt.Errorf("%s has no options for quotes, delimiters and lines: csv and tsv have", f.Name)
		}
		if err := layoutOf(o, cmp.Or(o.Delimiter, separator)).check(); err != nil {
			return err
		}
	}
	if f == XLSX && (o.Delimiter != 0 || o.Null != "") {
		return errors.New("xlsx has no delimiter or text for NULL: csv and tsv have")
	}
	if f != XLSX && f.Name != "csv" && f.Name != "tsv" && (o.NoHeader || o.Delimiter != 0 || o.Null != "" || o.EscapeFormulas) {
		return fmt.Errorf("%s has no header, delimiter, text for NULL or formulas: csv and tsv have", f.Name)
	}
	possible := []string{"", Uncompressed, "gzip", "zstd"}
	switch f.Name {
	case "parquet":
		possible = append(possible, "snappy", "lz4")
	case "arrow":
		possible = possible[:2]
	}
	if !slices.Contains(possible, o.Compression) {
		return fmt.Errorf("%s is not written with compression %s, but with %s", f.Name, o.Compression, strings.Join(possible[1:], ", "))
	}
	return nil
}

func (f *Format) checkParquet(o Options) error {
	switch p, isParquet := o.Parquet, f.Format == fileformat.Parquet; {
	case p.Level != 0 && (!isParquet || o.Compression != "zstd"):
		return errors.New("COMPRESSION_LEVEL is for parquet with COMPRESSION zstd")
	case isParquet:
	case p.GroupRows != 0 || p.GroupBytes != 0:
		return fmt.Errorf("%s has no row groups: parquet has", f.Name)
	case p.Metadata != nil || p.FieldIDs != nil:
		return fmt.Errorf("KV_METADATA and FIELD_IDS are options of parquet, not of %s", f.Name)
	}
	return nil
}

// IsParallel reports whether Copy reads the batches on many threads.
func (f *Format) IsParallel() bool { return f.isText() || f.Format == fileformat.Parquet }

// Copy writes the batches that next returns to w, and returns the number of rows. next must return
// nil after the last batch. If its first call fails, Copy writes nothing. Other goroutines read the
// batches until Copy returns, so their tables must stay until then.
func (f *Format) Copy(w io.Writer, columns []column.Field, o Options, next func() (*vector.Batch, error)) (rows int64, err error) {
	return f.copy(w, columns, o, nil, next)
}

// copy writes a part, or a whole file if that is nil.
func (f *Format) copy(
	w io.Writer, columns []column.Field, o Options, part *Part, next func() (*vector.Batch, error),
) (rows int64, err error) {
	if f.Open == nil && !f.isText() {
		next = withBlobsAsText(next, o.Kinds, o.Style)
	}
	b, err := next()
	if err != nil {
		return 0, err
	}
	file := &meter{Writer: w}
	w = file
	if f.Open == nil { // the others compress their parts
		packed := compress(w, o)
		if c, ok := packed.(*compressor); ok {
			c.team, c.part = o.Threads, part
		}
		defer func() {
			closed := packed.Close()
			if err == nil {
				err = closed
			}
		}()
		w = packed
	}
	fw, err := f.NewWriter(w, columns, o)
	if err != nil {
		return 0, err
	}
	if background, ok := fw.(interface{ Abort() }); ok {
		defer background.Abort()
	}
	end := fw.Close
	if part != nil {
		end = part.begin(fw)
	}
	for ; b != nil; b, err = next() {
		rows += int64(b.Len())
		if err := fw.Write(b); err != nil {
			return rows, err
		}
		if o.FileBytes > 0 && file.sizeAfter(fw) >= o.FileBytes {
			break
		}
		if t, ok := fw.(*text); ok && t.begun && o.FileBytes == 0 {
			more, err := t.writeAll(o.Threads, o.bufferBytes(), next)
			if err != nil {
				return rows + more, err
			}
			return rows + more, end()
		}
	}
	if err != nil {
		return rows, err
	}
	return rows, end()
}

// meter counts the bytes of a file.
type meter struct {
	io.Writer
	size atomic.Int64
}

func (m *meter) Write(b []byte) (int, error) {
	m.size.Add(int64(len(b)))
	return m.Writer.Write(b)
}

// sizeAfter returns the size of the file when w has written what it does in the background.
func (m *meter) sizeAfter(w Writer) int64 {
	if background, ok := w.(interface{ Wait() }); ok {
		background.Wait()
	}
	return m.size.Load()
}
