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
	factors       []float64 // by which each relation multiplies the rows of a join, before conditions

	tested     []pairTests     // for each dependent relation
	runOnce    relations       // the relations that are not repeatable
	hyperedges []int           // indexes of conditions
	surplus    map[cut]float64 // caches surplusOf
}

// classDistinct has the number of distinct values that each relation has in the columns of a class.
type classDistinct struct {
	uses     relations
	values   [maxRelations]float64
	skew     keySkew               // for each relation; may be nil
	frequent map[relations]float64 // caches the selectivities that skew gives
}

// correlation is the factor by which the join of two relations that share several classes is larger
// than if their columns were independent.
type correlation struct {
	uses relations
	more float64
}

func newJoinGraph(r *region, s *estimator) *joinGraph {
	g := &joinGraph{region: r, rows: make([]float64, len(r.relations)), neighbours: make([]relations, len(r.relations))}
	g.tested = make([]pairTests, len(r.relations))
	s.sampleFiles(r.relations)
	for i, rel := range r.relations {
		g.rows[i] = math.Log(s.rows(rel))
		g.factors = append(g.factors, g.rows[i])
		if !repeatable(rel) {
			g.runOnce |= 1 << i
		}
		if d := r.joins[i]; d != nil {
			j, kept := d.over(rel)
			g.factors[i], g.tested[i] = math.Log(s.joinRows(j)/s.rows(kept)), s.pairTests(j, kept)
			g.link(d.uses | 1<<i)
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
		var skew keySkew
		if len(r.classes) <= maxRelations { // with more keys, one frequent value does no harm
			skew = s.skewOf(ins, keys)
		}
		if skew != nil {
			c.skew, c.frequent = make(keySkew, len(r.relations)), map[relations]float64{}
			for i, col := range class {
				c.skew[r.owners[col]] = skew[i]
			}
		}
		g.values = append(g.values, c)
		g.link(c.uses)
	}
	g.surplus = map[cut]float64{}
	for i, c := range r.conds {
		g.selectivities = append(g.selectivities, math.Log(max(1e-9, Selectivity(r.overRelations(c.Expr)))))
		if c.isHyperedge() {
			g.hyperedges = append(g.hyperedges, i)
		}
		if bits.OnesCount64(uint64(c.uses)) == 2 || c.isHyperedge() {
			g.link(c.uses)
		}
	}
	g.linkComponents()
	g.findPairs()
	return g
}

// linkComponents links the relations of each condition that spans components of the graph, such as
// an OR of three tables. Otherwise its join would come last, when others may have multiplied the
// rows, or have made a side that cannot be split.
func (g *joinGraph) linkComponents() {
	var spanning []relations // linked at the end, so that the order of conditions does not matter
	for _, c := range g.conds {
		if !c.uses.in(g.componentOf(c.uses & -c.uses)) {
			spanning = append(spanning, c.uses)
		}
	}
	for _, s := range spanning {
		g.link(s)
	}
}

// over returns the join as it is written, but with other in place of the dependent relation. It
// also returns the side that it keeps.
func (d *dependentJoin) over(other plan.Node) (*plan.Join, plan.Node) {
	n := d.written
	kept, sides := n.Left, []plan.Node{n.Left, other}
	if n.KeepRight {
		kept, sides = n.Right, []plan.Node{other, n.Right}
	}
	return n.WithInputs(sides).(*plan.Join), kept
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
		rows += g.factors[bits.TrailingZeros64(t)]
	}
	for i := range g.values {
		rows += g.values[i].selectivity(s)
	}
	for i, c := range g.conds {
		if c.earliest().in(s) {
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

// selectivity returns the logarithm of the fraction of the cross product of s in which the columns
// of the class are equal.
func (c *classDistinct) selectivity(s relations) float64 {
	s &= c.uses
	if s&(s-1) == 0 {
		return 0
	}
	// The relation with the fewest values has all others' values, too, or they have no match.
	all, least := 0.0, math.Inf(1)
	for t := s; t != 0; t &= t - 1 {
		all, least = all+c.values[t.first()], min(least, c.values[t.first()])
	}
	if c.skew == nil {
		return least - all
	}
	frequent, ok := c.frequent[s]
	if !ok {
		var members []int
		for t := s; t != 0; t &= t - 1 {
			members = append(members, t.first())
		}
		frequent = math.Log(c.skew.selectivity(members, func(i int) float64 { return math.Exp(c.values[i]) }))
		c.frequent[s] = frequent
	}
	return max(least-all, frequent)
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
				if linked && !connected || !g.canJoin(p.set, q.set) {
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
				isFirst := a == b || connected && !linked
				if rows < best || isFirst {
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
