package main

import (
	"path/filepath"
	"strings"
	"testing"
)

// outputOf runs a script in the dialect duckdb, and returns its output as CSV.
func (p *program) outputOf(t *testing.T, script string, args ...string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "script.sql")
	write(t, path, script)
	stdout, stderr, code := p.run(append(args, "--dialect", "duckdb", "--mode", "csv", "--no-header", "-f", path)...)
	if code != exitOK {
		t.Fatalf("%s\nexit code %d: %s", script, code, stderr)
	}
	return stdout
}

func TestADumpReplays(t *testing.T) {
	t.Parallel()
	const objects = `CREATE SCHEMA s; CREATE TYPE s.mood AS ENUM ('b', 'a'); CREATE SEQUENCE q START 5;
		CREATE MACRO z(x) AS x + 1; CREATE MACRO y(x) AS z(x) * 2;
		CREATE TABLE p (id INT GENERATED ALWAYS AS IDENTITY PRIMARY KEY, m s.mood, n INT DEFAULT nextval('q'));
		CREATE TABLE c (p INT REFERENCES p, b BLOB); CREATE INDEX i ON c (p);
		INSERT INTO p (m) VALUES ('a'); INSERT INTO c VALUES (1, unhex('5C783431'));
		CREATE VIEW w AS SELECT y(id) AS a FROM p; CREATE TEMP TABLE scratch (a INT);
		CREATE MACRO gone() AS 1; CREATE VIEW broken AS SELECT gone(); DROP MACRO gone;
		SET dialect = 'postgres'; CREATE VIEW v AS SELECT a / 3 AS a FROM w; SET dialect = 'duckdb';
	`
	p := newProgram(t)
	node := p.serve()
	dump := p.outputOf(t, objects+"\n.dump")
	if got := p.outputOf(t, objects+"\n.dump", "--connect", node.addr); got != dump {
		t.Errorf("a client got\n%s\nwant\n%s", got, dump)
	}
	got := p.outputOf(t, dump+".dump\nFROM v; SELECT hex(b) FROM c; INSERT INTO p (m) VALUES ('b') RETURNING *;")
	if want := dump + "1\n5C783431\n2,b,6\n"; got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	for part, want := range map[string]bool{"FOREIGN KEY": true, "INDEX i": true, "scratch": false, "broken": false} {
		if strings.Contains(dump, part) != want {
			t.Errorf("%s in the dump is not %v", part, want)
		}
	}
	some := p.outputOf(t, ".dump v*", "--connect", node.addr)
	if got := p.outputOf(t, some+"CREATE TABLE c AS FROM v; FROM c;"); got != "1\n" {
		t.Errorf("got %q after\n%s", got, some)
	}
}

func TestInsertsRestoreValues(t *testing.T) {
	t.Parallel()
	p, file := newProgram(t), filepath.Join(t.TempDir(), "in.csv")
	write(t, file, "d;a\n12/31/2023;1.250,50 €\n03/04/2024;1.250 €\n")
	for _, dialect := range dialects {
		set := "SET dialect = " + dialect + "; CREATE TABLE t (d DATE, a AMOUNT, b BLOB, s TEXT);\n"
		query := `SELECT d, a, X'00FF'::BLOB AS b, E'\r\n\x001\xff' AS s FROM '` + file + "' WHERE a = 1250;"
		inserts := p.outputOf(t, set+".mode insert t\n"+query)
		got := p.outputOf(t, set+inserts+"SELECT d, a = 1250, hex(b), hex(s) FROM t;")
		if want := "2024-03-04,true,00FF,0D0A0031FF\n"; got != want {
			t.Errorf("%s: got %q after %s", dialect, got, inserts)
		}
	}
}

func TestImportAppends(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "in.csv")
	write(t, file, "n\n1\n")
	script := "CREATE SCHEMA s; CREATE TABLE s.t (n INT);\n"
	for _, table := range []string{"t", "T", "s.t"} {
		script += ".import " + file + " " + table + "\n"
	}
	if got := newProgram(t).outputOf(t, script+"SELECT sum(n) FROM t; FROM s.t;"); got != "2\n1\n" {
		t.Errorf("got %q", got)
	}
}

func TestADumpKeepsPathsRoundingAndDomains(t *testing.T) {
	t.Parallel()
	const objects = `CREATE SCHEMA s; USE s; CREATE TABLE t (a INT); CREATE MACRO f() AS TABLE SELECT a FROM t;
		CREATE DOMAIN d AS INT; CREATE FUNCTION g(x d) RETURNS INT RETURN x; CREATE VIEW public.v AS FROM f();
		RESET search_path; CREATE DOMAIN pos AS INT CHECK (value > 0);
		CREATE DOMAIN small AS pos CHECK (value < 100); CREATE TYPE pt AS (x pos);
		SET dialect = 'postgres'; CREATE TABLE r (wide REAL); SET dialect = 'duckdb'; ALTER TABLE r ADD short FLOAT;
	`
	const queries = `INSERT INTO r VALUES (16777217, 16777217); SELECT wide::BIGINT, short::BIGINT FROM r;
		USE s; SELECT g(1), count(*) FROM public.v;`
	p := newProgram(t)
	for _, setting := range []string{"USE s;", "SET dialect = 'standard';"} {
		dump := p.outputOf(t, objects+setting+"\n.dump")
		if strings.Count(dump, "CHECK") != 2 || !strings.Contains(dump, "< 100") {
			t.Errorf("each domain must have only its own CHECK:\n%s", dump)
		}
		if got := p.outputOf(t, dump+queries); got != "16777217,16777216\n1,0\n" {
			t.Errorf("got %q after\n%s", got, dump)
		}
	}
}

func TestADumpKeepsTheRowsOfAMaterializedView(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	dump := p.outputOf(t, `CREATE TABLE e (ts TIMESTAMP, n INT);
		INSERT INTO e VALUES ('2024-01-01 01:10:00', 1), ('2024-01-01 02:10:00', 2);
		CREATE MATERIALIZED VIEW m AS SELECT date_trunc('hour', ts) AS h, SUM(n) AS n FROM e GROUP BY 1;
		CREATE UNIQUE INDEX i ON m (h); DELETE FROM e WHERE n = 1;`+"\n.dump")
	got := p.outputOf(t, dump+`INSERT INTO e VALUES ('2024-01-01 02:20:00', 5);
		REFRESH MATERIALIZED VIEW m WHERE h >= (SELECT MAX(h) FROM m); SELECT n FROM m ORDER BY h;`)
	if got != "1\n7\n" {
		t.Errorf("got %q after\n%s", got, dump)
	}
}

func TestADumpKeepsUnclearDatesAmongOthers(t *testing.T) {
	t.Parallel()
	p, file, pad := newProgram(t), filepath.Join(t.TempDir(), "f.csv"), ","+strings.Repeat("x", 3000)+"\n"
	write(t, file, "d,pad\n"+strings.Repeat("2024-01-02"+pad, 500)+strings.Repeat("03/04/2024"+pad, 500)+"25/04/2024"+pad)
	dump := p.outputOf(t, "LOAD '"+file+"' INTO t WITH (dates = 'dmy');\n.dump")
	if got := p.outputOf(t, dump+"SELECT month(d), count(*) FROM t GROUP BY 1 ORDER BY 1;"); got != "1,500\n4,501\n" {
		t.Errorf("got %q", got)
	}
}

func TestADumpKeepsTheSpellingOfDates(t *testing.T) {
	t.Parallel()
	p, file := newProgram(t), filepath.Join(t.TempDir(), "f.csv")
	write(t, file, "id,seen\n1,6/1/1930 22:00\n2,6/30/1931 20:00\n")
	dump := p.outputOf(t, "LOAD '"+file+"' INTO t;\n"+
		"CREATE VIEW v AS SELECT year(strptime(seen, '%m/%d/%Y %H:%M')), month(seen) FROM t;\n.dump")
	if got := p.outputOf(t, dump+"FROM v;"); got != "1930,6\n1931,6\n" {
		t.Errorf("got %q after\n%s", got, dump)
	}
}

func TestADumpKeepsSignsScalesAndInstants(t *testing.T) {
	t.Parallel()
	p, file := newProgram(t), filepath.Join(t.TempDir(), "f.csv")
	write(t, file, "i,n,z\n-1h30m,1.50,2024-01-01 18:00:00\n-1h30m ago,,\n-2h,100,\n")
	load := "CREATE TABLE t (i INTERVAL, n DECFLOAT, z TIMESTAMPTZ); COPY t FROM '" + file + "' (HEADER);\n"
	const query = "SET dialect = 'duckdb'; SELECT epoch(i), n::TEXT, epoch(z)::BIGINT FROM t;"
	for _, dialect := range dialects {
		dump := p.outputOf(t, load+"SET dialect = "+dialect+";\n.dump")
		got := p.outputOf(t, "SET TimeZone = 'Asia/Tokyo';\n"+dump+query)
		if want := "-5400.0,1.50,1704132000\n5400.0,,\n-7200.0,100,\n"; got != want {
			t.Errorf("%s: got %q after\n%s", dialect, got, dump)
		}
	}
}

func TestADumpLeavesTheZoneToItsSession(t *testing.T) {
	t.Parallel()
	const (
		tokyo   = "SET TimeZone = 'Asia/Tokyo';\n"
		checked = `CREATE TABLE t (d DATE, z TIMESTAMPTZ, CHECK (z::DATE = d));
			INSERT INTO t VALUES ('2024-01-01', '2024-01-01 03:00:00');`
		nested = `CREATE TABLE t (s STRUCT(z TIMESTAMPTZ[], n DECIMAL(30, 3), b BLOB));
			INSERT INTO t VALUES ({z: ['2024-01-01 03:00:00', 'infinity'], n: 1.5, b: unhex('005CFF')}), (NULL);`
	)
	p := newProgram(t)
	for _, dialect := range []string{"duckdb", "postgres"} {
		for objects, replay := range map[string]string{checked: tokyo, nested: "SET TimeZone = 'America/Denver';\n"} {
			dump := p.outputOf(t, tokyo+objects+"SET dialect = "+dialect+";\n.dump")
			const query = "SET dialect = 'duckdb';" + tokyo + "FROM t;"
			if got, want := p.outputOf(t, replay+dump+query), p.outputOf(t, tokyo+objects+query); got != want {
				t.Errorf("got %q, want %q after\n%s", got, want, dump)
			}
		}
	}
}

func TestADumpWarnsOfATableThatBecomesStrict(t *testing.T) {
	t.Parallel()
	const objects = "CREATE TYPE e AS ENUM ('a'); CREATE TABLE declared (x e); CREATE TABLE copied AS FROM declared"
	_, stderr, _ := newProgram(t).run("--dialect", "duckdb", "-e", objects, "-e", ".dump")
	if !strings.Contains(stderr, "makes copied a strict table") || strings.Contains(stderr, "makes declared") {
		t.Errorf("got %q", stderr)
	}
}

func TestADumpReplaysRowsThatWouldFailTheirConstraintsNow(t *testing.T) {
	t.Parallel()
	const objects = `CREATE MACRO small(x) AS x < 10; CREATE MACRO folded(x) AS x; CREATE MACRO gone(x) AS x > 0;
		CREATE DOMAIN d AS INT CHECK (gone(value)); CREATE TABLE p (id INT PRIMARY KEY); INSERT INTO p VALUES (1), (2);
		SET TimeZone = 'Asia/Tokyo';
		CREATE TABLE t (n INT REFERENCES p CHECK (small(n)), z TIMESTAMPTZ CHECK (hour(z) = 9));
		CREATE UNIQUE INDEX i ON t (folded(n)); INSERT INTO t VALUES (1, '2024-06-03 09:00'), (2, NULL);
		CREATE TABLE u (n INT CHECK (gone(n)), made TIMESTAMPTZ CHECK (made = now())); INSERT INTO u VALUES (1, now());
		CREATE OR REPLACE MACRO small(x) AS x < 0; CREATE OR REPLACE MACRO folded(x) AS 0; DROP MACRO gone;`
	p := newProgram(t)
	dump := p.outputOf(t, objects+"\n.dump")
	if got := p.outputOf(t, dump+".dump\nSELECT count(*) FROM t, u;"); got != dump+"2\n" {
		t.Errorf("got\n%s\nafter\n%s", got, dump)
	}
	_, stderr, _ := p.run("--dialect", "duckdb", "-e", dump+"INSERT INTO t VALUES (1, NULL)")
	if !strings.Contains(stderr, "t_n_check CHECK (small(n)) of t does not hold") {
		t.Errorf("a new row got %q", stderr)
	}
}

func TestADumpKeepsTheSpellingOfAllTimes(t *testing.T) {
	t.Parallel()
	p, file := newProgram(t), filepath.Join(t.TempDir(), "f.csv")
	pad := strings.Repeat("x", bulkBytes) // the first row must not be alone in its INSERT
	write(t, file, "a,b,c,z,t,pad\n15-Jan-2024,15.01.2024,1/2/24,2024-01-02T10:00:00+02:00,9:05,"+pad+"\n"+
		"16-Feb-2024,16.01.2024,1/22/24,\"Jan 5, 2024 10:00\",10:00 PM,\n")
	const view = "CREATE VIEW v AS SELECT CONCAT_WS('|', a, b, c, z, t, MONTH(c), EPOCH(z)) FROM t;"
	for _, load := range []string{
		"LOAD '" + file + "' INTO t;",
		"CREATE TABLE t (a DATE, b DATE, c DATE, z TIMESTAMPTZ, t TIME, pad TEXT) WITH (strict = true);" +
			"COPY t FROM '" + file + "' (HEADER);",
	} {
		objects := "SET dialect = standard;" + load + view + "SET dialect = duckdb;\n"
		dump := p.outputOf(t, objects+".dump")
		got := p.outputOf(t, "SET TimeZone = 'Asia/Tokyo';"+dump+"FROM v;")
		if want := p.outputOf(t, objects+"FROM v;"); got != want || !strings.Contains(got, "15-Jan") {
			t.Errorf("%s: got %q, want %q", load, got, want)
		}
	}
}
