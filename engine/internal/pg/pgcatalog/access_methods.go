package pgcatalog

import (
	"cmp"
	"maps"
	"slices"

	"github.com/eau2db/eau2/cluster"
)

// indexMethods has PostgreSQL's OIDs. A method changes nothing, but dbt compares it with its model.
var indexMethods = map[string]int{
	"btree": btreeOID, "hash": 405, "gist": 783, "gin": 2742, "brin": 3580, "spgist": 4000,
}

func methodOf(x cluster.Index) string { return cmp.Or(x.Method, "btree") }

// accessMethods returns the rows of pg_am.
func accessMethods() []row {
	rows := []row{record{"oid": heapOID, "amname": "heap", "amtype": "t"}}
	for _, name := range slices.Sorted(maps.Keys(indexMethods)) {
		rows = append(rows, record{"oid": indexMethods[name], "amname": name, "amtype": "i"})
	}
	return rows
}
