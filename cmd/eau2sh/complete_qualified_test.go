package main

import (
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
)

func TestCompletionOfMembersAndSchemas(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "log.jsonl", `{"client": {"ip": "a", "port": 1}}`+"\n")
	e, err := engine.Open(t.Context(), engine.Options{})
	if err != nil {
		t.Fatal(err)
	}
	sh := completionShell(t)
	sh.session = newSession(e)
	defer sh.session.Close()
	for _, text := range []string{
		"CREATE SCHEMA shop",
		"CREATE TABLE shop.orders (id INT, items STRUCT(sku TEXT, units INT)[])",
		"CREATE TABLE shop.offers (price INT)",
		`CREATE TABLE people (born DATE, home STRUCT(city TEXT, "geo point" STRUCT(lat FLOAT, lon FLOAT)))`,
	} {
		if _, err := e.Exec(t.Context(), text); err != nil {
			t.Fatal(err)
		}
	}
	for line, want := range map[string]string{
		"SELECT home.| FROM people":                  "`geo point` city",
		"SELECT HOME.c|":                             "city",
		"SELECT home.b| FROM people":                 "",
		"SELECT p.home.c| FROM people p":             "city",
		`FROM people WHERE home."geo point".|`:       "lat lon",
		`SELECT home."g| FROM people`:                "geo point",
		"SELECT home.| FROM people home":             "born home",
		"SELECT o.items[1].| FROM shop.orders o":     "sku units",
		"SELECT client.| FROM 'log.jsonl'":           "ip port",
		"SELECT EXTRACT(YEAR FROM p.b|) FROM people": "born",
		"FROM shop.|":                                "offers orders",
		`FROM people JOIN "shop".or|`:                "orders",
		"UPDATE shop.|":                              "offers orders",
		"SUMMARIZE ord|":                             "shop.orders",
		"SELECT shop.orders.|":                       "id items",
	} {
		wantCandidates(t, sh, line, want)
	}
}

// wantCandidates checks what Tab offers at the | of line.
func wantCandidates(t *testing.T, sh *shell, line, want string) {
	t.Helper()
	before, after, _ := strings.Cut(line, "|")
	_, found := sh.candidates(before, after)
	var got []string
	for _, c := range found {
		got = append(got, c.text)
	}
	if strings.Join(got, " ") != want {
		t.Errorf("%s: got %q, want %s", line, got, want)
	}
}
