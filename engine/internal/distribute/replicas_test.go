package distribute

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// randomReplicas returns the rows of chunks, which differ by less than spread, and their nodes.
func randomReplicas(r *rand.Rand, chunks, nodes, replicas, spread int) (rows []int, choices [][]int) {
	for range chunks {
		rows, choices = append(rows, 1000+r.IntN(spread)), append(choices, slices.Clone(r.Perm(nodes)[:min(replicas, nodes)]))
	}
	return rows, choices
}

func equalCosts(nodes int) []int { return slices.Repeat([]int{1}, nodes) }

// loadsOf returns the rows of each node after balance.
func loadsOf(t testing.TB, rows []int, choices [][]int, nodes int) []int {
	load := make([]int, nodes)
	for c, node := range balance(rows, choices, equalCosts(nodes), 0) {
		if !slices.Contains(choices[c], node) {
			t.Fatalf("node %d does not have chunk %d", node, c)
		}
		load[node] += rows[c]
	}
	return load
}

// leastMaximum tries all assignments. It also returns the least load of node 0 among the best.
func leastMaximum(rows []int, choices [][]int, load []int) []int {
	if len(rows) == 0 {
		return []int{slices.Max(load), load[0]}
	}
	var best []int
	for _, node := range choices[0] {
		load[node] += rows[0]
		if got := leastMaximum(rows[1:], choices[1:], load); best == nil || slices.Compare(got, best) < 0 {
			best = got
		}
		load[node] -= rows[0]
	}
	return best
}

func TestBalanceFindsTheLeastMaximum(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		nodes, spread := 1+r.IntN(8), []int{1, 30}[r.IntN(2)]
		rows, choices := randomReplicas(r, r.IntN(13), nodes, 1+r.IntN(2), spread)
		load, best := loadsOf(t, rows, choices, nodes), leastMaximum(rows, choices, make([]int, nodes))
		if most := slices.Max(load); most/1000 != best[0]/1000 {
			t.Fatalf("%v on %v: loads %v, but %d is possible", rows, choices, load, best[0])
		}
		if spread == 1 && load[0] == best[0] && best[1] < best[0] {
			t.Fatalf("%v: loads %v, but the coordinator needs only %d", choices, load, best[1])
		}
	}
}

// The first replicas give each node the same number of chunks.
func TestBalanceFindsAPerfectAssignment(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	for range 200 {
		nodes, each := 2+r.IntN(63), 1+r.IntN(12)
		var choices [][]int
		for _, c := range r.Perm(nodes * each) {
			choices = append(choices, []int{c % nodes, (c + 1 + r.IntN(nodes-1)) % nodes})
			slices.Sort(choices[len(choices)-1])
		}
		if load := loadsOf(t, slices.Repeat([]int{1000}, len(choices)), choices, nodes); slices.Max(load) != 1000*each {
			t.Fatalf("%d chunks for each node: loads %v", each, load)
		}
	}
}

func TestBalanceOfManyChunks(t *testing.T) {
	for _, nodes := range []int{8, 50} {
		rows, choices := randomReplicas(rand.New(rand.NewPCG(3, 4)), 20_000, nodes, 2, 500)
		load := loadsOf(t, rows, choices, nodes)
		if slices.Max(load)-slices.Min(load) > 5000 || !slices.Equal(load, loadsOf(t, rows, choices, nodes)) {
			t.Errorf("loads %v", load)
		}
	}
}

func TestTheCoordinatorScansLessUnlessThatCostsOthersMuch(t *testing.T) {
	const nodes, size = 8, 2 * localRows
	for _, c := range []struct{ chunks, own, most int }{
		{8, 1, 1}, {19, 0, 3}, {61, 5, 8}, {80, 10, 10}, {77, 7, 10}, {460, 54, 58}, {7996, 996, 1000},
	} {
		_, choices := randomReplicas(rand.New(rand.NewPCG(1, 2)), c.chunks, nodes, nodes, 1)
		rows, load := slices.Repeat([]int{size}, c.chunks), make([]int, nodes)
		for _, node := range balance(rows, choices, equalCosts(nodes), coordinatorRows(rows, nodes)) {
			load[node]++
		}
		if load[0] != c.own || slices.Max(load) != c.most {
			t.Errorf("%+v: the nodes read %v", c, load)
		}
	}
}

func BenchmarkBalance(b *testing.B) {
	rows, choices := randomReplicas(rand.New(rand.NewPCG(3, 4)), 100_000, 64, 2, 500)
	for b.Loop() {
		balance(rows, choices, equalCosts(64), 0)
	}
}
