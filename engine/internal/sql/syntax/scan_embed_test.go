package syntax

import "testing"

// FuzzEmbed checks that a piece of SQL stays within the parentheses that are put around it.
func FuzzEmbed(f *testing.F) {
	seeds := []string{"? + 1 -- )", `'a\' || ?;`, "$1::INT /* ( */", `"a\"b" = ? # )`, "?) OR (1", "$a$)$a$||$1", ":?", "x[:?]"}
	for _, seed := range seeds {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, d := range []Dialect{Standard, MySQL, Postgres, DuckDB} {
			parts, err := d.Embed(text, []string{""})
			if err != nil {
				continue
			}
			embedded := "("
			for _, p := range parts {
				embedded += p.Text
				if p.Arg >= 0 {
					embedded += "$1"
				}
			}
			embedded += ")"
			if s, end, err := d.scanPiece(embedded, make([]Arg, 1)); err == nil && s.mate(0) != end-1 {
				t.Errorf("%v: %q has become %q", d, text, embedded)
			} else if err != nil {
				t.Errorf("%v: %q has become %q: %v", d, text, embedded, err)
			}
		}
	})
}
