package sor

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
)

func TestSeveralFiles(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) {
		if strings.HasSuffix(name, ".gz") {
			text = string(gzipped(t, text))
		}
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("a1.csv", "id,name\n1,x\n2,y")
	write("a2.csv", "id,name\n")
	write("a3.csv", "id,name\n3,z\n")
	write("b1.csv.gz", "id,name\n1,x\n2,y")
	write("b2.csv", "id,name\n3,z\n")
	write("c1.sor", "<1><x>\n<2><y>")
	write("c2.sor", "<1><x>")
	write("j1.jsonl", "{\"a\":1}\n{\"a\":2}")
	write("j2.json", "[{\"a\":3},\n{\"b\":true}]")
	write("j3.json.gz", "{\n\"a\":4}")
	write("k1.json", "{\"a\":1}\n")
	write("k2.json", "{\"b\":\"x\"}")
	write("h1.csv", "id,name\n1,x\n")
	write("h2.csv", "\ufeffid,name\r\n2,y\r\n")
	write("h3.csv", "id,name")
	write("h4.csv.gz", "id,name\r\n3,z")
	write("t1.csv", "Station: Kiel\n\nday,rain\n1,2.5\n")
	write("t2.csv", "Station: Bonn\r\nHeight: 60\r\nday,rain\r\n2,3.5\r\n")
	write("t3.csv.gz", "day,rain\n3,4.5\n")
	write("d1.csv", "id,name\n1,x\n")
	write("d2.csv", "name,id\nx,1\n")
	for _, c := range []struct{ pattern, want string }{
		{"a*.csv", "id name file; 1|x|a1.csv; 2|y|a1.csv; 3|z|a3.csv"},
		{"h[123].csv", "id name file; 1|x|h1.csv; 2|y|h2.csv"},
		{"h*", "id name file; 1|x|h1.csv; 2|y|h2.csv; 3|z|h4.csv.gz"},
		{"b*", "id name file; 1|x|b1.csv.gz; 2|y|b1.csv.gz; 3|z|b2.csv"},
		{"c?.sor", "c0 c1 file; 1|x|c1.sor; 2|y|c1.sor; 1|x|c2.sor"},
		{"t[12].csv", "day rain file; 1|2.5|t1.csv; 2|3.5|t2.csv"},
		{"t*", "day rain file; 1|2.5|t1.csv; 2|3.5|t2.csv; 3|4.5|t3.csv.gz"},
		{"d[12].csv", "id name file; 1|x|d1.csv; 1|x|d2.csv"},
		{"j*", "a b file; 1|NULL|j1.jsonl; 2|NULL|j1.jsonl; 3|NULL|j2.json; NULL|true|j2.json; 4|NULL|j3.json.gz"},
		{"k*", "a b file; 1|NULL|k1.json; NULL|x|k2.json"},
		{"e*", "no file matches"},
	} {
		for _, o := range []Options{{}, {part: 3, vector: 2, block: 4}} {
			in, err := Open(filepath.Join(dir, c.pattern))
			got := table{}
			if err == nil {
				o.FileColumn = "file"
				got, err = collect(in, o)
				in.Close()
			}
			if err != nil {
				if text := strings.ReplaceAll(err.Error(), dir+string(filepath.Separator), ""); !strings.Contains(text, c.want) {
					t.Errorf("%s: %v", c.pattern, err)
				}
				continue
			}
			var names []string
			for _, f := range got.report.Fields {
				names = append(names, f.Name)
			}
			text := strings.Join(append([]string{strings.Join(names, " ")}, got.lines()...), "; ")
			if text = strings.ReplaceAll(text, dir+string(filepath.Separator), ""); text != c.want {
				t.Errorf("%s: %s, want %s", c.pattern, text, c.want)
			}
		}
	}
}

func TestFolder(t *testing.T) {
	dir := t.TempDir()
	want := 0
	for i := range 300 {
		text := "n,text\n"
		for k := range i {
			text += fmt.Sprintf("%d,file %d\n", k, i)
		}
		want += i
		if err := os.WriteFile(filepath.Join(dir, fmt.Sprintf("%03d.csv", i)), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	in, err := Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	got, err := collect(in, Options{part: 5000})
	if err != nil || len(got.rows) != want || got.rows[want-1][1].Str != "file 299" {
		t.Fatalf("%d rows, want %d: %v", len(got.rows), want, err)
	}
}

func TestPatternsAndFoldersReachDeep(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"a.csv", "year=2024/b.csv", "year=2024/month=01/c.csv", "year=2024/month=01/_SUCCESS", "year=2024/month=01/.c.csv",
		"other/d.csv", "other/deep/e.csv", ".git/f.csv", "x=y.csv/g.csv"} {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, nil, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	for pattern, want := range map[string]string{
		"":                     "a.csv x=y.csv/g.csv year=2024/b.csv year=2024/month=01/c.csv",
		"year=2024":            "year=2024/b.csv year=2024/month=01/c.csv",
		"other":                "other/d.csv",
		"*/b.csv":              "year=2024/b.csv",
		"[ox]*/*.csv":          "other/d.csv x=y.csv/g.csv",
		"**/*.csv":             "a.csv other/d.csv other/deep/e.csv x=y.csv/g.csv year=2024/b.csv year=2024/month=01/c.csv",
		"**/month=*/*.csv":     "year=2024/month=01/c.csv",
		"other/**":             "other/d.csv other/deep/e.csv",
		"y*/**/m*/**/c.csv":    "year=2024/month=01/c.csv",
		"nothing/**/*.csv":     "",
		"year=2024/month=01/[": "",
	} {
		var names []string
		for _, path := range Files(filepath.Join(dir, pattern)) {
			name, err := filepath.Rel(dir, path)
			if err != nil {
				t.Fatal(err)
			}
			names = append(names, filepath.ToSlash(name))
		}
		if got := strings.Join(names, " "); got != want {
			t.Errorf("%q: %s, not %s", pattern, got, want)
		}
	}
}

func TestColumnsOfFilesTakeThePlaceOfOthers(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{"a.csv": "id,day,n\n1,x,5\n2,x,6\n", "b.csv": "id,day,n\n3,y,7\n"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	o := Options{FileColumn: "file", FileFields: []column.Field{{Name: "Day", Type: column.Int}, {Name: "at", Type: column.String}}, vector: 2, block: 4, part: 3}
	o.FileValues = func(file string) []column.Value {
		name := strings.TrimSuffix(filepath.Base(file), ".csv")
		return []column.Value{column.IntValue(int64(name[0] - 'a')), column.StringValue("in " + name)}
	}
	got, err := readFile(t, dir, o)
	text := strings.ReplaceAll(got.text(), dir+string(filepath.Separator), "")
	if want := "id INT, Day INT, n INT, at STRING, file STRING; 1|0|5|in a|a.csv; 2|0|6|in a|a.csv; 3|1|7|in b|b.csv"; err != nil || text != want {
		t.Errorf("%v, %s, not %s", err, text, want)
	}
}
