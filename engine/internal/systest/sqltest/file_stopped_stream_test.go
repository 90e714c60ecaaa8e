package sqltest

import (
	"path/filepath"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestAStreamThatALimitEndsWarnsOfTheRowsThatItRead(t *testing.T) {
	t.Parallel()
	file := WriteFile(t, "long.csv", "a,b\n"+strings.Repeat("1,2\n", 200)+"1,2,3\n"+strings.Repeat("1,2\n", 200_000))
	e := OpenEngine(t, Options{Threads: 1})
	for _, text := range []string{
		"SELECT b FROM '" + file + "' JOIN (VALUES (1), (5)) v(a) USING (a) LIMIT 300",
		"COPY (FROM '" + file + "' LIMIT 20000) TO '" + filepath.Join(t.TempDir(), "out.csv") + "'",
	} {
		r, err := e.Exec(Once(t.Context()), text)
		if got := strings.Join(r.Warnings, "\n"); err != nil || !strings.Contains(got, "long.csv:202: 3 fields") {
			t.Errorf("%s: warnings %q, error %v", text, got, err)
		}
	}
}
