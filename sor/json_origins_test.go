package sor

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// spreadObjects returns objects at random distances, and the places of those whose n is no number.
func spreadObjects(r *rand.Rand, before, after string) (text string, bad []Problem) {
	lineBreak := []string{"\n", "\r\n", "\r"}[r.IntN(3)]
	b, line := bytes.NewBufferString(before), int64(1+strings.Count(before, "\n"))
	isRegular, rows := r.IntN(2) == 0, []int{3, 50, 6000}[r.IntN(3)]
	addGap := func() {
		breaks := 1
		if !isRegular {
			breaks = r.IntN(3)
		}
		b.WriteString(strings.Repeat(lineBreak+" ", breaks))
		line += int64(breaks)
	}
	for row := range rows {
		addGap()
		value := fmt.Sprint(row)
		if row == rows-1 || len(bad) < 10 && r.IntN(rows/3) == 0 {
			value, bad = `"]x"`, append(bad, Problem{Line: line, Offset: int64(b.Len())})
		}
		b.WriteString(`{"n":`)
		addGap()
		b.WriteString(value + "}" + strings.Repeat(",", oneIf(row < rows-1)))
	}
	return b.String() + after, bad
}

func TestProblemsOfRewrittenJSONHaveTheirPlacesInTheFile(t *testing.T) {
	for seed := range testsize.Of[uint64](30, 60, 600) {
		r := rand.New(rand.NewPCG(seed, 3))
		o := Options{Columns: []Column{{"n", column.Int, true}}, Threads: 1 + r.IntN(3), part: 1000 + r.IntN(9000)}
		before, after := " [\n", "]\n"
		if r.IntN(3) == 0 {
			o.Rows, before, after = "rows", "{\"a\": [{},\n\"[\"],\n\"rows\":\n[", "],\n\"z\": [1]}"
		}
		if r.IntN(4) == 0 {
			o.SQL.JSON.Raw = true
		}
		text, want := spreadObjects(r, before, after)
		var in *Input
		var err error
		switch r.IntN(3) {
		case 0:
			in = FromSource("f.json", strings.NewReader(text))
		case 1:
			in = FromReader("f.json", strings.NewReader(text))
		default:
			files := []string{write(t, "a.json", []byte(before+"{},\n\n{}"+after)), write(t, "f.json.gz", gzipped(t, text))}
			if in, err = OpenFiles("*.json", files); err != nil {
				t.Fatal(err)
			}
			defer in.Close()
		}
		got, err := collect(in, o)
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		var places []Problem
		for _, p := range got.report.Problems {
			if p.File == "" || filepath.Base(p.File) == "f.json.gz" {
				places = append(places, Problem{Line: p.Line, Offset: p.Offset})
			}
		}
		first := got.report.SQL.Mismatches[0].First
		if !slices.Equal(places, want) || first.Line != want[0].Line || got.report.Doubts != nil {
			t.Errorf("seed %d: got %v, first %v, %q; want %v", seed, places, first, got.report.Doubts, want)
		}
	}
}

func TestJSONWithoutItsClosingBracket(t *testing.T) {
	whole := readoptions.Options{JSON: readoptions.JSON{Whole: true}}
	for _, c := range []struct {
		text  string
		o     Options
		isCut bool
	}{
		{"[", Options{}, true},
		{"[\n{\"a\":1},\n{\"a\":2}", Options{}, true},
		{"[{\"a\":1},\n", Options{}, true},
		{"[{\"a\":[1]}]\n[{\"a\":[2]}", Options{}, true},
		{`{"rows":[{"a":1},`, Options{Rows: "rows"}, true},
		{`{"rows":[{"a":1}], "more": `, Options{Rows: "rows"}, true},
		{"[1, 23", Options{SQL: whole}, true},
		{`{"rows":[1, 2`, Options{Rows: "rows", SQL: whole}, true},
		{`[{"a":"["}] [[{"a":"b"}]]`, Options{}, false},
		{`{"a":1},{"a":2},`, Options{}, false},
		{`{"rows":[1]} {"x":"[", "rows":[2]}`, Options{Rows: "rows", SQL: whole}, false},
	} {
		good := "[]"
		if c.o.Rows != "" {
			good = `{"rows":[]}`
		}
		cut := write(t, "cut.json.gz", gzipped(t, c.text))
		for _, files := range [][]string{{cut}, {cut, write(t, "good.json", []byte(good))}} {
			for _, c.o.OnError = range []OnError{SkipRow, FailLoad} {
				in, err := OpenFiles(cut, files)
				if err != nil {
					t.Fatal(err)
				}
				got, err := collect(in, c.o)
				in.Close()
				said := fmt.Sprint(err)
				if err == nil {
					said = strings.Join(got.report.Warnings(), "\n")
				}
				fails := errors.As(err, new(*RowError))
				if strings.Contains(said, "closing bracket") != c.isCut || fails != (c.isCut && c.o.OnError == FailLoad) {
					t.Errorf("%q in %d files, OnError %d: %q", c.text, len(files), c.o.OnError, said)
				}
			}
		}
	}
}
