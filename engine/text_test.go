package engine_test

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"unsafe"

	"github.com/apache/arrow-go/v18/arrow/array"

	"github.com/eau2db/eau2/cluster/vfs"
	"github.com/eau2db/eau2/column"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// longTexts are rows of a number and a string of 2,000 bytes, which no dictionary takes; every 7th
// is NULL.
func longTexts(n int) (numbers []int64, texts []string, nulls []bool) {
	for i := range n {
		numbers = append(numbers, int64(i))
		texts = append(texts, strings.Repeat(string(rune('a'+i%26)), 2000))
		nulls = append(nulls, i%7 == 0)
	}
	return numbers, texts, nulls
}

func wantLongTexts(t *testing.T, what string, rows [][]Value, n int) {
	t.Helper()
	_, texts, nulls := longTexts(n)
	if len(rows) != n {
		t.Fatalf("%s: %d rows, want %d", what, len(rows), n)
	}
	for i, row := range rows {
		if row[0].Int != int64(i) || row[1].Valid == nulls[i] || row[1].Valid && row[1].Str != texts[i] {
			t.Fatalf("%s: row %d is %v %.10q", what, i, row[0], row[1].Str)
		}
	}
}

// A chunk gets no more text than it should have and a step brings, however the rows come.
func TestMuchTextBecomesSeveralChunks(t *testing.T) {
	e := OpenEngine(t, Options{})
	Core(e).ChunkText = 20_000
	n := testsize.Of(200, 3000, 3000)
	numbers, texts, nulls := longTexts(n)
	if _, err := e.FromSlices(t.Context(), "slices", Slice("x", numbers), SliceNulls("s", texts, nulls)); err != nil {
		t.Fatal(err)
	}
	QueryAll(t, e, "CREATE TABLE query AS SELECT * FROM slices")
	if _, err := e.Table("slices").Save(t.Context(), "frame"); err != nil {
		t.Fatal(err)
	}
	for _, info := range TablesOf(t, e) {
		if most := 2 * Core(e).ChunkText; info.Chunks < n*6/7*2000/most {
			t.Errorf("%s has %d chunks", info.Name, info.Chunks)
		}
		_, rows := QueryAll(t, e, "SELECT * FROM "+info.Name)
		wantLongTexts(t, info.Name, rows, n)
	}
	if len(TablesOf(t, e)) != 3 {
		t.Error("there are tables missing")
	}
}

// Arrow's strings have 32-bit offsets: a batch with more text is cut.
func TestMuchTextBecomesSeveralRecords(t *testing.T) {
	e := OpenEngine(t, Options{})
	n := testsize.Of(200, 3000, 3000)
	numbers, texts, nulls := longTexts(n)
	if _, err := e.FromSlices(t.Context(), "t", Slice("x", numbers), SliceNulls("s", texts, nulls)); err != nil {
		t.Fatal(err)
	}
	for _, most := range []int{1, 1999, 2000, 50_000, 1 << 30} {
		rows := must(e.Table("t").Collect(t.Context()))
		reader := must(rows.Arrow())
		SetRecordText(reader, most)
		var got [][]Value
		for reader.Next() {
			r := reader.RecordBatch()
			if size := len(r.Column(1).(*array.String).ValueBytes()); size > max(most, 2000) {
				t.Errorf("a record has %d bytes of text, not %d", size, most)
			}
			got = append(got, recordRows(t, r)...)
		}
		if err := reader.Err(); err != nil {
			t.Error(err)
		}
		reader.Release()
		wantLongTexts(t, fmt.Sprint(most), got, n)
	}
}

// No string is so long that it does not fit together with others: those that come in are refused.
func TestStringsThatAreTooLong(t *testing.T) {
	// Nobody reads the text, so it is a file without blocks: Go might have to clear memory of that
	// size.
	path := WriteFile(t, "long", "")
	if err := os.Truncate(path, column.MaxString+1); err != nil {
		t.Fatal(err)
	}
	file := must(vfs.OS.Map(path))
	defer file.Close()
	long = unsafe.String(unsafe.SliceData(file.Bytes()), len(file.Bytes()))
	e := OpenEngine(t, Options{})
	if _, err := e.FromSlices(t.Context(), "t", Slice("x", []int64{1})); err != nil {
		t.Fatal(err)
	}
	withLong := Func1(func(int64) string { return long }, Col("x"))
	flat := longFlat(e.Table("t"), "y")
	for name, f := range map[string]func() error{
		"argument": func() error { _, err := e.Query(t.Context(), "SELECT LENGTH(?)", long); return err },
		"a Value": func() error {
			_, err := e.Query(t.Context(), "SELECT LENGTH(?)", Value{Type: String, Valid: true, Str: long})
			return err
		},
		"slice":    func() error { _, err := e.FromSlices(t.Context(), "u", Slice("x", []string{"", long})); return err },
		"function": func() error { _, err := e.Table("t").Select(withLong.As("y")).Save(t.Context(), "u"); return err },
		"flat map": func() error { _, err := flat.Save(t.Context(), "u"); return err },
		"a row": func() error {
			w := must(e.Create(t.Context(), "u", []Column{{Name: "s", Type: String}}))
			defer w.Abort()
			return w.Row(long)
		},
	} {
		if err := f(); err == nil || !strings.Contains(err.Error(), "too long") || len(err.Error()) > 1000 {
			t.Errorf("%s: %.200v", name, err)
		}
	}
}

var long string // a text that is too long

var longFlat = RegisterFlatMap("long", func(c Batch, emit func(int, string)) error {
	emit(0, long)
	return nil
})
