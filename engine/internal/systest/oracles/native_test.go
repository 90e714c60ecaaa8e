package oracles

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/column"
	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/types/times"
)

// eventRows is enough for value leaves, and for the dictionaries of days.
const eventRows = 3000

const eventTypes = "id INT, n INT, at TIMESTAMP, later TIMESTAMP, zoned TIMESTAMP, day DATE, spelled TIMESTAMP, clock TIME, fine TIME, took INTERVAL"

// eventsCSV returns events with the columns of eventTypes. If asStrings is set, a further row with
// a negative id keeps each column from being numbers.
func eventsCSV(first int, asStrings bool) string {
	r := NewRand(uint64(first))
	lines := []string{"id,n,at,later,zoned,day,spelled,clock,fine,took"}
	for id := first; id < first+eventRows; id++ {
		at := time.UnixMicro(1_706_000_000_000_000 + r.Int64N(90*86400e3)*1000).UTC()
		micros := r.Int64N(5 * 86400e6)
		cells := []string{
			at.Format("2006-01-02 15:04:05.999999"),
			at.Add(time.Duration(micros) * time.Microsecond).Format("2006-01-02 15:04:05.999999"),
			at.In(time.FixedZone("", 3600*(1+r.IntN(2)))).Format(time.RFC3339),
			at.Format(time.DateOnly),
			at.Format("01/02/2006 03:04:05 PM"),
			at.Format(time.TimeOnly),
			at.Format("15:04:05.999"),
			times.Duration(micros - 86400e6).String(),
		}
		cells[r.IntN(len(cells))] = ""
		if id%500 == 7 {
			cells[2] = "n/a"
		}
		lines = append(lines, fmt.Sprintf("%d,%d,%s", id, r.IntN(40)-10, strings.Join(cells, ",")))
	}
	if asStrings {
		lines = append(lines, "-1,0,2024-02-30,2024-02-30,2024-02-30,2024-02-30,02/30/2024,9:30,9:30,90 minutes")
	}
	return strings.Join(lines, "\n") + "\n"
}

// nativeQueries need no string of a time before their results.
var nativeQueries = []string{
	"SELECT MAX(day + n), MIN(n + day), MAX(day - n), SUM(day - DATE '2024-01-01') FROM t",
	"SELECT MAX(at + INTERVAL (n) MONTH), MIN(at - INTERVAL (n / 3) SECOND), MAX(TIMESTAMPADD(WEEK, n, day)) FROM t",
	"SELECT MAX(at + n * INTERVAL '15 minutes'), MIN(day - INTERVAL 1 MONTH * n), MAX(at + TO_HOURS(n)) FROM t",
	"SELECT day + INTERVAL 1 MONTH AS d, COUNT(*) FROM t GROUP BY d",
	"SELECT LAST_DAY(at) AS d, WEEK(at) AS w, YEARWEEK(zoned, 1) AS y, COUNT(*) FROM t GROUP BY ALL",
	"SELECT TIME_BUCKET('2 weeks', at) AS a, TIME_BUCKET('2 months', at, DATE '2020-02-01') AS b, COUNT(*) FROM t GROUP BY ALL",
	"SELECT (at AT TIME ZONE 'America/New_York')::DATE AS d, MAX(CONVERT_TZ(at, 'Europe/Berlin', 'Asia/Tokyo')) FROM t GROUP BY d",
	"SELECT MAKE_DATE(2024, n, 31) AS d, MIN(MAKE_TIMESTAMP(id * 1000003)), MAX(TO_TIMESTAMP(id / 7)), MAX(FROM_DAYS(id * n)) FROM t GROUP BY d",
	"SELECT SUM(DATE_PART('day', AGE(later, at))), SUM(DATEDIFF('month', at, later)), SUM(TIMESTAMPDIFF(HOUR, zoned, later)) FROM t",
	"SELECT n, MAX(CASE WHEN id % 3 = 0 THEN at WHEN id % 3 = 1 THEN later END), MIN(IF(id % 2 = 0, day, at)) FROM t GROUP BY n",
	"SELECT COALESCE(day, at, DATE '2025-06-30') AS d FROM t ORDER BY d DESC, id LIMIT 500",
	"SELECT id, COALESCE(zoned, day), NULLIF(day, at::DATE), IFNULL(day, 'none') FROM t",
	"SELECT MAX(LEAST(at, later, TIMESTAMP '2024-03-01')), MIN(GREATEST(day, at)) FROM t",
	"SELECT x, id FROM (SELECT at AS x, id FROM t UNION ALL SELECT day, id FROM t UNION ALL SELECT DATE '2024-03-01', 0) ORDER BY x, id",
	"SELECT COUNT(*) FROM (SELECT at FROM t UNION SELECT later FROM t)",
	"SELECT SUM(c) FROM (SELECT COUNT(*) OVER (PARTITION BY n ORDER BY at RANGE INTERVAL 1 MONTH PRECEDING) AS c FROM t)",
	"SELECT n, AVG(at), MEDIAN(day) FROM t GROUP BY n",
	"SELECT DATE_TRUNC('week', spelled) AS w, COUNT(*) FROM (FROM t) WHERE spelled >= '2024-02-01' AND spelled < later GROUP BY w",
	"SELECT id FROM t ORDER BY spelled, id LIMIT 50",
	"SELECT HOUR(clock) AS h, MINUTE(fine) AS m, COUNT(*), MIN(fine), MAX(clock) FROM t WHERE clock BETWEEN '9:00' AND TIME '17:00' AND fine > clock GROUP BY ALL",
	"SELECT n, SUM(took), MIN(took), MAX(at + took), MAX(COALESCE(took, later - at)) FROM t WHERE took < INTERVAL 3 DAY GROUP BY n",
	"SELECT took, fine FROM t ORDER BY took DESC, id LIMIT 20",
}

// loadEvents gives e the view t of the events, in several segments if they are appended.
func loadEvents(t *testing.T, e *Engine, asStrings bool) {
	t.Helper()
	file := WriteFile(t, "events.csv", eventsCSV(0, asStrings))
	RowsOf(t, e, fmt.Sprintf("CREATE TABLE u AS FROM read_csv('%s', types = '%s')", file, eventTypes))
	RowsOf(t, e, "CREATE VIEW t AS FROM u WHERE id >= 0")
}

// stringsIn returns what makes or reads strings of times below the last projections of a plan.
func stringsIn(n plan.Node) (found []string) {
	for p, ok := n.(*plan.Project); ok; p, ok = n.(*plan.Project) {
		n = p.Input
	}
	plan.Transform(n, func(n plan.Node) plan.Node {
		if slices.ContainsFunc(n.Fields(), func(f column.Field) bool { return f.Type == column.String }) ||
			slices.ContainsFunc(plan.Exprs(n), plan.FormatsTimes) {
			found = append(found, n.String())
		}
		return n
	})
	return found
}

func withoutWarnings(text string) string {
	rows, _, _ := strings.Cut(text, "warning:")
	return rows
}

func TestTimesAreNumbersUpToTheResult(t *testing.T) {
	t.Parallel()
	numbers, texts := OpenEngine(t, Options{Threads: 2, Dir: t.TempDir()}), OpenEngine(t, Options{Threads: 1})
	loadEvents(t, numbers, false)
	loadEvents(t, texts, true)
	more := WriteFile(t, "more.csv", eventsCSV(eventRows, false))
	changes := []string{
		"SELECT 1",
		fmt.Sprintf("INSERT INTO u FROM read_csv('%s', types = '%s')", more, eventTypes),
		"UPDATE u SET clock = '12:00:00', took = took + took * 0, spelled = '03/01/2024 01:00:00 AM' WHERE id % 9 = 1; DELETE FROM u WHERE id % 5 = 1",
		"VACUUM",
	}
	for i, change := range changes {
		for _, statement := range strings.Split(change, "; ") {
			RowsOf(t, numbers, statement)
			RowsOf(t, texts, statement)
		}
		for k, q := range nativeQueries {
			if i > 0 && !InShare(i+k, 6, 3) {
				continue
			}
			Core(numbers).Optimize = func(n plan.Node) plan.Node {
				n = optimize.Optimize(n)
				if found := stringsIn(n); found != nil {
					t.Errorf("after %s, %s has strings in %q", change, q, found)
				}
				return n
			}
			sort := !strings.Contains(q, "id LIMIT") && !strings.HasSuffix(q, "x, id")
			got := Text(t, numbers, q, sort)
			Core(numbers).Optimize = nil
			if want := Text(t, texts, q, sort); withoutWarnings(got) != withoutWarnings(want) || strings.HasPrefix(got, "error") {
				t.Errorf("after %s, %s gives\n%s\nwant\n%s", change, q, Head(got), Head(want))
			}
		}
	}
}

func TestSpelledTimestampsAreNumbersWithTheOptionDates(t *testing.T) {
	t.Parallel()
	e := OpenEngine(t, Options{})
	RowsOf(t, e, "LOAD '"+WriteFile(t, "events.csv", eventsCSV(0, false))+"' INTO t WITH (dates = 'mdy')")
	const q = "SELECT COUNT(*) FROM t WHERE spelled::DATE <> day"
	if got := Text(t, e, "EXPLAIN "+q, false); !strings.Contains(got, "value of spelled") {
		t.Errorf("the plan reads no leaf:\n%s", got)
	}
	if got := Cell(RowsOf(t, e, q)[0][0]); got != "0" {
		t.Errorf("%s days differ", got)
	}
}

// One string that a value leaf cannot hold makes queries read the strings, in a table and in a file
// that is streamed.
func TestAStringThatNoLeafHoldsIsNotLost(t *testing.T) {
	t.Parallel()
	var rows strings.Builder
	rows.WriteString("spelled,clock\n")
	const n = 40_000
	for i := range int64(n) {
		at := time.Unix(1_706_000_000+61*i, 0).UTC()
		rows.WriteString(at.Format("01/02/2006 03:04:05 PM,15:04:05\n"))
	}
	file := WriteFile(t, "late.csv", rows.String()+"12/31/2030,9:30 PM\n")
	e := OpenEngine(t, Options{Threads: 2})
	Core(e).ChunkRows = 5000
	RowsOf(t, e, "LOAD '"+file+"' INTO t")
	for _, from := range []string{"t", "'" + file + "'"} {
		q := "SELECT COUNT(*), COUNT_IF(clock = TIME '21:30:00' AND clock::STRING LIKE '%PM'), MAX(YEAR(spelled)) FROM " + from + " WHERE spelled > '2000-01-01'"
		if got := fmt.Sprint(Cells(RowsOf(t, e, q)[0])); got != fmt.Sprint([]int{n + 1, 1, 2030}) {
			t.Errorf("%s gives %s", q, got)
		}
	}
}
