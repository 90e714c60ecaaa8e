package sor

import (
	"fmt"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
)

// yesOrNo casts yes and no to BOOL, and sure with a warning. It counts how often it gets each text.
type yesOrNo struct {
	noCasts
	calls map[string]int
}

func (c yesOrNo) Convert(texts []string) (all []readoptions.Converted) {
	for _, text := range texts {
		c.calls[strings.Clone(text)]++
		result := readoptions.Converted{Value: column.BoolValue(text != "no")}
		switch text {
		case "sure":
			result.Effect = readoptions.Rounded
		case "maybe":
			result = readoptions.Converted{Value: column.Null(column.Bool), Misfit: true}
		}
		all = append(all, result)
	}
	return all
}

func TestTheTextsOfABoolAreCastAgainOnlyIfTheyWarn(t *testing.T) {
	const each, vector = 1000, 50
	fields := []string{"yes", "no", `"yes"`, "sure", "maybe"}
	yes, no := column.BoolValue(true), column.BoolValue(false)
	want := []column.Value{yes, no, yes, yes, column.Null(column.Bool)}
	for format, pattern := range map[Format]string{SoR: "<%d><%s>\n", CSV: "%d,%s\n"} {
		var text strings.Builder
		for row := range each * len(fields) {
			fmt.Fprintf(&text, pattern, row, fields[row%len(fields)])
		}
		c := yesOrNo{calls: map[string]int{}}
		o := Options{
			Format: format, Threads: 1, vector: vector, Use: &Use{Columns: []int{1}},
			Types: []Column{{Name: "c1", Type: column.Bool, Typed: true}},
		}
		o.SQL.Hooks.NewConverter = func(string, column.Type) readoptions.Converter { return c }
		rows, _ := used(t, text.String(), o)
		if len(rows) != each*len(fields) {
			t.Fatalf("%s: %d rows", format, len(rows))
		}
		for i, row := range rows {
			if row[0] != want[i%len(want)] {
				t.Fatalf("%s: row %d is %v, want %v", format, i, row[0], want[i%len(want)])
			}
		}
		if c.calls["yes"]+c.calls["no"] > vector || min(c.calls["sure"], c.calls["maybe"]) < each {
			t.Errorf("%s: the casts are %v", format, c.calls)
		}
	}
}
