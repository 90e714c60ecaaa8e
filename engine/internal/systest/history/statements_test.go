//go:build unix

package history

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Each table has the key 0 from the start. Upserts meet at the keys above it, and each row of an
// INSERT or COPY has a key of its own, from firstFreshKey on.
const firstFreshKey = 100_000

// keyKind is what a table says about its column k.
type keyKind int

const (
	noKey       keyKind = iota // the only kind that CREATE OR REPLACE keeps
	declaredKey                // for ON CONFLICT; INSERTs are still plain
	enforcedKey                // INSERTs are changes
)

// table is a table of a round.
type table struct {
	name   string
	key    keyKind
	retain bool
	undo   bool // it has a history
	strict bool

	loadsOnce, goWriters bool // further ways in which the table of a job gets rows

	granted, grantUnknown bool // the outcome of the last GRANT or REVOKE

	changing sync.Mutex // held while a session changes the columns
	renaming sync.Mutex // held while a session has renamed the table

	mu    sync.Mutex
	added []string // the added columns, as far as the sessions know
}

func (t *table) addedColumns() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.added
}

func (t *table) setAddedColumns(columns []string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.added = columns
}

// definition returns the statement that creates t with these columns of numbers.
func (t *table) definition(columns []string) string {
	key, options := "", fmt.Sprint("constraints = ", t.key == enforcedKey)
	if t.strict {
		options = "strict = true"
	}
	if t.key != noKey {
		key = " PRIMARY KEY"
	}
	if t.retain {
		options += ", retain = '30 days', retain_by = at"
	}
	if t.undo {
		options += ", history = '1 day'"
	}
	return fmt.Sprintf("CREATE TABLE %s (k bigint%s, list text, at timestamp, saw bigint, %s bigint) WITH (%s)",
		t.name, key, strings.Join(columns, " bigint, "), options)
}

// statement sends one or a few statements about a table, and reports whether all have succeeded.
type statement func(s *session, t *table) bool

// read reads a table.
func (s *session) read(t *table) bool { return s.readAs(t, "SELECT * FROM "+t.name, "") != nil }

// readForUpdate locks a table and reads it.
func (s *session) readForUpdate(t *table) bool {
	return s.readAs(t, "SELECT * FROM "+t.name+" FOR UPDATE", t.name) != nil
}

// readAs returns the rows of a query for all rows of a table, or nil after an error.
func (s *session) readAs(t *table, sql, locks string) *read {
	st := &step{sql: sql, tables: []string{t.name}, locks: locks}
	if locks != "" {
		st.kind = changeKind
	}
	result, ok := s.query(st)
	if !ok {
		return nil
	}
	st.reads = []*read{parseRows(t.name, result.FieldDescriptions, result.Rows)}
	return st.reads[0]
}

// readAll reads all tables with one statement.
func (s *session) readAll(*table) bool {
	st := &step{}
	var queries []string
	for _, t := range s.defined {
		st.tables = append(st.tables, t.name)
		queries = append(queries, fmt.Sprintf("SELECT '%s' AS source, k, list, a, b FROM %[1]s", t.name))
	}
	st.sql = strings.Join(queries, " UNION ALL ")
	result, ok := s.query(st)
	if !ok {
		return false
	}
	for _, t := range s.defined {
		rows := slices.DeleteFunc(slices.Clone(result.Rows), func(values [][]byte) bool { return string(values[0]) != t.name })
		st.reads = append(st.reads, parseRows(t.name, result.FieldDescriptions, rows))
	}
	return true
}

const tableNames = "SELECT table_name FROM information_schema.tables ORDER BY 1"

// listTables asks for the names of all tables but those of disputes, probes and restored copies.
func (s *session) listTables(*table) bool {
	st := &step{sql: tableNames}
	result, ok := s.query(st)
	if ok {
		st.listing = []string{}
		for _, values := range result.Rows {
			name := string(values[0])
			if !strings.HasPrefix(name, disputePrefix) && !strings.HasPrefix(name, probePrefix) && !strings.HasPrefix(name, restoredPrefix) {
				st.listing = append(st.listing, name)
			}
		}
	}
	return ok
}

// newRows returns a step that adds up to three rows, the columns that it names, and the values of
// each row. It names the columns of numbers in any order.
func (s *session) newRows(t *table) (st *step, columns string, rows [][]string) {
	st = &step{locks: t.name, plain: t.key != enforcedKey && !t.undo, kind: appendKind}
	if t.key == enforcedKey {
		st.kind = changeKind
	}
	if s.rand.IntN(3) > 0 {
		st.names = t.addedColumns()
	}
	numbers := slices.Concat(fixedColumns, st.names)
	s.rand.Shuffle(len(numbers), func(i, j int) { numbers[i], numbers[j] = numbers[j], numbers[i] })
	for range 1 + s.rand.IntN(3) {
		element := s.unique()
		w := &write{table: t.name, key: firstFreshKey + element, element: element, columns: st.names, expired: t.retain && s.rand.IntN(3) == 0}
		values := []string{strconv.Itoa(w.key), strconv.Itoa(element), "2200-01-01"}
		if w.expired {
			values[2] = "2000-01-01"
		}
		for _, column := range numbers {
			values = append(values, strconv.Itoa(valueOf(column, w.key)))
		}
		st.writes, rows = append(st.writes, w), append(rows, values)
	}
	return st, "k, list, at, " + strings.Join(numbers, ", "), rows
}

// valuesClause returns the rows of newRows as VALUES.
func valuesClause(rows [][]string) string {
	var tuples []string
	for _, r := range rows {
		tuples = append(tuples, fmt.Sprintf("(%s, '%s', TIMESTAMP '%s', %s)", r[0], r[1], r[2], strings.Join(r[3:], ", ")))
	}
	return "VALUES " + strings.Join(tuples, ", ")
}

func (s *session) insert(t *table) bool {
	st, columns, rows := s.newRows(t)
	st.sql = fmt.Sprintf("INSERT INTO %s (%s) %s", t.name, columns, valuesClause(rows))
	return s.exec(st)
}

// insertSelect is insertFrom any table. Under a key it reads no other, because a retry would lock
// the two in any order.
func (s *session) insertSelect(t *table) bool {
	if t.key == enforcedKey {
		return s.insertFrom(t, t)
	}
	return s.insertFrom(t, pick(s, s.defined))
}

// insertFrom inserts the rows of a query that takes a few milliseconds. They keep the last element
// that it has read in key 0 of source.
func (s *session) insertFrom(t, source *table) bool {
	st, columns, rows := s.newRows(t)
	checked := t.strict || t.undo || t.key == enforcedKey
	if checked && source == t {
		st.kind = changeKind
	}
	st.source = source.name
	st.sourceCounts = s.op.level == serializable || s.op.level == autocommit && s.serializable && checked
	st.sql = fmt.Sprintf("INSERT INTO %s (saw, %s) "+
		"SELECT (SELECT max(split_part(list, ' ', -1)::bigint) FROM %s WHERE k = 0), v.* FROM (%s) v "+
		"WHERE (SELECT count(*) FROM RANGE(%d) AS r (i) WHERE i %% 7 = 1) >= 0",
		t.name, columns, source.name, valuesClause(rows), s.rand.IntN(200_000))
	return s.exec(st)
}

// copyIn sends its rows slowly, so that the COPY is open across the statements of others. It never
// waits for one of these, because they may wait for it.
func (s *session) copyIn(t *table) bool {
	st, columns, rows := s.newRows(t)
	st.sql = fmt.Sprintf("COPY %s (%s) FROM STDIN", t.name, columns)
	var parts []io.Reader
	for _, values := range rows {
		parts = append(parts, delay(s.rand.Int64N(int64(30*time.Millisecond))), strings.NewReader(strings.Join(values, "\t")+"\n"))
	}
	ok := s.copyFrom(st, io.MultiReader(parts...))
	st.sql += fmt.Sprint(" ", rows)
	return ok
}

// delay is an empty stream that takes its time.
type delay time.Duration

func (d delay) Read([]byte) (int, error) {
	time.Sleep(time.Duration(d))
	return 0, io.EOF
}

// appending returns a step that appends a new element to the list of a key, and the values of k,
// list, a and b if the row is new.
func (s *session) appending(t *table, key int) (st *step, values string) {
	w := &write{table: t.name, key: key, element: s.unique()}
	return &step{locks: t.name, kind: changeKind, writes: []*write{w}}, fmt.Sprintf("%d, '%d', %d, %d", key, w.element, valueOf("a", key), valueOf("b", key))
}

func (s *session) update(t *table) bool {
	st, _ := s.appending(t, 0)
	st.sql = fmt.Sprintf("UPDATE %s SET list = list || ' %d' WHERE k = 0", t.name, st.writes[0].element)
	return s.exec(st)
}

// upsert appends with ON CONFLICT or MERGE to a key that other sessions are just making, too.
func (s *session) upsert(t *table) bool {
	st, values := s.appending(t, 1+int(s.upserts.Add(1))/4+s.rand.IntN(2))
	if t.key != noKey && s.rand.IntN(3) > 0 {
		st.sql = fmt.Sprintf("INSERT INTO %s (k, list, a, b) VALUES (%s) "+
			"ON CONFLICT (k) DO UPDATE SET list = %[1]s.list || ' ' || excluded.list", t.name, values)
	} else {
		st.sql = fmt.Sprintf("MERGE INTO %s USING (VALUES (%s)) s (k, list, a, b) ON %[1]s.k = s.k "+
			"WHEN MATCHED THEN UPDATE SET list = %[1]s.list || ' ' || s.list "+
			"WHEN NOT MATCHED THEN INSERT (k, list, a, b) VALUES (s.k, s.list, s.a, s.b)", t.name, values)
	}
	return s.exec(st)
}

// deleteRow deletes a row that the session has inserted, or else is update.
func (s *session) deleteRow(t *table) bool {
	i := slices.IndexFunc(s.inserted, func(w *write) bool { return w.table == t.name })
	if i < 0 {
		return s.update(t)
	}
	key, element := s.inserted[i].key, s.inserted[i].element
	s.inserted = slices.Delete(s.inserted, i, i+1)
	st := writing(changeKind, t.name, "DELETE FROM %s WHERE k = "+strconv.Itoa(key))
	st.writes = []*write{{table: t.name, key: key}}
	result, ok := s.query(st)
	if ok && result.CommandTag.RowsAffected() == 0 {
		st.writes, st.notFound = nil, element
	}
	return ok
}

// replace replaces a table by a copy, or is update if the copy would lack its key or retention.
func (s *session) replace(t *table) bool {
	if t.key != noKey || t.retain {
		return s.update(t)
	}
	return s.exec(&step{sql: fmt.Sprintf("CREATE OR REPLACE TABLE %s AS FROM %[1]s", t.name), locks: t.name, kind: definitionKind, replaces: true})
}

// recreate reads a table, drops it, and makes it again with these rows. It needs a transaction.
func (s *session) recreate(t *table) bool {
	r := s.readAs(t, "SELECT * FROM "+t.name+" FOR UPDATE", t.name)
	if r == nil || len(r.rows) == 0 {
		return false
	}
	var tuples []string
	for _, row := range r.rows {
		values := []string{strconv.Itoa(row.key), "'" + strings.Trim(fmt.Sprint(row.list), "[]") + "'"}
		for _, value := range row.values {
			if value == 0 {
				values = append(values, "NULL")
			} else {
				values = append(values, strconv.Itoa(value))
			}
		}
		tuples = append(tuples, "("+strings.Join(values, ", ")+")")
	}
	fill := fmt.Sprintf("INSERT INTO %s (k, list, %s) VALUES %s", t.name, strings.Join(r.columns, ", "), strings.Join(tuples, ", "))
	return s.exec(&step{sql: "DROP TABLE " + t.name, locks: t.name, kind: definitionKind, replaces: true}) &&
		s.exec(&step{sql: t.definition(r.columns), locks: t.name}) &&
		s.exec(&step{sql: fill, locks: t.name})
}

func (s *session) vacuum(t *table) bool {
	return s.exec(&step{sql: "VACUUM " + t.name, locks: t.name})
}
