package main

import (
	"strings"
	"testing"
)

func TestResultsGoOnlyToFilesOfTheirFormat(t *testing.T) {
	for name, want := range map[string]string{
		"a": "tsv", "a.txt": "tsv", "a.tab": "tsv", "a.CSV": "csv", "a.ndjson": "jsonl", "a.md": "markdown", "a.html": "html", "a.sql": "insert",
	} {
		if got, err := modeOfFile(name); got != want || err != nil {
			t.Errorf("%s: mode %q, %v, not %s", name, got, err, want)
		}
	}
	for name, want := range map[string]string{
		"a.pq": "COPY … TO 'a.pq' writes", "a.FEATHER": "COPY … TO 'a.FEATHER' writes", "a.arrows": "COPY", "it's.csv.gz": "COPY … TO 'it''s.csv.gz' writes",
		"a.zst": "COPY … TO 'a.zst' (FORMAT csv) writes",
	} {
		if got, err := modeOfFile(name); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: mode %q, %v, not an error with %q", name, got, err, want)
		}
	}
}
