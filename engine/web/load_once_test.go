package web_test

import (
	"testing"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

func TestLoadOnceFromABucket(t *testing.T) {
	s := serveBucket(t, "", map[string]string{})
	put := func(key, content string) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.files[key] = content
	}
	e := OpenEngine(t, engine.Options{})
	ask, askClient := asker(t, e, "s3://data"), asker(t, ServeTo(t, e, remote.ServeOptions{}), "s3://data")
	const load = "LOAD '@/in/*.csv' INTO t WITH (append, once, by_name)"
	RunAll(t, e, "CREATE TABLE t (k INT)")
	ask(load, "0 rows loaded")
	put("in/a.csv", "k\n1\n")
	ask(load, "1 row loaded")
	put("in/b.csv", "k\n2\n")
	askClient(load, "1 row loaded")
	ask("LOAD '@/in/b.csv' INTO t WITH (append, once)", "0 rows loaded")
	put("in/a.csv", "k\n100\n")
	ask(load, "s3://data/in/a.csv has changed")
	Expect(t, e, `SELECT SUM(k) FROM t => 3
		SELECT file, etag FROM loaded_files('t') => s3://data/in/a.csv 1; s3://data/in/b.csv 1`)
}
