package sqltest

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
)

const rowsToCopy = `CREATE TABLE t AS SELECT i, i % 2 b, CASE WHEN i % 7 > 0 THEN 'a,é ' || i % 50 END s, i / 8 f,
	DATE '2024-01-01' + CAST(i % 90 AS INT) d, CAST(i AS DECIMAL(30, 2)) * 123456789012345.67 w, [i, 2] l
	FROM range(6000) r(i)`

// copyOutcome runs a COPY to path, for which $ stands. It returns the message and the content.
func copyOutcome(t *testing.T, q Querier, reader *Engine, statement, path string) string {
	t.Helper()
	defer os.Remove(path)
	message := Text(t, q, strings.ReplaceAll(statement, "$", "'"+path+"'"), false)
	b, _ := os.ReadFile(path)
	switch filepath.Ext(path) {
	case ".gz":
		z, err := gzip.NewReader(bytes.NewReader(b))
		if err == nil {
			z.Multistream(false)
			b, err = io.ReadAll(z)
		}
		if err != nil {
			t.Error(err)
		}
	case ".parquet":
		message += Text(t, reader, "FROM parquet_schema('"+path+"')", false)
		fallthrough
	case ".zst":
		return message + Text(t, reader, "FROM '"+path+"'", false)
	}
	return message + string(b)
}

func TestNodesEncodeTheFileOfOneNode(t *testing.T) {
	one, nodes := OpenEngine(t, Options{}), OpenNodes(t, 3, 2, Options{Threads: 2})
	CreateOn(t, rowsToCopy, 600, one, nodes[0])
	Core(nodes[0]).ChunkRows = 600
	var shares atomic.Int64
	for _, e := range nodes {
		serve := Handlers(e)["encode"]
		Core(e).Node.Handle("encode", func(ctx context.Context, request []byte, out func([]byte) error) error {
			err := serve(ctx, request, out)
			if err == nil {
				shares.Add(1)
			}
			return err
		})
	}
	const all, some = "COPY t TO $", "COPY (SELECT i, b, w FROM t WHERE i >= "
	const types = "COPY (SELECT i::SMALLINT, i::HUGEINT * i, f::DECIMAL(9, 3), i::TEXT::BLOB, d::TIMESTAMPTZ, l::JSON FROM t) TO $"
	clients := [2]Querier{ServeTo(t, one, ServeOptions{}), ServeTo(t, nodes[0], ServeOptions{})}
	for way, q := range [][2]Querier{clients, {one, nodes[0]}} {
		for _, c := range []struct {
			dialect, statement, files string
			isShared                  bool
		}{
			{"standard", all, "csv sor json jsonl parquet json.gz sor.gz csv.zst", true},
			{"standard", all + " (PREFIX '<', SUFFIX '>', HEADER false, FORCE_QUOTE *)", "csv", true},
			{"standard", some + "1200) TO $", "sor", true},
			{"standard", some + "1190) TO $", "sor", false},
			{"standard", some + "5990) TO $", "json", false},
			{"standard", "COPY (SELECT CASE WHEN i = 4000 THEN CHR(10) ELSE s END FROM t) TO $", "sor", false},
			{"standard", "COPY (SELECT i, s FROM t ORDER BY s DESC) TO $", "tsv", false},
			{"standard", "COPY (SELECT CAST(s AS INT) FROM t) TO $", "csv", true},
			{"standard", all, "none/t.csv", false},
			{"duckdb", all + " (typed, COMPRESSION zstd, FIELD_IDS {i: 7}, KV_METADATA {a: 'b'})", "parquet", true},
			{"duckdb", types, "csv parquet", true},
			{"postgres", "COPY (SELECT i::NUMERIC / 7, w, i * 1.50 FROM t) TO $", "csv", true},
		} {
			RunAll(t, q[0], "SET dialect = '"+c.dialect+"'")
			RunAll(t, q[1], "SET dialect = '"+c.dialect+"'")
			for ending := range strings.FieldsSeq(c.files) {
				path, reader := filepath.Join(t.TempDir(), "t."+ending), OpenEngine(t, Options{})
				got, want := copyOutcome(t, q[1], reader, c.statement, path), copyOutcome(t, q[0], reader, c.statement, path)
				if n := shares.Swap(0); got != want || c.isShared && n == 0 {
					t.Errorf("way %d, %s as %s: %d shares give\n%.700s\nwant\n%.700s", way, c.statement, ending, n, got, want)
				}
			}
		}
	}
}

func TestCopyGoesOnWithoutANodeThatFails(t *testing.T) {
	const statement = "COPY (SELECT i, s FROM t) TO $"
	one, path := OpenEngine(t, Options{}), filepath.Join(t.TempDir(), "t.csv")
	RunAll(t, one, rowsToCopy)
	want := copyOutcome(t, one, one, statement, path)
	for step := range 6 {
		nodes, mesh := OpenMesh(t, 3, 2, Options{Threads: 1})
		CreateOn(t, rowsToCopy, 200, nodes[0])
		Core(nodes[0]).ChunkRows = 200
		var blocks atomic.Int64
		serve := Handlers(nodes[1])["encode"]
		Core(nodes[1]).Node.Handle("encode", func(ctx context.Context, request []byte, out func([]byte) error) error {
			return serve(ctx, request, func(b []byte) error {
				switch {
				case blocks.Add(1) < 4:
					return out(b)
				case step/2 == 0:
					return out([]byte("garbage"))
				case step/2 == 1:
					mesh.Kill(Core(nodes[1]).Node.ID())
				}
				return errors.New("no room")
			})
		})
		q := []Querier{nodes[0], ServeTo(t, nodes[0], ServeOptions{})}[step%2]
		if got := copyOutcome(t, q, one, statement, path); got != want || blocks.Load() < 4 {
			t.Errorf("step %d, after %d blocks: %.300s", step, blocks.Load(), got)
		}
		if left, _ := os.ReadDir(filepath.Dir(path)); len(left) > 0 {
			t.Errorf("step %d leaves %v", step, left)
		}
	}
}

func FuzzRequestToEncode(f *testing.F) {
	e := OpenEngine(f, Options{})
	f.Add([]byte(`{"Format":"csv","Rows":"AA=="}`))
	f.Add([]byte(`{"Format":"parquet","Schema":{"Kinds":[{"Shape":"["}]}}`))
	f.Fuzz(func(t *testing.T, request []byte) {
		_ = Handlers(e)["encode"](t.Context(), request, func([]byte) error { return nil })
	})
}
