package sor

import (
	"strings"
	"testing"
)

func TestBytesThatAreNotUTF8(t *testing.T) {
	start := "town,n\n" + strings.Repeat(strings.Repeat("Bonn", 25)+",1\n", 1000)
	for _, c := range []struct{ name, end, encoding, want, warning string }{
		{"in the last row", "M\xfcnster,2", "", "; Münster|2", "Windows-1252"},
		{"at the end of a value", "\"\"\"Caf\xe9\",2\n\x80,3\n", "", "; \"Café|2; €|3", "Windows-1252"},
		{"partly like UTF-8", "\x84Gru\xdf\x93 f\xfcr,2\n", "", "; „Gruß“ für|2", "Windows-1252"},
		{"beside UTF-8", "Köln,2\nK\xf6ln,3\nKöln \x96\x81 Jülich,4\n", "", "; Köln|2; Köln|3; Köln –\u0081 Jülich|4", "in 2 rows, first in line 1003"},
		{"in a row that widens a type", "K\xf6ln,2.5\n", "", "; Köln|2.5", "Windows-1252"},
		{"said to be UTF-8", "K\xf6ln,2\n", "utf-8", "; K\xf6ln|2", "show as \ufffd in 1 row"},
		{"no character", "\x81,2\n", "windows-1252", "; \ufffd|2", "show as \ufffd in 1 row"},
		{"another encoding", "\xb3,2\n", "latin2", "; ł|2", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			for _, r := range readsAs(t, start+c.end, Options{Restart: restarts, CSV: CSVOptions{Encoding: c.encoding}}, c.want) {
				if got := strings.Join(r.Warnings(), "\n"); !strings.Contains(got, c.warning) || (got == "") != (c.warning == "") {
					t.Errorf("the warnings are %q, want %q", got, c.warning)
				}
			}
		})
	}
	got, err := collect(FromSource("f.jsonl", strings.NewReader("{\"a\":\"x\"}\n{\"a\":\"\xf6\"}\n")), Options{})
	if err != nil || got.report.Invalid != 1 || got.report.InvalidLine != 2 || got.report.Repaired {
		t.Errorf("JSON: %v, %+v", err, got.report)
	}
}
