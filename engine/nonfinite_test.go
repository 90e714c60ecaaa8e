package engine_test

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// wantNonFinite expects one warning for each column, with its number of NaNs and infinities.
func wantNonFinite(t *testing.T, warnings []string, counts map[string]int) {
	t.Helper()
	for name, n := range counts {
		want := fmt.Sprintf("%s: a FLOAT is NULL for %d value", name, n)
		if len(warnings) != len(counts) || !strings.Contains(strings.Join(warnings, "\n"), want) {
			t.Errorf("the warnings are %q, want %q", warnings, want)
		}
	}
}

func TestAnAppenderTakesNaNAsNull(t *testing.T) {
	type row struct {
		F, Wide float64
		Short   *float32
		Parts   []float64
	}
	rows := slices.Repeat([]row{{1, 1, new(float32(1)), []float64{1, 2}}}, 3000)
	for _, i := range []int{0, 100, 2999} {
		rows[i] = row{math.NaN(), math.Inf(1), new(float32(math.Inf(-1))), []float64{1, math.NaN()}}
	}
	onEachDB(t, func(t *testing.T, db DB) {
		converse(t, db, "CREATE TABLE t (f DOUBLE, wide DECIMAL(30, 2), short DOUBLE, parts DOUBLE[])")
		done := mustCommit(t, openAppender(t, db, "t", rows...))
		wantNonFinite(t, done.Warnings, map[string]int{"f": 3, "wide": 3, "short": 3, "parts": 3})
		for _, x := range []string{"f", "wide", "short", "parts[2]"} {
			converse(t, db, "SELECT count("+x+") FROM t => /2997/")
		}
		converse(t, db, "SELECT count(parts[1]) FROM t => /3000/")
		converse(t, db, "SET dialect = duckdb", "CREATE TABLE u (f DOUBLE NOT NULL)")
		if err := appendError(t.Context(), db, "u", math.NaN()); err == nil {
			t.Error("a column that is NOT NULL takes NaN")
		}
	})
}

func TestATableWriterTakesNaNAsNull(t *testing.T) {
	hereAndThere(t, func(t *testing.T, db DB) {
		w, err := db.Create(t.Context(), "t", []Column{{Name: "f", Type: Float}})
		if err != nil {
			t.Fatal(err)
		}
		defer w.Abort()
		floats, nulls := []float64{math.NaN(), 2, math.Inf(-1)}, []bool{true, false, false}
		err = cmp.Or(w.Row(math.NaN()), w.Row(FloatValue(math.Inf(1))),
			w.Slices(Slice("f", floats)), w.Slices(SliceNulls("f", floats, nulls)), w.Commit(t.Context()))
		if err != nil || nulls[2] {
			t.Fatalf("error %v; the caller's NULLs are %v", err, nulls)
		}
		wantNonFinite(t, w.Warnings(), map[string]int{"f": 5})
		converse(t, db, "SELECT count(*) FROM t WHERE f IS NULL => /6/", "SELECT sum(f)::INT FROM t => /4/")
	})
}

func TestFromStructsTakesNaNAsNull(t *testing.T) {
	d := FromStructs(OpenEngine(t, Options{}), []float64{1, math.NaN()})
	done, err := Finish(d.Collect(t.Context()))
	if err != nil {
		t.Fatal(err)
	}
	wantNonFinite(t, done.Warnings, map[string]int{"value": 1})
}
