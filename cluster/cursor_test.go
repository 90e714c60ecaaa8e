package cluster

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/task"
)

const pageChunks, pageRows = 4, 6000

var pageFields = []column.Field{{Name: "n", Type: column.Int}, {Name: "url", Type: column.String}}

func pageValue(chunk, row, col int) column.Value {
	chunk %= pageChunks
	switch {
	case row%11 == 3:
		return column.Null(pageFields[col].Type)
	case col == 0:
		return column.IntValue(int64(row * row % 1009 << 8))
	}
	return column.StringValue(fmt.Sprintf("https://example.org/%d/%080d", chunk, row/2))
}

// commitPages writes chunks with a large dictionary. The last one has plain strings.
func commitPages(t *testing.T, begin func(context.Context, string) (*Writer, error)) *Table {
	w, err := begin(t.Context(), "t")
	must(t, err)
	dict := column.NewDictBuilder(0)
	for chunk := range pageChunks {
		n, url := column.NewBuilder(column.Int, nil), column.NewBuilder(column.String, dict)
		if chunk == pageChunks-1 {
			url = column.NewBuilder(column.String, nil)
		}
		for row := range pageRows {
			n.Append(pageValue(chunk, row, 0))
			url.Append(pageValue(chunk, row, 1))
		}
		must(t, w.Write(t.Context(), chunk, []*column.Array{n.Finish(), url.Finish()}))
	}
	tab, err := w.Commit(t.Context(), pageFields, []*column.Dict{nil, dict.Dict()})
	must(t, err)
	t.Cleanup(func() { _ = tab.Release() })
	return tab
}

// readPages reads with a new cursor, and checks the values.
func readPages(ctx context.Context, t *testing.T, tab *Table, expected int64, chunk, col int, rows []int32) *column.Array {
	t.Helper()
	c := tab.Cursor(ctx)
	c.(*cursor).Expect(expected)
	a, err := c.Read(ctx, chunk, col, rows)
	must(t, err)
	if want := map[bool]int{true: pageRows, false: len(rows)}[rows == nil]; a.N != want {
		t.Fatalf("%d rows instead of %d", a.N, want)
	}
	for i := range a.N {
		row := i
		if rows != nil {
			row = int(rows[i])
		}
		if got := a.Value(i); got != pageValue(chunk, row, col) {
			t.Fatalf("row %d of chunk %d is %v", row, chunk, got)
		}
	}
	return a
}

func TestCursorUnpacksAndCachesOnlyWhatPays(t *testing.T) {
	n := open(t, Options{Dir: dataDir, FS: vfstest.NewDisk()})
	tab, ctx, once := commitPages(t, n.Create), t.Context(), task.Once(t.Context())
	cached := func(want int) {
		t.Helper()
		if got, _ := n.unpacked.Usage(); got != want {
			t.Fatalf("%d values are cached instead of %d", got, want)
		}
	}
	if !readPages(once, t, tab, tab.Rows(), 3, 1, nil).Reused || !readPages(once, t, tab, tab.Rows(), 0, 0, nil).Reused {
		t.Error("the last statement has its own memory")
	}
	readPages(ctx, t, tab, tab.Rows(), 0, 1, []int32{5, 5999})
	if a := readPages(once, t, tab, pageRows, 1, 1, nil); a.Dict.Len() > pageRows {
		t.Errorf("a scan of one chunk has %d strings", a.Dict.Len())
	}
	cached(0)
	for read := range 2 {
		readPages(ctx, t, tab, tab.Rows(), 3, 1, nil)
		cached(read) // and no dictionary
	}
	for read := range 2 {
		readPages(ctx, t, tab, pageRows, 1, 1, nil)
		cached(1 + 2*read)
	}
	if !tab.Cached(1, 1) || tab.Cached(2, 1) {
		t.Error("other arrays are cached")
	}
	for read := range 2 {
		readPages(ctx, t, tab, tab.Rows(), 2, 0, []int32{1, 2000, 4000})
		cached(3 + read)
	}
	many := make([]int32, 20)
	for i := range many {
		many[i] = int32(100 * i)
	}
	for read := range 2 {
		readPages(ctx, t, tab, tab.Rows(), 1, 0, many)
		cached(4 + read)
	}
}

func TestTheScansOfOneQueryCacheNothing(t *testing.T) {
	tab := commitPages(t, open(t, Options{Dir: dataDir, FS: vfstest.NewDisk()}).Create)
	for _, query := range []uint64{1, 1, 1, 2} {
		c := tab.newCursor()
		c.SetQuery(query)
		_, err := c.Read(t.Context(), 1, 0, nil)
		c.Close()
		if err != nil || tab.Cached(1, 0) != (query == 2) {
			t.Fatalf("query %d: cached is %t: %v", query, tab.Cached(1, 0), err)
		}
	}
}

func TestCursorReadsSegments(t *testing.T) {
	n, r := open(t, Options{Dir: dataDir, FS: vfstest.NewDisk()}), rand.New(rand.NewPCG(1, 2))
	commitPages(t, n.Create)
	commitPages(t, n.Append)
	tab, err := n.Table(t.Context(), "t")
	must(t, err)
	defer tab.Release()
	for _, ctx := range []context.Context{task.Once(t.Context()), t.Context()} {
		for _, expected := range []int64{1, tab.Rows()} {
			for chunk := range tab.Chunks() {
				readPages(ctx, t, tab, expected, chunk, r.IntN(2), []int32{r.Int32N(1000), 1000 + r.Int32N(5000)})
				readPages(ctx, t, tab, expected, chunk, 1, nil)
			}
		}
	}
}

// tableWithManyStrings returns a table of two segments, whose dictionaries cursors do not merge.
func tableWithManyStrings(t *testing.T) *Table {
	old := manyStringsBytes
	t.Cleanup(func() { manyStringsBytes = old })
	manyStringsBytes = 1 << 10
	n := open(t, Options{Dir: dataDir, FS: vfstest.NewDisk()})
	commitPages(t, n.Create)
	commitPages(t, n.Append)
	tab, err := n.Table(t.Context(), "t")
	must(t, err)
	t.Cleanup(func() { _ = tab.Release() })
	return tab
}

func TestCursorsMergeNoLargeDictionaries(t *testing.T) {
	tab := tableWithManyStrings(t)
	for range 3 { // later reads find the arrays in the cache
		first := readPages(t.Context(), t, tab, tab.Rows(), 0, 1, nil).Dict
		if second := readPages(t.Context(), t, tab, tab.Rows(), pageChunks, 1, nil).Dict; first == second {
			t.Error("two segments have one dictionary")
		}
		for chunk := range tab.Chunks() {
			if a := readPages(t.Context(), t, tab, 1, chunk, 1, []int32{5, 4000}); a.Dict != nil && a.Dict.Len() > 2 {
				t.Errorf("two rows of chunk %d keep %d strings", chunk, a.Dict.Len())
			}
		}
	}
}

func TestACursorNeedsMemoryOnlyForTheDictionaryOfOneSegment(t *testing.T) {
	tab := tableWithManyStrings(t)
	a := readPages(t.Context(), t, tab, tab.Rows(), 0, 1, nil)
	_, text := a.Dict.Text()
	if size, merged := tab.CursorSize(0, 1), tab.UnpackedSize(0, 1); size < int64(len(text)) || size > merged/2 {
		t.Errorf("a cursor needs %d bytes for %d of text, and Column %d", size, len(text), merged)
	}
}

func TestOnlyAScanOfSeveralSegmentsHasOtherDictionaries(t *testing.T) {
	tab := tableWithManyStrings(t)
	for last, want := range map[int]bool{pageChunks - 1: false, pageChunks: false, pageChunks + 1: true} {
		c := tab.newCursor()
		for chunk := range last + 1 {
			c.ExpectChunks(append(c.chunks, chunk))
		}
		a, err := c.Read(t.Context(), 0, 1, nil)
		must(t, err)
		if a.OtherDicts != want {
			t.Errorf("up to chunk %d, OtherDicts is %t", last, a.OtherDicts)
		}
		c.Close()
	}
}

func TestRowsWithTheirOwnDictionaryOwnTheirNulls(t *testing.T) {
	tab := tableWithManyStrings(t)
	ctx := task.Once(t.Context())
	c := tab.Cursor(ctx).(*cursor)
	defer c.Close()
	c.Expect(tab.Rows())
	first, err := c.ReadRange(ctx, 0, 1, 0, 8, nil)
	must(t, err)
	first = first.Owned()
	_, err = c.ReadRange(ctx, 0, 1, 8, 8, nil)
	must(t, err)
	for row := range first.N {
		if got := first.Value(row); got != pageValue(0, row, 1) {
			t.Errorf("row %d has become %v", row, got)
		}
	}
}

func TestCursorUsesNoDamagedPage(t *testing.T) {
	tab := commitPages(t, open(t, Options{Dir: dataDir, FS: vfstest.NewDisk()}).Create)
	dict := tab.content.values.(*storage.DirectoryValues).InPlace(storage.ValueID{Kind: storage.DictValue, Col: 1})
	dict[len(dict)/2] ^= 1
	failed := 0
	for row := int32(0); row < 3*pageRows; row += 500 {
		chunk := int(row / pageRows)
		a, err := tab.Cursor(t.Context()).Read(task.Once(t.Context()), chunk, 1, []int32{row % pageRows})
		if err != nil {
			wantErr(t, err, ErrCorrupt)
			failed++
		} else if a.Value(0) != pageValue(chunk, int(row%pageRows), 1) {
			t.Errorf("row %d is %v", row, a.Value(0))
		}
	}
	if failed == 0 || failed > 18 {
		t.Errorf("%d of 36 reads failed", failed)
	}
}
