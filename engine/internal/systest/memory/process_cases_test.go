package memory

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// rowShape describes a table t (id, k, v), in which each k has about four rows.
type rowShape struct {
	name    string
	rows    int
	value   string // v of row i
	typ     string // of v
	digest  string // a number that depends on all of v
	changed string // v after an UPDATE
}

const textDigest = "crc32(v)"

// rowShapes returns tables that take more memory than the process may have under the smallest
// budget. With a shrink of 2 that holds for two copies of them.
func rowShapes(r *rand.Rand, shrink int) []rowShape {
	const narrowRows, textBytes, listElements = 4_000_000, 260_000_000, 24_000_000
	width, length := oneOf(r, 50_000, 100_000, 200_000), oneOf(r, 3000, 10_000, 25_000)
	return []rowShape{{
		name: "narrow", rows: narrowRows / shrink, typ: "VARCHAR", digest: textDigest, changed: "v || '.'",
		value: "'visit ' || (i * 2654435761 % 4294967296) || ' at gate ' || i",
	}, {
		name: "texts", rows: textBytes / width / shrink, typ: "VARCHAR", digest: textDigest, changed: "v || '.'",
		value: fmt.Sprintf("repeat(md5(i::VARCHAR), %d)", width/32),
	}, {
		name: "lists", rows: listElements / length / shrink, typ: "BIGINT[]", digest: "list_sum(v)",
		changed: "list_append(v, id)", value: fmt.Sprintf("range(i * 101, i * 101 + %d)", length),
	}}
}

func (s rowShape) create() string {
	return fmt.Sprintf("CREATE TABLE t AS SELECT i AS id, i * 7919 %% %d AS k, %s AS v FROM range(%d) g(i)",
		s.rows/4+3, s.value, s.rows)
}

// These are the inputs that are no formats of files.
const (
	tableInput  = "table"
	backupInput = "backup"
)

var fileFormats = []string{"csv", "json", "sor", "parquet", "arrow"}

// processCase is a statement that runs in a process of its own, in an empty folder. Its texts have
// placeholders, which expand replaces.
type processCase struct {
	name  string
	input string // tableInput, backupInput or a format
	sql   string
	check string // reads what sql has written; empty for a query, which is its own answer

	budget  int64
	textual bool // the check reads lists as text
}

func sumsOf(source string) string {
	return "SELECT count(*), sum(k), sum($digest % 1009 * (id % 7)) FROM " + source + " s(id, k, v)"
}

const createEmpty = "CREATE TABLE u (id BIGINT, k BIGINT, v $type); "

// readingCases can read a table or a file.
var readingCases = []processCase{
	{name: "count", sql: "SELECT count(*), max(n) FROM (SELECT k, count(*) AS n FROM $input s(id, k, v) GROUP BY k)"},
	{name: "group", sql: sumsOf("(SELECT k, count(*), max(v) FROM $input s(id, k, v) GROUP BY k)")},
	{name: "distinct", sql: "SELECT count(*), sum($digest) FROM (SELECT DISTINCT v FROM $input s(id, k, v))"},
	{name: "sort", sql: "FROM $input s(id, k, v) ORDER BY k, id"},
	{name: "join", sql: "SELECT count(*), sum(a.k) FROM $input a(id, k, v) JOIN $input b(id, k, v) " +
		"ON a.id = b.k * 4 + b.id % 4 WHERE a.v < b.v"},
	{name: "window", sql: sumsOf("(SELECT id, k, lag(v) OVER (PARTITION BY k % 10 ORDER BY id) FROM $input s(id, k, v))")},
	{name: "insert", sql: createEmpty + "INSERT INTO u SELECT * FROM $input", check: sumsOf("u")},
	{name: "create", sql: "CREATE TABLE u AS SELECT id, k, $changed AS v FROM $input s(id, k, v)", check: sumsOf("u")},
}

var storageCases = []processCase{
	{name: "scan_table", input: tableInput, sql: sumsOf("t")},
	{name: "update", input: tableInput, sql: "UPDATE t SET v = $changed", check: sumsOf("t")},
	{name: "delete", input: tableInput, sql: "DELETE FROM t WHERE $digest % 7 < 4", check: sumsOf("t")},
	{name: "merge", input: tableInput, check: sumsOf("t"),
		sql: "MERGE INTO t USING (SELECT 2 * id AS id, k, v FROM t WHERE id % 4 > 0) s ON t.id = s.id " +
			"WHEN MATCHED THEN UPDATE SET v = s.v WHEN NOT MATCHED THEN INSERT VALUES (s.id, s.k, s.v)"},
	{name: "backup", input: tableInput, sql: "BACKUP INTO 'out'",
		check: "RESTORE TABLE t AS u FROM 'out'; " + sumsOf("u")},
	{name: "restore", input: backupInput, sql: "RESTORE TABLE t FROM $input", check: sumsOf("t")},
}

// processCases returns all kinds of statements and all formats. Each of the readingCases reads
// the table or, if r says so, a file that keeps the types. Two of them always read both.
func processCases(r *rand.Rand) (all []processCase) {
	for _, c := range readingCases {
		inputs := []string{oneOf(r, tableInput, tableInput, "parquet", "arrow")}
		if c.name == "count" || c.name == "create" {
			inputs = []string{tableInput, "parquet"}
		}
		for _, input := range inputs {
			all = append(all, processCase{name: c.name + "_" + input, input: input, sql: c.sql, check: c.check})
		}
	}
	all = append(all, storageCases...)
	for _, f := range fileFormats {
		out, textual := "'out."+f+"'", f == "csv" || f == "sor"
		all = append(all,
			processCase{name: "scan_" + f, input: f, sql: sumsOf("$input"), textual: textual},
			processCase{name: "load_" + f, input: f, sql: "LOAD $input INTO u", check: sumsOf("u"), textual: textual},
			processCase{name: "copy_from_" + f, input: f, sql: createEmpty + "COPY u FROM $input", check: sumsOf("u")},
			processCase{name: "copy_to_" + f, input: tableInput, sql: "COPY t TO " + out, check: sumsOf(out), textual: textual},
		)
	}
	for i, c := range all {
		all[i].budget = oneOf[int64](r, smallestBudget, 48*megabyte, 64*megabyte, 100*megabyte)
		if strings.HasPrefix(c.name, "count") { // its groups are so small that other budgets are ample
			all[i].budget = smallestBudget
		}
	}
	return all
}

// expand returns the case for a shape. input is the name of its table, or its path in quotes.
func (c processCase) expand(s rowShape, input string) processCase {
	if c.textual {
		s.digest = textDigest
	}
	r := strings.NewReplacer("$input", input, "$type", s.typ, "$digest", s.digest, "$changed", s.changed)
	c.sql, c.check = r.Replace(c.sql), r.Replace(c.check)
	return c
}

func oneOf[T any](r *rand.Rand, all ...T) T { return all[r.IntN(len(all))] }
