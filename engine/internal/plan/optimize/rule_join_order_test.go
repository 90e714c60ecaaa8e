package optimize_test

import (
	"fmt"
	"math/rand"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
)

// joinedRows returns how many rows all joins of n return, and the number of cross joins.
func joinedRows(n plan.Node) (rows float64, crosses int) {
	plan.Transform(n, func(n plan.Node) plan.Node {
		if j, ok := n.(*plan.Join); ok {
			rows += optimize.Rows(j)
			if j.On == nil {
				crosses++
			}
		}
		return n
	})
	return rows, crosses
}

// The order in which a query names its tables must not matter.
func TestJoinsDoNotDependOnTheQuerysOrder(t *testing.T) {
	tables := readSizes(t, `fact 6000000: a INT 200000, b INT 10000, c INT 1500000, v INT 100
aa 200000: a_id INT 200000, a_kind INT 150
bb 10000: b_id INT 10000, b_place INT 25
cc 1500000: c_id INT 1500000, c_who INT 100000
who 150000: w_id INT 150000, w_place INT 25
place 25: p_id INT 25, p_region INT 5
region 5: r_id INT 5, r_name INT 5`)
	from := strings.Fields("fact aa bb cc who place region")
	where := []string{"a = a_id", "b = b_id", "c = c_id", "c_who = w_id", "b_place = w_place", "w_place = p_id", "p_region = r_id", "r_name = 3", "a_kind < 5"}
	r := rand.New(rand.NewSource(1))
	want := 0.0
	for range 50 {
		r.Shuffle(len(from), func(i, j int) { from[i], from[j] = from[j], from[i] })
		r.Shuffle(len(where), func(i, j int) { where[i], where[j] = where[j], where[i] })
		query := "SELECT SUM(v) FROM " + strings.Join(from, ", ") + " WHERE " + strings.Join(where, " AND ")
		n := optimize.Optimize(bind(t, query, tables...))
		rows, crosses := joinedRows(n)
		if want == 0 {
			want = rows
		}
		if rows > 1.01*want || rows < 0.99*want || crosses > 0 {
			t.Fatalf("%s\n%.0f rows, others have %.0f, and %d cross joins:\n%s", query, rows, want, crosses, plan.Format(n))
		}
	}
}

// Many tables must take milliseconds, whatever connects them.
func TestOrderOfManyJoins(t *testing.T) {
	const n = 64
	fields := []column.Field{{Name: "a", Type: column.Int}, {Name: "b", Type: column.Int}}
	connections := map[string]func(i int) int{"chain": func(i int) int { return i - 1 }, "star": func(int) int { return 0 }, "tree": func(i int) int { return (i - 1) / 3 }}
	for name, other := range connections {
		var from, where []string
		var tables []plan.Table
		for i := range n {
			tables = append(tables, &sizedTable{name: fmt.Sprint("t", i), rows: 10 + i, fields: fields, distinct: []int{10, 10}, min: make([]column.Value, 2), max: make([]column.Value, 2)})
			from = append(from, fmt.Sprint("t", (i*37)%n))
			if i > 0 {
				where = append(where, fmt.Sprintf("t%d.a = t%d.b", i, other(i)))
			}
		}
		bound := bind(t, "SELECT COUNT(*) FROM "+strings.Join(from, ", ")+" WHERE t5.a = 3 AND "+strings.Join(where, " AND "), tables...)
		start := time.Now()
		o := optimize.Optimize(bound)
		took := time.Since(start)
		if _, crosses := joinedRows(o); crosses > 0 {
			t.Errorf("%s: %d cross joins", name, crosses)
		}
		if took > 5*time.Second { // it is 10 ms, but the machine may be busy
			t.Errorf("%s: the order of %d tables took %v", name, n, took)
		}
	}
}

// The numbers of pairs are those of Moerkotte and Neumann for some kinds of graphs.
func TestAllPairsOfJoinsAreCompared(t *testing.T) {
	connected := map[string]func(i, j int) bool{
		"chain":  func(i, j int) bool { return i == j+1 },
		"star":   func(_, j int) bool { return j == 0 },
		"clique": func(int, int) bool { return true },
	}
	for _, c := range []struct {
		graph       string
		tables, all int
	}{{"chain", 2, 1}, {"chain", 10, 165}, {"chain", 20, 1330}, {"star", 5, 32}, {"star", 10, 2304}, {"clique", 5, 90}, {"clique", 8, 3025}} {
		neighbours := make([]uint64, c.tables)
		for i := range neighbours {
			for j := range i {
				if connected[c.graph](i, j) {
					neighbours[i] |= 1 << j
					neighbours[j] |= 1 << i
				}
			}
		}
		if got := optimize.Pairs(neighbours); got != c.all {
			t.Errorf("%s of %d tables: %d pairs, want %d", c.graph, c.tables, got, c.all)
		}
	}
}
