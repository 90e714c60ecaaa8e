package sor

import (
	"bytes"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
)

func TestAWriterHoldsBackLittleOfLongRows(t *testing.T) {
	var out bytes.Buffer
	w := NewWriter(&out, []column.Field{
		{Name: "ones", Type: column.Int}, {Name: "wide", Type: column.Int}, {Name: "late", Type: column.Int},
		{Name: "s", Type: column.String},
	})
	long := strings.Repeat("x", 1<<20)
	for i := range int64(6) {
		row := []column.Value{column.IntValue(1), column.IntValue(5 - i), column.IntValue(0), column.StringValue(long)}
		if i < 4 {
			row[2] = column.Null(column.Int)
		}
		if err := w.WriteRow(row); err != nil {
			t.Fatal(err)
		}
	}
	const want = "<+1><5><> <1><4><> <1><3><> <1><2><> <1><1><+0> <1><0><+0> "
	if got := strings.ReplaceAll(out.String(), `<"`+long+"\">\n", " "); got != want {
		t.Errorf("before Flush: %.100q, want %q", got, want)
	}
}
