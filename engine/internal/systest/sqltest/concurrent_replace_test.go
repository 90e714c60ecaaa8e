package sqltest

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// TestAReplacedTableKeepsWhatOthersInsert replaces a table by what a query makes of it, while
// others insert rows on all nodes. Each of these rows must be there once.
func TestAReplacedTableKeepsWhatOthersInsert(t *testing.T) {
	t.Parallel()
	for _, nodes := range [][]*Engine{{OpenEngine(t, Options{})}, {OpenEngine(t, Options{Dir: t.TempDir()})}, OpenNodes(t, 3, 2, Options{})} {
		for i, replace := range []string{
			"SELECT * FROM t%d",
			"SELECT id + 0 AS id, s FROM v%d WHERE id IS NOT NULL",
			"SELECT id, s, LENGTH(s) AS len%d FROM t%[1]d",
		} {
			t.Run(fmt.Sprintf("%d nodes: %s", len(nodes), replace), func(t *testing.T) {
				name := fmt.Sprint("t", i)
				RowsOf(t, nodes[0], "CREATE TABLE "+name+" (id INT, s STRING)")
				RowsOf(t, nodes[0], fmt.Sprintf("CREATE VIEW v%d AS SELECT id, s FROM t%[1]d", i))
				const inserts = 30
				var inserting, replacing sync.WaitGroup
				var done atomic.Bool
				for n, e := range nodes {
					inserting.Go(func() {
						for k := range inserts {
							if _, err := e.Exec(t.Context(), "INSERT INTO "+name+" (id, s) VALUES (?, ?)", n*inserts+k, fmt.Sprint("text", k)); err != nil {
								t.Error(err)
							}
						}
					})
				}
				replacing.Go(func() {
					for !done.Load() {
						if _, err := nodes[0].Exec(t.Context(), "CREATE OR REPLACE TABLE "+name+" AS "+fmt.Sprintf(replace, i)); err != nil {
							t.Error(err)
							return
						}
					}
				})
				inserting.Wait()
				done.Store(true)
				replacing.Wait()
				for _, e := range nodes {
					want := int64(len(nodes) * inserts)
					if got := RowsOf(t, e, "SELECT COUNT(*), COUNT(DISTINCT id) FROM "+name)[0]; got[0].Int != want || got[1].Int != want {
						t.Errorf("%v rows after %d inserts", got, want)
					}
				}
			})
		}
	}
}

// TestReplacementsOfOneTableFollowEachOther counts in a table on all nodes at the same time.
func TestReplacementsOfOneTableFollowEachOther(t *testing.T) {
	t.Parallel()
	for _, nodes := range [][]*Engine{{OpenEngine(t, Options{})}, OpenNodes(t, 3, 2, Options{})} {
		RowsOf(t, nodes[0], "CREATE TABLE t AS SELECT 0 n")
		const steps = 12
		var all sync.WaitGroup
		for i := range 3 {
			all.Go(func() {
				for range steps {
					RowsOf(t, nodes[i%len(nodes)], "CREATE OR REPLACE TABLE t AS SELECT n + 1 n FROM t")
				}
			})
		}
		all.Wait()
		if got := RowsOf(t, nodes[0], "SELECT n FROM t"); len(got) != 1 || got[0][0].Int != 3*steps {
			t.Errorf("%v after %d steps", got, 3*steps)
		}
	}
}
