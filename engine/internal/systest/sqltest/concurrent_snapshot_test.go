package sqltest

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// TestAStatementSeesViewsAndTablesOfOneSnapshot queries a view of the last tables, while each of
// them is dropped when the view no longer has it.
func TestAStatementSeesViewsAndTablesOfOneSnapshot(t *testing.T) {
	t.Parallel()
	for _, nodes := range [][]*Engine{{OpenEngine(t, Options{})}, {OpenEngine(t, Options{Dir: t.TempDir()})}, OpenNodes(t, 3, 2, Options{})} {
		const shown = 3
		n := nodes[0]
		step := func(i int) {
			RowsOf(t, n, fmt.Sprintf("CREATE TABLE day%d AS SELECT %[1]d n", i))
			var days []string
			for k := max(0, i-shown+1); k <= i; k++ {
				days = append(days, fmt.Sprint("SELECT n FROM day", k))
			}
			RowsOf(t, n, "CREATE OR REPLACE VIEW days AS "+strings.Join(days, " UNION ALL "))
			if i >= shown {
				RowsOf(t, n, fmt.Sprint("DROP TABLE day", i-shown))
			}
		}
		for i := range shown {
			step(i)
		}
		done := make(chan struct{})
		var reading sync.WaitGroup
		for _, e := range nodes {
			for range 2 {
				reading.Go(func() {
					for {
						select {
						case <-done:
							return
						default:
						}
						row := RowsOf(t, e, "SELECT COUNT(*), MAX(n) - MIN(n), (SELECT MAX(n) FROM days) - MAX(n) FROM days")[0]
						if row[0].Int != shown || row[1].Int != shown-1 || row[2].Int != 0 {
							t.Errorf("%v", row)
						}
					}
				})
			}
		}
		for i := shown; i < testsize.Of(8, 20, 60); i++ {
			step(i)
		}
		close(done)
		reading.Wait()
	}
}
