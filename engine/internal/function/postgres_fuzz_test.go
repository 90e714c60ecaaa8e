package function

import (
	"encoding/json"
	"math"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/eau2db/eau2/engine/internal/function/jsonb"
	"github.com/eau2db/eau2/engine/internal/function/numformat"
	"github.com/eau2db/eau2/internal/types/decimal"
)

func FuzzNumberFormats(f *testing.F) {
	for _, format := range []string{"FM999,990.00", `S0"a\""9th`, "9.9EEEE", "rn", "L99V9PR", "MI.99PL"} {
		f.Add(format, "<1,2.5>", -99.995)
	}
	f.Fuzz(func(t *testing.T, format, text string, x float64) {
		parsed, err := numformat.Parse(format)
		if err != nil || !finite(x) {
			return
		}
		digits := strconv.FormatFloat(x, 'f', -1, 64)
		for _, s := range []string{text, string(parsed.Append(nil, digits)), string(parsed.AppendFloat(nil, x, 15))} {
			if read, err := parsed.Read(nil, s); err == nil && !json.Valid(read) {
				t.Errorf("%q is read as %q", s, read)
			}
		}
		wide, _ := numformat.Parse("000,000.000S")
		read, _ := wide.Read(nil, string(wide.Append(nil, digits)))
		if want := decimal.OfFloat(x).AppendFixed(nil, 3); math.Abs(x) < 999_999 && string(read) != string(want) {
			t.Errorf("%s comes back as %s, want %s", digits, read, want)
		}
	})
}

func FuzzJSONPaths(f *testing.F) {
	for _, path := range []string{`strict $.a[0, 1 to last].**.size()`, `-$."a"[0].double() / 3 % $n`,
		`$.* ? (!(@ > 1) && exists(@.b) || (@ like_regex "x" flag "i") is unknown).type()`} {
		f.Add(path, `{"a": [1.5, "x", {"b": null}]}`)
	}
	f.Fuzz(func(t *testing.T, path, doc string) {
		q := pathQuery{paths: formatCache[*jsonb.Path]{compile: jsonb.ParsePath}, silent: true}
		if q.run(doc, path, `{"n": 2}`, nil) != nil {
			return
		}
		for _, item := range q.items {
			if !json.Valid([]byte(item)) {
				t.Errorf("the item %q is no JSON", item)
			}
		}
	})
}

func FuzzJSONBKeepsItsValueAndGetsWhatIsSet(f *testing.F) {
	f.Add(`{"b":[1e2,{}],"\u0061":"\n","b" : [ null ]}`, "b", "0", uint8(jsonb.Set))
	f.Fuzz(func(t *testing.T, doc, first, second string, action uint8) {
		var before, after any
		if json.Unmarshal([]byte(doc), &before) != nil || !utf8.ValidString(doc) {
			return
		}
		var w jsonb.Writer
		doc = strings.TrimSpace(doc)
		if normal := w.Append(nil, doc); json.Unmarshal(normal, &after) != nil || !reflect.DeepEqual(before, after) {
			t.Errorf("the normal form is %s", normal)
		}
		edit := jsonb.Edit{Action: jsonb.Action(action) % (jsonb.InsertAfter + 1), Value: `"new"`}
		for _, step := range []string{first, second} {
			quoted, _ := json.Marshal(step)
			edit.Steps = append(edit.Steps, string(quoted))
		}
		edited, err := w.AppendEdited(nil, doc, edit)
		if err != nil {
			return
		}
		replaces := edit.Action == jsonb.Set && jsonb.Find(doc, edit.Steps) != ""
		if !json.Valid(edited) || replaces && jsonb.Find(string(edited), edit.Steps) != edit.Value {
			t.Errorf("the result is %s", edited)
		}
	})
}

func FuzzDecodeIsTheInverseOfEncode(f *testing.F) {
	f.Add(strings.Repeat("\\x\x00\xff", 30))
	f.Fuzz(func(t *testing.T, s string) {
		for _, format := range []string{"hex", "base64", "escape"} {
			_, _ = decodeBytes(nil, s, format) // it must not panic
			text, _ := encodeBytes(nil, s, format)
			if back, err := decodeBytes(nil, string(text), format); err != nil || string(back) != s {
				t.Errorf("%s gives %q, and then %q, %v", format, text, back, err)
			}
		}
	})
}
