package cluster

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// routeTable returns the rows of the table in doc.go, without its header.
func routeTable(t *testing.T) (rows [][]string) {
	doc, err := os.ReadFile("doc.go")
	if err != nil {
		t.Fatal(err)
	}
	_, table, _ := strings.Cut(string(doc), "//\toperation ")
	table, _, _ = strings.Cut(table, "\n//\n")
	for _, line := range strings.Split(table, "\n")[1:] {
		rows = append(rows, strings.Fields(line)[1:])
	}
	return rows
}

func TestEverySituationTakesTheDocumentedRoute(t *testing.T) {
	rows := routeTable(t)
	for op, opName := range []string{"add", "drop", "rename", "replace", "change", "several"} {
		for table, tableName := range []string{"private", "shared", "logged"} {
			at := slices.IndexFunc(rows, func(row []string) bool {
				return row[0] == opName && slices.Contains([]string{tableName, "other", "any"}, row[1])
			})
			if at < 0 {
				t.Fatalf("doc.go has no row for %s of a %s table", opName, tableName)
			}
			for mode := localLog; mode <= noLog; mode++ {
				for q := range stalledMajority + 1 {
					for _, s := range []situation{{}, {needsCheck: true}, {needsLog: true}} {
						s.op, s.table, s.mode, s.quorum = operation(op), standing(table), mode, q
						checkRoute(t, s, rows[at][2:])
					}
				}
			}
		}
	}
}

func checkRoute(t *testing.T, s situation, cells []string) {
	cell := cells[s.mode-localLog]
	if s.quorum != hasMajority && cell != "rewrite" { // a rewrite asks all nodes itself
		cell = cells[2+s.quorum]
	}
	want, starred := strings.CutSuffix(cell, "*")
	if starred && s.needsCheck || want == "provisional" && s.needsLog {
		want = "refused"
	}
	if got := []string{"log", "entries", "provisional", "rewrite", "refused"}[s.route()]; got != want {
		t.Errorf("%+v: got %s, want %s", s, got, want)
	}
}
