package enginetest

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/sor"
)

// Table is a table as rows in memory.
type Table struct {
	Columns []engine.Column
	Rows    [][]engine.Value
}

// NewRand returns a source of random numbers.
func NewRand(seed uint64) *rand.Rand { return rand.New(rand.NewPCG(seed, seed)) }

// Words are the words that RandomWord returns.
var Words = []string{"", "a", "b", "ab", "B", "ba", "añ", "a_b", "50%", "x y"}

// RandomWord returns one of Words.
func RandomWord(r *rand.Rand) string { return Words[r.IntN(len(Words))] }

// RandomTime returns one of some times of a day.
func RandomTime(r *rand.Rand) string {
	return fmt.Sprintf("2024-02-29 %02d:00:0%d", r.IntN(24), r.IntN(3))
}

// RandomTable returns a table with columns of every type: narrow and wide, sorted and unsorted,
// with many and with few different values, and with NULLs.
func RandomTable(r *rand.Rand, rows int) Table {
	t := Table{Columns: []engine.Column{
		{Name: "row", Type: engine.Int}, {Name: "a", Type: engine.Int}, {Name: "w", Type: engine.Int},
		{Name: "f", Type: engine.Float}, {Name: "x", Type: engine.Float},
		{Name: "s", Type: engine.String}, {Name: "u", Type: engine.String}, {Name: "p", Type: engine.Bool},
		{Name: "one", Type: engine.Int}, {Name: "none", Type: engine.Int}, {Name: "at", Type: engine.String},
	}}
	times := NewRand(uint64(rows))
	for i := range rows {
		row := []engine.Value{
			engine.IntValue(int64(i)), engine.IntValue(int64(r.IntN(11) - 5)), engine.IntValue(r.Int64N(2e12) - 1e12),
			engine.FloatValue(float64(r.IntN(17)-8) / 4), engine.FloatValue(float64(r.IntN(2e6)-1e6) / 8),
			engine.StringValue(RandomWord(r)), engine.StringValue(fmt.Sprintf("%s%d", RandomWord(r), r.IntN(1000))),
			engine.BoolValue(r.IntN(2) == 0), engine.IntValue(1), engine.NullValue(engine.Int), engine.StringValue(RandomTime(times)),
		}
		for _, c := range []int{1, 2, 3, 4, 5, 6, 7} {
			if r.IntN(8) == 0 {
				row[c] = engine.NullValue(row[c].Type)
			}
		}
		if times.IntN(8) == 0 {
			row[10] = engine.NullValue(engine.String)
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

// WriteSoR writes a table to a SoR file and returns the path.
func WriteSoR(t testing.TB, table Table) string {
	t.Helper()
	return WriteFile(t, "t.sor", sorText(t, table))
}

func sorText(t testing.TB, table Table) string {
	t.Helper()
	var b strings.Builder
	w := sor.NewWriter(&b, table.Columns)
	for _, r := range table.Rows {
		row := make([]column.Value, len(r))
		for i, v := range r {
			row[i] = column.Value(v)
		}
		if err := w.WriteRow(row); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Flush(); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// LoadTable loads a file whose columns are known. The test fails if a row does not fit them.
func LoadTable(t testing.TB, e *engine.Engine, name, file string, fields []engine.Column) *engine.DataFrame {
	t.Helper()
	var cols []engine.LoadColumn
	for _, f := range fields {
		cols = append(cols, engine.LoadColumn{Name: f.Name, Type: f.Type, Typed: true})
	}
	_, err := e.Load(t.Context(), name, file, engine.LoadOptions{Columns: cols, OnError: engine.FailLoad, OnMismatch: engine.MismatchFail})
	if err != nil {
		t.Fatal(err)
	}
	return engine.FromTable(e, name)
}

// samples has the SoR text of the table of Sample, by its number of rows.
var samples sync.Map

// Sample opens an engine with a RandomTable named t, in several chunks.
func Sample(t testing.TB, rows int, o engine.Options) *engine.Engine {
	t.Helper()
	e := OpenEngine(t, o)
	Core(e).ChunkRows = 700
	text, ok := samples.Load(rows)
	if !ok {
		text = sorText(t, RandomTable(NewRand(3), rows))
		samples.Store(rows, text)
	}
	LoadTable(t, e, "t", WriteFile(t, "t.sor", text.(string)), RandomTable(NewRand(3), 0).Columns)
	return e
}

// LongAnswer is a fast query for the table of Large(t, 20000). Its answer is larger than the
// buffers on its way.
const LongAnswer = "SELECT row, REPEAT(text, 40) FROM t"

// Large opens an engine with a table t(row, text) that is quick to make.
func Large(t testing.TB, rows int, o engine.Options) *engine.Engine {
	t.Helper()
	var file []byte
	for i := range rows {
		file = fmt.Appendf(file, "<%d> <\"a text in row %d, some bytes long\">\n", i, i)
	}
	e := OpenEngine(t, o)
	Core(e).ChunkRows = 700
	LoadTable(t, e, "t", WriteFile(t, "t.sor", string(file)), []engine.Column{{Name: "row", Type: engine.Int}, {Name: "text", Type: engine.String}})
	return e
}

// FrameColumns are the columns of the rows that FrameRow returns.
var FrameColumns = []engine.Column{{Name: "b", Type: engine.Bool}, {Name: "i", Type: engine.Int},
	{Name: "f", Type: engine.Float}, {Name: "s", Type: engine.String}}

// FrameRow returns row i of a test table. All values are NULL in every 7th row.
func FrameRow(i int) []any {
	if i%7 == 3 {
		return []any{nil, nil, nil, nil}
	}
	return []any{i%2 == 0, int64(i), float64(i) / 4, fmt.Sprint("text ", i%5)}
}

// FrameSlices returns the rows lo to hi of that table as columns.
func FrameSlices(lo, hi int) []engine.ColumnSlice {
	var b []bool
	var x []int64
	var f []float64
	var s []string
	var nulls []bool
	for i := lo; i < hi; i++ {
		r := FrameRow(i)
		nulls = append(nulls, r[0] == nil)
		bv, _ := r[0].(bool)
		xv, _ := r[1].(int64)
		fv, _ := r[2].(float64)
		sv, _ := r[3].(string)
		b, x, f, s = append(b, bv), append(x, xv), append(f, fv), append(s, sv)
	}
	return []engine.ColumnSlice{engine.SliceNulls("b", b, nulls), engine.SliceNulls("i", x, nulls),
		engine.SliceNulls("f", f, nulls), engine.SliceNulls("s", s, nulls)}
}

// CheckFrame compares the table on every node with the first n rows.
func CheckFrame(t *testing.T, nodes []*engine.Engine, name string, n int) {
	t.Helper()
	for i, e := range nodes {
		rows, err := engine.FromTable(e, name).Collect(t.Context())
		columns, all := ReadAll(t, rows, err)
		if !slices.Equal(columns, FrameColumns) {
			t.Errorf("node %d: columns %v", i, columns)
		}
		if len(all) != n {
			t.Errorf("node %d: %d rows, want %d", i, len(all), n)
		}
		for k, row := range all {
			for c, v := range row {
				if want := FrameRow(k)[c]; !reflect.DeepEqual(v.Any(), want) {
					t.Errorf("node %d: row %d, column %d is %v, want %v", i, k, c, v.Any(), want)
				}
			}
		}
	}
}
