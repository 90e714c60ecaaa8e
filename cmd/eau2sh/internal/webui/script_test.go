package webui

import (
	"slices"
	"strings"
	"testing"
)

// atCursor returns the request for a script in which ‸ stands for the cursor.
func atCursor(script string) queryRequest {
	before, after, _ := strings.Cut(script, "‸")
	cursor := utf16Length(before)
	return queryRequest{SQL: before + after, Cursor: &cursor, Remember: true}
}

func TestTheStatementAtTheCursor(t *testing.T) {
	for _, c := range []struct{ dialect, script, want string }{
		{"", "‸A; B", "A"},
		{"", "A;‸ B", "A"},
		{"", "A; ‸B", "B"},
		{"", "A; B‸", "B"},
		{"", "A;  ‸\nB", "A"},
		{"", "A;;‸\nB", "A"},
		{"", "A; -- why; ‸not\nB", "A"},
		{"", "A; -- why\n‸B", "B"},
		{"", "A;\n‸\nB", "B"},
		{"", "A;\n-- wh‸y\nB;", "-- why\nB"},
		{"", "A;\nB;\n\n‸", "B"},
		{"", "A;\n-- B;‸", ""},
		{"", "A; /* B;\n‸ */", ""},
		{"", "‸ ;", ""},
		{"", "A '😀😀😀😀';‸ B", "A '😀😀😀😀'"},
		{"", "A '😀😀😀😀'; ‸B", "B"},
		{"", "A ';' \";\" `;` /* ; */ ‸x; B", "A ';' \";\" `;` /* ; */ x"},
		{"", "A; B 'open; ‸C;", "B 'open; C;"},
		{"", "A # ;\n‸B", "A # ;\nB"},
		{"postgres", "A # ;\n‸B", "B"},
		{"postgres", "A $x$ ; ‸B; $x$; C", "A $x$ ; B; $x$"},
		{"postgres", "A /* /* */ ; */ ‸B", "A /* /* */ ; */ B"},
		{"mysql", `A 'x\'; ‸B'; C`, `A 'x\'; B'`},
		{"", "SET dialect = postgres; A $$;‸$$; B", "A $$;$$"},
	} {
		in := atCursor(c.script)
		got, found := partAt(in.SQL, split(in.SQL, c.dialect), *in.Cursor)
		if got.text != c.want || found != (c.want != "") || !strings.HasPrefix(in.SQL[got.start:], got.text) {
			t.Errorf("%s %q: got %+v, want %q", c.dialect, c.script, got, c.want)
		}
	}
}

func TestOnlyTheStatementAtTheCursorRuns(t *testing.T) {
	p := newPage(t, nil)
	p.run("CREATE TABLE t (s STRING)")
	const insert, count = "INSERT INTO t VALUES ('😀');\n", "SELECT COUNT(*) FROM t"
	from := utf16Length(insert)
	a := p.stream("query", atCursor(insert+count+"‸;\nDROP TABLE t"))
	if a.Error != nil || a.Rows[0][0] != "0" || a.Statement.From != from || a.Statement.To != from+len(count) {
		t.Errorf("got %+v", a)
	}
	if history := p.server.o.Shell.History(); !slices.Equal(history, []string{count}) {
		t.Errorf("the history is %q", history)
	}
	a = p.stream("query", atCursor(insert+"SELECT ‸wrong FROM t"))
	if a.Error == nil || a.Error.At == nil || *a.Error.At != from+len("SELECT ") {
		t.Errorf("the error is %+v", a.Error)
	}
	a = p.stream("query", atCursor(insert+"-- "+count+"‸"))
	if a.Error == nil || !strings.Contains(a.Error.Message, "no statement") {
		t.Errorf("in a comment, the error is %+v", a.Error)
	}

	// A SET that has not run changes no dialect, and no part of a string becomes a statement.
	p.stream("query", atCursor("SET dialect = postgres; SELECT $$; DELETE FROM t; "+insert+"$$‸"))
	if rows := p.run("SELECT 1 # ;\n+ COUNT(*) FROM t").Rows; rows[0][0] != "1" {
		t.Errorf("got %v", rows)
	}
}
