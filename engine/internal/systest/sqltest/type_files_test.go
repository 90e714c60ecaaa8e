package sqltest

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestFilesKeepTheWidthsOfIntegers(t *testing.T) {
	e := OpenEngine(t, Options{Dialect: "duckdb"})
	for _, name := range []string{"t.parquet", "t.arrow"} {
		path := filepath.Join(t.TempDir(), name)
		QueryAll(t, e, "COPY (SELECT 1::SMALLINT AS n, [{a: 2::UTINYINT}] AS l) TO '"+path+"'")
		got := fmt.Sprint(QueryAll(t, e, "SELECT TYPEOF(n) || ', ' || TYPEOF(l) FROM '"+path+"'"))
		if !strings.Contains(got, "SMALLINT, STRUCT(a UTINYINT)[]") {
			t.Errorf("%s has %s", name, got)
		}
	}
}
