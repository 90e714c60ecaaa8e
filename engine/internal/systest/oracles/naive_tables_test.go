package oracles

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

var queries = flag.Int("queries", 0, "number of random queries over several tables; 0 chooses it by the size of the run")

func queryCount() uint64 { return uint64(cmp.Or(*queries, testsize.Of(6, 30, 100))) }

// TestQueriesOverSeveralTablesAnswerAsNestedLoopsDo runs random queries with joins, subqueries,
// derived tables and WITH on all engines of the suite.
func TestQueriesOverSeveralTablesAnswerAsNestedLoopsDo(t *testing.T) {
	t.Parallel()
	s := newSeveral(t)
	engines := map[string]Querier{}
	for _, e := range SuiteEngines {
		engines[e.Name] = s.load(e.Open(t))
	}
	s.run(func(q naiveQuery) {
		for name, e := range engines {
			if err := checkQuery(t, e, q); err != nil {
				t.Errorf("%s: %s\n%v", name, q.sql, err)
			}
		}
	})
}

// several has tables, and runs queries over them.
type several struct {
	data []Table // t0, t1, …
	load func(Querier) Querier
}

// severalTables returns the tables, with random contents.
var severalTables = sync.OnceValue(func() []Table {
	g := &generator{Rand: rand.New(rand.NewPCG(*seed, 0))}
	return []Table{smallTable(g, 0), smallTable(g, 4), smallTable(g, 12), RandomTable(g.Rand, 20), smallTable(g, 30)}
})

// severalQueries returns random queries over the tables. All tests share them, because the answers
// take much work.
var severalQueries = sync.OnceValue(func() (all []naiveQuery) {
	var relations []relation
	for i, table := range severalTables() {
		relations = append(relations, relation{fmt.Sprint("t", i), table.Columns, func([]Value) [][]Value { return table.Rows }})
	}
	for i := range queryCount() {
		tables := sources{tables: relations, work: 30_000}
		g := &generator{Rand: rand.New(rand.NewPCG(*seed, i)), level: 2, tables: &tables}
		tables.more = 1 + g.IntN(6)
		if q := g.statement(); tables.work >= 0 && (len(q.answer.Rows) > 0 || g.pick(8)) {
			all = append(all, q)
		}
	}
	return all
})

func newSeveral(t *testing.T) *several {
	s := &several{data: severalTables()}
	var stmts []string
	for i, table := range s.data {
		var columns []string
		for _, c := range table.Columns {
			columns = append(columns, c.Name+" "+c.Type.String())
		}
		stmts = append(stmts, fmt.Sprintf("LOAD '%s' INTO t%d (%s)", WriteSoR(t, table), i, strings.Join(columns, ", ")))
	}
	s.load = func(e Querier) Querier {
		for _, stmt := range stmts {
			RowsOf(t, e, stmt)
		}
		return e
	}
	return s
}

// run calls f with the queries.
func (s *several) run(f func(q naiveQuery)) {
	for _, q := range severalQueries() {
		f(q)
	}
}
