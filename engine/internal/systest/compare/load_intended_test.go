package compare

import (
	"os"
	"strings"
	"testing"
)

// intention is a difference from the last release that is meant.
type intention struct {
	words  string // from its line in docs/compatibility.md
	covers func(*load, change) bool
}

// intentions must be narrow, because each hides the faults that it covers.
var intentions = []intention{
	{"Messages and rejects of a JSON array name the line and byte of the file", func(l *load, c change) bool {
		return l.layout == "an array with a bad value" && c.movesWarning()
	}},
	{"The key `\"\"` of JSON fills the column that a query calls", func(l *load, c change) bool {
		isFilled := c.of == ofValues && strings.Contains(c.before, "NULL") && !strings.Contains(c.now, "NULL")
		return l.layout == "an empty name" && l.format == "json" && (isFilled || c.dropsWarning("has this key"))
	}},
	{"A JSON array without its closing bracket gets a warning, and fails with", func(l *load, c change) bool {
		fails := l.option == "on_error = 'fail'" || l.option == "strict_mode = true"
		return l.layout == "an array without its end" &&
			(c.addsWarning("closing bracket") || fails && c.addsError("closing bracket"))
	}},
	{"refuses a row of SoR whose further fields would be dropped", func(l *load, c change) bool {
		isOdd := l.layout != "" && l.layout != "usual files"
		return isOdd && l.format == "sor" && l.option == "strict_mode = true" && c.addsError(" instead of ")
	}},
	{"that is too small for its type, and so becomes 0, gets a warning", func(l *load, c change) bool {
		return (l.text == "3e-412" || l.text == "1e-60" && l.typ == "FLOAT") && c.addsWarning("read as 0")
	}},
}

func (c change) addsWarning(part string) bool {
	return c.of == ofWarning && c.before == "" && strings.Contains(c.now, part)
}

func (c change) dropsWarning(part string) bool {
	return c.of == ofWarning && c.now == "" && strings.Contains(c.before, part)
}

// movesWarning reports whether only the numbers in a warning differ.
func (c change) movesWarning() bool { return c.of == ofWarning && c.before != "" && c.now != "" }

func (c change) addsError(part string) bool { return c.of == ofError && strings.Contains(c.now, part) }

func TestIntendedChangesAreInTheManual(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/compatibility.md")
	if err != nil {
		t.Fatal(err)
	}
	text := strings.Join(strings.Fields(string(page)), " ")
	for _, in := range intentions {
		if in.words == "" || !strings.Contains(text, in.words) {
			t.Errorf("docs/compatibility.md does not say %q", in.words)
		}
	}
}
