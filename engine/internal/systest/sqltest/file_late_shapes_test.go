package sqltest

import (
	"context"
	"path/filepath"
	"strings"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/system/task"
)

func TestStreamedWritesEndIfNestedTypesChangeLate(t *testing.T) {
	for _, last := range []string{`{"a":1,"l":[1],"b":2}`, `{"a":1.5,"l":[1]}`, `{"a":1,"l":[0.5]}`, `{"a":"x","l":[{"b":1}]}`} {
		text := strings.Repeat(`{"id":0,"s":{"a":1,"l":[1]}}`+"\n", 4000) + `{"id":1,"s":` + last + "}\n"
		in, out := "'"+WriteFile(t, "in.jsonl", text)+"'", "'"+filepath.Join(t.TempDir(), "out.parquet")+"'"
		for target, write := range map[string]string{out: "COPY (FROM " + in + ") TO " + out, "t": "CREATE TABLE t AS FROM " + in} {
			e := OpenEngine(t, Options{Dialect: "duckdb"})
			ctx, cancel := context.WithTimeout(task.Once(t.Context()), 20*time.Second)
			_, err := e.Exec(ctx, write)
			cancel()
			if err != nil {
				t.Fatalf("%s with %s: %v", write, last, err)
			}
			query := "SELECT id, s.*, COUNT(*) FROM " + target + " GROUP BY ALL"
			got, other := Text(t, e, query, true), OpenEngine(t, Options{Dialect: "duckdb"})
			RunAll(t, other, "LOAD "+in+" INTO loaded", strings.Replace(write, in, "loaded", 1), query)
			if want := Text(t, other, query, true); got != want {
				t.Errorf("%s gives\n%s\nwant\n%s", write, got, want)
			}
		}
	}
}
