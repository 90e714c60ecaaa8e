package clusters

import (
	"fmt"
	"strings"
	"testing"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/enginetest"
)

// All nodes have objects with the same names, and others, with their number for #, that use these.
const sameNames = `CREATE TABLE buyers (id INT PRIMARY KEY); INSERT INTO buyers VALUES (#), (9);
	CREATE TABLE plain AS SELECT # AS n; CREATE VIEW common AS SELECT plain.n FROM plain;
	CREATE SEQUENCE ids START #00; CREATE TYPE mood AS ENUM ('m#'); CREATE MACRO plus(x) AS x + #;
	CREATE TABLE orders# (buyer INT REFERENCES buyers ON DELETE CASCADE, id INT DEFAULT nextval('ids'), m mood);
	CREATE VIEW all# AS SELECT concat_ws(' ', buyers.id, o.id, m, n, plus(10)) AS s
		FROM orders# o JOIN buyers ON buyer = buyers.id, common`

func TestReferencesFollowWhenAJoinRenamesObjects(t *testing.T) {
	// The numbers of earlier tables decide which objects are older, and which node founds the log.
	for _, earlier := range [][]int{{0, 3, 6}, {6, 3, 0}} {
		mesh := cluster.NewMesh()
		var last *engine.Engine
		run := func(script string, node int) (answer string) {
			for text := range strings.SplitSeq(strings.ReplaceAll(script, "#", fmt.Sprint(node+1)), ";") {
				answer = enginetest.ShowRows(enginetest.RowsOf(t, last, text))
			}
			return answer
		}
		for node, tables := range earlier {
			o := engine.Options{Dir: t.TempDir(), Strict: true}
			last = enginetest.OpenEngine(t, o)
			for i := range tables {
				run(fmt.Sprintf("CREATE TABLE t#_%d (a INT PRIMARY KEY)", i), node)
			}
			run(sameNames, node)
			if err := last.Close(); err != nil { // only a newly opened node may join
				t.Fatal(err)
			}
			last = enginetest.OpenEngine(t, o)
			enginetest.JoinMesh(t, last, 2, mesh.Join(fmt.Sprint("node", node)))
		}
		for node := range earlier {
			got := run("INSERT INTO orders# (buyer, m) VALUES (#, 'm#'); DELETE FROM buyers WHERE id = 9; FROM all#", node)
			if want := run("SELECT '# #00 m# # 1#'", node); got != want {
				t.Errorf("%v: got %s, want %s", earlier, got, want)
			}
		}
	}
}
