package web_test

import (
	"archive/zip"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

func TestDeltaTableInABucket(t *testing.T) {
	const first = `{"protocol": {"minReaderVersion": 1}}
{"metaData": {"schemaString": "{\"fields\": [{\"name\": \"n\", \"type\": \"long\"}, {\"name\": \"k\", \"type\": \"string\"}]}", "partitionColumns": ["k"]}}`
	s := serveBucket(t, "", map[string]string{"t[1]/_delta_log/00000000000000000000.json": first, "t/_delta_log/00000000000000000000.json": first,
		"ice/metadata/00001-a.metadata.json": "{}", "hudi/.hoodie/hoodie.properties": "a=b"})
	ask := asker(t, OpenEngine(t, engine.Options{}), "s3://data")
	put := func(key, content string) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.files[key] = content
	}
	ask("SELECT COUNT(n) FROM '@/t'", "\n0\n")
	for _, key := range []string{"t/k=0 1/a", "t/x/b", "t[1]/a", "ice/data/a", "hudi/a"} {
		parquet := WriteFile(t, "a.parquet", "")
		ask("COPY (SELECT 7 AS n) TO '"+parquet+"'", "written")
		b, _ := os.ReadFile(parquet)
		put(key+".parquet", string(b))
	}
	ask("SELECT COUNT(n) FROM '@/t[1]'", "\n0\n")
	put("t/_delta_log/00000000000000000001.json", `{"add": {"path": "k=0%201/a.parquet", "partitionValues": {"k": "0 1"}}}`)
	ask("FROM '@/t/'", "STRING\n7 | '0 1'\n")
	put("t/_delta_log/00000000000000000002.json", `{"remove": {"path": "k=0%201/a.parquet"}} {"add": {"path": "x/b.parquet"}}`)
	ask("SELECT COUNT(*) FROM '@/t/'", "\n1\n")
	ask("FROM '@/t/'", "STRING\n7 | NULL\n") // from the files that the last query has opened
	ask("LOAD '@/t' INTO t", "1 row")
	ask("FROM '@/t/k=*/*.parquet'", "'s3://data/t' is its current version")
	ask("FROM '@/ice'", "read the Iceberg table s3://data/ice: 00001-a.metadata.json: it is not the metadata")
	ask("FROM '@/ice/data/'", "files of an Iceberg table")
	ask("FROM '@/hudi/'", "it is a Hudi table")
}

func TestArchiveAtAnAddress(t *testing.T) {
	var b strings.Builder
	z := zip.NewWriter(&b)
	for _, name := range []string{"a.csv", "b.csv"} {
		w, _ := z.Create(name) // a Builder has no errors
		io.WriteString(w, "n\n21\n")
	}
	z.Close()
	serveBucket(t, "", map[string]string{"a.zip": b.String()})
	e := OpenEngine(t, engine.Options{})
	asker(t, e, "s3://data")("SELECT SUM(n) FROM '@/a.zip'", "42")
	root := listen(t, func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, b.String()) })
	asker(t, e, root)("SELECT SUM(n) FROM '@/download?id=1'", "42")
}

func TestOtherSpellingsServeAllStatements(t *testing.T) {
	serveBucket(t, "/path", map[string]string{})
	onDisk := "file://" + t.TempDir()
	for _, root := range []string{onDisk, "s3a://data"} {
		e := OpenEngine(t, engine.Options{})
		ask := asker(t, e, root)
		ask("COPY (SELECT 7 AS n) TO '@/a.csv'", "written")
		ask("FROM '@/?.csv'", "\n7\n")
		ask("LOAD '@/a.csv' INTO t", "1 row")
		client := asker(t, ServeTo(t, e, remote.ServeOptions{Files: []string{root}}), root)
		client("LOAD '@/a.csv' INTO sent", "1 row")
		client("LOAD '@/a.csv' INTO fetched WITH (from_node=true)", "1 row")
		client("FROM read_csv('@/../a.csv', from_node=true)", "not below a folder")
		if root == onDisk {
			ask("BACKUP TO '@/copy'", "copy")
			ask("ATTACH '@/copy' AS old", "attached")
			ask("FROM old.t", "\n7\n")
			ask("FROM 'file://data/a.csv'", "three slashes")
		}
	}
}
