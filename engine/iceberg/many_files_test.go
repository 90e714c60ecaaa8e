//go:build unix

package iceberg_test

import (
	"fmt"
	"os"
	"testing"

	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestATableMayHaveMoreFilesThanCanBeOpen(test *testing.T) {
	t := newTable(test, "id long", "n long")
	content, err := os.ReadFile(t.Dir + "/data/" + t.data("first", "i AS id, 2 * i AS n FROM RANGE(3) r(i)").Name)
	t.check(err)
	var files []file
	for i := range 200 {
		files = append(files, file{Name: fmt.Sprint(i)})
		t.check(t.Write("data/"+files[i].Name, content))
	}
	t.commit(files...)
	t.settle()
	LimitOpenFiles(test)
	t.has("SELECT SUM(id) FROM iceberg_scan('@')", "600")

	t.check(t.Write("data/0", content)) // the cached table must not go on to expect the old file
	t.has("SELECT SUM(n) FROM iceberg_scan('@')", "1200")
}
