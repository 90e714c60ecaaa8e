package syntax

import (
	"errors"
	"strings"
	"testing"

	"github.com/mattn/go-runewidth"
)

func TestDetailPointsAtThePosition(t *testing.T) {
	for _, c := range []struct{ name, text, mark, want string }{
		{"the first line", "SELECT x", "x", "  SELECT x\n         ^"},
		{"a later line", "SELECT\n  x\nFROM t", "x", "    x\n    ^"},
		{"tabs", "\tSELECT\tx", "x", "   SELECT x\n          ^"},
		{"wide characters", "SELECT '日本', x", ", x", "  SELECT '日本', x\n               ^"},
		{"combining characters", "SELECT 'e\u0301', x", ", x", "  SELECT 'e\u0301', x\n            ^"},
		{"the end", "SELECT", "", "  SELECT\n        ^"},
		{"carriage returns", "SELECT x\r\nFROM", "x", "  SELECT x\n         ^"},
		{"escapes for the terminal", "SELECT '\x1b[31m', x", ", x", "  SELECT '\ufffd[31m', x\n                ^"},
	} {
		pos := len(c.text)
		if c.mark != "" {
			pos = strings.Index(c.text, c.mark)
		}
		got := NewError(c.text, pos, "message", "a hint", nil).Detail()
		_, excerpt, _ := strings.Cut(got, "\n")
		if excerpt != c.want+"\na hint" {
			t.Errorf("%s: got\n%q, want\n%q", c.name, excerpt, c.want+"\na hint")
		}
	}
}

// If an excerpt were wider than the terminal, the caret would be below the wrong place.
func TestExcerptFitsTheTerminal(t *testing.T) {
	for _, filler := range []string{"a, ", "日本, ", "\ta,", "e\u0301 "} {
		for _, size := range []struct{ before, after int }{{0, 1000}, {9, 9}, {20, 1000}, {1000, 0}, {1000, 3}, {1000, 1000}} {
			for _, width := range []int{1, 20, 40, 79, 80, 200} {
				text := strings.Repeat(filler, size.before) + "X" + strings.Repeat(filler, size.after)
				excerpt := NewError(text, strings.Index(text, "X"), "m", "", nil).Excerpt(width)
				line, caret, _ := strings.Cut(excerpt, "\n")
				if runewidth.StringWidth(line) > max(width, 20) {
					t.Errorf("in %d columns: %d are taken by\n%s", width, runewidth.StringWidth(line), excerpt)
				}
				before, _, found := strings.Cut(line, "X")
				if !found || caret != strings.Repeat(" ", runewidth.StringWidth(before))+"^" {
					t.Errorf("in %d columns the caret is elsewhere:\n%s", width, excerpt)
				}
				if whole := 2 + columns(clean(text)); whole <= width && strings.Contains(line, "…") {
					t.Errorf("cut although it fits %d columns:\n%s", width, excerpt)
				}
			}
		}
	}
}

func TestErrorCountsCharactersAndWraps(t *testing.T) {
	cause := errors.New("cause")
	e := NewError("SELECT 'ä',\n 'ö', x", strings.Index("SELECT 'ä',\n 'ö', x", "x"), "unknown column x", "", cause)
	if e.Line != 2 || e.Col != 7 {
		t.Errorf("line %d, column %d, want 2 and 7", e.Line, e.Col)
	}
	if got, want := e.Error(), "line 2, column 7: unknown column x"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if !errors.Is(e, cause) {
		t.Error("the cause is lost")
	}
	none := NewError("SELECT", -1, "m", "", nil)
	if none.Error() != "m" || none.Detail() != "m" || none.Pos != -1 {
		t.Errorf("without a place: %q, %q, %d", none.Error(), none.Detail(), none.Pos)
	}
	if e := NewError("abc", 100, "m", "", nil); e.Pos != -1 {
		t.Errorf("a place past the end is kept: %d", e.Pos)
	}
}
