package sqltest

import (
	"sync"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestARefreshOfSomeRowsKeepsTheOthers(t *testing.T) {
	inThreePlaces(t, func(t *testing.T, db DB) {
		Expect(t, db, `
			SET constraints = true
			CREATE TABLE e (ts TIMESTAMP, n INT)
			INSERT INTO e VALUES ('2024-01-01 01:10:00', 1), ('2024-01-01 02:10:00', 2)
			CREATE MATERIALIZED VIEW m AS SELECT date_trunc('hour', ts) AS h, SUM(n) AS n FROM e GROUP BY 1
			CREATE UNIQUE INDEX i ON m (n)
			INSERT INTO e VALUES ('2024-01-01 01:20:00', 100), ('2024-01-01 02:20:00', 5), ('2024-01-01 03:00:00', 9)
			REFRESH MATERIALIZED VIEW m WHERE h >= (SELECT MAX(h) FROM m)
			SELECT n FROM m ORDER BY h => 1; 7; 9
			DELETE FROM e WHERE n <> 5
			REFRESH MATERIALIZED VIEW m WHERE h >= NOW() - INTERVAL '1 hour'
			REFRESH MATERIALIZED VIEW m WHERE NULL
			REFRESH MATERIALIZED VIEW m WHERE EXISTS (SELECT 1 FROM m AS o WHERE o.h = m.h AND o.n = 7)
			SELECT n FROM m ORDER BY h => 1; 5; 9
			INSERT INTO e VALUES ('2024-01-01 02:30:00', 4)
			REFRESH MATERIALIZED VIEW m WHERE h IN (SELECT date_trunc('hour', ts) FROM e) => error: 9
			REFRESH MATERIALIZED VIEW m WHERE RANDOM() < 0.5 => error: old and new rows alike
			REFRESH MATERIALIZED VIEW m WHERE ts IS NULL => error: unknown column
			REFRESH MATERIALIZED VIEW m WHERE TRUE WITH NO DATA => error: cannot be used together
			SELECT n FROM m ORDER BY h => 1; 5; 9`)
		RowsOf(t, db, "REFRESH MATERIALIZED VIEW m WHERE h >= ? AND EXISTS (FROM e)", "2024-01-01 02:00:00")
		Expect(t, db, `
			SELECT n FROM m ORDER BY h => 1; 9
			CREATE OR REPLACE TABLE e (ts TIMESTAMP, n DOUBLE)
			REFRESH MATERIALIZED VIEW m WHERE TRUE => error: other columns or types
			SELECT COUNT(*) FROM m => 2
			REFRESH MATERIALIZED VIEW m WITH NO DATA
			INSERT INTO m OVERRIDING SYSTEM VALUE VALUES (NULL, 1) => error: has not been populated
			REFRESH MATERIALIZED VIEW m WHERE FALSE
			INSERT INTO m OVERRIDING SYSTEM VALUE VALUES (NULL, 1.5)
			SELECT n FROM m => 1.5`)
	})
}

// In a transaction no retry hides a conflict.
func TestARefreshOfSomeRowsIgnoresTheWritersOfItsSource(t *testing.T) {
	e := OpenEngine(t, Options{})
	Expect(t, e, `
		CREATE TABLE e AS SELECT 1 AS k
		CREATE MATERIALIZED VIEW m AS SELECT k, COUNT(*) AS n FROM e GROUP BY k`)
	for range testsize.Of(3, 10, 100) {
		tx, err := e.Begin(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		var writing sync.WaitGroup
		writing.Go(func() { Expect(t, e, "INSERT INTO e VALUES (0)") })
		Expect(t, tx, "REFRESH MATERIALIZED VIEW m WHERE k >= (SELECT MAX(k) FROM e)")
		writing.Wait()
		Expect(t, e, "DELETE FROM e WHERE k = 0")
		Expect(t, tx, "COMMIT")
	}
	Expect(t, e, "FROM m => 1 1")
}
