package source

import (
	"fmt"
	"slices"
	"testing"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/sor"
)

func TestChunksAreSharedEvenlyAndMostlyStay(t *testing.T) {
	var nodes []cluster.Member
	for i := range 8 {
		nodes = append(nodes, cluster.Member{ID: fmt.Sprint("node", i)})
	}
	chunks, one := make([]int, 1000), func(int) int { return 1 }
	for i := range chunks {
		chunks[i] = i
	}
	for _, n := range []int{1, 8, 9, 47, 1000} {
		loads := make([]int, len(nodes))
		for _, owner := range assign("a", chunks[:n], one, nodes) {
			loads[owner]++
		}
		if slices.Max(loads) > slices.Min(loads)+1 {
			t.Errorf("%d chunks: %v", n, loads)
		}
	}
	before, moved := assign("a", chunks, one, nodes), 0
	for i, owner := range assign("a", chunks, one, nodes[:7]) {
		if owner != before[i] {
			moved++
		}
	}
	if moved > len(chunks)/3 {
		t.Errorf("%d chunks move when one node of 8 leaves", moved)
	}
}

func FuzzSurvey(f *testing.F) {
	words := column.Stats{Rows: 3, Nulls: 1, Min: column.StringValue(""), Max: column.StringValue("\xff"), Loose: true}
	f.Add(appendStats(appendStats([]byte{0}, words), column.Stats{Rows: 3, Min: column.FloatValue(-1.5)}))
	f.Fuzz(func(t *testing.T, b []byte) {
		table := &textTable{fields: []column.Field{{Type: column.String}, {Type: column.Float}}, cols: []int{0, 1}, cuts: make([]sor.Slice, 1)}
		if table.setStats(b) != nil {
			return
		}
		again := appendStats(appendStats([]byte{0}, table.stats[0][0]), table.stats[0][1])
		if err := table.setStats(again); err != nil || table.Rows() < 0 {
			t.Errorf("%d rows: %v", table.Rows(), err)
		}
	})
}
