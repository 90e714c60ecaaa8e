package compare

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestGeneratedLoadsAreValid(t *testing.T) {
	writer := enginetest.OpenEngine(t, engine.Options{Dialect: "duckdb"})
	e, dir := enginetest.OpenEngine(t, engine.Options{Threads: 1}), filepath.Join(t.TempDir(), "files")
	for number := range testsize.Of(30, 200, 2000) {
		l := generateLoad(1, number, 10)
		l.writeFiles(t, writer, dir)
		q := l.query(dir)
		if err := prepare(t.Context(), e, q); err != nil {
			t.Fatalf("%s\n%v", l, err)
		}
		_, err := fetch(t.Context(), e, q.sql)
		if sqlstate.Of(err) == sqlstate.SyntaxError && l.layout == "" || err != nil && l.layout == "usual files" {
			t.Errorf("%s\n%v", l, err)
		}
	}
}

func TestASeedRepeatsItsLoads(t *testing.T) {
	first := generateLoad(7, 3, 10).String()
	if again := generateLoad(7, 3, 10).String(); again != first || first == generateLoad(8, 3, 10).String() {
		t.Errorf("got\n%s\nand then\n%s", first, again)
	}
}

func TestChangesOfALoad(t *testing.T) {
	before := loaded{rows: []string{"1, 2", "2, 3"}, warnings: []string{"f1.csv:2: rounded", "gone", "same"}}
	now := loaded{rows: []string{"1, 2", "2, 4"}, warnings: []string{"f1.csv:3: rounded", "new", "same"}}
	want := []change{
		{of: ofValues, before: "2, 3", now: "2, 4"}, {of: ofWarning, before: "f1.csv:2: rounded", now: "f1.csv:3: rounded"},
		{of: ofWarning, before: "gone"}, {of: ofWarning, now: "new"},
	}
	if got := changesBetween(before, now); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestFindingsGroupWhatIsNotIntended(t *testing.T) {
	var found findings
	tiny := func(number int, format string) *load {
		return &load{number: number, typ: "DOUBLE", text: "3e-412", format: format, files: []*file{{}}}
	}
	intended := change{of: ofWarning, now: "read as 0"}
	if !found.add(tiny(1, "csv"), []change{intended}) {
		t.Errorf("an intended change is a finding: %s", &found)
	}
	found.add(tiny(3, "json"), []change{intended, {of: ofWarning, now: "f1.json:3: odd"}})
	found.add(tiny(2, "csv"), []change{{of: ofWarning, now: "f1.csv:4: odd"}})
	for _, want := range []string{`DOUBLE "3e-412"`, "LOAD=2 (2)", "csv json", "+ warning: f1.csv:4: odd"} {
		if strings.Count(found.String(), want) != 1 {
			t.Errorf("%q is not once in %s", want, &found)
		}
	}
}
