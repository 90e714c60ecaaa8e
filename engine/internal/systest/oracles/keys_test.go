package oracles

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/column"
	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// keyedRows is enough for Bloom filters. The rows have the keys numbered from 0 on.
const keyedRows = 4500

// keyColumn is a type, and then spellings of one value. In these, # is a number that stands for the
// key, and is 0 for the first.
type keyColumn []string

var (
	md5Key     = keyColumn{"VARCHAR", "MD5(#::VARCHAR)"}
	someSecond = "(TIMESTAMP '2001-01-01' + # * INTERVAL 1 SECOND)"
	randomKeys = map[string][]keyColumn{
		"md5":     {md5Key},
		"uuid":    {{"UUID", "MD5(#::VARCHAR)::UUID", "UPPER(MD5(#::VARCHAR))::UUID"}},
		"int":     {{"BIGINT", "# - 5000"}},
		"float":   {{"DOUBLE", "# / 4", "(0 - #) / -4"}},
		"decimal": {{"DECIMAL(12, 2)", "(# / 100)::DECIMAL(12, 2)", "(# / 100)::DECIMAL(14, 4)"}},
		"leaf":    {{"DECIMAL(18, 2)", "(# / 100)::DECIMAL(18, 2)", "(# / 100)::DECIMAL(14, 4)"}},
		"wide":    {{"DECIMAL(30, 2)", "(# || '00000000000000000.5')::DECIMAL(30, 2)"}},
		"digits":  {{"DECIMAL(30, 0)", "#::DECIMAL(30, 0)", "#"}},
		"date":    {{"DATE", "DATE '2001-01-01' + #"}},
		"time": {{"TIMESTAMP", someSecond, "STRFTIME(" + someSecond + ", '%Y-%m-%dT%H:%M:%S.000Z')",
			"STRFTIME(" + someSecond + " + INTERVAL 1 HOUR, '%Y-%m-%d %H:%M:%S+01:00')"}},
		"interval": {{"INTERVAL", "(# || ' minutes')::INTERVAL", "(# * 60 || ' seconds')::INTERVAL"}},
		"two":      {{"INT", "# % 1000"}, {"INT", "# // 1000"}},
		"three":    {{"BOOL", "(# % 2 = 0)"}, {"VARCHAR", "'t' || # % 3"}, md5Key},
	}
)

// keyedTable is a table t with a key, the number id of that key, and a counter n.
type keyedTable struct {
	key    []keyColumn
	r      *rand.Rand
	counts map[int]int // by id
}

func newKeyedTable(t *testing.T, e *Engine, key []keyColumn) *keyedTable {
	k := &keyedTable{key: key, r: NewRand(6), counts: map[int]int{}}
	var columns, names []string
	for i, c := range key {
		columns = append(columns, fmt.Sprintf("k%d %s", i, c[0]))
		names = append(names, fmt.Sprint("k", i))
	}
	RowsOf(t, e, fmt.Sprintf("CREATE TABLE t (%s, id INT, n INT, UNIQUE (%s)) WITH (constraints = true)", strings.Join(columns, ", "), strings.Join(names, ", ")))
	for lo := 0; lo < keyedRows; lo += keyedRows / 3 {
		CreateOn(t, fmt.Sprintf("INSERT INTO t SELECT %s FROM RANGE(%d, %d) r(i)", k.row("i"), lo, lo+keyedRows/3), 1100, e)
	}
	RowsOf(t, e, "INSERT INTO t (n) VALUES (0), (0)")
	for id := range keyedRows {
		k.counts[id] = 0
	}
	return k
}

// values returns a key in any of its spellings.
func (k *keyedTable) values(id any) (values []string) {
	for _, c := range k.key {
		values = append(values, strings.ReplaceAll(c[1+k.r.IntN(len(c)-1)], "#", fmt.Sprintf("(%v * 618041 %% 1000003)", id)))
	}
	return values
}

func (k *keyedTable) row(id any) string {
	return fmt.Sprintf("%s, %v, 0", strings.Join(k.values(id), ", "), id)
}

func (k *keyedTable) where(id int) string {
	conds := k.values(id)
	for i, v := range conds {
		conds[i] = fmt.Sprintf("k%d = %s", i, v)
	}
	return " WHERE " + strings.Join(conds, " AND ")
}

// step runs a random change of one of a few keys, and checks its outcome and a query.
func (k *keyedTable) step(t *testing.T, db Querier) {
	id := k.r.IntN(12) * 500
	_, exists := k.counts[id]
	stmt, affects, violates := "INSERT INTO t VALUES ("+k.row(id)+")", !exists, false
	switch k.r.IntN(6) {
	case 0:
		violates = exists
		k.counts[id] += 0
	case 1:
		stmt += ", (" + k.row(1) + ") ON CONFLICT DO NOTHING"
		k.counts[id] += 0
	case 2:
		stmt, affects = stmt+" ON CONFLICT DO UPDATE SET n = 0", true
		k.counts[id] = 0
	case 3:
		stmt, affects = "DELETE FROM t"+k.where(id), exists
		delete(k.counts, id)
	case 4:
		stmt, affects, violates = stmt+", ("+k.row(id%keyedRows+1)+")", false, true
	default:
		stmt, affects = "UPDATE t SET n = n + 1"+k.where(id), exists
		if exists {
			k.counts[id]++
		}
	}
	result, err := Finish(db.Query(t.Context(), stmt))
	if violates != errors.Is(err, ErrConstraint) || !violates && err != nil || affects != (result.Rows == 1) {
		t.Fatalf("%s: %d rows, %v; the key existed: %v", stmt, result.Rows, err, exists)
	}
	id += k.r.IntN(2)
	var want [][]Value
	if n, ok := k.counts[id]; ok {
		want = [][]Value{{IntValue(int64(id)), IntValue(int64(n))}}
	}
	query := "SELECT id, n FROM t" + k.where(id) + []string{"", " ORDER BY n LIMIT 2"}[k.r.IntN(2)]
	if err := SameRows(RowsOf(t, db, query), want); err != nil {
		t.Fatalf("%s: %v", query, err)
	}
}

func (k *keyedTable) steps(t *testing.T, db Querier) {
	for range testsize.Of(4, 10, 12) {
		k.step(t, db)
	}
}

func TestRandomKeysAgreeWithAMap(t *testing.T) {
	for _, name := range slices.Sorted(maps.Keys(randomKeys)) {
		t.Run(name, func(t *testing.T) {
			e := OpenEngine(t, Options{Threads: 2})
			k := newKeyedTable(t, e, randomKeys[name])
			k.steps(t, e)
			conn, before := NewConn(e), maps.Clone(k.counts)
			RowsOf(t, conn, "BEGIN")
			k.steps(t, conn)
			RowsOf(t, conn, "ROLLBACK")
			k.counts = before
			k.steps(t, e)
		})
	}
}

func TestRandomKeysInADirectory(t *testing.T) {
	for _, name := range []string{"three", "time"} {
		o := Options{Threads: 2, Dir: t.TempDir()}
		e := OpenEngine(t, o)
		k := newKeyedTable(t, e, randomKeys[name])
		k.steps(t, e)
		RowsOf(t, e, "VACUUM")
		k.steps(t, e)
		if err := e.Close(); err != nil {
			t.Fatal(err)
		}
		k.steps(t, OpenEngine(t, o))
	}
}

func TestRandomKeysInACluster(t *testing.T) {
	nodes := OpenNodes(t, 3, 1, Options{Threads: 2})
	k := newKeyedTable(t, nodes[0], randomKeys["md5"])
	for _, e := range nodes {
		k.steps(t, e)
	}
}

func TestConcurrentWritersInsertEachRandomKeyOnce(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 2})
	newKeyedTable(t, e, []keyColumn{{"BIGINT", "#"}})
	const keys = 40
	var inserted atomic.Int64
	var writers sync.WaitGroup
	for seed := range uint64(3) {
		writers.Go(func() {
			for _, i := range NewRand(seed).Perm(2 * keys) {
				id, found := keyedRows-keys+i, 0
				key := int64(id) * 618041 % 1000003
				result, err := e.Exec(t.Context(), "INSERT INTO t VALUES (?, ?, 0)", key, id)
				if errors.Is(err, ErrConstraint) {
					_, err = e.Exec(t.Context(), "UPDATE t SET n = n + 1 WHERE k0 = ?", key)
				}
				inserted.Add(result.Rows)
				err = errors.Join(err, e.QueryRow(t.Context(), "SELECT id FROM t WHERE k0 = ?", key).Scan(&found))
				if err != nil || found != id {
					t.Errorf("row %d: found %d, %v", id, found, err)
				}
				if i%8 == 0 {
					Core(e).Node.Evict()
				}
			}
		})
	}
	writers.Wait()
	if updates := RowsOf(t, e, "SELECT SUM(n) FROM t")[0][0].Int; inserted.Load() != keys || updates != 5*keys {
		t.Errorf("%d rows were inserted, and %d updated", inserted.Load(), updates)
	}
}

func TestBloomFiltersFollowAlteredColumns(t *testing.T) {
	e := OpenEngine(t, Options{})
	RowsOf(t, e, "CREATE TABLE t (a INT UNIQUE, b INT UNIQUE, id INT)")
	RowsOf(t, e, "INSERT INTO t SELECT i * 10, i * 20, i FROM RANGE(5000) r(i)")
	for _, c := range []struct {
		action string
		want   int64
	}{
		{"ADD c INT DEFAULT 400", 40},
		{"DROP a, RENAME b TO a", 20},
		{"ALTER a TYPE DOUBLE USING a * 2", 10},
		{"DROP a, ADD a INT DEFAULT 400", 4999},
	} {
		RowsOf(t, e, "ALTER TABLE t "+c.action)
		for _, cond := range []string{"a = 400", "a = 400.0", "a = 4e2", "a::DOUBLE = 400", "a IN (400, 0.5, NULL)", "a = 5 OR a = 400"} {
			if got := RowsOf(t, e, "SELECT MAX(id) FROM t WHERE "+cond)[0][0]; got.Int != c.want {
				t.Errorf("after %s, %s: got %v, want %d", c.action, cond, got, c.want)
			}
		}
	}
}

func TestBloomFiltersKeepTheWarningsOfOtherRows(t *testing.T) {
	e := OpenEngine(t, Options{})
	var answers []string
	for _, key := range []string{"", "UNIQUE"} {
		RowsOf(t, e, "CREATE OR REPLACE TABLE t (k TIMESTAMP "+key+")")
		RowsOf(t, e, "INSERT INTO t SELECT IF(i % 20 = 1, 'soon ' || i, (DATE '2001-01-01' + i)::VARCHAR) FROM RANGE(5000) r(i)")
		answers = append(answers, Text(t, e, "SELECT k FROM t WHERE k = TIMESTAMP '2001-01-05'", false))
	}
	if answers[0] != answers[1] || !strings.Contains(answers[0], "warning") {
		t.Errorf("without a key:\n%swith one:\n%s", answers[0], answers[1])
	}
}

func TestBloomFiltersAreBuiltBySearchesAndCountAsMemory(t *testing.T) {
	for key, searches := range map[string]int{"UNIQUE": 1, "": 20} {
		e := OpenEngine(t, Options{})
		RowsOf(t, e, "CREATE TABLE t (k INT "+key+")")
		RowsOf(t, e, "INSERT INTO t SELECT i * 10 FROM RANGE(5000) r(i)")
		RowsOf(t, e, "ALTER TABLE t ADD n INT")
		before := MemoryUsed(e)
		for range searches {
			RowsOf(t, e, "SELECT COUNT(*) FROM t WHERE k IN (15, 20)")
		}
		table, err := Core(e).Node.Table(t.Context(), "t")
		if err != nil {
			t.Fatal(err)
		}
		search := table.SearchKeys([]contract.KeyCondition{{Values: []column.Value{column.IntValue(15)}}})
		if got := search.Probe(t.Context(), 0); got != contract.KeysAbsent {
			t.Errorf("key %q: the probe returns %d", key, got)
		}
		table.Release()
		if used, _ := e.MemoryUsed(); used < before+4*5000 || MemoryUsed(e) != before {
			t.Errorf("key %q: %d bytes before, %d with the filter, %d after its eviction", key, before, used, MemoryUsed(e))
		}
	}
}

func TestOneSearchBuildsNoFilterOutsideTheKeys(t *testing.T) {
	e := OpenEngine(t, Options{})
	RunAll(t, e, "CREATE TABLE t AS SELECT i * 10 AS k FROM RANGE(5000) r(i)", "ALTER TABLE t ADD n INT")
	RowsOf(t, e, "SELECT COUNT(*) FROM t WHERE k IN (15, 20)")
	table, err := Core(e).Node.Table(t.Context(), "t")
	if err != nil {
		t.Fatal(err)
	}
	defer table.Release()
	search := table.SearchKeys([]contract.KeyCondition{{Values: []column.Value{column.IntValue(15)}}})
	if got := search.Probe(t.Context(), 0); got != contract.NoFilter {
		t.Errorf("the probe returns %d", got)
	}
}
