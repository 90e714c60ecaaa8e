package oracles

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/ipc"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"github.com/apache/arrow-go/v18/parquet"
	"github.com/apache/arrow-go/v18/parquet/file"
	"github.com/apache/arrow-go/v18/parquet/pqarrow"
	"github.com/apache/arrow-go/v18/parquet/schema"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/plan"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/types/calendar"
	"github.com/eau2db/eau2/internal/types/times"
)

// storedTimes describes the numbers of a column in a file.
type storedTimes struct {
	typ        arrow.DataType
	most, step int64   // they are multiples of step from -most to most
	rare       []int64 // and these
	scaled     bool    // they have a scale
}

var allStoredTimes = []storedTimes{
	{arrow.FixedWidthTypes.Date32, 30000, 1, []int64{calendar.First, calendar.Last}, true},
	{arrow.FixedWidthTypes.Date32, 50, 1, []int64{math.MaxInt32, -math.MaxInt32}, true},
	{arrow.FixedWidthTypes.Date32, 50, 1, []int64{calendar.Last + 1}, false},
	{arrow.FixedWidthTypes.Date64, 2e12, 864e5, []int64{0}, true},
	{arrow.FixedWidthTypes.Timestamp_s, 2e9, 1, []int64{0}, true},
	{arrow.FixedWidthTypes.Timestamp_ms, 2e12, 1, []int64{math.MinInt64}, true},
	{arrow.FixedWidthTypes.Timestamp_us, 2e15, 1, []int64{math.MaxInt64, -math.MaxInt64}, true},
	{arrow.FixedWidthTypes.Timestamp_us, 2e15, 1, []int64{-7e16}, false},
	{arrow.FixedWidthTypes.Timestamp_ns, 1e18, 1, []int64{math.MaxInt64}, true},
	{arrow.FixedWidthTypes.Timestamp_ns, 9e18, 1000, []int64{0}, true},
	{arrow.FixedWidthTypes.Timestamp_ns, 9e18, 1, []int64{0}, false},
}

// records returns three records with the column at. The second has only NULLs.
func (s storedTimes) records(r *rand.Rand) (all []arrow.RecordBatch) {
	const rows = 64
	fields := arrow.NewSchema([]arrow.Field{{Name: "at", Type: s.typ, Nullable: true}}, nil)
	for part := range 3 {
		valid, values := make([]byte, rows/8), []byte(nil)
		for row := range rows {
			n := r.Int64N(s.most/s.step) * s.step * (1 - 2*r.Int64N(2))
			if row%8 == 1 && part == 2 {
				n = s.rare[row/8%len(s.rare)]
			}
			if part != 1 && row%8 != 5 {
				valid[row/8] |= 1 << (row % 8)
			}
			values = binary.LittleEndian.AppendUint64(values, uint64(n))[:(row+1)*s.typ.(arrow.FixedWidthDataType).Bytes()]
		}
		buffers := []*memory.Buffer{memory.NewBufferBytes(valid), memory.NewBufferBytes(values)}
		a := array.MakeFromData(array.NewData(s.typ, rows, buffers, nil, array.UnknownNullCount, 0))
		all = append(all, array.NewRecordBatch(fields, []arrow.Array{a}, rows))
	}
	return all
}

type fileWriter interface {
	Write(arrow.RecordBatch) error
	Close() error
}

// filesOf returns the paths of an Arrow file, and of Parquet files with and without statistics.
func filesOf(t *testing.T, records []arrow.RecordBatch) (paths []string) {
	for _, name := range []string{"t.arrow", "t.parquet", "stats.parquet"} {
		var b bytes.Buffer
		var w fileWriter
		var err error
		if name == "t.arrow" {
			w, err = ipc.NewFileWriter(&b, ipc.WithSchema(records[0].Schema()))
		} else {
			options := parquet.NewWriterProperties(parquet.WithStats(name == "stats.parquet"))
			w, err = pqarrow.NewFileWriter(records[0].Schema(), &b, options, pqarrow.DefaultWriterProps())
		}
		for i := 0; i < len(records) && err == nil; i++ {
			err = w.Write(records[i])
		}
		if err != nil || w.Close() != nil {
			t.Fatal(err)
		}
		paths = append(paths, WriteFile(t, name, b.String()))
	}
	return paths
}

// withAndWithoutScales returns an engine, and one that has all times as strings in its plans.
func withAndWithoutScales(t *testing.T) (numbers, texts *Engine) {
	numbers, texts = OpenEngine(t, Options{}), OpenEngine(t, Options{})
	Core(texts).Optimize = func(n plan.Node) plan.Node { return n }
	return numbers, texts
}

// checkFile compares what the engines of withAndWithoutScales read from a file with the column at.
func checkFile(t *testing.T, numbers, texts *Engine, path string, scaled bool) {
	t.Helper()
	from := " FROM '" + path + "'"
	if got := hasNumbers(t, numbers, "SELECT at"+from, 0); got != scaled {
		t.Errorf("%s has a scale: %v", path, got)
	}
	for _, query := range []string{
		"SELECT at" + from,
		"SELECT at" + from + " LIMIT 70",
		"SELECT MIN(at), MAX(at), COUNT(at), COUNT(DISTINCT at)" + from,
		"SELECT YEAR(at), COUNT(*)" + from + " WHERE at > '1970-01-02' GROUP BY 1 ORDER BY 1",
		"SELECT at" + from + " WHERE at < '1969-12-20' ORDER BY at DESC LIMIT 9",
		"DESCRIBE '" + path + "'",
	} {
		if got, want := Text(t, numbers, query, false), Text(t, texts, query, false); got != want {
			t.Errorf("%s:\n got %s\nwant %s", query, fromDifference(got, want), fromDifference(want, got))
		}
	}
	RowsOf(t, numbers, "LOAD '"+path+"' INTO loaded")
	if got, want := Text(t, numbers, "SELECT at FROM loaded", false), Text(t, texts, "SELECT at"+from, false); got != want {
		t.Errorf("LOAD of %s:\n got %s\nwant %s", path, fromDifference(got, want), fromDifference(want, got))
	}
	RowsOf(t, numbers, "DROP TABLE loaded")
}

func TestFilesWithoutStatisticsGiveTheNumbersOfTheirStrings(t *testing.T) {
	r := NewRand(*seed)
	numbers, texts := withAndWithoutScales(t)
	for _, s := range allStoredTimes {
		t.Run(fmt.Sprint(s.typ, s.most, s.rare), func(t *testing.T) {
			for _, path := range filesOf(t, s.records(r)) {
				checkFile(t, numbers, texts, path, s.scaled)
			}
		})
	}
}

func TestArrowStreamsGiveTheNumbersOfTheirStrings(t *testing.T) {
	r := NewRand(*seed)
	for _, s := range allStoredTimes {
		records := s.records(r)
		reader, _ := array.NewRecordReader(records[0].Schema(), records)
		stream, err := format.NewArrowStream(reader)
		if err != nil {
			t.Fatal(err)
		}
		for i, record := range records {
			b, err := stream.Next()
			if err != nil {
				t.Fatal(err)
			}
			if i == 0 && s.scaled && b.Native(0).Times == nil {
				t.Errorf("%s gives strings", s.typ)
			}
			for row := range b.Len() {
				got, a := b.Col(0).Value(row), record.Column(0)
				if got.Valid != a.IsValid(row) || got.Valid && got.Str != format.TextOfArrow(a, row) {
					t.Fatalf("%s: got %s, want %s", s.typ, got, a.ValueStr(row))
				}
			}
		}
	}
}

func TestFilesWithDifferentUnitsShareAScale(t *testing.T) {
	r, dir := NewRand(*seed), t.TempDir()
	for i, s := range []storedTimes{allStoredTimes[1], allStoredTimes[5], allStoredTimes[8]} {
		if err := os.Rename(filesOf(t, s.records(r))[1+i%2], filepath.Join(dir, fmt.Sprint(i, ".parquet"))); err != nil {
			t.Fatal(err)
		}
	}
	numbers, texts := withAndWithoutScales(t)
	RowsOf(t, numbers, "COPY (SELECT 1 AS other FROM range(5)) TO '"+filepath.Join(dir, "3.parquet")+"'")
	checkFile(t, numbers, texts, filepath.Join(dir, "*.parquet"), true)
}

// int96File returns the path of a file with timestamps as Spark and Hive write them.
func int96File(t *testing.T, all []times.Time) string {
	const epoch = 2440588 // as a Julian day
	values := make([]parquet.Int96, len(all))
	for i, at := range all {
		day, sec := calendar.Divide(at.Sec, 86400)
		binary.LittleEndian.PutUint64(values[i][:], uint64(sec*1e9+int64(at.Nano)))
		binary.LittleEndian.PutUint32(values[i][8:], uint32(day+epoch))
	}
	root := schema.MustGroup(schema.NewGroupNode("schema", parquet.Repetitions.Required, schema.FieldList{schema.NewInt96Node("at", parquet.Repetitions.Optional, -1)}, -1))
	var b bytes.Buffer
	w := file.NewParquetWriter(&b, root)
	group, err := w.AppendRowGroupChecked()
	mustWork(t, err)
	column, err := group.NextColumn()
	if err == nil {
		_, err = column.(*file.Int96ColumnChunkWriter).WriteBatch(values, append(slices.Repeat([]int16{1}, len(all)), 0), nil)
	}
	if err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	return WriteFile(t, "int96.parquet", b.String())
}

func TestInt96GivesTheNumbersOfItsStrings(t *testing.T) {
	numbers, texts := withAndWithoutScales(t)
	micro, nano, last := times.Time{Sec: -1e7, Nano: 5000}, times.Time{Sec: 1e9, Nano: 7}, times.Day.Time(calendar.Last)
	checkFile(t, numbers, texts, int96File(t, []times.Time{micro, last, micro}), true)
	checkFile(t, numbers, texts, int96File(t, []times.Time{nano, last}), false)
	checkFile(t, numbers, texts, int96File(t, []times.Time{micro, times.Day.Time(calendar.Last + 1)}), false)
	path := int96File(t, []times.Time{micro, nano})
	checkFile(t, numbers, texts, path, true)
	if got := RowsOf(t, numbers, "SELECT MAX(at) FROM '"+path+"'")[0][0].Str; got != "2001-09-09 01:46:40.000000007" {
		t.Errorf("the last time is %s", got)
	}
}

func TestFewRowsOfAFileNeedNoPassOverItsTimes(t *testing.T) {
	path := filesOf(t, allStoredTimes[0].records(NewRand(*seed)))[0]
	if hasNumbers(t, OpenEngine(t, Options{}), "FROM '"+path+"' LIMIT 3", 0) {
		t.Error("the column has a scale")
	}
}
