package sqltest

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// productsInLists has aggregates of lists, and the same of the rows that these were made of.
var productsInLists = [][2]string{
	{"LIST_SUM([x.n * x.price FOR x IN items])", "SUM(n * price)"},
	{"LIST_MAX([x.n * x.price FOR x IN items])", "MAX(n * price)"},
	{"LIST_SUM([x.n * x.price FOR x IN items IF x.n % 2 = 0])", "SUM(n * price) FILTER (n % 2 = 0)"},
	{"LIST_SUM([x.n * x.price - g FOR x IN items])", "SUM(n * price - g)"},
	{"LIST_SUM([x.n * x.price * i FOR x, i IN items])", "SUM(n * price * (id % 5 + 1))"},
	{"LIST_SUM([LIST_SUM([x.n * y.price FOR y IN items]) FOR x IN items])", "SUM(n) * SUM(price)"},
	{"LIST_SUM([y + y FOR y IN [x.n * x.price FOR x IN items]])", "SUM(n * price * 2)"},
	{"LIST_SUM([1.5::DECIMAL(20, 2) FOR x IN items])", "SUM(1.5::DECIMAL(20, 2))"},
	{"([x.n * x.price FOR x IN items])[1]", "SUM(n * price) FILTER (id % 5 = 0)"},
}

func TestProductsInListsAreThoseOfRows(t *testing.T) {
	r := NewRand(1)
	type table struct{ rows, n, cents int64 }
	small := []table{{50, 1e17, 1e10}}
	withMagnitudes := []table{{42000, 9, 1e5}, {42000, 1e6, 1e8}, {42000, 1e17, 1e10}}
	for i, e := range oneAndThreeNodes(t) {
		for _, c := range [][]table{withMagnitudes, small}[i] {
			QueryAll(t, e, fmt.Sprintf("CREATE OR REPLACE TABLE flat AS SELECT id, id // 5 AS g, "+
				"IF(id %% 11 > 0, id * %d %% %d - 3, NULL) AS n, "+
				"(id * %d %% %d * 0.01)::DECIMAL(10, 2) AS price FROM RANGE(%d) r(id)",
				r.Int64N(1e14), c.n, r.Int64N(1e14), c.cents, c.rows))
			QueryAll(t, e, "CREATE OR REPLACE TABLE lists AS "+
				"SELECT g, LIST({'n': n, 'price': price} ORDER BY id) AS items FROM flat GROUP BY g")
			for _, q := range productsInLists {
				got := Text(t, e, "SELECT g, ("+q[0]+")::TEXT AS x FROM lists WHERE g % 16 < 2", true)
				want := Text(t, e, "SELECT g, ("+q[1]+")::TEXT AS x FROM flat WHERE g % 16 < 2 GROUP BY g", true)
				if got != want || !strings.HasPrefix(got, "g INT") {
					t.Errorf("%s of %v:\n%s\nwant\n%s", q[0], c, Head(got), Head(want))
				}
			}
		}
	}
}
