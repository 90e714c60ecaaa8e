package main

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/internal/tools/proctest"
)

var randomQueries = flag.Int("queries", 400, "number of random queries of each test")

// grammar makes random statements. A name in braces stands for one of its choices.
type grammar map[string]string

var symbol = regexp.MustCompile(`\{\w+\}`)

func (g grammar) make(r *rand.Rand, text string) string {
	return symbol.ReplaceAllStringFunc(text, func(name string) string {
		choices := strings.Split(g[name[1:len(name)-1]], "|")
		return g.make(r, strings.TrimSpace(choices[r.IntN(len(choices))]))
	})
}

// common has what SQLite and DuckDB both know. Calls that tell peers apart have an order that ends
// with id.
var common = grammar{
	"query": `SELECT id, {call}, {call} FROM t {where} | SELECT id, {call} FROM t {where} |
		SELECT * FROM (SELECT id, k, {rank} AS r FROM t) WHERE r <= {n} AND (k < {n} OR {n} > 1) |
		SELECT k, s, SUM(SUM(i)) OVER (PARTITION BY k), RANK() OVER (ORDER BY COUNT(*) {way}) FROM t GROUP BY k, s`,
	"where": "| | WHERE i > 0 | WHERE id < {n}",
	"call": `{rank} | {byPeers} OVER ({partition} {order}) | {byRows} OVER ({partition} {total}) | {agg} {filter} OVER ({partition}) |
		{filtered} OVER ({partition} {order} {peers}) | {filtered} OVER ({partition} {total} {rows}) |
		{value} OVER ({partition} {total} {rows}) | {agg} OVER ({partition} ORDER BY {number} {way} RANGE {bounds} {exclude})`,
	"rank":      "RANK() OVER ({partition} {order}) | ROW_NUMBER() OVER ({partition} {total})",
	"byPeers":   "DENSE_RANK() | PERCENT_RANK() | CUME_DIST()",
	"byRows":    "NTILE(1 + {n}) | LAG({any}) | LEAD({any}, {n}) | LAG(i, {n}, id) | LEAD(s, 2, 'none')",
	"value":     "FIRST_VALUE({any}) | LAST_VALUE({any}) | NTH_VALUE({any}, 1 + {n})",
	"agg":       "COUNT(*) | COUNT({any}) | SUM({number}) | AVG({number}) | MIN({any}) | MAX({any})",
	"filtered":  "{agg} | {agg} | SUM({number}) {filter}", // SQLite 3.40 keeps rows that have left the frame of a MAX with FILTER
	"filter":    "| | | FILTER (WHERE k > 1)",
	"partition": "| PARTITION BY k | PARTITION BY {any} | PARTITION BY s, {number}", // DuckDB 1.5 takes s, s for the same as s, k
	"order":     "ORDER BY {any} {way} | ORDER BY {any} {way}, {any} {way}",
	"total":     "{order}, id | ORDER BY id DESC",
	"way":       "NULLS FIRST | NULLS LAST | DESC NULLS FIRST | DESC NULLS LAST",
	"rows":      "| ROWS {bounds} {exclude} | ROWS {bounds} {exclude}",
	"peers":     "| GROUPS {bounds} {exclude} | RANGE BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING {exclude}",
	"bounds": `{before} | BETWEEN {before} AND {after} | BETWEEN {before} AND {after} |
		BETWEEN 9 PRECEDING AND {n} PRECEDING | BETWEEN {n} FOLLOWING AND 9 FOLLOWING`,
	"before":  "UNBOUNDED PRECEDING | {n} PRECEDING | CURRENT ROW",
	"after":   "UNBOUNDED FOLLOWING | {n} FOLLOWING | CURRENT ROW",
	"exclude": "| | | EXCLUDE CURRENT ROW | EXCLUDE GROUP | EXCLUDE TIES",
	"any":     "{number} | {number} | s | UPPER(s) | d",
	"number":  "k | i | f | i * k",
	"n":       "0 | 1 | 2 | 3 | 7",
}

// richer adds what only DuckDB knows.
func richer() grammar {
	g := maps.Clone(common)
	g["agg"] += "| MEDIAN({number}) | COUNT(DISTINCT {any}) | SUM(DISTINCT i) | VAR_POP({number}) | COVAR_SAMP(i, f) | BOOL_OR(i > 5) | ARG_MAX(s, id)"
	g["value"] += "| LAST_VALUE({any} IGNORE NULLS) | NTH_VALUE(i, 2 IGNORE NULLS) | STRING_AGG(s, '-')"
	g["byRows"] += "| LAG({any}, 2 IGNORE NULLS) | LEAD(i, 1, 0 IGNORE NULLS) | LEAD(s, id % 3 - 1)"
	g["call"] += "| {agg} OVER ({partition} ORDER BY d {way} RANGE BETWEEN INTERVAL {n} DAY PRECEDING AND INTERVAL 1 MONTH FOLLOWING)"
	g["filtered"] = "{agg} {filter}"
	g["known"] = "(FROM t WHERE i IS NOT NULL AND d IS NOT NULL)" // DuckDB 1.5 finds matches of ASOF for NULL
	g["sign"], g["left"], g["all"], g["key"] = "< | <= | > | >=", "| LEFT", "| ALL", "k | s | d | i"
	g["query"] += `| SELECT id FROM t QUALIFY {rank} <= {n} |
		SELECT a.id, b.id, b.s, b.d FROM {known} a ASOF {left} JOIN t b ON a.k = b.k AND a.i * 5 {sign} b.id |
		SELECT a.id, b.n FROM {known} a ASOF {left} JOIN (SELECT d, COUNT(*) n FROM t WHERE i > {n} GROUP BY d) b ON a.d {sign} b.d |
		SELECT a.id, x.* FROM t a {left} JOIN LATERAL (SELECT id, d FROM t WHERE k = a.k AND ({n} > 1 OR i {sign} a.i) {total} LIMIT {n} OFFSET {n}) x ON TRUE |
		SELECT a.id, x.* FROM t a, LATERAL (SELECT {agg}, a.k + 1 FROM t WHERE i {sign} a.i) x |
		SELECT id, (SELECT MAX(r) FROM (SELECT {rank} r FROM t WHERE s = a.s)) FROM t a |
		SELECT k, s, d, GROUPING(k, d), {agg}, {agg}, RANK() OVER (PARTITION BY GROUPING(s) ORDER BY COUNT(i)) FROM t {where} GROUP BY {sets} |
		WITH w AS (SELECT k, s, d, {agg} v FROM t GROUP BY ALL) SELECT a.v, b.d FROM w a {left} JOIN w b ON a.s = b.s AND b.k = {n} WHERE a.k {sign} {n} |
		SELECT b.{key}, SUM(a.f), AVG(a.i), COUNT(*), SUM(b.i), MAX(a.d), COUNT(a.s) FILTER (WHERE b.i > 0) FROM t a {left} JOIN (FROM t WHERE id < {n}) b USING (k) GROUP BY 1 |
		WITH RECURSIVE r(x, y, n) AS (SELECT id, s, 0 FROM t WHERE id < {n} UNION {all} SELECT id, s, n + 1 FROM r {left} JOIN t ON i = x % 9 WHERE n < 3) FROM r`
	g["sets"] = "ROLLUP (k, s, d) | CUBE (k, s, d) | GROUPING SETS ((k, s), (d), (), (s)) | s, ROLLUP (d, k)"
	return g
}

// randomTable returns the statements that make table t.
func randomTable(r *rand.Rand) []string {
	var rows []string
	for id := range 120 {
		row := []string{fmt.Sprint(r.IntN(4)), fmt.Sprint(r.IntN(30) - 10), fmt.Sprint(float64(r.IntN(40)-20) / 4),
			fmt.Sprintf("'%c'", "abAc"[r.IntN(4)]), time.Date(2024, 1, 20+r.IntN(50), 0, 0, 0, 0, time.UTC).Format("'2006-01-02'")}
		if i := r.IntN(8); i < len(row) {
			row[i] = "NULL"
		}
		rows = append(rows, fmt.Sprintf("(%d, %s)", id, strings.Join(row, ", ")))
	}
	return []string{"CREATE TABLE t (id BIGINT, k BIGINT, i BIGINT, f DOUBLE, s TEXT, d DATE)", "INSERT INTO t VALUES " + strings.Join(rows, ", ")}
}

// lineOf returns a row as a text that is the same for all systems.
func lineOf[T any](row []T) (line string) {
	for _, v := range row {
		text := fmt.Sprint(v)
		if x, err := strconv.ParseFloat(text, 64); err == nil {
			text = fmt.Sprintf("%.5f", x+1.2345e-7) // far from where the rounding changes
		}
		line += instantText(text) + "|"
	}
	return line
}

func linesOf(t *testing.T, s system, query string) (lines []string) {
	t.Helper()
	err := s.Rows(t.Context(), query, func(row []any) error {
		lines = append(lines, lineOf(row))
		return nil
	})
	if err != nil {
		t.Errorf("%s\n%v", query, err)
	}
	return lines
}

// compareRandom asks eau2 random queries. peer gets the statements for the table and the queries,
// and returns the rows of each.
func compareRandom(t *testing.T, g grammar, peer func(table, queries []string) [][]string) {
	const batch = 200
	for seed := range uint64(*randomQueries / batch) {
		r, queries := rand.New(rand.NewPCG(seed, 1)), make([]string, batch)
		for i := range queries {
			queries[i] = g.make(r, "{query}")
		}
		e, err := openEau2(t.Context(), setup{Side: eau2Memory})
		table := randomTable(r)
		if err != nil || errors.Join(e.Run(t.Context(), table[0]), e.Run(t.Context(), table[1])) != nil {
			t.Fatal("no table", err)
		}
		answers := peer(table, queries)
		for i, q := range queries {
			got, want := slices.Sorted(slices.Values(linesOf(t, e, q))), slices.Sorted(slices.Values(answers[i]))
			for len(got) > 0 && len(want) > 0 && got[0] == want[0] {
				got, want = got[1:], want[1:]
			}
			if len(got)+len(want) > 0 {
				t.Errorf("seed %d: %s\ngot %v, want %v", seed, q, got[:min(1, len(got))], want[:min(1, len(want))])
			}
		}
		e.Close()
	}
}

func TestWindowsAnswerAsInDuckDB(t *testing.T) {
	compareRandom(t, richer(), func(table, queries []string) (answers [][]string) {
		d, err := openDuck(t.Context(), setup{Side: duckMemory})
		if err == nil {
			defer d.Close()
			err = d.Run(t.Context(), strings.Join(table, ";"))
		}
		if err != nil {
			t.Fatal(err)
		}
		for _, q := range queries {
			answers = append(answers, linesOf(t, d, q))
		}
		return answers
	})
}

func TestWindowsAnswerAsInSQLite(t *testing.T) {
	if _, err := exec.LookPath("sqlite3"); err != nil {
		t.Skip(err)
	}
	compareRandom(t, common, func(table, queries []string) (answers [][]string) {
		cmd := proctest.Command(t, "sqlite3", "-bail", "-nullvalue", "<nil>")
		cmd.Stdin = strings.NewReader(strings.Join(table, ";\n") + ";\n" + strings.Join(queries, "; SELECT 'next';\n") + ";\n")
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, out[max(0, len(out)-500):])
		}
		for answer := range strings.SplitSeq(string(out), "next\n") {
			var lines []string
			for _, line := range strings.Fields(answer) {
				lines = append(lines, lineOf(strings.Split(line, "|")))
			}
			answers = append(answers, lines)
		}
		return answers
	})
}
