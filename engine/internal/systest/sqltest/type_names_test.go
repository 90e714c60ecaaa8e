package sqltest

import (
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestErrorsNameTheTypesThatUsersDeclare(t *testing.T) {
	for dialect, integer := range map[string]string{"standard": "INT", "duckdb": "INTEGER"} {
		Expect(t, OpenEngine(t, Options{Dialect: dialect}), strings.ReplaceAll(`
			CREATE TABLE t (d DATE, ts TIMESTAMP, m DECIMAL(10, 2), w DECIMAL(30, 2), b BLOB, n INT)
			INSERT INTO t VALUES ('2024-01-01', '2024-01-01 10:00:00', 1, 1, 'a', 1)
			SELECT d = 1 FROM t => error: cannot compare DATE with {int}
			SELECT m < ts FROM t => error: cannot compare DECIMAL(10, 2) with TIMESTAMP
			SELECT d IN (1, 2) FROM t => error: cannot compare DATE with {int}
			SELECT n IN (SELECT d FROM t) FROM t => error: cannot compare {int} with DATE
			SELECT d * 2 FROM t => error: there is no DATE * {int}
			SELECT d * w FROM t => error: there is no DATE * DECIMAL(30, 2)
			SELECT -d FROM t => error: there is no -DATE
			SELECT SQRT(b) FROM t => error: there is no SQRT(BLOB)
			SELECT SUM(d) FROM t => error: SUM takes numbers, not DATE
			FROM t WHERE d => error: DATE is not a condition
			SELECT CASE n WHEN 1 THEN d WHEN 2 THEN NULL ELSE 1 END FROM t => error: is DATE and another {int}
			SELECT COALESCE(n, ts) FROM t => error: is {int} and another TIMESTAMP
			SELECT [d, 1] FROM t => error: is DATE and another {int}
			SELECT d FROM t UNION SELECT 1 => error: is DATE in the SELECT before and {int}
			VALUES (DATE '2024-01-01'), (1) => error: is DATE and {int}`, "{int}", integer))
	}
}
