package oracles

import (
	"database/sql"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	_ "github.com/eau2db/eau2/engine/driver"
)

// The optimizer drops or replaces the key that places NULLs. It does not know one that is a CASE.
func TestNullOrderIsThatOfAnExplicitKey(t *testing.T) {
	db, err := sql.Open("eau2", "")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	r, rows := rand.New(rand.NewPCG(1, 2)), []string{}
	pick := func(values string) string { all := strings.Fields(values); return all[r.IntN(len(all))] }
	for id := range 301 {
		rows = append(rows, fmt.Sprintf("(%d, %s, %s, %s, %s)", id, pick("NULL 0 1 -1 9223372036854775807 -9223372036854775808"),
			pick("NULL 0 -0.0 1.5 -1e300"), pick("NULL '' 'a'"), pick("NULL '2024-01-31' '1969-12-31'")))
	}
	for _, st := range []string{"CREATE TABLE t (id INT, i INT, f FLOAT, s STRING, d DATE)", "INSERT INTO t VALUES " + strings.Join(rows, ", ")} {
		if _, err := db.Exec(st); err != nil {
			t.Fatal(err)
		}
	}
	ids := func(q string) (all []int) {
		rows, err := db.Query(q)
		if err != nil {
			t.Fatal(q, err)
		}
		defer rows.Close()
		for id := 0; rows.Next() && rows.Scan(&id) == nil; {
			all = append(all, id)
		}
		return all
	}
	for _, q := range []string{
		"SELECT id FROM (SELECT id, @ AS x FROM t) ORDER BY #, id",
		"SELECT id FROM (SELECT id, @ AS x FROM t) ORDER BY #, id LIMIT 70",
		"SELECT RANK() OVER (ORDER BY #) FROM (SELECT id, @ AS x FROM t) ORDER BY id",
		"SELECT id FROM (SELECT id DIV 2 AS id, MAX(@) AS x FROM t GROUP BY 1) ORDER BY #, id LIMIT 9",
		"SELECT t.id FROM t LEFT JOIN (SELECT id, @ AS x FROM t WHERE id < 9) u ON t.id = u.id * 2 ORDER BY #, t.id LIMIT 20",
	} {
		for _, x := range []string{"id", "i", "f", "s", "d", "id + f"} {
			for order, nulls := range map[string]string{"x NULLS LAST": "ASC, x", "x DESC NULLS FIRST": "DESC, x DESC"} {
				q := strings.Replace(q, "@", x, 1)
				explicit := "CASE WHEN x IS NULL THEN 1 ELSE 0 END " + nulls
				if got, want := ids(strings.Replace(q, "#", order, 1)), ids(strings.Replace(q, "#", explicit, 1)); len(got) == 0 || !slices.Equal(got, want) {
					t.Errorf("%s with %s: got %v, want %v", q, order, got, want)
				}
			}
		}
	}
}
