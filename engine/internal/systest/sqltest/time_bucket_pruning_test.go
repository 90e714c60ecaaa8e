package sqltest

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// The rows lie around the hour that Berlin has twice.
func TestAConditionOnABucketPrunesChunks(t *testing.T) {
	e := OpenEngine(t, Options{})
	Expect(t, e, `
		SET dialect = 'duckdb'
		CREATE TABLE e (ts TIMESTAMPTZ)
		INSERT INTO e VALUES ('2024-10-27 00:40:00+00'), ('2024-10-27 00:55:00+00'), ('2024-10-27 01:05:00+00'), ('2024-10-27 01:45:00+00')`)
	for _, zone := range []string{"UTC", "Asia/Kolkata", "Europe/Berlin"} {
		Expect(t, e, "SET TimeZone = '"+zone+"'")
		for _, key := range []string{
			"date_trunc('hour', ts)", "date_trunc('day', ts)",
			"time_bucket(INTERVAL '7 minutes', ts)", "time_bucket(INTERVAL '1 month', ts)",
		} {
			groups := fmt.Sprintf("FROM (SELECT %s AS k, COUNT(*) AS n FROM e GROUP BY 1) AS v", key)
			plan := Text(t, e, "EXPLAIN SELECT * "+groups+" WHERE k >= '2024-11-20'", false)
			if !strings.Contains(plan, "0 of 1 chunks") {
				t.Errorf("%s in %s:\n%s", key, zone, plan)
			}
			Expect(t, e, "SELECT SUM(n) "+groups+" WHERE k >= (SELECT MIN(k) "+groups+") => 4")
		}
	}
	Expect(t, e, `
		SELECT COUNT(*) FROM e WHERE ts::TIMESTAMP < '2024-10-27 02:10:00' => 1
		SELECT COUNT(*) FROM e WHERE ts::TIMESTAMP > '2024-10-27 02:50:00' => 1`)
}
