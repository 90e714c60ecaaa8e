package memory

import (
	"fmt"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// Dictionaries, sorts and waiting values take what they get, which at some budgets is all.
func TestWritesSucceedAtEveryBudget(t *testing.T) {
	for budget := int64(8 << 20); budget < 16<<20; budget += int64(testsize.Of(4608, 1536, 256)) << 10 {
		t.Run(fmt.Sprint(budget>>10, "KB"), func(t *testing.T) {
			e := OpenEngine(t, Options{Threads: 2, Memory: budget})
			Core(e).ChunkRows = 2000
			Expect(t, e, `
				CREATE TABLE t AS SELECT i, REPEAT('x', 150) || i AS s, '' AS u FROM RANGE(40000) r(i)
				UPDATE t SET u = REPEAT('y', 150) || i FROM RANGE(50000) r(j) WHERE i = j * 7919 % 50000
				SELECT COUNT_IF(SUBSTR(s, 151) = i::TEXT), COUNT_IF(SUBSTR(u, 151) = i::TEXT) FROM t => 40000 40000
				CREATE TABLE sorted AS FROM t ORDER BY u
				SELECT COUNT_IF(SUBSTR(s, 151) = SUBSTR(u, 151)) FROM sorted => 40000`)
		})
	}
}

// As plain strings, these rows would not fit.
func TestADictionaryMayTakeMostOfTheBudget(t *testing.T) {
	e := OpenEngine(t, Options{Dir: t.TempDir(), Threads: 1, Memory: 20e6})
	Expect(t, e, `
		CREATE TABLE t AS SELECT i, REPEAT('x', 600) || (i // 5) AS s FROM RANGE(60000) r(i)
		SELECT COUNT_IF(SUBSTR(s, 601) = (i // 5)::TEXT) FROM t => 60000`)
}
