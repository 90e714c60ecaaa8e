package main

import (
	"strings"
	"testing"
)

func TestHistograms(t *testing.T) {
	t.Parallel()
	script := `CREATE TABLE t AS SELECT range AS n, range % 3 AS few, range / 100 AS x, 'k' || LEAST(range, 30) AS "a name",
	NULLIF(range % 2 = 0, range < 5) AS even, DATE '2024-01-15' + range * 3 AS day, CAST(NULL AS INT) AS nothing FROM range(100);
`
	for _, args := range []string{"t n", "t few", "t x", `t "a name"`, "t even", "t day", "t nothing", "sales.sor c2"} {
		script += ".print == " + args + "\n.histogram " + args + "\n"
	}
	script += `.mode chart
.print == a map
SELECT HISTOGRAM(few) FROM t;
.print == a map for each group
SELECT n < 10, HISTOGRAM(few) FROM t GROUP BY 1 ORDER BY 1;
.print == an empty map
SELECT HISTOGRAM(nothing) FROM t;
.mode csv
.histogram t few
FROM histogram(t, n);
.histogram t nam`
	stdout, stderr, _ := newProgram(t).run("--keep-going", "-e", script)
	golden(t, "histograms.txt", stdout)
	if !strings.Contains(stderr, "other values are in 21 of 100 rows\n") ||
		!strings.HasSuffix(stderr, ".histogram TABLE COLUMN draws it\nerror: unknown column nam\ndid you mean `a name`?\n") {
		t.Errorf("stderr: %s", stderr)
	}
}
