package oracles

import (
	"flag"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/tools/testsize"
)

// The files record*_test.go use only the exported API of package engine, and nothing else of this
// package, so that they also compile in the tree of the release that makes the record.

var (
	recordUpdate  = flag.Bool("update", false, "write the record; only for the release that it is a record of")
	recordDialect = flag.String("record-dialect", "standard", "the dialect of -update and -record-out")
	recordOut     = flag.String("record-out", "", "write the full outcomes to this file, and do not compare them with the record")
	recordSeed    = flag.Uint64("record-seed", 1, "seed of the table and the queries for -record-out")
	recordQueries = flag.Int("record-queries", recordedQueries, "number of queries for -record-out")
	recordOnly    = flag.Int("record-only", -1, "run only the query with this number")
)

const recordedQueries = 7000

// record is what a release has answered to the first queries, in one dialect.
type record struct {
	dialect string
	name    string // of its files
	queries int
}

var records = []record{
	{"standard", "record", recordedQueries},
	{"duckdb", "record_duckdb", 700},
	{"postgres", "record_postgres", 700},
	{"mysql", "record_mysql", 700},
}

// file has a digest of the table and the queries, and then one of each query's outcome.
func (r record) file() string { return "testdata/" + r.name + ".txt" }

// acceptedFile lists the queries whose outcome has changed on purpose.
func (r record) acceptedFile() string { return "testdata/" + r.name + "_accepted.txt" }

// TestValuesBehaveAsRecorded compares the rows, warnings, errors and types of random queries with
// those of an earlier release.
func TestValuesBehaveAsRecorded(t *testing.T) {
	switch {
	case *recordOut != "":
		writeOutcomes(t)
		return
	case *recordSeed != 1 || *recordQueries != recordedQueries:
		t.Fatal("-record-seed and -record-queries need -record-out")
	}
	for _, r := range records {
		if !*recordUpdate {
			t.Run(r.dialect, r.compare)
		} else if r.dialect == *recordDialect {
			r.write(t)
		}
	}
}

func (r record) compare(t *testing.T) {
	columns := recordColumns(1)
	data, err := os.ReadFile(r.file())
	mustWork(t, err)
	lines := strings.Split(strings.TrimSpace(string(data)), "\n")
	if lines[0] != recordHeader(columns) || len(lines) != 1+r.queries {
		t.Fatalf("%s is a record of other queries; doc.go says how to make it again", r.file())
	}
	recorded := lines[1:]
	acceptDifferences(t, r.acceptedFile(), recorded)

	setup := newRecordSetup(t, columns, r.dialect)
	step := testsize.Of(100, 10, 1)
	var changed []string
	for i, want := range recorded {
		if i != *recordOnly && (*recordOnly >= 0 || i%step != 0) {
			continue
		}
		q := newRecordQuery(columns, 1, i)
		outcome := setup.run(t.Context(), q)
		got := outcome.digest()
		if got == want {
			continue
		}
		changed = append(changed, fmt.Sprintf("%d %s", i, got))
		if len(changed) <= 20 {
			t.Errorf("query %d has other %s than recorded: %v%v", i, differingParts(got, want), q, outcome)
		}
	}
	if len(changed) > 0 {
		t.Errorf("%d outcomes differ. Those that are right belong in %s:\n%s",
			len(changed), r.acceptedFile(), strings.Join(changed, "\n"))
	}
}

func differingParts(got, want string) string {
	var parts []string
	for i, word := range strings.Fields(want) {
		if strings.Fields(got)[i] != word {
			parts = append(parts, recordParts[i])
		}
	}
	return strings.Join(parts, " and ")
}

// acceptDifferences replaces recorded digests by those of acceptedFile. Each paragraph of that file
// has a reason, in lines that begin with "#", and then lines with a query's number and its digest.
func acceptDifferences(t *testing.T, acceptedFile string, recorded []string) {
	data, err := os.ReadFile(acceptedFile)
	mustWork(t, err)
	hasReason, seen := false, map[int]bool{}
	for line := range strings.Lines(string(data)) {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			hasReason = line != ""
			continue
		}
		number, digest, _ := strings.Cut(line, " ")
		i, err := strconv.Atoi(number)
		switch {
		case err != nil || i < 0 || i >= len(recorded) || len(strings.Fields(digest)) != len(recordParts):
			t.Fatalf("%s: %q is not the number of a query and a digest", acceptedFile, line)
		case !hasReason:
			t.Fatalf("%s: query %d has no reason", acceptedFile, i)
		case seen[i] || recorded[i] == digest:
			t.Fatalf("%s: query %d is listed twice, or does not differ", acceptedFile, i)
		}
		recorded[i], seen[i] = digest, true
	}
}

// recordHeader returns a digest of the table and of a sample of the queries.
func recordHeader(columns []recordColumn) string {
	var lines []string
	for _, c := range columns {
		lines = append(lines, c.cells...)
	}
	for i := 0; i < recordedQueries; i += 20 {
		lines = append(lines, newRecordQuery(columns, 1, i).String())
	}
	return "queries " + digestOfLines(lines, 8)
}

func (r record) write(t *testing.T) {
	columns := recordColumns(1)
	setup := newRecordSetup(t, columns, r.dialect)
	lines := []string{recordHeader(columns)}
	for i := range r.queries {
		lines = append(lines, setup.run(t.Context(), newRecordQuery(columns, 1, i)).digest())
	}
	mustWork(t, os.WriteFile(r.file(), []byte(strings.Join(lines, "\n")+"\n"), 0o644))
}

// writeOutcomes writes each query before it runs, so that the file shows which one has crashed.
func writeOutcomes(t *testing.T) {
	columns := recordColumns(*recordSeed)
	setup := newRecordSetup(t, columns, *recordDialect)
	out, err := os.Create(*recordOut)
	mustWork(t, err)
	defer out.Close()
	for i := range *recordQueries {
		if *recordOnly >= 0 && i != *recordOnly {
			continue
		}
		q := newRecordQuery(columns, *recordSeed, i)
		_, err := fmt.Fprintf(out, "query %d: %v", i, q)
		mustWork(t, err)
		_, err = fmt.Fprintln(out, setup.run(t.Context(), q))
		mustWork(t, err)
	}
}
