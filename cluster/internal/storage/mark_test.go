package storage

import "testing"

func TestMarksKeepTheirBytes(t *testing.T) {
	for view, want := range map[string]Mark{
		"":                  {},
		"\x00commit 17":     CommitMark(17),
		"\x00origin AAMAAA": (&Origin{SchemaVersion: 3}).Mark(),
		"\x00recovered":     {Kind: MarkRecovered},
		"\x00dropped":       {Kind: MarkDropped},
		"\x00superseded AA": {MarkSuperseded, "AA"},
		"\x00future a b":    {"\x00future ", "a b"},
	} {
		if got := ParseMark(view); got != want || want.String() != view {
			t.Errorf("%q is %#v, want %#v", view, got, want)
		}
	}
	if got := ParseMark("SELECT 1"); got != (Mark{}) {
		t.Errorf("a query is %#v", got)
	}
}
