package sqltest

import (
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestImplicitNamesStandBesideTheOthers(t *testing.T) {
	Expect(t, OpenEngine(t, Options{Dialect: "duckdb"}), `
		SELECT r, r.r, r.range, range FROM range(1, 2) r => 1 1 1 1
		SELECT g.generate_series, (SELECT generate_series + 1) FROM generate_series(1, 1) g => 1 2
		SELECT u.unnest.a, u.a, unnest.a FROM unnest([{a: 1}]) u => 1 1 1
		SELECT u.unnest FROM unnest([{unnest: 1}]) u => 1
		SELECT range FROM (SELECT r.range FROM range(1) r) => 0
		SELECT count(*), max(range) FROM range(3) a JOIN range(2) b USING (range) => 2 1
		SELECT count(*) FROM range(3) a, range(2) b WHERE range = 1 => error: ambiguous
		SELECT range FROM range(1) r, range(5, 6) => 5
		SELECT (SELECT range FROM range(1) r) FROM range(5, 6) => 5
		SELECT id, id_1, s.id_2 FROM (SELECT 1 id, 2 id, 3 id_1) s => 1 3 2
		WITH c AS (SELECT 1 id, 2 id) SELECT id_1 FROM (SELECT id, id_1 FROM c) => 2
		SELECT * EXCLUDE (id_1) FROM (SELECT 1 id, 2 id) => 1
		CREATE TABLE t AS SELECT 1 id, 2 id, 3 id
		SELECT id, id_1, id_2 FROM t => 1 2 3
		CREATE VIEW v AS SELECT * FROM (SELECT 4 n, 5 n) s, t
		SELECT n, n_1 FROM v => 4 5
		CREATE TABLE u AS SELECT 7 id
		CREATE VIEW w AS SELECT * FROM u, t
		SELECT id, id_3 FROM w => 7 1
		SET dialect = standard
		SELECT id_1, r.range FROM (SELECT 1 id, 2 id) s, range(1) r => 2 0
		SELECT id FROM (SELECT 1 id, 2 id) s => error: ambiguous`)
}
