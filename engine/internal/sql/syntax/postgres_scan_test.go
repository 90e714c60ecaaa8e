package syntax

import (
	"slices"
	"strings"
	"testing"
)

func TestStringsAndCommentsOfPostgres(t *testing.T) {
	for text, want := range map[string][]string{
		`$$a'b;$$ $x$ $$ $x$ $$$$`: {"a'b;", " $$ ", ""},
		`a$$ b$c$ $é$x$é$`:         {"a$$", "b$c$", "x"},
		`'a\' E'\101\012\_\f\Z\''`: {`a\`, "A\n_\fZ'"},
		`1 /* a /* b; */ c */ 2`:   {"1", "2"},
		"5--1\n/*! 6 */":           {"5"},
	} {
		s, err := scan(text, Limits{}, Postgres, false)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		var got []string
		for i := range len(s.all) - 1 {
			got = append(got, s.value(i))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
	for _, text := range []string{`$a$ x $b$`, `/* /* */`, `1 # it's no comment`} {
		if _, err := scan(text, Limits{}, Postgres, false); err == nil {
			t.Errorf("%s: no error", text)
		}
	}
}

func TestScriptOfPostgresSplitsLineByLine(t *testing.T) {
	const first = "SELECT $f$;\n$$;\n$f$ /* ;\n/* ;\n*/ ;\n*/ #> '\\';"
	s, script := Splitter{Dialect: Postgres}, ""
	for line := range strings.Lines(first + " SELECT 2;\n") {
		script += line
		if n := s.Next(script, false); n > 0 {
			if script[:n] != first {
				t.Errorf("got %q", script[:n])
			}
			return
		}
	}
	t.Error("the statement does not end")
}

// FuzzPostgres checks that the splitter and the lexer see the same semicolons, that parentheses
// still match after dropRedundant, and that the parser does not panic.
func FuzzPostgres(f *testing.F) {
	for _, seed := range []string{
		"SELECT $a$;$a$ /* /*;*/ */; SELECT a$$; SELECT 1 --;",
		`SELECT pg_catalog.f(db.public.t.a OPERATOR(pg_catalog.~) ('x' COLLATE pg_catalog."C")) FROM ONLY public.t LIMIT $1::int`,
		`SELECT timestamp(3) with time zone '2024-01-01', j #>> '{a,0}'::text[], EXISTS (SELECT)`,
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if _, err := (Parser{Dialect: Postgres}).Parse(text); err != nil && strings.Contains(err.Error(), "internal error") {
			t.Fatal(err)
		}
		s, err := scan(text, Limits{}, Postgres, false)
		if err != nil {
			return
		}
		for i, tok := range s.all {
			if m := s.mate(i); s.mate(m) != i || tok.kind.opens() != (m > i) || s.token(m).up != tok.up {
				t.Fatalf("token %d has the mate %d", i, m)
			}
		}
		checkEnd(t, s)
	})
}
