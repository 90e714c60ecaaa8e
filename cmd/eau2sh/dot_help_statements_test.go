package main

import (
	"strings"
	"testing"
)

func TestHelpOnFunctions(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	for pattern, want := range map[string]string{
		"date_trunc": "DATE_TRUNC(unit, ",
		"Round()":    "ROUND(x",
		"cosine_d":   "LIST_COSINE_DISTANCE(a, b)",
		"read_csv":   "docs/csv.md",
		"date_trunk": "did you mean DATE_TRUNC?",
	} {
		if stdout, stderr, _ := p.run("-e", ".help "+pattern); !strings.Contains(stdout+stderr, want) {
			t.Errorf("%s: got %q and %q, want %s", pattern, stdout, stderr, want)
		}
	}
}
