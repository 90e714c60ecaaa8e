package sqltest

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestReplacingATableKeepsTheInsertsOfANodeThatWasAway(t *testing.T) {
	dirs := []string{t.TempDir(), t.TempDir()}
	synctest.Test(t, func(t *testing.T) {
		mesh := cluster.NewMesh()
		start := func(i int) *engine.Engine {
			e := enginetest.OpenEngine(t, engine.Options{Dir: dirs[i]})
			enginetest.JoinMesh(t, e, 2, mesh.Join(dirs[i]))
			return e
		}
		runAndStop := func(e *engine.Engine, statement string) {
			enginetest.RowsOf(t, e, statement)
			if err := e.Close(); err != nil {
				t.Fatal(err)
			}
		}
		a, b := start(0), start(1)
		runAndStop(b, "CREATE TABLE t AS SELECT * FROM (VALUES (1), (2)) v(x)")
		runAndStop(a, "CREATE OR REPLACE TABLE t AS SELECT * FROM t WHERE x <> 1")
		enginetest.RowsOf(t, start(1), "INSERT INTO t VALUES (3)")
		a = start(0)
		synctest.Wait()
		for range 3 { // the plan is cached, too
			got := enginetest.Text(t, a, "SELECT t.x FROM t, t u", false)
			if !strings.HasPrefix(got, "x INT\n2\nwarning: t lacks rows") || strings.Count(got, "t@recovered") != 1 {
				t.Errorf("got %s", got)
			}
		}
		enginetest.RowsOf(t, a, `INSERT INTO t SELECT * FROM "t@recovered"`)
		enginetest.RowsOf(t, a, `DROP TABLE "t@recovered"`)
		if got := enginetest.Text(t, a, "SELECT x FROM t", false); got != "x INT\n2\n3\n" {
			t.Errorf("after the advice: %s", got)
		}
	})
}
