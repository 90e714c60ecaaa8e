package sor

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
)

// A part of a file is plain data, so another process can read it.
func TestPartsGiveTheColumnsInUse(t *testing.T) {
	type part struct {
		Schema *Schema
		Slice
		Columns []int
	}
	for _, row := range []string{"%d,\"a, b\",url %d\n", "<%d><b><\"url %d\">\n", `{"n": %d, "other": [1], "s": "url %d"}` + "\n"} {
		var text strings.Builder
		var want, got []string
		if row[0] == '%' {
			text.WriteString("n,other,s\n")
		}
		for i := range 3000 {
			fmt.Fprintf(&text, row, i, i%7)
			want = append(want, fmt.Sprintf("%d url %d", i, i%7))
		}
		schema, err := fromText(text.String()).Schema(t.Context(), Options{})
		if err != nil {
			t.Fatal(err)
		}
		for _, slice := range Cut(int64(text.Len()), Options{}, 7, 1) {
			var p part
			if sent, err := json.Marshal(part{schema, slice, []int{0, 2}}); err != nil || json.Unmarshal(sent, &p) != nil {
				t.Fatalf("%s cannot be sent: %v", sent, err)
			}
			o := Options{Schema: p.Schema, From: p.From, Len: p.Len, Use: &Use{Columns: p.Columns}, Threads: 1}
			if _, _, err := fromText(text.String()).Read(t.Context(), o, func(c Chunk) error {
				for i := range c.Arrays[0].N {
					got = append(got, fmt.Sprint(c.Arrays[0].Value(i), " ", c.Arrays[2].Value(i)))
				}
				return nil
			}); err != nil {
				t.Fatal(err)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("the parts of rows like %q have other rows: %d", row, len(got))
		}
	}
}
