package sqltest

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// A scriptedDB is a database that records its changes, and prints them when a test fails.
type scriptedDB struct {
	query  func(stmt string) ([][]string, error)
	fatalf func(format string, args ...any)
	script []string
	names  []string // caches objects
}

func (db *scriptedDB) fail(format string, args ...any) {
	db.fatalf("%s\nafter:\n%s", fmt.Sprintf(format, args...), strings.Join(db.script, "\n"))
}

// read returns the sorted rows of a statement that must succeed.
func (db *scriptedDB) read(stmt string) [][]string {
	rows, err := db.query(stmt)
	if err != nil {
		db.fail("%s: %v", stmt, err)
	}
	slices.SortFunc(rows, slices.Compare)
	return rows
}

var changesNames = regexp.MustCompile(`^(CREATE|DROP|UNDROP|RESTORE)|RENAME TO|SET SCHEMA`)

func (db *scriptedDB) record(stmt string) {
	db.script = append(db.script, stmt+";")
	if changesNames.MatchString(stmt) {
		db.names = nil
	}
}

func (db *scriptedDB) run(stmt string) {
	db.read(stmt)
	db.record(stmt)
}

// try runs a statement that may be refused, as when a name is taken or an object has dependents.
func (db *scriptedDB) try(stmt string) bool {
	_, err := db.query(stmt)
	if err != nil {
		stmt = fmt.Sprintf("-- %s: %q", stmt, err)
	}
	db.record(stmt)
	return err == nil
}

// answer returns the sorted rows of a statement, or that it fails.
func (db *scriptedDB) answer(stmt string) string {
	rows, err := db.query(stmt)
	if err != nil {
		return "an error"
	}
	slices.SortFunc(rows, slices.Compare)
	return fmt.Sprint(rows)
}

var generatedName = regexp.MustCompile(`(?:s\d+\.|\b)[a-z]\d+\b`)

func generatedNames(rows [][]string) []string {
	names := generatedName.FindAllString(fmt.Sprint(rows), -1)
	slices.Sort(names)
	return slices.Compact(names)
}

func (db *scriptedDB) objects() []string {
	if db.names == nil {
		db.names = generatedNames(db.read("SELECT name FROM (SHOW GRANTS) g UNION ALL SELECT rolname FROM pg_roles"))
	}
	return db.names
}

// parts returns the columns, constraints or indexes of a table that have one of the initials.
func (db *scriptedDB) parts(table, initials string) []string {
	if initials != "c" && initials != "x" {
		var columns []string
		for _, row := range db.read("DESCRIBE " + table) {
			columns = append(columns, row[0])
		}
		return withInitials(columns, initials)
	}
	names := withInitials(generatedNames(db.read("SHOW CREATE TABLE "+table)), initials)
	if schema, _, ok := strings.Cut(table, "."); ok && initials == "x" {
		for i := range names {
			names[i] = schema + "." + names[i]
		}
	}
	return names
}

// A schemaState has lines with the definition, rights and answers of each object, by its name.
type schemaState map[string][]string

// state has the rights of all objects, and describes the named ones, or else all.
func (db *scriptedDB) state(names ...string) schemaState {
	state := schemaState{}
	for _, row := range db.read("SHOW GRANTS") {
		kind, name, owner, grantee := row[0], row[1], row[2], row[3]
		if kind == "role" {
			name = grantee
		} else if name == "NULL" {
			name = owner
		}
		state[name] = append(state[name], strings.Join(row, " "))
	}
	for _, name := range db.objects() {
		if names == nil || slices.Contains(names, name) {
			state[name] = append(state[name], db.describe(name)...)
		}
	}
	return state
}

// SHOW CREATE TABLE has the next value of an identity, which never goes back; see expectNewIDs.
var nextIdentity = regexp.MustCompile(` \(START WITH \d+\)`)

func (db *scriptedDB) describe(name string) (lines []string) {
	read := func(stmt string) {
		text := fmt.Sprint(db.read(strings.ReplaceAll(stmt, "@", name)))
		lines = append(lines, nextIdentity.ReplaceAllString(text, ""))
	}
	ask := func(stmt string) {
		stmt = strings.ReplaceAll(stmt, "@", name)
		lines = append(lines, stmt+": "+db.answer(stmt))
	}
	switch initialOf(name) {
	case "r", "g":
		read("SELECT rolinherit, rolcreaterole, rolcreatedb, rolcanlogin FROM pg_roles WHERE rolname = '@'")
	case "e":
		read("SELECT enum_range(CAST(NULL AS @))")
	case "d":
		read("SELECT TRY_CAST(-n AS @) FROM range(10) r(n)")
	case "q":
		read("SELECT start_value, min_value, max_value, increment_by FROM pg_sequences " +
			"WHERE concat(schemaname, '.', sequencename) IN ('@', 'public.@')")
	case "f":
		read("SELECT @(1), @(10)")
	case "v", "m":
		read("SHOW CREATE TABLE @")
		// A type that was renamed and got its name back has gained its schema.
		lines[0] = strings.ReplaceAll(lines[0], "AS public.e", "AS e")
		ask("SELECT * FROM @") // The owner may lack a privilege.
		ask("SELECT MAX(e1) FROM @")
	case "t":
		read("SHOW CREATE TABLE @")
		read("SELECT * FROM @")
		for _, column := range db.parts(name, "e") {
			read(fmt.Sprintf("SELECT MIN(%s), MAX(%[1]s) FROM @", column))
		}
		for _, column := range db.parts(name, "kadp") { // The constraints are enforced.
			db.read("BEGIN")
			ask("UPDATE @ SET " + column + " = -9999")
			db.read("ROLLBACK")
		}
	}
	return lines
}

// expect compares the named objects, or else all.
func (db *scriptedDB) expect(want schemaState, names ...string) {
	got := db.state(names...)
	if names == nil {
		all := maps.Clone(got)
		maps.Copy(all, want)
		names = slices.Sorted(maps.Keys(all))
	}
	for _, name := range names {
		if !slices.Equal(got[name], want[name]) {
			db.fail("%s differs\ngot:\n%s\nwant:\n%s", name, strings.Join(got[name], "\n"), strings.Join(want[name], "\n"))
		}
	}
}

// expectNewIDs checks that sequences and identities continue beyond the values in the tables.
func (db *scriptedDB) expectNewIDs(tables []string) {
	for _, table := range tables {
		key := db.parts(table, "k")[0]
		db.run(fmt.Sprintf("INSERT INTO %s (%s) VALUES (-5000)", table, key))
		for _, column := range db.parts(table, "in") {
			last := db.read(fmt.Sprintf("SELECT %s FROM %s ORDER BY ABS(%s) DESC, 1 DESC LIMIT 1", key, table, column))
			if last[0][0] != "-5000" {
				db.fail("%s.%s has gone back", table, column)
			}
		}
	}
}
