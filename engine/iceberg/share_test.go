package iceberg_test

import (
	"fmt"
	"testing"

	"github.com/eau2db/eau2/engine"
)

func TestFiltersAfterAShareDoNotChooseItsFiles(test *testing.T) {
	t := newTable(test, "id long")
	low, high := t.data("a", "i AS id FROM range(6) r(i)"), t.data("b", "i AS id FROM range(6, 12) r(i)")
	low.Bounds, high.Bounds = []int{0, 5}, []int{6, 11}
	t.commit(low, high)
	rowsOf := func(d *engine.DataFrame) []int {
		rows, err := engine.Collect[int](d.Collect(test.Context()))
		t.check(err)
		return rows
	}
	var all []int
	for index := range 3 {
		own := engine.FromSQL(t.e, "FROM iceberg_scan('"+t.Dir+"')").Share(index, 3)
		all = append(all, rowsOf(own.Filter(engine.Col("id").Lt(6)))...)
		all = append(all, rowsOf(own.Filter(engine.Col("id").Ge(6)))...)
	}
	if got, want := fmt.Sprint(all), "[0 1 2 3 4 5 6 7 8 9 10 11]"; got != want {
		t.Errorf("the shares have %s, want %s", got, want)
	}
}
