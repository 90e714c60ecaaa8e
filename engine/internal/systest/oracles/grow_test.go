package oracles

import (
	"fmt"
	"math/rand/v2"
	"testing"

	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// TestGrownTablesAnswerAsARowAtATimeEvaluatorDoes is like the tests of the same queries over tables
// that were made at once.
func TestGrownTablesAnswerAsARowAtATimeEvaluatorDoes(t *testing.T) {
	r := rand.New(rand.NewPCG(*seed, 7))
	table := RandomTable(r, testsize.Of(40, 150, 900))
	g := &generator{Rand: r, fields: table.Columns}
	var queries []naiveQuery
	for range testsize.Of(4, 12, 30) {
		queries = append(queries, g.query("t", table, 2))
	}
	for _, engine := range SuiteEngines {
		t.Run(engine.Name, func(t *testing.T) {
			t.Parallel()
			e := engine.Open(t)
			r := rand.New(rand.NewPCG(*seed, 8))
			Grow(t, e, r, "t", table, 12)
			for _, q := range queries {
				if err := checkQuery(t, e, q); err != nil {
					t.Fatalf("%s\n%v", q.sql, err)
				}
			}
			s := newSeveral(t)
			for i, table := range s.data {
				Grow(t, e, r, fmt.Sprint("t", i), table, 4)
			}
			s.run(func(q naiveQuery) {
				if err := checkQuery(t, e, q); err != nil {
					t.Errorf("%s\n%v", q.sql, err)
				}
			})
		})
	}
}
