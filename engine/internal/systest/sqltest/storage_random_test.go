package sqltest

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func openScriptedDB(t *testing.T, nodes int, dialect string) *scriptedDB {
	var e *engine.Engine
	if nodes == 1 {
		e = enginetest.OpenEngine(t, engine.Options{})
	} else {
		e = enginetest.OpenNodes(t, nodes, 2, engine.Options{})[0]
	}
	conn := engine.NewConn(e)
	t.Cleanup(func() { conn.Close() })
	db := &scriptedDB{fatalf: t.Fatalf}
	db.query = func(stmt string) (all [][]string, _ error) {
		rows, err := conn.Query(t.Context(), stmt)
		if err != nil {
			return nil, err
		}
		defer rows.Close()
		for row := range rows.All() {
			var cells []string
			for _, v := range row {
				cells = append(cells, v.String())
			}
			all = append(all, cells)
		}
		return all, rows.Err()
	}
	db.run("SET dialect = '" + dialect + "'")
	db.run("SET strict = true")
	db.run("SET history = '1 day'")
	return db
}

// Each trial has seeds from -seed on. The seed also chooses the dialect and the number of nodes.
func TestRandomSchemasComeBack(t *testing.T) {
	for i, name := range slices.Sorted(maps.Keys(restoreTrials)) {
		for round := range testsize.Of(1, 1, 6) * *rounds {
			seed := *seed + uint64(round)
			variant := seed + uint64(i)
			dialect := []string{"standard", "duckdb", "postgres"}[variant%3]
			nodes := []int{1, 1, 1, 1, 3}[variant%5]
			t.Run(fmt.Sprintf("%s/seed=%d/nodes=%d", name, seed, nodes), func(t *testing.T) {
				restoreTrials[name](&restoreTrial{
					schemaGenerator: schemaGenerator{random: enginetest.NewRand(seed)},
					db:              openScriptedDB(t, nodes, dialect),
					other:           openScriptedDB(t, nodes, dialect),
					place:           "'" + t.TempDir() + "'",
				})
			})
		}
	}
}

// Release 4e2b92c8 has run 12-backup.sql, and then BACKUP INTO. So has bfda4836 with 13-backup.sql,
// and also before its DELETE, so that the index has format 2. The files must never change.
func TestABackupOfAReleaseHasAllObjectsAndRights(t *testing.T) {
	for _, name := range []string{"12-backup", "13-backup"} {
		t.Run(name, func(t *testing.T) { checkBackupOfRelease(t, "testdata/formats/"+name) })
	}
}

func checkBackupOfRelease(t *testing.T, place string) {
	script, err := os.ReadFile(place + ".sql")
	if err != nil {
		t.Fatal(err)
	}
	built, restored := openScriptedDB(t, 1, "duckdb"), openScriptedDB(t, 1, "duckdb")
	for line := range strings.Lines(string(script)) {
		built.run(strings.TrimSuffix(line, ";\n"))
	}
	restored.run("VERIFY BACKUP '" + place + "'")
	restored.run("RESTORE ALL FROM '" + place + "' WITH GRANTS")
	restored.expect(built.state())
	restored.expectNewIDs(withInitials(built.objects(), "t"))
}
