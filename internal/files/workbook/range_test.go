package workbook

import (
	"testing"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestParseRange(t *testing.T) {
	for text, want := range map[string]Range{
		"": {}, "B3:F100": {2, 3, 6, 100}, "$b$3:$aa$4": {2, 3, 27, 4}, "B3:F": {2, 3, 6, 0}, "B:F": {2, 0, 6, 0}, "3:100": {0, 3, 0, 100},
		"B3": {2, 3, 0, 0}, "A1:XFD1048576": {1, 1, MaxColumns, MaxRows},
	} {
		if got, err := ParseRange(text); got != want || err != nil {
			t.Errorf("%s: %v, %v", text, got, err)
		}
	}
	for _, text := range []string{"B", "3", ":", "B3:", "F1:B2", "A5:B2", "A0:B2", "XFE1", "A1048577", "3B", "Q1!A1:B2", "A1:B2:C3", "A99999999999999999999"} {
		if got, err := ParseRange(text); err == nil {
			t.Errorf("%s: %v", text, got)
		}
	}
}

func TestCellNamesReadBack(t *testing.T) {
	for want := 1; want <= MaxColumns; want++ {
		if col, row, ok := ParseCell([]byte(CellName(want, 7))); col != want || row != 7 || !ok {
			t.Fatalf("%s is column %d, not %d", CellName(want, 7), col, want)
		}
	}
}
