package parquet

import (
	"bytes"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/eau2db/eau2/column"
)

// TestStatisticsAreUsedAsFarAsTheyCanBeTrusted makes files of two rows. The statistics of a chunk
// are its rows and NULLs, or 0 0 if they are not known, its bounds, and whether these are loose.
func TestStatisticsAreUsedAsFarAsTheyCanBeTrusted(t *testing.T) {
	numbers := func(lo, hi int64) madeStats { return madeStats{min: ints64(lo), max: ints64(hi)} }
	texts := func(lo, hi string) madeStats { return madeStats{min: []byte(lo), max: []byte(hi)} }
	with := func(s madeStats, change func(*madeStats)) madeStats {
		change(&s)
		return s
	}
	nulls := func(s madeStats, n int) madeStats { return with(s, func(s *madeStats) { s.nulls = n }) }
	flagged := func(s madeStats, flag byte) madeStats { return with(s, func(s *madeStats) { s.flag = flag }) }
	decimals := func(lo, hi int64) madeStats { return madeStats{min: fixed(lo), max: fixed(hi)} }
	const pyarrow, spark = "parquet-cpp-arrow version 14.0.1", "parquet-mr version 1.13.1"
	const fixedDecimal, binaryDecimal = "optional fixed a (DECIMAL)", "optional binary a (DECIMAL)"
	for _, test := range []struct {
		name, quirks string
		order        int
		schema       string
		stats        madeStats
		want         string
	}{
		{"numbers", "", 1, "optional int64 a", numbers(1, 5), "2 0 1 5 false"},
		{"one is NULL", "", 1, "optional int64 a", nulls(numbers(1, 5), 1), "2 1 1 5 false"},
		{"no count", "", 1, "optional int64 a", nulls(numbers(1, 5), -1), "0 0 1 5 false"},
		{"no count of a required column", "", 1, "required int64 a", nulls(numbers(1, 5), -1), "2 0 1 5 false"},
		{"all are NULL", "", 1, "optional int64 a", madeStats{nulls: 2}, "2 2 NULL NULL false"},
		{"all are NULL, but there is a minimum", "", 1, "optional int64 a", nulls(numbers(1, 5), 2), "0 0 1 5 false"},
		{"all are NULL, but there is an old minimum", "", 0, "optional binary a (UTF8)", madeStats{nulls: 2, oldMin: []byte("a"), oldMax: []byte("b")}, "0 0 NULL NULL false"},
		{"more NULLs than rows", "", 1, "optional int64 a", nulls(numbers(1, 5), 4), "0 0 1 5 false"},
		{"no order", "some program", 0, "optional int64 a", numbers(1, 5), "2 0 NULL NULL false"},
		{"no order of times", "https://github.com/gaborcsardi/nanoparquet", 0, "optional int64 a (TIMESTAMP_MILLIS)", numbers(1, 5), "2 0 NULL NULL false"},
		{"an unknown order", "", 3, "optional int64 a", numbers(1, 5), "2 0 NULL NULL false"},
		{"no order, but old bounds of numbers", "", 0, "optional int64 a", madeStats{min: ints64(9), max: ints64(9), oldMin: ints64(1), oldMax: ints64(5)}, "2 0 1 5 false"},
		{"old bounds of text", "", 0, "optional binary a (UTF8)", madeStats{oldMin: []byte("a"), oldMax: []byte("b")}, "2 0 NULL NULL false"},
		{"old bounds without a sign", "", 0, "optional int64 a (UINT_64)", madeStats{oldMin: ints64(1), oldMax: ints64(5)}, "2 0 NULL NULL false"},
		{"DuckDB tells no order", "DuckDB version v1.1.3 (build 19864453f7)", 0, "optional int64 a (TIMESTAMP_MILLIS)", numbers(0, 1000), "2 0 1970-01-01 00:00:00 1970-01-01 00:00:01 false"},
		{"text", "", 1, "optional binary a (UTF8)", texts("Aber", "Zurich!"), "2 0 Aber Zurich! true"},
		{"exact text", "", 1, "optional binary a (UTF8)", flagged(texts("a", "b"), kindTrue), "2 0 a b false"},
		{"cut text", "", 1, "optional binary a (UTF8)", flagged(texts("a", "b"), kindFalse), "2 0 a b true"},
		{"our own text", "eau2", 1, "optional binary a (UTF8)", texts("a", "b"), "2 0 a b false"},
		{"a date", "", 1, "optional int32 a (DATE)", madeStats{min: ints32(0), max: ints32(1)}, "2 0 1970-01-01 1970-01-02 false"},
		{"rounded numbers", "", 1, "optional int64 a", flagged(numbers(0, 10), kindFalse), "2 0 0 10 true"},
		{"times of another day", "", 1, "optional int32 a (TIME_MILLIS)", madeStats{min: ints32(-3_600_000), max: ints32(0)}, "2 0 NULL NULL false"},
		{"times of a day", "", 1, "optional int32 a (TIME_MILLIS)", madeStats{min: ints32(0), max: ints32(3_600_000)}, "2 0 00:00:00 01:00:00 false"},
		{"NaN", "", 1, "optional double a", madeStats{min: float64s(0), max: float64s(math.NaN())}, "0 0 NULL NULL false"},
		{"floats", "", 2, "optional double a", madeStats{min: float64s(0), max: float64s(1)}, "0 0 0.0 1.0 false"},
		{"decimals of pyarrow 14", pyarrow, 1, fixedDecimal, decimals(-129, 12850), "2 0 -1.29 128.5 false"},
		{"decimals of pyarrow 3", "parquet-cpp version 1.5.1-SNAPSHOT", 1, fixedDecimal, decimals(128, 383), "0 0 NULL NULL false"},
		{"decimals of Polars", "Polars", 1, fixedDecimal, decimals(1, 5), "0 0 NULL NULL false"},
		{"decimals of an unknown writer", "some program", 1, fixedDecimal, decimals(1, 5), "2 0 NULL NULL false"},
		{"decimals of parquet-rs 12", "parquet-rs version 12.0.0", 1, fixedDecimal, decimals(1, 5), "2 0 NULL NULL false"},
		{"decimals of parquet-rs 53", "parquet-rs version 53.0.0", 1, fixedDecimal, decimals(1, 5), "2 0 0.01 0.05 false"},
		{"decimals in the order of their bytes", pyarrow, 1, fixedDecimal, decimals(1, -1), "2 0 NULL NULL false"},
		{"old bounds of decimals", spark, 0, fixedDecimal, madeStats{oldMin: fixed(128), oldMax: fixed(383)}, "2 0 NULL NULL false"},
		{"decimals of any length", spark, 1, binaryDecimal, texts("\xff", "\x01\x00"), "2 0 -0.01 2.56 false"},
		{"decimals of any length of parquet-rs", "parquet-rs version 53.0.0", 1, binaryDecimal, texts("\x01", "\x02"), "2 0 NULL NULL false"},
		{"cut decimals", spark, 1, binaryDecimal, flagged(texts("\x01", "\x02"), kindFalse), "2 0 NULL NULL false"},
		{"a decimal without bytes", spark, 1, binaryDecimal, texts("", "\x02"), "2 0 NULL NULL false"},
		{"decimals with more digits than a FLOAT", pyarrow, 1, fixedDecimal, decimals(0, math.MaxInt64), "2 0 NULL NULL false"},
		{"a category of pyarrow 3", "parquet-cpp version 1.5.1-SNAPSHOT", 1, "optional int64 a", numbers(1, 5), "0 0 1 5 true"},
		{"a category of pyarrow 5", "parquet-cpp-arrow version 5.0.0", 1, "optional int64 a", numbers(1, 5), "0 0 1 5 true"},
		{"a category of pyarrow 6", "parquet-cpp-arrow version 6.0.0", 1, "optional int64 a", numbers(1, 5), "2 0 1 5 false"},
		{"a category of pyarrow 14", "parquet-cpp-arrow version 14.0.1", 1, "optional int64 a", numbers(1, 5), "2 0 1 5 false"},
		{"text of pyarrow 3", "parquet-cpp version 1.5.1-SNAPSHOT", 1, "optional binary a (UTF8)", texts("a", "b"), "0 0 NULL NULL false"},
		{"text of pyarrow 10", "parquet-cpp-arrow version 10.0.1", 1, "optional binary a (UTF8)", texts("a", "b"), "0 0 NULL NULL false"},
		{"only NULLs in the first batch", "parquet-cpp-arrow version 10.0.1", 1, "optional binary a (UTF8)", madeStats{nulls: 2}, "0 0 NULL NULL false"},
		{"text of pyarrow 11", "parquet-cpp-arrow version 11.0.0", 1, "optional binary a (UTF8)", texts("a", "b"), "2 0 a b true"},
		{"text ordered by its length", "parquet-rs version 5.1.0", 1, "optional binary a (UTF8)", texts("b", "ca"), "0 0 NULL NULL false"},
		{"a maximum that is too small", "Arrow2 - Native Rust implementation of Arrow", 1, "optional int64 a", numbers(1, 5), "0 0 NULL NULL false"},
		{"Polars with its language", "Polars (python) version 1.38.0", 1, "optional int64 a", numbers(1, 5), "0 0 1 5 false"},
		{"NULLs counted for each page", "Polars", 1, "optional int64 a", nulls(numbers(1, 5), 1), "0 0 1 5 false"},
		{"only NULLs that were not counted", "parquet-rs version 4.0.0", 1, "optional int64 a", madeStats{}, "0 0 NULL NULL false"},
	} {
		file := made{quirks: test.quirks, order: test.order, rows: 2, schema: test.schema, columns: []madeColumn{flat("", nil, test.stats)}}.file(t)
		f, err := Open(bytes.NewReader(file), int64(len(file)))
		if err != nil {
			t.Errorf("%s: %v", test.name, err)
			continue
		}
		s := f.ChunkStats(0, 0)
		if got := fmt.Sprint(s.Rows, s.Nulls, " ", s.Min, " ", s.Max, " ", s.Loose); got != test.want {
			t.Errorf("%s: %s, not %s", test.name, got, test.want)
		}
	}
}

// A column of uint64 has digits if it has numbers that no INT can be, also if only its values say
// so.
func TestLargeNumbersWithoutStatistics(t *testing.T) {
	for _, c := range []struct {
		values []int64
		want   string
	}{
		{[]int64{1, math.MaxInt64}, "INT [1 NULL 9223372036854775807]"},
		{[]int64{1, -1}, "STRING [1 NULL 18446744073709551615]"},
	} {
		file := made{rows: 3, schema: "optional int64 a (UINT_64)", columns: []madeColumn{flat("101", ints64(c.values...), madeStats{nulls: 1})}}.file(t)
		f, err := Open(bytes.NewReader(file), int64(len(file)))
		if err != nil {
			t.Fatal(err)
		}
		values, err := texts(f, 0)
		if got := fmt.Sprint(f.Fields()[0].Type, " ", values); err != nil || got != c.want {
			t.Errorf("%v: %s, not %s; %v", c.values, got, c.want, err)
		}
	}
}

func TestLargeNumbersInListsWithAsManyNullsAsRows(t *testing.T) {
	const schema = "optional group a (LIST) { repeated group list { optional int64 element (UINT_64) } }"
	elements := madeColumn{pages: []madePage{{reps: "01", defs: "32", values: ints64(-1)}}, stats: madeStats{nulls: 1}}
	file := made{rows: 1, schema: schema, columns: []madeColumn{elements}}.file(t)
	f, err := Open(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		t.Fatal(err)
	}
	if got, err := texts(f, 0); err != nil || got[0] != "[18446744073709551615,null]" {
		t.Errorf("%v, %v", got, err)
	}
}

func TestLargeNumbersThatWereComparedWithASign(t *testing.T) {
	stats := madeStats{min: ints64(-1), max: ints64(1)}
	file := made{order: typeOrder, rows: 2, schema: "optional int64 a (UINT_64)", columns: []madeColumn{flat("11", ints64(1, -1), stats)}}.file(t)
	f, err := Open(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		t.Fatal(err)
	}
	if typ, s := f.Fields()[0].Type, f.ChunkStats(0, 0); typ.String() != "STRING" || s.Max.Valid {
		t.Errorf("%s, up to %s", typ, s.Max)
	}
}

// The bounds of random decimals in bytes are the least and the greatest value that is read. Those
// of the leaves with their units, if they have any, hold too.
func TestBoundsOfDecimalsHoldTheirValues(t *testing.T) {
	rng, bounded := rand.New(rand.NewPCG(1, 98)), 0
	for range 500 {
		units, shift := make([]int64, 5), rng.IntN(64)
		for i := range units {
			units[i] = int64(rng.Uint64()) >> shift
		}
		stats := madeStats{min: fixed(slices.Min(units)), max: fixed(slices.Max(units))}
		file := made{quirks: "parquet-cpp-arrow version 14.0.1", order: typeOrder, rows: len(units),
			schema: "required fixed a (DECIMAL)", columns: []madeColumn{flat("", fixed(units...), stats)}}.file(t)
		f, err := Open(bytes.NewReader(file), int64(len(file)))
		if err != nil {
			t.Fatal(err)
		}
		for col := range f.columns {
			s := f.ChunkStats(0, col)
			if !s.Min.Valid {
				continue
			}
			a, err := f.Decode(t.Context(), new(Decoder), 0, col, nil)
			if err != nil {
				t.Fatal(err)
			}
			var values []column.Value
			for row := range a.N {
				values = append(values, a.Value(row))
			}
			slices.SortFunc(values, column.Value.Compare)
			if s.Min != values[0] || s.Max != values[a.N-1] {
				t.Errorf("column %d of %v is not from %s to %s", col, units, s.Min, s.Max)
			}
			bounded++
		}
	}
	if bounded < 300 {
		t.Errorf("only %d columns have bounds", bounded)
	}
}
