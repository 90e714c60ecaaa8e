package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/cluster/vfs/vfstest"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

// The second column of strings gets no stream of its own, and the third has pages.
func TestRangesOfMoreTextsThanStreams(t *testing.T) {
	const rows = 3000
	value := func(row, col int) string { return fmt.Sprint(row, strings.Repeat(" text", col*col+row%9)) }
	n := open(t, Options{Dir: dataDir, FS: vfstest.NewDisk()})
	var fields []column.Field
	var arrays []*column.Array
	for col := range 3 {
		b := column.NewBuilder(column.String, nil)
		for row := range rows {
			b.AppendString(value(row, col))
		}
		fields, arrays = append(fields, column.Field{Name: fmt.Sprint(col), Type: column.String}), append(arrays, b.Finish())
	}
	w, err := n.Create(t.Context(), "t")
	must(t, err)
	must(t, w.Write(t.Context(), 0, arrays))
	tab, err := w.Commit(t.Context(), fields, make([]*column.Dict, len(fields)))
	must(t, err)
	defer tab.Release()
	r := tab.ReadRanges(0, rows, 0)
	defer r.Close()
	for _, lo := range []int{100, 800, 1500, 2300, 0} {
		for col := range fields {
			a, err := r.Column(t.Context(), col, lo, 700)
			must(t, err)
			for i := range 700 {
				if got := a.Value(i).Str; got != value(lo+i, col) {
					t.Fatalf("row %d of column %d is %q", lo+i, col, got)
				}
			}
		}
	}
}

func TestLargeDictionaryIsMappedFromATemporaryFile(t *testing.T) {
	values := make([]string, 300)
	for i := range values {
		values[i] = fmt.Sprintf("%1000d", i)
	}
	for _, limit := range []int64{0, 1 << 30} {
		n := open(t, Options{Dir: dataDir, FS: vfstest.NewDisk(), Memory: &peakBudget{limit: 1 << 20}})
		must(t, commitStrings(t, n.Create, sampleFields[1:2], values))
		space := &tempfile.Space{Dir: t.TempDir(), Limit: limit}
		tab, err := n.Table(t.Context(), "t")
		must(t, err)
		d, err := tab.Dict(tempfile.WithSpace(t.Context(), space), 0)
		must(t, err)
		if !slices.Equal(d.Strings(), values) || (space.Used() > 0) != (limit > 0) {
			t.Errorf("limit %d: other strings, or %d bytes on disk", limit, space.Used())
		}
		must(t, tab.Release())
		must(t, n.Drop(t.Context(), "t"))
		if space.Used() != 0 {
			t.Errorf("%d bytes are left", space.Used())
		}
	}
}
