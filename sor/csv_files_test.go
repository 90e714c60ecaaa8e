package sor

import (
	"bytes"
	"context"
	"encoding/csv"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// readTexts reads some texts as the files 0.csv, 1.csv, …, and returns the table and the
// warnings, or the error. change may change the files first.
func readTexts(t *testing.T, ending string, texts []string, o Options, change func([]*Input)) string {
	t.Helper()
	dir := t.TempDir()
	for i, text := range texts {
		if strings.HasSuffix(ending, ".gz") {
			text = string(gzipped(t, text))
		}
		if err := os.WriteFile(filepath.Join(dir, fmt.Sprint(i, ending)), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	in, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	if change != nil {
		change(in.Files())
	}
	got, err := collect(in, o)
	text := fmt.Sprint(err)
	if err == nil {
		text = strings.Join(append([]string{got.text()}, got.report.Warnings()...), "\n")
		for _, p := range got.report.Problems {
			text += "\n" + p.Reason
		}
	}
	return strings.NewReplacer(dir+string(filepath.Separator), "", ".gz", "").Replace(text)
}

func TestFilesWithTheSameNames(t *testing.T) {
	const first, want = "id,town\n1,Ulm\n", "id INT, town STRING; 1|Ulm; 2|Bonn, \"Süd\""
	for name, second := range map[string]string{
		"quotes":       `"id","town"` + "\n" + `"2","Bonn, ""Süd"""`,
		"order":        "town,id\r\n\r\n" + `"Bonn, ""Süd""",2`,
		"blanks, case": "\ufeff ID , \"Town\"\n2," + `"Bonn, ""Süd"""` + "\n",
		"delimiter":    "id;town\n2;Bonn, \"Süd\"\n",
		"tabs":         "town\tid\t\nBonn, \"Süd\"\t2\t\n",
		"line ends":    "id,town\r2," + `"Bonn, ""Süd"""` + "\r",
		"backslashes":  "id,town\n2," + `"Bonn, \"Süd\""` + "\n",
		"titles":       "sep=;\nTowns of 2024;\n;\ntown;id\nBonn, \"Süd\";2\n",
	} {
		t.Run(name, func(t *testing.T) {
			for _, ending := range []string{".csv", ".csv.gz"} {
				for _, texts := range [][]string{{first, second}, {"", "\n", "\"id\",town", first, "\ufeff", "town;id", second, " \r\n"}} {
					if got := readTexts(t, ending, texts, Options{part: 7, block: 5}, nil); got != want {
						t.Errorf("%q as %s: %q", texts, ending, got)
					}
				}
			}
		})
	}
}

func TestFilesThatDiffer(t *testing.T) {
	long := "id,town\n" + strings.Repeat("1,"+strings.Repeat("Ulm", 50)+"\n", 500)
	for _, c := range []struct {
		want  string
		texts []string
	}{
		{`1.csv has other names of columns than 0.csv: "a,c" instead of "a,b"`, []string{"a,b\n1,2\n", "a,c\n3,4\n"}},
		{"other names", []string{"a,b\n1,2\n", "a,b,c\n3,4,5\n"}},
		{"other names", []string{"a,b\n1,2\n", "a,a\n3,4\n"}},
		{"other names", []string{"a,b\n1,2\n", "3,4\n"}},
		{"other names", []string{"1,2\n", "a,b\n3,4\n"}},
		{"may have names", []string{"k,c\nk,red\n", "who,land\nBo,SE\n"}},
		{"a INT, A INT; 1|2; 4|3", []string{"a,A\n1,2\n", "A,a\n3,4\n"}},
		{"land STRING, 2023 INT, 2024 INT; de|1|2", []string{"land,2023,2024\n", "land,2023,2024\nde,1,2\n"}},
		{"c0 INT, c1 STRING; 1|x; 2|y; 3|NULL", []string{"1,x\n", "2;y\n", "3\n"}},
		{"; 1|2; 4|3; NULL|5; 7|6\na row of 1.csv: " + shortRow + "\nthe names of the columns came again, and were left out: 1 line",
			[]string{"a,b\n1,2\n", "b,a\n3,4\n5\nb,a\n6,7\n"}},
		{"; 1|Köln; 2|Köln\nread as Windows-1252", []string{"id,town\n1,Köln\n", "town,id\nK\xf6ln,2\n"}},
		{"; 1|Köln; 2|Köln", []string{"id,town\n1,K\xf6ln\n", "\xff\xfei\x00d\x00,\x00t\x00o\x00w\x00n\x00\n\x002\x00,\x00K\x00\xf6\x00l\x00n\x00"}},
		{"; 2|Köln; 3|Köln\nvalues that are not UTF-8 were read as Windows-1252 in 1 row, first in 1.csv", []string{"id,town\n", long + "2,K\xf6ln\n", "id,town\n3,Köln\n"}},
		{"; 1|2; 3|4; 5|6\nthe last row \"Total,2\" of 0.csv, like one in 2 other files, has totals", []string{"a,b\n1,2\nTotal,2", "a,b\n3,4\nSum,4\n", "b;a\n6;5\n6;Total\n"}},
	} {
		for _, ending := range []string{".csv", ".csv.gz"} {
			if got := readTexts(t, ending, c.texts, Options{Restart: restarts}, nil); !strings.Contains(got, c.want) {
				t.Errorf("%s: got %q, want %q", ending, got[max(len(got)-300, 0):], c.want)
			}
		}
	}
}

func TestShortenedFilesEndWithWholeRows(t *testing.T) {
	for _, c := range []struct{ ending, first, second, want string }{
		{".csv", "a,b\n1.5,x\n2,\"y\nzzzzzzzzzzzzzzzzzz\"\n", "a,b\n3,\"z\"\n", "a FLOAT, b STRING; 1.5|x; 3.0|z"},
		{".csv.gz", "a,b\n1.5,x\n2,yyyyyyyyyyyyyyyyyyy\n", "a,b\n3,z\n", "a FLOAT, b STRING; 1.5|x; 3.0|z"},
		{".json", `[{"a":1.5},{"a":2,"b":"yyyyyyyy"}]`, `{"a":3}`, "a FLOAT; 1.5; 3.0"},
		{".jsonl", `{"a":1.5}` + "\n" + `{"a":2,"b":"yyyyyyyy"}`, `{"a":3}`, "a FLOAT; 1.5; 3.0"},
		{".sor", "<1.5>\n<2><yyyyyyyyyyyyyyyyyy>\n", "<3>\n", "c0 FLOAT; 1.5; 3.0"},
	} {
		if got := readTexts(t, c.ending, []string{c.first, c.second}, Options{}, func(f []*Input) { f[0].Shorten(20) }); got != c.want {
			t.Errorf("%s: %q, want %q", c.ending, got, c.want)
		}
	}
}

// Values of any kind arrive in their columns.
func FuzzRearranger(f *testing.F) {
	f.Add("a,b", "c\"\n;d", uint8(3))
	f.Add("", " \"x", uint8(0))
	f.Fuzz(func(t *testing.T, a, b string, block uint8) {
		if strings.Contains(a+b, "\r") {
			t.Skip("the standard library changes it")
		}
		var text bytes.Buffer
		w := csv.NewWriter(&text)
		w.Comma = ';'
		if err := w.WriteAll([][]string{{a, b}, {b, a}}); err != nil {
			t.Fatal(err)
		}
		own := &reader{o: Options{MaxRow: DefaultMaxRow, block: 1 + int(block)}, layout: &Layout{Format: CSV, Delimiter: ';', Width: 2}}
		out, err := io.ReadAll(newRearranger(context.Background(), &text, own, &Layout{Delimiter: ','}, []int{1, 0}))
		rows, err2 := csv.NewReader(bytes.NewReader(out)).ReadAll()
		if err != nil || err2 != nil || !slices.EqualFunc(rows, [][]string{{b, a}, {a, b}}, slices.Equal) {
			t.Errorf("%q: %v, %v", out, err, err2)
		}
	})
}
