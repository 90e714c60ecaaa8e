package jsontext

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"
	"unicode/utf8"
)

func TestFind(t *testing.T) {
	const doc = ` {"a": {"b": [10, {"c": "x\"y"}, [ ]], "a b" : null}, "é\n": -1.5e3, "":true , "l":[[1],[2,3]]} `
	for _, c := range []struct{ path, want string }{
		{"$.a.b[0]", "10"}, {"$.a.b[1].c", `"x\"y"`}, {"$.a.b[-1]", "[ ]"}, {"$.a.b[#-3]", "10"}, {"$.a.b[3]", ""}, {"$.a.b[-4]", ""},
		{`$.a."a b"`, "null"}, {"é\n", "-1.5e3"}, {"", "true"}, {"$.l[1][0]", "2"}, {"$.a.b.c", ""}, {"$[0]", ""}, {"$.x", ""}, {"a.b", ""},
		{"$", strings.TrimSpace(doc)},
	} {
		p, err := ParsePath(c.path)
		if err != nil {
			t.Fatal(err)
		}
		if got, ok := p.Find(doc); got != c.want || ok != (c.want != "") {
			t.Errorf("%s: %s, %v", c.path, got, ok)
		}
	}
	for _, path := range []string{"$.", "$..a", "$.*", "$[*]", "$[", "$[1", "$[]", "$x", `$."a`, "$[0]x"} {
		if p, err := ParsePath(path); err == nil {
			t.Errorf("%s is the path %v", path, p)
		}
	}
}

func TestDeepValuesNeedNoStack(t *testing.T) {
	const depth = 1_000_000
	deep := strings.Repeat("[", depth) + strings.Repeat("]", depth)
	if got := AppendNested(nil, deep); string(got) != deep {
		t.Errorf("%d bytes of %d", len(got), len(deep))
	}
	if n := Len(deep); n != 1 {
		t.Errorf("%d members", n)
	}
	if _, err := ParsePath("$" + strings.Repeat(".a", depth)); err == nil {
		t.Error("a path has no limit")
	}
}

func TestNothingIsFoundInWhatIsNoJSON(t *testing.T) {
	for _, doc := range []string{"", " ", "{", "[", "}", "]", "{]", `"`, `"\`, `{"a"`, `{"a":`, `{"a" 1}`, `{"a":}`, `{a:1}`, "[1", "[,1]", ",", ":", "1 2", "[]]"} {
		for _, path := range []string{"$.a", "$[1]", "$[-1]"} {
			p, err := ParsePath(path)
			if err != nil {
				t.Fatal(err)
			}
			if got, ok := p.Find(doc); ok && !(doc == "[1" && path == "$[-1]") {
				t.Errorf("%s in %s: %s", path, doc, got)
			}
		}
	}
}

func TestScanFindsTheEndOfAValue(t *testing.T) {
	for _, c := range []struct {
		text  string
		end   int
		state State
	}{
		{` {"a":[1, {}]} {`, 14, Whole}, {"[]", 2, Whole}, {`"a\"b"c`, 6, Whole}, {"12 3", 2, Whole},
		{`{"a":`, 5, Cut}, {`["a`, 3, Cut}, {"", 0, Cut}, {`["\`, 3, Cut},
		{`{"a" 1}`, 5, Wrong}, {`{"a":1,}`, 7, Wrong}, {"[1 2]", 3, Wrong}, {"[1}", 2, Wrong}, {"[,]", 1, Wrong}, {"{1:2}", 1, Wrong}, {"]", 0, Wrong}, {"[\"a\nb\"]", 3, Wrong},
	} {
		if end, state := Scan(c.text, nil); end != c.end || state != c.state {
			t.Errorf("%s: %d, %d; want %d, %d", c.text, end, state, c.end, c.state)
		}
	}
}

func TestScanAgreesWithTheStandardLibrary(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	tokens := []string{"{", "}", "[", "]", ",", ":", `"a"`, "1", "null", " "}
	for range 200_000 {
		text := ""
		for range 1 + r.IntN(9) {
			text += tokens[r.IntN(len(tokens))]
		}
		end, state := Scan(text, nil)
		whole := state == Whole && strings.TrimSpace(text[end:]) == ""
		if valid := json.Valid([]byte(text)); valid != whole && !strings.ContainsAny(text, "1n") {
			t.Fatalf("%s: %v, but %d, %d", text, valid, end, state)
		}
	}
}

func TestNested(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{` { "a b" : [1, -0.5e+3, "x y\u00e9"] }`, `{"a b":[1,-0.5e+3,"x y\u00e9"]}`}, {"[NaN, -Infinity,true]", "[null,null,true]"}, {"[]", "[]"},
		{"[1", `"[1"`}, {"[01]", `"[01]"`}, {"[1.]", `"[1.]"`}, {"[+1]", `"[+1]"`}, {"[1e]", `"[1e]"`}, {"[x]", `"[x]"`}, {`["\x"]`, `"[\"\\x\"]"`}, {"[] x", `"[] x"`},
		{"[\"\xff\"]", "[\"\ufffd\"]"}, {"[\"\t\"]", `"[\"\t\"]"`},
	} {
		if got := string(AppendNested(nil, c.text)); got != c.want {
			t.Errorf("%s: got %s, want %s", c.text, got, c.want)
		}
	}
}

// FuzzNested checks that whatever comes out is JSON, and that valid JSON stays what it is.
func FuzzNested(f *testing.F) {
	f.Add(`{"a": [1.5e3, "\u00e9\\", null]}`)
	f.Fuzz(func(t *testing.T, s string) {
		got := AppendNested(nil, s)
		if !json.Valid(got) {
			t.Fatalf("%q: %s", s, got)
		}
		var want bytes.Buffer
		if utf8.ValidString(s) && json.Compact(&want, []byte(s)) == nil && want.String() != string(got) {
			t.Fatalf("%q: %s, not %s", s, got, &want)
		}
	})
}

// FuzzText compares strings with those of encoding/json, and looks for them in an object.
func FuzzText(f *testing.F) {
	f.Add("a\"\\\n\t\r\x00é\xff\u2028<")
	f.Fuzz(func(t *testing.T, s string) {
		text := string(AppendString(nil, s))
		var got string
		if err := json.Unmarshal([]byte(text), &got); err != nil || got != strings.ToValidUTF8(got, "") {
			t.Fatalf("%q: %v", text, err)
		}
		if Text(text) != got {
			t.Fatalf("%q is %q, not %q", text, Text(text), got)
		}
		if value, ok := (Path{{Key: got}}).Find(`{"":0,` + text + ":[" + text + "]}"); got != "" && (!ok || value != "["+text+"]") {
			t.Fatalf("%q: %s", s, value)
		}
		Path{{Key: s}, {Index: -1, Array: true}}.Find(s)
	})
}

func TestAppendedStringsAreReadBack(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	pieces := []string{"a", "plain text", `"`, `\`, "\n", "\x01", "\x7f", "é", "日本", "\xff", "\xc3"}
	for range 5000 {
		s := ""
		for range r.IntN(12) {
			s += pieces[r.IntN(len(pieces))]
		}
		var back string
		if err := json.Unmarshal(AppendString(nil, s), &back); err != nil || back != string([]rune(s)) {
			t.Fatalf("%q becomes %q: %v", s, back, err)
		}
		if back := Text(string(AppendBytes(nil, s))); back != s {
			t.Fatalf("the bytes %q become %q", s, back)
		}
	}
}
