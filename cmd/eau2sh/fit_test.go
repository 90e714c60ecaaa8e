//go:build unix

package main

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// startWithEngine starts the prompt of the real engine.
func startWithEngine(t *testing.T, width, height int, args ...string) *terminal {
	t.Parallel()
	return startTerminalIn(t, t.TempDir(), []string{asShell + "=" + realEngine}, width, height, args...)
}

// enter clears the screen, runs a line, and returns the screen at the next prompt.
func (term *terminal) enter(line string) string {
	term.t.Helper()
	term.send("\x0c")
	term.awaitThat("a clear screen", func(shown string) bool { return shown == "eau2> ▮\n" })
	term.send("\x1b[200~" + line + "\x1b[201~\r")
	term.awaitEnd("\neau2> ▮")
	return term.shown()
}

// expect enters a line, and checks that the screen then has some texts.
func (term *terminal) expect(line string, texts ...string) {
	term.t.Helper()
	shown := term.enter(line)
	for _, text := range texts {
		if !strings.Contains(shown, text) {
			term.t.Errorf("%s: no %q in\n%s", line, text, shown)
		}
	}
}

// wideTable returns a statement that creates a table with columns c1 to cN.
func wideTable(name string, columns, rows int) string {
	var items []string
	for i := 1; i <= columns; i++ {
		items = append(items, fmt.Sprintf("range + %d AS c%[1]d", i))
	}
	return fmt.Sprintf("CREATE TABLE %s AS SELECT %s FROM range(%d);", name, strings.Join(items, ", "), rows)
}

func TestResultsFitTheScreen(t *testing.T) {
	term := startWithEngine(t, 56, 16)
	term.enter(wideTable("w", 30, 10_000))
	term.expect("FROM w;", `┌───────┬───────┬───────┬───┬───────┬───────┬───────┐
│    c1 │    c2 │    c3 │ … │   c28 │   c29 │   c30 │
│   INT │   INT │   INT │   │   INT │   INT │   INT │
├───────┼───────┼───────┼───┼───────┼───────┼───────┤
│     1 │     2 │     3 │ … │    28 │    29 │    30 │
│     2 │     3 │     4 │ … │    29 │    30 │    31 │
│     3 │     4 │     5 │ … │    30 │    31 │    32 │
│     … │     … │     … │ … │     … │     … │     … │
│  9998 │  9999 │ 10000 │ … │ 10025 │ 10026 │ 10027 │
│  9999 │ 10000 │ 10001 │ … │ 10026 │ 10027 │ 10028 │
│ 10000 │ 10001 │ 10002 │ … │ 10027 │ 10028 │ 10029 │
└───────┴───────┴───────┴───┴───────┴───────┴───────┘
10,000 rows (6 shown), 30 columns (6 shown)
.last runs it again and shows all
not shown: c4, c5, c6, c7, c8, c9, c10, c11, c12, c13, …
`)
	term.expect("FROM range(7);", "eau2> FROM range(7);\n", "\n7 rows\n")
	term.expect("FROM range(1000000000000000);", "│     5 │\n│     … │\n└───────┘\nmore than ", " rows (6 shown), 1 column")
	term.expect(`SELECT c1, c2 FROM w\G`, "c2: 3\n10,000 rows (2 shown), 2 columns")
	term.expect("SELECT REPEAT('x', 100) AS s FROM range(2);", "x… │", "2 rows, 1 column, long values cut; .last shows all")
	term.expect("SELECT REPEAT('word ', 30) || 'end';", "\n│ end ", "\n1 row\n")
	term.expect("SELECT DATE '2024-01-05', 1::DECIMAL(4, 1), [1];", "│ DATE ", " DECIMAL(4, 1) │ INT[] │")
	term.expect("SELECT E'\\x1b[2J' AS t;", `\x1b[2J`)
	term.resize(100, 50)
	term.expect("FROM w;", "10,000 rows (40 shown), 30 columns (11 shown)")
	term.resize(100, 38)
	term.expect("DESCRIBE w;", "│ c15 ", "\n30 rows\n")
	term.expect("SHOW CREATE TABLE w;", "CREATE TABLE w (c1 INT,", "c30 INT)", "\n1 row\n")
}

func TestLastRepeatsNoChange(t *testing.T) {
	term := startWithEngine(t, 60, 16)
	term.enter("CREATE TABLE t (n INT);")
	term.expect("INSERT INTO t FROM range(30) RETURNING n;", "30 rows (6 shown), 1 column; .last shows all")
	term.expect(".last", "│  20 │\n", "│  29 │\n└─────┘\n30 rows\n")
	term.enter("INSERT INTO t VALUES (1);")
	term.expect(".last", "1 row") // as it always has: there is nothing to show
	term.expect("SELECT COUNT(*) FROM t;", " 32 │")
	term.enter("INSERT INTO t VALUES (1);")
	term.expect(".last run", "1 row")
	term.expect(`\g`, "1 row")
	term.expect("SELECT COUNT(*) FROM t;", " 35 │")

	uuids := regexp.MustCompile(`[0-9a-f-]{36}`)
	first := uuids.FindAllString(term.enter("SELECT UUID() FROM t;"), -1)
	term.expect(".last", first[len(first)-1], "35 rows\n")
}

func TestAChangeWithoutAPromptIsNotCut(t *testing.T) {
	term := startInTerminal(t, t.TempDir(), []string{asShell + "=" + realEngine}, 60, 12,
		"-e", "CREATE TABLE t (n INT); INSERT INTO t FROM range(30) RETURNING n")
	term.await("│  29 │\n└─────┘\n30 rows\n")
}

func TestTablesForPeople(t *testing.T) {
	term := startWithEngine(t, 80, 24)
	term.enter("CREATE TABLE days AS SELECT DATE '2024-01-05' AS day, range AS n FROM range(12345);")
	term.enter("CREATE VIEW v AS SELECT day FROM days;")
	term.enter(wideTable("w", 30, 1))
	term.expect(".tables", "│ days  │ 12,345 │ ", " kB │ day DATE, n INT ", "│ v     │   view │         │ day DATE ", "and 6 more: .schema w")
	term.expect(".tables w", "c30 INT")
	term.expect(".schema days", "│ day    │ DATE │")
	term.enter("SET dialect = duckdb;")
	term.expect(".schema days", "│ n      │ BIGINT │")
	term.expect("DESCRIBE SELECT n::INT AS m FROM days;", "│ VARCHAR │", "│ INTEGER │")
	term.expect("SELECT max(n) / 2 AS x FROM days;", "│ DOUBLE │")
}

func TestBarsFitTheScreen(t *testing.T) {
	term := startWithEngine(t, 60, 16)
	term.enter(".mode chart")
	term.expect("SELECT HISTOGRAM(range) FROM range(10);", "█ 1\n(without 3 values after the first 7)\n", "bars left out; .last shows all")
	term.expect(".last", "\n9 █")
	term.expect("SELECT range, range FROM range(500);", "\n500 rows\n") // a line has all rows
}

// In the dialect of PostgreSQL, a statement that is cancelled makes its transaction fail.
func TestEndingAHugeResultKeepsTheTransaction(t *testing.T) {
	term := startWithEngine(t, 60, 16, "--dialect", "postgres")
	term.send("BEGIN; CREATE TABLE t (n INT); SELECT * FROM range(1000000000000000); COMMIT;\r")
	term.await("more than")
	term.awaitEnd("\neau2> ▮")
	term.expect("SELECT * FROM t;", "\n0 rows\n")
}

func TestPeopleReadDeclaredTypes(t *testing.T) {
	term := startWithEngine(t, 110, 30)
	term.enter(`CREATE TABLE t AS SELECT TIMESTAMP '2024-01-05 10:00:00' AS pickup_timestamp,
		UNHEX('00ff')::BLOB AS b, range * range AS n FROM range(3);`)
	term.expect("FROM t;", "│ TIMESTAMP ", "│ BLOB ")
	term.expect(".tables", "pickup_timestamp TIMESTAMP, b BLOB, n INT")
	for _, statement := range []string{"DESCRIBE t;", "/* a */ desc FROM t;", "SHOW COLUMNS FROM t;", "SUMMARIZE t;"} {
		term.expect(statement, "│ pickup_timestamp │ TIMESTAMP │", "│ b                │ BLOB      │")
	}
	term.expect("SUMMARIZE FROM t;", " avg │", " 1.666667 │", `│ \x00ff `, "not shown: ")
	term.expect(`SELECT 'a' AS "column", 'b' AS type, 'c' AS kind;`, "│ kind ")
	term.enter(".mode csv")
	term.expect("DESCRIBE FROM t;", "column,type,kind\npickup_timestamp,STRING,TIMESTAMP\n")
	term.expect("SUMMARIZE t;", "pickup_timestamp,STRING,", "1.6666666666666667")
}

func TestSummarizeReadsAPipeOnce(t *testing.T) {
	term := startWithEngine(t, 110, 30)
	pipe := filepath.Join(t.TempDir(), "rows.sor")
	term.enter(fmt.Sprintf("!mkfifo %s; echo '<7>' >%[1]s &", pipe))
	term.expect("SUMMARIZE '"+pipe+"';", " 7.0 │")
}

func TestANarrowScreenShowsWhoWaitsForWhom(t *testing.T) {
	term := startWithEngine(t, 80, 24)
	term.enter("SHOW ALL QUERIES;")
	header := regexp.MustCompile(`│ id +│ blocked_by +│ waiting +│.* statement +│`)
	if shown := term.shown(); !header.MatchString(shown) {
		t.Errorf("the screen is\n%s", shown)
	}
}
