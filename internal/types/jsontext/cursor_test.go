package jsontext

import (
	"encoding/json"
	"fmt"
	"testing"
)

func FuzzCursor(f *testing.F) {
	for _, s := range []string{"", "[]", " { } ", `[1, "a]" ,{"b":[2]}]`, `{"a":1,"b" : null}`, "[1,]", "[1", "[1]x", `{"a"}`, "5", "[,", "[1}", "]", "[1 []", `{"a":1{}`, `{"\x":1}`, `{"a":01}`} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		c := NewCursor(s)
		var got, want []json.RawMessage
		for _, v := c.Next(); v != ""; _, v = c.Next() {
			got = append(got, json.RawMessage(v))
		}
		if First(s) == '[' && json.Unmarshal([]byte(s), &want) == nil && fmt.Sprint(got) != fmt.Sprint(want) {
			t.Fatalf("%q has %q, not %q", s, got, want)
		}
		if valid := json.Valid([]byte(s)) && BeginsNested(trimLeft(s)); valid && !c.Complete() || c.Complete() && !IsValue(s) {
			t.Fatalf("%q is complete: %v", s, c.Complete())
		}
		c = NewCursor(s)
		for _, v := c.NextValid(); v != ""; _, v = c.NextValid() {
		}
		if c.Complete() != (json.Valid([]byte(s)) && BeginsNested(s)) {
			t.Fatalf("%q is complete and valid: %v", s, c.Complete())
		}
	})
}
