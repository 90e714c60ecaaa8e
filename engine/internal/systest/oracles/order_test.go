package oracles

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// risingTable has chunks with ranges of their own, in a random order, with ties, NULLs and, rarely,
// a value far from its neighbours. Some strings are too long for the statistics of a chunk.
func risingTable(r *rand.Rand, chunks, size int) Table {
	t := Table{Columns: []Column{
		{Name: "row", Type: Int}, {Name: "i", Type: Int}, {Name: "f", Type: Float}, {Name: "s", Type: String},
		{Name: "u", Type: String}, {Name: "p", Type: Bool}, {Name: "none", Type: Int}, {Name: "long", Type: String},
	}}
	nulls := r.IntN(2) == 0
	for _, c := range r.Perm(chunks) {
		step := r.IntN(3)
		for range size {
			at := c*step*4 + r.IntN(6)
			if r.IntN(200) == 0 {
				at = r.IntN(8 * chunks)
			}
			row := []Value{
				IntValue(int64(len(t.Rows))),
				IntValue(int64(at - chunks*4)), FloatValue(float64(at-chunks*4) / 4),
				StringValue(fmt.Sprintf("https://example.org/%04d", at)),
				StringValue(fmt.Sprintf("%03d %s%d", at, RandomWord(r), r.IntN(1000))),
				BoolValue(at%7 > 2), NullValue(Int),
				StringValue(fmt.Sprintf("%03d", at) + strings.Repeat("x", r.IntN(2)*70)),
			}
			for i := 1; i < 6 && nulls; i++ {
				if c%3 == 0 && r.IntN(30) == 0 || c == 1 {
					row[i] = NullValue(row[i].Type)
				}
			}
			t.Rows = append(t.Rows, row)
		}
	}
	return t
}

// The first rows of an order are those that a full sort gives, ties in the order of the table.
func TestTheFirstRowsAreThoseOfAFullSort(t *testing.T) {
	t.Parallel()
	for round := range testsize.Of(1, 2, 4) {
		r := rand.New(rand.NewPCG(*seed, uint64(round)))
		size := 1 + r.IntN(200)
		table := risingTable(r, 1+r.IntN(30), size)
		engines := sameTable(t, table, size)
		for range testsize.Of(6, 25, 50) {
			from, rows := "t", table.Rows
			where := func(keep func(v []Value) bool) [][]Value {
				return slices.DeleteFunc(slices.Clone(table.Rows), func(v []Value) bool { return !keep(v) })
			}
			switch r.IntN(6) {
			case 0:
				from = "t WHERE i > 0"
				rows = where(func(v []Value) bool { return v[1].Valid && v[1].Int > 0 })
			case 1:
				from = "t WHERE s LIKE '%1%' AND row % 3 <> 1"
				rows = where(func(v []Value) bool { return strings.Contains(v[3].Str, "1") && v[0].Int%3 != 1 })
			case 2:
				from = "(SELECT * FROM t UNION ALL SELECT * FROM t WHERE p) q"
				rows = slices.Concat(rows, where(func(v []Value) bool { return v[5].Valid && v[5].Bool() }))
			case 3:
				from = "(SELECT * FROM t LIMIT 500 OFFSET 20) q"
				rows = rows[min(20, len(rows)):min(520, len(rows))]
			}
			var by []string
			var columns []int
			var desc []bool
			for range 1 + r.IntN(3) {
				c, d := r.IntN(len(table.Columns)), r.IntN(2) == 0
				columns, desc = append(columns, c), append(desc, d)
				key := table.Columns[c].Name
				if t := table.Columns[c].Type; r.IntN(5) == 0 && t == Int {
					key += " + 1"
				}
				if d {
					key += " DESC"
				}
				by = append(by, key)
			}
			limit, offset := r.IntN(40), 0
			if r.IntN(4) == 0 {
				limit = r.IntN(3000)
			}
			if r.IntN(3) == 0 {
				offset = r.IntN(1 + len(rows))
			}
			want := slices.Clone(rows)
			slices.SortStableFunc(want, func(a, b []Value) int {
				for k, c := range columns {
					if o := a[c].Compare(b[c]); o != 0 && desc[k] {
						return -o
					} else if o != 0 {
						return o
					}
				}
				return 0
			})
			want = want[min(offset, len(want)):]
			want = want[:min(limit, len(want))]
			q := naiveQuery{
				sql:     fmt.Sprintf("SELECT * FROM %s ORDER BY %s LIMIT %d OFFSET %d", from, strings.Join(by, ", "), limit, offset),
				answer:  Table{Columns: table.Columns, Rows: want},
				ordered: true,
			}
			for name, e := range engines {
				if err := checkQuery(t, e, q); err != nil {
					t.Fatalf("round %d, %s: %s\n%v", round, name, q.sql, err)
				}
			}
		}
	}
}

// A chunk's statistics may have its least string and not its greatest, which is long.
func TestStringsTooLongForStatistics(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 1})
	Core(e).ChunkRows = 1000
	var text strings.Builder
	for i := range 6000 {
		fmt.Fprintf(&text, "<b%d>\n", i)
	}
	last := "c" + strings.Repeat("x", 100)
	fmt.Fprintf(&text, "<%s>\n<a>\n", last)
	if _, err := e.Load(t.Context(), "t", WriteFile(t, "t.sor", text.String()), LoadOptions{}); err != nil {
		t.Fatal(err)
	}
	for stmt, want := range map[string]string{
		"SELECT c0 FROM t ORDER BY c0 DESC LIMIT 2": "[[" + last + "] [b999]]",
		"DESCRIBE t": "[[c0 STRING 0 a NULL NULL]]",
	} {
		if got := fmt.Sprint(RowsOf(t, e, stmt)); got != want {
			t.Errorf("%s gives %s, want %s", stmt, got, want)
		}
	}
}
