package engine_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

const tasksCSV = `day,k,x,s
2024-01-29,a,4,red fox
2024-01-31,b,,12
2024-02-01,a,9,Ant 7
2024-02-04,b,2,
2024-02-05,a,5,owl
`

// The answers are those of Polars 1.44, but for the differences that dataframes.md names.
func TestEverydayTasksGiveTheirAnswers(t *testing.T) {
	t.Parallel()
	eng, r := OpenEngine(t, Options{Threads: 2}), strings.NewReader(tasksCSV)
	x, s, day := Col("x"), Col("s"), Col("day")
	d := FromFile(eng, WriteFile(t, "d.csv", tasksCSV)).With(day.Cast("DATE")).OrderBy(Asc(day))
	o := FromSQL(eng, "FROM (VALUES ('a', DATE '2024-01-30', 10), ('c', DATE '2024-02-02', 20)) v(k, day, y)")
	inOrder, inAnyOrder := taskChecker(t, false), taskChecker(t, true)

	inOrder(FromReader(eng, r, "d.csv"),
		"2024-01-29,a,4,red fox; 2024-01-31,b,NULL,12; 2024-02-01,a,9,Ant 7; "+
			"2024-02-04,b,2,NULL; 2024-02-05,a,5,owl")
	inOrder(o.Summarize().Select(Col("column_name"), Col("min"), Col("max")),
		"k,a,c; day,2024-01-30,2024-02-02; y,10,20")
	inOrder(d.Select(Cols("", "INT", "FLOAT")), "4; NULL; 9; 2; 5")
	inOrder(o.With(Col("y").Mul(2).As("z")), "a,2024-01-30,10,20; c,2024-02-02,20,40")
	inOrder(o.Rename("y", "z").Drop("day"), "a,10; c,20")
	inOrder(d.Filter(x.Gt(4).And(Col("k").In("a", "c"))), "2024-02-01,a,9,Ant 7; 2024-02-05,a,5,owl")
	inOrder(d.OrderBy(Asc(x).NullsLast()),
		"2024-02-04,b,2,NULL; 2024-01-29,a,4,red fox; 2024-02-05,a,5,owl; "+
			"2024-02-01,a,9,Ant 7; 2024-01-31,b,NULL,12")
	inOrder(d.OrderBy(Desc(x)).Limit(2), "2024-02-01,a,9,Ant 7; 2024-02-05,a,5,owl")
	inOrder(d.Offset(1).Limit(2), "2024-01-31,b,NULL,12; 2024-02-01,a,9,Ant 7")
	inOrder(d.DistinctOn("k"), "2024-01-29,a,4,red fox; 2024-01-31,b,NULL,12")
	inOrder(d.Select(When(x.Gt(4), "high", "low")), "low; low; high; low; high")
	inOrder(d.Select(SQLExpr("TRY_CAST(? AS INT)", s)), "NULL; 12; NULL; NULL; NULL")
	inOrder(d.Select(Func1(strings.ToUpper, s)), "RED FOX; 12; ANT 7; NULL; OWL")
	inOrder(d.GroupBy().Agg(Sum(Cols("").IsNull().Cast("INT"))), "0,0,1,1")
	inOrder(d.Filter(Cols("").IsNull().Not()), "2024-01-29,a,4,red fox; 2024-02-01,a,9,Ant 7; 2024-02-05,a,5,owl")
	inOrder(d.Select(Call("COALESCE", x, Avg(x).Expr())), "4.0; 5.0; 9.0; 2.0; 5.0")
	inOrder(d.Select(LastValue(x).IgnoreNulls().Over(Window{}.Rows(-Unbounded, 0))), "4; 4; 9; 2; 5")
	inOrder(d.Filter(Call("REGEXP_MATCHES", s, Lit("o[wx]"))), "2024-01-29,a,4,red fox; 2024-02-05,a,5,owl")
	inOrder(d.Select(Call("REPLACE", s, Lit(" "), Lit("_"))), "red_fox; 12; Ant_7; NULL; owl")
	inOrder(d.Select(Call("STRING_SPLIT", s, Lit(" ")).As("w")).Explode("w"), "red; fox; 12; Ant; 7; owl")
	inOrder(d.Select(SQLExpr("LIST_TRANSFORM(STRING_SPLIT(s, ' '), w -> LENGTH(w))")),
		"[3,3]; [2]; [3,1]; NULL; [3]")
	inOrder(o.Select(SQLExpr("{'k': k, 'y': y}")), `{"k":"a","y":10}; {"k":"c","y":20}`)
	inAnyOrder(d.GroupBy("k").Agg(Count()), "a,3; b,2")
	inAnyOrder(d.GroupBy("k").Agg(Avg(x), Median(x), CallAgg("LIST", x)), "a,6.0,5.0,[4,9,5]; b,2.0,2.0,[null,2]")
	inAnyOrder(d.GroupBy("k").Agg(Sum(When(x.Gt(4), x, 0))), "a,14; b,0")
	inOrder(d.Select(x.Sub(Avg(x).Over(PartitionBy("k")))), "-2.0; NULL; 3.0; 0.0; -1.0")
	inOrder(d.Select(Rank().Over(PartitionBy("k").OrderBy(Desc(day)))), "3; 2; 2; 1; 1")
	inOrder(d.Select(Sum(x).Over(Window{}.Rows(-Unbounded, 0))), "4; 4; 13; 15; 20")
	inOrder(d.Select(x.Sub(Lag(x, 1))), "NULL; NULL; NULL; -7; 3")
	inOrder(d.LeftJoin(o.Drop("day"), "k"),
		"2024-01-29,a,4,red fox,10; 2024-01-31,b,NULL,12,NULL; 2024-02-01,a,9,Ant 7,10; "+
			"2024-02-04,b,2,NULL,NULL; 2024-02-05,a,5,owl,10")
	inOrder(d.AntiJoin(o, "k"), "2024-01-31,b,NULL,12; 2024-02-04,b,2,NULL")
	inOrder(d.AsOfJoin(o, "k", "day"),
		"2024-01-29,a,4,red fox,NULL; 2024-01-31,b,NULL,12,NULL; 2024-02-01,a,9,Ant 7,10; "+
			"2024-02-04,b,2,NULL,NULL; 2024-02-05,a,5,owl,10")
	inOrder(d.UnionByName(o),
		"2024-01-29,a,4,red fox,NULL; 2024-01-31,b,NULL,12,NULL; 2024-02-01,a,9,Ant 7,NULL; "+
			"2024-02-04,b,2,NULL,NULL; 2024-02-05,a,5,owl,NULL; 2024-01-30,a,NULL,NULL,10; 2024-02-02,c,NULL,NULL,20")
	inAnyOrder(d.GroupBy(Call("MONTH", day)).Pivot("k", Max(x)), "1,4,NULL; 2,9,2")
	inAnyOrder(d.Drop("day").Unpivot("name", "value", "k", "s"),
		"2,k,b; 2,s,NULL; 4,k,a; 4,s,red fox; 5,k,a; 5,s,owl; 9,k,a; 9,s,Ant 7; NULL,k,b; NULL,s,12")
	inOrder(d.Select(Call("STRFTIME", day, Lit("%d/%m"))), "29/01; 31/01; 01/02; 04/02; 05/02")
	inOrder(d.Select(SQLExpr("? + INTERVAL 1 MONTH", day).Cast("DATE")),
		"2024-02-29; 2024-02-29; 2024-03-01; 2024-03-04; 2024-03-05")
	inAnyOrder(d.GroupBy(Call("DATE_TRUNC", Lit("month"), day).Cast("DATE")).Agg(Sum(x)),
		"2024-01-01,4; 2024-02-01,16")
	inOrder(d.Select(Avg(x).Over(Window{}.OrderBy(Asc(day)).Span(-48*time.Hour, 0))), "4.0; 4.0; 9.0; 2.0; 3.5")
	inAnyOrder(o.Select(Call("GENERATE_SERIES", Min(day).Expr(), Max(day).Expr(), Lit(24*time.Hour)).As("day")).
		Explode("day").With(day.Cast("DATE")).LeftJoin(o, "day"),
		"2024-01-30,a,10; 2024-01-31,NULL,NULL; 2024-02-01,NULL,NULL; 2024-02-02,c,20")
}

// taskChecker returns a function that compares the rows of a frame with a text.
func taskChecker(t *testing.T, sorts bool) func(d *DataFrame, want string) {
	return func(d *DataFrame, want string) {
		t.Helper()
		text := frameText(t, d)
		rows := strings.Split(strings.NewReplacer("'", "", ", ", ",").Replace(text), "; ")[1:]
		if sorts {
			slices.Sort(rows)
		}
		if strings.Join(rows, "; ") != want {
			t.Errorf("\n got %s\nwant %s", text, want)
		}
	}
}

// testedTasks returns the code of each task above, in one line.
func testedTasks() (tasks []string) {
	source := must(os.ReadFile("dataframe_tasks_test.go"))
	file := must(parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution))
	text := func(n ast.Node) string { return string(source[n.Pos()-file.FileStart : n.End()-file.FileStart]) }
	oneLine := strings.NewReplacer("\n", "", "\t", "")
	for n := range ast.Preorder(file) {
		if call, ok := n.(*ast.CallExpr); ok && (text(call.Fun) == "inOrder" || text(call.Fun) == "inAnyOrder") {
			tasks = append(tasks, oneLine.Replace(text(call.Args[0])))
		}
	}
	return tasks
}

func TestEverydayTasksAreThoseOfTheManual(t *testing.T) {
	_, section, _ := strings.Cut(string(must(os.ReadFile("../docs/dataframes.md"))), "\n## Everyday tasks\n")
	section, _, _ = strings.Cut(section, "\n## ")
	rows, tasks := regexp.MustCompile("(?m)`([^`]+)` [|]$").FindAllStringSubmatch(section, -1), testedTasks()
	if len(rows) != 40 || len(tasks) != 40 {
		t.Fatalf("the page has %d tasks and the test %d, want 40", len(rows), len(tasks))
	}
	withSQL := 0
	for i, row := range rows {
		if row[1] != tasks[i] {
			t.Errorf("the page has\n%s\nbut the test runs\n%s", row[1], tasks[i])
		}
		if strings.Contains(row[1], "SQL") {
			withSQL++
		}
	}
	if withSQL > 4 {
		t.Errorf("%d tasks need SQL text, want at most 4", withSQL)
	}
}
