package engine_test

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// shareRow has the columns of all sources and steps of TestSharesHaveEachRowOnce.
type shareRow struct {
	ID int64   `db:"id"`
	K  *int64  `db:"k"`
	X  float64 `db:"x"`
	S  string  `db:"s"`
}

// shareRows is enough for a text file to be divided by bytes.
const shareRows = 3000

type frameMaker func(*Engine) *DataFrame

// shareSources stores the same rows in many ways.
func shareSources(t *testing.T, e *Engine) map[string]frameMaker {
	r, dir := NewRand(1), t.TempDir()
	rows := make([]shareRow, shareRows)
	for i := range rows {
		rows[i] = shareRow{int64(i + 2), new(r.Int64N(40)), float64(r.IntN(900)) / 10, ""}
		rows[i].S = fmt.Sprint("some_word_", r.IntN(50), "_of_a_rather_long_kind")
		if i%9 == 0 {
			rows[i].K = nil
		}
	}
	all := FromStructs(e, rows)
	sources := map[string]frameMaker{
		"slice":       func(e *Engine) *DataFrame { return FromStructs(e, rows) },
		"short slice": func(e *Engine) *DataFrame { return FromStructs(e, rows[:3]) },
	}
	file := func(name string) frameMaker {
		return func(e *Engine) *DataFrame { // nodes=3 in the path is a further column of a pattern
			return FromFile(e, filepath.Join(dir, name), "id", "k", "x", "s").Select(Cols("^(id|k|x|s)$"))
		}
	}
	for _, name := range []string{"a.sor", "a.csv", "a.jsonl", "a.csv.gz", "a.parquet", "a.arrow"} {
		must(all.WriteFile(t.Context(), filepath.Join(dir, name)))
		sources[name] = file(name)
	}
	must(all.With(Call("REPLACE", Col("s"), Lit("_of"), Lit("\n1,2,3.5,")).As("s")).
		WriteFile(t.Context(), filepath.Join(dir, "lines.csv")))
	sources["lines.csv"] = file("lines.csv")
	for _, ending := range []string{"csv", "csv.gz", "parquet"} {
		for i, part := range [][]shareRow{rows[:2000], rows[2000:2001], rows[2001:]} {
			must(FromStructs(e, part).WriteFile(t.Context(), filepath.Join(dir, fmt.Sprint("p", i, ".", ending))))
		}
		sources["pattern of "+ending] = file("p*." + ending)
	}
	must(all.Save(t.Context(), "t"))
	RunAll(t, e, "CREATE TABLE sorted CLUSTER BY (k) AS FROM t", "CREATE TABLE changed AS FROM t",
		"DELETE FROM changed WHERE id % 7 = 0", "UPDATE changed SET k = 1 WHERE id % 100 = 1")
	const computed = "SELECT i AS id, i % 40 AS k, i * 0.1::DOUBLE AS x, CONCAT('w', i % 50) AS s FROM "
	for _, query := range []string{
		"FROM t", "FROM sorted", "FROM changed", "FROM t WHERE FALSE",
		computed + "range(2, 30 * 50) r(i)", computed + "generate_series(900, -7, -3) r(i)",
		computed + "(VALUES (1), (2), (2), (5)) r(i)", computed + "(SELECT UNNEST([4, 5, 6, 6]) AS i)",
		"WITH RECURSIVE r(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM r WHERE i < 20) " + computed + "r",
	} {
		sources[query] = func(e *Engine) *DataFrame { return FromSQL(e, query) }
	}
	return sources
}

// shareSteps keep the columns of shareRow. o is another random source.
var shareSteps = func() map[string]func(d, o *DataFrame) *DataFrame {
	id, k, x, s := Col("id"), Col("k"), Col("x"), Col("s")
	ids := func(o *DataFrame) *DataFrame { return o.Filter(k.Lt(20)).Select(id.Add(5).As("id")).Distinct() }
	groups := func(d *DataFrame, keys ...any) *DataFrame {
		return d.GroupBy(keys...).Agg(Min(id).As("a"), Count().As("b"), Sum(x).As("c"), Max(s).As("d")).
			Select(Col("a").As("id"), Col("b").As("k"), Col("c").As("x"), Col("d").As("s"))
	}
	byAll := []Order{Desc(k), Asc(id), Asc(s), Asc(Call("ROUND", x, Lit(3)))}
	return map[string]func(d, o *DataFrame) *DataFrame{
		"Filter":      func(d, _ *DataFrame) *DataFrame { return d.Filter(k.Ne(3)) },
		"With":        func(d, _ *DataFrame) *DataFrame { return d.With(Call("%", id, Lit(300)).As("id")) },
		"Explode":     func(d, _ *DataFrame) *DataFrame { return d.With(SQLExpr("[k, 7]").As("k")).Explode("k") },
		"OrderBy":     func(d, _ *DataFrame) *DataFrame { return d.OrderBy(Asc(k)) },
		"top":         func(d, _ *DataFrame) *DataFrame { return d.OrderBy(byAll...).Offset(1).Limit(700) },
		"Distinct":    func(d, _ *DataFrame) *DataFrame { return d.With(Lit(1).As("id"), Lit(0.5).As("x")).Distinct() },
		"DistinctOn":  func(d, _ *DataFrame) *DataFrame { return d.OrderBy(byAll...).DistinctOn("s") },
		"groups":      func(d, _ *DataFrame) *DataFrame { return groups(d, "k", "s") },
		"total":       func(d, _ *DataFrame) *DataFrame { return groups(d) },
		"partitions":  func(d, _ *DataFrame) *DataFrame { return d.With(Sum(x).Over(PartitionBy("k")).As("x")) },
		"rank":        func(d, _ *DataFrame) *DataFrame { return d.With(Rank().Over(Window{}.OrderBy(Asc(s))).As("k")) },
		"subquery":    func(d, o *DataFrame) *DataFrame { return d.Filter(id.Lt(o.GroupBy().Agg(Avg(id)))) },
		"Union":       func(d, o *DataFrame) *DataFrame { return d.Union(o) },
		"twice":       func(d, _ *DataFrame) *DataFrame { return d.Union(d) },
		"Join":        func(d, o *DataFrame) *DataFrame { return d.Join(ids(o), "id") },
		"LeftJoin":    func(d, o *DataFrame) *DataFrame { return d.LeftJoin(ids(o), "id") },
		"RightJoin":   func(d, o *DataFrame) *DataFrame { return d.RightJoin(ids(o), "id") },
		"FullJoin":    func(d, o *DataFrame) *DataFrame { return d.FullJoin(ids(o), "id") },
		"AntiJoin":    func(d, o *DataFrame) *DataFrame { return d.AntiJoin(ids(o), "id") },
		"self join":   func(d, _ *DataFrame) *DataFrame { return d.SemiJoin(ids(d), "id") },
		"Share":       func(d, _ *DataFrame) *DataFrame { return d.Share(1, 2) },
		"only shares": func(d, _ *DataFrame) *DataFrame { return d.Share(1, 2).Union(d.Share(0, 2)) },
	}
}()

// pickOne returns a random entry of a map.
func pickOne[T any](r *rand.Rand, all map[string]T) (string, T) {
	var names []string
	for name := range all {
		names = append(names, name)
	}
	slices.Sort(names)
	name := names[r.IntN(len(names))]
	return name, all[name]
}

// randomFrame returns a source with up to three steps, and their names.
func randomFrame(r *rand.Rand, sources map[string]frameMaker) (text string, frame frameMaker) {
	text, frame = pickOne(r, sources)
	for range r.IntN(4) {
		name, step := pickOne(r, shareSteps)
		otherName, other := pickOne(r, sources)
		before := frame
		frame = func(e *Engine) *DataFrame { return step(before(e), other(e)) }
		text += fmt.Sprintf(" | %s (%s)", name, otherName)
	}
	return text, frame
}

// sortedLines returns the rows of d as texts, without the last digits of FLOATs.
func sortedLines(t *testing.T, d *DataFrame) (lines []string) {
	t.Helper()
	rows, err := d.Collect(t.Context())
	_, all := ReadAll(t, rows, err)
	for _, row := range all {
		cells := make([]string, len(row))
		for i, v := range row {
			cells[i] = v.String()
			if v.Valid && v.Type == Float {
				cells[i] = fmt.Sprintf("%.2f", v.Float)
			}
		}
		lines = append(lines, strings.Join(cells, "|"))
	}
	slices.Sort(lines)
	return lines
}

func wantSameLines(t *testing.T, what string, got, want []string) {
	t.Helper()
	slices.Sort(got)
	if slices.Equal(got, want) {
		return
	}
	at := 0
	for at < min(len(got), len(want)) && got[at] == want[at] {
		at++
	}
	t.Errorf("%s: the shares have %d rows, and the whole %d; the first that differ:\n got %q\nwant %q",
		what, len(got), len(want), got[at:min(at+2, len(got))], want[at:min(at+2, len(want))])
}

// To repeat one frame, use -run 'TestSharesHaveEachRowOnce/nodes=3/seed=17$'.
func TestSharesHaveEachRowOnce(t *testing.T) {
	t.Parallel()
	for _, n := range []int{1, 3} {
		t.Run(fmt.Sprint("nodes=", n), func(t *testing.T) {
			nodes := OpenNodes(t, n, 1, Options{Threads: 3})
			for i, e := range nodes {
				Core(e).ChunkRows = 400 + 170*i
				Core(e).ShareFilesAlways()
			}
			sources := shareSources(t, nodes[0])
			for seed := range testsize.Of(5, 15, 400) {
				t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
					checkRandomShares(t, NewRand(uint64(seed*n)), nodes, sources)
				})
			}
		})
	}
}

// checkRandomShares computes each share on any node, with other threads, caches and later steps.
func checkRandomShares(t *testing.T, r *rand.Rand, nodes []*Engine, sources map[string]frameMaker) {
	text, frame := randomFrame(r, sources)
	t.Log(text)
	count := []int{1, 2, 3, 3, 5, 7}[r.IntN(6)]
	var got []string
	for index := range count {
		e := nodes[r.IntN(len(nodes))]
		RunAll(t, e, fmt.Sprint("SET threads = ", 1+r.IntN(3)))
		if r.IntN(4) == 0 {
			Uncache(e)
		}
		own := frame(e).Share(index, count)
		switch r.IntN(4) {
		case 0: // this needs no order
			own = own.GroupBy("id", "k", "x", "s").Agg(Count()).
				With(SQLExpr("range(count)").As("count")).Explode("count").Drop("count")
		case 1: // and this needs it beyond a join
			own = own.CrossJoin(FromSQL(e, "SELECT 1 AS one")).Offset(0).Drop("one")
		}
		got = append(got, sortedLines(t, own)...)
	}
	wantSameLines(t, fmt.Sprint(count, " shares of ", text), got, sortedLines(t, frame(nodes[0])))
}

func TestSharesOfChainsHaveTheRowsOfTheModel(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Threads: 2})
	table := createModelTable(t, e)
	for seed := range len(chainSteps) * testsize.Of(1, 1, 30) {
		g := chainMaker{Rand: NewRand(uint64(seed)), t: t, engine: e, table: table}
		m, count := g.chain(chainSteps[seed%len(chainSteps)]), 2+seed%3
		var got, want []string
		for index := range count {
			_, rows, err := collectCells(t.Context(), m.frame.Share(index, count))
			if err != nil {
				t.Fatalf("seed %d, %s: %v", seed, m.text, err)
			}
			for _, cells := range rows {
				got = append(got, modelCellsText(cells))
			}
		}
		for _, row := range m.rows {
			want = append(want, modelCellsText(row.cells))
		}
		slices.Sort(want)
		wantSameLines(t, fmt.Sprint("seed ", seed, ", ", m.text), got, want)
	}
}
