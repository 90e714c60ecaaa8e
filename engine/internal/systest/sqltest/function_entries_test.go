package sqltest

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// inEachDialect runs f with an engine that has the objects of testdata/calls.txt.
func inEachDialect(t *testing.T, f func(t *testing.T, e *engine.Engine)) {
	for _, d := range syntax.Dialects() {
		t.Run(d.String(), func(t *testing.T) {
			e := enginetest.OpenEngine(t, engine.Options{Dialect: d.String()})
			enginetest.Expect(t, e, `
				CREATE TYPE mood AS ENUM ('sad', 'ok', 'glad')
				CREATE SEQUENCE ids
				CREATE TABLE sales AS SELECT 1 AS units
				CREATE TABLE t AS FROM (VALUES ('a', NULL), ('b', 2), ('c', 8)) v(k, x)`)
			f(t, e)
		})
	}
}

// calls returns the script with the answers that all dialects give.
func calls(t *testing.T) string {
	text, err := os.ReadFile("testdata/calls.txt")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func mentions(script, name string) bool {
	return regexp.MustCompile(`\b` + name + `\b`).MatchString(script)
}

// entries returns the built-in names in the table, without operators and other syntax.
func entries() (names []string) {
	for _, f := range sql.Functions() {
		if f.Class != "operator" && f.Class != function.User && strings.HasPrefix(f.Usage, f.Name+"(") {
			names = append(names, f.Name)
		}
	}
	return names
}

// namesExcept returns the entries and their aliases, without some.
func namesExcept(leftOut func(string) bool) (names []string) {
	for _, name := range entries() {
		all := []string{name}
		if f := function.BuiltIn(name); f != nil {
			all = append(all, f.Aliases...)
		} else if a := aggregate.BuiltIn(name); a != nil {
			all = append(all, a.Aliases...)
		}
		for _, name := range all {
			if !leftOut(name) {
				names = append(names, name)
			}
		}
	}
	return names
}

func TestAllDialectsGiveTheSameAnswers(t *testing.T) {
	script := calls(t)
	for _, name := range entries() { // the dialects may have variants of the older functions
		if !function.IsClosedToMacros(name) && !mentions(script, name) {
			t.Errorf("testdata/calls.txt does not call %s", name)
		}
	}
	inEachDialect(t, func(t *testing.T, e *engine.Engine) { enginetest.Expect(t, e, script) })
}

func TestEveryFunctionIsListedAndSuggested(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{})
	listed := enginetest.Text(t, e, "SHOW FUNCTIONS", false)
	for _, name := range entries() {
		if !strings.Contains(listed, "\n'"+name+"' | ") {
			t.Errorf("SHOW FUNCTIONS lacks %s", name)
		}
		got := enginetest.Text(t, e, "SELECT "+name[:1]+"Q"+name[1:]+"(1)", false)
		if len(name) > 6 && !strings.Contains(got, "did you mean "+name+"?") { // short names have close neighbours
			t.Errorf("%s is not suggested: %s", name, got)
		}
	}
}

func TestAMacroTakesThePlaceOfEveryNewerFunction(t *testing.T) {
	names := namesExcept(function.IsClosedToMacros)
	inEachDialect(t, func(t *testing.T, e *engine.Engine) {
		for _, name := range names {
			enginetest.Expect(t, e, fmt.Sprintf("CREATE MACRO %s(x) AS x + 1000\nSELECT %[1]s(1) => 1001", name))
		}
	})
}

func TestMacrosLeaveOtherFunctionsAlone(t *testing.T) {
	inEachDialect(t, func(t *testing.T, e *engine.Engine) {
		enginetest.Expect(t, e, `
			CREATE MACRO hamming(a, b) AS -hamming(a, b)
			CREATE MACRO array_upper(a, b) AS 0
			SELECT hamming('a', 'b'), mismatches('a', 'b'), array_length([1, 2], 1) => -1 1 2
			CREATE MACRO prefix(x) AS TABLE SELECT x
			CREATE MACRO jsonb_each(x) AS TABLE SELECT x
			CREATE MACRO duckdb_columns() AS TABLE SELECT 7
			SELECT prefix('ab', 'a'), * FROM prefix(5) a, jsonb_each(6) b, duckdb_columns() c => true 5 6 7`)
	})
}

func TestAPlanIsCachedUntilAMacroTakesTheName(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{})
	enginetest.Expect(t, e, "CREATE TABLE t AS SELECT 4 AS x")
	allocations := func(name string) float64 {
		query := "SELECT " + strings.Repeat(name+"(x::STRING), ", 3) + "1 FROM t"
		return testing.AllocsPerRun(50, func() { enginetest.Expect(t, e, query) })
	}
	if newer, older := allocations("base64"), allocations("to_base64"); newer > older+40 {
		t.Errorf("%v allocations, and %v without the search for a macro", newer, older)
	}
	for _, step := range [][2]string{
		{"SELECT 1", "24"}, {"CREATE MACRO factorial(x) AS 0", "0"}, {"DROP MACRO factorial", "24"},
	} {
		enginetest.Expect(t, e, step[0]+strings.Repeat("\nSELECT factorial(x) FROM t => "+step[1], 3))
	}
}

// inOwnProcess runs f in a new process, which may register functions.
func inOwnProcess(t *testing.T, f func()) {
	const variable = "EAU2_TEST_REGISTERS"
	if os.Getenv(variable) != "" {
		f()
		return
	}
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), variable+"=1")
	if out, err := child.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

func registerFunction(name string) {
	engine.RegisterFunc(strings.ToLower(name), func(x int64) (int64, error) { return x + 1000, nil })
}

func registerAggregate(name string) {
	add := func(a, b int64) int64 { return a + b }
	engine.RegisterAggregate(name, engine.Aggregate[int64, int64, int64]{
		Start: func() int64 { return 0 }, Add: add, Merge: add, Result: func(n int64) int64 { return n + 1000 },
	})
}

func checkRegistered(t *testing.T, register func(name string)) {
	names := namesExcept(function.IsReserved)
	for _, name := range names {
		register(name)
	}
	inEachDialect(t, func(t *testing.T, e *engine.Engine) {
		for _, name := range names {
			enginetest.Expect(t, e, "SELECT "+name+"(units) FROM sales => 1001")
		}
	})
}

func TestAProgramsFunctionTakesThePlaceOfEveryNewerFunction(t *testing.T) {
	inOwnProcess(t, func() { checkRegistered(t, registerFunction) })
}

func TestAProgramsAggregateTakesThePlaceOfEveryNewerFunction(t *testing.T) {
	inOwnProcess(t, func() { checkRegistered(t, registerAggregate) })
}

func TestFormulasDoNotCallAProgramsFunctions(t *testing.T) {
	inOwnProcess(t, func() {
		script := calls(t)
		for _, name := range namesExcept(function.IsReserved) {
			if !mentions(script, name) {
				registerFunction(name)
			}
		}
		inEachDialect(t, func(t *testing.T, e *engine.Engine) { enginetest.Expect(t, e, script) })
	})
}
