//go:build unix

package history

import (
	"fmt"
	"strings"
	"time"
)

// job is everyday work on a table that others only append to. Each has a table of its own, so no
// other change explains a conflict.
type job string

const (
	report    job = "report"
	rotation  job = "rotation"
	migration job = "migration"
	archiving job = "archiving"
	waits     job = "waits" // its table gets no other appends
)

// The tables into which a job moves rows have its table's name and one of these.
const (
	archiveSuffix = "_archive"
	keptSuffix    = "_kept"
	copiedSuffix  = "_copied" // its rows are in the archive, so a real job would drop it
)

const jobColumns = "k, list, a, b"

// withJobs adds a session for each job to m, and some that append to its table.
func (m *mix) withJobs(appenders int, jobs ...job) *mix {
	work := map[job]func(*session, *table){
		report: (*session).makeReport, rotation: (*session).rotate, migration: (*session).migrate,
		archiving: (*session).archive, waits: (*session).holdOpen,
	}
	m.jobs = jobs
	for _, j := range jobs {
		m.sessions = append(m.sessions, []action{func(s *session) { work[j](s, s.jobTables[j]) }})
		for i := 0; i < appenders && j != waits; i++ {
			m.sessions = append(m.sessions, []action{func(s *session) { s.appendAnyhow(s.jobTables[j]) }})
		}
	}
	return m
}

// defineJobTables chooses the options of the jobs' tables, and returns the steps that create them.
func (s *session) defineJobTables() (steps []*step) {
	s.jobTables = map[job]*table{}
	for _, j := range s.mix.jobs {
		t := &table{
			name: probePrefix + "_" + string(j), retain: s.mix.retain,
			strict: s.oneIn(2), undo: s.oneIn(2), loadsOnce: s.oneIn(2), goWriters: s.oneIn(3),
		}
		s.jobTables[j] = t
		steps = append(steps, &step{sql: t.definition(fixedColumns)})
		if j == rotation || j == archiving {
			archive := &table{name: t.name + archiveSuffix, strict: s.oneIn(2), undo: s.oneIn(2)}
			steps = append(steps, &step{sql: archive.definition(fixedColumns)})
		}
	}
	return steps
}

// runJob runs a transaction slowly, so that appends arrive between its statements.
func (s *session) runJob(j job, level isolation, steps ...*step) {
	s.operation(string(j), level, func() bool {
		for _, st := range steps {
			if !s.exec(st) {
				return false
			}
			s.pause(30 * time.Millisecond)
		}
		return true
	})
	s.pause(100 * time.Millisecond)
}

// writing returns a step whose format has the name of its table as the only argument.
func writing(kind writeKind, table, format string) *step {
	return &step{sql: fmt.Sprintf(format, table), locks: table, kind: kind}
}

// copyToArchive returns the step that copies all rows of a table to the archive of t.
func copyToArchive(t *table, from string) *step {
	st := writing(appendKind, t.name+archiveSuffix, "INSERT INTO %s SELECT * FROM "+from)
	st.source = from
	return st
}

// makeReport copies t to a new table in a transaction. The copy counts as a read of t.
func (s *session) makeReport(t *table) {
	name := fmt.Sprint(probePrefix, s.unique())
	create := writing(noKind, name, "CREATE TABLE %s AS SELECT "+jobColumns+" FROM "+t.name)
	create.source = t.name
	o := s.operation(string(report), s.anyLevel(), func() bool {
		if !s.exec(create) || s.readAs(t, "SELECT * FROM "+name, "") == nil {
			return false
		}
		create.reads, s.op.last().reads = s.op.last().reads, nil
		s.pause(200 * time.Millisecond)
		return true
	})
	if o.outcome == committed {
		s.operation("DROP of a report", autocommit, func() bool { return s.exec(writing(definitionKind, name, "DROP TABLE %s")) })
	}
}

// rotate renames t, and gives its name to a new table. It may copy the old one, and then drop it.
func (s *session) rotate(t *table) {
	suffix := pick(s, []string{keptSuffix, copiedSuffix, copiedSuffix})
	old := fmt.Sprint(t.name, suffix, s.unique())
	steps := []*step{
		writing(definitionKind, t.name, "ALTER TABLE %s RENAME TO "+old),
		{sql: t.definition(fixedColumns), locks: t.name},
	}
	if suffix == copiedSuffix {
		steps = append(steps, copyToArchive(t, old))
		if s.oneIn(3) {
			steps = append(steps, writing(definitionKind, old, "DROP TABLE %s"))
		}
	}
	s.runJob(rotation, s.anyLevel(), steps...)
}

// migrate rewrites a column of t, and then alters t in a way that all new rows fit.
func (s *session) migrate(t *table) {
	actions := []string{"ALTER a SET NOT NULL", "ALTER a DROP NOT NULL", "ALTER b SET DEFAULT 1"}
	if !t.goWriters { // these must know all columns
		actions = append(actions, fmt.Sprintf("ADD x%d bigint", s.unique()))
	}
	s.runJob(migration, s.anyLevel(),
		writing(changeKind, t.name, "UPDATE %s SET a = a + 0"),
		writing(definitionKind, t.name, "ALTER TABLE %s "+pick(s, actions)))
}

// archive moves all rows of t to its archive. Only READ COMMITTED must lock t first.
func (s *session) archive(t *table) {
	level := s.anyLevel()
	var steps []*step
	if level == readCommitted || s.oneIn(2) {
		steps = append(steps, writing(changeKind, t.name, "SELECT k FROM %s FOR UPDATE"))
	}
	empty := pick(s, []string{"DELETE FROM %s", "DELETE FROM %s WHERE k > 0", "TRUNCATE %s"})
	s.runJob(archiving, level, append(steps, copyToArchive(t, t.name), writing(changeKind, t.name, empty))...)
}

// readJobTables reads all tables among which a job has spread the rows of t, as if they were one.
// So a row in none of them is a lost write, and a row in two is a duplicate key.
func (s *session) readJobTables(t *table) bool {
	listing, ok := s.query(&step{sql: tableNames})
	if !ok {
		return false
	}
	all := &read{table: t.name, columns: fixedColumns}
	var copied []row
	for _, values := range listing.Rows {
		name := string(values[0])
		if !strings.HasPrefix(name, t.name) {
			continue
		}
		result, ok := s.query(&step{sql: fmt.Sprintf(`SELECT %s, saw FROM "%s"`, jobColumns, name)})
		if !ok {
			return false
		}
		rows := parseRows(t.name, result.FieldDescriptions, result.Rows).rows
		if strings.Contains(name, copiedSuffix) || strings.Contains(name, "@") {
			copied = append(copied, rows...)
		} else {
			all.rows = append(all.rows, rows...)
		}
	}
	// A job waits neither for a Go writer, nor for a node that it cannot reach.
	if t.goWriters || s.history.stale(s.now()) {
		keys, _ := contents(all)
		for _, r := range copied {
			if !keys[r.key] {
				all.rows = append(all.rows, r)
			}
			keys[r.key] = true
		}
	}
	s.op.last().reads = []*read{all}
	return true
}
