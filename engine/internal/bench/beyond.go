package main

// beyondTables make tables like those of h2o with $n rows. Each id is once in x, and nine in ten
// are in big.
var beyondTables = []string{
	`CREATE TABLE x AS SELECT i * 48271 % $n AS id, 'id' || h % 100 AS id1, 'id' || h // 100 % 100 AS id2, 'id' || h // 7 % 100000 AS id3,
		h // 11 % 100 AS id4, h // 13 % 100 AS id5, h * 31 % 2147483647 % ($n // 100) AS id6, h % 100000000 / 1e6 AS v3
		FROM (SELECT i, i * i % 2147483647 * 48271 % 2147483647 AS h FROM RANGE($n) t(i))`,
	"CREATE TABLE big AS SELECT i * 69621 % $n + $n // 10 AS id, 'id' || i % 100 AS id4, i % 1000003 / 1e4 AS v2 FROM RANGE($n) t(i)",
}

// beyondQueries keep all rows, but return few, because DuckDB would keep its result in memory.
var beyondQueries = []query{
	{Name: "beyond_groups", SQL: "SELECT COUNT(*), SUM(v), MAX(n) FROM (SELECT SUM(v3) AS v, COUNT(*) AS n FROM x GROUP BY id1, id2, id3, id4, id5, id6)"},
	{Name: "beyond_join", SQL: "SELECT big.id4, SUM(v3), SUM(v2) FROM x JOIN big USING (id) GROUP BY big.id4"},
	{Name: "beyond_sort", SQL: "SELECT COUNT(id6), SUM(v3) FROM (SELECT id6, v3 FROM x ORDER BY v3 OFFSET 10)"},
	{Name: "beyond_rank", SQL: "SELECT AVG(r) FROM (SELECT RANK() OVER (PARTITION BY id6 ORDER BY v3) AS r FROM x)"},
}
