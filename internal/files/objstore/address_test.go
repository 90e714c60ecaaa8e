package objstore

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"
	"testing"
)

func TestAnAddressCannotPrintItsSecrets(t *testing.T) {
	paths := map[string]bool{}
	for whole, want := range map[string]string{
		"https://ann:hush@h:8/a.csv":        "https://h:8/a.csv",
		"https://hush@h:8/a.csv":            "https://h:8/a.csv",
		"HTTPS://ann:x@hush@[::1]:8/a.csv":  "https://[::1]:8/a.csv",
		"https://ann:hu/s?h#hush@h/a.csv":   "https://h/a.csv",
		"https://h/@a.csv?sig=a/b@hush":     "https://h/@a.csv",
		"https://h?to=https://i/hush":       "https://h",
		"https://h/a b.csv?a='' hush":       "https://h/a b.csv",
		"https://h/a.csv#hush":              "https://h/a.csv",
		"ftp://ann:hush@h/a.csv?hush":       "ftp://h/a.csv",
		"s3://ann:a/hush@b/why?.csv":        "s3://b/why?.csv",
		"s3://b/#.csv?X-Amz-Signature=hush": "s3://b/#.csv",
	} {
		a := Parse(whole)
		if a.String() != want || paths[a.Path()] {
			t.Errorf("%s is %s, with the path %s", whole, a, a.Path())
		}
		paths[a.Path()] = true
		var out strings.Builder
		hidden := struct{ a, B Address }{a, a}
		for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%q", "%d"} {
			fmt.Fprintf(&out, verb+verb+verb, a, &a, hidden)
		}
		slog.New(slog.NewJSONHandler(&out, nil)).Info("", "a", a, "b", hidden)
		if err := json.NewEncoder(&out).Encode(hidden); err != nil {
			t.Fatal(err)
		}
		out.WriteString(a.Redacted() + a.Join("/b").String() + Redact("FROM '"+whole+"' x, '"+whole))
		if strings.Contains(out.String(), "hush") {
			t.Errorf("%s gives %s", whole, &out)
		}
	}
}

func TestSpellingsOfALocation(t *testing.T) {
	for written, want := range map[string]string{
		"file:///a%20b/c?.csv": "/a b/c?.csv",
		"FILE://localhost/a":   "/a",
		"file:/5%":             "/5%",
		"file://./a":           "./a",
		"file://host/a":        "file://host/a",
		"file:a.csv":           "file:a.csv",
		"S3A://b/%20?.csv":     "s3://b/%20?.csv",
		"s3n://b/k":            "s3://b/k",
	} {
		if got := Parse(written).Path(); got != want {
			t.Errorf("%s is %s, want %s", written, got, want)
		}
	}
}

func TestBelowRefusesOnlyWhatMayLeadOut(t *testing.T) {
	for rest, want := range map[string][2]bool{
		"k=5%25/a":       {true, true},
		"k=5%/a":         {true, true},
		"k=../a..b":      {true, true},
		`t\[1]/*`:        {true, true},
		"k=a%2F..%2Fb/c": {true, false},
		"%252e%252E/%25": {true, false},
		"%252525252e./a": {true, false},
		"../a":           {false, false},
		"a/..":           {false, false},
		"..;x/a":         {false, false},
		`a\..\..\b`:      {false, false},
	} {
		for i, top := range []string{"s3://b/open", "https://h/open"} {
			if got := Parse(top + "/" + rest).Below(Parse(top)); got != want[i] {
				t.Errorf("%s below %s: %v", rest, top, got)
			}
		}
	}
}

func TestRedactLeavesTheRest(t *testing.T) {
	for text, want := range map[string]string{
		"FROM 'http://a:b@h/t?x=1' ^WHERE s = 'a?b@c'": "FROM 'http://***@h/t?***' ^WHERE s = 'a?b@c'",
		"FROM ^'s3://b/*/why?.csv', 'http://h/t?'":     "FROM ^'s3://b/*/why?.csv', 'http://h/t?'",
		"open http://h/t?x=^1 failed":                  "open http://h/t?^*** failed",
		"^--files http://a:b@h/x,http://c:d@i/y":       "^--files http://***@h/x,http://***@i/y",
	} {
		got, pos := RedactAt(strings.Replace(text, "^", "", 1), strings.Index(text, "^"))
		if got = got[:pos] + "^" + got[pos:]; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func FuzzRedact(f *testing.F) {
	f.Add("FROM 'https://a:b/c@h/t?x=1''y', s3://a://b?k=#", 9)
	f.Fuzz(func(t *testing.T, text string, pos int) {
		if pos < 0 || pos > len(text) {
			return
		}
		if got, at := RedactAt(text, pos); at < 0 || at > len(got) {
			t.Errorf("byte %d of %q", at, got)
		}
		if a := Parse(text); !Is(text) && !hasScheme(text, "file:") && (a.String() != text || a.Path() != text) {
			t.Errorf("the local path %q becomes %s", text, a)
		} else {
			_ = a.Redacted() + a.Join("/x").Path()
		}
	})
}
