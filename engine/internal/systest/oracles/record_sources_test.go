package oracles

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/extensions"
	"github.com/apache/arrow-go/v18/arrow/ipc"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"github.com/apache/arrow-go/v18/parquet"
	"github.com/apache/arrow-go/v18/parquet/pqarrow"

	"github.com/eau2db/eau2/engine"
)

// recordChunkRows is the number of rows in a chunk, a row group, a record batch and a VALUES.
const recordChunkRows = 8

// recordSource is a way in which values reach a query.
type recordSource struct {
	name     string
	from     string // what FROM reads; "" for the sources that are written into the query
	has      func(recordColumn) bool
	onDisk   bool // the query goes to the engine with a directory
	streamed bool // the query runs with engine.Once
}

func inText(c recordColumn) bool     { return c.declared != "" }
func inPlainCSV(c recordColumn) bool { return inText(c) && c.class != "wide" }
func inArrow(c recordColumn) bool    { return c.typed != nil }
func inParquet(c recordColumn) bool {
	return inArrow(c) && c.typed.ID() != arrow.DURATION // which arrow-go cannot write
}

// recordSources name files below DIR, which stands for the directory of a run.
var recordSources = []recordSource{
	{name: "loaded table", from: "loaded", has: inText},
	{name: "declared table", from: "declared", has: inText},
	{name: "table from Parquet", from: "copied", has: inParquet},
	{name: "directory", from: "declared", has: inText, onDisk: true},
	{name: "directory from Parquet", from: "copied", has: inParquet, onDisk: true},
	{name: "CSV", from: "read_csv('DIR/t.csv', types = 'TYPES')", has: inPlainCSV},
	{name: "streamed CSV", from: "read_csv('DIR/once.csv', types = 'TYPES')", has: inPlainCSV, streamed: true},
	{name: "Parquet", from: "'DIR/t.parquet'", has: inParquet},
	{name: "Parquet without statistics", from: "'DIR/bare.parquet'", has: inParquet, streamed: true},
	{name: "Arrow", from: "'DIR/t.arrow'", has: inArrow},
	{name: "VALUES", has: inText},
	{name: "constants", has: inText},
	{name: "parameters", has: inText},
}

// wideCSV takes the place of the other CSV files in queries about wide numbers. These have a file
// of their own, since each query on it warns of them.
var wideCSV = recordSource{name: "CSV", from: "read_csv('DIR/all.csv', types = 'ALL TYPES')", has: inText}

var recordUUID = extensions.NewUUIDType()

// recordSetup has the files and tables of all sources.
type recordSetup struct {
	dir            string
	names          *strings.Replacer // of DIR, TYPES and ALL TYPES
	memory, onDisk *engine.Engine
}

// newRecordSetup fills the tables in the standard dialect, which takes all values.
func newRecordSetup(t *testing.T, columns []recordColumn, dialect string) *recordSetup {
	s := &recordSetup{dir: filepath.ToSlash(t.TempDir())}
	texts, plain := columnsWith(columns, inText), columnsWith(columns, inPlainCSV)
	s.names = strings.NewReplacer("DIR/", s.dir+"/", "'TYPES'", typesOption(plain), "'ALL TYPES'", typesOption(texts))
	for name, data := range map[string][]byte{
		"t.csv":        csvOfColumns(plain),
		"once.csv":     csvOfColumns(plain),
		"all.csv":      csvOfColumns(texts),
		"t.arrow":      arrowOfColumns(t, columnsWith(columns, inArrow)),
		"t.parquet":    parquetOfColumns(t, columnsWith(columns, inParquet), true),
		"bare.parquet": parquetOfColumns(t, columnsWith(columns, inParquet), false),
	} {
		mustWork(t, os.WriteFile(filepath.Join(s.dir, name), data, 0o600))
	}

	// With one thread, the value that a warning names is always the same.
	open := func(o engine.Options, statements ...string) *engine.Engine {
		o.Threads, o.Typed = 1, true
		e, err := engine.Open(t.Context(), o)
		mustWork(t, err)
		t.Cleanup(func() { e.Close() })
		for _, statement := range statements {
			_, err := e.Exec(t.Context(), s.names.Replace(statement))
			mustWork(t, err)
		}
		return e
	}
	s.memory = open(engine.Options{}, append(tableStatements(texts, recordRows), "LOAD 'DIR/all.csv' INTO loaded WITH (types = 'ALL TYPES')")...)
	tables := filepath.Join(s.dir, "tables")
	mustWork(t, open(engine.Options{Dir: tables}, tableStatements(texts, recordChunkRows)...).Close())
	s.onDisk = open(engine.Options{Dir: tables, ReadOnly: true})
	type chunk struct {
		Chunk, Rows int
		Nodes       string
	}
	chunks, err := engine.Collect[chunk](s.onDisk.Query(t.Context(), "SHOW CHUNKS FROM declared"))
	if err != nil || len(chunks) < 2 {
		t.Fatalf("the table in the directory has the chunks %v, want several: %v", chunks, err)
	}
	if dialect != "standard" {
		for _, e := range []*engine.Engine{s.memory, s.onDisk} {
			_, err := e.Exec(t.Context(), "SET dialect = '"+dialect+"'")
			mustWork(t, err)
		}
	}
	return s
}

// typesOption declares the columns of a CSV whose values do not show their type.
func typesOption(columns []recordColumn) string {
	hidden := columnsWith(columns, func(c recordColumn) bool { return !c.isTime() || c.name == "d_null" })
	return "'" + joinColumns(hidden, recordColumn.definition) + "'"
}

func (c recordColumn) definition() string { return c.name + " " + c.declared }

func mustWork(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func columnsWith(columns []recordColumn, has func(recordColumn) bool) []recordColumn {
	return slices.DeleteFunc(slices.Clone(columns), func(c recordColumn) bool { return !has(c) })
}

// joinColumns returns a text for each column, with commas between them.
func joinColumns(columns []recordColumn, text func(recordColumn) string) string {
	texts := make([]string, len(columns))
	for i, c := range columns {
		texts[i] = text(c)
	}
	return strings.Join(texts, ",")
}

// isTime reports whether a column has times, which text shows without a declaration.
func (c recordColumn) isTime() bool {
	return slices.Contains([]string{"date", "timestamp", "time"}, c.class)
}

// literal returns a cell in SQL. A time has a cast only if that is asked for.
func (c recordColumn) literal(row int, cast bool) string {
	text := "NULL"
	if c.cells[row] != "" {
		text = "'" + c.cells[row] + "'"
	}
	if cast || !c.isTime() {
		text += "::" + c.declared
	}
	return text
}

// tableStatements makes the tables declared and copied, with so many rows in each INSERT.
func tableStatements(columns []recordColumn, step int) []string {
	statements := []string{
		"CREATE TABLE declared (" + joinColumns(columns, recordColumn.definition) + ")",
		fmt.Sprintf("CREATE TABLE copied AS FROM 'DIR/t.parquet' WHERE id < %d", step),
	}
	for first := 0; first < recordRows; first += step {
		var rows []string
		for row := first; row < first+step; row++ {
			rows = append(rows, "("+joinColumns(columns, func(c recordColumn) string { return c.literal(row, false) })+")")
		}
		statements = append(statements, "INSERT INTO declared VALUES "+strings.Join(rows, ", "))
		if first > 0 {
			statements = append(statements, fmt.Sprintf("INSERT INTO copied SELECT * FROM 'DIR/t.parquet' WHERE id >= %d AND id < %d", first, first+step))
		}
	}
	return statements
}

func csvOfColumns(columns []recordColumn) []byte {
	var b bytes.Buffer
	fmt.Fprintln(&b, joinColumns(columns, func(c recordColumn) string { return c.name }))
	for row := range recordRows {
		fmt.Fprintln(&b, joinColumns(columns, func(c recordColumn) string { return c.cells[row] }))
	}
	return b.Bytes()
}

func arrowOfColumns(t *testing.T, columns []recordColumn) []byte {
	var b bytes.Buffer
	batches := batchesOfColumns(t, columns)
	w, err := ipc.NewFileWriter(&b, ipc.WithSchema(batches[0].Schema()))
	mustWork(t, err)
	for _, batch := range batches {
		mustWork(t, w.Write(batch))
	}
	mustWork(t, w.Close())
	return b.Bytes()
}

func parquetOfColumns(t *testing.T, columns []recordColumn, statistics bool) []byte {
	var b bytes.Buffer
	batches := batchesOfColumns(t, columns)
	properties := parquet.NewWriterProperties(parquet.WithStats(statistics), parquet.WithDictionaryDefault(statistics))
	w, err := pqarrow.NewFileWriter(batches[0].Schema(), &b, properties, pqarrow.DefaultWriterProps())
	mustWork(t, err)
	for _, batch := range batches {
		mustWork(t, w.Write(batch))
	}
	mustWork(t, w.Close())
	return b.Bytes()
}

func batchesOfColumns(t *testing.T, columns []recordColumn) []arrow.RecordBatch {
	var fields []arrow.Field
	for _, c := range columns {
		fields = append(fields, arrow.Field{Name: c.name, Type: c.typed, Nullable: true})
	}
	builder := array.NewRecordBuilder(memory.NewGoAllocator(), arrow.NewSchema(fields, nil))
	var batches []arrow.RecordBatch
	for row := range recordRows {
		for i, c := range columns {
			if err := appendCell(builder.Field(i), c.cells[row]); err != nil {
				t.Fatalf("%s: %v", c.name, err)
			}
		}
		if (row+1)%recordChunkRows == 0 {
			batches = append(batches, builder.NewRecordBatch())
		}
	}
	return batches
}

// appendCell appends the value of a cell. Infinities are the numbers that DuckDB writes.
func appendCell(b array.Builder, cell string) error {
	if cell == "" {
		b.AppendNull()
		return nil
	}
	infinite := map[string]int64{"infinity": 1, "-infinity": -1}[cell]
	switch b := b.(type) {
	case *array.Date32Builder:
		if infinite != 0 {
			b.Append(arrow.Date32(infinite * math.MaxInt32))
			return nil
		}
	case *array.TimestampBuilder:
		if infinite != 0 {
			b.Append(arrow.Timestamp(infinite * math.MaxInt64))
			return nil
		}
		instant, err := time.Parse(time.RFC3339, cell)
		if err != nil {
			instant, err = time.Parse(time.DateTime, cell)
		}
		b.AppendTime(instant)
		return err
	case *array.DurationBuilder:
		length, err := time.ParseDuration(cell)
		b.Append(arrow.Duration(length.Microseconds()))
		return err
	case *array.BinaryBuilder:
		b.AppendString(cell)
		return nil
	case *extensions.UUIDBuilder:
		data, err := hex.DecodeString(strings.ReplaceAll(cell, "-", ""))
		b.AppendBytes([16]byte(data))
		return err
	}
	return b.AppendValueFromString(cell)
}
