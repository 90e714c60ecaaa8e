package main

import (
	"strings"
	"testing"
)

func TestTraitsOfStatements(t *testing.T) {
	for text, want := range map[string]traits{
		"SELECT 'returning', `now` -- rand()":          {},
		"FROM t ORDER BY x DESC":                       {},
		"SELECT uuid, (1) FROM t":                      {},
		"SELECT CURRENT_TIMESTAMP":                     {volatile: true},
		"SHOW FUNCTIONS":                               {},
		"/* why */ explain SELECT 1":                   {listing: true},
		"WITH a AS (FROM t) DELETE FROM t returning *": {changes: true},
		"EXPLAIN (ANALYZE) UPDATE t SET n = n + 1":     {listing: true, changes: true},
		"FETCH 100 FROM c":                             {changes: true},
		"SELECT random()":                              {volatile: true},
		"FROM t USING SAMPLE 5 ROWS":                   {volatile: true},
	} {
		if got := traitsOf(statement{text: text}); got != want {
			t.Errorf("%s: got %+v", text, got)
		}
	}
}

func TestOnlyTheFirstRowsOfAHugeResultAreRetained(t *testing.T) {
	huge, value := newList("s STRING"), stringOf(strings.Repeat("x", unrepeatableBytes/8))
	for range 9 {
		huge.add(value)
	}
	for repeatable, want := range map[bool]string{false: ".last shows the first 8", true: ".last runs it again and shows all"} {
		k := &retained{repeatable: repeatable}
		rows := k.record(huge.result())
		for rows.Next() {
		}
		if err := rows.Close(); err != nil || k.hint() != want {
			t.Errorf("got %q, %v, want %q", k.hint(), err, want)
		}
	}
}
