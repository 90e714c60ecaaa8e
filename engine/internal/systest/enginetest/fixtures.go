package enginetest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
)

// CreateOn runs a statement on some engines, which cut its table into chunks of the given size.
func CreateOn(t *testing.T, stmt string, chunkRows int, engines ...*engine.Engine) {
	t.Helper()
	for _, e := range engines {
		Core(e).ChunkRows = chunkRows
		if _, err := e.Exec(t.Context(), stmt); err != nil {
			t.Fatal(err)
		}
	}
}

// MakeWindowTable makes a table w(id, k, i, f, s, big) with ties and NULLs.
func MakeWindowTable(t *testing.T, e *engine.Engine, rows int) {
	QueryAll(t, e, `CREATE TABLE w AS SELECT id, NULLIF(h % 5, 2) k, NULLIF(h // 5 % 11 - 4, 1) i, NULLIF(h // 55 % 1009 - 500, 3) / 8 f,
		's' || NULLIF(h // 7 % 6, 0) s, CASE h % 9 WHEN 0 THEN -9223372036854775808 WHEN 1 THEN 9223372036854775807 WHEN 2 THEN NULL ELSE h % 4 END big
		FROM (SELECT id, id * id % 1000003 * 7919 % 1000003 h FROM RANGE(?) id)`, rows)
}

// WithTies opens an engine with a table o, whose columns have ties and NULLs.
func WithTies(t *testing.T, rows int, o engine.Options) *engine.Engine {
	e := OpenEngine(t, o)
	Core(e).ChunkRows = rows / 5
	QueryAll(t, e, `CREATE TABLE o AS SELECT id, NULLIF(h % 53, 7) a, NULLIF(h // 53 % 47, 3) b, 's' || NULLIF(h % 11, 0) s
		FROM (SELECT id, id * id % 1000003 * 7919 % 1000003 h FROM RANGE(?) id)`, rows)
	return e
}

// Grow makes a table of pieces: the first by CREATE TABLE or LOAD, the others by INSERT or LOAD.
func Grow(t *testing.T, q engine.Querier, r *rand.Rand, name string, table Table, pieces int) {
	t.Helper()
	var columns []string
	for _, c := range table.Columns {
		columns = append(columns, c.Name+" "+c.Type.String())
	}
	list := "(" + strings.Join(columns, ", ") + ")"
	RowsOf(t, q, "CREATE TABLE "+name+" "+list)
	cuts := []int{0, len(table.Rows)}
	for range pieces - 1 {
		cuts = append(cuts, r.IntN(len(table.Rows)+1))
	}
	slices.Sort(cuts)
	for i, lo := range cuts[1:] {
		file := WriteSoR(t, Table{Columns: table.Columns, Rows: table.Rows[cuts[i]:lo]})
		if r.IntN(2) == 0 {
			RowsOf(t, q, "LOAD '"+file+"' INTO "+name+" WITH (append=true)")
			continue
		}
		part := fmt.Sprint("piece_of_", name)
		RowsOf(t, q, "LOAD '"+file+"' INTO "+part+" "+list)
		RowsOf(t, q, "INSERT INTO "+name+" SELECT * FROM "+part)
		RowsOf(t, q, "DROP TABLE "+part)
	}
}
