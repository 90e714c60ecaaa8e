package main

import (
	"slices"
	"testing"

	"github.com/eau2db/eau2/engine"
)

// engineShell returns a shell on an engine in memory that has run some statements.
func engineShell(t *testing.T, statements ...string) *shell {
	e, err := engine.Open(t.Context(), engine.Options{})
	if err != nil {
		t.Fatal(err)
	}
	sh := completionShell(t)
	sh.session = newSession(e)
	t.Cleanup(func() { sh.session.Close() })
	for _, text := range statements {
		if err := sh.readRows(t.Context(), text, result.Err); err != nil {
			t.Fatal(err)
		}
	}
	return sh
}

func TestCompletionFromTheStatement(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "birds.csv", "wingspan,nests\n3,1\n")
	write(t, "trees.csv", "girth;wintergreen\n3;1\n")
	sh := engineShell(t, "CREATE TABLE trips (fare INT, zone INT)", "SET dialect = postgres", "BEGIN")
	for line, want := range map[string]string{
		"SELECT SUM(fare) AS money FROM trips ORDER BY mon|":                     "money",
		"SELECT SUM(fare) money FROM trips GROUP BY zone HAVING mon|":            "money",
		"SELECT money: fare FROM trips QUALIFY mon|":                             "money",
		`SELECT fare AS "in all" FROM trips ORDER BY "in|"`:                      "in all",
		"SELECT fare AS monthn, monthn| FROM trips":                              "monthn monthname(",
		"SELECT 1 AS xyz; SELECT xy|; SELECT 2 AS xyzzy":                         "",
		"SELECT CAST(fare AS xyz), fare + xyzzy, 'a AS xyy' ORDER BY xy|":        "",
		"SELECT jou| FROM trips AS journey":                                      "journey",
		"WITH cheap AS (FROM trips), chosen AS MATERIALIZED (SELECT 1) FROM ch|": "cheap chosen",
		"WITH RECURSIVE r (hops, total) AS (SELECT 1, 2) SELECT r.| FROM r":      "hops total",
		"WITH c AS (SELECT t.zone, 1 AS one FROM trips t) SELECT x.| FROM c x":   "one zone",
		"WITH c AS (SELECT * FROM 'birds.csv' b) SELECT c.| FROM c, trips":       "nests wingspan",
		"SELECT s.| FROM (SELECT *, 1 AS one FROM trips) s":                      "fare one zone",
		"SELECT v.| FROM (VALUES (1, 2)) AS v (p, q)":                            "p q",
		"SELECT wing| FROM 'birds.csv'":                                          "wingspan",
		`FROM "birds.csv" WHERE wing|`:                                           "wingspan",
		"FROM 'b*.csv' WHERE wing|":                                              "wingspan",
		"FROM trips, 'birds.csv' JOIN 'trees.csv' ON wint|":                      "wintergreen",
		"SELECT t.| FROM 'birds.csv' b, read_csv('trees.csv', delim = ';') t":    "girth wintergreen",
		"SELECT wing| FROM read_csv('birds.csv', store_rejects = true)":          "",
		"SELECT wing| FROM read_csv('birds.csv', no_option = 1)":                 "",
		"SELECT * RENAME (fare AS money) FROM trips ORDER BY mon|":               "money",
		"MERGE INTO trips USING 'birds.csv' f ON f.wi|":                          "wingspan",
		"MERGE INTO trips USING (SELECT 1 AS one) f ON f.|":                      "one",
		"DELETE FROM trips USING 'birds.csv' f WHERE f.wi|":                      "wingspan",
		"MERGE INTO trips USING 'bi|":                                            "birds.csv",
		"PIVOT 'birds.csv' ON wing|":                                             "wingspan",
		"FROM (UNPIVOT 'birds.csv' ON nests, wing|)":                             "wingspan",
		"SELECT SUM(fare) OVER | FROM trips WINDOW near AS (), far AS ()":        "far near",
		"SELECT SUM(fare) OVER (nea|) FROM trips WINDOW near AS ()":              "near",
		"SELECT wing| FROM 'birds.csv":                                           "",
	} {
		wantCandidates(t, sh, line, want)
	}
	if err := sh.readRows(t.Context(), "SELECT 1", result.Err); err != nil {
		t.Errorf("the transaction has not survived: %v", err)
	}
}

func TestCompletionReadsNoPipeAndNoNewServer(t *testing.T) {
	sh := completionShell(t)
	for _, path := range []string{"-", "/dev/null", "/dev/nul?", "http://127.0.0.1/a.csv"} {
		sh.candidates("FROM '"+path+"' JOIN read_csv(['"+path+"']) ON a", "")
	}
	if log := sh.session.(*fakeSession).log; log != nil {
		t.Errorf("TAB has run %q", log)
	}
}

func FuzzUnfinishedStatements(f *testing.F) {
	f.Add("WITH c (a) AS (SELECT *, b: 1 FROM read_csv('", "') x, (FROM t) JOIN y.) ORDER BY ASC, 1;")
	f.Add("FROM LATERAL (", "SELECT DISTINCT ,, FROM ,")
	f.Fuzz(func(t *testing.T, before, after string) {
		sh := completionShell(t)
		for end := range len(after) + 1 {
			for _, key := range sortKeys(tokensOf(before + after[:end])) {
				key.columns([]engine.Column{{Name: "a"}})
			}
			if s := sh.scopeAt(before, after[:end], nil); slices.Contains(s.aliases, "") {
				t.Errorf("an alias is empty: %q", s.aliases)
			}
		}
	})
}
