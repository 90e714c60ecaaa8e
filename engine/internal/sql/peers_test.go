package sql

import (
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine/internal/function"
)

// The calls themselves are made in the module internal/tools/bench, which has the peers.
func TestEveryFunctionIsComparedWithThePeerOrHasAReason(t *testing.T) {
	entry := regexp.MustCompile(`(?m)^(?:call|rows|absent|skip) ([^:]+):\s+\S`)
	isWord := regexp.MustCompile(`^\w+$`).MatchString
	for d, synonyms := range map[Dialect]map[string]string{Postgres: postgresNames, DuckDB: functionSynonyms} {
		var listed, missing []string
		for _, name := range []string{"common", d.String()} {
			text, err := os.ReadFile("../../testdata/peers/" + name + ".txt")
			if err != nil {
				t.Fatal(err)
			}
			for _, m := range entry.FindAllStringSubmatch(string(text), -1) {
				listed = append(listed, strings.Fields(m[1])...)
			}
		}
		for _, name := range slices.AppendSeq(functionNames(d), maps.Keys(synonyms)) {
			name = strings.ToLower(name)
			if isWord(name) && !slices.Contains(listed, name) {
				missing = append(missing, name)
			}
		}
		if missing != nil {
			slices.Sort(missing)
			t.Errorf("engine/testdata/peers/%s.txt lacks %s", d, slices.Compact(missing))
		}
	}
}

func functionNames(d Dialect) []string {
	names := slices.Collect(maps.Keys(d.calls()))
	for _, f := range function.All() {
		if !f.IsUser() {
			names = append(append(names, f.Name), f.Aliases...)
		}
	}
	for _, a := range function.Aggregates() {
		if !a.User {
			names = append(append(names, a.Name), a.Aliases...)
		}
	}
	for _, w := range function.Windows {
		names = append(names, w.Name)
	}
	return names
}
