package sqltest

import (
	"maps"
	"slices"
	"strings"
)

// A restoreTrial has two empty databases, and an empty place for backups as a literal.
type restoreTrial struct {
	schemaGenerator
	db, other *scriptedDB
	place     string
}

var restoreTrials = map[string]func(*restoreTrial){
	"at":      (*restoreTrial).restoreAt,
	"undrop":  (*restoreTrial).undrop,
	"schema":  (*restoreTrial).undropSchema,
	"all":     (*restoreTrial).restoreAll,
	"objects": (*restoreTrial).restoreObjects,
	"sql":     (*restoreTrial).replayDump,
}

// restoreAt compares with a twin that has had the renames and grants, but not the mistakes.
func (r *restoreTrial) restoreAt() {
	r.build(r.db, r.other)
	r.db.run("SET VARIABLE earlier = NOW()")
	for range 6 {
		r.change(r.db, 4, slices.Concat(randomMistakes, randomRows, randomAdditions))
		r.change(r.db, 2, slices.Concat(randomRenames, randomMoves, randomRights), r.other)
	}
	r.change(r.db, 2, []string{"ALTER SEQUENCE <q> RESTART"})
	tables := withInitials(r.db.objects(), "t")
	r.db.run("RESTORE TABLE " + strings.Join(tables, ", ") + " AT (TIMESTAMP => GETVARIABLE('earlier'))")
	r.db.expect(r.other.state())
	r.db.expectNewIDs(tables)
}

// undrop compares with a twin that has kept its tables.
func (r *restoreTrial) undrop() {
	r.build(r.db, r.other)
	r.change(r.db, 10, slices.Concat(randomMistakes, randomMoves), r.other)
	tables := withInitials(r.db.objects(), "t")
	list := strings.Join(tables, ", ")
	r.db.run("DROP TABLE " + list + " CASCADE")
	r.change(r.db, 8, randomRenames, r.other)
	r.db.run("UNDROP TABLE " + list + " CASCADE")
	r.other.unpopulate()
	want := r.other.state()
	r.db.expect(want, r.other.objects()...)

	r.db.run("DROP TABLE " + list + " CASCADE")
	r.change(r.db, 6, []string{"DROP {MACRO <f>|{TYPE <e>|DOMAIN <d>|SEQUENCE <q>|SCHEMA <s>} CASCADE}"})
	r.db.run("UNDROP TABLE " + list + " CASCADE")
	r.db.expect(want, slices.Concat(tables, r.db.objects())...) // Unused objects stay dropped.
	r.db.expectNewIDs(tables)
}

// unpopulate leaves the materialized views as UNDROP does.
func (db *scriptedDB) unpopulate() {
	for _, name := range withInitials(db.objects(), "m") {
		db.run("REFRESH MATERIALIZED VIEW " + name + " WITH NO DATA")
	}
}

// undropSchema gets a schema back from its history, and then from a backup.
func (r *restoreTrial) undropSchema() {
	r.schema = "s0"
	r.db.run("CREATE SCHEMA s0")
	r.build(r.db)
	r.change(r.db, 10, randomMistakes)
	r.db.run("BACKUP INTO " + r.place)
	want, tables := r.db.state(), withInitials(r.db.objects(), "t")
	r.db.unpopulate()
	unpopulated, views := r.db.state(), withInitials(r.db.objects(), "vm")
	r.db.run("DROP SCHEMA s0 CASCADE")
	r.db.run("UNDROP SCHEMA s0 CASCADE")
	r.db.expect(unpopulated, slices.Concat(tables, views, r.db.objects())...)
	r.db.run("DROP SCHEMA s0 CASCADE")
	r.db.run("RESTORE SCHEMA s0 FROM " + r.place + " WITH GRANTS")
	r.db.expect(want)
	r.db.expectNewIDs(tables)
}

func (r *restoreTrial) buildAndBackUp() schemaState {
	r.build(r.db)
	into := r.random.IntN(4) > 0
	if into {
		r.db.run("BACKUP INTO " + r.place) // The next one reuses its files.
	}
	r.change(r.db, 12, slices.Concat(randomMistakes, randomRenames, randomMoves))
	if into {
		r.db.run("BACKUP INTO " + r.place)
	} else {
		r.db.run("BACKUP TO " + r.place)
	}
	r.db.run("VERIFY BACKUP " + r.place)
	return r.db.state()
}

func (r *restoreTrial) restoreAll() {
	want := r.buildAndBackUp()
	objects := r.db.objects()
	tables := withInitials(objects, "t")
	r.other.script = slices.Concat(r.db.script, []string{"-- In an empty database:"}, r.other.script)
	r.other.run("RESTORE ALL FROM " + r.place)
	r.other.expect(want)
	r.other.expectNewIDs(tables)

	r.change(r.db, 25, slices.Concat(randomBasics, randomRows, randomAdditions, randomMistakes,
		randomRenames, randomMoves, randomRights, randomLosses))
	changed := r.db.state()
	restore := "RESTORE ALL FROM " + r.place + " REPLACE WITH GRANTS"
	// Tables and views that the backup lacks stay. They keep the new labels of their enums, and may
	// be in the way, as with a foreign key. Without them, all must come back.
	if r.db.try(restore) {
		r.db.expect(want, withInitials(objects, "sdqftvmrg")...)
	} else {
		r.db.expect(changed)
	}
	for _, name := range withInitials(r.db.objects(), "tvm") {
		if want[name] == nil {
			r.db.try("DROP " + kindAndName(name) + " CASCADE")
		}
	}
	r.db.run(restore)
	r.db.expect(want, slices.Sorted(maps.Keys(want))...)
	r.db.expectNewIDs(tables)
}

// replayDump runs the statements of .dump in an empty database. A dump has no roles and rights.
func (r *restoreTrial) replayDump() {
	r.build(r.db)
	r.change(r.db, 12, slices.Concat(randomMistakes, randomRenames, randomMoves))
	steps, err := r.db.query("SHOW CREATE ALL OBJECTS")
	if err != nil {
		r.db.fail("%v", err)
	}
	r.other.script = slices.Concat(r.db.script, []string{"-- In an empty database:"}, r.other.script)
	for _, step := range steps {
		statement, query := step[0], step[1]
		if query == "NULL" {
			r.other.run(statement)
		} else if rows := r.db.read(query); rows != nil {
			r.other.run(statement + " " + tuplesOf(rows))
		}
	}
	r.other.run("SET strict = true")
	for _, name := range withInitials(r.db.objects(), "edqftvm") {
		want := r.db.describe(name)
		if strings.Contains(strings.Join(want, " "), "SELECT * FROM "+name+": an error") {
			continue // the owner of the view lacks a privilege
		}
		if got := r.other.describe(name); !slices.Equal(got, want) {
			r.other.fail("%s differs\ngot:\n%s\nwant:\n%s", name, strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	}
	r.other.expectNewIDs(withInitials(r.db.objects(), "t"))
}

// tuplesOf returns rows as they follow VALUES.
func tuplesOf(rows [][]string) string {
	var tuples []string
	for _, row := range rows {
		tuples = append(tuples, strings.ReplaceAll("('"+strings.Join(row, "', '")+"')", "'NULL'", "NULL"))
	}
	return strings.Join(tuples, ", ")
}

// restoreObjects damages and restores one object of each kind. Nothing else may change.
func (r *restoreTrial) restoreObjects() {
	want := r.buildAndBackUp()
	for _, initial := range strings.Split("sedqftvmr", "") {
		placeholder := "<" + initial + ">"
		name, _ := r.fill(r.db, placeholder)
		object := kindAndName(name)
		damage := []string{"DROP " + object, "ALTER " + object + " OWNER TO <r>"}
		switch initial {
		case "r":
			damage[1] = "{GRANT <g> TO @|REVOKE <g> FROM @|ALTER ROLE @ CREATEROLE}"
		case "f":
			damage = append(damage, "CREATE OR REPLACE MACRO @(x) AS x + <#>")
		case "s", "q":
			damage = append(damage, "GRANT ALL ON "+object+" TO <g>")
		case "t":
			damage = append(damage, "GRANT ALL ON @ TO <g>", "UPDATE @ SET a1 = #", "ALTER TABLE @ ADD a# INT")
		case "v", "m":
			damage = append(damage, "GRANT ALL ON @ TO <g>")
		}
		r.change(r.db, 3, []string{strings.ReplaceAll("{"+strings.Join(damage, "|")+"}", "@", name)})
		r.db.run("RESTORE " + object + " FROM " + r.place + " REPLACE WITH GRANTS")
		r.db.expect(want, name)
	}
	r.db.expect(want)
}
