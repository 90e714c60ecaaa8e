package sor

import (
	"bytes"
	"errors"
	"io"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// checkJSON checks that a text is read as the slow methods of jsonText say, however it is cut.
func checkJSON(t *testing.T, text []byte, seed uint64) {
	t.Helper()
	r := rand.New(rand.NewPCG(seed, 0))
	in := FromSource("f", bytes.NewReader(text))
	if r.IntN(3) == 0 {
		in = FromReader("f", bytes.NewReader(text))
	}
	o := randomJSONOptions(r)
	got, err := collect(in, o)
	want, malformed, lost := jsonModel(t, text)
	switch {
	case lost != nil && err != nil && strings.Contains(err.Error(), lost.Error()):
	case errors.Is(err, ErrNotJSON) && (malformed > 0 || lost != nil): // the first rows may be malformed
	case err != nil:
		t.Fatalf("%q\n%+v\n%v", text, o, err)
	case got.text() != want || got.report.Malformed != malformed:
		t.Fatalf("%q\n%+v\ngot  %q, %d malformed\nwant %q, %d", text, o, got.text(), got.report.Malformed, want, malformed)
	}
}

// jsonModel reads a text with the slow methods, and returns what table.text should, and the number
// of malformed rows. err is that of objects.
func jsonModel(t *testing.T, text []byte) (table string, malformed int64, err error) {
	if isMultiline(text[:min(len(text), headBytes)]) {
		rd := newReader(FromSource("f", bytes.NewReader(text)), Options{})
		if text, err = io.ReadAll(rd.newObjectReader(bytes.NewReader(text))); err != nil {
			return "", 0, err
		}
	}
	f := newJSONText(&Layout{})
	var types []column.Type
	var words []bool
	var rows [][]field
	var lines [][]byte
	for line := range bytes.Lines(text) {
		line = bytes.TrimSuffix(line, []byte("\n"))
		fields, err := f.split(line, nil)
		if err != nil {
			malformed++
			continue
		}
		if len(fields) == 0 && bytes.IndexByte(line, '{') < 0 { // blank
			continue
		}
		for i, at := range fields {
			if i == len(types) {
				types, words = append(types, column.Bool), append(words, false)
			}
			if v := f.parse(line[at.start:at.end], at.quoted); v.Valid {
				if v.Type == column.Float && math.IsInf(v.Float, 0) {
					t.Fatalf("%q is not a value", line)
				}
				types[i], words[i] = max(types[i], v.Type), words[i] || v.Type == column.Bool
			}
		}
		rows, lines = append(rows, fields), append(lines, line)
	}
	if len(f.names) == 0 {
		f.add("json")
		types, words = []column.Type{column.String}, []bool{false}
	}
	var names, cells []string
	for i, name := range f.names {
		if words[i] != (types[i] == column.Bool) {
			types[i] = column.String
		}
		if name == "" {
			name = "c" + string(rune('0'+i))
		}
		names = append(names, name+" "+types[i].String())
	}
	for k, row := range rows {
		var values []string
		for i, typ := range types {
			v := column.Null(typ)
			if i < len(row) && !row[i].missing() {
				var fit fit
				if v, fit = f.convert(lines[k][row[i].start:row[i].end], row[i].quoted, typ); fit != fits {
					t.Fatalf("%q is not %v", lines[k], typ)
				}
			}
			values = append(values, v.String())
		}
		cells = append(cells, strings.Join(values, "|"))
	}
	return strings.Join(append([]string{strings.Join(names, ", ")}, cells...), "; "), malformed, nil
}

// TestMalformedJSON reads texts in which some bytes are wrong.
func TestMalformedJSON(t *testing.T) {
	for seed := range testsize.Of[uint64](40, 400, 1000) {
		r := rand.New(rand.NewPCG(seed, 1))
		text := randomJSON(t, r)
		for range r.IntN(8) {
			if len(text) == 0 {
				break
			}
			i := r.IntN(len(text))
			switch c := "{}[],:\"\\ \n\r1ntx.\xff\x00"[r.IntN(18)]; r.IntN(3) {
			case 0:
				text[i] = c
			case 1:
				text = append(text[:i], text[i+1:]...)
			case 2:
				text = append(append(text[:i:i], c), text[i:]...)
			}
		}
		checkJSON(t, text, seed)
	}
}

func FuzzJSON(f *testing.F) {
	for _, text := range []string{
		"{\"a\":1,\"b\":\"x\\\"\"}\n{\"b\": null, \"a\": 2}\n", "[{\"a\":{\"b\":[1]}},\n{\"a\":\"\\u00e9\"}]", "{\n\"a\": true\n}\n{}",
		"{\"a\":\"\"}\n{\"a\":0\"\"0,\"a\":\"\"}\n",
	} {
		f.Add([]byte(text), uint64(1))
	}
	f.Fuzz(func(t *testing.T, text []byte, seed uint64) {
		skipUTF16(t, text)
		checkJSON(t, text, seed)
	})
}
