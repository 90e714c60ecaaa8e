package engine_test

import (
	"os"
	"slices"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/internal/systest/tpch"
)

func TestFramesOfTPCHAnswerAsItsSQL(t *testing.T) {
	t.Parallel()
	one, nodes := OpenEngine(t, Options{Threads: 2}), OpenNodes(t, 3, 1, Options{Threads: 2})
	Core(nodes[0]).ChunkRows = 1000
	tables, _ := Split(string(must(os.ReadFile("testdata/tpch_tables.sql"))))
	RunAll(t, one, tables...)
	RunAll(t, nodes[0], tables...)
	for _, q := range tpch.Queries(0.01, nil) {
		wantColumns, want := QueryAll(t, one, q.SQL)
		if len(want) == 0 || !want[0][0].Valid {
			t.Errorf("%s finds nothing in the tables", q.Name)
		}
		for name, e := range map[string]*Engine{"one node": one, "three nodes": nodes[1]} {
			rows, err := q.Frame(e).Collect(t.Context())
			columns, got := ReadAll(t, rows, err)
			if err := SameRows(got, want); err != nil || !slices.Equal(columns, wantColumns) {
				t.Errorf("%s on %s has the columns %v, want %v: %v", q.Name, name, columns, wantColumns, err)
			}
		}
	}
}
