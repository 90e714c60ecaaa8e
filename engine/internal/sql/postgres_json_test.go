package sql

import (
	"testing"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

func TestAQuestionMarkIsAnOperatorOnlyBetweenOperands(t *testing.T) {
	for text, want := range map[string]int{
		"SELECT doc ? 'a', t.doc ? name, (doc) ?| ARRAY['a'], doc -> 'x' ?& names, '{}'::jsonb ? 'a' FROM t": 0,
		`SELECT "doc"?'a', first ? 'a', t.limit ? k, doc ? t.order, doc ? lower(k), doc ? NULL FROM t`:       0,
		"SELECT doc ? ?, ? ? 'a' FROM t":                                            2,
		"SELECT ?, ? a, ?||'x', ?|1, a = ?, CASE ? WHEN ? THEN ? ELSE ? END":        9,
		"SELECT DISTINCT ON (a) ? b FROM t ORDER BY ? DESC LIMIT ? OFFSET ?":        4,
		"SELECT a LIKE ? ESCAPE ?, d + INTERVAL ? DAY, d AT TIME ZONE ? z FROM ? t": 5,
		"SELECT sum(a) OVER (ROWS ? PRECEDING) FROM t FETCH FIRST ? ROWS ONLY":      2,
		"SELECT substring(s FROM ? FOR ?), trim(BOTH ? FROM s), a NOT IN ? FROM t":  4,
		"COPY t TO ? (FORMAT csv)":                                                  1,
		"LOAD ? INTO t":                                                             1,
	} {
		if got, err := syntax.Postgres.Params(text); err != nil || len(got) != want {
			t.Errorf("%s: %d parameters, %v, want %d", text, len(got), err, want)
		}
	}
}
