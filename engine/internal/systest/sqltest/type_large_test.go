package sqltest

import (
	"fmt"
	"reflect"
	"testing"

	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// storedRoutes read the tables of checkLargeTable.
var storedRoutes = []route{
	{"column", "x", "$t WHERE i = 0"},
	{"struct", "(s).f", "$t WHERE i = 0"},
	{"struct of structs", "((deep).g).f", "$t WHERE i = 0"},
	{"list", "l[1]", "$t WHERE i = 0"},
	{"list of structs", "(ls[1]).f", "$t WHERE i = 0"},
	{"UNNEST", "y", "(SELECT id, UNNEST(l) AS y FROM $t WHERE i = 0) u"},
	{"MAX of members", "MAX((s).f)", "$t GROUP BY id"},
	{"groups of structs", "(s).f", "(SELECT s, MIN(id) AS id FROM $t GROUP BY s) g"},
}

// checkLargeTable compares a small copy of a table, which stores nested values as text, with a
// large one, which stores typed arrays.
func (m *matrix) checkLargeTable(t *testing.T, table string) {
	small, large := table+"_small", table+"_large"
	for name, copies := range map[string]int{small: 1, large: 2100} {
		QueryAll(t, m.roomy, fmt.Sprintf(`CREATE TABLE %s AS SELECT id, i, x, {'f': x} AS s, {'g': {'f': x}} AS deep,
			LIST_VALUE(x) AS l, LIST_VALUE({'f': x}) AS ls FROM %s, RANGE(%d) r(i)`, name, table, copies))
	}
	for _, r := range storedRoutes {
		got, want := read(t, m.roomy, m.query(r, large)), read(t, m.roomy, m.query(r, small))
		if got.failure != "" || !reflect.DeepEqual(got, want) {
			t.Errorf("%s differs in a large table\n got %+v\nwant %+v", r.name, got, want)
		}
	}
}
