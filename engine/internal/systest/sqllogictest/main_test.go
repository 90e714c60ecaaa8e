package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// records has each kind of statement that the harness knows, and failures of both kinds.
const records = `statement ok
CREATE TABLE t(a INTEGER, b VARCHAR(9), c REAL)

statement ok
CREATE INDEX i ON t(a)

statement ok
INSERT INTO t(c,a) VALUES(1.5,-2)

query ITR nosort
SELECT * FROM t
----
-2
NULL
1.500

statement ok
INSERT INTO t VALUES(3,'three',4)

statement ok
INSERT INTO t SELECT a + 1, b, c FROM t WHERE a = 3

statement error
INSERT INTO t(z) VALUES(1)

query ITR rowsort
SELECT * FROM t WHERE a > 0
----
3
three
4.000
4
three
4.000

skipif mysql
query I nosort
SELECT 7
----
8

onlyif mysql
query I nosort
SELECT 8 DIV 3
----
2

query I nosort
SELECT SUM(a) FROM t
----
6

query I nosort
SELECT a FROM t1 WHERE a = 1
----
6

query I nosort
SELECT a FROM t2 WHERE a = 1
----
6
`

func TestQueriesAndFailuresAreCounted(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "records.test"), []byte(records), 0o600); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	if err := run(t.Context(), &out, dir); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		dir + ": 3 of 6 queries pass\nall: 3 of 6 queries pass\n\n2 × Unexpected error ",
		": SELECT a FROM t1 WHERE a = 1\n",
		"\n1 × Incorrect result\n",
		"Expected 6, got 5\n",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("no %q in\n%s", want, &out)
		}
	}
}
