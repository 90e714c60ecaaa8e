package cluster

import (
	"testing"

	"github.com/eau2db/eau2/column"
)

func TestTimeFormIsThatOfAllChunksWithValues(t *testing.T) {
	const second, milli = "2024-01-05 10:00:00", "2024-01-05 10:00:00.250"
	for _, c := range []struct {
		chunks []string // the only value of each; "" is NULL
		want   column.TimeForm
	}{
		{[]string{second, "", second}, column.TimeFormOf(1)},
		{[]string{milli}, column.TimeFormOf(1000)},
		{[]string{second, milli}, 0},
		{[]string{second, "soon"}, 0},
	} {
		n, err := Open(t.Context(), Options{})
		must(t, err)
		w, err := n.Create(t.Context(), "t")
		must(t, err)
		for i, value := range c.chunks {
			b := column.NewBuilder(column.String, nil).FindTimes(column.NoKind)
			if value == "" {
				b.AppendNull()
			} else {
				b.AppendString(value)
			}
			must(t, w.Write(t.Context(), i, []*column.Array{b.Finish()}))
		}
		table, err := w.Commit(t.Context(), []column.Field{{Name: "at", Type: column.String}}, []*column.Dict{nil})
		must(t, err)
		if got := table.TimeForm(0); got != c.want {
			t.Errorf("%q: form %d, want %d", c.chunks, got, c.want)
		}
		must(t, table.Release())
		must(t, n.Close())
	}
}
