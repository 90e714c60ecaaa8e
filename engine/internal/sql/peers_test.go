package sql

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// The calls themselves are made in the module engine/internal/bench, which has the peers.
func TestEveryFunctionIsComparedWithThePeerOrHasAReason(t *testing.T) {
	entry := regexp.MustCompile(`(?m)^(?:call|rows|absent|skip) ([^:]+):\s+\S`)
	isWord := regexp.MustCompile(`^\w+$`).MatchString
	var names []string
	for _, f := range builtInFunctions() {
		if f.as.exists() {
			names = append(names, f.names()...)
		}
	}
	for _, d := range []syntax.Dialect{syntax.Postgres, syntax.DuckDB} {
		var listed, missing []string
		for _, name := range []string{"common", d.String()} {
			text, err := os.ReadFile("../systest/sqltest/testdata/peers/" + name + ".txt")
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range entry.FindAllStringSubmatch(string(text), -1) {
				listed = append(listed, strings.Fields(m[1])...)
			}
		}
		for _, name := range names {
			name = strings.ToLower(name)
			if isWord(name) && !slices.Contains(listed, name) {
				missing = append(missing, name)
			}
		}
		if missing != nil {
			slices.Sort(missing)
			t.Errorf("engine/internal/systest/sqltest/testdata/peers/%s.txt lacks %s", d, slices.Compact(missing))
		}
	}
}
