package jsontext

import (
	"encoding/json"
	"testing"
)

func FuzzCursor(f *testing.F) {
	for _, s := range []string{"", "[]", " { } ", `[1, "a]" ,{"b":[2]}]`, `{"a":1,"b" : null}`, "[1,]", "[1", "[1]x", `{"a"}`, "5", "[,", "[1}"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		c := NewCursor(s)
		for key, value := range Members(s) {
			if k, v := c.Next(); k != key || v != value {
				t.Fatalf("%q: %q and %q, not %q and %q", s, k, v, key, value)
			}
		}
		if _, v := c.Next(); v != "" {
			t.Fatalf("%q has one more member, %q", s, v)
		}
		if valid := json.Valid([]byte(s)) && BeginsNested(trimLeft(s)); valid && !c.Complete() || c.Complete() && !IsValue(s) {
			t.Fatalf("%q is complete: %v", s, c.Complete())
		}
	})
}
