package enginetest

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
)

// SameAnswer checks that two engines give the same text for a query, and no error.
func SameAnswer(t *testing.T, many, one *engine.Engine, q string) {
	t.Helper()
	if got, want := Text(t, many, q, false), Text(t, one, q, false); got != want || strings.HasPrefix(got, "error") {
		t.Errorf("%s gives\n%s, want\n%s", q, Head(got), Head(want))
	}
}

// SameRows returns an error if rows differ by more than the last bits of a FLOAT.
func SameRows(got, want [][]engine.Value) error {
	if len(got) != len(want) {
		return fmt.Errorf("%d rows, want %d\ngot  %v\nwant %v", len(got), len(want), ShowRows(got), ShowRows(want))
	}
	for i := range got {
		for c := range got[i] {
			if !sameValue(got[i][c], want[i][c]) {
				return fmt.Errorf("row %d, column %d: %s, want %s\ngot  %v\nwant %v", i, c, got[i][c], want[i][c], ShowRows(got), ShowRows(want))
			}
		}
	}
	return nil
}

// ShowRows returns the first rows as text.
func ShowRows(rows [][]engine.Value) string {
	var b strings.Builder
	for _, r := range rows[:min(len(rows), 12)] {
		fmt.Fprintf(&b, "(%s) ", strings.Join(Cells(r), ", "))
	}
	return b.String()
}

func sameValue(v, w engine.Value) bool {
	if v.Type != w.Type || v.Valid != w.Valid {
		return false
	}
	if v.Type == engine.Float && v.Valid {
		return math.Abs(v.Float-w.Float) <= 1e-9*max(1, math.Abs(v.Float), math.Abs(w.Float))
	}
	return v.Compare(w) == 0
}

// Head returns the beginning of a text.
func Head(s string) string { return s[:min(len(s), 500)] }
