package optimize

import (
	"math"
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// joinGraph is the join graph of a region, and estimates the cardinality of its joins. All its
// numbers of rows are logarithms, because cross joins of many relations exceed the range of FLOAT.
type joinGraph struct {
	*region
	rows          []float64       // the size of each relation
	neighbours    []relations     // the relations that a condition connects with each relation
	values        []classDistinct // one for each class
	pairs         []correlation
	selectivities []float64 // selectivity of each condition

	hyperedges []int           // indexes of conditions
	surplus    map[cut]float64 // caches surplusOf
}

// classDistinct has the number of distinct values that each relation has in the columns of a class.
type classDistinct struct {
	uses   relations
	values [maxRelations]float64
}

// correlation is the factor by which the join of two relations that share several classes is larger
// than if their columns were independent.
type correlation struct {
	uses relations
	more float64
}

func newJoinGraph(r *region, s *estimator) *joinGraph {
	g := &joinGraph{region: r, rows: make([]float64, len(r.relations)), neighbours: make([]relations, len(r.relations))}
	all := r.relations[0]
	for i, rel := range r.relations {
		g.rows[i] = math.Log(s.rows(rel))
		if i > 0 {
			all = &plan.Join{Left: all, Right: rel}
		}
	}
	for _, class := range r.classes {
		var c classDistinct
		ins, keys := make([]plan.Node, len(class)), make([]plan.Expr, len(class))
		for i, col := range class {
			ins[i], keys[i] = r.relations[r.owners[col]], plan.Shift(r.columns[col], -slices.Index(r.owners, r.owners[col]))
		}
		for i, domain := range s.keyDomains(ins, keys) {
			owner, values := r.owners[class[i]], math.Log(domain)
			if c.uses&(1<<owner) != 0 {
				values = min(values, c.values[owner])
			}
			c.values[owner] = values
			c.uses |= 1 << owner
		}
		g.values = append(g.values, c)
		g.link(c.uses)
	}
	g.surplus = map[cut]float64{}
	for i, c := range r.conds {
		g.selectivities = append(g.selectivities, math.Log(max(1e-9, Selectivity(all, c.Expr))))
		if c.isHyperedge() {
			g.hyperedges = append(g.hyperedges, i)
		}
		if bits.OnesCount64(uint64(c.uses)) == 2 || c.isHyperedge() {
			g.link(c.uses)
		}
	}
	g.findPairs()
	return g
}

func (g *joinGraph) link(s relations) {
	for i := range g.neighbours {
		if s&(1<<i) != 0 {
			g.neighbours[i] |= s &^ (1 << i)
		}
	}
}

// findPairs finds the relations that share several classes.
func (g *joinGraph) findPairs() {
	for i := range g.rows {
		for j := range i {
			both := relations(1<<i | 1<<j)
			var l, r compositeKey
			each := 0.0
			for k := range g.values {
				if c := &g.values[k]; both.in(c.uses) {
					l.keys, r.keys = append(l.keys, math.Exp(c.values[i])), append(r.keys, math.Exp(c.values[j]))
					each += max(c.values[i], c.values[j])
				}
			}
			if len(l.keys) > 1 {
				l.rows, r.rows = float64(plan.MaxRows(g.relations[i])), float64(plan.MaxRows(g.relations[j]))
				g.pairs = append(g.pairs, correlation{both, each - math.Log(joinDivisor(l, r))})
			}
		}
	}
}

// estimate returns how many rows the join of the relations in s has.
func (g *joinGraph) estimate(s relations) float64 {
	rows := 0.0
	for t := uint64(s); t != 0; t &= t - 1 {
		rows += g.rows[bits.TrailingZeros64(t)]
	}
	for i := range g.values {
		// The relation with the fewest values has all others' values, too, or they have no match.
		c := &g.values[i]
		least := math.Inf(1)
		for t := uint64(s & c.uses); t != 0; t &= t - 1 {
			v := c.values[bits.TrailingZeros64(t)]
			rows -= v
			least = min(least, v)
		}
		if s&c.uses != 0 {
			rows += least
		}
	}
	for i, c := range g.conds {
		if c.uses.in(s) {
			rows += g.selectivities[i]
		}
	}
	linked := relations(0)
	for _, p := range g.pairs {
		if p.uses.in(s) && !p.uses.in(linked) {
			rows += p.more
			linked |= p.uses
		}
	}
	return rows
}

// greedy joins the two parts whose join has the fewest rows, until there is one part. It makes a
// cross join only if no condition connects any parts.
func (g *joinGraph) greedy(parts []*joinTree) *joinTree {
	known := map[relations]float64{}
	neighbours := make([]relations, len(parts))
	for i, p := range parts {
		neighbours[i] = g.neighboursOf(p.set)
	}
	for len(parts) > 1 {
		a, b, best, linked := 0, 0, math.Inf(1), false
		for i, p := range parts {
			for j, q := range parts[:i] {
				connected := neighbours[i]&q.set != 0
				if linked && !connected {
					continue
				}
				rows := p.rows + q.rows
				if connected {
					var ok bool
					if rows, ok = known[p.set|q.set]; !ok {
						rows = g.candidates(p.set, q.set, g.estimate(p.set|q.set))
						known[p.set|q.set] = rows
					}
				}
				if rows < best || connected && !linked {
					a, b, best, linked = j, i, rows, connected
				}
			}
		}
		parts[a] = g.join(parts[a], parts[b], g.estimate(parts[a].set|parts[b].set))
		neighbours[a] = g.neighboursOf(parts[a].set)
		parts, neighbours = slices.Delete(parts, b, b+1), slices.Delete(neighbours, b, b+1)
	}
	return parts[0]
}
