package engine_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// querierFunc is a Querier of the user's own, which == cannot compare.
type querierFunc func(context.Context, string, ...any) (*Rows, error)

func (f querierFunc) Query(ctx context.Context, text string, args ...any) (*Rows, error) {
	return f(ctx, text, args...)
}

// eachQuerier calls f for each sort of Querier, with the table t. isClient says that it refuses Go
// code.
func eachQuerier(t *testing.T, f func(t *testing.T, q Querier, isClient bool)) {
	open := func(t *testing.T) *Engine { return OpenEngine(t, Options{Threads: 2}) }
	client := func(t *testing.T) *remote.Client { return ServeTo(t, open(t), remote.ServeOptions{}) }
	nodes := func(t *testing.T) *Engine { return OpenNodes(t, 3, 2, Options{Threads: 2})[1] }
	for name, open := range map[string]func(t *testing.T) Querier{
		"engine":        func(t *testing.T) Querier { return open(t) },
		"session":       func(t *testing.T) Querier { return must(NewSession(t.Context(), open(t))) },
		"transaction":   func(t *testing.T) Querier { return must(open(t).Begin(t.Context())) },
		"wrapper":       func(t *testing.T) Querier { return querierFunc(open(t).Query) },
		"3 nodes":       func(t *testing.T) Querier { return nodes(t) },
		"client":        func(t *testing.T) Querier { return client(t) },
		"client's Conn": func(t *testing.T) Querier { return must(client(t).Begin(t.Context())).Conn },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			q := open(t)
			RunAll(t, q, recordedTable)
			f(t, q, strings.HasPrefix(name, "client"))
		})
	}
}

func wantFrame(t *testing.T, d *DataFrame, want string) {
	t.Helper()
	if got := frameText(t, d); got != want {
		t.Errorf("\n got %s\nwant %s", Head(got), want)
	}
}

func wantFrameError(t *testing.T, d *DataFrame, want string) {
	t.Helper()
	if got := frameText(t, d); !strings.HasPrefix(got, "error: ") || !strings.Contains(got, want) {
		t.Errorf("got %s, want an error with %s", Head(got), want)
	}
}

// framesWithSQL returns frames over t by the queries that say the same.
func framesWithSQL(q Querier) map[string]*DataFrame {
	all, i, k, l := FromTable(q, "t"), Col("i"), Col("k"), Col("l")
	d, pair := all.Select(i, k), SQLExpr("{a: i, `b c`: k}").As("x")
	most := d.GroupBy().Agg(Max(i))
	return map[string]*DataFrame{
		"SELECT * FROM t":                       all,
		"SELECT k AS `K 2` FROM t":              d.Drop("i").Rename("k", "K 2"),
		"SELECT UNNEST(l) AS l, i FROM t":       all.Select(l, i).Explode("l"),
		"SELECT k, i AS a, k AS `b c` FROM t":   d.Select(k, pair).Explode("x"),
		"SELECT k AS `b c`, l[2] AS l FROM t":   all.With(pair).Select(Col("x").Field("b c"), l.Index(2)),
		"SELECT i::DECIMAL(5, 1) AS i FROM t":   d.Select(i.Cast("decimal(5, 1) -- exact")),
		"SELECT (i + 1) * k AS x FROM t":        d.Select(SQLExpr("i + :n -- one", sql.Named("n", 1)).Mul(k).As("x")),
		"SELECT i, k FROM t WHERE i = 7":        d.Filter(i.Eq(most)).Filter(k.In(d.Select(k))).Filter(Call("EXISTS", Lit(d))),
		"SELECT i, k FROM t WHERE i IN (3, 4)":  d.Filter(i.In([]int{3, 4})).Filter(Call("between", i, k, Lit(5))),
		"SELECT i, 5 AS n FROM t WHERE k = 2":   FromSQL(q, "SELECT i, $2 AS n FROM t WHERE k=$1;", 2, 5).Filter(i.Gt(0)),
		"SELECT i, k FROM t WHERE i < 7":        FromSQL(q, "WITH step1 AS (FROM ?) FROM step1 WHERE i < ? LIMIT?", d, most, 5),
		"SELECT ARG_MAX(s, i) `arg_max` FROM t": all.GroupBy().Agg(CallAgg("ARG_MAX", Col("s"), i)),
		"SELECT '21' AS `string_agg`":           d.GroupBy().Agg(CallAgg("string_agg", SQLExpr("DISTINCT k, '' ORDER BY k DESC"))),

		"SELECT CASE WHEN i > 5 THEN k WHEN b THEN 0 END `case` FROM t": all.Select(When(i.Gt(5), k, When(Col("b"), 0, nil))),
		"SELECT LIST_FILTER(l, x -> x > k * 5) AS l FROM t":             all.Select(Call("LIST_FILTER", l, SQLExpr("x -> x > ?", k.Mul(5))).As("l")),
		"SELECT QUANTILE_CONT(i, [0.25, 0.5]) AS q FROM t":              d.GroupBy().Agg(CallAgg("quantile_cont", i, Lit([]float64{0.25, 0.5})).As("q")),
		"SELECT REGEXP_EXTRACT(u, '(.)(.)', ['x', 'y']) AS x FROM t":    all.Select(Call("regexp_extract", Col("u"), Lit("(.)(.)"), Lit([]string{"x", "y"})).As("x")),
		"PIVOT t ON s USING SUM(i) GROUP BY k ORDER BY k":               all.GroupBy("k").Pivot("s", Sum(i)).OrderBy(Asc(k)),
		"PIVOT (SELECT k FROM t) ON k USING COUNT(*)":                   all.GroupBy().Pivot("k", Count()),
		"PIVOT t ON i IN (7, NULL, 4 AS x) USING SUM(k) GROUP BY u":     all.GroupBy("u").Pivot("i", Sum(k), 7, nil, Lit(4).As("x")),
		"SELECT i, k, k AS k_right FROM t WHERE k = 2 ORDER BY i":       d.Join(d, "i", SQLExpr("k = k_right")).OrderBy(Asc(i)),
	}
}

func TestFramesEqualTheirSQLOnEveryQuerier(t *testing.T) {
	t.Parallel()
	eachQuerier(t, func(t *testing.T, q Querier, _ bool) {
		for query, d := range framesWithSQL(q) {
			want := rowsInOneLine(q.Query(t.Context(), query))
			wantFrame(t, d, want)
			columns, err := d.Schema(t.Context())
			var head []string
			for _, c := range columns {
				head = append(head, c.Name+" "+c.SQLType)
			}
			if err != nil || !strings.HasPrefix(want, strings.Join(head, ", ")+";") {
				t.Errorf("%s has the schema %v, %v", query, columns, err)
			}
		}
		d := FromTable(q, "t").Filter(Col("k").Eq(2)).Select(Col("i"), Col("s"))
		wantFrame(t, must(d.Save(t.Context(), "Step1")).Join(FromTable(q, "STEP1"), "i", "s").OrderBy(Asc(Col("i"))), frameText(t, d))
		if plan, err := d.Explain(t.Context()); !strings.Contains(plan, "k = 2") {
			t.Errorf("the plan is %s, %v", plan, err)
		}
		path := filepath.Join(t.TempDir(), `it\'s.csv`)
		if r, err := d.WriteFile(t.Context(), path); r.Rows != 2 || string(must(os.ReadFile(path))) != "i,s\n3,b a\n7,A_\n" {
			t.Errorf("WriteFile: %+v, %v", r, err)
		}
		var shown strings.Builder
		err := d.With(Lit("日本\n").As("x"), Col("s").Cast("INT")).Show(t.Context(), &shown, 1)
		if want := "  i     s  x\nINT   INT  STRING\n---  ----  ------\n  3  NULL  日本\\n\n…\nwarning: "; !strings.HasPrefix(shown.String(), want) {
			t.Errorf("Show: %v\n%s", err, &shown)
		}
	})
}

func TestFramesFollowTheDialectOfTheirSession(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	RunAll(t, e, recordedTable)
	for _, q := range []Querier{e, ServeTo(t, e, remote.ServeOptions{})} {
		for dialect, half := range map[string]string{"postgres": "3", "duckdb": "3.5", "mysql": "3.5"} {
			RunAll(t, q, "SET dialect = '"+dialect+"'")
			for query, d := range framesWithSQL(q) {
				_, want, _ := strings.Cut(rowsInOneLine(q.Query(t.Context(), query)), ";")
				if got := frameText(t, d); want == "" || !strings.HasSuffix(got, ";"+want) {
					t.Errorf("%s in %s: %s, want %s", query, dialect, got, want)
				}
			}
			i := Col("i")
			d := FromTable(q, "t").Over(Window{}, Quantile(i, 0.25)).OrderBy(Asc(i)).
				Select(i.Div(2).As(""), Col("s").Like(`_\_`), Col("quantile"), Call("/", Lit(7), Lit(2)))
			want := strings.ReplaceAll("; NULL, NULL, 4.0, #; 1.5, false, 4.0, #; 3.5, true, 4.0, #", "#", half)
			if got := frameText(t, d); !strings.HasSuffix(got, want) {
				t.Errorf("%s: %s", dialect, got)
			}
		}
	}
}

func arrowBatch(t *testing.T, schema *arrow.Schema, rows string) arrow.RecordBatch {
	b, _, err := array.RecordFromJSON(memory.DefaultAllocator, schema, strings.NewReader(rows))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(b.Release)
	return b
}

func TestFramesReadGoValuesAndRunGoCodeExceptOnClients(t *testing.T) {
	t.Parallel()
	type visit struct {
		K      int `db:"k"`
		At     time.Time
		Tags   []string
		Size   *uint64
		Secret string `json:"-"`
	}
	visits := []visit{{K: 1, At: time.Unix(1e9, 0), Tags: []string{"a"}, Size: new(uint64(1 << 63))}, {K: 5, At: time.Unix(0, 0)}}
	schema := arrow.NewSchema([]arrow.Field{{Name: "n", Type: arrow.PrimitiveTypes.Uint64}, {Name: "d", Type: arrow.FixedWidthTypes.Date32},
		{Name: "l", Type: arrow.ListOf(arrow.PrimitiveTypes.Int8)}}, nil)
	narrow, wide := arrowBatch(t, schema, `[{"n": 1, "d": "2024-01-02", "l": [1, 2]}]`), arrowBatch(t, schema, `[{"n": "18446744073709551615"}]`)
	file := WriteFile(t, "it's.sor", "<5> <a>\n<6> <b>\n")
	eachQuerier(t, func(t *testing.T, q Querier, isClient bool) {
		k, structs := FromTable(q, "t").Select(Col("k")), FromStructs(q, visits)
		for want, d := range map[string]*DataFrame{
			`k INT, At TIMESTAMP, Tags STRING[], Size LONG_DIGITS; 1, '2001-09-09 01:46:40', '["a"]', '9223372036854775808'; ` +
				`5, '1970-01-01 00:00:00', NULL, NULL`: structs,
			"n LONG_DIGITS, d DATE, l INT[]; '1', '2024-01-02', '[1,2]'; '18446744073709551615', NULL, NULL": FromArrow(q, schema, narrow, wide),

			"year INT; 2001":                  k.Join(structs, "k").SemiJoin(structs, "k").Select(Call("year", Col("At"))),
			"count INT, sum INT; 5000, 25000": FromStructs(q, slices.Repeat([]*visit{&visits[1]}, 5000)).GroupBy().Agg(Count(), Sum(Col("k"))),
			"value INT; 4; NULL":              FromStructs(q, []*int{new(4), nil}),
			"count INT; 2":                    structs.GroupBy().Agg(Count()),
			"count INT; 0":                    FromStructs(q, visits[:0]).GroupBy().Agg(Count()),
			"n INT, d DATE, l INT[]":          FromArrow(q, schema),
			"n INT, c1 STRING; 6, 'b'":        FromFile(q, file, "n").Filter(Col("n").Gt(5)),
			"func INT; -2; -1; -2":            k.Select(Func1(func(x int64) int64 { return -x }, Col("k"))),
			"func INT; 0; 0; 0":               k.Select(Func1(func(int64) int64 { return 0 }, Col("k"))),
			"k INT, x INT; 2, 0; 2, 1":        eachTwice(k.Limit(1), "x"),
			"k INT":                           k.Local().Limit(0),
		} {
			hasCode := strings.HasPrefix(want, "func") || strings.HasPrefix(want, "k INT, x") || want == "k INT"
			if !isClient || !hasCode {
				wantFrame(t, d, want)
			} else {
				wantFrameError(t, d, "needs an engine in this process")
			}
		}
		_, onlyText := q.(querierFunc)
		if n, err := countRows.Run(t.Context(), k.Union(structs.Select(Col("k"))), struct{}{}); (n == 5) == (isClient || onlyText) {
			t.Errorf("a fold counts %d rows, %v", n, err)
		}
	})
}

func TestFramesSeeTheChangesOfTheirTransaction(t *testing.T) {
	t.Parallel()
	e := OpenNodes(t, 3, 1, Options{Threads: 2})[0]
	Core(e).ChunkRows = 10
	RunAll(t, e, "CREATE TABLE t AS FROM RANGE(100) r(i)")
	tx := must(e.Begin(t.Context()))
	d := FromTable(tx, "t")
	RunAll(t, tx, "DELETE FROM t WHERE i % 2 = 0", "INSERT INTO t VALUES (-1)", "ALTER TABLE t RENAME i TO j")
	if set, err := d.CollectSet(t.Context(), "j"); err != nil || set.Len() != 51 {
		t.Errorf("%v, %v", set, err)
	}
	must(d.Save(t.Context(), "u"))
	wantFrameError(t, d.Union(e.Table("t")), "Union: the DataFrames are of two engines, connections or transactions")
	tx.Rollback()
	wantFrameError(t, d, ErrTxDone.Error())
	wantFrameError(t, e.Table("u"), "unknown table u")
}

func TestErrorsOfFramesNameTheirStep(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	RunAll(t, e, recordedTable)
	cyclic := map[string]any{}
	cyclic["self"] = cyclic
	for _, q := range []Querier{e, ServeTo(t, e, remote.ServeOptions{})} {
		d, i := FromTable(q, "t"), Col("i")
		for want, d := range map[string]*DataFrame{
			"error: Filter: cannot compare STRING with INT (at s, i)": d.Filter(Col("s").Gt(i)),
			"error: With: a subquery used as a value":                 d.With(Lit(d.Select(i))),
			"error: line 2, column 5: FromSQL: unknown column zz":     FromSQL(q, "SELECT ?,\n ?, zz FROM t", 1, 2),
			"error: line 1, column 5: With: unknown column zz":        d.With(SQLExpr("? + zz", i)),
			"FromSQL: more than one statement":                        FromSQL(q, "FROM t; DROP TABLE t"),
			"FromSQL: the statement has 1 parameter":                  FromSQL(q, "SELECT ?"),
			"FromSQL: the SQL text is empty":                          FromSQL(q, "-- nothing"),
			"FromSQL:":                                                FromSQL(q, "DELETE FROM t RETURNING i"),
			"Filter: this ) has no matching (":                        d.Filter(SQLExpr("b) OR (TRUE")),
			"Select: unexpected , after a type":                       d.Select(i.Cast("INT, 1")),
			"Select: unknown function":                                d.Select(Call("ABS(1), `ABS", i)),
			"error: Select:":                                          d.Select(Lit(cyclic)),
			`Drop: no column "I"`:                                     d.Drop("I"),
			`Rename: there is a column "k" already`:                   d.Rename("i", "k"),
			"ABS is no aggregate":                                     d.GroupBy().Agg(CallAgg("abs", i)),
			"error: Explode:":                                         d.Explode("i"),
			`Pivot: no column "x"`:                                    d.GroupBy().Pivot("x", Count()),
			"error: FromStructs:":                                     FromStructs(q, []struct{ hidden int }{{1}}),
			"FromStructs: field C":                                    FromStructs(q, []struct{ C chan int }{}),
			"FromArrow: the rows have no columns":                     FromArrow(q, nil),
			"an empty DataFrame":                                      d.Union(FromTable(nil, "t")),
		} {
			wantFrameError(t, d.Limit(5), want)
		}
		_, err := FromTable(q, "tt").Schema(t.Context())
		if e := new(Error); !errors.Is(err, ErrNoTable) || !errors.As(err, &e) || e.SQLState() != "42P01" || e.Hint == "" {
			t.Errorf("an unknown table: %#v", err)
		}
		_, errSave := d.Select().Save(t.Context(), "u")
		_, errWrite := d.Select().WriteFile(t.Context(), filepath.Join(t.TempDir(), "x.parquet"))
		if err := errors.Join(errSave, errWrite); strings.Count(fmt.Sprint(err), "without columns") != 2 {
			t.Errorf("no columns: %v", err)
		}
		if _, err := d.Save(ReadOnly(t.Context()), "u"); err == nil {
			t.Error("Save ignores ReadOnly")
		}
		if _, err := d.WriteFile(t.Context(), filepath.Join(t.TempDir(), "x.what")); !strings.Contains(fmt.Sprint(err), "known format") {
			t.Errorf("WriteFile: %v", err)
		}
	}
	for _, q := range []Querier{nil, (*Engine)(nil), (*Conn)(nil), (*Tx)(nil), new(Tx), new(remote.Client)} {
		wantFrameError(t, FromTable(q, "t"), "empty")
	}
	wantFrameError(t, FromFile(e, WriteFile(t, "x.sor", "<5>\n"), "a", "b"), "FromFile: 2 names for 1 column")
	wantFrameError(t, FromStructs(e, []struct{ F any }{{1i}}), "row 1: field F")
	if _, err := FromFile(e, filepath.Join(t.TempDir(), "x.csv")).Collect(t.Context()); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a missing file: %v", err)
	}
}

func TestAwkwardNamesAndTextsStayAsTheyAre(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	names := []string{"a", "A", "", "column", "a:1", "`", `"`, `\'`, `\`, "a.b", "*", "all", "select", "current_date", "$1", "--", "\n", "ſ", "right", "w", "1"}
	for _, q := range []Querier{e, ServeTo(t, e, remote.ServeOptions{})} {
		var columns []Expr
		var keys []any
		var order []Order
		for _, name := range names {
			columns, keys, order = append(columns, Lit(name).As(name)), append(keys, name), append(order, Desc(Col(name)))
		}
		d := FromSQL(q, `SELECT 'it\'s' AS x, 1 AS x`).Filter(Col("x").Eq("it's")).Filter(SQLExpr(`'\' = ?`, `\`)).Select(slices.Concat(columns, columns)...)
		rows, err := d.Join(d, keys...).Over(PartitionBy(keys...), Count()).GroupBy(keys...).Agg().OrderBy(order...).Collect(t.Context())
		fields, got := ReadAll(t, rows, err)
		for i, name := range names {
			if fields[i].Name != name || got[0][i].Str != name {
				t.Errorf("column %q is called %q, and has %q", name, fields[i].Name, got[0][i].Str)
			}
		}
	}
}

func TestATraceSeesOneStatementForAFrame(t *testing.T) {
	t.Parallel()
	var seen []string
	e := OpenEngine(t, Options{Trace: func(ctx context.Context, s StatementInfo) (context.Context, func(StatementInfo)) {
		seen = append(seen, s.Kind)
		return ctx, nil
	}})
	wantFrame(t, FromSQL(NewConn(e), "SELECT [7] AS l").Explode("l").GroupBy().Pivot("l", Count()), "7 INT; 1")
	if fmt.Sprint(seen) != "[DataFrame]" {
		t.Errorf("the trace has %v", seen)
	}
}

func TestEveryFunctionCanBeCalledInAFrame(t *testing.T) {
	t.Parallel()
	d, x := FromSQL(OpenEngine(t, Options{}), "SELECT 1 AS x"), Col("x")
	syntax := map[string]Expr{"CASE": When(x.Eq(1), x, x), "CAST": x.Cast("TEXT"), "TRY_CAST": SQLExpr("TRY_CAST(x AS TEXT)"),
		"INTERVAL": SQLExpr("INTERVAL (?) DAY", x), "FILTER": SQLExpr("SUM(x) FILTER (WHERE TRUE)"), "EXISTS": Call("EXISTS", Lit(d))}
	syntax["OVERLAPS"] = SQLExpr("(CURRENT_DATE, CURRENT_DATE + ?) OVERLAPS (CURRENT_DATE, CURRENT_DATE)", x)
	for _, f := range must(new(Engine).Functions(t.Context())) {
		isKnown := func(args []Expr) bool {
			call := d.Select(Call(f.Name, args...))
			if e, ok := syntax[f.Name]; ok {
				call = d.Select(e)
			} else if f.Class == "aggregate" || f.Class == "window" {
				call = d.Over(Window{}, CallAgg(f.Name, args...))
			}
			_, err := call.Schema(t.Context())
			e, failed := errors.AsType[*Error](err)
			return !failed || e.SQLState() != "42601" && !strings.Contains(e.Msg, "unknown function") && e.Stack() == ""
		}
		if !strings.HasPrefix(f.Usage, "FROM ") && !slices.ContainsFunc([][]Expr{{x}, {x, x}, {x, x, x}}, isKnown) {
			t.Errorf("a frame cannot call %s", f.Usage)
		}
	}
}

func TestFramesKnowDeclaredTypes(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Strict: true})
	RunAll(t, e, "CREATE TYPE fit AS ENUM ('small', 'medium', 'large')",
		"CREATE TABLE t (s fit, n SMALLINT, u UUID[], b BLOB, z TIMESTAMPTZ, w DECIMAL(30, 2))",
		"INSERT INTO t (s) VALUES ('large'), ('small'), ('medium')")
	for first, d := range map[string]*DataFrame{
		"{s fit} {n SMALLINT}": e.Table("t"),
		"{s STRING} {n INT}":   FromTable(ServeTo(t, e, remote.ServeOptions{}), "t"), // results travel without domains
	} {
		s := Col("s")
		wantFrame(t, d.Filter(s.Gt("small")).OrderBy(Asc(s)).Select(s), "s STRING; 'medium'; 'large'")
		want := "[" + first + " {u UUID[]} {b BLOB} {z TIMESTAMPTZ} {w DECIMAL(30, 2)}]"
		if got := fmt.Sprint(must(d.Schema(t.Context()))); got != want {
			t.Errorf("the schema is %s", got)
		}
	}
}

func TestFromArrowWarnsOfWhatItLoses(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	schema := arrow.NewSchema([]arrow.Field{{Name: "f", Type: arrow.PrimitiveTypes.Float64}, {Name: "n", Type: arrow.Null}}, nil)
	b := arrowBatch(t, schema, `[{"f": "NaN"}, {"f": 1}]`)
	for _, q := range []Querier{e, ServeTo(t, e, remote.ServeOptions{})} {
		if r, err := Finish(FromArrow(q, schema, b).Collect(t.Context())); len(r.Warnings) != 1 {
			t.Errorf("the warnings are %q, %v", r.Warnings, err)
		}
	}
	wantFrameError(t, FromArrow(e, schema, b, nil), "batch 2 is nil")
	wantFrameError(t, FromArrow(e, arrow.NewSchema(schema.Fields()[:1], nil), b), "batch 1 has another schema")
}

func TestFramesWriteAndShowValuesWithTheirTypes(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	for _, q := range []Querier{e, ServeTo(t, e, remote.ServeOptions{})} {
		d, path := FromSQL(q, "SELECT DATE '2024-01-02' AS d, FROM_HEX('00ff') AS b, ? AS s", "a\xff"), filepath.Join(t.TempDir(), "x.parquet")
		if r, err := d.WriteFile(t.Context(), path); err != nil || r.Warnings != nil {
			t.Errorf("WriteFile: %+v, %v", r, err)
		}
		wantFrame(t, FromSQL(e, "SELECT type FROM parquet_metadata(?) LIMIT 1", path), "type STRING; 'INT32'")
		var shown strings.Builder
		if err := d.Show(t.Context(), &shown, 1); err != nil || !strings.HasSuffix(shown.String(), "2024-01-02  \\x00ff  a\\xff\n") {
			t.Errorf("Show: %v\n%s", err, &shown)
		}
	}
}

func TestAFrameIsATableInAnyStatementOfItsEngine(t *testing.T) {
	t.Parallel()
	e := OpenNodes(t, 3, 1, Options{Threads: 2})[0]
	RunAll(t, e, "CREATE TABLE t (i INT)", "SET dialect = 'postgres'")
	tx, path := must(e.Begin(t.Context())), filepath.Join(t.TempDir(), "x.csv")
	defer tx.Rollback()
	d, i := e.Table("t"), Col("i")
	must(tx.Exec(t.Context(), "INSERT INTO t FROM ?", FromStructs(e, []int{1, 2})))
	must(tx.Exec(t.Context(), "INSERT INTO t FROM ?", FromFile(e, WriteFile(t, "x.sor", "<3>\n"))))
	must(tx.Exec(t.Context(), "MERGE INTO t USING ? AS s ON t.i = s.i WHEN NOT MATCHED THEN INSERT VALUES (s.i)", d.With(i.Add(1).As("i"))))
	must(tx.Exec(t.Context(), "DELETE FROM t WHERE i IN (FROM ?)", d.Filter(i.Lt(3))))
	must(tx.Exec(t.Context(), "SUMMARIZE FROM ?", d))
	must(tx.Exec(t.Context(), "COPY (FROM $1) TO $2 (DELIMITER ';')", d.With(Call("/", i, Lit(2))), path))
	if got := string(must(os.ReadFile(path))); got != "i;/\n3;1.5\n4;2.0\n" {
		t.Errorf("the file has %q", got)
	}
	for _, c := range []struct {
		q           Querier
		query, want string
		frame       *DataFrame
	}{
		{e, "SELECT $1", "can only stand for a table", d},
		{e, "INSERT INTO t VALUES ($1)", "can only stand for a table", d},
		{e, "CREATE VIEW v AS FROM $1", "parameter", d},
		{e, "FROM $1", "Select: unknown function", d.Select(Call("nope"))},
		{e, "FROM $1", "not one of this engine", nil},
		{OpenEngine(t, Options{}), "FROM $1", "not one of this engine", d},
		{ServeTo(t, e, remote.ServeOptions{}), "FROM $1", "needs an engine in this process", d},
	} {
		if got := rowsInOneLine(c.q.Query(t.Context(), c.query, c.frame)); !strings.Contains(got, c.want) {
			t.Errorf("%s: %s, want %s", c.query, got, c.want)
		}
	}
}
