package sor

import (
	"bytes"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/eau2db/eau2/column"
)

// TestCSVOptions reads texts that do not show how they are written.
func TestCSVOptions(t *testing.T) {
	for _, c := range []struct {
		name, text string
		o          Options
		want       string
	}{
		{"other quotes", "a,b\n1,'x, ''y'''\n", Options{CSV: CSVOptions{Quote: "'"}}, "a INT, b STRING; 1|x, 'y'"},
		{"no quotes", "a,b\n1,\"x\n2,\"y\"\n", Options{CSV: CSVOptions{Quote: NoQuote}}, "a INT, b STRING; 1|\"x; 2|\"y\""},
		{"an escape", "a,b\n1,\"^\"x^\", ^^\"\n", Options{CSV: CSVOptions{Escape: "^"}}, `a INT, b STRING; 1|"x", ^`},
		{"a long delimiter", "a||b\n1||x|y,z\n", Options{CSV: CSVOptions{Separator: "||"}}, "a INT, b STRING; 1|x|y,z"},
		{"comments", "% by Ann\na,b\n1,x\n% 2,y\n3,%\n", Options{CSV: CSVOptions{Comment: "%"}}, "a INT, b STRING; 1|x; 3|%"},
		{"comments in one column", "a\n1\n% 2\n3\n", Options{CSV: CSVOptions{Comment: "%"}}, "a INT; 1; 3"},
		{"NULL in text", "a,b\n1,x\n2,none\n3,\"none\"\n", Options{CSV: CSVOptions{Null: "none"}}, "a INT, b STRING; 1|x; 2|NULL; 3|none"},
		{"lines to skip", "x,\"y\n5\n\na,b\n1,2\n", Options{CSV: CSVOptions{Skip: 3}}, "a INT, b INT; 1|2"},
		{"lines to skip of comments", "x,'y\n%\na;b\n1;2\n", Options{CSV: CSVOptions{Skip: 1, Comment: "%"}}, "a INT, b INT; 1|2"},
		{"decimal commas", "a;b;c\n1,5;1.234;x,y\n-2;12.345,5;1,5\n;1.2;\n", Options{CSV: CSVOptions{Decimal: ","}}, "a FLOAT, b STRING, c STRING; 1.5|1.234|x,y; -2.0|12.345,5|1,5; NULL|1.2|NULL"},
		{"decimal commas and thousands", "a;b\n1,5;1.234\n1.234.567,25;5\n", Options{CSV: CSVOptions{Decimal: ","}}, "a FLOAT, b INT; 1.5|1234; 1234567.25|5"},
		{"types of some columns", "zip,n\n02134,5\n", Options{Types: []Column{{Name: "ZIP", Type: column.String}}}, "zip STRING, n INT; 02134|5"},
		{"an encoding", "a,b\n1,\xb3\n", Options{CSV: CSVOptions{Encoding: "ISO-8859-2"}}, "a INT, b STRING; 1|ł"},
		{"UTF-16 without a mark", "a\x00,\x00b\x00\n\x001\x00,\x002\x00\n\x00", Options{CSV: CSVOptions{Encoding: "utf-16le"}}, "a INT, b INT; 1|2"},
		{"backslashes before quotes", "id,name\n1,\"say \\\"hi\\\", ok\"\n2,\"b\"\n", Options{}, `id INT, name STRING; 1|say "hi", ok; 2|b`},
		{"backslashes at the end of values", "id,name\n1,\"C:\\dir\\\"\n2,\"D:\\\"\n", Options{}, `id INT, name STRING; 1|C:\dir\; 2|D:\`},
		{"lines that end with a carriage return", "name,n\rAnn,1\r\"Bob\r2\",2\r", Options{}, "name STRING, n INT; Ann|1; Bob\r2|2"},
	} {
		t.Run(c.name, func(t *testing.T) {
			for kind, in := range map[string]*Input{
				"file": FromSource("f.csv", strings.NewReader(c.text)), "pipe": FromReader("f.csv", iotest.OneByteReader(strings.NewReader(c.text))),
				"one of two files": {
					name: "f*.csv", again: true, close: func() error { return nil },
					files: []*Input{FromSource("f1.csv", strings.NewReader(c.text)), FromSource("f2.csv", strings.NewReader(""))},
				},
			} {
				got, err := collect(in, c.o)
				if err != nil {
					t.Fatalf("%s: %v", kind, err)
				}
				if text := got.text(); text != c.want {
					t.Errorf("%s: got %q, want %q", kind, text, c.want)
				}
			}
		})
	}
}

func TestCSVOptionsThatCannotBe(t *testing.T) {
	for says, o := range map[string]Options{
		"quote":                {CSV: CSVOptions{Quote: "ab"}},
		"escape":               {CSV: CSVOptions{Escape: "ab"}},
		"delimiter":            {CSV: CSVOptions{Separator: `"`}},
		"decimal":              {CSV: CSVOptions{Decimal: ";"}},
		"cannot be negative":   {CSV: CSVOptions{Skip: -1}},
		"utf-8, utf-16":        {CSV: CSVOptions{Encoding: "klingon"}},
		"the columns are a, b": {Types: []Column{{Name: "c", Typed: true}}},
		"separated values":     {Format: JSON, CSV: CSVOptions{Skip: 1}},
	} {
		_, err := collect(FromSource("f.csv", bytes.NewReader([]byte("a,b\n1,2\n"))), o)
		if err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%+v: %v, which does not say %s", o, err, says)
		}
	}
}

// Backslashes before quotes may come late in a file.
func TestLateEscapes(t *testing.T) {
	text := "a,b\n" + strings.Repeat("1,nobody\n", 20_000) + strings.Repeat("2,\"\\\"x\\\", y\"\n", 20_000)
	got, err := collect(FromSource("f.csv", strings.NewReader(text)), Options{})
	if err != nil || !strings.HasSuffix(got.text(), `; 2|"x", y`) {
		t.Error(err, got.text()[:50])
	}
}
