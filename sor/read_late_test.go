package sor

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// multiples is a RowFilter that keeps the rows whose column 1 is a multiple of a number.
type multiples int64

func (multiples) Columns() []int               { return []int{1} }
func (multiples) HasTimes(int) bool            { return false }
func (multiples) IsLate(col int, _ int64) bool { return col != 1 }

func (m multiples) keeps(v column.Value) bool { return v.Valid && v.Int%int64(m) == 0 }

func (m multiples) Keep(rows int, arrays []*column.Array) (kept []int32, ok bool) {
	for row := range rows {
		if m.keeps(arrays[0].Value(row)) {
			kept = append(kept, int32(row))
		}
	}
	return kept, true
}

// brokenText returns rows of a text, an INT, a FLOAT and another text. A few are damaged, but the
// first show the types.
func brokenText(r *rand.Rand, format Format, rows int) string {
	patterns := map[Format]string{SoR: "<%s><%s><%s><%s>", CSV: "%s,%s,%s,%s", JSON: `{"a":%s,"n":%s,"x":%s,"b":%s}`}
	texts := map[Format][]string{
		SoR:  {`"a"`, `"<b> c"`, `""`, "", "word", `"5" wide"`},
		CSV:  {`"a"`, "\"b,\nc\"", `""`, "", "word", `"5"" wide"`, `5" wide`},
		JSON: {`"a"`, `"b\n\u00e9"`, `""`, "null"},
	}[format]
	var text strings.Builder
	for i := range rows {
		n, x := fmt.Sprint(2+r.IntN(500)), fmt.Sprint(r.NormFloat64())
		if i > 0 && format == SoR && r.IntN(100) == 0 {
			x = []string{"1e999", "1e99", "-1E+0400", strings.Repeat("9", 308), strings.Repeat("9", 310)}[r.IntN(5)]
		}
		line := fmt.Sprintf(patterns[format], texts[r.IntN(1+min(i, len(texts)-1))], n, x, texts[r.IntN(1+min(i, len(texts)-1))])
		if i > 30 && r.IntN(100) == 0 {
			line = []string{"", line + " ", line + "\r", line[:len(line)-1]}[r.IntN(4)]
		}
		text.WriteString(line + "\n")
	}
	return text.String()
}

// used returns the rows of some columns, which it reads as a query does.
func used(t *testing.T, text string, o Options) (rows [][]column.Value, _ *Report) {
	var mu sync.Mutex
	chunks := map[int][][]column.Value{}
	o.Restart = func() error { clear(chunks); return nil }
	report, _, err := fromText(text).Read(t.Context(), o, func(c Chunk) error {
		mu.Lock()
		defer mu.Unlock()
		for row := range c.Arrays[0].N {
			var values []column.Value
			for _, col := range o.Use.Columns {
				values = append(values, c.Arrays[col].Value(row))
			}
			chunks[c.Seq] = append(chunks[c.Seq], values)
		}
		return nil
	})
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	for seq := range len(chunks) {
		rows = append(rows, chunks[seq]...)
	}
	return rows, report
}

func TestLateAndUnusedColumnsChangeNoRowOrProblem(t *testing.T) {
	r, left := rand.New(rand.NewPCG(9, 7)), 0
	for round := range testsize.Of(30, 60, 600) {
		o := Options{
			Format: []Format{SoR, CSV, JSON}[round%3], ForTable: true, Threads: 1 + r.IntN(2), ChunkRows: 1 + r.IntN(300),
			part: 1 + r.IntN(20_000), block: 1 + r.IntN(5000), vector: 1 + r.IntN(80), Use: &Use{Columns: []int{0, 1, 2, 3}},
		}
		text, filter := brokenText(r, o.Format, 600), multiples(1+r.IntN(60))
		want, all := used(t, text, o)

		o.Use = &Use{Columns: []int{0, 1, 3}}
		o.SQL.Hooks.NewRowFilter = func() readoptions.RowFilter { return filter }
		got, some := used(t, text, o)
		if len(got) != len(want) || some.Dropped != all.Dropped || !reflect.DeepEqual(some.Problems, all.Problems) {
			t.Fatalf("round %d: %d rows and %v, want %d and %v", round, len(got), some.Problems, len(want), all.Problems)
		}
		for i, row := range want {
			row = slices.Delete(row, 2, 3)
			withoutTexts := []column.Value{column.Null(column.String), row[1], column.Null(column.String)}
			if slices.Equal(got[i], row) {
				continue
			} else if filter.keeps(row[1]) || !slices.Equal(got[i], withoutTexts) {
				t.Fatalf("round %d: row %d is %v, want %v", round, i, got[i], row)
			}
			left++
		}
	}
	if left < 3000 {
		t.Errorf("only %d rows were left without their texts", left)
	}
}
