package sqltest

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestTheValuesOfRareKeysStayInTheirRows(t *testing.T) {
	const keys = 301
	values := []string{"7", "1.5", "true", `"x"`, `""`, `"2024-01-05"`, `{"a":1}`}
	var text strings.Builder
	for row := range 2 * keys {
		fmt.Fprintf(&text, `{"id":%d,"k%d":%s}`+"\n", row, row%keys, values[row%len(values)])
		if row == keys+40 { // the rows around it are read one by one
			text.WriteString(`{"id":1,"k0":1x}` + "\n")
		}
	}
	rows := RowsOf(t, OpenEngine(t, Options{}), "FROM '"+WriteFile(t, "rare.jsonl", text.String())+"' ORDER BY id")
	if len(rows) != 2*keys || len(rows[0]) != 1+keys {
		t.Fatalf("%d rows of %d columns", len(rows), len(rows[0]))
	}
	for i, row := range rows {
		for key, v := range row[1:] {
			first := i % len(values)
			if v.Valid != (key == i%keys) || v.Valid && Cell(v) != Cell(rows[first][1+first]) {
				t.Fatalf("row %d has %s for k%d", i, Cell(v), key)
			}
		}
	}
}
