package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestADayHasStatementsOfEveryKind(t *testing.T) {
	o := tiny(t, "")
	o.rows = 200_000
	for _, skewed := range []bool{false, true} {
		day := strings.Join(o.dayStatements(skewed), "\n")
		for _, want := range []string{"VALUES", "RANGE", "DELETE FROM t WHERE id =", "DELETE FROM t WHERE name", "+ 1 WHERE id BETWEEN"} {
			if !strings.Contains(day, want) {
				t.Errorf("no statement with %s", want)
			}
		}
	}
}

func TestChangesReplaceOnlyTheirSectionOfTheResults(t *testing.T) {
	o := tiny(t, "delete_few")
	o.onlyChanges, o.systems, o.results = true, "eau2", filepath.Join(t.TempDir(), "results.md")
	const others = "# Results\n\n## Scans (scans/hot)\n\nfast\n"
	if err := os.WriteFile(o.results, []byte(others), 0o666); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if err := o.main(t.Context()); err != nil {
			t.Fatal(err)
		}
		text, _ := os.ReadFile(o.results)
		if !strings.HasPrefix(string(text), others) || strings.Count(string(text), "| delete 1 % ") != 1 {
			t.Fatalf("got\n%s", text)
		}
	}
}
