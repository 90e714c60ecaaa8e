package main

import (
	"strings"
	"testing"
)

func TestResultsGoOnlyToFilesOfTheirFormat(t *testing.T) {
	for name, want := range map[string]string{
		"a": "tsv", "a.txt": "tsv", "a.tab": "tsv", "a.CSV": "csv", "a.ndjson": "jsonl", "a.md": "markdown", "a.html": "html", "a.sql": "insert",
		"a.sor": "sor",
	} {
		if got, err := modeOfFile(name, false); got != want || err != nil {
			t.Errorf("%s: mode %q, %v, not %s", name, got, err, want)
		}
	}
	for name, want := range map[string]string{
		"a.pq": "COPY … TO 'a.pq' writes", "a.FEATHER": "COPY … TO 'a.FEATHER' writes", "a.arrows": "COPY", "it's.csv.gz": "COPY … TO 'it''s.csv.gz' writes",
		"a.zst": "COPY … TO 'a.zst' (FORMAT csv) writes", "a.xlsx": "COPY … TO 'a.xlsx' writes", "a.ods": "writes no .ods", "a.csv.zip": "writes no .zip", "a.csv.bz2": "writes no .bz2",
	} {
		if got, err := modeOfFile(name, false); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: mode %q, %v, not an error with %q", name, got, err, want)
		}
	}
	if _, err := modeOfFile("a.xls", true); err != nil {
		t.Errorf("with a mode of the user: %v", err)
	}
}
