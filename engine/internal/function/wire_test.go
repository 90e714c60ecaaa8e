package function

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine/internal/function/aggregate"
)

var update = flag.Bool("update", false, "add new functions and overloads to the record of wire names")

// wireNames returns what a plan may name, each with its overloads in the order of their numbers.
func wireNames() map[string]string {
	names := map[string]string{}
	for _, f := range byName {
		var b strings.Builder
		for _, o := range f.Overloads {
			fmt.Fprintf(&b, " %v %v;", o.Args, o.Result)
		}
		names[f.WireName()] = b.String()
	}
	for _, f := range slices.Concat(aggregate.All, aggregate.Internal, aggregate.Windows) {
		names["aggregate "+f.Name] = ""
	}
	for _, f := range Flats.Sorted() {
		names["flat "+f.Name] = ""
	}
	return names
}

// A coordinator of the last release may send any line of the record. Delete one by hand, and only
// when no node of the oldest protocol sends it.
func TestWireNamesOnlyGrow(t *testing.T) {
	const path = "testdata/wire_names"
	record, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	names := wireNames()
	for line := range strings.Lines(string(record)) {
		name, want, _ := strings.Cut(strings.TrimSpace(line), ":")
		if got, ok := names[name]; !ok {
			t.Errorf("%s is gone", name)
		} else if !strings.HasPrefix(got, want) {
			t.Errorf("the overloads of %s are%s but must begin with%s", name, got, want)
		}
	}
	var current []byte
	for _, name := range slices.Sorted(maps.Keys(names)) {
		current = fmt.Appendf(current, "%s:%s\n", name, names[name])
	}
	if t.Failed() || string(current) == string(record) {
		return
	}
	if !*update {
		t.Fatal("there are new functions or overloads: run this test with -update")
	}
	if err := os.WriteFile(path, current, 0o644); err != nil {
		t.Fatal(err)
	}
}

// Rules compare the names of functions, and nodes their wire names.
func TestNamesAreUnique(t *testing.T) {
	seen := map[string]*Func{}
	for _, entry := range slices.Concat(all, slices.Concat(internal...)) {
		for _, f := range []*Func{entry, entry.Strict, entry.native} {
			if f == nil {
				continue
			}
			for _, name := range append([]string{f.Name, f.WireName()}, f.Aliases...) {
				if other := seen[name]; other != nil && other != f {
					t.Errorf("%s stands for two functions", name)
				}
				seen[name] = f
			}
		}
	}
}

// A function that no table lists gives right answers, but keeps its plans on the coordinator.
func TestExportedFunctionsAreInATable(t *testing.T) {
	files, _ := filepath.Glob("*.go")
	var sources, table string
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		sources += string(text)
		if file == "table.go" {
			table = string(text)
		}
	}
	makers := "&Func"
	for _, m := range regexp.MustCompile(`(?m)^func ([a-z]\w*)\(.*\) \*Func \{`).FindAllStringSubmatch(sources, -1) {
		makers += "|" + m[1]
	}
	declared := regexp.MustCompile(`(?m)^(?:var |\t)([A-Z]\w*) += (?:`+makers+`)[({]`).FindAllStringSubmatch(sources, -1)
	if len(declared) < 100 {
		t.Fatalf("found only %d functions", len(declared))
	}
	listed := regexp.MustCompile(`\w+`).FindAllString(table, -1)
	listed = append(listed, "InZone", "LengthDigits") // one is among dateFunctions, and no plan sends the other
	for _, m := range declared {
		if !slices.Contains(listed, m[1]) {
			t.Errorf("table.go lacks %s", m[1])
		}
	}
}
