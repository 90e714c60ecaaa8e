package main

import (
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/sqltext"
)

func TestHighlight(t *testing.T) {
	letters := map[string]string{"": " ", green: "k", yellow: "s", magenta: "n", cyan: "q", dim: "c"}
	for text, want := range map[string]string{
		"select a1, 1.5e3 FROM t": "kkkkkk     nnnnn kkkk  ",
		`'it''s' "a b" ` + "`c`":  "sssssss qqqqq qqq",
		`'it\'s' in '\' or`:       "sssssss kk sss kk",
		"t.from -- or\nor":        "       ccccc kk",
		"/* ' */ 1 /* open":       "ccccccc n ccccccc",
		"'日本\n語' as 語":            "ssssss kk  ",
		"insert 'open":            "kkkkkk sssss",
		`E'a\' b' or 1e+3`:        "ssssssss kk nnnn",
		"{a:null} @ 1x":           "   kkkk    nn",
		".once 'all' 1":           "             ",
	} {
		got := ""
		for _, style := range highlight(text) {
			got += letters[style]
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func FuzzTokensAreAllOfTheText(f *testing.F) {
	for _, text := range []string{"SELECT 'a' -- b", "/*/", "#", "'\\'", "\xff1.\xc3", "--"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var all strings.Builder
		for _, token := range sqltext.Pieces(text) {
			all.WriteString(token)
		}
		if all.String() != text || len(highlight(text)) != len([]rune(text)) {
			t.Errorf("%q became %q", text, &all)
		}
	})
}

// The view may paint only some rows of a statement.
func TestEachRowHasItsOwnColours(t *testing.T) {
	v := newTestView(newScreen(6, 4))
	v.color, v.line = true, toLine("'abcde' 1")
	rows, _, _ := v.rows()
	if want := "\x1b[0;33mde'\x1b[0m \x1b[0;35m1\x1b[0m"; rows[1].text != want || !strings.HasSuffix(rows[0].text, "\x1b[0m") {
		t.Errorf("got %#v", rows)
	}
}

func BenchmarkPaintALongStatement(b *testing.B) {
	v := newTestView(newScreen(120, 40))
	v.color, v.line = true, toLine(strings.Repeat("SELECT fare, 'a text', 12.5 FROM trips -- a comment\n", 1000))
	for b.Loop() {
		v.rows()
	}
}
