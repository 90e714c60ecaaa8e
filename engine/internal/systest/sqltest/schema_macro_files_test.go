package sqltest

import (
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestAMacroTakesTheNameOfAFile(t *testing.T) {
	e, file := OpenEngine(t, Options{}), WriteFile(t, "a.txt", "one\ntwo\n")
	QueryAll(t, e, "CREATE MACRO rows_of(path) AS TABLE FROM read_csv(path, header = false)")
	if got := RowsOf(t, e, "SELECT COUNT(*) FROM rows_of('"+strings.TrimSuffix(file, ".txt")+"' || '.txt')"); got[0][0].Int != 2 {
		t.Errorf("got %v rows, want 2", got[0][0])
	}
}
