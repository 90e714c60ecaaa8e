package sor

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// TestJSON reads texts of several shapes. want has the column names with their types, and then the
// rows.
func TestJSON(t *testing.T) {
	for _, c := range []struct{ name, text, want string }{
		{"types", `{"id":1,"name":"Ann","score":2.5,"ok":true}` + "\n" + `{"id":-2,"name":"Bob","score":3,"ok":false}` + "\n",
			"id INT, name STRING, score FLOAT, ok BOOL; 1|Ann|2.5|true; -2|Bob|3.0|false"},
		{"blanks", "{\"a\": 1, \"b\": \"x y\"}\n{\"a\": 2, \"b\": null}\n\n { \"a\" :3 , \"b\":\t\"\" } \n", "a INT, b STRING; 1|x y; 2|NULL; 3|"},
		{"missing keys", "{\"a\":1}\n{\"b\":2}\n{\"a\":3,\"b\":4}\n{}\n{\"b\":5,\"a\":6}\n", "a INT, b INT; 1|NULL; NULL|2; 3|4; NULL|NULL; 6|5"},
		{"a key twice", "{\"a\":1,\"a\":2}\n{\"a\":3}\n", "a INT; 2; 3"},
		{"zeros and ones", "{\"a\":0}\n{\"a\":1}\n", "a INT; 0; 1"},
		{"mixed", "{\"a\":0,\"b\":1}\n{\"a\":\"x\",\"b\":true}\n{\"a\":1.50,\"b\":2}\n", "a STRING, b STRING; 0|1; x|true; 1.50|2"},
		{"digits in quotes", "{\"a\":\"1\"}\n{\"a\":\"2\"}\n", "a STRING; 1; 2"},
		{"nested", `{"a":{"b":[1,"}"]},"c":[{"d":"\""}, 2]}` + "\n", `a STRING, c STRING; {"b":[1,"}"]}|[{"d":"\""}, 2]`},
		{"escapes", `{"a":"\"\\\/\b\f\n\r\t\u00e9\ud83d\ude00\ud83d.","k\u0065y":"é"}` + "\n" + `{"a":"x","key":"y\\"}` + "\n",
			"a STRING, key STRING; \"\\/\b\f\n\r\té😀\ufffd.|é; x|y\\"},
		{"large numbers", "{\"a\":1e999,\"b\":12345678901234567890}\n", "a STRING, b FLOAT; 1e999|1.2345678901234567e+19"},
		{"from Python", "{\"a\": NaN, \"b\": -Infinity}\n{\"a\": 1.5, \"b\": 1}\n", "a FLOAT, b INT; NULL|NULL; 1.5|1"},
		{"carriage returns, mark, no last break", "\ufeff{\"a\":1}\r\n{\"a\":2}", "a INT; 1; 2"},
		{"no name", "{\"\":1,\"a\":2}\n", "c0 INT, a INT; 1|2"},
		{"malformed", "{\"a\":1}\n{\"a\":1x}\n{\"a\":}\n{\"a\":1\n[{\"a\":1}\nx\n{\"a\":\"}\n{\"a\":1}}\n{\"b\":2,}\n{\"a\":2}\n", "a INT; 1; 2"},
		{"no objects", " \n", "json STRING"},
		{"an empty array", "[\n]\n", "json STRING"},
		{"objects without keys", "[{}, {}]", "json STRING; NULL; NULL"},
		{"an object around others", "{\"type\":\"all\",\"rows\":[\n{\"a\":1},\r\n{\"a\":2}\n],\"n\":2}\n",
			"type STRING, rows STRING, n INT; all|[ {\"a\":1},  {\"a\":2} ]|2"},
		{"lists over several lines", "{\"a\":[1,\n2],\"b\":1}\n{\"a\":[\n3\n]}", "a STRING, b INT; [1, 2]|1; [ 3 ]|NULL"},
		{"lines and longer objects", "{\"a\":1}\n{\"a\":2,\"b\":[\n{\"a\":3},\n{\"a\":4}]}\n{\"a\":5}\n", "a INT, b STRING; 1|NULL; 2|[ {\"a\":3}, {\"a\":4}]; 5|NULL"},
		{"longer objects below many lines", strings.Repeat("{\"a\":\"a long text\"}\n", 5000) + "{\n\"a\":1}\n", "a STRING" + strings.Repeat("; a long text", 5000) + "; 1"},
		{"an object whose first line is long", "{\"a\":\"" + strings.Repeat("x", 1<<17) + "\",\n\"b\":1}\n", "a STRING, b INT; " + strings.Repeat("x", 1<<17) + "|1"},
		{"a list without brackets", "{\"a\":1},\n{\"a\":2},\n", "a INT; 1; 2"},
		{"an open quote in a list", "[{\"a\":\"x\"},\n{\"a\":\"y},\n{\"a\":\"z\"}]\n", "a STRING; x; z"},
		{"a cut line before the last", "{\"a\":1}\n{\"a\":[\n{\"a\":2}\n", "a INT; 1; 2"},
		{"a cut list", "[{\"a\":1},\n{\"a\":2},\n{\"a\":", "a INT; 1; 2"},
		{"deep", "{\"a\":" + strings.Repeat("[", 1e5) + strings.Repeat("]", 1e5) + "}\n", "a STRING; " + strings.Repeat("[", 1e5) + strings.Repeat("]", 1e5)},
		{"malformed text", "{\"a\":\"x\"}\n{\"a\":1x}\n{\"a\":tru}\n{\"a\":y}\n", "a STRING; x"},
	} {
		t.Run(c.name, func(t *testing.T) {
			for kind, in := range map[string]*Input{
				"file": FromSource("f.jsonl", bytes.NewReader([]byte(c.text))), "pipe": FromReader("f.json", strings.NewReader(c.text)),
			} {
				got, err := collect(in, Options{})
				if err != nil {
					t.Fatal(err)
				}
				if text := got.text(); text != c.want {
					t.Errorf("%s: got %q, want %q", kind, text, c.want)
				}
			}
		})
	}
}

// TestJSONLikeTheStandardLibrary writes objects in several ways, and reads them in parts, blocks
// and vectors of any size.
func TestJSONLikeTheStandardLibrary(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	for round := range testsize.Of(60, 600, 3000) {
		text := randomJSON(t, r)
		o := randomJSONOptions(r)
		in := FromSource("f", bytes.NewReader(text))
		if r.IntN(3) == 0 {
			in = FromReader("f", bytes.NewReader(text))
		}
		got, err := collect(in, o)
		if err != nil {
			t.Fatalf("round %d: %v\n%s", round, err, text)
		}
		if want := standardJSON(t, text); got.text() != want {
			t.Fatalf("round %d, %+v:\n%s\ngot  %q\nwant %q", round, o, text, got.text(), want)
		}
	}
}

func randomJSONOptions(r *rand.Rand) Options {
	o := Options{
		Format: JSON, Threads: 1 + r.IntN(3), ChunkRows: 1 + r.IntN(20),
		part: 1 + r.IntN(200), block: 1 + r.IntN(100), vector: 1 + r.IntN(10), head: 1 + r.IntN(10),
	}
	if r.IntN(2) == 0 {
		o.Restart = func() error { return nil }
	}
	return o
}

// randomJSON returns a text with objects: one a line, with blanks or without, in an array, or over
// many lines.
func randomJSON(t *testing.T, r *rand.Rand) []byte {
	pieces := []string{"a", "bc", " ", ",", "\"", "12", "\\", "}", "{", "]", "\n", "\t", "é", "😀", "<x>", ":", "\u2028"}
	word := func() (s string) {
		for range r.IntN(8) {
			s += pieces[r.IntN(len(pieces))]
		}
		return s
	}
	keys := make([]string, 1+r.IntN(5))
	kinds := make([]int, len(keys))
	for i := range keys {
		keys[i], kinds[i] = fmt.Sprintf("key%d", i), r.IntN(8)
		if r.IntN(4) == 0 {
			keys[i] += word()
		}
	}
	value := func(kind int) any {
		switch kind {
		case 0:
			return r.IntN(2000) - 1000
		case 1:
			return float64(r.IntN(2000)) / 8
		case 2:
			return r.IntN(2) == 0
		case 3:
			return []any{map[string]any{word(): word()}, 1, nil}
		case 4:
			return r.Float64() * 1e20
		}
		return word()
	}
	rows := []json.RawMessage{}
	some, odd, spaced := r.IntN(2) == 0, r.IntN(2) == 0, r.IntN(3) == 0
	for range r.IntN(60) {
		row := []byte{'{'}
		order := r.Perm(len(keys))
		if !odd || r.IntN(5) > 0 {
			slices.Sort(order)
		}
		for _, k := range order {
			if some && r.IntN(4) == 0 {
				continue
			}
			if len(row) > 1 {
				row = append(row, ',')
				if spaced {
					row = append(row, ' ')
				}
			}
			v := value(kinds[k])
			if odd && r.IntN(30) == 0 {
				v = value(r.IntN(8))
			} else if r.IntN(10) == 0 {
				v = nil
			}
			name, err1 := json.Marshal(keys[k])
			text, err2 := json.Marshal(v)
			if err := errors.Join(err1, err2); err != nil {
				t.Fatal(err)
			}
			row = append(append(row, name...), ':')
			if spaced {
				row = append(row, ' ')
			}
			row = append(row, text...)
		}
		rows = append(rows, append(row, '}'))
	}
	var text bytes.Buffer
	var err error
	switch r.IntN(5) {
	case 0:
		text.WriteByte('[')
		for i, row := range rows {
			if i > 0 {
				text.WriteString([]string{",", ",\n", " , "}[r.IntN(3)])
			}
			text.Write(row)
		}
		text.WriteByte(']')
	case 1:
		all, _ := json.Marshal(rows)
		err = json.Indent(&text, all, "", "  ")
	case 2:
		for _, row := range rows {
			if err = json.Indent(&text, row, "", "\t"); err != nil {
				break
			}
			text.WriteString([]string{"\n", "", " "}[r.IntN(3)])
		}
	default:
		for _, row := range rows {
			text.Write(row)
			text.WriteString([]string{"\n", "\r\n"}[r.IntN(2)])
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return text.Bytes()
}

// standardJSON reads a text with the standard library, and returns what table.text should.
func standardJSON(t *testing.T, text []byte) string {
	d := json.NewDecoder(bytes.NewReader(text))
	token := func() json.Token {
		tok, err := d.Token()
		if err != nil && !errors.Is(err, io.EOF) {
			t.Fatal(err)
		}
		return tok
	}
	var names []string
	var rows []map[string]string // the text of the values
	for tok := token(); tok != nil; tok = token() {
		if tok != json.Delim('{') {
			continue
		}
		row := map[string]string{}
		for d.More() {
			name := token().(string)
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
			var value json.RawMessage
			if err := d.Decode(&value); err != nil {
				t.Fatal(err)
			}
			row[name] = strings.ReplaceAll(string(value), "\n", " ")
		}
		token()
		rows = append(rows, row)
	}
	if len(names) == 0 {
		names = []string{"json"}
	}
	lines := []string{}
	cells := make([][]string, len(rows))
	for _, name := range names {
		typ := column.Bool
		kinds := map[column.Type]bool{}
		for _, row := range rows {
			switch v := row[name]; {
			case v == "" || v == "null":
			case v == "true" || v == "false":
				kinds[column.Bool] = true
			case strings.ContainsAny(v[:1], `"{[`):
				kinds[column.String] = true
			default:
				if _, err := strconv.ParseInt(v, 10, 64); err == nil {
					kinds[column.Int] = true
				} else {
					kinds[column.Float] = true
				}
			}
		}
		for k := range kinds {
			typ = max(typ, k)
		}
		if kinds[column.Bool] != (typ == column.Bool) {
			typ = column.String
		}
		lines = append(lines, name+" "+typ.String())
		for i, row := range rows {
			v := row[name]
			switch {
			case v == "" || v == "null":
				v = "NULL"
			case typ == column.String && v[0] == '"':
				if err := json.Unmarshal([]byte(v), &v); err != nil {
					t.Fatal(err)
				}
			case typ == column.Float:
				f, err := strconv.ParseFloat(v, 64)
				if err != nil {
					t.Fatal(err)
				}
				v = column.FloatValue(f).String()
			}
			cells[i] = append(cells[i], v)
		}
	}
	lines = []string{strings.Join(lines, ", ")}
	for _, c := range cells {
		lines = append(lines, strings.Join(c, "|"))
	}
	return strings.Join(lines, "; ")
}

func TestReportSaysWhichColumnsAreNested(t *testing.T) {
	for _, o := range []Options{{}, {vector: 1, part: 10}, {OnMismatch: MismatchSkip}} {
		text := "{\"a\":[1],\"b\":\"[1]\",\"c\":1}\n{\"a\":null,\"b\":[2],\"c\":2}\n{\"d\": {}, \"a\" :{}}\n"
		got, err := collect(FromSource("f.json", strings.NewReader(text)), o)
		if err != nil || !slices.Equal(got.report.Nested, []bool{true, false, false, true}) {
			t.Errorf("%+v: %v, %v", o, got.report, err)
		}
	}
}

// An object that does not end may have swallowed others. To leave it out would lose them, too.
func TestObjectsThatDoNotEndAreErrors(t *testing.T) {
	for _, text := range []string{
		"[{\"a\":1},{\"a\":\"x},{\"a\":2}]\n",
		"[{\"a\":1},\n{\"a\":2,\n{\"a\":3}]\n",
		"[{\"a\":\"x},\n{\"a\":2},\n{\"a\":3}]\n",
		"{\"rows\":[\n{\"a\":1},\n{\"a\":2},\n",
	} {
		if got, err := collect(FromSource("f.json", strings.NewReader(text)), Options{}); err == nil || !strings.Contains(err.Error(), "is not closed") {
			t.Errorf("%q: %v, %v", text, got, err)
		}
	}
}

func TestJSONWithOptions(t *testing.T) {
	const text = "{\"a\":1,\"b\":\"2.5\",\"c\":true}\n{\"a\":1x}\n{\"c\":\"false\",\"d\":[1],\"b\":\"x\"}\n"
	for _, c := range []struct {
		name, file, text string
		o                Options
		want, problem    string
	}{
		{"keys", "f.jsonl", text, Options{Columns: []Column{{Name: "c"}, {Name: "a"}}}, "c STRING, a INT; true|1; false|NULL", "line 2 (byte 27): not a JSON value: \"1x}\""},
		{"types", "f.jsonl", text, Options{Columns: []Column{{"b", column.Float, true}, {"c", column.Bool, true}}}, "b FLOAT, c BOOL; 2.5|true; NULL|false",
			"line 2 (byte 27): not a JSON value: \"1x}\""},
		{"another key", "f.jsonl", "{\"a\":1}\n", Options{Columns: []Column{{Name: "a"}, {Name: "e"}}}, "a INT, e STRING; 1|NULL",
			"line 1 (byte 0), column e: none of the first objects has this key"},
		{"a sample", "f.jsonl", text, Options{Sample: 1}, "a INT, b STRING, c BOOL; 1|2.5|true; NULL|x|NULL", "line 2 (byte 27): not a JSON value: \"1x}\""},
		{"by its text", "f.txt", " \n{\"a\":1}", Options{}, "a INT; 1", ""},
		{"an array by its text", "f", "[\n{\"a\":1},{\"a\":\n2}]", Options{}, "a INT; 1; 2", ""},
		{"other things in an array", "f.json", "[{\"a\":1}, 5, \"x\",\n{\"a\":2}, {\"a\" 3}]", Options{}, "a INT; 1; 2", "line 1 (byte 10): not a JSON object: \"5, \\\"x\\\", \""},
		{"an empty array", "f.json", "[]\n", Options{Columns: []Column{{Name: "a"}}}, "a STRING", ""},
		{"gzip", "f.json.gz", string(gzipped(t, "[{\"a\":1},{\"a\":2}]")), Options{}, "a INT; 1; 2", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, err := readFile(t, write(t, c.file, []byte(c.text)), c.o)
			if err != nil {
				t.Fatal(err)
			}
			problem := ""
			if len(got.report.Problems) > 0 {
				problem = got.report.Problems[0].String()
			}
			if got.text() != c.want || problem != c.problem {
				t.Errorf("got  %q, %q\nwant %q, %q", got.text(), problem, c.want, c.problem)
			}
		})
	}
	var row *RowError
	if _, err := collect(FromSource("f.json", strings.NewReader(text)), Options{OnError: FailLoad}); !errors.As(err, &row) || row.Problem.Line != 2 {
		t.Errorf("with FailLoad: %v", err)
	}
}
