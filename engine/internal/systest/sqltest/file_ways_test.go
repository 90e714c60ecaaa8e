package sqltest

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// Random files, as people save them, give the rows of their model by each way. Where a file has two
// meanings and no table settles it, a message that names the option is enough. Each seed tries a
// share of the ways, and a long run adds more. To repeat a seed:
//
//	go test -run 'WholeFiles/seed_17$' -seed 17
func TestWholeFilesGiveTheirRowsByEveryWay(t *testing.T) {
	sessions := slices.Concat(openFileSessions(t, "standard"), openFileSessions(t, "duckdb"))
	reference := fileSession{Querier: OpenEngine(t, Options{Dialect: "duckdb"})}
	RunAll(t, reference, setNewYork)
	for i := range uint64(testsize.Of(8, 40, 150) * *rounds) {
		t.Run(fmt.Sprint("seed_", *seed+i), func(t *testing.T) { checkFileWays(t, sessions, reference, *seed+i) })
	}
}

const setNewYork = "SET TIME ZONE 'America/New_York'"

// A fileSession is an engine, a client or a node, in one dialect.
type fileSession struct {
	Querier
	dialect, place string
}

func openFileSessions(t *testing.T, dialect string) []fileSession {
	o := Options{Threads: 2}
	nodes := OpenNodes(t, 3, 2, o)
	for _, e := range nodes {
		Core(e).RangeBytes = 1
		Core(e).ChunkRows = 500
		Core(e).ShareFilesAlways()
	}
	sessions := []fileSession{
		{OpenEngine(t, o), dialect, "engine"},
		{ServeTo(t, OpenEngine(t, o), remote.ServeOptions{}), dialect, "client"},
		{nodes[0], dialect, "nodes"},
	}
	for _, s := range sessions {
		RunAll(t, s, "SET dialect = "+dialect, setNewYork)
	}
	return sessions
}

// A fileWay brings the new files of a model to a query. Its statements have the variables of
// fileModel.save.
type fileWay struct {
	name   string
	table  string   // "declared" or "inferred", if the table t exists before the load
	before []string // the statements that make this table
	load   string   // empty if the query reads the files
	after  []string
}

func fileWays() []fileWay {
	const (
		declare = "CREATE TABLE t ($types)"
		infer   = "LOAD $earlier INTO t ($names)$header"
		insert  = "INSERT INTO t (guest) VALUES ('Eve')"
		update  = "UPDATE t SET guest = guest || ''"
		cluster = "ALTER TABLE t CLUSTER BY (guest)"
	)
	ways := []fileWay{
		{name: "FROM"},
		{name: "new by LOAD", load: "LOAD $files INTO t ($names) WITH (from_all = $shared)"},
		{name: "new by AS", load: "CREATE TABLE t AS FROM $files f($names)"},
	}
	for _, load := range [][2]string{
		{"COPY", "COPY t FROM $files"},
		{"append", "LOAD $files INTO t WITH (append, from_all = $shared)"},
		{"once", "LOAD $files INTO t WITH (append, once)"},
		{"INSERT", "INSERT INTO t FROM $files"},
	} {
		for _, w := range []fileWay{
			{table: "declared", before: []string{declare}},
			{table: "declared", name: " after UPDATE", before: []string{declare, insert, update, "DELETE FROM t WHERE guest = 'Eve'"}},
			{table: "declared", name: " after CLUSTER BY", before: []string{declare, cluster}},
			{table: "declared", name: " before changes", before: []string{declare}, after: []string{update, cluster}},
			{table: "inferred", before: []string{infer}},
			{table: "inferred", name: " after UPDATE", before: []string{infer, update}},
			{table: "inferred", name: " after CLUSTER BY", before: []string{infer, cluster}},
			{table: "inferred", name: " before changes", before: []string{infer}, after: []string{update, cluster}},
		} {
			w.name = load[0] + " " + w.table + w.name
			w.load = load[1]
			ways = append(ways, w)
		}
	}
	return ways
}

// statements returns all that a way runs. The last one is the query.
func (w fileWay) statements(variables map[string]string) []string {
	all := []string{"SELECT $values FROM $files f($names)"}
	if w.load != "" {
		all = slices.Concat(w.before, []string{w.load}, w.after, []string{"SELECT $values FROM t"})
	}
	for i := range all {
		all[i] = os.Expand(all[i], func(name string) string { return variables[name] })
	}
	return all
}

// save writes the files, and returns the variables of the statements.
func (m *fileModel) save(t *testing.T, dir string) map[string]string {
	path := func(name string) string { return filepath.Join(dir, name+"."+m.format) }
	write := func(name string, file savedFile) {
		text := m.text(file)
		if err := os.WriteFile(path(name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
		if len(text) > 700 {
			text = text[:400] + "…" + text[len(text)-200:]
		}
		t.Logf("%s.%s, %d rows: %q", name, m.format, len(file), text)
	}
	write("earlier", m.earlier)
	for i, file := range m.files {
		write(fmt.Sprint("new", i), file)
	}
	variables := map[string]string{
		"earlier": "'" + path("earlier") + "'",
		"files":   "'" + path("new0") + "'",
		"names":   m.list(func(c savedColumn) string { return c.name }),
		"types":   m.list(func(c savedColumn) string { return c.name + " " + c.declared }),
		"values":  m.list(func(c savedColumn) string { return c.query }),
	}
	if len(m.files) > 1 {
		variables["files"] = "'" + path("new*") + "'"
	}
	if m.format == "csv" {
		variables["header"] = fmt.Sprintf(" WITH (header = %t, delimiter = '%s')", m.hasHeader, m.delimiter)
	}
	return variables
}

// checkFileWays reports each problem once, with all ways that have it.
func checkFileWays(t *testing.T, sessions []fileSession, reference fileSession, seed uint64) {
	m, dir := randomFileModel(seed), t.TempDir()
	variables := m.save(t, dir)
	r := NewRand(^seed)
	failed, examples := map[string][]string{}, map[string]string{}
	for _, s := range sessions {
		variables["shared"] = fmt.Sprint(s.place == "nodes" && len(m.files) == 1)
		for _, w := range fileWays() {
			share := testsize.Of(4, 4, 12) // in percent
			if w.table == "" {
				share *= 3
			}
			if r.IntN(100) >= share || w.table == "" && m.needsTable() {
				continue
			}
			statements := w.statements(variables)
			result := s.run(t, statements)
			problem := m.problem(w, result, s.dialect == "duckdb" && m.usesZone(t, reference, w, variables))
			if problem == "" {
				continue
			}
			if failed[problem] == nil {
				examples[problem] = strings.Join(statements, ";\n") + "\nmessages: " + Head(strings.ReplaceAll(result.messages, dir, "."))
			}
			failed[problem] = append(failed[problem], s.dialect+"/"+s.place+"/"+w.name)
		}
	}
	for _, problem := range slices.Sorted(maps.Keys(failed)) {
		report := fmt.Sprintf("%s\nways: %s\n%s", problem, strings.Join(failed[problem], ", "), examples[problem])
		t.Error(strings.ReplaceAll(report, dir, "."))
	}
}

// A fileResult is what the statements of a way gave.
type fileResult struct {
	rows     [][]string
	messages string // all warnings, and the error
	err      error
}

func (s fileSession) run(t *testing.T, statements []string) (result fileResult) {
	defer RunAll(t, s, "DROP TABLE IF EXISTS t")
	for _, statement := range statements {
		result.err = result.add(s.Query(t.Context(), statement))
		if result.err != nil {
			result.messages += ErrorText(result.err)
			break
		}
	}
	return result
}

func (r *fileResult) add(rows *Rows, err error) error {
	if err != nil {
		return err
	}
	defer rows.Close()
	for row := range rows.All() {
		texts := make([]string, len(row))
		for i, v := range row {
			texts[i] = strings.Clone(v.String())
		}
		r.rows = append(r.rows, texts)
	}
	for _, warning := range rows.Warnings() {
		r.messages += warning + "\n"
	}
	return rows.Err()
}

// usesZone reports whether a way must read times without an offset in the session's zone, and not
// in UTC. Where either is right, the same load into an unchanged table of the reference decides.
func (m *fileModel) usesZone(t *testing.T, reference fileSession, w fileWay, variables map[string]string) bool {
	seen := slices.IndexFunc(m.columns, func(c savedColumn) bool { return c.name == "seen" })
	if seen < 0 || w.table == "" {
		return false
	}
	if w.table == "declared" && !strings.HasPrefix(w.load, "INSERT") {
		return true
	}
	plain := fileWay{before: w.before[:1], load: strings.ReplaceAll(w.load, "$shared", "false")}
	result := reference.run(t, plain.statements(variables))
	return rowDifference(result.rows, m.wanted(w, true), []int{seen}) == ""
}

// problem says what is wrong with a result, or returns "".
func (m *fileModel) problem(w fileWay, result fileResult, inZone bool) string {
	if m.isHeaderInDoubt() && !m.settlesHeader(w.table) && strings.Contains(result.messages, "header") {
		return ""
	}
	var known []int // the columns that must be right
	for i := range m.columns {
		advice := m.adviceFor(i, w.table)
		if advice == "" || !strings.Contains(result.messages, advice) {
			known = append(known, i)
		} else if result.err != nil && strings.Contains(ErrorText(result.err), advice) {
			return ""
		}
	}
	if result.err != nil {
		return "error: " + result.err.Error()
	}
	want := m.wanted(w, inZone)
	difference := rowDifference(result.rows, want, known)
	if difference == "" || len(result.rows) != len(want) {
		return difference
	}
	var columns []string
	for _, i := range known {
		if d := rowDifference(result.rows, want, []int{i}); d != "" {
			columns = append(columns, m.columns[i].name+": "+d)
		}
	}
	return cmp.Or(strings.Join(columns, "; "), difference)
}

// settlesHeader reports whether the names or types of a table show if the files have a header.
func (m *fileModel) settlesHeader(table string) bool {
	switch table {
	case "declared":
		return m.hasHeader || slices.ContainsFunc(m.columns, func(c savedColumn) bool { return c.declared != "TEXT" })
	case "inferred":
		return m.hasHeader || slices.ContainsFunc(m.earlier[0], func(f savedField) bool { return !f.isWord })
	}
	return false
}

// wanted returns the rows that the query of a way must give.
func (m *fileModel) wanted(w fileWay, inZone bool) (rows [][]string) {
	saved := slices.Concat(m.files...)
	if w.table == "inferred" {
		saved = append(saved, m.earlier...)
	}
	for _, fields := range saved {
		row := make([]string, len(fields))
		for i, f := range fields {
			row[i] = f.want
			if inZone && f.inZone != "" {
				row[i] = f.inZone
			}
		}
		rows = append(rows, row)
	}
	return rows
}

// rowDifference compares some columns of rows in any order. It returns "" if they are equal.
func rowDifference(got, want [][]string, columns []int) string {
	surplus := map[string]int{}
	count := func(rows [][]string, step int) {
		values := make([]string, len(columns))
		for _, row := range rows {
			for i, column := range columns {
				values[i] = row[column]
			}
			surplus[strings.Join(values, " | ")] += step
		}
	}
	count(got, 1)
	count(want, -1)
	var wrong, missing []string
	for row, n := range surplus {
		if n > 0 {
			wrong = append(wrong, row)
		} else if n < 0 {
			missing = append(missing, row)
		}
	}
	if wrong == nil && missing == nil {
		return ""
	}
	slices.Sort(wrong)
	slices.Sort(missing)
	return fmt.Sprintf("%d rows for %d, with %q and without %q",
		len(got), len(want), wrong[:min(len(wrong), 2)], missing[:min(len(missing), 2)])
}
