package enginetest

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
)

// Expect runs a statement for each line of a script. After " => " a line has the rows, with blanks
// between values and "; " between rows, or "error: " or "warning: " and a part of that.
func Expect(t testing.TB, q engine.Querier, script string) {
	t.Helper()
	for line := range strings.Lines(strings.TrimSpace(script)) {
		text, want, checks := strings.Cut(strings.TrimSpace(line), " => ")
		got, warnings, err := inOneLine(t, q, text)
		got, warnings, want = AsOnUnix(got), AsOnUnix(warnings), AsOnUnix(want)
		ok := err == nil && (!checks || got == want)
		if part, fails := strings.CutPrefix(want, "error: "); fails {
			ok = err != nil && strings.Contains(AsOnUnix(err.Error()), part)
		} else if part, warns := strings.CutPrefix(want, "warning: "); warns {
			ok = err == nil && strings.Contains(warnings, part)
		}
		if !ok {
			t.Errorf("%s\n got %s (error %v, warnings %q)\nwant %s", text, got, err, warnings, want)
		}
	}
}

func inOneLine(t testing.TB, q engine.Querier, text string) (result, warnings string, err error) {
	rows, err := q.Query(t.Context(), text)
	if err != nil {
		return "", "", err
	}
	defer rows.Close()
	var lines []string
	for row := range rows.All() {
		values := make([]string, len(row))
		for i, v := range row {
			values[i] = strings.Clone(v.String())
		}
		lines = append(lines, strings.Join(values, " "))
	}
	return strings.Join(lines, "; "), strings.Join(rows.Warnings(), "\n"), rows.Err()
}

// CheckJoinsOnNodes combines the tables of a cluster with one that only its first node has
// attached, and whose column id has 1, 2 and 3.
func CheckJoinsOnNodes(t *testing.T, nodes []*engine.Engine, table string) {
	t.Helper()
	CreateOn(t, "CREATE TABLE own AS SELECT i % 10 AS id FROM generate_series(1, 1000) g(i)", 100, nodes[0])
	for range 2 {
		Expect(t, nodes[0], strings.ReplaceAll(`
			SELECT id, COUNT(*) FROM own JOIN @ USING (id) WHERE id > 1 GROUP BY id ORDER BY id => 2 100; 3 100
			SELECT COUNT(*), COUNT(a.id) FROM own FULL JOIN @ a ON a.id = own.id => 1000 300
			SELECT COUNT(*) FROM own WHERE id NOT IN (SELECT id FROM @) => 700
			SELECT SUM((SELECT COUNT(*) FROM @ a WHERE a.id < own.id)) FROM own => 2100
			SELECT SUM((SELECT COUNT(*) FROM own WHERE a.id > own.id)) FROM @ a => 600
			WITH g AS (SELECT id, COUNT(*) n FROM own JOIN @ USING (id) GROUP BY id) SELECT SUM(g.n) FROM g, g h => 900
			WITH RECURSIVE r(n) AS (SELECT 0 UNION SELECT id FROM r JOIN @ ON id = n + 1) SELECT SUM(n) FROM r => 6
			SELECT COUNT(*) FROM ((SELECT id FROM @ LIMIT 2) UNION ALL FROM own) => 1002
			CREATE OR REPLACE VIEW joined AS SELECT id FROM own JOIN @ USING (id)
			CREATE OR REPLACE TABLE copied AS FROM joined
			INSERT INTO copied SELECT id FROM @`, "@", table))
		Expect(t, nodes[1], "SELECT COUNT(*) FROM copied => 303\nFROM joined => error: unknown table")
		ForcePlans(nodes)
	}
}

// Constants are literals to compare a column with.
type Constants struct {
	Column   string
	Literals []string
}

// CheckPushdown compares the rows that random conditions select in an attached table with those in
// a copy of it. The table needs a unique column id.
func CheckPushdown(t *testing.T, e *engine.Engine, table string, queries int, columns []Constants) {
	t.Helper()
	Expect(t, e, "CREATE OR REPLACE TABLE copied AS FROM "+table)
	r, pushed := NewRand(1), 0
	for i := range queries {
		query := "SELECT id FROM %s WHERE %s ORDER BY id"
		if i%3 == 0 {
			query = "SELECT COUNT(*) FROM (SELECT id FROM %s WHERE %s LIMIT 5)"
		}
		cond := randomCondition(r, columns, r.IntN(3))
		want, _, err := inOneLine(t, e, fmt.Sprintf(query, "copied", cond))
		query = fmt.Sprintf(query, table, cond)
		got, _, errGot := inOneLine(t, e, query)
		explained, _, _ := inOneLine(t, e, "EXPLAIN "+query)
		if got != want || err != nil || errGot != nil {
			t.Fatalf("%s\n%s\n got %s, %v\nwant %s, %v", query, explained, got, errGot, want, err)
		}
		if strings.Contains(explained, "pushed down: WHERE") {
			pushed++
		}
	}
	if pushed < queries/6 {
		t.Errorf("only %d of %d conditions were pushed down", pushed, queries)
	}
}

func randomCondition(r *rand.Rand, columns []Constants, depth int) string {
	pick := func(of ...string) string { return of[r.IntN(len(of))] }
	if depth > 0 {
		return pick("", "", "NOT ") + "(" + randomCondition(r, columns, depth-1) + pick(" AND ", " OR ") + randomCondition(r, columns, r.IntN(depth)) + ")"
	}
	c := columns[r.IntN(len(columns))]
	a, b, not := pick(c.Literals...), pick(c.Literals...), pick(" ", " NOT ")
	switch form := r.IntN(10); {
	case form == 0:
		return c.Column + " IS" + not + "NULL"
	case form <= 2:
		return c.Column + not + "IN (" + a + ", " + b + pick("", "", ", NULL") + ")"
	case form == 3:
		return c.Column + not + "BETWEEN " + a + " AND " + b
	case form == 4 && a[0] == '\'':
		return c.Column + not + "LIKE " + a + " || '%'"
	}
	return c.Column + pick(" = ", " <> ", " < ", " <= ", " > ", " >= ", " IS DISTINCT FROM ") + a
}
