package sqltest

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestAProvisionalChangeGivesWayToAnyNewDependent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dirs := []string{t.TempDir(), t.TempDir(), t.TempDir()}
		runOn := func(nodes []int, script string) {
			mesh := cluster.NewMesh()
			var e *Engine
			for _, i := range nodes {
				e = OpenEngine(t, Options{Dir: dirs[i]})
				defer e.Close()
				JoinMesh(t, e, 3, mesh.Join(fmt.Sprint("node", i)))
			}
			time.Sleep(20 * time.Second)
			Expect(t, e, script)
			time.Sleep(20 * time.Second)
		}
		runOn([]int{0, 1, 2}, `
			CREATE TABLE dropped AS SELECT 1 AS n
			CREATE TABLE renamed AS SELECT 2 AS n
			CREATE TABLE viewed AS SELECT 3 AS n
			CREATE TABLE owning AS SELECT 4 AS n
			CREATE TABLE replaced AS SELECT 5 AS n
			CREATE TABLE unused AS SELECT 6 AS n
			CREATE VIEW v AS SELECT 7 AS n
			CREATE MATERIALIZED VIEW known AS FROM replaced`)
		runOn([]int{0, 1}, `
			CREATE MATERIALIZED VIEW m AS SELECT a.n + b.n + v.n AS n FROM Dropped a, renamed b, v
			CREATE VIEW w AS FROM viewed
			CREATE SEQUENCE q OWNED BY owning.n
			REFRESH MATERIALIZED VIEW known`)
		runOn([]int{2}, `
			DROP TABLE dropped
			ALTER TABLE renamed RENAME TO other
			DROP TABLE viewed
			DROP TABLE owning
			DROP TABLE unused
			DROP VIEW v
			CREATE OR REPLACE TABLE replaced AS SELECT 8 AS n`)
		runOn([]int{0, 1, 2}, `
			REFRESH MATERIALIZED VIEW m
			FROM m => 10
			FROM w => 3
			FROM owning => 4
			FROM replaced => 8
			FROM unused => error: unused`)
	})
}
