package sqltest

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestCopiesOfAFileHaveItsValues(t *testing.T) {
	const source = "SELECT " + writtenColumns + ", i % 5 AS part FROM RANGE(2200) r(i)"
	dir := t.TempDir()
	file := func(name string) string { return "'" + filepath.Join(dir, name) + "'" }
	e, first := OpenEngine(t, Options{Dialect: "duckdb", Dir: t.TempDir()}), file("first.parquet")
	for _, statement := range []string{
		"CREATE TABLE t AS SELECT * EXCLUDE (huge, span) FROM (" + source + ")",
		"COPY t TO " + first,
		"LOAD " + first + " INTO loaded",
		"CREATE TABLE made AS FROM " + first + " ORDER BY id",
		"CREATE TABLE filled AS FROM t LIMIT 0",
		"COPY filled FROM " + first,
		"COPY loaded TO " + file("parts") + " (FORMAT parquet, PARTITION_BY part, ROW_GROUP_SIZE 300)",
		"COPY " + first + " TO " + file("second.parquet"),
	} {
		QueryAll(t, e, statement)
	}
	for _, name := range []string{first, "loaded", "made", "filled", file("parts"), file("second.parquet")} {
		sameTexts(t, e, "FROM "+name, "FROM t")
	}
	plain := OpenEngine(t, Options{}) // shows the texts as they are stored
	QueryAll(t, plain, "LOAD "+first+" INTO loaded")
	sameTexts(t, plain, "FROM loaded", "FROM "+first)
	for _, name := range []string{"t.csv", "t.json"} {
		QueryAll(t, e, "COPY (SELECT credits, total, clock FROM t) TO "+file(name))
		got, err := os.ReadFile(filepath.Join(dir, name))
		for _, want := range []string{"-399.100000000000000117", "12345678901233.123", "00:00:20.0005"} {
			if !bytes.Contains(got, []byte(want)) {
				t.Errorf("%s lacks %s, %v", name, want, err)
			}
		}
	}
}
