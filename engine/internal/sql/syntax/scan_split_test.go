package syntax

import (
	"slices"
	"testing"
)

// checkEnd checks that the splitter ends the first statement of s where the lexer does.
func checkEnd(t *testing.T, s *Tokens) {
	end := 0
	if i := slices.IndexFunc(s.all, func(t token) bool { return t.kind == semiToken }); i >= 0 {
		end = int(s.all[i].end)
	}
	if n := (&Splitter{Dialect: s.Dialect}).Next(s.Source, true); n != end {
		t.Errorf("%v: %q ends at %d for the splitter, and at %d for the lexer", s.Dialect, s.Source, n, end)
	}
}

func TestStringsAndCommentsBeginAlikeForSplitterAndLexer(t *testing.T) {
	before := []string{"", "a", "e", "x", "é", "1", "\u00a0", "\ufeff", "\xff", "€", "?1", "$1", ":a"}
	for _, c := range " .,:?$#@/*-+<>=!^~&|%" {
		before = append(before, string(c))
	}
	hiding := []string{"$$;$$", "$a$;$a$", "';'", `e'\';' -- '`, `'\';' -- '`, `";"`, "`;`", "/*;*/", "-- ;", "# ;", "#>;"}
	for _, d := range []Dialect{Postgres, DuckDB, MySQL} {
		for _, a := range before {
			for _, b := range before {
				for _, rest := range hiding {
					if s, err := scan(a+b+rest+"\n;", Limits{}, d, d == MySQL); err == nil {
						checkEnd(t, s)
					}
				}
			}
		}
	}
}
