package shapes

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/types/sqltype"
)

func typeOf(texts ...string) sqltype.Type {
	var t Tree
	for _, s := range texts {
		t.Add(s)
	}
	return t.Type()
}

func TestTypesWidenAlikeByTextsAndByTypes(t *testing.T) {
	var keys []string
	for i := range sqltype.MaxMembers + 1 {
		keys = append(keys, fmt.Sprintf(`{"k%d": {"n": %[1]d}}`, i))
	}
	for want, texts := range map[string][]string{
		"STRUCT(a FLOAT, b BOOL, c NULL)": {`{"a":1}`, ` { "b" : true , "a" : 1e3 , "c" : null } `, `{}`, `null`},
		"STRUCT(a INT, b STRING)":         {`{"a":1,"b":"\""}`, `{"\u0061":-9223372036854775808}`},
		"DATE[]":                          {`[]`, `["2024-02-29", null]`},
		"TIMESTAMP[]":                     {`["2024-02-29"]`, `["2024-02-29T10:00:00Z"]`},
		"STRING[]":                        {`["2024-02-29"]`, `["2023-02-29"]`},
		"LONG_DIGITS[]":                   {`[1]`, `[9223372036854775808]`},
		"FLOAT[]":                         {`[1]`, `[NaN, -Infinity]`},
		"STRUCT(a JSON, b JSON, c JSON)":  {`{"a":1,"b":[],"c":true}`, `{"a":"1","b":{},"c":1}`},
		"STRUCT(a JSON)":                  {`{"a":1,"a":"x"}`},
		"STRUCT(a INT, b NULL)":           {`{"a":1}`, `{"a":2,"b":oops}`},
		"STRUCT(x INT, y INT)[][]":        {`[[{"x":1}],[]]`, `[[{"y":1}]]`},
		"MAP(STRING, STRUCT(n INT))":      keys,
		"JSON" + strings.Repeat("[]", 32): {strings.Repeat("[", 1e5) + strings.Repeat("]", 1e5)},
	} {
		widened := sqltype.Unknown
		for _, s := range texts {
			widened = Widen(widened, typeOf(s))
		}
		if got := typeOf(texts...); got.String() != want || widened != got {
			t.Errorf("%.80s: %s by texts and %s by types, want %s", texts[0], got, widened, want)
		}
	}
}

func TestGivenTypesStay(t *testing.T) {
	given := sqltype.ListOf(sqltype.Decimal(9, 2))
	if got := Widen(given, typeOf(`[1.5]`)); got != given {
		t.Errorf("got %s", got)
	}
}

func FuzzTree(f *testing.F) {
	for _, s := range []string{`{"a":[1,{"b":"2024-01-01"}],"a":null}`, `{"a":`, `[1,]`, `{"a" 1}`, `"\`, ``} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		var tree Tree
		if first, second := tree.Add(s), tree.Add(s); first != second || !first && json.Valid([]byte(s)) {
			t.Errorf("Add returns %v, then %v", first, second)
		}
		if _, err := sqltype.DecodeType(tree.Type().Encode()); err != nil {
			t.Error(err)
		}
	})
}
