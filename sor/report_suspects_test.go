package sor

import (
	"strings"
	"testing"
	"testing/iotest"

	"github.com/eau2db/eau2/internal/files/readoptions"
)

// inAllWays returns a text as a file, a pipe, and the first of two files.
func inAllWays(text string) map[string]*Input {
	file := func(text string) *Input { return FromSource("f.csv", strings.NewReader(text)) }
	return map[string]*Input{
		"file": file(text), "pipe": FromReader("f.csv", iotest.HalfReader(strings.NewReader(text))),
		"files": {name: "f*.csv", again: true, close: func() error { return nil }, files: []*Input{file(text), file("")}},
	}
}

func TestDamagedRowsWarn(t *testing.T) {
	top := "id,name,n\n" + strings.Repeat("1,x,2\n", 30)
	for text, want := range map[string]string{
		top + "2,y":                           "line 32",
		top + "2,y\n3,z,4\n5,\"a\" \n6,b,7\n": "and 1 other row: too few fields",
		top + "2,y,\"4":                       "quote",
		top + "2,\"oops,5\n3,y,6\n4,5\",7\n":  "look like rows",
		"id,name\n1,x,2\n2,y,3\n":             "begin at the second column",
		"id,name\n1,x,2\n1,y,3\n":             "begin at the second column",
		top + "2,y,":                          "",
		top + "2,\"a,b\nc,d\",5\n":            "",
	} {
		for _, null := range []string{"", "void"} { // the second needs a rewriter
			for way, in := range inAllWays(text) {
				r, _, err := in.Read(t.Context(), Options{CSV: CSVOptions{Null: null}, part: 50}, func(Chunk) error { return nil })
				if err != nil {
					t.Fatal(err)
				}
				if got := strings.Join(r.Warnings(), "\n"); !strings.Contains(got, want) || want == "" && got != "" {
					t.Errorf("%s %q, null %q: warnings %q, want %q", way, strings.TrimPrefix(text, top), null, got, want)
				}
			}
		}
	}
}

func TestLongValueMakesNoRows(t *testing.T) {
	text := "id;body\n1;a\n2;\"" + strings.Repeat(strings.Repeat("x", 999)+"\n", 300) + "\"\n3;c\n"
	stray := "id;body\n1;a\n2;\"b\n" + strings.Repeat("3;"+strings.Repeat("x", 999)+"\n", 300)
	for _, null := range []string{"", "void"} {
		o := Options{CSV: CSVOptions{Null: null}, Restart: restarts}
		for way, in := range inAllWays(text) {
			if got, err := collect(in, o); err != nil || len(got.rows) != 3 {
				t.Errorf("%s within the limit: other rows, or %v", way, err)
			}
		}
		o.MaxRow = 100_000
		for way, in := range inAllWays(text) {
			if _, err := collect(in, o); err == nil || !strings.Contains(err.Error(), "limit of 100000 bytes") {
				t.Errorf("%s beyond the limit: %v", way, err)
			}
		}
		for way, in := range inAllWays(stray) {
			if got, err := collect(in, o); err != nil || len(got.rows) != 302 {
				t.Errorf("%s with a stray quote: other rows, or %v", way, err)
			}
		}
	}
}

// The first line shifts the rows, so that each of their bytes ends a buffer once.
func TestRewriterAcrossBuffers(t *testing.T) {
	const row, rows = "\"NA\",,\"x\"//c\nNA,NA,y//,\"\n", 3000
	d := dialect{CSVOptions: CSVOptions{Separator: ",", Null: "NA", Comment: "//"}, notNull: []bool{false, true}}
	d.QuotedNulls, d.TrailingComments, d.width = readoptions.Yes, true, 3
	for shift := range len(row) {
		first := strings.Repeat("a", shift) + "\n"
		got := rewritten([]byte(first+strings.Repeat(row, rows)), d)
		if string(got) != first+strings.Repeat(",\"\",\"x\"\n,NA,y\n", rows) {
			t.Errorf("a shift of %d changes the text", shift)
		}
	}
}
