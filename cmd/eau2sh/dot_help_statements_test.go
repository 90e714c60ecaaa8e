package main

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
)

func TestHelpOnFunctions(t *testing.T) {
	t.Parallel()
	p := newProgram(t)
	for pattern, want := range map[string]string{
		"date_trunc":   "DATE_TRUNC(unit, ",
		"Round()":      "ROUND(x",
		"cosine_d":     "LIST_COSINE_DISTANCE(a, b)",
		"read_csv":     "docs/csv.md",
		"date_trunk":   "did you mean DATE_TRUNC?",
		"power":        "POW(x, y)  -- x to the power of y; also POWER",
		"string_agg":   "GROUP_CONCAT(",
		"jsonb_length": "JSON_ARRAY_LENGTH(",
		"ceilinh":      "did you mean CEILING?",
	} {
		if stdout, stderr, _ := p.run("-e", ".help "+pattern); !strings.Contains(stdout+stderr, want) {
			t.Errorf("%s: got %q and %q, want %s", pattern, stdout, stderr, want)
		}
	}
}

func TestEveryNameOfAFunctionHasHelp(t *testing.T) {
	functions, err := new(engine.Engine).Functions(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range functions {
		for _, name := range append(strings.Fields(f.Aliases), f.Name) {
			if help := helpOfFunctions(functions, name, false); !strings.Contains(help, f.Usage) {
				t.Errorf("%s: got %q, want %s", name, help, f.Usage)
			}
			if rest, ok := strings.CutPrefix(name, "JSON_"); ok && helpOfFunctions(functions, "JSONB_"+rest, false) == "" {
				t.Errorf("JSONB_%s has no help", rest)
			}
		}
	}
}

func TestFunctionsAreListedByTheirAliases(t *testing.T) {
	t.Parallel()
	if stdout, stderr, _ := newProgram(t).run("-e", ".functions power"); !strings.Contains(stdout, "POW(x, y)") {
		t.Errorf("got %q and %q", stdout, stderr)
	}
}

func TestEveryTableFunctionOfTheManualHasHelp(t *testing.T) {
	page, err := os.ReadFile("../../docs/functions.md")
	if err != nil {
		t.Fatal(err)
	}
	functions, _ := new(engine.Engine).Functions(t.Context())
	rows := regexp.MustCompile("(?m)^\\| (`.*`) \\| (one|those|the same)\\b").FindAllSubmatch(page, -1)
	if len(rows) == 0 {
		t.Fatal("the manual has no table functions")
	}
	for _, row := range rows {
		for _, m := range regexp.MustCompile("`(\\w\\w+)[(`]").FindAllSubmatch(row[1], -1) {
			if name := string(m[1]); helpOfStatements(name)+helpOfFunctions(functions, name, false) == "" {
				t.Errorf("%s has no help", name)
			}
		}
	}
}
