package cluster

import (
	"fmt"
	"strings"
	"testing"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/column"
)

// writeLongRows makes table t of chunks with 300 rows of 6 KB, which take little room in files.
func writeLongRows(t *testing.T, n *Node, coded bool) {
	t.Helper()
	w, err := n.Create(t.Context(), "t")
	must(t, err)
	fields, dicts := []column.Field{{Name: "i", Type: column.Int}}, make([]*column.DictBuilder, 7)
	for col := 1; col < len(dicts); col++ {
		fields = append(fields, column.Field{Name: fmt.Sprint("s", col), Type: column.String})
		if coded {
			dicts[col] = column.NewDictBuilder(0)
		}
	}
	for chunk := range compactionFanIn {
		var arrays []*column.Array
		for col, f := range fields {
			b := column.NewBuilder(f.Type, dicts[col])
			for row := 300 * chunk; row < 300*(chunk+1); row++ {
				if col == 0 {
					b.Append(column.IntValue(int64(row)))
				} else {
					b.Append(column.StringValue(strings.Repeat("x", 1000)))
				}
			}
			arrays = append(arrays, b.Finish())
		}
		must(t, w.WriteNested(t.Context(), chunk, arrays, nil, dicts))
	}
	finished := make([]*column.Dict, len(dicts))
	for col := 1; coded && col < len(dicts); col++ {
		finished[col] = dicts[col].Dict()
	}
	table, err := w.Commit(t.Context(), fields, finished)
	must(t, err)
	must(t, table.Release())
}

func TestCompactionEndsIfFewRowsFillAChunk(t *testing.T) {
	for coded, most := range map[bool]int{false: 0, true: 1} {
		budget := &peakBudget{limit: 8 << 20}
		n, err := Open(t.Context(), Options{Dir: "/data", FS: vfstest.NewDisk(), Memory: budget})
		must(t, err)
		defer n.Close()
		writeLongRows(t, n, coded)
		n.compactor.close()
		tx := n.Begin()
		must(t, deleteAt(tx.Context(t.Context()), tx, "t", func(at int) bool { return at == 7 }))
		must(t, tx.Commit(t.Context()))
		for rewrites := 0; ; rewrites++ {
			done, err := n.compactLogged(t.Context(), n.Snapshot().ids.Get("t"))
			must(t, err)
			if !done {
				break
			} else if rewrites == most {
				t.Errorf("coded: %t, more than %d rewrites", coded, most)
				break
			}
		}
	}
}
