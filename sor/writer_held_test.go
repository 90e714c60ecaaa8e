package sor

import (
	"bytes"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
)

func TestAWriterHoldsBackLittleOfLongRows(t *testing.T) {
	var out bytes.Buffer
	w := NewWriter(&out, []column.Field{{Name: "i", Type: column.Int}, {Name: "s", Type: column.String}})
	row := []column.Value{column.IntValue(1), column.StringValue(strings.Repeat("x", 1<<20))}
	for range 5 {
		if err := w.WriteRow(row); err != nil {
			t.Fatal(err)
		}
	}
	if !strings.HasPrefix(out.String(), "<+1>") || strings.Count(out.String(), "<+1>") != 2 {
		t.Errorf("%d bytes are written, which begin with %.10q", out.Len(), out.String())
	}
}
