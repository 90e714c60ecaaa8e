package sqltest

import (
	"cmp"
	"context"
	"iter"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestArgumentsTakeTheFormOfTheirPlace(t *testing.T) {
	midnight := time.Date(2024, 5, 1, 0, 0, 0, 0, time.FixedZone("", 2*3600))
	cases := []struct {
		condition string
		arg       any
	}{
		{"NOW() - INTERVAL 59 MINUTE > NOW() - ?", time.Hour},
		{"? + ts = TIMESTAMP '2024-05-01 13:00:00'", new(time.Hour)},
		{"d + ? = ts", 12 * time.Hour},
		{"ts - 2 * ? = TIMESTAMP '2024-05-01 10:00:00'", time.Hour},
		{"ts + -? = TIMESTAMP '2024-05-01 11:00:00'", time.Hour},
		{"ts - d::TIMESTAMP < ?", 13 * time.Hour},
		{"TIME_BUCKET(?, ts) = d", 24 * time.Hour},
		{"took BETWEEN $1 AND $1", time.Second},
		{"(took, 1) = (?, 1)", time.Second},
		{"? IN (SELECT took FROM t)", time.Second},
		{"took IN (?, NULL)", time.Second},
		{"CASE took WHEN ? THEN true END", time.Second},
		{"COALESCE(?, took) = took", time.Second},
		{"GREATEST(?, took) = took", time.Second},
		{"CAST(? AS INTERVAL) = took", time.Second},
		{"CAST(? AS INTERVAL[]) = [took]", []time.Duration{time.Second}},
		{"? = 1000000000", time.Second},
		{"d + CAST(? AS BIGINT) = DATE '2024-05-03'", time.Duration(2)},
		{"(SELECT COUNT(*) FROM GENERATE_SERIES(TIMESTAMP '2024-01-01', TIMESTAMP '2024-01-02', ?)) = 25", time.Hour},
		{"(SELECT COUNT(*) OVER (ORDER BY ts RANGE ? PRECEDING) FROM t) = 1", time.Hour},
		{"d = ?", midnight},
		{"CAST(COALESCE(?, d) AS TEXT) = '2024-04-30 22:00:00'", midnight},
		{"d IN (?)", []time.Time{midnight}},
		{"CAST(? AS DATE) = d", midnight},
		{"HEX(CAST(? AS BLOB)) = 'FF5C'", []byte{255, '\\'}},
		{"(CAST(? AS STRUCT(unit_price INT))).unit_price = 2", struct{ UnitPrice int }{2}},
		{"(MAP {took: 1})[?] = 1", time.Second},
	}
	for i, mode := range goModes {
		db := goPlaces[i%2].open(t, engine.Options{})
		const create = "; CREATE TABLE t AS SELECT TIMESTAMP '2024-05-01 12:00:00' AS ts, DATE '2024-05-01' AS d, " +
			"INTERVAL '1 second' AS took"
		for text := range strings.SplitSeq(mode.settings+create, ";") {
			enginetest.RowsOf(t, db, text)
		}
		for _, c := range cases {
			var n int
			err := db.QueryRow(t.Context(), "SELECT COUNT(*) FROM t WHERE "+c.condition, c.arg).Scan(&n)
			if n != 1 {
				t.Errorf("%s: %s is not true for %v: error %v", mode.name, c.condition, c.arg, err)
			}
		}
	}
}

func TestACachedPlanServesOtherGoTypes(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{})
	enginetest.RowsOf(t, e, "CREATE TABLE t (price DECIMAL(5, 2), b BLOB)")
	enginetest.RowsOf(t, e, "INSERT INTO t VALUES (0.5, 'a'), (0.1, ?)", [16]byte{1})
	for name, args := range map[string][]any{
		"price": {0.5, 0.5, 0.5, float32(0.1), float32(0.5), float32(0.5), float32(0.1)},
		"b":     {"a", "a", "a", [16]byte{1}, []byte("a"), [16]byte{1}},
	} {
		for i, arg := range args {
			if rows := enginetest.RowsOf(t, e, "SELECT 1 FROM t WHERE "+name+" = ?", arg); len(rows) != 1 {
				t.Errorf("%s: argument %d finds %d rows", name, i, len(rows))
			}
		}
	}
}

type lap struct{ Took time.Duration }

func init() {
	engine.RegisterFunc("nanoseconds", func(n int64) (time.Duration, error) { return time.Duration(n), nil })
	engine.RegisterTableFunc("laps", func(_ context.Context, n int64) iter.Seq2[lap, error] {
		return func(yield func(lap, error) bool) { yield(lap{time.Duration(n)}, nil) }
	})
}

func TestADurationThatLosesNanosecondsWarns(t *testing.T) {
	const took = 1500 * time.Nanosecond
	e, ctx := enginetest.OpenEngine(t, engine.Options{}), t.Context()
	check := func(way string, warnings []string, err error) {
		if len(warnings) != 1 || !strings.Contains(warnings[0], "only microseconds were kept of at least 1 value, 1.5") {
			t.Errorf("%s: warnings %q, error %v", way, warnings, err)
		}
	}
	enginetest.RowsOf(t, e, "CREATE TABLE t (took INTERVAL)")
	for text, arg := range map[string]any{
		"INSERT INTO t VALUES (?)":                                 took,
		"UPDATE t SET took = ?":                                    took,
		"FROM t WHERE took IN (?)":                                 []time.Duration{took, took + 1},
		"SELECT CAST(? AS INTERVAL[])":                             []time.Duration{took},
		"SELECT nanoseconds(?)":                                    1500,
		"FROM laps(?)":                                             1500,
		"SELECT nanoseconds(i) FROM GENERATE_SERIES(1500, ?) s(i)": 1510,
	} {
		done, err := e.Exec(ctx, text, arg)
		check(text, done.Warnings, err)
	}
	done, err := engine.Finish(engine.FromStructs(e, []lap{{took}}).Collect(ctx))
	check("FromStructs", done.Warnings, err)

	w, writerErr := e.Append(ctx, "t")
	a, err := engine.NewAppender[lap](ctx, e, "t")
	if err := cmp.Or(writerErr, err); err != nil {
		t.Fatal(err)
	}
	err = cmp.Or(w.Row(took), w.Commit(ctx), a.Append(lap{took}))
	check("TableWriter", w.Warnings(), err)
	done, err = a.Commit(ctx)
	check("Appender", done.Warnings, err)
}
