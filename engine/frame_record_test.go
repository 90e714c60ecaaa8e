package engine_test

import (
	"flag"
	"fmt"
	"math/big"
	"os"
	"strings"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// The record has a line for each of recordedFrames, and for some calls of each function.
const frameRecord = "testdata/frames.txt"

var rewrite = flag.Bool("rewrite", false, "write the answers to "+frameRecord)

const recordedTable = `CREATE TABLE t AS FROM (VALUES
	(3, 2, 0.5, 'b a', TRUE, DATE '2024-02-29', TIMESTAMP '2024-03-01 10:20:30', 1.25::DECIMAL(6, 2), [10, 20], '{"a":1}', 'day', '$.a'),
	(NULL, 1, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, 'day', '$.a'),
	(7, 2, 0.75, 'A_', FALSE, DATE '2023-01-01', TIMESTAMP '2020-01-05 00:00:00', 20.5::DECIMAL(6, 2), [3], '[1]', 'day', '$.a')
) v(i, k, f, s, b, d, t, m, l, j, u, p)`

var eachTwice = RegisterFlatMap("each twice", func(b Batch, emit func(int, int64)) error {
	for row := range 2 * b.Len() {
		emit(row/2, int64(row%2))
	}
	return nil
})

func recordedFrames(all *DataFrame) map[string]*DataFrame {
	i, k, f, s, b, day, m := Col("i"), Col("k"), Col("f"), Col("s"), Col("b"), Col("d"), Col("m")
	d, byI := all.Select(i, k), PartitionBy().OrderBy(Asc(i))
	other := d.Filter(i.Gt(3)).Union(d.Limit(1).With(Lit(9).As("i")))
	return map[string]*DataFrame{
		"Table":                all,
		"Select of nothing":    d.Select(),
		"With after nothing":   d.Select().With(Lit(1)),
		"names":                d.Select(i.As("x"), k.As("x"), k.As("X"), i.As(""), i.As("`\"'")).With(Col("x").Add(Col("X")).As("x")),
		"With":                 d.With(k.As("i"), i.As("k"), i.As("z"), k.As("z")),
		"Lit":                  d.Limit(1).Select(Lit(nil), Lit(1.5), Lit("a"), Lit([]int{1}), Lit(map[string]int{"a": 1}), Lit(NullValue(Int))),
		"Lit of times":         d.Limit(1).Select(Lit(time.Unix(1e9, 0).UTC()), Lit(time.Second), Lit("2024-01-01")),
		"Lit of long numbers":  d.Limit(1).Select(Lit(uint64(1<<63)), Lit(big.NewRat(1, 4))),
		"comparisons":          all.Select(i.Eq(3), i.Ne(3), f.Lt(k), m.Le(1.25), day.Gt("2024-01-01"), s.Ge("a"), i.Eq(nil)),
		"arithmetic":           all.Select(i.Add(f), i.Sub(k.Sub(1)), i.Add(1).Mul(k), i.Div(k), i.Div(0), day.Add(1), day.Sub(day)),
		"decimals":             all.Select(m.Mul(m), m.Add(1), m.Mul(0.1), m.Div(3)),
		"logic":                all.Select(b.And(i.Gt(1)), b.Or(k.Eq(1)).And(b), b.Not(), b.Not().IsNull()),
		"In":                   all.Select(i.In(3, 4.5), i.In(3, nil), day.In("2023-01-01"), m.In(1.25), i.InSet(SetOf(7))),
		"In of nothing":        all.Select(i.In()),
		"In of lists":          all.Select(Col("l").In([]int{3}, []int{4})),
		"Like":                 all.Select(s.Like("b%"), s.Like(`_\_`), s.Like("a%")),
		"Func":                 all.Select(Func1(strings.ToUpper, s), Func1(strings.ToUpper, day), Func2(func(x, y float64) float64 { return x * y }, i, m)),
		"FlatMap":              eachTwice(d, "i"),
		"FlatMap of nothing":   eachTwice(d.Select(), "x"),
		"Local":                d.Local(),
		"Asc":                  d.OrderBy(Asc(i)),
		"Desc":                 d.OrderBy(Desc(i)),
		"OrderBy twice":        d.OrderBy(Desc(i)).OrderBy(Asc(k)).OrderBy().OrderBy(Asc(Lit(1))).Filter(k.Gt(0)),
		"Limit":                d.OrderBy(Desc(i)).Limit(2).OrderBy(Asc(i)),
		"Distinct":             d.Select(k).Distinct().OrderBy(Asc(k)),
		"Union":                d.OrderBy(Desc(i)).Union(d.Select(k, i)),
		"GroupBy":              d.GroupBy("k", Lit(5), k.Add(1), "k").Agg(Count(), CountOf(i), CountDistinct(k)).OrderBy(Asc(k)),
		"GroupBy without Agg":  d.GroupBy("k").Agg().OrderBy(Asc(k)),
		"Agg":                  all.GroupBy().Agg(Sum(i), Sum(b), Sum(m), Avg(m), Min(day), Max(s), AnyValue(Col("u")).IgnoreNulls()),
		"statistics":           all.GroupBy().Agg(Stddev(i), Quantile(i, 0.3), Median(m), Corr(i, f)),
		"Largest":              d.GroupBy().Agg(Largest(i, 2)).Union(d.GroupBy().Agg(Smallest(i, 1))),
		"Join":                 d.Join(other, "i"),
		"LeftJoin":             d.LeftJoin(other, i.Eq(Col("i_right"))).OrderBy(Asc(i)),
		"RightJoin":            d.RightJoin(other, "i").OrderBy(Asc(i)),
		"FullJoin":             d.FullJoin(other, "i", "k").OrderBy(Asc(i)),
		"SemiJoin":             d.SemiJoin(other, "i"),
		"AntiJoin":             d.AntiJoin(other, "i").OrderBy(Asc(i)),
		"CrossJoin":            d.Limit(1).CrossJoin(d.Select(k, k).Limit(1)),
		"ranks":                d.Over(PartitionBy().OrderBy(Desc(k)), RowNumber().IgnoreNulls(), Rank(), DenseRank(), PercentRank(), CumeDist(), Ntile(2)),
		"other rows":           d.Over(byI, Lag(i, 1), Lead(i, -1), FirstValue(i).IgnoreNulls(), LastValue(i), NthValue(i, 2)),
		"PartitionBy":          d.Over(PartitionBy("k"), Sum(i).As("i"), CountDistinct(i), Median(i)).Over(Window{}),
		"frames":               d.Over(byI.Rows(-1, 0), Sum(i)).Over(byI.Groups(1, Unbounded), Sum(i)).Over(byI.Range(-4, 0), Sum(i)),
		"frames without order": d.Over(Window{}.Rows(-Unbounded, 0), Count()).Over(Window{}.Groups(0, 1), Count()),
		"empty frames":         d.Over(byI.Rows(1, -1), Count()).Over(byI.Rows(Unbounded, Unbounded), Count()).Over(byI.Range(1, 0), Count()),
	}
}

// frameText returns the names, types and rows of d in one line, or its error.
func frameText(t *testing.T, d *DataFrame) string { return rowsInOneLine(d.Collect(t.Context())) }

func rowsInOneLine(rows *Rows, err error) string {
	if err != nil {
		return "error: " + err.Error()
	}
	var head []string
	for i, c := range rows.Columns() {
		head = append(head, c.Name+" "+rows.LogicalType(i))
	}
	lines := []string{strings.Join(head, ", ")}
	for row := range rows.All() {
		lines = append(lines, strings.Join(Cells(row), ", "))
	}
	if err := rows.Close(); err != nil {
		return "error: " + err.Error()
	}
	text := fmt.Sprintf("%q", strings.Join(lines, "; "))
	return strings.ReplaceAll(text[1:len(text)-1], `\"`, `"`)
}

// recordedCall returns the frame for a key such as "Call LEFT s k".
func recordedCall(all *DataFrame, key string) *DataFrame {
	words := strings.Fields(key)
	var args []Expr
	for _, name := range words[2:] {
		args = append(args, Col(name))
	}
	return all.Select(Call(words[1], args...))
}

// Pipelines over Engine.Table mean the same in every dialect, and in every release.
func TestFramesAnswerAsRecorded(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Threads: 1})
	QueryAll(t, e, recordedTable)
	frames := recordedFrames(e.Table("t"))
	record := string(must(os.ReadFile(frameRecord)))
	var updated strings.Builder
	for _, dialect := range []string{"postgres", "duckdb", "mysql", "standard"}[:testsize.Of(1, 1, 4)] {
		QueryAll(t, e, "SET dialect = '"+dialect+"'")
		updated.Reset()
		for line := range strings.Lines(record) {
			key, want, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
			d := frames[key]
			if d == nil {
				d = recordedCall(e.Table("t"), key)
			}
			got := frameText(t, d)
			if got != want && !*rewrite {
				t.Errorf("%s, in %s:\n got %s\nwant %s", key, dialect, got, want)
			}
			fmt.Fprintf(&updated, "%s\t%s\n", key, got)
		}
	}
	if *rewrite {
		if err := os.WriteFile(frameRecord, []byte(updated.String()), 0o666); err != nil {
			t.Fatal(err)
		}
	}
}
