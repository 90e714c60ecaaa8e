package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestMain(m *testing.M) {
	if os.Getenv(childVariable) != "" {
		exitOn(serve())
		return
	}
	os.Exit(m.Run())
}

func tiny(t *testing.T, only string) options {
	return options{rows: 10_000, runs: 1, only: regexp.MustCompile(only), systems: "eau2,duckdb", data: t.TempDir(), scale: 0.01, oneProcess: true}
}

// everyNth matches every nth query of each suite, and all that is no suite. The modes of a suite
// get different queries.
func everyNth(suites []suite, n int) *regexp.Regexp {
	others := []string{"small", changesName, postgresName, attachName, framesName, lakehouseName, goAPIName}
	names := []string{"(" + strings.Join(others, "|") + ")/.*"}
	for i, s := range suites {
		for k := i % min(n, len(s.queries)); k < len(s.queries); k += n {
			names = append(names, regexp.QuoteMeta(s.name+"/"+s.mode.name+"/"+s.queries[k].Name))
		}
	}
	return regexp.MustCompile("^(" + strings.Join(names, "|") + ")$")
}

func TestEverySystemGivesTheSameAnswers(t *testing.T) {
	var head, out bytes.Buffer
	o := tiny(t, "")
	suites := slices.DeleteFunc(o.suites(), func(s suite) bool { return testing.Short() && s.name == "pageviews_large" })
	o.only = everyNth(suites, testsize.Of(3, 3, 1))
	if err := o.bench(t.Context(), &head, &out); err != nil {
		t.Fatal(err, "\n", &head)
	}
	for _, c := range o.changeCases() {
		if !strings.Contains(out.String(), "| "+c.title+" ") {
			t.Errorf("no result of %s", c.name)
		}
	}
	for _, s := range suites {
		_, section, _ := strings.Cut(out.String(), "("+s.name+"/"+s.mode.name+")")
		section, _, _ = strings.Cut(section, "##")
		counted := 0
		for _, q := range o.chosen(s.name+"/"+s.mode.name, s.queries) {
			if !strings.Contains(section, "| "+q.Name+" ") {
				t.Errorf("no result of %s in\n%s", q.Name, section)
			}
			if !q.Statistics {
				counted++
			}
		}
		if want := fmt.Sprintf(`\| %s, %s +\|.* of %d \|`, s.title, s.mode.title, counted); !regexp.MustCompile(want).Match(head.Bytes()) {
			t.Errorf("no %s in\n%s", want, &head)
		}
	}
}

// lines measures queries of the table of h2o in child processes, and returns their lines and
// errors.
func lines(t *testing.T, s *session, m mode, memory int, queries ...query) (all []line, errs []error) {
	t.Helper()
	s.oneProcess = false
	from := source{name: "h2o", tables: h2oTables, memory: memory}
	err := s.measure(t.Context(), suite{mode: m, source: from, queries: queries}, func(l line, err error) {
		all, errs = append(all, l), append(errs, err)
	})
	if err != nil {
		t.Fatal(err)
	}
	return all, errs
}

func TestChildProcessesReportAnswersErrorsAndMemory(t *testing.T) {
	const large = "SELECT i FROM RANGE(300001) t(i)"
	s := &session{tiny(t, ""), map[string]bool{}}
	for range 2 { // the second time with DuckDB's file and its large answer of the first
		all, errs := lines(t, s, hot, 0,
			query{SQL: "SELECT id1, NULL, SUM(v3) FROM x GROUP BY id1"},
			query{SQL: large},
			query{SQL: "SELECT i + 1 FROM RANGE(300001) t(i)", DuckDB: large},
			query{SQL: "SELECT 1", DuckDB: "SELECT 2"},
			query{SQL: "SELECT nothing FROM x"})
		for i, want := range []string{"<nil>", "<nil>", "the answers differ", "the answers differ", "nothing"} {
			if !strings.Contains(fmt.Sprint(errs[i]), want) {
				t.Fatalf("%s: got %v, want %s", all[i].SQL, errs[i], want)
			}
		}
		if runtime.GOOS == "linux" && slices.ContainsFunc(all[0].best, func(s sample) bool { return s.Peak < 1e6 }) {
			t.Errorf("no peak memory in %v", all[0].best)
		}
	}
}

func TestDuckDBGetsMoreMemoryIfItRunsOut(t *testing.T) {
	s := &session{tiny(t, ""), map[string]bool{}}
	s.systems = "duckdb"
	// A list cannot go to disk. Find a limit that is too small, while twice as much is enough.
	for memory := 8 << 20; memory < 1<<30; memory *= 2 {
		if all, errs := lines(t, s, fromFiles, memory, query{SQL: "SELECT LEN(LIST(i)) FROM RANGE(2000000) t(i)"}); errs[0] == nil {
			if all[0].note == "" {
				t.Errorf("%d bytes are enough at once, but half as many with a second try were not", memory)
			}
			return
		}
	}
	t.Error("no limit is enough")
}

func TestSummaryBeginsWithTheWorstAndTakesTheBestPeer(t *testing.T) {
	r := &report{out: io.Discard, options: tiny(t, "")}
	for title, times := range map[string][]time.Duration{"fast": {1, 8, 4}, "slow": {8, 2, 4}} {
		r.suite(suite{title: title, mode: hot}, func(add func(line, error)) error {
			add(line{query: query{Name: "a"}, best: []sample{{Took: times[0], Peak: 6}, {Took: times[1], Peak: 3}, {Took: times[2], Peak: 2}}}, nil)
			add(line{query: query{Name: "b"}, best: []sample{{Took: 2}, {Took: 2}, {Took: 2}}}, nil)
			add(line{query: query{Statistics: true}, best: []sample{{Took: 1}, {Took: 999}, {Took: 999}}}, nil)
			add(line{query: query{Name: "c"}}, io.EOF)
			return nil
		})
	}
	var out bytes.Buffer
	err := r.summary(t.Context(), &out)
	const want = "|slow,hot|0.50|0.40|1of2|a:0.25|0.33|\n|fast,hot|2.00|2.00|0of2|b:1.00|0.33|\n\n**Failed"
	if !errors.Is(err, errFailed) || !strings.Contains(strings.ReplaceAll(out.String(), " ", ""), want) {
		t.Errorf("%v\n%s", err, &out)
	}
}

func TestOnlyTiesAtTheEndsAreNotCompared(t *testing.T) {
	of := func(names string) *answer {
		var rows [][]any
		for i, key := range []int64{9, 5, 2, 2} {
			rows = append(rows, []any{names[i : i+1], key})
		}
		return answerOf(rows, true)
	}
	limit, offset := query{Ties: 2}, query{Ties: 2, SQL: "LIMIT 4 OFFSET 1"}
	for _, test := range []struct {
		q     query
		names string
		same  bool
	}{
		{query{}, "abcx", false}, {limit, "abxy", true}, {limit, "axcd", false}, {limit, "xbcd", false},
		{offset, "xbyz", true}, {offset, "axcd", false}, {query{Ties: -1}, "wxyz", true},
	} {
		if err := of("abcd").withoutTies(test.q).differs(of(test.names).withoutTies(test.q), 0); (err == nil) != test.same {
			t.Errorf("%+v: %v", test, err)
		}
	}
}

func TestDataIsTheSameOnEveryMachine(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(3))
	dir := t.TempDir()
	table, err := h2o(dir, 200_001) // three pieces
	if err != nil {
		t.Fatal(err)
	}
	history, err := commitTables(t.Context(), options{data: dir, rows: 1000})
	if err != nil {
		t.Fatal(err)
	}
	joined, err := joinTables(t.Context(), options{data: dir, rows: 200_001})
	if err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string]string{
		table.SoR:      "012426cda7a92a71",
		table.CSV:      "fc11c04b9ae72989",
		history[0].SoR: "77829eb46ad48e65",
		joined[2].SoR:  "baadc599781c9ee9",
	} {
		f, err := os.Open(path)
		if err != nil {
			t.Fatal(err)
		}
		sum := sha256.New()
		if _, err := io.Copy(sum, f); err != nil {
			t.Fatal(err)
		}
		f.Close()
		if got := hex.EncodeToString(sum.Sum(nil)[:8]); got != want {
			t.Errorf("%s has sum %s, not %s", path, got, want)
		}
	}
}

func TestDataIsMadeOnce(t *testing.T) {
	dir := t.TempDir()
	first, err := h2o(dir, 100)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(first.CSV, []byte("kept"), 0o666); err != nil {
		t.Fatal(err)
	}
	again, err := h2o(dir, 100)
	if err != nil {
		t.Fatal(err)
	}
	if text, err := os.ReadFile(again.CSV); err != nil || string(text) != "kept" {
		t.Errorf("the second call wrote %q, %v", text, err)
	}
}

func TestAnswersDiffer(t *testing.T) {
	base := [][]any{{"a", int64(1), 1.5}, {"b", int64(2), 2.5}, {"b", nil, 7.5}}
	for _, test := range []struct {
		name  string
		rows  [][]any
		slack float64
		same  bool
	}{
		{"the same", base, 0, true},
		{"in another order", [][]any{base[2], base[0], base[1]}, 0, true},
		{"last bits of a float", [][]any{base[0], {"b", int64(2), 2.5 + 1e-12}, base[2]}, 0, true},
		{"a float", [][]any{base[0], {"b", int64(2), 2.5 + 1e-6}, base[2]}, 0, false},
		{"a float within the slack", [][]any{base[0], {"b", int64(2), 2.5 + 1e-6}, base[2]}, 1e-5, true},
		{"an integer", [][]any{{"a", int64(3), 1.5}, base[1], base[2]}, 0, false},
		{"a string", [][]any{{"c", int64(1), 1.5}, base[1], base[2]}, 0, false},
		{"a missing value", [][]any{base[0], {"b", nil, 2.5}, base[2]}, 0, false},
		{"a type", [][]any{{"a", 1.0, 1.5}, base[1], base[2]}, 0, false},
		{"two floats swapped", [][]any{{"a", int64(1), 2.5}, {"b", int64(2), 1.5}, base[2]}, 0, false},
		{"a row missing", base[:2], 0, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			for _, keep := range []bool{true, false} {
				a, b := answerOf(base, keep), answerOf(test.rows, keep)
				if err := a.differs(b, test.slack); (err == nil) != test.same {
					t.Errorf("row by row %v: %v", keep, err)
				}
			}
		})
	}
}

// answerOf collects rows as read does. It keeps the rows, or only their sums, as for big results.
func answerOf(rows [][]any, keep bool) *answer {
	a := &answer{Sums: make([]columnSum, len(rows[0]))}
	for _, row := range rows {
		a.add(row)
	}
	if !keep {
		a.Kept = nil
	}
	return a
}
