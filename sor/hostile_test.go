package sor

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// testBudget is a Budget of n bytes.
type testBudget struct {
	limit int64
	held  atomic.Int64
}

func newBudget(limit int64) *testBudget { return &testBudget{limit: limit} }

var errBudget = errors.New("more than the budget")

func (b *testBudget) Grow(n int64, _ string) error {
	held := b.held.Add(n)
	if held > b.limit {
		b.held.Add(-n)
		return errBudget
	}
	return nil
}

func (b *testBudget) Shrink(n int64) { b.held.Add(-n) }
func (b *testBudget) Limit() int64   { return b.limit }

// allocated returns the number of bytes that f allocates.
func allocated(f func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}

func TestARowHasSoManyFieldsAndNoMore(t *testing.T) {
	most := strings.Repeat("<1>", maxFields)
	if got := mustRead(t, most+"\n<0>\n", Options{Restart: restarts}); len(got.report.Fields) != maxFields || got.report.Rows != 2 {
		t.Errorf("%d columns, %d rows", len(got.report.Fields), got.report.Rows)
	}
	got := mustRead(t, most+"<1>\n<0>\n", Options{Restart: restarts})
	if len(got.report.Fields) != 1 || got.report.Rows != 1 || got.report.Malformed != 1 || got.report.Problems[0].Reason != errTooMany.Error() {
		t.Errorf("report is %+v", got.report)
	}
	if _, err := collect(fromText(small), Options{Columns: make([]Column, maxFields+1)}); err == nil {
		t.Error("more columns are taken")
	}
}

// If a dictionary would exceed the budget, its column is stored plain.
func TestDictionariesStayInTheBudget(t *testing.T) {
	scale := testsize.Of(1, 2, 2)
	var text strings.Builder
	for i := range scale * 100_000 {
		fmt.Fprintf(&text, "<one of very many words %d><one of very many words %d>\n", i/2, i/3)
	}
	words := strings.ReplaceAll(text.String(), " ", "-")
	b := newBudget(int64(scale) * 8 << 20)
	got, err := collect(fromText(words), Options{Threads: 2, Memory: b, Restart: restarts})
	if err != nil {
		t.Fatal(err)
	}
	if want := mustRead(t, words, Options{Restart: restarts}); got.texts() != want.texts() {
		t.Error("the rows are others")
	}
	if b.held.Load() != 0 || got.plain == 0 {
		t.Errorf("%d bytes are not given back, %d chunks are plain", b.held.Load(), got.plain)
	}
}

func TestSmallInputsThatWantMuch(t *testing.T) {
	for _, c := range []struct {
		name string
		text []byte
		is   error
	}{
		{"a row of many fields.gz", gzipped(t, strings.Repeat("<>", testsize.Of[int](1e6, 8e6, 8e6))), ErrNotSoR},
		{"short rows under a wide one.gz", gzipped(t, strings.Repeat("<>", maxFields)+strings.Repeat("\n<>", 1e5)), errBudget},
		{"short rows that are strings.gz", gzipped(t, strings.Repeat("<a>", maxFields)+strings.Repeat("\n<>", 1e5)), errBudget},
		{"a wide window.zst", append([]byte{0x28, 0xb5, 0x2f, 0xfd, 0, 19 << 3}, 3, 0, 0, 0), nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			b := newBudget(8 << 20)
			var err error
			used := allocated(func() {
				in := FromReader(c.name, bytes.NewReader(c.text))
				_, _, err = in.Read(t.Context(), Options{Threads: 2, Memory: b, Restart: restarts}, func(Chunk) error { return nil })
			})
			if err == nil || c.is != nil && !errors.Is(err, c.is) {
				t.Errorf("error is %v", err)
			}
			if used > 512<<20 {
				t.Errorf("it took %d MB", used>>20)
			}
			if b.held.Load() != 0 {
				t.Errorf("%d bytes are not given back", b.held.Load())
			}
		})
	}
}

// A table in memory takes no more than the budget in addition to what its text lets us expect.
func TestSparseTablesInMemoryStayInTheBudget(t *testing.T) {
	scale := testsize.Of(1, 4, 16)
	text := strings.Repeat("<1.5>", 100) + strings.Repeat("\n<>", scale*12_500)
	for _, kept := range []bool{false, true} {
		b := newBudget(int64(scale) * 4 << 20)
		o := Options{Threads: 1, Memory: b, Kept: kept, Sample: 1, part: min(scale, 4) * 16 << 10}
		_, _, err := fromText(text).Read(t.Context(), o, func(Chunk) error { return nil })
		if kept != errors.Is(err, errBudget) {
			t.Errorf("kept %v: error is %v", kept, err)
		}
	}
}

// A block of short rows under a wide one stands for many values.
func TestABlockCanBeCancelled(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	o, err := Options{}.filled()
	if err != nil {
		t.Fatal(err)
	}
	lines := newLineReader(o.MaxRow, o.block)
	lines.reset(strings.NewReader(strings.Repeat("<>\n", 1e4)), 0, 1e6)
	b, err := lines.next(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	wide := &Schema{Fields: make([]column.Field, 1000), Typed: make([]bool, 1000)}
	w := newWorker(&reader{o: o, schema: wide, format: sorFormat, layout: &wide.Layout, report: wide.report(), dicts: make([]*column.DictBuilder, 1000)})
	w.ctx = ctx
	w.tally.reset(1000)
	w.add(&b, nil)
	if w.tally.rows > 0 || !errors.Is(w.err, context.Canceled) {
		t.Errorf("%d rows are read, error is %v", w.tally.rows, w.err)
	}
	s := newSurvey(&sample{format: sorFormat, types: make([]column.Type, 1000)}, &o)
	s.ctx = ctx
	s.add(&b, nil)
	if s.sample.rows > 0 {
		t.Errorf("%d rows are looked at", s.sample.rows)
	}
}

// FuzzMemory changes a text, or the compressed form of a text. Reading it must take no more memory
// than the budget, the buffers of a read, and the window of a .zst file.
func FuzzMemory(f *testing.F) {
	r := rand.New(rand.NewPCG(1, 1))
	for range 5 {
		f.Add(randomText(r), uint8(0))
	}
	// The file asks for a window of 128 MB.
	wide := []byte{0x28, 0xb5, 0x2f, 0xfd, 0, 17 << 3, 4<<3 | 1, 0, 0, '<', '1', '>', '\n'}
	f.Add(wide, uint8(2))
	for _, text := range []string{small, strings.Repeat("<>", maxFields) + strings.Repeat("\n<>", 50), strings.Repeat("<\"a\">\n", 1e4)} {
		f.Add(gzipped(f, text), uint8(1))
		f.Add(zstandard(f, text), uint8(2))
	}
	f.Fuzz(func(t *testing.T, text []byte, kind uint8) {
		name := []string{"t.sor", "t.sor.gz", "t.sor.zst"}[kind%3]
		b := newBudget(8 << 20)
		o := Options{Threads: 2, Memory: b, Restart: restarts}
		var before, now runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&before)
		var chunks atomic.Int64
		_, _, err := FromReader(name, bytes.NewReader(text)).Read(t.Context(), o, func(Chunk) error {
			if chunks.Add(1)%64 == 1 {
				runtime.GC()
				runtime.ReadMemStats(&now)
			}
			return nil
		})
		if used := int64(now.HeapAlloc) - int64(before.HeapAlloc); used > maxWindow+64<<20 {
			t.Errorf("reading %d bytes takes %d MB, error %v", len(text), used>>20, err)
		}
		if b.held.Load() != 0 {
			t.Errorf("%d bytes are not given back", b.held.Load())
		}
	})
}
