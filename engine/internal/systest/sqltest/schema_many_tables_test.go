package sqltest

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestWorkGrowsWithTheObjectsAndNotWithTheirSquare(t *testing.T) {
	statements := []string{
		"CREATE TABLE t# (a INT PRIMARY KEY)", "CREATE VIEW v# AS FROM t#", "CREATE SEQUENCE s#",
		"ALTER TABLE t# RENAME TO u#", "DROP VIEW v#", "DROP SEQUENCE s#", "DROP TABLE u#",
	}
	allocated := func(n int) (bytes []uint64) {
		e := enginetest.OpenEngine(t, engine.Options{Strict: true})
		for _, statement := range statements {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			for i := range n {
				enginetest.RowsOf(t, e, strings.ReplaceAll(statement, "#", fmt.Sprint(i)))
			}
			runtime.ReadMemStats(&after)
			bytes = append(bytes, after.TotalAlloc-before.TotalAlloc)
		}
		return bytes
	}
	n := testsize.Of(25, 100, 1000)
	few, many := allocated(n), allocated(8*n)
	for i, statement := range statements {
		if many[i] > 16*few[i] {
			t.Errorf("%s takes %d bytes, and %d for eight times the objects", statement, few[i], many[i])
		}
	}
}
