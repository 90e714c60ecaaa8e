package engine_test

import (
	"database/sql"
	"errors"
	"fmt"
	"math"
	"math/big"
	"strings"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

var errOdd = errors.New("an odd number")

type fiveArguments struct {
	N    int32
	X    float64
	S    *string
	At   time.Time
	List []int
}

type pricedPart struct{ UnitPrice float64 }

var (
	goHalf = RegisterFunc("go_half", func(n int) (int, error) {
		if n%2 != 0 {
			return 0, errOdd
		}
		return n / 2, nil
	})
	_ = RegisterFunc("go_answer", func(struct{}) (int, error) { return 42, nil })
	_ = RegisterFunc("go_five", func(a fiveArguments) (string, error) {
		return fmt.Sprint(a.N, a.X, a.S != nil, a.At.Month(), a.List), nil
	})
	_ = RegisterFunc("go_flip", func(n sql.NullInt64) (*int, error) {
		if n.Valid {
			return nil, nil
		}
		return new(1), nil
	})
	_ = RegisterFunc("go_later", func(a struct {
		At time.Time
		By time.Duration
	}) (time.Time, error) {
		return a.At.Add(a.By), nil
	})
	_ = RegisterFunc("go_parts", func(p *pricedPart) ([]pricedPart, error) { return []pricedPart{*p, {2}}, nil })
	_ = RegisterFunc("go_exact", func(r *big.Rat) (string, error) { return r.RatString(), nil })
	_ = RegisterFunc("go_root", func(x float64) (float64, error) { return math.Sqrt(x), nil })
	_ = RegisterFunc("go_date", func(s string) (time.Time, error) { return time.Parse("Jan 2 2006", s) })
)

func TestScalarFunctionsInGo(t *testing.T) {
	onEachDB(t, func(t *testing.T, db DB) {
		converse(t, db,
			`CREATE TABLE t AS SELECT i, nullif(i % 3, 0) * 2 n, TIMESTAMP '2024-01-31' + INTERVAL (i) HOUR ts,
				CASE WHEN i % 2 = 0 THEN 'May 1 2024' ELSE 'none' END s FROM range(3000) r(i)`,
			"SELECT go_answer(), sum(go_answer()) FROM t => 42 | 126000",
			"SELECT go_five(n, 2, NULL, ts, [i]) FROM t WHERE i = 25 => '2 2 false February [25]'",
			"SELECT go_five(1, 0.5, 'a', '2024-05-01', NULL) => '1 0.5 true May []'",
			"SELECT count(go_five(n, i, s, ts, NULL)), count_if(go_half(n) = i % 3) FROM t => 2000 | 2000",
			"SELECT go_half(NULL), count(go_flip(n)), count(go_flip(i)), go_flip(NULL) FROM t => NULL | 1000 | 0 | 1",
			"SELECT count(*) FROM t LEFT JOIN (SELECT 1 k) u ON k = i WHERE go_flip(k) = 1 => /2999/",
			"SELECT count(*) FROM t WHERE go_later(ts, INTERVAL 90 MINUTE) = ts + INTERVAL 90 MINUTE => /3000/",
			"SELECT go_later(ts, INTERVAL 1 HOUR) - ts FROM t LIMIT 1 => '01:00:00'",
			"SELECT sum(go_parts({'unit_price': i})[1].UnitPrice) FROM t => 4498500",
			"SELECT go_exact(0.1::DECIMAL(5, 2)) => '1/10'",
			"SELECT go_exact(i::HUGEINT + 9223372036854775807) FROM t WHERE i = 2 => '9223372036854775809'",
			"SELECT go_half(sum(n::HUGEINT)), go_root(9::HUGEINT) FROM t => 3000 | 3",
			"SELECT list_transform([2, NULL, 4], x -> go_half(x)) => [1,null,2]",
			"SELECT max(go_date(s)) FROM t WHERE i % 2 = 0 => 2024-05-01",
			"SELECT count(CASE WHEN i % 2 = 0 THEN go_half(i) END) FROM t => /1500/",
			"EXPLAIN SELECT go_half(i) x FROM t => go_half(i)",
		)
		for call, want := range map[string]string{
			"go_half(i)":                     "function go_half: an odd number",
			"go_half(1, 2)":                  "does not take 2 arguments: go_half(INT)",
			"go_half(s)":                     "function go_half: argument 1: ",
			"go_five(i << 32, 1, s, ts, [])": "argument 1: field N: ",
			"go_root(-i)":                    "the result of function go_root: NaN",
			"go_parts(NULL)":                 "panic in function go_parts",
		} {
			if _, err := db.Exec(t.Context(), "SELECT "+call+" FROM t"); !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("%s: got %v, want %s", call, err, want)
			}
		}
		frame := FromTable(db, "t").Filter(Col("i").Eq(8)).Select(goHalf(Col("i")))
		if got := rowsOf(t, frame); got != "[4]\n" {
			t.Errorf("a DataFrame gives %s", got)
		}
		later := RowsOf(t, db, "SELECT go_later(?, ?)", time.Unix(0, 0), time.Hour)[0][0]
		if later.Str != "1970-01-01 01:00:00" {
			t.Errorf("with parameters, the result is %v", later)
		}
		converse(t, db, "SET dialect = postgres", "SELECT go_half('4') => /2/")
	})
}

func TestAScalarFunctionAllocatesNothingForEachRow(t *testing.T) {
	const rows = 100_000
	e := OpenEngine(t, Options{})
	RowsOf(t, e, "CREATE TABLE t AS SELECT nullif(i % 3, 0) n, to_timestamp(i) ts FROM range(?) r(i)", rows)
	for _, call := range []string{"go_half(2 * n)", "go_root(n)", "go_later(ts, INTERVAL 1 HOUR)"} {
		if n := testing.AllocsPerRun(1, func() { converse(t, e, "SELECT count("+call+") FROM t") }); n > rows/20 {
			t.Errorf("%s takes %v allocations for %d rows", call, n, rows)
		}
	}
}

func TestFunctionsThatSQLCannotCallAreNotRegistered(t *testing.T) {
	for want, register := range map[string]func(){
		"argument 2: a chan int has no SQL type": func() {
			RegisterFunc[struct {
				N int
				C chan int
			}, int]("go_bad", nil)
		},
		"a func() has no SQL type": func() { RegisterFunc[int, func()]("go_bad", nil) },
		"field C":                  func() { RegisterTableFunc[int, struct{ C chan int }]("go_bad", nil) },
		"is a function of SQL":     func() { RegisterTableFunc[int, int]("read_csv", nil) },
		"registered already":       func() { RegisterTableFunc[int, int]("GO_UP_TO", nil) },
	} {
		func() {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, want) {
					t.Errorf("got %s, want %s", got, want)
				}
			}()
			register()
		}()
	}
}
