package sqltest

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestUnpivotTakesAThousandColumns(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{Threads: 1})
	var days strings.Builder
	for i := range 1000 {
		fmt.Fprintf(&days, ", id * %d AS d%[1]d", i)
	}
	QueryAll(t, e, "CREATE TABLE t AS SELECT id"+days.String()+" FROM RANGE(3) id")
	got := RowsOf(t, e, "SELECT COUNT(*) FROM (UNPIVOT t ON * EXCLUDE (id)) WHERE value = id * SUBSTR(name, 2)::INT")
	if got[0][0].Int != 3000 {
		t.Errorf("%v rows are right, want 3000", got)
	}
}
