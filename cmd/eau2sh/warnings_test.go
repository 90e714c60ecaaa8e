package main

import (
	"fmt"
	"strings"
	"testing"
)

func TestThePromptShowsFewWarnings(t *testing.T) {
	all := []string{"f.sor: 30 rows dropped"}
	for line := 1; line <= 20; line++ {
		all = append(all, fmt.Sprintf(`f.sor:%d: field 1 not closed: "<%c"`, line, 'a'+line))
	}
	all = append(all, "f.sor:50: column a: 1 value was rounded", "day: YEAR gave NULL")
	lines := func(warnings ...string) string { return "warning: " + strings.Join(warnings, "\nwarning: ") + "\n" }
	var out strings.Builder
	sh := &shell{env: environment{stderr: &out}, interactive: true}
	expect := func(want string) {
		t.Helper()
		if out.String() != want {
			t.Errorf("got\n%swant\n%s", &out, want)
		}
		out.Reset()
	}
	sh.warn(all)
	expect(lines(all[0], all[1], all[2], all[21], all[22]) + "and 18 more; .warnings lists all\n")
	sh.warn(all)
	expect(lines(all[22], "f.sor: 22 warnings as before; .warnings lists them"))
	if err := sh.runDot(t.Context(), ".warnings"); err != nil {
		t.Fatal(err)
	}
	expect(lines(all...))
	sh.warn([]string{"f.sor: 31 rows dropped", all[1]})
	expect(lines("f.sor: 31 rows dropped", all[1]))
	sh.interactive = false
	sh.warn(all)
	expect(lines(all...))
}

func TestWarningsLeavesWatchItsShortName(t *testing.T) {
	for short, want := range map[string]string{"wa": "watch", "war": "warnings"} {
		if c, err := findDotCommand(short); c.name != want {
			t.Errorf(".%s is %q, %v", short, c.name, err)
		}
	}
}
