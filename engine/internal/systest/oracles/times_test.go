package oracles

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// timeQueries ask for the times of t, which are numbers inside.
var timeQueries = []string{
	"SELECT at, at || '!', LEFT(at, 7), LENGTH(at) FROM t",
	"SELECT MIN(at), MAX(at), COUNT(at), COUNT(DISTINCT at), COUNT(DISTINCT LEFT(at, 13)) FROM t",
	"SELECT at, COUNT(*), SUM(id) FROM t GROUP BY at ORDER BY at",
	"SELECT YEAR(at), MONTH(at), QUARTER(at), DAY(at), HOUR(at), MINUTE(at), SECOND(at), MICROSECOND(at), WEEKDAY(at), DAYNAME(at), WEEK(at), LAST_DAY(at) FROM t",
	"SELECT DATE(at), TIME(at), TIMESTAMP(at), UNIX_TIMESTAMP(at), TO_DAYS(at), DATE_FORMAT(at, '%d.%m.%y %H:%i:%s.%f'), STRFTIME(at, '%Y-%m') FROM t",
	"SELECT LEFT(at, 10) d, COUNT(*) FROM t WHERE SUBSTR(at, 1, 7) >= '2024-03' GROUP BY d ORDER BY d",
	"SELECT DATE_FORMAT(at, '%Y-%m') m, LEFT(at, 4), SUBSTRING(at, 1, 10), SUBSTRING(at, 2, 7), LEFT(at, 30), LEFT(at, 0), LEFT(at, -3), STRFTIME('%Y', at), SUBSTRING(at, 1) FROM t",
	"SELECT STRFTIME(at, '%Y') y, YEAR(DATE(at)), MONTH(LEFT(at, 7)), DATE_TRUNC('year', LEFT(at, 10)) FROM t",
	"SELECT DATE_ADD(at, INTERVAL 1 MONTH), DATEDIFF(at, '2024-01-01'), at + INTERVAL '1 hour', CAST(at AS DATE) FROM t",
	"SELECT DATE_TRUNC(UNIT, at), COUNT(*), MIN(at) FROM t GROUP BY 1 ORDER BY 1 DESC",
	"SELECT DATE_TRUNC(UNIT, at) d FROM t WHERE DATE_TRUNC(UNIT, at) > '2024-03-01' ORDER BY d, id",
	"SELECT id FROM t WHERE at OP 'CONST'",
	"SELECT id FROM t WHERE 'CONST' OP at",
	"SELECT id FROM t WHERE NOT (at OP 'CONST' OR at IS NULL)",
	"SELECT COUNT(*) FROM t WHERE at BETWEEN '2024' AND 'CONST'",
	"SELECT id FROM t WHERE at IN ('CONST', 'x', '2024-02-29 12:00:00')",
	"SELECT id FROM t WHERE at NOT IN ('CONST', 'x')",
	"SELECT id FROM t WHERE at NOT IN ('x', NULL) OR at IS NULL",
	"SELECT id, at LIKE '2024-02%', at LIKE '%5', at LIKE 'CONST%' FROM t",
	"SELECT id, at FROM t ORDER BY at DESC, id LIMIT 7",
	"SELECT at, id FROM t ORDER BY LEFT(at, 10), at, id",
	"SELECT id, COALESCE(at, 'none'), IFNULL(at, at), NULLIF(at, 'CONST'), GREATEST(at, 'CONST'), CASE WHEN at > 'CONST' THEN at ELSE 'x' END FROM t",
	"SELECT a.id, b.id FROM t a JOIN t b ON a.at = b.at AND a.id < b.id ORDER BY 1, 2",
	"SELECT a.id, b.at FROM t a LEFT JOIN (SELECT DISTINCT at FROM t WHERE id < 50) b ON a.at = b.at ORDER BY 1",
	"SELECT a.id FROM t a JOIN t b ON DATE(a.at) = LEFT(b.at, 10) AND a.id = b.id ORDER BY 1",
	"SELECT id FROM t WHERE at IN (SELECT at FROM t WHERE id % 7 = 0) ORDER BY id",
	"SELECT id FROM t WHERE at NOT IN (SELECT at FROM t WHERE id % 7 = 0 AND at IS NOT NULL) ORDER BY id",
	"SELECT id FROM t WHERE at = (SELECT MAX(at) FROM t) ORDER BY id",
	"SELECT id, (SELECT COUNT(*) FROM t b WHERE b.at < a.at) FROM t a ORDER BY id",
	"SELECT at FROM t UNION SELECT DATE(at) FROM t ORDER BY 1",
	"SELECT at FROM t UNION ALL SELECT at FROM t ORDER BY 1",
	"SELECT ARG_MAX(id, at), ARG_MIN(at, id), FIRST(at ORDER BY id), LAST(id ORDER BY at, id), ANY_VALUE(at) IS NULL FROM t",
	"SELECT GROUP_CONCAT(at ORDER BY at DESC, id SEPARATOR ';'), GROUP_CONCAT(id ORDER BY at, id) FROM t",
	"SELECT id % 3 k, MAX(at) m FROM t GROUP BY k HAVING m > 'CONST' ORDER BY k",
	"SELECT DATEDIFF(UNIT, at, 'CONST'), TIMESTAMPDIFF(UNIT, '2024-03-01 10:00', at), DATEDIFF(UNIT, DATE(at), at), EPOCH(at), EPOCH_MS(at) FROM t",
	"SELECT at + INTERVAL 1 DAY, at - INTERVAL 90 MINUTE, at + INTERVAL 5 MICROSECOND, DATE(at) - INTERVAL 3 DAY, DATE_TRUNC('hour', at) + INTERVAL 1 SECOND FROM t",
	"SELECT TIME_BUCKET(INTERVAL 15 MINUTE, at), TIME_BUCKET('90 minutes', DATE_TRUNC('hour', at)), TIME_BUCKET('250 ms', at), DATE_TRUNC('decade', at) FROM t",
	"SELECT id FROM t WHERE at::STRING OP 'CONST' OR DATE(at) OP at AND STRFTIME(at, '%Y-%m') OP LEFT('CONST', 7)",
	"SELECT MIN(at::STRING), MAX(at || ''), COUNT(DISTINCT at::STRING), MODE(at) FROM t",
	"SELECT DISTINCT ON (at) id, at FROM t ORDER BY at, id",
	"SELECT at, DATE(at), COUNT(*) FROM t GROUP BY ROLLUP (2, 1) ORDER BY 1, 2, 3",
	"SELECT LARGEST(at, 3) FROM t",
	"SELECT d, COUNT(*) FROM (SELECT DATE(at) d, id FROM t WHERE id > 3) x GROUP BY d HAVING d <> 'x' ORDER BY d",
}

// TestTimesAnswerAsTheirStringsDo asks for the same times twice: as numbers, and as strings,
// because rows that each query leaves out have other spellings, and an odd text that stands among
// the times.
func TestTimesAnswerAsTheirStringsDo(t *testing.T) {
	r := rand.New(rand.NewPCG(9, 9))
	for k, layout := range []string{time.DateTime, "2006-01-02T15:04:05.000Z", "2006-01-02 15:04:05.000000", time.DateOnly, time.RFC3339Nano, time.DateOnly, "2006/01/02 15:04-07"} {
		rows := []string{"id,at"}
		var consts []string
		for i := range 400 {
			at := time.Unix(1_709_164_800+r.Int64N(40)*r.Int64N(40_000), r.Int64N(2)*500_000_000).UTC()
			at = at.In(time.FixedZone("", 3600*r.IntN(2)))
			if r.IntN(60) == 0 && k != 5 {
				at = at.AddDate(-r.IntN(300), 0, 0)
			}
			text := at.Format(layout)
			if i%90 == 7 {
				consts = append(consts, text, text[:r.IntN(len(text))], text+"0")
			}
			if r.IntN(12) == 0 {
				text = ""
			} else if k >= 4 && r.IntN(40) == 0 {
				text = []string{"n/a", "-"}[i%2]
			}
			rows = append(rows, fmt.Sprintf("%d,%s", i, text))
		}
		all := strings.Join(rows, "\n") + "\n"
		numbers, texts := OpenNodes(t, 2, 1, Options{Threads: 2})[0], OpenEngine(t, Options{Threads: 1})
		for e, text := range map[*Engine]string{numbers: all, texts: all + "400,2024-02-30\n401,1.3.2024\n402,\"\"\n"} {
			Core(e).ChunkRows = 90
			if _, err := e.Query(t.Context(), "LOAD '"+WriteFile(t, "t.csv", text)+"' INTO u"); err != nil {
				t.Fatal(err)
			}
			if _, err := e.Query(t.Context(), "CREATE VIEW t AS SELECT * FROM u WHERE id < 400"); err != nil {
				t.Fatal(err)
			}
		}
		plan := Text(t, numbers, "EXPLAIN SELECT id FROM u WHERE at > '2024-03-01'", false)
		if other := Text(t, texts, "EXPLAIN SELECT id FROM u ORDER BY at", false); strings.Contains(plan, "at AS ") || !strings.Contains(other, "at AS ") {
			t.Errorf("the times are not numbers, or the texts are:\n%s\n%s", plan, other)
		}
		for n, query := range timeQueries {
			if !InShare(n+k, 14, 2) {
				continue
			}
			for i, c := range consts {
				if i > 0 && !InShare(i+k, 8, 5) {
					continue
				}
				q := strings.NewReplacer("CONST", c, "OP", []string{"=", "<>", "<", "<=", ">", ">=", "<=>"}[i%7], "UNIT", []string{"'month'", "'week'", "'hour'", "'day'", "'second'"}[i%5]).Replace(query)
				if i > 0 && q == query {
					break
				}
				sort := !strings.Contains(query, "ORDER BY")
				if got, want := withoutWarnings(Text(t, numbers, q, sort)), withoutWarnings(Text(t, texts, q, sort)); got != want {
					t.Errorf("%s gives\n%s\nwant\n%s", q, got, want)
				}
			}
		}
	}
}
