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

// Each case makes a table t. A replay must show the same texts, and mean the same by them.
func TestADumpKeepsSpellingsThatOnlyTheirColumnExplains(t *testing.T) {
	t.Parallel()
	const (
		unclear = "d\n01/02/2024\n03/04/2024\n"
		amounts = "p;q;w\n1.250;$1,250.50;1,250\n2.500,5 €;(3);1,000,000\nn/a;5%;3\n"
		nested  = `CREATE TABLE t AS SELECT [d] l, [[d]] ll, {a: d, n: 1.5::DECIMAL(30, 2), b: X'005C'::BLOB} s,
			MAP([d], [d]) m, MAP(['k'], [d]) v FROM FILE;`
		ofNested = "month(l[1]), month(ll[1][1]), month(s.a), s.n, hex(s.b), month(map_keys(m)[1]), month(v['k'])"
		dmy      = "CREATE TABLE t AS FROM read_csv(FILE, dates = 'dmy');"
	)
	p := newProgram(t)
	for name, c := range map[string]struct{ file, objects, meaning string }{
		"nested, day first":   {"d\n13/02/2024\n01/02/2024\n", nested, ofNested},
		"nested, month first": {"d\n02/13/2024 10:00\n1/2/2024 9:00\n", nested, ofNested},
		"nested, with names":  {"d\nJun 12 1998\nJun 13 1998\nsoon\n", nested, ofNested},
		"nested, unclear":     {unclear, nested, ofNested},
		"nested, with zones":  {"d\n2024-01-02T10:00:00+02:00\n\"Jan 5, 2024 10:00\"\n", nested, "epoch(l[1])"},
		"nested, declared": {"d\nJun 12 1998\n",
			"CREATE TABLE t (l DATE[] NOT NULL) WITH (strict = true); INSERT INTO t SELECT [d] FROM FILE;", "month(l[1])"},
		"given order":       {unclear, dmy, "month(d)"},
		"given short years": {"d\n1.2.10\n13/02/2024\n", dmy, "year(d)"},
		"another order":     {unclear + "13/02/2024\n02/13/2024\n", dmy, "month(d)"},
		"timestamps": {"d\n01/02/2024 10:00\n",
			"CREATE TABLE t AS FROM read_csv(FILE, dates = 'mdy');", "month(d)"},
		"deleted evidence": {unclear + "13/02/2024\n", "LOAD FILE INTO t; DELETE FROM t WHERE day(d) = 13;", "month(d)"},
		"strict, with a key": {unclear,
			dmy + "ALTER TABLE t SET (strict = true); ALTER TABLE t ADD PRIMARY KEY (d);", "month(d)"},
		"materialized": {unclear + "13/02/2024\n", `LOAD FILE INTO u;
			CREATE MATERIALIZED VIEW t AS SELECT d, [d] l FROM u WHERE day(d) < 13; DELETE FROM u;`,
			"month(d), month(l[1])"},
		"amounts": {amounts, "LOAD FILE INTO t;", "p + 0, q + 0, w + 0"},
		"amounts with the other separator": {"p;q\n1.250;1,5\n2.500;2,25\n",
			"LOAD FILE INTO t; INSERT INTO t VALUES ('1.5', '1.5');", "p + 0, q + 0"},
		"whole amounts": {"p;q\n1.250;1,5\n2.500;2,25\n", "LOAD FILE INTO t;", "sum(p) OVER ()"},
		"declared amounts": {"", "CREATE TABLE t (a AMOUNT); INSERT INTO t VALUES ('1.250'), ('(3)'), ('1,250');",
			"a + 0"},
		"intervals":   {"i\n-1h30m\n-1h30m ago\n", "CREATE TABLE t (i INTERVAL); COPY t FROM FILE (HEADER);", "epoch(i)"},
		"differences": {"a,b\n2024-01-02 12:00,2024-01-01 00:00\n", "CREATE TABLE t AS SELECT a - b i FROM FILE;", "i + 1"},
		"nested amounts": {amounts, "CREATE TABLE t AS SELECT [p] p, {q: q, w: w} s FROM FILE;",
			"p[1] + 0, s.q + 0, s.w + 0"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := filepath.Join(t.TempDir(), "f.csv")
			write(t, file, c.file)
			objects := "SET dialect = standard;" + strings.ReplaceAll(c.objects, "FILE", quoteString(file))
			query := "SET dialect = standard; SELECT *, " + c.meaning + " FROM t;"
			want := p.outputOf(t, objects+query)
			for _, dialect := range dialects {
				set := "SET dialect = " + dialect + ";\n"
				dump := p.outputOf(t, objects+set+".dump")
				if got := p.outputOf(t, dump+query); got != want {
					t.Errorf("got\n%s\nwant\n%s\nafter\n%s", got, want, dump)
				}
			}
		})
	}
}

func TestADumpDeclaresNoOrderThatTheRowsShow(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "f.csv")
	write(t, file, "d\n01/02/2024\n13/02/2024\n")
	if dump := newProgram(t).outputOf(t, "LOAD '"+file+"' INTO t;\n.dump"); strings.Contains(dump, "SPELLING") {
		t.Errorf("got\n%s", dump)
	}
}

func TestADumpWarnsOfDatesThatMayBecomeValid(t *testing.T) {
	t.Parallel()
	p, file := newProgram(t), filepath.Join(t.TempDir(), "f.csv")
	write(t, file, "odd,unclear\n2024-01-01,01/02/2024\n2024-01-02,03/04/2024\n13/02/2024,03/04/2024\n")
	_, stderr, _ := p.run("-e", "LOAD '"+file+"' INTO t", "-e", ".dump")
	if !strings.Contains(stderr, "day and month in t.odd") || strings.Contains(stderr, "in t.unclear") {
		t.Errorf("got %q", stderr)
	}
}

func TestTheClausesOfADumpCheckTheirInput(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	for _, column := range []string{
		"DATE SPELLING", "DATE SPELLING dmy", "DATE SPELLING 'soon'", "DATE SPELLING 'comma'", "INT SPELLING 'dmy'",
		"AMOUNT SPELLING 'dmy'", "AMOUNT SPELLING 'point comma'", "DATE SPELLING 'dmy, dmy'",
		"MAP(DATE, DATE) SPELLING 'dmy'",
	} {
		_, stderr, code := p.run("-e", "CREATE TABLE t (c "+column+")")
		if code == exitOK || !strings.Contains(stderr, "SPELLING must") {
			t.Errorf("%s: got %q", column, stderr)
		}
	}
	const script = `SET dialect = standard; CREATE TABLE t (l DATE[]);
		INSERT /* from a dump */ INTO t VALUES ('["2024-01-02'); SELECT count(l) FROM t;`
	if got := p.outputOf(t, script); got != "0\n" {
		t.Errorf("a list that is no JSON was stored: %q", got)
	}
}
