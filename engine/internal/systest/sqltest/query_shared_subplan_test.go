package sqltest

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// TestPartsThatAQueryUsesTwiceAreTheSame runs queries that use some rows in two places, although
// these may be other rows each time they are computed: the last digits of a sum depend on the
// workers.
func TestPartsThatAQueryUsesTwiceAreTheSame(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 4})
	Core(e).ChunkRows = 300
	var text strings.Builder
	for i := range 20_000 {
		fmt.Fprintf(&text, "<%d><%d.%02d>\n", i*7919%50, i*31%997, i%100)
	}
	LoadTable(t, e, "pay", WriteFile(t, "pay.sor", text.String()), []Column{{Name: "shop", Type: Int}, {Name: "amount", Type: Float}})
	for _, test := range []struct{ query, want string }{
		{"WITH s AS (SELECT shop, SUM(amount) t FROM pay GROUP BY shop) SELECT SUM(rank) FROM (SELECT (SELECT COUNT(*) FROM s b WHERE b.t >= a.t) rank FROM s a) x", "1275"},
		{"WITH s AS (SELECT shop, SUM(amount) t FROM pay GROUP BY shop) SELECT COUNT(*) FROM s WHERE t = (SELECT MAX(t) FROM s)", "1"},
		{"WITH s AS (SELECT SUM(amount) t FROM pay GROUP BY shop) SELECT COUNT(*) FROM (SELECT t FROM s EXCEPT SELECT t FROM s) x", "0"},
		{"SELECT SUM(less) FROM (SELECT (SELECT COUNT(*) FROM (SELECT 1 one) o WHERE one < x.t) less FROM (SELECT SUM(amount) t FROM pay GROUP BY shop) x) y", "50"},
		{"WITH s AS (SELECT amount FROM pay ORDER BY RAND() LIMIT 3) SELECT COUNT(DISTINCT a.amount) = COUNT(DISTINCT b.amount) FROM s a FULL JOIN s b USING (amount)", "true"},
		{"WITH s AS (SELECT RAND() r FROM pay) SELECT COUNT(*) FROM s a JOIN s b USING (r)", "20000"},
		{"SELECT MAX(n) * 2 = SUM(n) FROM (SELECT COUNT(*) n FROM pay WHERE RAND() < 0.5 GROUP BY shop WITH ROLLUP) x", "true"},
	} {
		for range 5 {
			if got := RowsOf(t, e, test.query)[0][0].String(); got != test.want {
				t.Errorf("%s: %s, want %s", test.query, got, test.want)
				break
			}
		}
	}
}
