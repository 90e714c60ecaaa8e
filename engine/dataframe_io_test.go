package engine_test

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"testing/iotest"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

func TestFramesReadReadersAndFileSystems(t *testing.T) {
	t.Parallel()
	const text, want = "a,b\n5,x\n6,y\n", "a INT, b STRING; 5, 'x'; 6, 'y'"
	dir := t.TempDir()
	whole := FromReader(OpenEngine(t, Options{}), strings.NewReader(text), "a.csv")
	formats := []string{"a.csv.gz", "a.parquet", "a.jsonl"}
	for _, name := range formats {
		must(whole.WriteFile(t.Context(), filepath.Join(dir, name)))
	}
	var zipped bytes.Buffer
	w := zip.NewWriter(&zipped)
	if err := errors.Join(w.AddFS(os.DirFS(dir)), w.Close()); err != nil {
		t.Fatal(err)
	}
	archive := must(zip.NewReader(bytes.NewReader(zipped.Bytes()), int64(zipped.Len())))
	eachQuerier(t, func(t *testing.T, q Querier, _ bool) {
		for _, name := range formats {
			d := FromReader(q, bytes.NewBuffer(must(os.ReadFile(filepath.Join(dir, name)))), name)
			for _, d := range []*DataFrame{d, d, FromFS(q, os.DirFS(dir), name), FromFS(q, archive, name)} {
				wantFrame(t, d, want)
			}
		}
		sameName := func(text string) *DataFrame { return FromReader(q, strings.NewReader(text), "[a].csv") }
		both := sameName("a,b\n5,x\n").Union(sameName("a,b\n6,y\n"))
		if got := rowsInOneLine(both.Collect(ReadOnly(t.Context()))); got != want {
			t.Errorf("two readers of one name: %s", got)
		}
		files := fstest.MapFS{"d/1.csv": {Data: []byte("a,b\n5,x\n")}, "d/2.csv": {Data: []byte("b,a\ny,6\n")}}
		all := FromFS(q, files, "**/*.csv")
		wantFrame(t, all, want)
		wantFrame(t, FromFS(q, files, "d/"), want)
		files["d/2.csv"].Data = []byte("b,a\ny,7\n")
		wantFrame(t, all, strings.Replace(want, "6", "7", 1))

		wantFrameError(t, FromFS(q, files, "*.csv"), "FromFS: open *.csv: there is no such file")
		wantFrameError(t, FromFS(q, fstest.MapFS{"_delta_log/0.json": {}, "a.parquet": {}}, "."), "a Delta table")
		wantFrameError(t, FromFS(q, nil, "d"), "no file system")
		wantFrameError(t, FromReader(q, nil, ""), "no reader")
		cutShort := io.MultiReader(strings.NewReader(text), iotest.ErrReader(io.ErrUnexpectedEOF))
		wantFrameError(t, FromReader(q, cutShort, "a.csv"), "FromReader: read a.csv: unexpected EOF")
	})
}

func TestFramesHaveTheLateColumnsOfLargeFiles(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	text := strings.Repeat(`{"s":"`+strings.Repeat("x", 1000)+"\"}\n", 17_000) + `{"late":7}`
	client := ServeTo(t, e, remote.ServeOptions{})
	for _, d := range []*DataFrame{
		FromReader(e, strings.NewReader(text), "a.jsonl"), FromFile(client, WriteFile(t, "a.jsonl", text)),
	} {
		wantFrame(t, d.Filter(Col("s").IsNull()), "s STRING, late INT; NULL, 7")
	}
}

func TestAClientSendsStructsWithTheirTypes(t *testing.T) {
	t.Parallel()
	type row struct {
		At    time.Time
		Times []time.Time
		Took  time.Duration
		Bytes []byte
		ID    [16]byte
		Small float32
		Map   map[string]uint64
		Any   any
	}
	at := time.Unix(1e9, 0)
	rows := []row{{at, []time.Time{at}, time.Hour, []byte{0, 255}, [16]byte{1}, 0.5, map[string]uint64{"a": 5}, "x"}, {At: at}}
	e := OpenEngine(t, Options{})
	var got []string
	for _, q := range []Querier{e, ServeTo(t, e, remote.ServeOptions{})} {
		RunAll(t, q, "SET TimeZone = 'Asia/Tokyo'")
		must(FromStructs(q, rows).With(Col("At").Cast("TIMESTAMPTZ").As("z")).ReplaceTable(t.Context(), "u"))
		saved := FromTable(e, "u")
		got = append(got, fmt.Sprint(must(saved.Schema(t.Context())), frameText(t, saved)))
	}
	if got[0] != got[1] {
		t.Errorf("engine: %s\nclient: %s", got[0], got[1])
	}
}

func TestFramesReplaceAndExtendTables(t *testing.T) {
	t.Parallel()
	eachQuerier(t, func(t *testing.T, q Querier, _ bool) {
		ctx, a := t.Context(), Col("a")
		RunAll(t, q, "CREATE TABLE `u v` (a INT, b STRING, c INT DEFAULT 9)")
		rows := FromStructs(q, []struct {
			B string
			A int
		}{{"x", 5}, {"y", 6}})
		if r, err := rows.InsertInto(ctx, "u v"); r.Rows != 2 || err != nil {
			t.Errorf("InsertInto: %+v, %v", r, err)
		}
		u := FromTable(q, "u v")
		wantFrame(t, u, "a INT, b STRING, c INT; 5, 'x', 9; 6, 'y', 9")
		wantFrame(t, must(u.Filter(a.Gt(5)).Select(a).ReplaceTable(ctx, "u v")), "a INT; 6")
		must(FromReader(q, strings.NewReader("a\n7\n"), "a.csv").InsertInto(ctx, "u v"))
		wantFrame(t, u, "a INT; 6; 7")
		_, err := rows.InsertInto(ctx, "u v")
		if e, ok := errors.AsType[*Error](err); !ok || e.Pos >= 0 || !strings.Contains(e.Msg, "has no column B") {
			t.Errorf("a column too many: %v", err)
		}
		if _, err := u.InsertInto(ReadOnly(ctx), "u v"); err == nil {
			t.Error("InsertInto ignores ReadOnly")
		}
	})
}

func TestInsertIntoShowsNoGeneratedText(t *testing.T) {
	t.Parallel()
	var traced string
	trace := func(ctx context.Context, s StatementInfo) (context.Context, func(StatementInfo)) {
		traced = s.Kind
		return ctx, func(StatementInfo) {}
	}
	e := OpenEngine(t, Options{Trace: trace})
	RunAll(t, e, "CREATE TABLE u (a INT)")
	d := FromSQL(e, "SELECT 5 AS b")
	for _, c := range []struct {
		d           *DataFrame
		table, want string
	}{
		{d, "u", "has no column b"}, {d, "v", "unknown table v"}, {d.Drop("b"), "u", "without columns"},
	} {
		_, err := c.d.InsertInto(t.Context(), c.table)
		if e, ok := errors.AsType[*Error](err); !ok || e.Pos >= 0 || !strings.Contains(e.Msg, c.want) {
			t.Errorf("got %v, want %s", err, c.want)
		}
		if traced != "DataFrame" {
			t.Errorf("the trace has the kind %s", traced)
		}
	}
}

func TestTheSQLOfAFrameGivesItsRows(t *testing.T) {
	t.Parallel()
	type row struct {
		N    *int
		Tags []string
		At   time.Time
	}
	at := time.Date(2023, 5, 6, 7, 8, 9, 0, time.UTC)
	for _, dialect := range []string{"standard", "duckdb", "postgres", "mysql"} {
		e := OpenEngine(t, Options{})
		RunAll(t, e, recordedTable, "SET dialect = '"+dialect+"'")
		d, i, none := FromTable(e, "t"), Col("i"), []int{}
		frames := framesWithSQL(e)
		frames["texts"] = d.Select(Lit("it's $1 -- ?").As("a"), Lit("\\'\x001\n\xffé").As("b"), Lit(nil).As("c"))
		frames["numbers"] = d.Select(Call("-", Lit(-5)).As("a"), Lit(0.1).Add(0.2).As("b"), Lit(true).As("c"))
		frames["decimal"] = d.Select(Col("m").Gt(big.NewRat(124999, 100000)).As("a"))
		frames["constant key"] = d.OrderBy(Desc(Lit(1))).Select(i)
		frames["times"] = d.Filter(Col("t").Add(time.Hour).Gt(at)).Select(i)
		frames["lists"] = d.Filter(i.Gt(0)).Select(i.In().As("a"), i.In(none, 3, none, []int{4, 5}, none).As("b"),
			i.In(none, none).As("c"), i.InSet(SetOf(7)).As("d"), SQLExpr("i IN ?", []int{3}).As("e"))
		frames["structs"] = FromStructs(e, []row{{new(-1), []string{`a"b`}, at}, {At: at}})
		frames["no structs"] = FromStructs(e, []row{})
		for name, d := range frames {
			text, err := d.SQL(t.Context())
			if got, want := rowsInOneLine(e.Query(t.Context(), text)), frameText(t, d); err != nil || got != want {
				t.Errorf("%s in %s: %v\n%s\n got %s\nwant %s", name, dialect, err, text, got, want)
			}
		}
		for want, d := range map[string]*DataFrame{
			"FromReader has no text": FromReader(e, strings.NewReader("a\n5\n"), "a.csv"),
			"unknown function":       d.Select(Call("nope")),
			"an empty DataFrame":     nil,
		} {
			if _, err := d.SQL(t.Context()); !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("got %v, want %s", err, want)
			}
		}
	}
}

func TestTheSQLOfAFrameWritesTimesForTheirPlaces(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	RunAll(t, e, "SET dialect = 'duckdb'", "SET TimeZone = 'Asia/Tokyo'",
		"CREATE TABLE u (z TIMESTAMPTZ, p TIMESTAMP, d DATE)",
		"INSERT INTO u VALUES ('2024-01-02 00:00:00', '2024-01-01 15:00:00', '2024-01-02')")
	at := time.Date(2024, 1, 2, 0, 0, 0, 0, time.FixedZone("", 9*3600))
	for _, name := range []string{"z", "p", "d"} {
		d := FromTable(e, "u").Filter(Col(name).Eq(at)).Filter(Col(name).In([]time.Time{at, at.AddDate(1, 0, 0)}))
		text := must(d.SQL(t.Context()))
		got, want := rowsInOneLine(e.Query(t.Context(), text)), frameText(t, d)
		if got != want || !strings.Contains(got, "2024") {
			t.Errorf("%s\n got %s\nwant %s", text, got, want)
		}
	}
}
