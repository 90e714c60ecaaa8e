package syntax

import "testing"

func TestTokensKeepTheirPositions(t *testing.T) {
	const text = "SELECT `a``b` , 'x;''y' -- c\n,:p /* ( */ FROM \"f\" WHERE 1.5e3<=>.5 AND größe!=?"
	s, err := scan(text, Limits{}, Standard, false)
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"SELECT", "`a``b`", ",", "'x;''y'", ",", ":p", "FROM", `"f"`, "WHERE", "1.5e3", "<=>", ".5", "AND", "größe", "!=", "?", ""}
	if len(s.all) != len(want) {
		t.Fatalf("%d tokens, want %d", len(s.all), len(want))
	}
	for i, w := range want {
		if got := s.raw(i); got != w {
			t.Errorf("token %d is %q, want %q", i, got, w)
		}
	}
	if got := s.value(1); got != "a`b" {
		t.Errorf("the name is %q", got)
	}
}

func TestParenthesesKnowEachOther(t *testing.T) {
	s, err := scan("f(a, (b)) (c)", Limits{}, Standard, false)
	if err != nil {
		t.Fatal(err)
	}
	for _, pair := range [][2]int32{{1, 7}, {4, 6}, {8, 10}} {
		if o, c := s.all[pair[0]], s.all[pair[1]]; o.mate != pair[1] || c.mate != pair[0] {
			t.Errorf("%d and %d: mates %d and %d", pair[0], pair[1], o.mate, c.mate)
		}
	}
	for tok, up := range map[int]int32{0: -1, 1: -1, 2: 1, 4: 1, 5: 4, 6: 1, 7: -1, 9: 8} {
		if got := s.all[tok].up; got != up {
			t.Errorf("token %d is in %d, want %d", tok, got, up)
		}
	}
}
