package sqltest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// spillingDialect is the only one that spills, which costs more than all other routes together.
const spillingDialect = "duckdb"

func TestValuesKeepTheirTypeTextAndOrder(t *testing.T) {
	for d, dialect := range []string{"standard", "postgres", "duckdb"} {
		t.Run(dialect, func(t *testing.T) {
			m := newMatrix(t, dialect)
			for i, s := range sampleTypes {
				if InShare(d+i, 6, 3) {
					t.Run(s.name, func(t *testing.T) { m.checkType(t, s, fmt.Sprint("t", i)) })
				}
			}
		})
	}
}

// matrix has the engines of a dialect.
type matrix struct {
	dialect            string
	roomy, tight, node *Engine
}

func newMatrix(t *testing.T, dialect string) *matrix {
	o := Options{Dialect: dialect, Strict: dialect != "standard", Threads: 1}
	nodes := OpenNodes(t, 3, 1, o)
	ForcePlans(nodes)
	m := &matrix{dialect: dialect, roomy: OpenEngine(t, o), node: nodes[0]}
	o.Memory = 1 << 20
	m.tight = OpenEngine(t, o)
	m.onAll(t, "CREATE TYPE level AS ENUM ('low', 'mid', 'high')")
	return m
}

func (m *matrix) onAll(t *testing.T, statement string) {
	for _, e := range []*Engine{m.roomy, m.tight, m.node} {
		QueryAll(t, e, statement)
	}
}

func (m *matrix) checkType(t *testing.T, s sampleType, table string) {
	m.onAll(t, fmt.Sprintf("CREATE TABLE %s (id INTEGER, x %s)", table, s.name))
	m.onAll(t, fmt.Sprintf("INSERT INTO %s VALUES %s", table, strings.Join(s.rows(), ", ")))
	QueryAll(t, m.roomy, fmt.Sprintf("CREATE VIEW %s_view AS SELECT * FROM %[1]s", table))
	want := read(t, m.roomy, m.query(plainColumn, table))
	if m.dialect == "duckdb" {
		want.typeOf = cmp.Or(s.inDuckDB, s.name)
	}
	spills := CountSpills(t, m.tight)
	engines := map[route]*Engine{spilling: m.tight, onNodes: m.node}
	for _, r := range routes {
		if r == spilling && m.dialect != spillingDialect {
			continue
		}
		query := m.query(r, table)
		got := read(t, cmp.Or(engines[r], m.roomy), query)
		if lost := got.lostOf(want); lost != "" {
			t.Errorf("%s loses: %s\n%s\n got %+v\nwant %+v", r.name, lost, query, got, want)
		}
	}
	if m.dialect == spillingDialect && spills.Load() == 0 {
		t.Error("nothing has spilled")
	}
	m.checkLargeTable(t, table)
}

// query sorts values that count as equal against their ranks.
func (m *matrix) query(r route, table string) string {
	typeOf := "TYPEOF"
	if m.dialect == "postgres" {
		typeOf = "PG_TYPEOF"
	}
	query := fmt.Sprintf("SELECT id, %s(%s), CAST(%[2]s AS TEXT), %[2]s FROM %s ORDER BY 4, 1 DESC",
		typeOf, r.value, r.from)
	return strings.ReplaceAll(query, "$t", table)
}

// routeResult is what a route makes of the values of a type.
type routeResult struct {
	typeOf, logicalType string
	values              map[int64]string // by rank: as a cast to text, and as programs get it
	ranks               []int64
	warnings            []string
	failure             string
}

func read(t *testing.T, e *Engine, query string) routeResult {
	rows, err := e.Query(t.Context(), query)
	if err != nil {
		return routeResult{failure: err.Error()}
	}
	defer rows.Close()
	o := routeResult{logicalType: rows.LogicalType(3), values: map[int64]string{}}
	for row := range rows.All() {
		o.typeOf = row[1].String()
		o.ranks = append(o.ranks, row[0].Int)
		o.values[row[0].Int] += fmt.Sprintf("%q=%#v", row[2].String(), row[3].Any())
	}
	if err := rows.Err(); err != nil {
		return routeResult{failure: err.Error()}
	}
	// The sample of TEXT has a date among words, and a sort gives advice on that. It reports no loss.
	o.warnings = slices.DeleteFunc(rows.Warnings(), func(w string) bool {
		return o.logicalType == "STRING" && strings.Contains(w, "bytes were compared instead of times")
	})
	return o
}

// lostOf names what o lacks of the outcome of the plain column.
func (o routeResult) lostOf(want routeResult) string {
	if o.failure != "" {
		return "answer"
	}
	var lost []string
	if o.typeOf != want.typeOf || o.logicalType != want.logicalType {
		lost = append(lost, "type")
	}
	if !maps.Equal(o.values, want.values) || len(o.warnings) > 0 {
		lost = append(lost, "value")
	}
	if !slices.IsSorted(o.ranks) {
		lost = append(lost, "order")
	}
	return strings.Join(lost, " ")
}
