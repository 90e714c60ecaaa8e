package engine_test

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

var errRefusedRow = errors.New("refused")

var refuseRow = RegisterFunc("refuse_row", func(int64) (int64, error) { return 0, errRefusedRow })

func TestErrorsAtRunTimeNameTheirStepAndColumn(t *testing.T) {
	t.Parallel()
	e, nodes := OpenEngine(t, Options{}), OpenNodes(t, 3, 1, Options{})
	for _, e := range []*Engine{e, nodes[0]} {
		Core(e).ChunkRows = 100
		RunAll(t, e, "CREATE TABLE t AS SELECT i, 'x' || i AS s, 1e308 + i AS f FROM RANGE(600) r(i)")
	}
	ForcePlans(nodes)
	i, s, f := Col("i"), Col("s"), Col("f")
	huge := i.Mul(int64(math.MaxInt64))
	for name, q := range map[string]Querier{"one": e, "three": nodes[0], "client": ServeTo(t, e, remote.ServeOptions{})} {
		RunAll(t, q, "SET dialect = 'duckdb'")
		d := FromTable(q, "t")
		for want, d := range map[string]*DataFrame{
			`With: .* is not an INT \(in column n, at s\)`:    d.With(s.Cast("INT").As("n")).Filter(Col("n").Gt(0)),
			`With: .* not a number \(in column n, at s\)`:     d.With(s.Cast("DECIMAL(30, 2)").As("n")),
			`With: INT overflow.* \(in column n, at i\)`:      d.With(huge.As("n")).Select(Col("n").Sub(1)),
			`Select: INT overflow.* \(in column n, at i\)`:    d.With(i.Add(1).As("i")).Select(huge.As("n")),
			`Select: .*AS INT\) \(in column n, at f\)`:        d.Select(f.Cast("BIGINT").As("n")),
			`Filter: INT overflow.* \(at i\)`:                 d.Filter(s.Ne("").And(huge.Gt(i))),
			`GroupBy.Agg: SUM.* \(in column n, at f\)`:        d.GroupBy(i.Gt(9).As("k")).Agg(Sum(f).As("n")),
			`Over: SUM.* \(in column n, at f\)`:               d.Over(PartitionBy(), Sum(f).As("n")),
			`With: .*refuse_row: refused \(in column n, at i`: d.With(refuseRow(i).As("n")),
		} {
			for range 3 { // the last plan comes from the cache
				if err := ErrorOf(d.Collect(t.Context())); !regexp.MustCompile(want).MatchString(fmt.Sprint(err)) {
					t.Errorf("%s: got %v, want %s", name, err, want)
				}
			}
		}
		_, err := d.With(huge.As("n")).Save(t.Context(), "u")
		if e := new(Error); !errors.As(err, &e) || e.SQLState() != "22003" {
			t.Errorf("%s: Save: %#v", name, err)
		}
	}
	if err := ErrorOf(FromTable(e, "t").Select(refuseRow(i)).Collect(t.Context())); !errors.Is(err, errRefusedRow) {
		t.Errorf("%v has lost its cause", err)
	}
}

func TestErrorsAtRunTimeHaveOnlyTheNamesOfTheUser(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	RunAll(t, e, "CREATE TABLE t AS SELECT i, i % 2 AS k FROM RANGE(8) r(i)")
	d, i := FromTable(e, "t"), Col("i")
	huge := i.Mul(int64(1) << 62)
	for want, d := range map[string]*DataFrame{
		`^Join: .* \(at i, i_right\)$`:     d.Join(d, huge.Lt(Col("i_right"))),
		`^OrderBy: .* \(at i\)$`:           d.OrderBy(Asc(huge)).LeftJoin(d, "i"),
		`^With: .* \(in column n, at i\)$`: d.With(SQLExpr("? + (SELECT 1 WHERE ? > 0)", huge, i).As("n")),
		`Agg: .* \(in column n, at i\)$`:   d.GroupBy("k").Agg(Max(huge.Add(Max(i))).As("n")),
	} {
		if err := ErrorOf(d.Collect(t.Context())); !regexp.MustCompile(want).MatchString(fmt.Sprint(err)) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}
